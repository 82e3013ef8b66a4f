//! Single-leader replication: one leader orders every update and copies its log to followers.
//!
//! The promise behind an acknowledgement depends on which followers the leader waits for, what they have done
//! by then, and how the next leader is elected. Each of these is a policy, so that one state machine covers
//! asynchronous, semi-synchronous, synchronous and majority replication. Document:
//! `spec-docs/single-leader.md`.
//!
//! The modules are in reading order: configuration, state, messages, and then behaviour, one file for each
//! section of the protocol.

mod policy; // §1 the configuration
mod choices; // §1 its policies about members and leaders
mod validity; // §1 its validation
pub mod spelling; // §1 its text form
mod settings; // §1 its settings by name
mod deployed; // §1 what nodes run
mod safeguard; // §1 mechanisms that a model can switch off
mod state; // §2 state of participants, volatile and durable
mod message; // §3 messages
mod transition; // §4 which handler gets which input
mod turn; // §4 what all handlers share
mod start; // §4 starting
mod replayed; // §4 the log at a restart, replayed
mod leading; // §4 the leader's turn
mod update; // §4 updates: appending, acknowledging, exposing
mod commit; // §4 the commit index
mod quorum; // §4 what a majority has reached
mod membership; // §4 membership changes
mod joint; // §4 joint consensus
mod replication; // §4 log replication at the leader
mod following; // §4 log replication at a follower
mod own_disk; // §4 the leader's own disk, counted as a follower's
mod coalesce; // §4 message coalescing
mod doubt; // §4 replicas whose disk may have forgotten
mod catch_up; // §4 truncation, snapshots and compaction
mod election; // §4 leader election
mod pre_vote; // §4 pre-vote and check-quorum
mod hand_over; // §4 leadership transfer
mod dataless; // §4 members that keep no data
mod read; // §4 reads
mod serving; // §4 whether a leader can serve
mod expiry; // §4 keys with deadlines
mod in_sync; // §4 the in-sync set
mod registry; // §4 the controller and its registry
mod monitor; // §4 a second monitor
mod saving; // §4 the order in which a disk saves snapshot and log
mod obsolete; // §6 messages that exploration may drop

#[cfg(feature = "model-checking")]
pub mod properties; // §5 properties
#[cfg(feature = "model-checking")]
mod succession; // §5 properties of one leader after another
#[cfg(feature = "model-checking")]
mod fencing; // §5 properties of epochs, votes and leases
#[cfg(feature = "model-checking")]
mod quorums; // §5 properties of every use of a quorum
#[cfg(feature = "model-checking")]
pub mod recovering; // §5 progress once faults end
#[cfg(feature = "model-checking")]
pub mod promises; // §5 under which settings and faults properties are promised
#[cfg(feature = "model-checking")]
pub mod witnesses; // §5 witnesses
#[cfg(feature = "model-checking")]
mod judging; // §5 predicates of both
#[cfg(feature = "model-checking")]
mod well_formed; // §5 consistency of one replica's state
#[cfg(feature = "model-checking")]
mod trying; // §5 trial steps
#[cfg(feature = "model-checking")]
pub mod proof; // §5 a proof for any number of replicas
#[cfg(feature = "model-checking")]
mod steps; // §5 whether the machine takes its steps
#[cfg(feature = "model-checking")]
pub mod shown; // §5 what states say about it
#[cfg(feature = "model-checking")]
mod proved; // §5 the configurations that it is about
#[cfg(feature = "model-checking")]
mod renaming; // §6 renaming of replicas
#[cfg(feature = "model-checking")]
mod half_saved; // §6 crashes between two parts of a durable state
#[cfg(feature = "model-checking")]
pub mod scenarios; // §7 scenarios with their verdicts
#[cfg(feature = "model-checking")]
mod narrate; // §8 the protocol in words
#[cfg(feature = "model-checking")]
mod violations; // §8 violations in words

#[cfg(feature = "command-line")]
pub mod family; // §9 its settings and questions on a command line

#[cfg(test)]
mod tests;

pub use choices::{Accepting, Changing, Joining, Leaving, Monitors};
pub use message::Message;
pub use policy::{
    AckMeans, AckRule, AckTimeout, Election, Eviction, Notice, Persistence, ReadRule, Rejoin,
    SingleLeader, Truncation, Visibility,
};
pub use replayed::Replayed;
pub use safeguard::{Safeguard, Safeguards};
pub use saving::{Part, SAVING_ORDER};
pub use state::{
    Candidate, Contact, Controller, Durable, FIRST_EPOCH, FIRST_LEADER, Leader, Monitor,
    Participant, PendingRead, PendingUpdate, Progress, Registry, RegistryView, Remembered, Replica,
    Role, Timer,
};
pub use validity::NeverAcknowledged;
