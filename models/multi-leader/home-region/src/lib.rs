//! Home regions: one region accepts the updates of a key, and the others hold copies.
//!
//! Updates of one key never conflict, because one region orders them. Updates of different keys are accepted
//! in different regions, near their writers. A home may move to its writers. Then the old home has to stop
//! before the new one starts, and the new one has to have everything by then (Cooper et al. 2008, *PNUTS*).
//! Every region keeps several versions, so that it can serve a consistent snapshot of the past where it lacks
//! the latest updates (Bernstein & Goodman 1983, multiversion concurrency control; Du et al. 2014,
//! *GentleRain*). Document: `spec-docs/multi-leader-home-region.md`.
//!
//! The tour follows the settings of nodes. Paths are below `machine/`.
//!
//! # A write
//!
//! 1. `step.rs`: `on_request` looks up the key's home, and another region sends the client there.
//! 2. `update.rs`: `on_update` decides at the home. `make` in `replication.rs` appends the change to the region's own log and syncs.
//! 3. `replication.rs`: `tell` sends the entry to the other regions, which apply each log in order in `on_entries`.
//!
//! # A failure
//!
//! The keys of a home that is down take no updates. `on_gossip` and `on_have` repeat the entries that a region lacks, and
//! `relay.rs` passes on those of a silent one. Where a region may take over, `on_silence` in `relocation.rs` does that, and entries that only the old home had are lost. A region whose disk has
//! forgotten something first copies from the others (`doubt.rs`).
//!
//! # A read
//!
//! `read.rs`: `on_read` answers by the policy: `read_at_home`, `read_copy` or `read_snapshot`.
//!
//! # Rooms
//!
//! | Folder | Holds |
//! |---|---|
//! | `config/` | policies, settings, safeguards, what nodes run |
//! | `machine/` | state, messages and handlers; `step.rs` gives each input to its handler |
//! | `check/` | properties, witnesses, narration |
//! | `promises.rs` | under which settings and faults each property is promised |
//! | `proof/` | the theorem, and its link to the machine |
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
pub use config::policy::{Disaster, HomeRegion, Homing, ReadRule};
pub use config::safeguard::{Safeguard, Safeguards};
pub use config::spelling;
pub use machine::message::{Message, RELAY, Told};
pub use machine::record::{Record, Stamp};
pub use machine::state::{Answered, Change, Durable, Entry, Recovery, Replica, Settled, Timer};
