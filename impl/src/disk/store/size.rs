//! Tracks how much disk space a replica's durable state takes, and writes snapshots to keep that
//! space small.

use std::thread::JoinHandle;

use super::super::files::Head;
use super::super::log_thread::WriteSnapshot;
use super::super::recovery::remove_before;
use super::super::snapshot::{self, LENGTHS};
use super::super::{Disk, DiskError, Journal};
use super::{Next, Store, Writing};

impl<D: Disk, J: Journal> Store<D, J> {
    /// Sets a limit on the store's [size](Self::size). Snapshots become more frequent near that
    /// limit.
    #[must_use]
    pub fn limited(self, size: u64) -> Self {
        Self { size_limit: size, ..self }
    }

    /// The bytes of the latest snapshot, and of the log since then. The next snapshot is hardly
    /// longer.
    #[must_use]
    pub fn size(&self) -> u64 {
        let waiting = self.next.as_ref().map_or(0, |next| next.records.len() as u64);
        self.snapshot_length + self.replaced + self.length + waiting
    }

    /// Begins a new segment and a snapshot if this segment has become long, unless a sync is under
    /// way. Checks whether the last snapshot was written.
    ///
    /// # Errors
    /// If writing fails. The node has to stop.
    pub fn maintain(&mut self) -> Result<(), DiskError> {
        if let Some(snapshot) = self.snapshot.take_if(|snapshot| snapshot.is_finished()) {
            self.snapshot_length = joined(snapshot)?;
            self.replaced = 0;
        }
        let room = self.size_limit.saturating_sub(self.snapshot_length) / 2;
        let limit = self.log_limit.max(self.snapshot_length).min(room);
        // Otherwise an idle replica with a full disk would write one snapshot after the other.
        let has_changed = self.sequence > self.begun_at;
        let is_busy = self.snapshot.is_some() || self.is_syncing();
        if self.replaced + self.length < limit || !has_changed || is_busy {
            return Ok(());
        }
        let Some(durable) = self.durable.clone() else { return Ok(()) };
        self.next = Some(Next { durable: Some(durable), records: Vec::new() });
        self.begun_at = self.sequence;
        self.begin(true, None);
        self.hear()
    }

    /// Like [`Self::write`], for a state whose difference would be too long for a record. The state
    /// is written as the snapshot before the next segment, and a record without changes waits for
    /// that snapshot.
    pub(crate) fn replace(&mut self, durable: &J) -> Result<(), DiskError> {
        self.end_sync()?;
        self.begun_at = self.sequence;
        let earlier = self.snapshot.take();
        let write = self.snapshot_before(self.segment + 1, durable.clone());
        let write = move || earlier.map(joined).transpose().and_then(|_| write());
        self.next = Some(Next { durable: None, records: Vec::new() });
        self.begin(true, Some(Box::new(write)));
        self.durable = Some(durable.clone());
        self.write(durable)
    }

    /// Whether records wait for the snapshot of [`Self::replace`].
    pub(crate) fn is_replacing(&self) -> bool {
        self.next.as_ref().is_some_and(|next| next.durable.is_none())
    }

    /// Switches to the next segment, whose head is `length` bytes long, and begins the snapshot
    /// before it.
    pub(super) fn go_on_in_next(&mut self, length: u64) -> Result<(), DiskError> {
        let Some(Next { durable, mut records }) = self.next.take() else { return Ok(()) };
        self.segment += 1;
        self.replaced = if durable.is_some() { self.replaced + self.length } else { 0 };
        (self.length, self.reserved, self.synced, self.marked) = (length, length, length, 0);
        if !records.is_empty() {
            self.put(&mut records)?;
        }
        let Some(durable) = durable else { return Ok(()) };
        let write = self.snapshot_before(self.segment, durable);
        match self.writing {
            Writing::AtOnce | Writing::WhenTold => {
                self.snapshot_length = write()?;
                self.replaced = 0;
            }
            Writing::Aside => self.snapshot = Some(std::thread::spawn(write)),
        }
        Ok(())
    }

    /// A function that writes `durable` as the snapshot before `segment`, and removes the earlier
    /// files.
    fn snapshot_before(&self, segment: u64, durable: J) -> WriteSnapshot {
        let (disk, place) = (self.disk.clone(), (Head::new(self.identity, segment), self.begun_at));
        Box::new(move || {
            let length = snapshot::write(&disk, place, &durable, LENGTHS)?;
            remove_before(&disk, segment).map(|()| length)
        })
    }
}

/// The length of the snapshot that a thread has written.
pub(super) fn joined(thread: JoinHandle<Result<u64, DiskError>>) -> Result<u64, DiskError> {
    thread.join().unwrap_or_else(|_| {
        let error = std::io::Error::other("the thread for it panicked");
        Err(DiskError::failed("writing", "a snapshot")(error))
    })
}
