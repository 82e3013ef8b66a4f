//! Reads the contents of a replica's disk without changing them.

use std::fmt;

use super::files::{DiskIdentity, Head, IDENTITY, numbered, segment_name, snapshot_name};
use super::record::{Found, find_record};
use super::recovery::{list, read, used};
use super::snapshot::{Checked, LENGTHS};
use super::window::Window;
use super::{Disk, DiskError};

/// A description of a disk.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Inspected {
    /// The owner of the disk, if it can be read.
    pub identity: Option<DiskIdentity>,
    /// Each file with a description of its content.
    pub files: Vec<(String, String)>,
}

impl fmt::Display for Inspected {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.identity {
            Some(DiskIdentity { cluster, replica }) => {
                writeln!(f, "replica {replica} of cluster {cluster:016x}")?;
            }
            None => writeln!(f, "no owner: there is no readable {IDENTITY} file")?,
        }
        for (name, content) in &self.files {
            writeln!(f, "{name:<26} {content}")?;
        }
        Ok(())
    }
}

/// Describes every file of a disk.
///
/// # Errors
/// If a file cannot be read.
pub(crate) fn inspect<D: Disk>(disk: &D) -> Result<Inspected, DiskError> {
    let names = list(disk)?;
    let identity = match names.iter().find(|name| *name == IDENTITY) {
        Some(name) => head(&read(disk, name)?).map(|head| head.identity),
        None => None,
    };
    let segments: Vec<_> = numbered(&names, "log").into_iter().map(segment_name).collect();
    let snapshots: Vec<_> = numbered(&names, "snapshot").into_iter().map(snapshot_name).collect();
    let mut files = Vec::new();
    for name in names {
        let said = if segments.contains(&name) {
            segment(disk, &name)?
        } else if snapshots.contains(&name) {
            snapshot(disk, &name)?
        } else {
            format!("{} bytes", read(disk, &name)?.len())
        };
        files.push((name, said));
    }
    Ok(Inspected { identity, files })
}

fn head(content: &[u8]) -> Option<Head> {
    match find_record(content, 0) {
        Found::Record { payload, .. } => postcard::from_bytes(&payload).ok(),
        Found::End | Found::Incomplete | Found::Hole | Found::Damaged(_) => None,
    }
}

fn snapshot<D: Disk>(disk: &D, name: &str) -> Result<String, DiskError> {
    match Checked::open(disk, name, LENGTHS) {
        Ok(file) => Ok(format!("{} bytes, readable to the end", file.length)),
        Err(DiskError::Unreadable { offset, reason, .. }) => {
            let length = read(disk, name)?.len();
            Ok(format!("{length} bytes, from byte {offset} on unreadable: {reason}"))
        }
        Err(error) => Err(error),
    }
}

fn segment<D: Disk>(disk: &D, name: &str) -> Result<String, DiskError> {
    let mut window = Window::on(disk, name);
    let (mut end, mut records, mut numbers) = (0, 0, None);
    let last = loop {
        match window.find(end)? {
            Found::Record { header, end: next, .. } => {
                // The first record is the head.
                if end > 0 && header.length > 0 {
                    records += 1;
                    let (first, _) = numbers.unwrap_or((header.sequence, 0));
                    numbers = Some((first, header.sequence));
                }
                end = next;
            }
            Found::End => break "readable to the end".to_owned(),
            // The remaining zeros are preallocated space.
            Found::Hole if used(window.rest(end)) == 0 => break "readable to the end".to_owned(),
            Found::Hole => break format!("from byte {end} on not written"),
            Found::Incomplete => break format!("from byte {end} on incomplete"),
            Found::Damaged(reason) => break format!("from byte {end} on unreadable: {reason}"),
        }
    };
    let range = numbers.map_or_else(String::new, |(first, last)| format!(" {first} to {last}"));
    Ok(format!("{} bytes, {records} records{range}, {last}", end + window.rest(end).len()))
}
