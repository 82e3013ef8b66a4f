//! The replicated log, with its positions and entries. A log changes in only three ways: by
//! appending, by truncation and by compaction.

use std::cmp::Ordering;
use std::fmt;

use serde::{Deserialize, Serialize};

use super::{ClientId, Epoch, LogDifference, Operation, ReplicaSet, RequestId, Sequence};

/// The position of a log entry (Raft's index). The first entry is at 1, and 0 means "before the
/// first entry".
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
#[doc(alias("index", "offset", "LSN"))]
pub struct LogPosition(pub u64);

impl LogPosition {
    /// Before the first entry.
    pub const ZERO: Self = Self(0);

    /// The next position, saturating at the maximum.
    #[must_use]
    pub const fn next(self) -> Self {
        Self(self.0.saturating_add(1))
    }

    /// The position before this one; nothing precedes [`Self::ZERO`].
    #[must_use]
    pub const fn previous(self) -> Self {
        Self(self.0.saturating_sub(1))
    }

    /// The position `entries` further on.
    #[must_use]
    pub const fn plus(self, entries: usize) -> Self {
        Self(self.0 + entries as u64)
    }
}

impl fmt::Display for LogPosition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.0)
    }
}

/// A log id: the epoch and position of an entry. Two logs that contain the same log id are
/// identical up to that entry.
#[cfg_attr(feature = "model-checking", derive(holdfast_derive::Rename))]
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub struct LogId {
    /// The entry's epoch. This field comes first, so that log ids compare by epoch before position.
    pub epoch: Epoch,
    /// The entry's position in the log.
    pub position: LogPosition,
}

/// The content of an entry.
#[cfg_attr(feature = "model-checking", derive(holdfast_derive::Rename))]
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Command {
    /// A new leader's first entry: committing it commits everything before it. With joint
    /// consensus, a later one in the same epoch ends a change of members.
    NewEpoch,
    /// An update, asked for by a client.
    Update {
        /// The client that sent the request.
        client: ClientId,
        /// The number of the client's request.
        request: RequestId,
        /// The operation to apply to the store.
        operation: Operation,
    },
}

impl Command {
    /// The members after this command, given those before it.
    #[must_use]
    pub const fn members_after(&self, members: ReplicaSet) -> ReplicaSet {
        match self {
            Self::Update { operation: Operation::AddReplica(replica), .. } => {
                members.with(*replica)
            }
            Self::Update { operation: Operation::RemoveReplica(replica), .. } => {
                members.without(*replica)
            }
            Self::Update { .. } | Self::NewEpoch => members,
        }
    }

    /// Whether the command changes the members.
    #[must_use]
    pub const fn changes_members(&self) -> bool {
        matches!(
            self,
            Self::Update { operation: Operation::AddReplica(_) | Operation::RemoveReplica(_), .. }
        )
    }
}

/// One entry of the log.
#[cfg_attr(feature = "model-checking", derive(holdfast_derive::Rename))]
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct LogEntry {
    /// The epoch whose leader appended it.
    pub epoch: Epoch,
    /// The command that replicas apply to their stores.
    pub command: Command,
}

/// A replica's log. It holds the entries after its base, which is the log id of the last compacted
/// entry.
#[cfg_attr(feature = "model-checking", derive(holdfast_derive::Rename))]
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Log {
    base: LogId,
    entries: Sequence<LogEntry>,
}

impl Log {
    /// The log of `entries` after `base`.
    #[must_use]
    pub const fn new(base: LogId, entries: Sequence<LogEntry>) -> Self {
        Self { base, entries }
    }

    /// The entries after the base.
    #[must_use]
    pub const fn entries(&self) -> &Sequence<LogEntry> {
        &self.entries
    }

    /// The log id of the last compacted entry.
    #[must_use]
    pub const fn base(&self) -> LogId {
        self.base
    }

    /// Position of the last entry, or of the base.
    #[must_use]
    pub fn last_position(&self) -> LogPosition {
        self.base.position.plus(self.entries.len())
    }

    /// The log id of the last entry, or the base if the log is empty.
    #[must_use]
    pub fn last_id(&self) -> LogId {
        let position = self.last_position();
        LogId { epoch: self.epoch_at(position).unwrap_or(self.base.epoch), position }
    }

    /// Epoch of the entry at `position`; `None` if it is compacted away or not yet there.
    #[must_use]
    pub fn epoch_at(&self, position: LogPosition) -> Option<Epoch> {
        if position == self.base.position {
            return Some(self.base.epoch);
        }
        self.get(position).map(|entry| entry.epoch)
    }

    /// The entry at `position`, if it is held.
    #[must_use]
    pub fn get(&self, position: LogPosition) -> Option<&LogEntry> {
        if position <= self.base.position {
            return None;
        }
        self.entries.get((position.0 - self.base.position.0 - 1) as usize)
    }

    /// Whether this log, including its compacted entries, matches another log up to `log_id`.
    /// Returns `None` if the answer depends on the epoch of a compacted entry.
    ///
    /// Epochs never decrease along a log, and one leader appends all entries of an epoch. So a log
    /// id before the base matches if it has the base's epoch, and conflicts if it has a later
    /// epoch.
    #[must_use]
    pub fn agrees_with(&self, log_id: LogId) -> Option<bool> {
        if log_id.position >= self.base.position {
            return Some(self.epoch_at(log_id.position) == Some(log_id.epoch));
        }
        match log_id.epoch.cmp(&self.base.epoch) {
            _ if log_id == LogId::default() => Some(true),
            Ordering::Less => None,
            Ordering::Equal => Some(true),
            Ordering::Greater => Some(false),
        }
    }

    /// Appends an entry and returns its position.
    pub fn append(&mut self, entry: LogEntry) -> LogPosition {
        self.entries.push(entry);
        self.last_position()
    }

    /// Removes every entry after `position`.
    ///
    /// # Panics
    /// If that would remove compacted entries: they are part of a snapshot.
    pub fn truncate_after(&mut self, position: LogPosition) {
        assert!(position >= self.base.position, "compacted entries cannot be truncated");
        self.entries.truncate((position.0 - self.base.position.0) as usize);
    }

    /// Discards every entry up to `position`, which becomes the base.
    ///
    /// # Panics
    /// If `position` is before the base or after the last entry.
    pub fn compact_to(&mut self, position: LogPosition) {
        let epoch = self.epoch_at(position).expect("a log is compacted to a position it holds");
        self.entries.drop_first((position.0 - self.base.position.0) as usize);
        self.base = LogId { epoch, position };
    }

    /// Up to `limit` entries after `position`, in order. None if `position` is not held.
    #[must_use]
    pub fn after(&self, position: LogPosition, limit: usize) -> Vec<LogEntry> {
        let mut entries = Vec::new();
        let mut next = position.next();
        while entries.len() < limit
            && let Some(entry) = self.get(next)
        {
            entries.push(entry.clone());
            next = next.next();
        }
        entries
    }

    /// The difference from this log to `later`.
    #[must_use]
    pub fn difference(&self, later: &Self) -> LogDifference {
        let compacted = later.base.position.0.saturating_sub(self.base.position.0);
        let dropped = self.entries.len().min(compacted as usize);
        let kept = if self.is_continued_by(later, dropped) {
            self.entries.len() - dropped
        } else {
            self.entries.common_prefix(dropped, &later.entries)
        };
        let appended = later.entries.iter_from(kept).cloned().collect();
        LogDifference { dropped: dropped as u64, kept: kept as u64, appended, base: later.base }
    }

    /// Whether `later` holds all entries of this log except the first `dropped`. Logs change only
    /// at their ends, so the comparison can stop at an entry that both share in memory.
    fn is_continued_by(&self, later: &Self, dropped: usize) -> bool {
        let places = (dropped..self.entries.len()).rev();
        let pairs = places.map(|at| (self.entries.get(at), later.entries.get(at - dropped)));
        pairs
            .take_while(|(own, other)| !own.zip(*other).is_some_and(|(a, b)| std::ptr::eq(a, b)))
            .all(|(own, other)| own == other)
    }

    /// Applies `difference`, and returns the later log.
    #[must_use]
    pub fn after_difference(mut self, difference: LogDifference) -> Self {
        let LogDifference { dropped, kept, appended, base } = difference;
        self.entries.drop_first(dropped as usize);
        self.entries.truncate(kept as usize);
        appended.into_iter().for_each(|entry| self.entries.push(entry));
        Self { base, ..self }
    }

    /// Positions and entries after the base, in order.
    pub fn iter(&self) -> impl Iterator<Item = (LogPosition, &LogEntry)> {
        let first = self.base.position.next();
        self.entries.iter().enumerate().map(move |(index, entry)| (first.plus(index), entry))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn log_of(epochs: &[u64]) -> Log {
        let mut log = Log::default();
        for epoch in epochs {
            log.append(LogEntry { epoch: Epoch(*epoch), command: Command::NewEpoch });
        }
        log
    }

    fn log_id(epoch: u64, position: u64) -> LogId {
        LogId { epoch: Epoch(epoch), position: LogPosition(position) }
    }

    #[test]
    fn the_first_entry_is_at_position_one() {
        let log = log_of(&[1]);
        assert_eq!(log.last_position(), LogPosition(1));
        assert_eq!(log.get(LogPosition::ZERO), None);
        assert_eq!(log.epoch_at(LogPosition(1)), Some(Epoch(1)));
    }

    #[test]
    fn compaction_moves_the_base_and_changes_no_remaining_entry() {
        let mut log = log_of(&[1, 1, 2, 3]);
        log.compact_to(LogPosition(3));
        assert_eq!(log.base(), log_id(2, 3));
        assert_eq!(log.last_id(), log_id(3, 4));
        assert_eq!(log.get(LogPosition(3)), None);
        assert_eq!(log.epoch_at(LogPosition(3)), Some(Epoch(2)));
        assert_eq!(log.epoch_at(LogPosition(4)), Some(Epoch(3)));
    }

    #[test]
    fn truncation_keeps_the_entry_it_names() {
        let mut log = log_of(&[1, 2, 3]);
        log.truncate_after(LogPosition(2));
        assert_eq!(log.last_id(), log_id(2, 2));
    }

    #[test]
    fn logs_agree_on_a_mark_they_hold() {
        let log = log_of(&[1, 2, 2]);
        assert_eq!(log.agrees_with(log_id(0, 0)), Some(true));
        assert_eq!(log.agrees_with(log_id(2, 3)), Some(true));
        assert_eq!(log.agrees_with(log_id(1, 3)), Some(false));
        assert_eq!(log.agrees_with(log_id(2, 4)), Some(false));
    }

    #[test]
    fn only_the_base_epoch_of_compacted_entries_is_known() {
        let mut log = log_of(&[1, 2, 2, 2]);
        log.compact_to(LogPosition(3));
        assert_eq!(log.agrees_with(log_id(0, 0)), Some(true));
        assert_eq!(log.agrees_with(log_id(2, 2)), Some(true));
        assert_eq!(log.agrees_with(log_id(1, 2)), None);
        assert_eq!(log.agrees_with(log_id(3, 2)), Some(false));
        assert_eq!(log.agrees_with(log_id(2, 3)), Some(true));
        assert_eq!(log.agrees_with(log_id(1, 3)), Some(false));
    }

    #[test]
    fn marks_compare_by_epoch_before_length() {
        assert!(log_id(2, 1) > log_id(1, 9));
        assert!(log_id(2, 2) > log_id(2, 1));
    }

    #[test]
    fn entries_after_a_position_stop_at_the_limit_and_at_the_end() {
        let log = log_of(&[1, 2, 3]);
        assert_eq!(log.after(LogPosition(1), 1).len(), 1);
        assert_eq!(log.after(LogPosition(1), 9).len(), 2);
        assert!(log.after(LogPosition(3), 9).is_empty());
    }

    #[test]
    #[should_panic(expected = "compacted entries cannot be truncated")]
    fn a_snapshot_cannot_be_truncated() {
        let mut log = log_of(&[1, 2]);
        log.compact_to(LogPosition(2));
        log.truncate_after(LogPosition(1));
    }
}
