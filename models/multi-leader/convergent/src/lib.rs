//! Multi-leader replication with convergence: every replica accepts updates and answers at once.
//!
//! No replica waits for another, so updates may be concurrent. Each replica resolves conflicts by the same
//! rule: by arrival, timestamps, replica ids, causal context or data type. The rules differ in whether
//! replicas converge, and in whether acknowledged updates survive (Shapiro et al. 2011, *Conflict-free
//! replicated data types*). Document: `spec-docs/multi-leader.md`.
//!
//! The modules are in reading order: configuration, state, messages, and then behaviour, one file for each section of
//! the protocol.

mod policy; // §1 the configuration
pub mod spelling; // §1 its text form
mod settings; // §1 its settings by name
mod deployed; // §1 what nodes run
mod safeguard; // §1 mechanisms that a model can switch off
mod event; // §2 updates, as replicas exchange them
mod state; // §2 state of replicas, volatile and durable
mod message; // §3 messages
mod coalesce; // §3 message coalescing
mod transition; // §4 which handler gets which input
mod update; // §4 updates at the replica that accepts them
mod edit; // §4 edits of sets and texts
mod escrow; // §4 escrow rights of counters
mod delivery; // §4 delivery of other replicas' updates
mod gossip; // §4 gossip
mod collection; // §4 tombstones of sets
mod doubt; // §4 recovery of a disk that has forgotten updates
mod topology; // §4 topologies
mod cell; // §5 content of a key
mod register; // §5 registers and their conflict resolution
mod counter; // §5 counters
mod set; // §5 sets
mod text; // §5 texts and the order of insertions
mod difference; // §5 differences for disks
mod obsolete; // §6 messages that exploration may drop

#[cfg(feature = "model-checking")]
pub mod properties; // §6 properties
#[cfg(feature = "model-checking")]
pub mod promises; // §5 under which settings and faults they are promised
#[cfg(feature = "model-checking")]
pub mod witnesses; // §6 witnesses
#[cfg(feature = "model-checking")]
mod judging; // §6 predicates of both
#[cfg(feature = "model-checking")]
mod elements; // §6 what both ask of sets and texts
#[cfg(feature = "model-checking")]
pub mod proof; // §6 a proof for any number of replicas
#[cfg(feature = "model-checking")]
mod steps; // §6 whether the machine takes its steps
#[cfg(feature = "model-checking")]
pub mod scenarios; // §7 scenarios with their verdicts
#[cfg(feature = "model-checking")]
mod narrate; // §8 the protocol in words

#[cfg(feature = "command-line")]
pub mod family; // §9 its settings and questions on a command line

#[cfg(test)]
mod tests;

pub use cell::{Cell, Kind};
pub use coalesce::bytes_of;
pub use counter::{Counter, Sum};
pub use difference::CellDifference;
pub use event::{Between, Change, Event, Stamp};
pub use message::{Message, Told, Want};
pub use policy::{
    Clock, Collection, Convergent, CounterRule, Delivery, Limit, Propagation, RegisterRule,
    SetRule, TextRule, Ties, Topology,
};
pub use register::{Register, Version};
pub use safeguard::{Safeguard, Safeguards};
pub use set::Set;
pub use state::{Answered, Durable, Recovery, Replica, Timer};
pub use text::{Element, Text};
