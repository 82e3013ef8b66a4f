//! Two-phase commit with locks: every replica accepts updates, and locks the key at all replicas first.
//!
//! The replica that a client asks coordinates: it locks the key at all replicas, prepares them for the new
//! value, decides, persists the decision, and only then sends it (Bernstein, Hadzilacos & Goodman 1987,
//! write-all locking; Gray 1978, two-phase commit). So conflicts are found before anything happens, at the
//! price of waiting for all replicas, and for a coordinator that is down. Document:
//! `spec-docs/multi-leader-locking.md`.
//!
//! The tour follows the settings of nodes: wait-die, and locks that last until they are released. Paths are below `machine/`.
//!
//! # A write
//!
//! 1. `coordinate.rs`: `on_update` asks all replicas for the key's lock. In `lock.rs`, `on_lock` grants it, queues an older
//!    transaction, or refuses a younger one.
//! 2. With all locks, `prepare` sends the new value. In `participate.rs`, `on_prepare` syncs it and votes (the first phase).
//! 3. With all votes, `on_prepared` syncs the decision and sends it. `on_decided` applies it and releases the lock (the second phase).
//!
//! # A failure
//!
//! `recovery.rs`: `on_repeat` repeats what is unanswered, and a prepared replica asks the coordinator (`on_inquire`). It blocks while
//! the coordinator is down. A replica whose disk has forgotten something first hears from all others (`doubt.rs`).
//!
//! # A read
//!
//! `on_read` in `step.rs` answers from this replica, unless the key is prepared: another replica may show the new value already.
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
pub use config::policy::{Conflict, LockLife, Locking, ReadRule};
pub use config::safeguard::{Safeguard, Safeguards};
pub use config::spelling;
pub use machine::message::Message;
pub use machine::state::{
    Answered, Cell, Change, Durable, Lock, Pending, Prepared, Recovery, Replica, Timer, Told,
    Transaction,
};
#[cfg(feature = "model-checking")]
pub use proof::abstraction as shown;
