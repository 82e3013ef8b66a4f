//! Saving in parts: the order in which a snapshot and the log reach a disk, and what a crash leaves in between.
//!
//! The log grows by records, each of which is there or not, with the epoch and the vote. A new snapshot replaces part
//! of the log, and that takes two steps. Nodes take them in [`SAVING_ORDER`], as a test of their disk shows.

/// A part of the durable state with a file of its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// The store, with the position up to which it is applied, the epoch and the vote.
    Snapshot,
    /// The entries.
    Log,
}

/// The order in which a disk replaces the parts. Crashes are explored after the first.
pub const SAVING_ORDER: [Part; 2] = [Part::Snapshot, Part::Log];
