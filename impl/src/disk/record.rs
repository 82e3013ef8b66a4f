//! Encodes and decodes the records of the write-ahead log. A record has the following fields, with
//! their sizes in bytes:
//!
//! ```text
//! magic 4  length 4  sequence 8  synced 8  checksum of the payload 4  checksum of all before 4
//! payload
//! ```
//!
//! `synced` is the number of bytes of the segment that were synced when the record was written. A
//! record without a payload serves only to store that number.
//!
//! The payloads of records are whitened (scrambled so that they do not contain runs of zeros), and
//! padded to a multiple of eight bytes. So if a sector begins with eight zero bytes, that sector
//! was never written.

use super::DiskError;

/// The length of a record's header.
pub(crate) const RECORD_HEADER_LENGTH: usize = 32;

const MAGIC: [u8; 4] = *b"HFRC";

/// The unit in which disks lose unsynced data.
pub(super) const SECTOR: usize = 512;

pub(super) const DAMAGED_HEADER: &str = "the checksum of a record's header does not match";
pub(super) const DAMAGED_PAYLOAD: &str = "the checksum of a record does not match";

/// The header of a record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct RecordHeader {
    pub(super) length: u32,
    /// The number of the record, counted over all segments. Records without payload do not count.
    pub(crate) sequence: u64,
    pub(super) synced: u64,
    pub(super) payload_checksum: u32,
}

impl RecordHeader {
    pub(super) fn bytes(&self) -> [u8; RECORD_HEADER_LENGTH] {
        let mut bytes = [0; RECORD_HEADER_LENGTH];
        bytes[..4].copy_from_slice(&MAGIC);
        bytes[4..8].copy_from_slice(&self.length.to_le_bytes());
        bytes[8..16].copy_from_slice(&self.sequence.to_le_bytes());
        bytes[16..24].copy_from_slice(&self.synced.to_le_bytes());
        bytes[24..28].copy_from_slice(&self.payload_checksum.to_le_bytes());
        let checksum = crc32c::crc32c(&bytes[..28]);
        bytes[28..].copy_from_slice(&checksum.to_le_bytes());
        bytes
    }
}

/// Checks that a payload of `length` bytes fits into a record.
pub(super) fn check_length(length: usize) -> Result<(), DiskError> {
    u32::try_from(length).map(drop).map_err(|_| DiskError::TooLarge { length })
}

/// Appends a record to `bytes`.
///
/// # Panics
/// If the payload is longer than four gigabytes: see [`check_length`].
pub(crate) fn write_record(bytes: &mut Vec<u8>, sequence: u64, synced: u64, payload: &[u8]) {
    let start = bytes.len();
    bytes.reserve(RECORD_HEADER_LENGTH + padded(payload.len()));
    bytes.resize(start + RECORD_HEADER_LENGTH, 0);
    bytes.extend_from_slice(payload);
    finish_record(bytes, start, sequence, synced);
}

/// Turns the bytes from `start` on into a record. They consist of space for the header, followed by
/// the payload.
///
/// # Panics
/// As [`write_record`].
pub(super) fn finish_record(bytes: &mut Vec<u8>, start: usize, sequence: u64, synced: u64) {
    let content = start + RECORD_HEADER_LENGTH;
    let length = u32::try_from(bytes.len() - content).expect("the caller has checked the length");
    bytes.resize(content + padded(length as usize), 0);
    whiten(&mut bytes[content..], sequence, 0);
    let payload_checksum = crc32c::crc32c(&bytes[content..]);
    let header = RecordHeader { length, sequence, synced, payload_checksum };
    bytes[start..content].copy_from_slice(&header.bytes());
}

pub(super) const fn padded(length: usize) -> usize {
    length.next_multiple_of(8)
}

/// Adds a pseudo-random sequence with XOR; a second call removes it (SplitMix64, Steele et al.
/// 2014). `bytes` begin at `offset` in their payload, a multiple of eight.
pub(super) fn whiten(bytes: &mut [u8], sequence: u64, offset: usize) {
    const GAMMA: u64 = 0x9e37_79b9_7f4a_7c15;
    let mut state = sequence.wrapping_add(GAMMA.wrapping_mul(offset as u64 / 8));
    for word in bytes.as_chunks_mut().0 {
        state = state.wrapping_add(GAMMA);
        let mut mixed = state;
        mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        mixed ^= mixed >> 31;
        *word = (u64::from_le_bytes(*word) ^ mixed).to_le_bytes();
    }
}

/// The content at an offset in a segment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Found {
    /// A record, and the offset of the next.
    Record { header: RecordHeader, payload: Vec<u8>, end: usize },
    /// The end of the segment.
    End,
    /// A part of a record at the end of the file. The file would be longer if the record had been
    /// synced.
    Incomplete,
    /// A sector that was never written.
    Hole,
    /// Damaged data.
    Damaged(&'static str),
}

/// The content of `segment` at `offset`.
pub(crate) fn find_record(segment: &[u8], offset: usize) -> Found {
    let rest = &segment[offset..];
    if rest.is_empty() {
        return Found::End;
    }
    let Some(header) = rest.get(..RECORD_HEADER_LENGTH) else { return Found::Incomplete };
    let damaged = |from: usize, to: usize, what| {
        let to = to.min(segment.len());
        if has_hole(segment, from, to) { Found::Hole } else { Found::Damaged(what) }
    };
    let Some(header) = read_header(header) else {
        return damaged(offset, offset + RECORD_HEADER_LENGTH, DAMAGED_HEADER);
    };
    let end = offset + RECORD_HEADER_LENGTH + padded(header.length as usize);
    let Some(white) = segment.get(offset + RECORD_HEADER_LENGTH..end) else {
        return Found::Incomplete;
    };
    if crc32c::crc32c(white) != header.payload_checksum {
        return damaged(offset, end, DAMAGED_PAYLOAD);
    }
    let mut payload = white.to_vec();
    whiten(&mut payload, header.sequence, 0);
    payload.truncate(header.length as usize);
    Found::Record { header, payload, end }
}

pub(super) fn read_header(bytes: &[u8]) -> Option<RecordHeader> {
    let four = |at: usize| bytes[at..at + 4].try_into().map(u32::from_le_bytes).ok();
    let eight = |at: usize| bytes[at..at + 8].try_into().map(u64::from_le_bytes).ok();
    if bytes[..4] != MAGIC || crc32c::crc32c(&bytes[..28]) != four(28)? {
        return None;
    }
    Some(RecordHeader {
        length: four(4)?,
        sequence: eight(8)?,
        synced: eight(16)?,
        payload_checksum: four(24)?,
    })
}

/// Whether one of the sectors with `from..to` has only zeros from `from` on. Data after `from` was
/// written later, so it is lost, too.
fn has_hole(segment: &[u8], from: usize, to: usize) -> bool {
    (from / SECTOR..to.div_ceil(SECTOR)).any(|sector| {
        let start = (sector * SECTOR).max(from);
        let end = ((sector + 1) * SECTOR).min(segment.len());
        end >= start + 8 && segment[start..end].iter().all(|byte| *byte == 0)
    })
}

/// The maximum number of synced bytes that a record after `offset` states.
pub(super) fn known_to_be_synced(segment: &[u8], offset: usize) -> u64 {
    let places = offset..segment.len().saturating_sub(RECORD_HEADER_LENGTH - 1);
    let headers = places.filter_map(|at| {
        let header = &segment[at..at + RECORD_HEADER_LENGTH];
        if header[..4] == MAGIC { read_header(header) } else { None }
    });
    headers.map(|header| header.synced).max().unwrap_or_default()
}
