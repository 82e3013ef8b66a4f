//! Home regions: one region accepts the updates of a key, and the others hold copies.
//!
//! Updates of one key never conflict, because one region orders them. Updates of different keys are accepted
//! in different regions, near their writers. A home may move to its writers. Then the old home has to stop
//! before the new one starts, and the new one has to have everything by then (Cooper et al. 2008, *PNUTS*).
//! Every region keeps several versions, so that it can serve a consistent snapshot of the past where it lacks
//! the latest updates (Bernstein & Goodman 1983, multiversion concurrency control; Du et al. 2014,
//! *GentleRain*). Document: `spec-docs/multi-leader-home-region.md`.
//!
//! The modules are in reading order: configuration, state, messages, and then behaviour, one file for each section of
//! the protocol.

mod policy; // §1 the configuration
pub mod spelling; // §1 its text form
mod settings; // §1 its settings by name
mod deployed; // §1 what nodes run
mod safeguard; // §1 mechanisms that a model can switch off
mod placement; // §1 initial placement of keys
mod state; // §2 state of replicas, volatile and durable
mod message; // §3 messages
mod transition; // §4 which handler gets which input
mod update; // §4 updates at the home
mod read; // §4 reads: at the home, from a copy or a snapshot
mod relocation; // §4 moves of a home, and takeover
mod replication; // §4 log replication between regions
mod doubt; // §4 recovery of a disk that has forgotten entries
mod record; // §5 one key: its home and its versions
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
pub mod scenarios; // §7 scenarios with their verdicts
#[cfg(feature = "model-checking")]
mod narrate; // §8 the protocol in words

#[cfg(feature = "command-line")]
pub mod family; // §9 its settings and questions on a command line

#[cfg(test)]
mod tests;

pub use message::{Message, Told};
pub use policy::{Disaster, HomeRegion, Homing, ReadRule};
pub use record::{Record, Stamp};
pub use safeguard::{Safeguard, Safeguards};
pub use state::{Answered, Change, Durable, Entry, Recovery, Replica, Settled, Timer};
