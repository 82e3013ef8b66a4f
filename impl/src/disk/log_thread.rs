//! The thread that syncs the log and starts new segments, so that the event loop of a node never
//! waits for the disk.

use std::io;
use std::sync::mpsc::{Receiver, Sender, TryRecvError, channel};
use std::sync::{Arc, OnceLock};
use std::thread::{Builder, JoinHandle};

use super::evidence::Witness;
use super::files::{DiskIdentity, segment_name};
use super::heard::Heard;
use super::recovery::{Starts, begin_segment, count_start};
use super::{Disk, DiskError, lag};

/// Selects which thread syncs the log and writes snapshots.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Writing {
    /// Background threads do the work, while the replica continues.
    Aside,
    /// The replica's thread does the work synchronously.
    AtOnce,
    /// The replica's thread does the work, and a sync ends when [`super::Store::end_sync`] is
    /// called: a simulation decides how long it takes.
    WhenTold,
}

/// Records that are synced together: those of a segment that are not synced yet.
#[derive(Debug)]
pub(super) struct Batch {
    pub(super) segment: u64,
    /// The length of the segment.
    pub(super) length: u64,
    /// The number of its last record.
    pub(super) last: u64,
    /// The peers' progress for the header of the next segment, if this batch ends a segment.
    pub(super) ends_segment: Option<Heard>,
    /// The lag of the cluster time, if it has changed.
    pub(super) lag: Option<i64>,
    /// The content of the file `boot`, if it has changed.
    pub(super) starts: Option<Box<Starts>>,
}

/// A batch that is on stable storage.
pub(super) struct Synced {
    pub(super) batch: Batch,
    /// The length of the next segment, if that has begun.
    pub(super) next: Option<u64>,
    /// The length of the snapshot that was written with the batch, if any.
    pub(super) snapshot: Option<u64>,
}

/// Writes a snapshot, and returns its length.
pub(super) type WriteSnapshot = Box<dyn FnOnce() -> Result<u64, DiskError> + Send>;

/// A batch, and the snapshot that has to be on the disk before later records.
type Job = (Batch, Option<WriteSnapshot>);

/// Called after each batch.
pub(super) type Wake = Arc<OnceLock<Box<dyn Fn() + Send + Sync>>>;

/// Runs syncs, either on the log thread or on the caller's thread.
pub(super) enum Syncing<D> {
    Aside(LogThread),
    Here { syncer: Syncer<D>, writing: Writing, batch: Option<Job> },
}

impl<D: Disk> Syncing<D> {
    pub(super) fn start(
        syncer: Syncer<D>,
        writing: Writing,
        wake: &Wake,
    ) -> Result<Self, DiskError> {
        Ok(match writing {
            Writing::Aside => Self::Aside(LogThread::start(syncer, Arc::clone(wake))?),
            Writing::AtOnce | Writing::WhenTold => Self::Here { syncer, writing, batch: None },
        })
    }

    /// Whether a batch is being synced.
    pub(super) const fn is_busy(&self) -> bool {
        match self {
            Self::Aside(thread) => thread.is_busy,
            Self::Here { batch, .. } => batch.is_some(),
        }
    }

    /// Begins to sync a batch. No other sync may be in progress.
    pub(super) fn begin(&mut self, new: Job) {
        match self {
            Self::Aside(thread) => thread.begin(new),
            Self::Here { batch, .. } => *batch = Some(new),
        }
    }

    /// Returns the batch that was synced since the last call. With `waits`, first waits for a sync
    /// in progress.
    pub(super) fn take(&mut self, waits: bool) -> Result<Option<Synced>, DiskError> {
        match self {
            Self::Aside(thread) if thread.is_busy => thread.take(waits),
            Self::Here { syncer, writing, batch } if waits || *writing == Writing::AtOnce => {
                batch.take().map(|batch| syncer.sync(batch)).transpose()
            }
            Self::Aside(_) | Self::Here { .. } => Ok(None),
        }
    }
}

/// Performs the disk operations of the log thread.
pub(super) struct Syncer<D> {
    pub(super) disk: D,
    pub(super) identity: DiskIdentity,
    pub(super) witness: Witness,
}

impl<D: Disk> Syncer<D> {
    fn sync(&mut self, (batch, snapshot): Job) -> Result<Synced, DiskError> {
        let Self { disk, identity, witness } = self;
        let name = segment_name(batch.segment);
        if batch.ends_segment.is_some() {
            // Remove the preallocated space, because every segment but the last has to be readable
            // to its end.
            disk.truncate(&name, batch.length).map_err(DiskError::failed("cutting", &name))?;
        }
        disk.sync(&name).map_err(DiskError::failed("syncing", &name))?;
        witness.say(disk, batch.last)?;
        batch.lag.map_or(Ok(()), |it| lag::record(disk, it))?;
        batch.starts.iter().try_for_each(|it| count_start(disk, *identity, it))?;
        let next = batch
            .ends_segment
            .as_ref()
            .map(|heard| begin_segment(disk, *identity, batch.segment + 1, batch.last, heard))
            .transpose()?;
        Ok(Synced { batch, next, snapshot: snapshot.map(|write| write()).transpose()? })
    }
}

/// A running log thread. It ends with this handle.
pub(super) struct LogThread {
    batches: Option<Sender<Job>>,
    synced: Receiver<Result<Synced, DiskError>>,
    thread: Option<JoinHandle<()>>,
    is_busy: bool,
}

impl LogThread {
    fn start<D: Disk>(mut syncer: Syncer<D>, wake: Wake) -> Result<Self, DiskError> {
        let (batches, given) = channel::<Job>();
        let (tell, synced) = channel();
        let sync = move || {
            for batch in given {
                if tell.send(syncer.sync(batch)).is_err() {
                    // The node has stopped.
                    return;
                }
                if let Some(wake) = wake.get() {
                    wake();
                }
            }
        };
        let thread = Builder::new().name("log".to_owned()).spawn(sync);
        let thread = thread.map_err(DiskError::failed("starting", "the log thread"))?;
        Ok(Self { batches: Some(batches), synced, thread: Some(thread), is_busy: false })
    }

    fn begin(&mut self, batch: Job) {
        self.is_busy = true;
        // If the thread has panicked, `take` reports it.
        let _ = self.batches.as_ref().map(|batches| batches.send(batch));
    }

    fn take(&mut self, waits: bool) -> Result<Option<Synced>, DiskError> {
        let taken = if waits {
            self.synced.recv().map_err(|_| TryRecvError::Disconnected)
        } else {
            self.synced.try_recv()
        };
        match taken {
            Ok(synced) => {
                self.is_busy = false;
                synced.map(Some)
            }
            Err(TryRecvError::Empty) => Ok(None),
            Err(TryRecvError::Disconnected) => {
                let error = io::Error::other("the thread for it panicked");
                Err(DiskError::failed("syncing", "the log")(error))
            }
        }
    }
}

impl Drop for LogThread {
    fn drop(&mut self) {
        self.batches = None;
        if let Some(thread) = self.thread.take() {
            // Wait for the thread, so that the folder's lock is released afterwards.
            let _ = thread.join();
        }
    }
}
