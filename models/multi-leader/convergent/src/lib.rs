//! Convergent multi-leader replication: every replica accepts updates, and answers without waiting
//! for the others.
//!
//! Because replicas do not coordinate, two of them can update the same key concurrently. All
//! replicas resolve such conflicts by the same configurable rule, which may use the order of
//! arrival, timestamps, replica ids, causal context or the data type. With some rules the replicas
//! converge and keep every acknowledged update, and with others they do not (Shapiro et al. 2011,
//! *Conflict-free replicated data types*). The guide for users is
//! `spec-docs/specification/convergent.md`.
//!
//! The following tour assumes the default settings of nodes, under which replicas exchange single
//! updates and apply them in causal order. File names are relative to `machine/`.
//!
//! # A write
//!
//! 1. `on_update` (`update.rs`) turns the client's request into an *event*, which has a new unique
//!    id (its *dot*) and lists the updates that the replica has seen (its *causal past*). The paper
//!    calls this step *prepare*. The replica applies the event, syncs its disk and answers the
//!    client.
//! 2. `tell` (`delivery.rs`) sends the event to the other replicas. There, `on_events` holds it
//!    back until its causal past has been applied.
//! 3. `apply` passes the event to the key's data type: `register.rs`, `counter.rs`, `set.rs` or
//!    `text.rs`. The paper calls this step *effect*.
//!
//! # A failure
//!
//! A failed replica does not block the others, because no replica waits for another. Lost messages
//! are repaired by gossip (`gossip.rs`): each replica periodically reports which updates it has,
//! and its peers send the missing ones in `on_have`. A replica whose disk has lost synced data
//! merges the states of all other replicas before it serves clients again (`lost_disk.rs`).
//!
//! # A read
//!
//! `on_read` (`update.rs`) answers from the replica's own state. The reply can include a causal
//! context. If the client sends that context with its next write, the write replaces only the
//! versions that the client has read.
//!
//! # Folders
//!
//! | Folder | Contents |
//! |---|---|
//! | `config/` | the settings, the safeguards that scenarios can switch off, and the defaults of nodes |
//! | `machine/` | the state machine: state, messages and handlers; `step.rs` passes each input to its handler |
//! | `check/` | the properties that the model checker checks, and the wording of its traces |
//! | `guarantees.rs` | the settings and faults under which each property is guaranteed |
//! | `proof/` | the configurations that the theorems cover, and the refinement mapping from the handlers' steps to a theorem's actions |
//! | `single_replica/` | the single-replica check: the inputs that peers may send to one replica, and what that replica must do |
//! | `scenarios/` | the model-checking scenarios, with their expected verdicts |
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
pub use machine::incarnation::Incarnation;
pub use machine::message::{Message, Told, Want};
pub use machine::register::{Register, Version};
pub use machine::saved::{Baseline, Fork, Repetitions, SavedWrite};
pub use machine::set::Set;
pub use machine::state::{Answered, Durable, Replica, Timer};
pub use machine::text::{Element, Text};

/// Private items that the tests in `models/tests` need.
pub mod internals {
    #[cfg(feature = "model-checking")]
    pub use crate::check::elements::{runs_backwards, runs_forwards};
    pub use crate::machine::collection::note_removal;
    pub use crate::machine::set::Memory;
}
