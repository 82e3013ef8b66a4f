//! Durable storage of a replica: a write-ahead log with snapshots.
//!
//! ```text
//! identity             whose disk this is
//! boot                 how often the replica was started on it
//! protocol             which protocol wrote this, the first members of its cluster, and who was heard
//! synced               how many records were synced
//! log-0000000000000003 what has changed since segment 3 began, record after record
//! snapshot-…0003       everything as it was when segment 3 began; there is none for the first
//! ```
//!
//! The last segment ends with zeros, reserved for later records.
//!
//! A record has the difference between two durable states, a checksum, and how much of the segment was synced when it
//! was written. So a start can tell two kinds of damage apart. Unsynced data that a crash has lost is cut off. If
//! synced data is damaged, the replica does not start: it could break its promises.
//!
//! A failed write or sync stops the node. After it the content of the disk is unknown: a second sync may succeed
//! although the data of the first is lost, and lost data can be read until the machine restarts. So the next start
//! writes again all data that may be unsynced.

mod directory;
mod error;
mod evidence;
mod faulty;
mod files;
mod inspect;
mod journal;
mod label;
mod log_thread;
mod record;
mod recovery;
mod snapshot;
mod store;
mod window;

#[cfg(test)]
mod tests;

use std::io;

pub use directory::Directory;
pub use error::DiskError;
pub use evidence::Evidence;
#[doc(hidden)]
pub use evidence::mark_as_copy;
pub use faulty::{CrashDamage, FaultyDisk, Injected, Operation};
#[cfg(any(test, fuzzing))]
pub(crate) use files::snapshot_of;
pub use files::{DiskIdentity, FORMAT};
pub use inspect::{Inspected, inspect};
pub use journal::{
    CellsChange, Change, DurableChange, Journal, LockChange, RegionChange, RegistersChange,
    RememberedChange,
};
pub(crate) use label::{LABEL, first_members, heard, lacks_data};
pub use label::{Label, label, label_heard, label_members};
pub use log_thread::Writing;
pub use record::RECORD_HEADER_LENGTH;
pub(crate) use record::{Found, find_record, write_record};
pub use recovery::{is_unused, succeed};
pub use store::{Progress, Store};

/// A folder of files. Every thread that writes has its own clone of the handle.
///
/// Nothing is durable before it is synced: content by [`Disk::sync`], names of files by [`Disk::sync_names`].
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
    /// Overwrites part of a file from `offset` on, but not beyond its end. The next sync writes it to the device,
    /// even if the operating system considered the data written.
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
    /// A number that differs from that of every other file, also of a copy; 0 if the system has none.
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
