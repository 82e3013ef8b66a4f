//! Stores blocks of encoded states (rows) in unnamed files, which the operating system removes when
//! the process ends.

use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};

use super::block::Block;
use crate::supervisor::Cause;

/// A file of blocks with checksums, which are verified when a block is read.
pub(crate) struct BlockFile {
    file: File,
    /// The folder, for error messages.
    folder: PathBuf,
    /// The start of each block.
    starts: Vec<u64>,
    end: u64,
}

/// The length of the numbers before the column widths, and of the checksum.
const HEAD: usize = 8;
const CHECKSUM: usize = 4;

impl BlockFile {
    /// # Errors
    /// If no file can be created in `folder`.
    pub(crate) fn new(folder: &Path) -> Result<Self, Cause> {
        let file =
            tempfile::tempfile_in(folder).map_err(|error| failed(folder, "opened", &error))?;
        Ok(Self { file, folder: folder.to_owned(), starts: Vec::new(), end: 0 })
    }

    /// The number of blocks.
    pub(crate) const fn len(&self) -> usize {
        self.starts.len()
    }

    /// # Errors
    /// If the disk is full, or fails. Then no more blocks can be added.
    pub(crate) fn append(&mut self, block: &Block) -> Result<(), Cause> {
        let bytes = encoded(block);
        self.file
            .seek(SeekFrom::Start(self.end))
            .and_then(|_| self.file.write_all(&bytes))
            .map_err(|error| failed(&self.folder, "written", &error))?;
        self.starts.push(self.end);
        self.end += bytes.len() as u64;
        Ok(())
    }

    /// # Errors
    /// If the disk fails, or a checksum is wrong.
    pub(crate) fn read(&self, index: usize) -> Result<Block, Cause> {
        let end = self.starts.get(index + 1).copied().unwrap_or(self.end);
        let mut bytes = vec![0; (end - self.starts[index]) as usize];
        let mut file = &self.file;
        file.seek(SeekFrom::Start(self.starts[index]))
            .and_then(|_| file.read_exact(&mut bytes))
            .and_then(|()| {
                let altered = "not as it was written";
                decoded(bytes).ok_or_else(|| io::Error::new(io::ErrorKind::InvalidData, altered))
            })
            .map_err(|error| failed(&self.folder, "read", &error))
    }

    /// The size on disk, in bytes.
    pub(crate) const fn bytes_on_disk(&self) -> u64 {
        self.end
    }

    /// The size in memory, in bytes.
    pub(crate) const fn bytes(&self) -> usize {
        self.starts.capacity() * size_of::<u64>()
    }
}

fn failed(folder: &Path, doing: &str, error: &io::Error) -> Cause {
    Cause::Disk(format!("states cannot be {doing} in {}: {error}", folder.display()))
}

/// An encoded block with a checksum.
pub(crate) fn encoded(block: &Block) -> Vec<u8> {
    let widths = block.widths();
    let mut bytes = Vec::with_capacity(HEAD + widths.len() + block.packed().len() + CHECKSUM);
    bytes.extend((widths.len() as u32).to_le_bytes());
    bytes.extend((block.len() as u32).to_le_bytes());
    bytes.extend(widths.iter().map(|width| *width as u8));
    bytes.extend(block.packed());
    bytes.extend(crc32fast::hash(&bytes).to_le_bytes());
    bytes
}

/// The decoded block. `None` if it is damaged.
pub(crate) fn decoded(mut bytes: Vec<u8>) -> Option<Block> {
    let checksum = *bytes.last_chunk::<CHECKSUM>()?;
    bytes.truncate(bytes.len() - CHECKSUM);
    if crc32fast::hash(&bytes).to_le_bytes() != checksum {
        return None;
    }
    let number =
        |bytes: &[u8]| bytes.first_chunk().map(|bytes| u32::from_le_bytes(*bytes) as usize);
    let (columns, len) = (number(&bytes)?, number(bytes.get(4..)?)?);
    let widths: Vec<_> =
        bytes.get(HEAD..HEAD + columns)?.iter().map(|width| u32::from(*width)).collect();
    bytes.drain(..HEAD + columns);
    Block::unpack(&widths, len, bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn block(rows: &[[u32; 3]]) -> Block {
        let mut block = Block::new(&[0; 3], 0);
        rows.iter().for_each(|row| block.push(row));
        block
    }

    #[test]
    fn blocks_survive_writing_and_reading() {
        let mut file = BlockFile::new(&std::env::temp_dir()).expect("there is such a folder");
        let rows = [&[[1, 0, u32::MAX], [7, 0, 2]][..], &[[0, 0, 0]], &[[1 << 20, 3, 4]; 500]];
        for rows in rows {
            file.append(&block(rows)).expect("there is room for this");
        }
        for (index, rows) in rows.iter().enumerate().rev() {
            let block = file.read(index).expect("it was written");
            assert_eq!(block.len(), rows.len());
            for (at, row) in rows.iter().enumerate() {
                assert!(block.is(at, row));
            }
        }
    }

    #[test]
    fn any_altered_byte_is_detected() {
        let mut file = BlockFile::new(&std::env::temp_dir()).expect("there is such a folder");
        file.append(&block(&[[1, 2, 3], [4, 5, 6]])).expect("there is room for this");
        for at in 0..file.bytes_on_disk() {
            let mut byte = [0];
            file.file.seek(SeekFrom::Start(at)).expect("within the file");
            file.file.read_exact(&mut byte).expect("within the file");
            for altered in [byte[0] ^ 1, byte[0] ^ 0x80, byte[0]] {
                file.file.seek(SeekFrom::Start(at)).expect("within the file");
                file.file.write_all(&[altered]).expect("within the file");
                assert_eq!(file.read(0).is_ok(), altered == byte[0], "byte {at}");
            }
        }
        file.file.set_len(9).expect("files can be cut");
        let Err(Cause::Disk(said)) = file.read(0) else { panic!("a file that was cut is read") };
        assert!(said.contains("cannot be read in"), "{said}");
    }

    #[test]
    fn a_missing_folder_is_reported_by_name() {
        let folder = std::env::temp_dir().join("holdfast-does-not-exist");
        let Err(Cause::Disk(said)) = BlockFile::new(&folder) else { panic!("there is no folder") };
        assert!(said.contains("holdfast-does-not-exist"), "{said}");
    }
}
