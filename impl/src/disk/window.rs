//! Reads a log segment through a sliding window, because a segment can be as large as a snapshot
//! and should not be loaded at once.

use super::record::{Found, SECTOR, find_record};
use super::{Disk, DiskError};

/// The length of a window, unless a record is longer. In tests it is short, so that it moves.
const LENGTH: usize = if cfg!(test) { 2 * SECTOR } else { 4 << 20 };

/// The part of a segment that is in memory.
pub(super) struct Window<'a, D> {
    disk: &'a D,
    name: &'a str,
    /// The offset at which the window begins. It is a sector boundary, because unwritten parts of a
    /// file are detected sector by sector.
    start: usize,
    bytes: Vec<u8>,
    reaches_end: bool,
}

impl<'a, D: Disk> Window<'a, D> {
    pub(super) const fn on(disk: &'a D, name: &'a str) -> Self {
        Self { disk, name, start: 0, bytes: Vec::new(), reaches_end: false }
    }

    /// The content at `offset`, which is 0 or the end of the last record that was found.
    pub(super) fn find(&mut self, offset: usize) -> Result<Found, DiskError> {
        loop {
            match find_record(&self.bytes, offset - self.start) {
                Found::Record { header, payload, end } => {
                    return Ok(Found::Record { header, payload, end: self.start + end });
                }
                other if self.reaches_end => return Ok(other),
                Found::End | Found::Incomplete | Found::Hole | Found::Damaged(_) => {}
            }
            let start = offset / SECTOR * SECTOR;
            let length = LENGTH.max(2 * (self.start + self.bytes.len() - start));
            let bytes = self.disk.read_at(self.name, start as u64, length);
            self.bytes = bytes.map_err(DiskError::failed("reading", self.name))?;
            (self.start, self.reaches_end) = (start, self.bytes.len() < length);
        }
    }

    /// The segment from `offset` on, where no record was found.
    pub(super) fn rest(&self, offset: usize) -> &[u8] {
        &self.bytes[offset - self.start..]
    }
}
