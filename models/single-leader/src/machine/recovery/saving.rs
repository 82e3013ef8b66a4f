//! Defines the order in which the snapshot and the log are written to disk. That order decides what
//! a crash in between leaves behind.
//!
//! Appending to the log is atomic: each record is either written completely or not at all, and
//! includes the epoch and the vote. Replacing a part of the log by a new snapshot takes two writes.
//! Nodes do them in [`SAVING_ORDER`], which a test of their disk code checks.

/// A part of the durable state that is saved in its own file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// The snapshot: the store and its applied position, together with the epoch and the vote.
    Snapshot,
    /// The log entries.
    Log,
}

/// The order in which a node writes the snapshot and the log. The model checker explores a crash
/// after the first write.
pub const SAVING_ORDER: [Part; 2] = [Part::Snapshot, Part::Log];
