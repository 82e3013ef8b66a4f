//! Syncs the write-ahead log to disk.

use super::super::files::segment_name;
use super::super::log_thread::{Batch, Synced, WriteSnapshot};
use super::super::{Disk, DiskError, Journal, lag};
use super::size::joined;
use super::{Progress, Store};

impl<D: Disk, J: Journal> Store<D, J> {
    /// Lets the next sync record how far the cluster time is behind the time of day.
    pub(crate) fn note_lag(&mut self, lag: Option<i64>) {
        self.lag.note(lag);
    }

    /// Sets a function that the log thread calls after each sync. Later calls have no effect.
    pub(crate) fn wake_by(&self, wake: impl Fn() + Send + Sync + 'static) {
        let _ = self.wake.set(Box::new(wake));
    }

    /// The number of the last record, on disk or not.
    #[must_use]
    pub const fn last(&self) -> u64 {
        self.sequence
    }

    /// How far the log was written and synced at the last call of [`Self::hear`].
    #[must_use]
    pub const fn progress(&self) -> Progress {
        let written = if self.next.is_some() { self.begun_at } else { self.sequence };
        Progress { written, synced: self.safe }
    }

    /// Whether a sync is under way.
    #[must_use]
    pub(crate) const fn is_syncing(&self) -> bool {
        self.syncing.is_busy()
    }

    /// Whether there is unsynced data.
    #[must_use]
    pub(crate) const fn is_dirty(&self) -> bool {
        self.safe < self.sequence
    }

    /// Whether everything that was written is synced.
    #[must_use]
    pub(crate) const fn is_synced(&self) -> bool {
        !self.is_dirty()
    }

    /// Begins to sync all records, unless a sync is under way.
    pub(crate) fn begin_sync(&mut self) {
        if (self.is_dirty() || self.has_new_starts) && !self.is_syncing() {
            self.begin(false, None);
        }
    }

    pub(super) fn begin(&mut self, ends_segment: bool, snapshot: Option<WriteSnapshot>) {
        let Self { segment, length, sequence: last, .. } = *self;
        let ends_segment = ends_segment.then(|| self.heard.clone());
        let starts =
            std::mem::take(&mut self.has_new_starts).then(|| Box::new(self.starts.clone()));
        self.syncing.begin((
            Batch { lag: self.lag.unrecorded.take(), segment, length, last, ends_segment, starts },
            snapshot,
        ));
    }

    /// Collects the result of a completed sync, without blocking.
    ///
    /// # Errors
    /// If it has failed. Then it is unknown what is durable, and the node has to stop.
    pub fn hear(&mut self) -> Result<(), DiskError> {
        self.syncing.take(false)?.map_or(Ok(()), |synced| self.note(synced))
    }

    /// Like [`Self::hear`], but first waits for any sync in progress.
    ///
    /// # Errors
    /// As [`Self::hear`].
    pub fn end_sync(&mut self) -> Result<(), DiskError> {
        self.syncing.take(true)?.map_or(Ok(()), |synced| self.note(synced))
    }

    fn note(&mut self, Synced { batch, next, snapshot }: Synced) -> Result<(), DiskError> {
        self.safe = batch.last;
        self.connected = batch.starts.and_then(|it| it.runs.connected()).unwrap_or(self.connected);
        self.synced = batch.length;
        self.snapshot_length = snapshot.unwrap_or(self.snapshot_length);
        next.map_or(Ok(()), |length| self.go_on_in_next(length))
    }

    /// Syncs all records, and waits for that. They then survive a crash of the machine.
    ///
    /// # Errors
    /// As [`Self::hear`].
    pub fn sync(&mut self) -> Result<(), DiskError> {
        self.end_sync()?;
        self.begin_sync();
        self.end_sync()
    }

    /// States in the log how much of it is synced, if no later record does. Called when the node is
    /// idle.
    ///
    /// # Errors
    /// If it cannot be written. The node has to stop.
    pub fn mark(&mut self) -> Result<(), DiskError> {
        if self.is_synced() && !self.is_syncing() && self.marked < self.synced {
            let record = self.begin_record();
            self.append(record)?;
            self.marked = self.synced;
        }
        Ok(())
    }

    /// Syncs the log, and waits for an unfinished snapshot.
    ///
    /// # Errors
    /// If writing fails.
    pub fn close(mut self) -> Result<(), DiskError> {
        if let Some(durable) = self.durable.clone().filter(|_| !self.newly_heard.is_empty()) {
            self.write(&durable)?;
        }
        self.sync()?;
        self.lag.unrecorded.map_or(Ok(()), |it| lag::record(&self.disk, it))?;
        self.mark()?;
        if self.reserved > self.length {
            let name = segment_name(self.segment);
            self.disk.truncate(&name, self.length).map_err(DiskError::failed("cutting", &name))?;
        }
        self.snapshot.take().map(joined).transpose().map(drop)
    }
}
