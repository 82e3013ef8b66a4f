//! Multi-leader replication with convergence: every replica accepts updates and answers at once.
//!
//! No replica waits for another, so updates may be concurrent. Each replica resolves conflicts by the same
//! rule: by arrival, timestamps, replica ids, causal context or data type. The rules differ in whether
//! replicas converge, and in whether acknowledged updates survive (Shapiro et al. 2011, *Conflict-free
//! replicated data types*). Document: `spec-docs/multi-leader.md`.
//!
//! The tour follows the settings of nodes: operations are delivered in causal order. Paths are below `machine/`.
//!
//! # A write
//!
//! 1. `update.rs`: `on_update` turns the request into an event with a new dot and its causal context (the paper's *prepare*), applies
//!    it, syncs and answers.
//! 2. `delivery.rs`: `tell` sends it to the neighbours. There `on_events` holds it back until its causes have arrived, and `apply` gives
//!    it to the key's data type (the paper's *effect*): `register.rs`, `counter.rs`, `set.rs` or `text.rs`.
//!
//! # A failure
//!
//! No replica waits for another. `gossip.rs`: each says from time to time what it has, and gets what it lacks in `on_have`. A replica
//! whose disk has forgotten something first merges the states of all others (`doubt.rs`).
//!
//! # A read
//!
//! `update.rs`: `on_read` answers from this replica's state, with the causal context that a later write can replace.
//!
//! # Rooms
//!
//! | Folder | Holds |
//! |---|---|
//! | `config/` | policies, settings, safeguards, what nodes run |
//! | `machine/` | state, messages and handlers; `step.rs` gives each input to its handler |
//! | `check/` | properties, witnesses, narration |
//! | `promises.rs` | under which settings and faults each property is promised |
//! | `proof/` | the theorem, the configurations that it covers, and the refinement mapping |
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
pub use config::policy::{
    Clock, Collection, Convergent, CounterRule, Delivery, Limit, Propagation, RegisterRule,
    SetRule, TextRule, Ties, Topology,
};
pub use config::safeguard::{Safeguard, Safeguards};
pub use config::spelling;
pub use machine::cell::{Cell, Kind};
pub use machine::coalesce::bytes_of;
pub use machine::counter::{Counter, Sum};
pub use machine::difference::CellDifference;
pub use machine::event::{Between, Change, Event, Stamp};
pub use machine::message::{Message, Told, Want};
pub use machine::register::{Register, Version};
pub use machine::set::Set;
pub use machine::state::{Answered, Durable, Recovery, Replica, Timer};
pub use machine::text::{Element, Text};
