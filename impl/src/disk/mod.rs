//! Stores a replica's durable state as a write-ahead log with snapshots. A data folder contains
//! these files:
//!
//! ```text
//! identity             the cluster and the replica that own this disk
//! boot                 how many times the replica has started on it
//! protocol             the protocol that wrote it, the initial members, and the peers that have ever sent a message
//! synced               how many records were synced
//! log-0000000000000003 segment 3 of the log: one record for each change since the segment began
//! snapshot-…0003       the whole state when segment 3 began; the first segment has no snapshot
//! ```
//!
//! The last segment of the log ends with zeros, which reserve space for later records.
//!
//! A record holds the difference between two durable states, a checksum, and the number of bytes of
//! the segment that were synced when the record was written. With that number, a starting node can
//! distinguish two kinds of damage. If a crash has damaged unsynced data, the node truncates the
//! log there. If synced data is damaged, the node does not start, because its peers may rely on the
//! votes and entries in that data.
//!
//! A failed write or sync stops the node, because the contents of the disk are unknown afterwards.
//! A second sync may succeed although the data of the first was lost, and the lost data can still
//! be read from the page cache until the machine restarts. So at its next start, the node rewrites
//! all data that may be unsynced.

mod directory;
mod error;
mod evidence;
mod faulty;
mod files;
mod heard;
pub(crate) mod lag;
mod inspect;
mod journal;
mod label;
mod log_thread;
mod record;
mod recovery;
mod boots;
mod snapshot;
mod store;
mod window;

#[cfg(test)]
mod tests;

use std::io;

pub use directory::Directory;
pub use error::DiskError;
pub use evidence::Evidence;
pub use evidence::mark_as_copy;
pub use faulty::{CrashDamage, FaultyDisk, Injected, Operation};
pub use files::DiskIdentity;
pub(crate) use files::IDENTITY;
#[cfg(any(test, fuzzing))]
pub(crate) use files::snapshot_of;

pub(crate) use inspect::inspect;
pub use journal::{
    CellsChange, Change, DurableChange, Journal, LockChange, PersistentChange, RegionChange,
    RegistersChange,
};
pub(crate) use label::{LABEL, first_members, heard, lacks_data};
pub(crate) use label::{label, label_heard, label_members};
pub use log_thread::Writing;
pub(crate) use record::{Found, find_record, write_record};
pub(crate) use recovery::is_unused;
pub use recovery::succeed;
pub use store::{Progress, Store};

/// A folder of files. Every thread that writes has its own clone of the handle.
///
/// Nothing is durable before it is synced: content by [`Disk::sync`], names of files by
/// [`Disk::sync_names`].
pub trait Disk: Clone + Send + 'static {
    /// The names of all files, sorted.
    ///
    /// # Errors
    /// If the folder cannot be read.
    fn list(&self) -> io::Result<Vec<String>>;
    /// The content of a file.
    ///
    /// # Errors
    /// If there is no such file, or it cannot be read.
    fn read(&self, name: &str) -> io::Result<Vec<u8>>;
    /// Up to `length` bytes of a file from `offset` on. Fewer only at its end.
    ///
    /// # Errors
    /// As [`Self::read`].
    fn read_at(&self, name: &str, offset: u64, length: usize) -> io::Result<Vec<u8>> {
        let mut bytes = self.read(name)?;
        bytes.drain(..bytes.len().min(offset as usize));
        bytes.truncate(length);
        Ok(bytes)
    }
    /// Appends bytes to a file, and creates it if it is missing.
    ///
    /// # Errors
    /// If not all bytes were written. Some may have been.
    fn append(&self, name: &str, bytes: &[u8]) -> io::Result<()>;
    /// Overwrites part of a file from `offset` on, but not beyond its end. The next sync writes it
    /// to the device, even if the operating system considered the data written.
    ///
    /// # Errors
    /// If not all bytes were written. Some may have been.
    fn overwrite(&self, name: &str, offset: u64, bytes: &[u8]) -> io::Result<()>;
    /// Makes the content of a file durable.
    ///
    /// # Errors
    /// If it fails. Then it is unknown what is durable.
    fn sync(&self, name: &str) -> io::Result<()>;
    /// Truncates a file to `length` bytes.
    ///
    /// # Errors
    /// If it fails.
    fn truncate(&self, name: &str, length: u64) -> io::Result<()>;
    /// Renames a file, and replaces a file that has the new name.
    ///
    /// # Errors
    /// If it fails.
    fn rename(&self, from: &str, to: &str) -> io::Result<()>;
    /// Removes a file.
    ///
    /// # Errors
    /// If it fails.
    fn remove(&self, name: &str) -> io::Result<()>;
    /// A fingerprint that distinguishes this file from all others, including its copies. It is 0 if
    /// the system provides none.
    ///
    /// # Errors
    /// If there is no such file.
    fn stamp(&self, _name: &str) -> io::Result<u128> {
        Ok(0)
    }
    /// Makes the names of files durable.
    ///
    /// # Errors
    /// If it fails. Then it is unknown what is durable.
    fn sync_names(&self) -> io::Result<()>;
}
