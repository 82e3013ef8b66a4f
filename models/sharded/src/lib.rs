//! Sharded transactions: each key lives on one shard, and clock readings order transactions over several shards.
//!
//! The shard that a client asks coordinates. For an update it has every shard of the transaction prepare, which locks
//! the keys and proposes a commit time, and commits at the latest proposal (two-phase commit; Skeen's timestamps,
//! Birman & Joseph 1987). A read-only transaction takes no locks: it reads all shards at one time (Corbett et al.
//! 2012, Spanner), and moves that time on past writes that may have been acknowledged before it began (Taft et al.
//! 2020, CockroachDB). Document: `spec-docs/sharded.md`.
//!
//! Nodes do not run this protocol. Paths are below `machine/`.
//!
//! # A write
//!
//! `commit.rs`: `begin_update` asks each shard of the transaction to prepare. `on_prepare` locks the keys, syncs, and proposes a time.
//! After the last `on_prepared`, `conclude` syncs the decision with the latest proposal, and `on_decided` applies it.
//!
//! # A failure
//!
//! `on_repeat` in `step.rs` repeats what is unanswered. Prepared keys stay locked while their coordinator is down.
//!
//! # A read
//!
//! `read.rs`: `begin_read` chooses a time, and each shard answers in `serve` once no prepared transaction may commit before it.
//! `on_found` collects the answers.
//!
//! # Rooms
//!
//! | Folder | Holds |
//! |---|---|
//! | `config/` | policies, settings, safeguards, what nodes run |
//! | `machine/` | state, messages and handlers; `step.rs` gives each input to its handler |
//! | `check/` | properties, witnesses, narration |
//! | `scenarios/` | the table of scenarios with their verdicts |

mod config;
mod machine;

#[cfg(feature = "model-checking")]
mod check;
#[cfg(feature = "model-checking")]
pub mod scenarios;

#[cfg(feature = "command-line")]
pub mod family;

#[cfg(test)]
mod tests;

#[cfg(feature = "model-checking")]
pub use check::{properties, witnesses};
pub use config::policy::{CommitRule, ReadRule, Sharded};
pub use config::safeguard::{Safeguard, Safeguards};
pub use machine::message::Message;
pub use machine::part::{Found, Part};
pub use machine::state::{
    Coordinated, Durable, Prepared, Read, Reading, Replica, Stamp, Timer, Transaction,
};
