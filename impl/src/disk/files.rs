//! Defines the names of the files in a data folder, and the contents of the files that are neither
//! log segments nor snapshots.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::record::{Found, find_record, write_record};
use super::{Disk, DiskError};

/// The version of the disk format that nodes write.
pub(crate) const FORMAT: u32 = 5;

/// The oldest format that nodes read. Formats 2 to 4 have the same layout, which `journal`
/// migrates.
pub(super) const OLDEST_FORMAT: u32 = 2;

pub(crate) const IDENTITY: &str = "identity";
pub(super) const BOOT: &str = "boot";
pub(super) const LOCK: &str = "lock";
const UNFINISHED: &str = ".unfinished";

pub(super) const ENDS_EARLY: &str = "the file ends too early";

/// The owner of a disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DiskIdentity {
    /// The cluster's id, which is a digest of its name.
    pub cluster: u64,
    /// The replica's id within the cluster.
    pub replica: u8,
}

/// The first record of every file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Head {
    pub(super) format: u32,
    pub(super) identity: DiskIdentity,
    /// The segment's number. A snapshot has the number of the segment that follows it, and other
    /// files have 0.
    pub(super) segment: u64,
}

impl Head {
    pub(super) const fn new(identity: DiskIdentity, segment: u64) -> Self {
        Self { format: FORMAT, identity, segment }
    }

    /// Whether the file has a layout from before [`FORMAT`].
    pub(super) const fn is_former(&self) -> bool {
        self.format < FORMAT
    }

    /// Checks that this is the head of `segment` on the disk of `identity`.
    pub(super) fn check(
        &self,
        identity: DiskIdentity,
        segment: u64,
        file: &str,
    ) -> Result<(), DiskError> {
        let foreign = |reason| Err(DiskError::Foreign { file: file.to_owned(), reason });
        if !(OLDEST_FORMAT..=FORMAT).contains(&self.format) {
            return foreign(format!(
                "written in format {} by another release; this release reads formats {OLDEST_FORMAT} to {FORMAT}",
                self.format
            ));
        }
        if self.identity.cluster != identity.cluster {
            return foreign("it belongs to another cluster".to_owned());
        }
        if self.identity.replica != identity.replica {
            let (theirs, own) = (self.identity.replica, identity.replica);
            return foreign(format!("it belongs to replica {theirs}, and this is replica {own}"));
        }
        if self.segment != segment {
            return foreign(format!(
                "the file's header has the number {}, which does not match its name",
                self.segment
            ));
        }
        Ok(())
    }
}

pub(super) fn segment_name(number: u64) -> String {
    format!("log-{number:016x}")
}

pub(super) fn snapshot_name(number: u64) -> String {
    format!("snapshot-{number:016x}")
}

/// The numbers of files called `prefix-NUMBER`, sorted.
pub(super) fn numbered(names: &[String], prefix: &str) -> Vec<u64> {
    let number = |name: &String| {
        let digits = name.strip_prefix(prefix)?.strip_prefix('-')?;
        let is_ours = digits.len() == 16 && !digits.contains('+');
        is_ours.then(|| u64::from_str_radix(digits, 16).ok()).flatten()
    };
    let mut numbers: Vec<_> = names.iter().filter_map(number).collect();
    numbers.sort_unstable();
    numbers
}

/// Whether a file is left over from a write that a crash has interrupted.
pub(super) fn is_unfinished(name: &str) -> bool {
    name.ends_with(UNFINISHED)
}

/// Writes a file atomically.
pub(super) fn replace<D: Disk>(disk: &D, name: &str, content: &[u8]) -> Result<(), DiskError> {
    replace_by(disk, name, |file| {
        disk.append(file, content).map_err(DiskError::failed("writing", file))
    })
}

/// Writes a file atomically, by calling a function with the name of a temporary file to fill.
pub(super) fn replace_by<D: Disk, T>(
    disk: &D,
    name: &str,
    write: impl FnOnce(&str) -> Result<T, DiskError>,
) -> Result<T, DiskError> {
    let unfinished = format!("{name}{UNFINISHED}");
    if disk.list().map_err(DiskError::failed("listing", name))?.contains(&unfinished) {
        disk.remove(&unfinished).map_err(DiskError::failed("removing", &unfinished))?;
    }
    let written = write(&unfinished)?;
    disk.sync(&unfinished).map_err(DiskError::failed("syncing", &unfinished))?;
    disk.rename(&unfinished, name).map_err(DiskError::failed("renaming", &unfinished))?;
    disk.sync_names().map_err(DiskError::failed("syncing the folder of", name))?;
    Ok(written)
}

/// The content of a file with a head and one short value.
pub(super) fn encode<T: Serialize>(head: &Head, sequence: u64, value: &T) -> Vec<u8> {
    let mut content = Vec::new();
    write_record(&mut content, sequence, 0, &payload(head));
    write_record(&mut content, sequence, 0, &payload(value));
    content
}

/// The first snapshot with an arbitrary payload, and its name.
#[cfg(any(test, fuzzing))]
pub(crate) fn snapshot_of(identity: DiskIdentity, bytes: &[u8]) -> (String, Vec<u8>) {
    let mut content = Vec::new();
    write_record(&mut content, 0, 0, &payload(&Head::new(identity, 1)));
    write_record(&mut content, 0, 0, bytes);
    (snapshot_name(1), content)
}

/// Reads the value in the content that [`encode`] made.
pub(super) fn decode<T: DeserializeOwned>(
    content: &[u8],
    name: &str,
    identity: DiskIdentity,
) -> Result<T, DiskError> {
    let (head, start) = read_head(content, name)?;
    head.check(identity, 0, name)?;
    let (value, end) = whole_record(content, start, name)?;
    if end < content.len() {
        return Err(DiskError::unreadable(
            name,
            end,
            "unexpected data follows the end of the content",
        ));
    }
    postcard::from_bytes(&value).map_err(|error| DiskError::unreadable(name, start, unknown(error)))
}

/// The head of a file that begins with `content`, and where it ends.
pub(super) fn read_head(content: &[u8], name: &str) -> Result<(Head, usize), DiskError> {
    let (head, end) = whole_record(content, 0, name)?;
    let head = postcard::from_bytes(&head);
    Ok((head.map_err(|error| DiskError::unreadable(name, 0, unknown(error)))?, end))
}

/// Why data with a correct checksum cannot be read.
pub(super) fn unknown(error: postcard::Error) -> String {
    format!(
        "its checksum is correct, so a newer release may have written it. Start the node with that release ({error})"
    )
}

/// The payload of a record, and where it ends.
fn whole_record(content: &[u8], offset: usize, name: &str) -> Result<(Vec<u8>, usize), DiskError> {
    let reason = match find_record(content, offset) {
        Found::Record { payload, end, .. } => return Ok((payload, end)),
        Found::End | Found::Incomplete => ENDS_EARLY,
        Found::Hole => "a sector is missing",
        Found::Damaged(reason) => reason,
    };
    Err(DiskError::unreadable(name, offset, reason))
}

pub(super) fn payload<T: Serialize>(value: &T) -> Vec<u8> {
    with_payload(Vec::new(), value)
}

/// Appends the payload for `value` to `bytes`.
pub(super) fn with_payload<T: Serialize>(bytes: Vec<u8>, value: &T) -> Vec<u8> {
    postcard::to_extend(value, bytes).expect("plain data, and memory is all that writing it needs")
}
