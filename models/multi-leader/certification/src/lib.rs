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
//! The tour follows the settings of nodes: snapshot isolation over a log by majorities. Paths are below `machine/`.
//!
//! # A write
//!
//! 1. `request.rs`: `on_request` waits until this replica has applied what the client has seen.
//! 2. `execute.rs`: `execute` runs the transaction on the applied store, and `submit` sends its write set to the log's leader.
//! 3. `order.rs`: `on_submit` appends it. Every replica certifies it when it applies the log: the first committer wins.
//! 4. `request.rs`: `answer` replies once the asked replica has applied the entry.
//!
//! # A failure
//!
//! The log elects another leader by itself (`step_log` in `step.rs`). `on_repeat` submits pending transactions again, and the log's
//! client table counts each once.
//!
//! # A read
//!
//! `execute` answers from the applied store, which may be stale. With a barrier, `ask_for_end` first asks the leader where the log ends.
//!
//! # Rooms
//!
//! | Folder | Holds |
//! |---|---|
//! | `config/` | policies, settings, safeguards, what nodes run |
//! | `machine/` | state, messages and handlers; `step.rs` gives each input to its handler |
//! | `check/` | properties, witnesses, narration |
//! | `promises.rs` | under which settings and faults each property is promised |
//! | `proof/` | the theorem, and the refinement mapping |
//! | `alone/` | one replica among peers that are no machines: what they may say, and what it has to do |
//! | `scenarios/` | the table of scenarios with their verdicts |

mod config;
mod machine;

#[cfg(feature = "model-checking")]
#[doc(hidden)]
pub mod alone;
#[cfg(feature = "model-checking")]
mod check;
#[cfg(feature = "model-checking")]
pub mod proof;
#[cfg(feature = "model-checking")]
pub mod promises;
#[cfg(feature = "model-checking")]
pub mod scenarios;

#[cfg(feature = "command-line")]
pub mod family;

#[cfg(test)]
mod tests;

#[cfg(feature = "model-checking")]
pub use check::{properties, witnesses};
pub use config::policy::{Certificate, Certification, SnapshotRule};
pub use config::safeguard::{Safeguard, Safeguards};
pub use config::spelling;
pub use machine::message::Message;
pub use machine::state::{Asked, Replica, Timer};
