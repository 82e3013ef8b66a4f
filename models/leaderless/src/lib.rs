//! Leaderless replication: a coordinator writes to a quorum of replicas, and reads from a quorum.
//!
//! Each key is stored on n replicas, which identifiers call its *homes*. No replica orders the
//! updates. The replica that receives a client's request coordinates it: it sends an update to all
//! replicas of the key and waits for w of them, or it sends a read to all of them and waits for r.
//! The guarantees depend on how versions are chosen, what a read writes back, whether hints count
//! toward quorums, and when tombstones are dropped. The guide is
//! `spec-docs/specification/leaderless.md`.
//!
//! The following tour assumes the default settings of three nodes: n = 3 and w = r = 2. With these,
//! the protocol is the atomic register of Attiya, Bar-Noy and Dolev (1995). The files are in
//! `machine/`.
//!
//! # A write
//!
//! 1. In `coordinate.rs`, `on_request` accepts the client's request unless it is a duplicate. The
//!    receiving replica is the coordinator.
//! 2. In `read.rs`, `ask` queries the key's replicas for their versions. Once r have answered,
//!    `issue` in `version.rs` chooses a higher version for the new value.
//! 3. In `write.rs`, `store` sends the value to all replicas of the key. In `on_store`, each
//!    replica keeps whichever version is newer (`register.rs`), syncs it to disk, and acknowledges.
//! 4. After w acknowledgements, `on_stored` replies to the client.
//!
//! # A failure
//!
//! There is no failover, because there is no leader. The coordinator's `on_resend` resends messages
//! to replicas that have not answered. If no quorum answers in time, `on_deadline` ends the
//! request. For a write that some replicas may have stored, it reports that the outcome is unknown.
//!
//! A replica that was down gets the writes that it missed when reads write them back. If they are
//! enabled, hinted handoff (`handoff.rs`) and anti-entropy (`anti_entropy.rs`) deliver them, too. A
//! replica whose disk has lost synced data copies the data of the other replicas before it answers
//! queries again (`lost_disk.rs`).
//!
//! # A read
//!
//! In `read.rs`, `on_answer` collects r answers and picks the newest version. Before the client
//! gets the value, `write_back.rs` stores it on w replicas, so that no later read can return an
//! older value.
//!
//! | Step in the paper | Functions |
//! |---|---|
//! | query phase: find the greatest timestamp among a majority | `ask`, `on_answer` |
//! | a replica adopts a value with a greater timestamp | `on_store` |
//! | propagation phase, of both writes and reads | `store`, `on_stored` |
//!
//! # Folders
//!
//! | Folder | Contents |
//! |---|---|
//! | `config/` | the policies, their names as settings, the safeguards, and the configurations that nodes accept |
//! | `machine/` | the state, the messages and the handlers; `step.rs` dispatches each input to its handler |
//! | `check/` | the properties to check, the events that scenarios must reach (witnesses), and the wording of traces |
//! | `guarantees.rs` | the settings and faults under which each property is guaranteed |
//! | `proof/` | the configurations that the theorems cover, and the refinement mapping from the handlers' steps to a theorem's actions |
//! | `single_replica/` | the single-replica check: what simulated peers may send to one replica, and how that replica must respond |
//! | `scenarios/` | the scenarios, with their expected verdicts |
//! | `definition.rs` | all of these as one value, which is what the checker gets |

mod config;
mod machine;

#[cfg(feature = "model-checking")]
pub mod single_replica;
#[cfg(feature = "model-checking")]
mod check;
#[cfg(feature = "model-checking")]
pub mod proof;
#[cfg(feature = "model-checking")]
pub mod guarantees;
#[cfg(feature = "model-checking")]
pub mod scenarios;

#[cfg(feature = "model-checking")]
pub mod definition;

#[cfg(feature = "model-checking")]
pub use check::{properties, witnesses};
pub use config::policy::{
    Agreement, AntiEntropy, Deletion, Fallback, HintExpiry, Leaderless, Membership, PartialWrite,
    Patience, Senseless, TieBreak, Versions, WriteBack,
};
pub use config::safeguard::{Safeguard, Safeguards};
pub use config::spelling;
pub use config::staleness;
#[cfg(feature = "model-checking")]
pub(crate) use machine::membership::KEEPER;
pub use machine::message::{Message, Part};
pub use machine::state::{
    Cell, Durable, Hint, Homes, Owed, Pending, Piece, Reaping, Recovery, Register, Replica, Stage,
    Tag, Timer, Wanted,
};
