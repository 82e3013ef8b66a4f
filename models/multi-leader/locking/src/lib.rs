//! Two-phase commit with locks: every replica accepts updates, and locks the key at all replicas first.
//!
//! The replica that a client asks coordinates: it locks the key at all replicas, prepares them for the new
//! value, decides, persists the decision, and only then sends it (Bernstein, Hadzilacos & Goodman 1987,
//! write-all locking; Gray 1978, two-phase commit). So conflicts are found before anything happens, at the
//! price of waiting for all replicas, and for a coordinator that is down. Document:
//! `spec-docs/multi-leader-locking.md`.
//!
//! The modules are in reading order: configuration, state, messages, and then behaviour, one file for each section of
//! the protocol.

mod policy; // §1 the configuration
pub mod spelling; // §1 its text form
mod settings; // §1 its settings by name
mod deployed; // §1 what nodes run
mod safeguard; // §1 mechanisms that a model can switch off
mod state; // §2 state of replicas, volatile and durable
mod message; // §3 messages
mod transition; // §4 which handler gets which input
mod coordinate; // §4 coordinators of two-phase commit
mod lock; // §4 locks and their queues
mod participate; // §4 participants of two-phase commit
mod recovery; // §4 recovery
mod doubt; // §4 recovery of a disk that has forgotten promises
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
pub mod proof; // §6 a proof for any number of replicas
#[cfg(feature = "model-checking")]
mod steps; // §6 whether the machine takes its steps
#[cfg(feature = "model-checking")]
pub mod shown; // §6 what states say about it
#[cfg(feature = "model-checking")]
pub mod scenarios; // §7 scenarios with their verdicts
#[cfg(feature = "model-checking")]
mod narrate; // §8 the protocol in words

#[cfg(feature = "command-line")]
pub mod family; // §9 its settings and questions on a command line

#[cfg(test)]
mod tests;

pub use message::Message;
pub use policy::{Conflict, LockLife, Locking, ReadRule};
pub use safeguard::{Safeguard, Safeguards};
pub use state::{
    Answered, Cell, Change, Durable, Lock, Pending, Prepared, Recovery, Replica, Timer, Told,
    Transaction,
};
