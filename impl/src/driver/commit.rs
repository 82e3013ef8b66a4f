//! Implements group commit. The changes of all steps since the last commit are written to disk as one record. Messages and replies
//! are then sent if the state that they depend on is already on disk.

use holdfast_models::protocol::{Input, SyncPolicy};
use holdfast_models::vocabulary::ReplicaId;

use super::Driver;
use super::clock::timestamp;
use super::outbox::Unwritten;
use crate::disk::{Disk, DiskError};
use crate::hosted::Hosted;
use crate::moment::Moment;
use crate::trace::Tracer;

impl<P: Hosted, D: Disk> Driver<P, D> {
    /// Writes the durable state if there is a new one, and begins to sync it. Releases what waits for nothing more:
    /// datagrams through `transmit`, replies to their clients. The rest follows in a later commit, once the disk has
    /// synced what it depends on.
    ///
    /// # Errors
    /// If the disk fails, or [has lost synced data](DiskError::has_forgotten) that a peer has seen. In that case nothing that
    /// depends on the write has been sent, and the driver must not be used any more.
    pub fn commit(
        &mut self,
        now: Moment,
        mut transmit: impl FnMut(ReplicaId, &[u8]),
    ) -> Result<(), DiskError> {
        self.check_disk()?;
        self.go_on_comparing(now);
        self.resume(now)?;
        self.store.hear()?;
        loop {
            self.tell_synced(now);
            self.write(now)?;
            self.tracer.iter_mut().for_each(Tracer::flush);
            let released = self.store.progress();
            self.release(now, &mut transmit);
            self.store.maintain()?;
            self.begin_sync(now);
            self.store.hear()?;
            if self.store.progress() == released {
                return Ok(());
            }
        }
    }

    /// The same until nothing waits for the disk.
    ///
    /// # Errors
    /// As [`Self::commit`].
    pub fn commit_all(
        &mut self,
        now: Moment,
        mut transmit: impl FnMut(ReplicaId, &[u8]),
    ) -> Result<(), DiskError> {
        self.commit(now, &mut transmit)?;
        while !self.outbox.is_empty() {
            self.store.end_sync()?;
            self.commit(now, &mut transmit)?;
        }
        Ok(())
    }

    /// Tells the store what to keep beside its next record.
    pub(super) fn annotate(&mut self, now: Moment) {
        self.store.remember(self.wire.heard());
        if P::EXPIRES && self.caught_up.is_sure() {
            self.store.note_lag(self.machine.lag(timestamp(now, &self.settings.timers)));
        }
    }

    fn write(&mut self, now: Moment) -> Result<(), DiskError> {
        let is_installed = std::mem::take(&mut self.snapshots.is_installed);
        let Some(unwritten) = self.outbox.take_unwritten() else { return Ok(()) };
        let Unwritten { durable, sync: (strictest, laziest) } = unwritten;
        let shown = || self.machine.durable();
        let Some(durable) = durable.or_else(shown) else { return Ok(()) };
        self.annotate(now);
        if is_installed { self.store.replace(&durable) } else { self.store.write(&durable) }?;
        self.work.writes += 1;
        if laziest == SyncPolicy::Lazy
            && let Some(message) = self.protocol.synced(&durable)
        {
            self.unsynced.push_back((self.store.last(), message));
        }
        self.tracer.iter_mut().for_each(Tracer::wrote);
        let is_urgent = strictest == SyncPolicy::BeforeRelease || self.protocol.syncs_at_once();
        let due = if is_urgent { now } else { now + self.settings.timers.lazy_sync };
        self.sync_at = Some(self.sync_at.map_or(due, |earlier| earlier.min(due)));
        Ok(())
    }

    /// Syncs what is due, unless a sync is under way: the next one takes all records that come meanwhile.
    fn begin_sync(&mut self, now: Moment) {
        if !self.store.is_syncing() && self.sync_at.is_some_and(|due| due <= now) {
            self.store.begin_sync();
            self.sync_at = None;
        }
        let since = self.syncing_since.unwrap_or(now);
        self.syncing_since = self.store.is_syncing().then_some(since);
    }

    /// Reports completed syncs to the state machine, if it is waiting for them.
    fn tell_synced(&mut self, now: Moment) {
        let (last, synced) = (self.store.last(), self.store.progress().synced);
        if synced == self.synced {
            return;
        }
        (self.synced, self.syncing_since) = (synced, None);
        self.work.syncs += 1;
        self.tracer.iter_mut().for_each(|tracer| tracer.synced(last - synced));
        let mut told = None;
        while let Some((_, message)) = self.unsynced.pop_front_if(|(record, _)| *record <= synced) {
            told = Some(message);
        }
        if let Some(message) = told {
            self.step(Input::Message { from: self.settings.me, message }, now);
        }
    }

    /// Whether the disk is syncing something.
    #[must_use]
    pub const fn is_syncing(&self) -> bool {
        self.store.is_syncing()
    }

    /// Ends the sync that is under way: for simulations. The next commit releases what waited for it.
    ///
    /// # Errors
    /// If the disk fails, as for [`Self::commit`].
    pub fn end_sync(&mut self) -> Result<(), DiskError> {
        self.store.end_sync()
    }

    /// Notes that there is nothing to do for a while.
    ///
    /// # Errors
    /// If the disk fails.
    pub fn idle(&mut self) -> Result<(), DiskError> {
        self.store.mark()
    }
}
