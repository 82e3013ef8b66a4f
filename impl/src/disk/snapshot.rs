//! Snapshot files. Each has a header, followed by the durable state in one record, or in several
//! records if the state exceeds four gigabytes.
//!
//! Snapshots are written and read in pieces, so that the state is never held in memory twice.

use postcard::{Deserializer, de_flavors, ser_flavors};
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::files::{
    DiskIdentity, ENDS_EARLY, Head, payload, read_head, replace_by, snapshot_name, unknown,
};
use super::record::{
    DAMAGED_HEADER, DAMAGED_PAYLOAD, RECORD_HEADER_LENGTH, RecordHeader, SECTOR, padded,
    read_header, whiten, write_record,
};
use super::{Disk, DiskError};

/// Lengths in bytes, both multiples of eight.
#[derive(Clone, Copy)]
pub(super) struct Lengths {
    /// The length that is read, or written and synced, at once. On many file systems, syncing one
    /// file waits for the dirty data of others, so a long piece would delay the log.
    pub(super) piece: usize,
    /// The length of every record but the last.
    pub(super) record: usize,
}

pub(super) const LENGTHS: Lengths = Lengths { piece: 4 << 20, record: 0xFFFF_0000 };

/// Writes the snapshot before the segment of `head`, after record `sequence`. Returns its length.
pub(super) fn write<D: Disk>(
    disk: &D,
    (head, sequence): (Head, u64),
    durable: &impl Serialize,
    lengths: Lengths,
) -> Result<u64, DiskError> {
    replace_by(disk, &snapshot_name(head.segment), |file| {
        let mut writer = Writer::begin(disk, file, (head, sequence), lengths)?;
        let encoded = postcard::serialize_with_flavor(durable, &mut writer);
        writer.failure.take().map_or(Ok(()), Err)?;
        encoded.expect("it is plain data, and the disk has taken it");
        writer.end()
    })
}

/// Writes a payload as records. The header of each follows once its length and checksum are known.
struct Writer<'a, D> {
    disk: &'a D,
    file: &'a str,
    lengths: Lengths,
    /// The header of the last record so far, and where it belongs.
    header: RecordHeader,
    offset: u64,
    unwritten: Vec<u8>,
    failure: Option<DiskError>,
}

impl<'a, D: Disk> Writer<'a, D> {
    fn begin(
        disk: &'a D,
        file: &'a str,
        (head, sequence): (Head, u64),
        lengths: Lengths,
    ) -> Result<Self, DiskError> {
        let header = RecordHeader { length: 0, sequence, synced: 0, payload_checksum: 0 };
        let (unwritten, failure) = (Vec::new(), None);
        let mut writer = Self { disk, file, lengths, header, offset: 0, unwritten, failure };
        let mut record = Vec::new();
        write_record(&mut record, sequence, 0, &payload(&head));
        writer.offset = record.len() as u64;
        writer.append(&[&record[..], &[0; RECORD_HEADER_LENGTH]].concat())?;
        Ok(writer)
    }

    /// Writes the complete pieces in the buffer. With `all`, also writes the remainder.
    fn write(&mut self, all: bool) -> Result<(), DiskError> {
        while self.unwritten.len() >= self.lengths.piece || all && !self.unwritten.is_empty() {
            if self.header.length as usize == self.lengths.record {
                self.begin_another_record()?;
            }
            let before = self.header.length as usize;
            let length = self.lengths.piece.min(self.lengths.record - before);
            let rest = self.unwritten.split_off(length.min(self.unwritten.len()));
            let mut piece = std::mem::replace(&mut self.unwritten, rest);
            self.header.length += piece.len() as u32;
            piece.resize(padded(piece.len()), 0);
            whiten(&mut piece, self.header.sequence, before);
            self.header.payload_checksum =
                crc32c::crc32c_append(self.header.payload_checksum, &piece);
            self.append(&piece)?;
            if !all {
                self.disk.sync(self.file).map_err(DiskError::failed("syncing", self.file))?;
            }
        }
        Ok(())
    }

    fn begin_another_record(&mut self) -> Result<(), DiskError> {
        self.offset = self.end_record()?;
        self.header = RecordHeader { length: 0, payload_checksum: 0, ..self.header };
        self.append(&[0; RECORD_HEADER_LENGTH])
    }

    /// Returns the length of the file.
    fn end(mut self) -> Result<u64, DiskError> {
        self.write(true)?;
        self.end_record()
    }

    fn end_record(&self) -> Result<u64, DiskError> {
        self.overwrite(self.offset, &self.header.bytes())?;
        Ok(self.offset + (RECORD_HEADER_LENGTH + padded(self.header.length as usize)) as u64)
    }

    fn append(&self, bytes: &[u8]) -> Result<(), DiskError> {
        self.disk.append(self.file, bytes).map_err(DiskError::failed("writing", self.file))
    }

    fn overwrite(&self, offset: u64, bytes: &[u8]) -> Result<(), DiskError> {
        let written = self.disk.overwrite(self.file, offset, bytes);
        written.map_err(DiskError::failed("writing", self.file))
    }
}

impl<D: Disk> ser_flavors::Flavor for &mut Writer<'_, D> {
    type Output = ();

    fn try_extend(&mut self, bytes: &[u8]) -> postcard::Result<()> {
        self.unwritten.extend_from_slice(bytes);
        self.write(false).map_err(|failure| {
            self.failure = Some(failure);
            postcard::Error::SerializeBufferFull
        })
    }

    fn try_push(&mut self, byte: u8) -> postcard::Result<()> {
        self.try_extend(&[byte])
    }

    fn finalize(self) -> postcard::Result<()> {
        Ok(())
    }
}

/// A snapshot file whose checksums are right.
pub(super) struct Checked<'a, D> {
    disk: &'a D,
    name: &'a str,
    pub(super) head: Head,
    pieces: Vec<Piece>,
    /// The number of the last record that it includes.
    pub(super) sequence: u64,
    pub(super) length: u64,
}

/// A piece of a payload: where it is in the file and in its record, and its length without padding.
#[derive(Clone, Copy)]
struct Piece {
    offset: u64,
    before: usize,
    length: usize,
}

impl<'a, D: Disk> Checked<'a, D> {
    /// Opens the file `name`, and verifies its checksums in one pass.
    pub(super) fn open(disk: &'a D, name: &'a str, lengths: Lengths) -> Result<Self, DiskError> {
        let beginning =
            disk.read_at(name, 0, SECTOR).map_err(DiskError::failed("reading", name))?;
        let (head, end) = read_head(&beginning, name)?;
        let length = end as u64;
        let mut file = Self { disk, name, head, pieces: Vec::new(), sequence: 0, length };
        file.check_record(lengths)?;
        while !file.bytes(file.length, 1)?.is_empty() {
            file.check_record(lengths)?;
        }
        Ok(file)
    }

    fn check_record(&mut self, lengths: Lengths) -> Result<(), DiskError> {
        let header = read_header(&self.exactly(self.length, RECORD_HEADER_LENGTH)?);
        let header = header.ok_or_else(|| self.unreadable(DAMAGED_HEADER))?;
        let (start, length) = (self.length + RECORD_HEADER_LENGTH as u64, header.length as usize);
        let mut checksum = 0;
        for before in (0..length).step_by(lengths.piece) {
            let (offset, length) = (start + before as u64, lengths.piece.min(length - before));
            checksum = crc32c::crc32c_append(checksum, &self.exactly(offset, padded(length))?);
            self.pieces.push(Piece { offset, before, length });
        }
        if checksum != header.payload_checksum {
            return Err(self.unreadable(DAMAGED_PAYLOAD));
        }
        (self.sequence, self.length) = (header.sequence, start + padded(length) as u64);
        Ok(())
    }

    /// The durable state, if this is the snapshot before `segment` on the disk of `identity`.
    pub(super) fn durable<J: DeserializeOwned>(
        &self,
        identity: DiskIdentity,
        segment: u64,
    ) -> Result<J, DiskError> {
        self.head.check(identity, segment, self.name)?;
        let mut reader = Reader::of(self);
        let mut durable = J::deserialize(&mut Deserializer::from_flavor(&mut reader));
        if reader.was_to_lend {
            // A type of a user-defined protocol borrows from its input, which then has to be in
            // memory whole.
            reader = Reader::of(self);
            while reader.read_piece().is_ok() {}
            durable = postcard::from_bytes(&reader.bytes);
        }
        reader.failure.map_or(Ok(()), Err)?;
        let start = self.pieces.first().map_or(0, |of| of.offset as usize - RECORD_HEADER_LENGTH);
        durable.map_err(|error| DiskError::unreadable(self.name, start, unknown(error)))
    }

    fn exactly(&self, offset: u64, length: usize) -> Result<Vec<u8>, DiskError> {
        let bytes = self.bytes(offset, length)?;
        if bytes.len() == length { Ok(bytes) } else { Err(self.unreadable(ENDS_EARLY)) }
    }

    fn bytes(&self, offset: u64, length: usize) -> Result<Vec<u8>, DiskError> {
        self.disk
            .read_at(self.name, offset, length)
            .map_err(DiskError::failed("reading", self.name))
    }

    /// An error at the first record that is not checked.
    fn unreadable(&self, reason: &str) -> DiskError {
        DiskError::unreadable(self.name, self.length as usize, reason)
    }
}

/// Reads the payload of a checked file.
struct Reader<'a, D> {
    file: &'a Checked<'a, D>,
    unread: std::slice::Iter<'a, Piece>,
    bytes: Vec<u8>,
    /// How many of the buffered bytes have been decoded.
    taken: usize,
    was_to_lend: bool,
    failure: Option<DiskError>,
}

impl<'a, D: Disk> Reader<'a, D> {
    fn of(file: &'a Checked<'a, D>) -> Self {
        let unread = file.pieces.iter();
        Self { file, unread, bytes: Vec::new(), taken: 0, was_to_lend: false, failure: None }
    }

    fn take(&mut self, length: usize) -> postcard::Result<&[u8]> {
        while self.bytes.len() - self.taken < length {
            self.read_piece()?;
        }
        self.taken += length;
        Ok(&self.bytes[self.taken - length..self.taken])
    }

    fn read_piece(&mut self) -> postcard::Result<()> {
        let end = postcard::Error::DeserializeUnexpectedEnd;
        let Piece { offset, before, length } = *self.unread.next().ok_or(end.clone())?;
        let mut piece = self.file.exactly(offset, padded(length)).map_err(|failure| {
            self.failure = Some(failure);
            end
        })?;
        whiten(&mut piece, self.file.sequence, before);
        self.bytes.drain(..std::mem::take(&mut self.taken));
        self.bytes.extend_from_slice(&piece[..length]);
        Ok(())
    }
}

impl<'de, D: Disk> de_flavors::Flavor<'de> for &'de mut Reader<'_, D> {
    type Remainder = ();
    type Source = ();

    fn pop(&mut self) -> postcard::Result<u8> {
        Ok(self.take(1)?[0])
    }

    fn try_take_n(&mut self, _: usize) -> postcard::Result<&'de [u8]> {
        self.was_to_lend = true;
        Err(postcard::Error::WontImplement)
    }

    fn try_take_n_temp<'a>(&'a mut self, length: usize) -> postcard::Result<&'a [u8]>
    where
        'de: 'a,
    {
        self.take(length)
    }

    fn finalize(self) -> postcard::Result<()> {
        Ok(())
    }
}
