//! Writes the replica's durable state, and decides when the disk is synced and when the log is
//! compacted.

mod pacing;

use std::collections::VecDeque;
use std::time::Duration;

use holdfast_models::protocol::SyncPolicy;

use super::views::Persisted;
use crate::config::{Limits, Timers};
use crate::disk::{Disk, DiskError, Store};
use crate::hosted::Pace;
use crate::moment::Moment;
use pacing::Pacing;

/// The log is compacted in steps of its limit divided by this number, because clients wait during
/// each step.
const COMPACTED_AT_ONCE: u64 = 32;

pub(super) struct Storage<P: Persisted, D> {
    pub(super) store: Store<D, P::Durable>,
    /// Whether the replica has installed a snapshot that is too long for a record, and is not
    /// written yet.
    pub(super) has_long_snapshot: bool,
    pacing: Pacing,
    /// The last record that was reported to the state machine as synced.
    synced: u64,
    /// Record numbers, each with the message to deliver to the state machine once that record is
    /// synced.
    unsynced: VecDeque<(u64, P::Message)>,
    /// When the next sync is due.
    sync_at: Option<Moment>,
    /// Since when a sync has been pending without any progress.
    syncing_since: Option<Moment>,
    hangs: bool,
}

impl<P: Persisted, D: Disk> Storage<P, D> {
    pub(super) fn new(store: Store<D, P::Durable>, limits: &Limits) -> Self {
        Self {
            synced: store.progress().synced,
            store,
            has_long_snapshot: false,
            pacing: Pacing::new(limits.log / COMPACTED_AT_ONCE),
            unsynced: VecDeque::new(),
            sync_at: None,
            syncing_since: None,
            hangs: false,
        }
    }

    /// Writes a state, and schedules its sync by the strictest and the laziest policy of the steps
    /// that have persisted it.
    pub(super) fn write(
        &mut self,
        protocol: &P,
        durable: &P::Durable,
        (strictest, laziest): (SyncPolicy, SyncPolicy),
        timers: &Timers,
        now: Moment,
    ) -> Result<(), DiskError> {
        if self.has_long_snapshot {
            self.store.replace(durable)
        } else {
            self.store.write(durable)
        }?;
        let notice = (laziest == SyncPolicy::Lazy).then(|| protocol.synced(durable)).flatten();
        let is_urgent =
            strictest == SyncPolicy::BeforeRelease || notice.is_some() || protocol.syncs_at_once();
        self.unsynced.extend(notice.map(|message| (self.store.last(), message)));
        let due = if is_urgent { now } else { now + timers.lazy_sync };
        self.sync_at = Some(self.sync_at.map_or(due, |earlier| earlier.min(due)));
        Ok(())
    }

    /// Syncs what is due, unless a sync is under way: the next one takes all records that come
    /// meanwhile.
    pub(super) fn begin_sync(&mut self, now: Moment) -> Result<(), DiskError> {
        self.store.maintain()?;
        if self.deadline().is_some_and(|due| due <= now) {
            self.store.begin_sync();
            self.sync_at = None;
        }
        let since = self.syncing_since.unwrap_or(now);
        self.syncing_since = self.store.is_syncing().then_some(since);
        self.store.hear()
    }

    /// If a sync has completed since the last call, returns the number of records that are still
    /// unsynced, and the notification that the state machine waits for.
    pub(super) fn take_synced(&mut self) -> Option<(u64, Option<P::Message>)> {
        let synced = Some(self.store.progress().synced).filter(|it| *it != self.synced)?;
        (self.synced, self.syncing_since) = (synced, None);
        let count = self.unsynced.partition_point(|(record, _)| *record <= synced);
        let notification = self.unsynced.drain(..count).next_back().map(|(_, message)| message);
        Some((self.store.last() - synced, notification))
    }

    pub(super) fn deadline(&self) -> Option<Moment> {
        self.sync_at.filter(|_| !self.store.is_syncing())
    }

    /// Whether a sync has taken so long that nothing is released.
    pub(super) const fn hangs(&self) -> bool {
        self.hangs
    }

    /// Decides whether the disk hangs, and logs each change.
    pub(super) fn watch_disk(&mut self, patience: Duration, now: Moment) {
        let hangs = self.syncing_since.is_some_and(|since| now >= since + patience);
        match (std::mem::replace(&mut self.hangs, hangs), hangs) {
            (false, true) if self.store.is_replacing() => {
                tracing::info!(
                    "this replica is writing a snapshot from the leader to disk, and redirects clients to the leader meanwhile"
                );
            }
            (false, true) => tracing::warn!(
                after = ?patience,
                "the disk hangs: this replica sends no messages until a sync completes, and redirects clients to the leader \
                 if there is one"
            ),
            (true, false) => tracing::info!("the disk has synced again"),
            (false, false) | (true, true) => {}
        }
    }

    pub(super) fn is_full(&self, limits: &Limits) -> bool {
        self.store.size() >= limits.store
    }

    /// How the next step treats the log, of which up to `needed` bytes are kept for followers that
    /// are catching up.
    pub(super) fn pace(&mut self, has_mark: bool, needed: u64, limits: &Limits) -> Pace {
        let written = self.store.written();
        let pace = self.pacing.pace(written, has_mark);
        if self.is_full(limits) {
            // Deletions are short, and free nothing until the log is compacted beyond them. No
            // follower is waited for: it may never catch up.
            return if has_mark { Pace::Compact } else { Pace::Mark };
        }
        if self.pacing.kept(written) < needed { Pace::Patient } else { pace }
    }
}
