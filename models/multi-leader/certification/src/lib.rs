//! Certification: replicas execute transactions optimistically, and one log decides which of them commit.
//!
//! The replica that a client asks executes the transaction on its own snapshot, and submits the write set
//! with that snapshot's position. All write sets go into one log, and every replica applies that log and
//! decides alike. A transaction is aborted if an earlier one in the log, which it did not see, has written a
//! key that it writes; or also one that it reads (Kemme & Alonso 2000; Pedone, Guerraoui & Schiper 2003). So
//! no transaction waits for a lock, conflicts are found afterwards, and the later transaction is aborted.
//! Document: `spec-docs/multi-leader-certification.md`.
//!
//! The log is that of [`holdfast_single_leader`], as a part of every replica. Its order, failover and
//! durability are explored there. The log's store certifies transactions
//! ([`holdfast_contract::vocabulary::Executed`]). This package executes them, submits them, and answers
//! clients.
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
mod request; // §4 requests that wait, are executed or answered
mod execute; // §4 execution of transactions
mod expiry; // §4 keys with deadlines
mod order; // §4 requests to the log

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
pub mod scenarios; // §7 scenarios with their verdicts
#[cfg(feature = "model-checking")]
mod narrate; // §8 the protocol in words

#[cfg(feature = "command-line")]
pub mod family; // §9 its settings and questions on a command line

#[cfg(test)]
mod tests;

pub use message::Message;
pub use policy::{Certificate, Certification, SnapshotRule};
pub use safeguard::{Safeguard, Safeguards};
pub use state::{Asked, Replica, Timer};
