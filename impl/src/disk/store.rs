//! Keeps the durable state of one replica on its disk.

mod saved;
mod size;
mod starts;
mod syncs;

use std::thread::JoinHandle;

use holdfast_models::vocabulary::ReplicaSet;

use super::evidence::{self, Evidence, SYNCED, Witness};
use super::files::{DiskIdentity, segment_name, with_payload};
use super::heard::{self, Heard};
use super::lag::Lag;
use super::log_thread::{Syncer, Syncing, Wake, Writing};
use super::record::{RECORD_HEADER_LENGTH, check_length, finish_record};
use super::recovery::{Recovered, Starts, claim, count_start, list, recover};
use super::{Change, Disk, DiskError, Journal};

/// How far the log has been written and synced, as record numbers. Also describes what a message
/// has to wait for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Progress {
    /// The last record that survives a crash of the process.
    pub written: u64,
    /// The last record that survives a crash of the machine.
    pub synced: u64,
}

impl Progress {
    /// Whether this is at least as far as `needed`.
    #[must_use]
    pub(crate) const fn reaches(self, needed: Self) -> bool {
        needed.written <= self.written && needed.synced <= self.synced
    }
}

/// The maximum number of bytes that are reserved for later records. They are written as zeros: to
/// sync records inside a file takes a third of the time and half the processor time of syncing a
/// file that has grown. Clients wait for the zeros, so they are few.
const RESERVED: u64 = 1 << 18;

/// The number of steps in which a short segment is preallocated.
const SEGMENT_PARTS: u64 = 64;

/// The memory that is kept for later records. A log compaction writes about a million bytes at
/// once, and new memory for them takes longer than the copy.
const KEPT: usize = 2 << 20;

/// A write-ahead log with snapshots of a durable state.
pub struct Store<D, J> {
    disk: D,
    identity: DiskIdentity,
    starts: Starts,
    /// Whether `starts` has changes that no sync has begun to write.
    has_new_starts: bool,
    /// The peers that the file `boot` has for this boot.
    connected: ReplicaSet,
    /// The latest boot and the number of synced records that each peer has reported. `newly_heard`
    /// is the part that is in no record yet.
    heard: Heard,
    newly_heard: Heard,
    lag: Lag,
    durable: Option<J>,
    segment: u64,
    /// Bytes of the segment: reserved, written, synced, and stated as synced in a record.
    reserved: u64,
    length: u64,
    synced: u64,
    marked: u64,
    /// The number of the last record, and of the last one that is synced.
    sequence: u64,
    safe: u64,
    /// Set while the next segment begins.
    next: Option<Next<J>>,
    /// Memory for the next record.
    buffer: Vec<u8>,
    /// Bytes of records since the start.
    written: u64,
    /// The length of a segment after which a snapshot is written.
    log_limit: u64,
    /// The size from which every change is followed by a snapshot, to see whether there is room
    /// again.
    size_limit: u64,
    /// The bytes of earlier segments that no finished snapshot has replaced yet.
    replaced: u64,
    /// The number of the last record before this segment; 0 if it is from an earlier boot.
    begun_at: u64,
    snapshot_length: u64,
    cut: u64,
    evidence: Option<Evidence>,
    writing: Writing,
    snapshot: Option<JoinHandle<Result<u64, DiskError>>>,
    syncing: Syncing<D>,
    wake: Wake,
}

/// A segment that the log thread begins.
struct Next<J> {
    /// The state for the snapshot before it, unless the log thread writes that.
    durable: Option<J>,
    /// Its records, which wait in memory.
    records: Vec<u8>,
}

impl<D: Disk, J: Journal> Store<D, J> {
    /// Opens a disk, or initialises an empty one.
    ///
    /// # Errors
    /// If it belongs to another replica, or synced data is damaged.
    pub fn open(
        disk: D,
        identity: DiskIdentity,
        log_limit: u64,
        writing: Writing,
    ) -> Result<Self, DiskError> {
        let mut starts = claim(&disk, identity)?;
        starts.count += 1;
        let recovered: Recovered<J> = recover(&disk, identity)?;
        let names = list(&disk)?;
        let evidence = evidence::find(&disk, &names, recovered.sequence)?;
        let evidence = evidence.or(starts.is_outlived.then_some(Evidence::Copied));
        // Count the boot only now, because recovery has to free space first if the disk is full.
        count_start(&disk, identity, &starts)?;
        let is_new = evidence.is_some() || !names.iter().any(|name| name == SYNCED);
        let syncer = Syncer { disk: disk.clone(), identity, witness: Witness::new(is_new) };
        // The recovered data may still be in the cache of the operating system only, so it is
        // synced again. Evidence of lost writes is reported at every start until the next sync.
        let name = segment_name(recovered.segment);
        disk.sync(&name).map_err(DiskError::failed("syncing", &name))?;
        let wake = Wake::default();
        Ok(Self {
            lag: Lag::of(&disk),
            disk,
            identity,
            starts,
            has_new_starts: false,
            connected: ReplicaSet::EMPTY,
            heard: recovered.heard,
            newly_heard: Heard::new(),
            durable: recovered.durable,
            segment: recovered.segment,
            reserved: recovered.length,
            length: recovered.length,
            synced: recovered.length,
            marked: 0,
            sequence: recovered.sequence,
            safe: recovered.sequence,
            next: None,
            buffer: Vec::new(),
            written: 0,
            log_limit,
            size_limit: u64::MAX,
            replaced: recovered.earlier,
            begun_at: 0,
            snapshot_length: recovered.snapshot_length,
            cut: recovered.cut,
            evidence,
            writing,
            snapshot: None,
            syncing: Syncing::start(syncer, writing, &wake)?,
            wake,
        })
    }

    /// The latest durable state, if one was ever written.
    #[must_use]
    pub const fn durable(&self) -> Option<&J> {
        self.durable.as_ref()
    }

    /// The length of a torn record that was cut off at this boot.
    #[must_use]
    pub(crate) const fn cut(&self) -> u64 {
        self.cut
    }

    /// The number of bytes written since the start, without snapshots.
    #[must_use]
    pub const fn written(&self) -> u64 {
        self.written
    }

    /// The thread that writes snapshots.
    #[must_use]
    pub(crate) const fn writing(&self) -> Writing {
        self.writing
    }

    /// Writes `durable` to the log. It survives a crash of the process, not of the machine.
    ///
    /// # Errors
    /// If it cannot be written completely. The node has to stop.
    pub fn write(&mut self, durable: &J) -> Result<(), DiskError> {
        let part = self.durable.as_ref().map(|before| before.change(durable));
        let change = part.as_ref().map_or(Change::Whole(durable), Change::Part);
        self.sequence += 1;
        let record = with_payload(self.begin_record(), &change);
        let record = heard::append(record, &std::mem::take(&mut self.newly_heard));
        self.append(record)?;
        self.durable = Some(durable.clone());
        Ok(())
    }

    /// Room for the header of a record. Its payload comes next.
    fn begin_record(&mut self) -> Vec<u8> {
        let mut record = std::mem::take(&mut self.buffer);
        record.resize(RECORD_HEADER_LENGTH, 0);
        record
    }

    fn append(&mut self, mut record: Vec<u8>) -> Result<(), DiskError> {
        check_length(record.len() - RECORD_HEADER_LENGTH)?;
        let synced = if self.next.is_some() { 0 } else { self.synced };
        finish_record(&mut record, 0, self.sequence, synced);
        self.written += record.len() as u64;
        match &mut self.next {
            Some(next) => next.records.extend_from_slice(&record),
            None => self.put(&mut record)?,
        }
        record.clear();
        record.shrink_to(KEPT);
        self.buffer = record;
        Ok(())
    }

    /// Writes records to the segment. May pad `records` with zeros, to preallocate space.
    fn put(&mut self, records: &mut Vec<u8>) -> Result<(), DiskError> {
        let name = segment_name(self.segment);
        let length = records.len() as u64;
        let inside = length.min(self.reserved - self.length) as usize;
        let written = if inside > 0 {
            self.disk.overwrite(&name, self.length, &records[..inside])
        } else {
            Ok(())
        };
        written.map_err(DiskError::failed("writing", &name))?;
        if inside < records.len() {
            let reserved = (self.log_limit / SEGMENT_PARTS).min(RESERVED) as usize;
            records.resize(records.len() + reserved, 0);
            let beyond = &records[inside..];
            self.disk.append(&name, beyond).map_err(DiskError::failed("writing", &name))?;
            self.reserved += beyond.len() as u64;
        }
        self.length += length;
        Ok(())
    }
}
