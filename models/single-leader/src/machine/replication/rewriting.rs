//! Lets a node (the server process that runs a replica) adapt the replica's messages and log
//! compaction. Unlike the state machine, a node knows the sizes of messages and which ones are
//! still in flight.
//!
//! A node may shorten or split a message. The result is always a message that the leader could have
//! sent itself, with another starting position and batch size. The property `messages-copy-the-log`
//! checks that. A node may also compact the log earlier or later (rule 5.1). The property
//! `every-pace-compacts-alike` checks that this changes only the timing.

use crate::{Message, SingleLeader};
use holdfast_contract::vocabulary::LogId;

/// How many entries the leader keeps while a follower receives a snapshot. At 10,000 writes a
/// second, this allows more than a minute for the transfer.
const KEPT_FOR_FOLLOWERS: u64 = 1 << 20;

/// How many entries one message to a lagging follower carries. The batch is large because the
/// follower syncs its disk once for each message.
const REWRITE_BATCH: u16 = 1_024;

impl Message {
    /// An `Append` without entries that can be sent in place of this `Append` or `Snapshot`. For a
    /// snapshot, the heartbeat continues from the snapshot's last entry, so a follower that has
    /// already installed the snapshot accepts it and needs no second copy.
    #[must_use]
    pub fn heartbeat(&self) -> Option<Self> {
        let (previous, epoch, commit, incarnation) =
            if let Self::Append { epoch, previous, commit, incarnation, .. } = *self {
                (previous, epoch, commit, incarnation)
            } else if let Self::Snapshot { epoch, ref snapshot, commit, incarnation, .. } = *self {
                (snapshot.applied, epoch, commit, incarnation)
            } else {
                return None;
            };
        Some(Self::Append { epoch, previous, entries: Vec::new(), commit, incarnation })
    }

    /// Removes the first `count` entries of an `Append`. If no entry is left, the message becomes a
    /// heartbeat with its original `previous`.
    pub fn leave_out(&mut self, count: usize) {
        let Self::Append { previous, entries, .. } = self else { return };
        if count >= entries.len() {
            entries.clear();
        } else if let Some(last) = entries.drain(..count).next_back() {
            *previous = LogId { epoch: last.epoch, position: previous.position.plus(count) };
        }
    }

    /// Splits an `Append` with several entries in two. `self` keeps the first half, and the second
    /// half is returned.
    pub fn split(&mut self) -> Option<Self> {
        let Self::Append { epoch, previous, entries, commit, incarnation } = self else {
            return None;
        };
        let first = entries.len() / 2;
        let last = entries.get(first.checked_sub(1)?)?;
        let previous = LogId { epoch: last.epoch, position: previous.position.plus(first) };
        let entries = entries.split_off(first);
        Some(Self::Append {
            epoch: *epoch,
            previous,
            entries,
            commit: *commit,
            incarnation: *incarnation,
        })
    }
}

/// Variants of the configuration that a node substitutes while it handles one input, to speed up or
/// delay replication and compaction.
impl SingleLeader {
    /// Returns this configuration with large batches of entries, for a follower that lags.
    #[must_use]
    pub fn with_long_batches(self) -> Self {
        Self { batch: self.batch.max(REWRITE_BATCH), ..self }
    }

    /// Returns this configuration with large batches of entries and delayed compaction, for the
    /// time while a follower catches up. With the usual compaction, a busy leader would drop the
    /// next entries before the follower has installed its snapshot, and the follower would need
    /// another one.
    #[must_use]
    pub fn keeping_entries(self) -> Self {
        Self {
            compact_keeping: self.compact_keeping.max(KEPT_FOR_FOLLOWERS),
            ..self.with_long_batches()
        }
    }

    /// Returns a configuration with which the replica chooses its next snapshot (`compacts_to`) as
    /// soon as there is any entry to compact.
    #[must_use]
    pub fn marking(self) -> Self {
        Self { compact_after: self.compact_after.map(|_| 1), ..self }
    }

    /// Returns a configuration with which the replica compacts the log at once, up to the snapshot
    /// already chosen (`compacts_to`).
    #[must_use]
    pub fn compacting(self) -> Self {
        Self { compact_after: self.compact_after.map(|_| u64::MAX), compact_keeping: 0, ..self }
    }
}
