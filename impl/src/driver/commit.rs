//! Implements group commit. The changes of all steps since the last commit are written to disk as
//! one record. Messages and replies are then sent if the state that they depend on is already on
//! disk.

use holdfast_models::protocol::{Effects, Input};
use holdfast_models::vocabulary::ReplicaId;

use super::Driver;
use super::clock::timestamp;
use super::outbox::Unwritten;
use super::recovery::check_disk;
use super::sender::patience_with_disk;
use crate::disk::{Disk, DiskError};
use crate::hosted::Hosted;
use crate::moment::Moment;
use crate::trace::Tracer;

impl<P: Hosted, D: Disk> Driver<P, D> {
    /// Writes any new durable state, and begins to sync it. Sends the datagrams (through
    /// `transmit`) and replies whose state is already on disk. A later commit sends the others,
    /// once their state is synced.
    ///
    /// # Errors
    /// If the disk fails, or [has lost synced data](DiskError::has_forgotten) that a peer has seen.
    /// In that case nothing that depends on the write has been sent, and the driver must not be
    /// used any more.
    pub fn commit(
        &mut self,
        now: Moment,
        mut transmit: impl FnMut(ReplicaId, &[u8]),
    ) -> Result<(), DiskError> {
        check_disk(&self.peers.wire, &mut self.storage.store)?;
        for arrival in self.bulk.collect(&mut self.peers) {
            self.accept(arrival, now);
        }
        for (from, request) in self.recovery.resume(&self.machine, &mut self.storage.store)? {
            self.step(Input::Request { from, request }, now);
        }
        self.release_held(now);
        self.compare_with_peers(now);
        self.storage.store.hear()?;
        loop {
            self.connect()?;
            self.report_synced(now);
            self.write(now)?;
            self.machine.tracer.iter_mut().for_each(Tracer::flush);
            let released = self.storage.store.progress();
            self.release(now, &mut transmit);
            self.storage.begin_sync(now)?;
            if self.storage.store.progress() == released {
                return Ok(());
            }
        }
    }

    /// Commits repeatedly, until no output waits for the disk.
    ///
    /// # Errors
    /// As [`Self::commit`].
    pub(crate) fn commit_all(
        &mut self,
        now: Moment,
        mut transmit: impl FnMut(ReplicaId, &[u8]),
    ) -> Result<(), DiskError> {
        self.commit(now, &mut transmit)?;
        while !self.outbox.is_empty() || !self.storage.store.unconnected().is_empty() {
            self.storage.store.end_sync()?;
            self.commit(now, &mut transmit)?;
        }
        Ok(())
    }

    /// Records on disk which peers this boot works with.
    fn connect(&mut self) -> Result<(), DiskError> {
        self.storage.store.connect(self.peers.wire.connected());
        self.storage.store.hear()
    }

    /// Asks peers for their states, while this replica may differ from them.
    fn compare_with_peers(&mut self, now: Moment) {
        let peers = self.recovery.compare(&self.machine, &mut self.storage.store, now);
        let send = Vec::from_iter(
            peers.iter().filter_map(|peer| Some((peer, self.protocol.state_request()?))),
        );
        if !send.is_empty() {
            self.collect(Effects { send, ..Effects::none() }, now);
        }
    }

    /// Passes the store the metadata to write with its next record.
    fn annotate(&mut self, now: Moment) {
        self.storage.store.remember(self.peers.wire.heard());
        if P::EXPIRES && self.recovery.has_caught_up() {
            self.storage.store.note_lag(self.machine.lag(timestamp(now, &self.settings.timers)));
        }
    }

    fn write(&mut self, now: Moment) -> Result<(), DiskError> {
        if let Some(Unwritten { durable, sync }) = self.outbox.take_unwritten()
            && let Some(durable) = durable.or_else(|| self.machine.durable())
        {
            self.annotate(now);
            self.storage.write(&self.protocol, &durable, sync, &self.settings.timers, now)?;
            self.work.writes += 1;
            self.machine.tracer.iter_mut().for_each(Tracer::wrote);
        }
        self.storage.has_long_snapshot = false;
        Ok(())
    }

    /// Reports completed syncs to the state machine, if it is waiting for them.
    fn report_synced(&mut self, now: Moment) {
        let Some((unsynced, notification)) = self.storage.take_synced() else { return };
        self.work.syncs += 1;
        self.machine.tracer.iter_mut().for_each(|tracer| tracer.synced(unsynced));
        if let Some(message) = notification {
            self.step(Input::Message { from: self.settings.me, message }, now);
        }
    }

    /// Sends the messages and replies whose state is on disk.
    pub(super) fn release(&mut self, now: Moment, transmit: &mut impl FnMut(ReplicaId, &[u8])) {
        let timers = &self.settings.timers;
        self.storage.watch_disk(patience_with_disk(timers), now);
        let (store, mut replies) = (&self.storage.store, Vec::new());
        while !self.storage.hangs()
            && let Some(said) = self.outbox.take_ready(store.progress())
        {
            self.sender.add(&self.protocol, said.send, &self.peers, timers, now);
            replies.extend(said.reply);
        }
        self.sender.flush(
            &self.protocol,
            (&mut self.bulk, store.size()),
            &mut self.peers,
            timers,
            now,
        );
        self.bulk.flush(store.is_replacing(), &mut self.peers, now);
        if self.repeats_heartbeats() {
            self.sender.keep_alive(&mut self.peers, timers, now);
        }
        self.peers.wire.hold(store.unconnected());
        self.peers.wire.report_synced(store.reported_synced());
        self.report_updates();
        self.peers.wire.flush(now, transmit);
        if let Some(tracer) = &mut self.machine.tracer {
            replies.iter().for_each(|(client, reply)| tracer.replied(*client, reply));
        }
        if !replies.is_empty() {
            self.clients.answer_all(replies, |key| self.machine.own_version(key), &mut self.work);
        }
    }

    /// Tells the network layer how many updates of each replica are on the disk, so that it can
    /// detect an old copy. If the policy has no recovery, the numbers are left out, because each
    /// detection would restart the node without repairing anything.
    fn report_updates(&mut self) {
        let Some(durable) = self.storage.store.durable().filter(|_| P::NAMES_UPDATES) else {
            return;
        };
        let can_recover = self.protocol.doubting(durable, true, 0).is_some();
        self.peers
            .wire
            .report_updates(|author| P::applied_updates(durable, author).filter(|_| can_recover));
    }

    /// Whether the disk is syncing something.
    #[must_use]
    pub const fn is_syncing(&self) -> bool {
        self.storage.store.is_syncing()
    }

    /// Ends the sync that is under way: for simulations. The next commit releases what waited for
    /// it.
    ///
    /// # Errors
    /// If the disk fails, as for [`Self::commit`].
    pub fn end_sync(&mut self) -> Result<(), DiskError> {
        self.storage.store.end_sync()
    }

    /// Syncs all writes and closes the disk.
    ///
    /// # Errors
    /// If the disk fails.
    pub(crate) fn close(mut self) -> Result<(), DiskError> {
        self.machine.tracer.iter_mut().for_each(Tracer::flush);
        self.annotate(self.alarms.checked_at());
        self.storage.store.close()
    }

    /// Notes that there is nothing to do for a while.
    ///
    /// # Errors
    /// If the disk fails.
    pub(crate) fn idle(&mut self) -> Result<(), DiskError> {
        self.storage.store.mark()
    }
}
