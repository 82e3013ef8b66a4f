//! What a node may make of messages and of the rule of compaction, since it counts bytes and knows what is in flight.
//!
//! A rewritten message is one that its sender could have sent itself, with another `next` and `batch`
//! (`messages-copy-the-log`). A pace only chooses when rule 5.1 acts (`every-pace-compacts-alike`).

use crate::{Message, SingleLeader};
use holdfast_contract::vocabulary::{LogMark, LogPosition};

/// The number of entries that are kept while a follower receives a snapshot. At ten thousand a second, that may take
/// more than a minute.
const KEPT_FOR_FOLLOWERS: u64 = 1 << 20;

/// The number of entries that a lagging follower is sent at once: it syncs its disk for each message.
const TOLD_AT_ONCE: u16 = 1_024;

impl Message {
    /// The message without its entries. A heartbeat in place of a snapshot continues where that ends: a follower that has
    /// installed it agrees, and needs no other.
    #[must_use]
    pub fn heartbeat(&self) -> Option<Self> {
        let (epoch, previous, commit) = if let Self::Append { epoch, previous, commit, .. } = self {
            (*epoch, *previous, *commit)
        } else if let Self::Snapshot { epoch, snapshot, .. } = self {
            (*epoch, snapshot.applied, LogPosition::ZERO)
        } else {
            return None;
        };
        Some(Self::Append { epoch, previous, entries: Vec::new(), commit })
    }

    /// Removes the first `count` entries of an `Append`. Without entries it is a heartbeat from where they began.
    pub fn leave_out(&mut self, count: usize) {
        let Self::Append { previous, entries, .. } = self else { return };
        if count >= entries.len() {
            entries.clear();
        } else if let Some(last) = entries.drain(..count).next_back() {
            *previous = LogMark { epoch: last.epoch, position: previous.position.plus(count) };
        }
    }

    /// Splits an `Append` with several entries in two. The first half stays.
    pub fn split(&mut self) -> Option<Self> {
        let Self::Append { epoch, previous, entries, commit } = self else { return None };
        let first = entries.len() / 2;
        let last = entries.get(first.checked_sub(1)?)?;
        let previous = LogMark { epoch: last.epoch, position: previous.position.plus(first) };
        let entries = entries.split_off(first);
        Some(Self::Append { epoch: *epoch, previous, entries, commit: *commit })
    }
}

/// The paces of compaction.
impl SingleLeader {
    /// The same with the longest batches.
    #[must_use]
    pub fn with_long_batches(self) -> Self {
        Self { batch: self.batch.max(TOLD_AT_ONCE), ..self }
    }

    /// The same while a follower catches up. With the usual compaction, it would need the next snapshot of a busy leader as
    /// soon as it has one.
    #[must_use]
    pub fn keeping_entries(self) -> Self {
        Self {
            compact_keeping: self.compact_keeping.max(KEPT_FOR_FOLLOWERS),
            ..self.with_long_batches()
        }
    }

    /// The same for a step that sets `compacts_to` if it can.
    #[must_use]
    pub fn marking(self) -> Self {
        Self { compact_after: self.compact_after.map(|_| 1), ..self }
    }

    /// The same for a step that compacts the log to `compacts_to`.
    #[must_use]
    pub fn compacting(self) -> Self {
        Self { compact_after: self.compact_after.map(|_| u64::MAX), compact_keeping: 0, ..self }
    }
}
