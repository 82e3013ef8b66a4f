//! Two-phase commit with locks: every replica accepts updates, and locks the key at all replicas
//! before it changes the key.
//!
//! The replica that receives a client's update becomes its coordinator. It locks the key at all
//! replicas, and asks them to prepare the new value. It then saves its decision on disk, and only
//! afterwards sends the decision to the replicas (Bernstein, Hadzilacos & Goodman 1987, write-all
//! locking; Gray 1978, two-phase commit). Conflicts are therefore detected before any value
//! changes. The price is that every update waits for all replicas, and that a prepared key is
//! blocked while its coordinator is down. The guide for users is
//! `spec-docs/specification/locking.md`.
//!
//! The following tour of the code assumes the default settings of nodes: conflicts are resolved by
//! wait-die, and locks do not expire. File names are relative to `machine/`.
//!
//! # A write
//!
//! 1. In `coordinate.rs`, `on_update` begins a transaction and asks all replicas to lock the key.
//!    At each replica, `on_lock` in `lock.rs` grants the lock if the key is free. Otherwise the
//!    transaction waits if it is older than the lock's holder, and is refused if it is younger.
//!    This rule, called wait-die, prevents deadlocks.
//! 2. Once all replicas have granted the lock, `prepare` computes the new value and sends it to
//!    them. At each replica, `on_prepare` in `participate.rs` syncs the value to disk and votes to
//!    commit. This is the first phase of two-phase commit.
//! 3. Once all replicas have voted, `on_prepared` syncs the decision to disk, answers the client,
//!    and sends the decision to the replicas. At each replica, `on_decided` applies the new value
//!    and frees the key. This is the second phase.
//!
//! # A failure
//!
//! In `recovery.rs`, `on_repeat` resends unanswered messages. It also makes a prepared replica ask
//! the coordinator for the decision, which `on_inquire` answers. While the coordinator is down, the
//! prepared key stays blocked. A replica whose disk has lost synced data fetches the state of all
//! other replicas before it takes part again (`lost_disk.rs`).
//!
//! # A read
//!
//! `on_read` in `step.rs` answers with the local value. It refuses the read while a transaction is
//! prepared for the key, because another replica may already have applied that transaction and
//! returned the new value.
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
pub use config::policy::{Conflict, LockLife, Locking, ReadRule};
pub use config::safeguard::{Safeguard, Safeguards};
pub use machine::message::Message;
pub use machine::state::{
    Answered, Cell, Change, Claim, Durable, Lock, Pending, Prepared, Recovery, Replica, Timer,
    Told, Transaction,
};
#[cfg(feature = "model-checking")]
pub use proof::abstraction as shown;
