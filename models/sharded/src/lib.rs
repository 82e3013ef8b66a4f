//! Sharded transactions: each key is stored on one shard, and timestamps from the shards' clocks
//! order the transactions.
//!
//! The shard that receives a client's request coordinates it. An update uses two-phase commit: each
//! shard of the transaction locks its keys and proposes a commit timestamp, and the transaction
//! commits at the highest proposal (Skeen's timestamps, Birman & Joseph 1987).
//!
//! A read-only transaction takes no locks, and reads all shards at the same timestamp (Corbett et
//! al. 2012, Spanner). Clocks differ, so a write with a slightly later timestamp may have been
//! acknowledged before the read began. If the read finds such a write, it moves its timestamp
//! forward to include the write (Taft et al. 2020, CockroachDB).
//!
//! The guide is `spec-docs/specification/sharded.md`. This protocol is only model-checked: nodes do
//! not run it. The files in the following tour are in `machine/`.
//!
//! # A write
//!
//! All of these steps are in `commit.rs`.
//!
//! 1. The coordinator's `begin_update` asks each shard of the transaction to prepare.
//! 2. On each shard, `on_prepare` locks the keys and proposes a timestamp. The shard syncs both to
//!    disk before it answers.
//! 3. The coordinator collects the proposals in `on_prepared`. Once it has all of them, `conclude`
//!    decides to commit at the highest one. The coordinator syncs that decision, and then sends it
//!    to the shards and replies to the client.
//! 4. On each shard, `on_decided` applies the writes and releases the locks.
//!
//! # A failure
//!
//! A timer runs `on_repeat` in `step.rs`, which resends all unanswered messages. No other shard
//! takes over from a coordinator that is down, so the keys of its prepared transactions stay locked
//! until it returns.
//!
//! # A read
//!
//! In `read.rs`, the coordinator's `begin_read` chooses the timestamp of the snapshot. Each shard
//! answers in `serve`, but first waits for any prepared transaction that the read might have to
//! see. The coordinator collects the answers in `on_found`, and reads again if a shard has moved
//! the timestamp forward.
//!
//! # Folders
//!
//! | Folder | Contents |
//! |---|---|
//! | `config/` | the policies, their names as settings, and the safeguards |
//! | `machine/` | the state, the messages and the handlers; `step.rs` dispatches each input to its handler |
//! | `check/` | the properties to check, the events that scenarios must reach (witnesses), and the wording of traces |
//! | `scenarios/` | the scenarios, with their expected verdicts |
//! | `definition.rs` | all of these as one value, which is what the checker gets |

mod config;
mod machine;

#[cfg(feature = "model-checking")]
mod check;
#[cfg(feature = "model-checking")]
pub mod scenarios;

#[cfg(feature = "model-checking")]
pub mod definition;

#[cfg(feature = "model-checking")]
pub use check::{properties, witnesses};
pub use config::policy::{CommitRule, ReadRule, Sharded};
pub use config::safeguard::{Safeguard, Safeguards};
pub use machine::message::Message;
pub use machine::part::{Found, Part};
pub use machine::state::{
    Coordinated, Durable, Prepared, Read, Reading, Replica, Stamp, Timer, Transaction,
};
