//! Leaderless replication: a coordinator writes to several replicas and reads from several.
//!
//! No replica orders updates. The replica that a client asks coordinates the request: it sends an update to
//! all homes of the key and waits for w of them; it asks all of them for a read and waits for r. Promises
//! depend on how versions are chosen, what a read writes back, which replicas stand in for homes, and when
//! deletions are forgotten. Document: `spec-docs/leaderless.md`.
//!
//! The modules are in reading order: configuration, state, messages, and then behaviour, one file for each
//! section of the protocol.

mod policy; // §1 the configuration
pub mod spelling; // §1 its text form
mod settings; // §1 its settings by name
mod deployed; // §1 what nodes run
mod safeguard; // §1 mechanisms that a model can switch off
mod placement; // §1 which replicas are homes of a key
pub mod staleness; // §1 how often reads are stale, where quorums need not meet
mod state; // §2 state of replicas, volatile and durable
mod message; // §3 messages
mod transition; // §4 which handler gets which input
mod coordinate; // §4 coordination of a request
mod version; // §4 which version an update gets
mod write; // §4 storing
mod read; // §4 asking
mod register; // §4 conflict resolution
mod write_back; // §4 read repair
mod handoff; // §4 hinted handoff
mod tombstone; // §4 garbage collection of deletions
mod anti_entropy; // §4 anti-entropy
mod agreement; // §4 compare-and-set by Paxos
mod membership; // §4 changes of homes
mod settle; // §4 state transfer after a change of homes
mod doubt; // §4 recovery of a disk that has forgotten registers
mod obsolete; // §6 messages that exploration may drop

#[cfg(feature = "model-checking")]
pub mod properties; // §5 properties
#[cfg(feature = "model-checking")]
pub mod promises; // §5 under which settings and faults they are promised
#[cfg(feature = "model-checking")]
pub mod witnesses; // §5 witnesses
#[cfg(feature = "model-checking")]
mod judging; // §5 predicates of both
#[cfg(feature = "model-checking")]
pub mod proof; // §5 proofs for any number of replicas
#[cfg(feature = "model-checking")]
mod steps; // §5 whether the machine takes their steps
#[cfg(feature = "model-checking")]
mod proved; // §5 the configurations that they are about
#[cfg(feature = "model-checking")]
pub mod scenarios; // §7 scenarios with their verdicts
#[cfg(feature = "model-checking")]
mod narrate; // §8 the protocol in words

#[cfg(feature = "command-line")]
pub mod family; // §9 its settings and questions on a command line

#[cfg(test)]
mod tests;

pub use membership::KEEPER;
pub use message::{Message, Part};
pub use policy::{
    Agreement, AntiEntropy, Deletion, Fallback, HintExpiry, Leaderless, Membership, PartialWrite,
    Patience, Senseless, TieBreak, Versions, WriteBack,
};
pub use safeguard::{Safeguard, Safeguards};
pub use state::{
    Cell, Durable, Hint, Homes, Owed, Pending, Piece, Reaping, Recovery, Register, Replica, Stage,
    Tag, Timer, Wanted,
};
