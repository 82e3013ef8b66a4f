//! A simulated disk in memory. It separates written from synced data, and injects faults.

use std::collections::BTreeMap;
use std::io;
use std::ops::Range;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use super::Disk;
use crate::random::Random;

/// A disk that loses unsynced data in a crash.
#[derive(Clone, Debug, Default)]
pub struct FaultyDisk(Arc<Mutex<Inside>>);

#[derive(Clone, Debug, Default)]
struct Inside {
    names: BTreeMap<String, u64>,
    synced_names: BTreeMap<String, u64>,
    files: BTreeMap<u64, Content>,
    last_file: u64,
    operations: u64,
    /// The operations with their files, if they are recorded.
    recorded: Option<Vec<(Operation, String)>>,
    injected: Option<(u64, Injected)>,
    /// The capacity in bytes, if it is limited.
    capacity: Option<usize>,
}

#[derive(Clone, Debug, Default)]
struct Content {
    bytes: Vec<u8>,
    synced: Vec<u8>,
    /// Data that a failed sync has lost, although the operating system considers it written.
    forgotten: Range<usize>,
}

/// An operation that changes a disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Operation {
    /// Bytes are appended to a file.
    Append,
    /// Part of a file is overwritten.
    Overwrite,
    /// The content of a file is synced.
    Sync,
    /// A file is cut off.
    Truncate,
    /// A file gets this name.
    Rename,
    /// A file is removed.
    Remove,
    /// The names of all files are synced.
    SyncNames,
}

/// What a crash of the machine does to unsynced data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CrashDamage {
    /// All unsynced data survives.
    Kept,
    /// All unsynced data is lost.
    Lost,
    /// A prefix survives, up to any byte.
    Torn,
    /// Some sectors survive, and the others are zeros.
    Reordered,
}

impl CrashDamage {
    /// All kinds.
    pub const ALL: &[Self] = &[Self::Kept, Self::Lost, Self::Torn, Self::Reordered];
}

/// An injected error.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Injected {
    /// The device fails (EIO). Unsynced data is lost, and yet the next sync reports success.
    Failed,
    /// Like [`Self::Failed`], but the lost data can still be read until the machine restarts
    /// (Rebello et al., USENIX ATC 2020).
    FailedAndKept,
    /// The disk is full (ENOSPC). Half of the data is written.
    Full,
}

const SECTOR: usize = 512;

impl FaultyDisk {
    fn inside(&self) -> MutexGuard<'_, Inside> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// An independent copy of the disk.
    #[must_use]
    pub fn copy(&self) -> Self {
        Self(Arc::new(Mutex::new(self.inside().clone())))
    }

    /// The number of operations that changed the disk, or tried to.
    #[must_use]
    pub fn operations(&self) -> u64 {
        self.inside().operations
    }

    /// Starts to record operations. Returns those recorded so far, each with its file.
    pub fn record(&self) -> Vec<(Operation, String)> {
        self.inside().recorded.replace(Vec::new()).unwrap_or_default()
    }

    /// Makes operation number `operation`, counted from 1, fail.
    pub fn inject(&self, operation: u64, fault: Injected) {
        self.inside().injected = Some((operation, fault));
    }

    /// Limits the disk to `capacity` bytes.
    #[cfg(test)]
    pub(crate) fn limit(&self, capacity: usize) {
        self.inside().capacity = Some(capacity);
    }

    /// Crashes and restarts the machine.
    pub fn crash(&self, damage: CrashDamage, random: &mut Random) {
        let mut inside = self.inside();
        let keeps_names = match damage {
            CrashDamage::Kept => true,
            CrashDamage::Lost => false,
            CrashDamage::Torn | CrashDamage::Reordered => random.per_mille(500),
        };
        if !keeps_names {
            inside.names = inside.synced_names.clone();
        }
        inside.synced_names = inside.names.clone();
        for content in inside.files.values_mut() {
            content.crash(damage, random);
        }
        inside.injected = None;
    }

    /// Flips one bit of synced data.
    #[cfg(test)]
    pub(crate) fn flip(&self, name: &str, offset: usize, bit: u8) {
        let mut inside = self.inside();
        let Some(file) = inside.names.get(name).copied() else { return };
        if let Some(content) = inside.files.get_mut(&file)
            && offset < content.bytes.len()
        {
            content.bytes[offset] ^= 1 << bit;
            content.synced.clone_from(&content.bytes);
        }
    }
}

impl Content {
    fn crash(&mut self, damage: CrashDamage, random: &mut Random) {
        let is_cut = self.bytes.len() < self.synced.len();
        let safe = self.safe();
        self.bytes = match damage {
            CrashDamage::Kept => std::mem::take(&mut self.bytes),
            CrashDamage::Torn if !is_cut => {
                let length = safe + random.below((self.bytes.len() - safe + 1) as u64) as usize;
                self.torn(length)
            }
            CrashDamage::Reordered if !is_cut => {
                let mut bytes = std::mem::take(&mut self.bytes);
                for sector in safe / SECTOR..bytes.len().div_ceil(SECTOR) {
                    if random.per_mille(500) {
                        let start = (sector * SECTOR).max(safe);
                        let end = ((sector + 1) * SECTOR).min(bytes.len());
                        let old = self.synced.iter().copied().chain(std::iter::repeat(0));
                        let places = bytes[start..end].iter_mut().zip(old.skip(start));
                        places.for_each(|(byte, old)| *byte = old);
                    }
                }
                bytes
            }
            CrashDamage::Lost | CrashDamage::Torn | CrashDamage::Reordered => self.synced.clone(),
        };
        self.synced.clone_from(&self.bytes);
        self.forgotten = 0..0;
    }

    /// The number of bytes before the first that was not synced.
    fn safe(&self) -> usize {
        // Whole sectors first: they are compared fast in builds for tests, too.
        let sectors = self.bytes.chunks_exact(SECTOR).zip(self.synced.chunks_exact(SECTOR));
        let alike = sectors.take_while(|(new, old)| new == old).count() * SECTOR;
        let rest = self.bytes[alike..].iter().zip(&self.synced[alike..]);
        alike + rest.take_while(|(new, old)| new == old).count()
    }

    /// The content if only `length` bytes were written. Sectors inside the synced part are written
    /// as a whole.
    fn torn(&self, length: usize) -> Vec<u8> {
        let synced = self.synced.len();
        let length = if length < synced { length / SECTOR * SECTOR } else { length };
        let old = self.synced.get(length..).unwrap_or_default();
        [&self.bytes[..length], old].concat()
    }

    /// Syncs all data, except what a failed sync has lost.
    fn sync(&mut self) {
        self.synced.clone_from(&self.bytes);
        let end = self.forgotten.end.min(self.synced.len());
        self.synced[self.forgotten.start.min(end)..end].fill(0);
    }
}

impl Inside {
    /// The free capacity in bytes.
    fn room(&self) -> usize {
        let lengths = self.names.values().filter_map(|file| self.files.get(file));
        let used: usize = lengths.map(|content| content.bytes.len()).sum();
        self.capacity.map_or(usize::MAX, |capacity| capacity.saturating_sub(used))
    }

    /// Counts an operation. Returns its injected error, if there is one.
    fn operate(&mut self, operation: Operation, name: &str) -> Option<Injected> {
        self.operations += 1;
        if let Some(recorded) = &mut self.recorded {
            recorded.push((operation, name.to_owned()));
        }
        let is_due = |(operation, _): &mut (u64, Injected)| *operation == self.operations;
        self.injected.take_if(is_due).map(|(_, fault)| fault)
    }

    fn content(&mut self, name: &str) -> io::Result<&mut Content> {
        let file = self.names.get(name).copied().ok_or(io::ErrorKind::NotFound)?;
        self.files.get_mut(&file).ok_or_else(|| io::ErrorKind::NotFound.into())
    }
}

fn report(fault: Injected) -> io::Error {
    match fault {
        Injected::Failed | Injected::FailedAndKept => {
            io::Error::other("injected: the device has failed")
        }
        Injected::Full => io::ErrorKind::StorageFull.into(),
    }
}

impl Disk for FaultyDisk {
    fn list(&self) -> io::Result<Vec<String>> {
        Ok(self.inside().names.keys().cloned().collect())
    }

    fn read(&self, name: &str) -> io::Result<Vec<u8>> {
        self.inside().content(name).map(|content| content.bytes.clone())
    }

    fn append(&self, name: &str, bytes: &[u8]) -> io::Result<()> {
        let mut inside = self.inside();
        let room = inside.room();
        let fault = inside
            .operate(Operation::Append, name)
            .or((bytes.len() > room).then_some(Injected::Full));
        if !inside.names.contains_key(name) {
            inside.last_file += 1;
            let file = inside.last_file;
            inside.names.insert(name.to_owned(), file);
            inside.files.insert(file, Content::default());
        }
        let content = inside.content(name)?;
        let written = match fault {
            None => bytes.len(),
            Some(Injected::Full) if bytes.len() > room => room,
            Some(Injected::Full) => bytes.len() / 2,
            Some(Injected::Failed | Injected::FailedAndKept) => 0,
        };
        content.bytes.extend_from_slice(&bytes[..written]);
        fault.map_or(Ok(()), |fault| Err(report(fault)))
    }

    fn sync(&self, name: &str) -> io::Result<()> {
        let mut inside = self.inside();
        let fault = inside.operate(Operation::Sync, name);
        let content = inside.content(name)?;
        if let Some(fault) = fault {
            let safe = content.safe();
            match fault {
                Injected::FailedAndKept => content.forgotten = safe..content.bytes.len(),
                Injected::Failed | Injected::Full => content.bytes[safe..].fill(0),
            }
            return Err(report(fault));
        }
        content.sync();
        Ok(())
    }

    fn overwrite(&self, name: &str, offset: u64, bytes: &[u8]) -> io::Result<()> {
        let mut inside = self.inside();
        if let Some(fault) = inside.operate(Operation::Overwrite, name) {
            return Err(report(fault));
        }
        let content = inside.content(name)?;
        let (start, end) = (offset as usize, offset as usize + bytes.len());
        content.bytes[start..end].copy_from_slice(bytes);
        if end >= content.forgotten.end {
            content.forgotten.end = content.forgotten.end.min(start);
        }
        Ok(())
    }

    fn truncate(&self, name: &str, length: u64) -> io::Result<()> {
        let mut inside = self.inside();
        if let Some(fault) = inside.operate(Operation::Truncate, name) {
            return Err(report(fault));
        }
        let (content, length) = (inside.content(name)?, length as usize);
        content.bytes.truncate(length);
        content.forgotten.end = content.forgotten.end.min(length);
        Ok(())
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        let mut inside = self.inside();
        if let Some(fault) = inside.operate(Operation::Rename, to) {
            return Err(report(fault));
        }
        let file = inside.names.remove(from).ok_or(io::ErrorKind::NotFound)?;
        inside.names.insert(to.to_owned(), file);
        Ok(())
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        let mut inside = self.inside();
        if let Some(fault) = inside.operate(Operation::Remove, name) {
            return Err(report(fault));
        }
        inside.names.remove(name).map(drop).ok_or_else(|| io::ErrorKind::NotFound.into())
    }

    fn sync_names(&self) -> io::Result<()> {
        let mut inside = self.inside();
        if let Some(fault) = inside.operate(Operation::SyncNames, "") {
            return Err(report(fault));
        }
        // No crash can bring back the files that are removed now.
        let names = inside.names.clone();
        for file in std::mem::replace(&mut inside.synced_names, names).into_values() {
            if inside.names.values().all(|it| *it != file) {
                inside.files.remove(&file);
            }
        }
        Ok(())
    }
}
