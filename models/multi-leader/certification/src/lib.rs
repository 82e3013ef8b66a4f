//! Certification: replicas execute transactions optimistically, and one replicated log decides
//! which transactions commit.
//!
//! The replica that receives a client's transaction executes it on its own snapshot of the store.
//! It then submits the transaction's write set to the log, together with the log position of that
//! snapshot. Every replica applies the same log, and therefore reaches the same decision about each
//! transaction. A transaction aborts if it writes a key that another transaction has written since
//! its snapshot. With a stricter setting, it also aborts if it has read such a key (Kemme & Alonso
//! 2000; Pedone, Guerraoui & Schiper 2003). No transaction ever waits for a lock. Instead,
//! conflicts are detected after execution, and the transaction that comes later in the log aborts.
//! The guide for users is `spec-docs/specification/certification.md`.
//!
//! Every replica contains a replica of [`holdfast_single_leader`], which replicates the log. The
//! log's ordering, failover and durability are checked in that package. The conflict check itself
//! is part of the log's store ([`holdfast_contract::vocabulary::Executed`]). This package executes
//! transactions, submits them, and answers clients.
//!
//! The following tour of the code assumes the default settings of nodes: snapshot isolation, and a
//! log that commits an entry once a majority has stored it. File names are relative to `machine/`.
//!
//! # A write
//!
//! 1. In `request.rs`, `on_request` queues the request until this replica has applied everything
//!    that the client has already seen.
//! 2. In `execute.rs`, `execute` runs the transaction on the applied state, and `submit` sends its
//!    write set to the log's leader.
//! 3. In `order.rs`, `on_submit` makes the leader append the transaction. Every replica checks it
//!    for conflicts when it applies the entry. Of two conflicting transactions, the first one in
//!    the log commits.
//! 4. In `request.rs`, `answer` replies to the client once the replica that received the request
//!    has applied the entry.
//!
//! # A failure
//!
//! If the leader fails, the log elects a new one (`step_log` in `step.rs`). `on_repeat` then
//! submits the pending transactions again. The log remembers each client's last request, so a
//! transaction that is submitted twice takes effect only once.
//!
//! # A read
//!
//! `execute` answers a read from this replica's applied state, which may be stale. If a read
//! barrier is configured, `ask_for_end` first asks the leader for a log position that covers every
//! write acknowledged to a client. The read then waits until this replica has applied the log up to
//! there.
//!
//! # Folders
//!
//! | Folder | Holds |
//! |---|---|
//! | `config/` | the policies, their names as settings, the safeguards, and the defaults of nodes |
//! | `machine/` | the state, the messages and the handlers; `step.rs` passes each input to its handler |
//! | `check/` | the properties that the model checker checks, the events that it must reach, and the wording of its traces |
//! | `guarantees.rs` | the settings and faults under which each property is guaranteed |
//! | `proof/` | the refinement mapping from the handlers' steps to a theorem's actions |
//! | `single_replica/` | the single-replica check: the messages that peers may send to one replica, and how that replica must react |
//! | `scenarios/` | the scenarios that the model checker explores, with their expected verdicts |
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
pub use config::policy::{Certificate, Certification, SnapshotRule};
pub use config::safeguard::{Safeguard, Safeguards};
pub use machine::message::Message;
pub use machine::state::{Asked, Replica, Timer};
