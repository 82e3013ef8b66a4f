//! Detects that a disk has lost data that was already synced.
//!
//! The file `synced` holds the number of synced records, and a fingerprint (stamp) of the file's
//! own inode. The node writes it after each sync of the log, before it sends any message that
//! depends on that sync. So if the log has fewer records than this number, the end of the log was
//! lost. If the fingerprint does not match the file's inode, the folder is a copy.
//!
//! The file `synced` is itself never synced, because that would cost as much as syncing the log.
//! After a power failure the count of synced records in it may therefore be too low, but it is
//! never too high.

use std::fmt;

use super::files::replace;
use super::record::{Found, find_record, write_record};
use super::recovery::read;
use super::{Disk, DiskError};

pub(super) const SYNCED: &str = "synced";

/// Evidence that a disk may have lost synced writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Evidence {
    /// The log ends before records that were synced.
    Short {
        /// The minimum number of missing records.
        records: u64,
    },
    /// The folder is a copy, and may be an older one.
    Copied,
    /// The file `synced` cannot be read.
    Unreadable,
}

impl fmt::Display for Evidence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Short { records: 1 } => write!(f, "1 record that was synced is missing"),
            Self::Short { records } => write!(f, "{records} records that were synced are missing"),
            Self::Copied => {
                write!(f, "the folder is a copy, and may be older than what was synced")
            }
            Self::Unreadable => {
                write!(f, "the file {SYNCED}, which records how much was synced, cannot be read")
            }
        }
    }
}

/// Looks for evidence of lost writes on a disk whose last record has the number `sequence`. Folders
/// of earlier releases have none.
pub(super) fn find<D: Disk>(
    disk: &D,
    names: &[String],
    sequence: u64,
) -> Result<Option<Evidence>, DiskError> {
    if !names.iter().any(|name| name == SYNCED) {
        return Ok(None);
    }
    let content = read(disk, SYNCED)?;
    let Found::Record { header, payload, .. } = find_record(&content, 0) else {
        return Ok(Some(Evidence::Unreadable));
    };
    let missing = header.sequence.saturating_sub(sequence);
    if missing > 0 {
        return Ok(Some(Evidence::Short { records: missing }));
    }
    let is_itself = payload == stamp(disk)? || payload == UNKNOWN;
    Ok((!is_itself).then_some(Evidence::Copied))
}

/// Labels a folder as a copy. The inode stamp in the file `synced` is not enough for that: it would
/// match again if the copied files were written over the original ones.
///
/// # Errors
/// If the disk fails.
pub fn mark_as_copy<D: Disk>(disk: &D) -> Result<(), DiskError> {
    replace(disk, SYNCED, &content(0, &OF_NO_FILE))
}

/// The stamp that labels a copy. No real file has this stamp.
const OF_NO_FILE: [u8; 16] = [0xFF; 16];

/// The writer of the file `synced`.
pub(super) struct Witness {
    /// Whether the file has to be created, or replaced.
    is_new: bool,
    /// The stamp of the file, once it was read.
    stamp: Option<[u8; 16]>,
}

impl Witness {
    pub(super) const fn new(is_new: bool) -> Self {
        Self { is_new, stamp: None }
    }

    /// Writes that records up to `sequence` are synced.
    pub(super) fn say<D: Disk>(&mut self, disk: &D, sequence: u64) -> Result<(), DiskError> {
        if std::mem::take(&mut self.is_new) {
            // The stamp is only known once the file exists.
            replace(disk, SYNCED, &content(sequence, &UNKNOWN))?;
        }
        let stamp = match self.stamp {
            Some(stamp) => stamp,
            None => *self.stamp.insert(stamp(disk)?),
        };
        let content = content(sequence, &stamp);
        disk.overwrite(SYNCED, 0, &content).map_err(DiskError::failed("writing", SYNCED))
    }
}

/// The stamp on systems without creation times.
const UNKNOWN: [u8; 16] = [0; 16];

fn stamp<D: Disk>(disk: &D) -> Result<[u8; 16], DiskError> {
    disk.stamp(SYNCED).map(u128::to_le_bytes).map_err(DiskError::failed("looking at", SYNCED))
}

/// The content of the file. Its length is always the same, so that it can be overwritten.
fn content(sequence: u64, stamp: &[u8]) -> Vec<u8> {
    let mut content = Vec::new();
    write_record(&mut content, sequence, 0, stamp);
    content
}
