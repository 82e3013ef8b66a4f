//! Defines the errors that a replica's disk can cause. A replica that cannot persist its state must
//! not send messages.

use std::{fmt, io};

/// An error of the disk. The node stops, or does not start.
#[derive(Debug)]
pub enum DiskError {
    /// The operating system reports an error.
    Failed {
        /// The operation that failed, such as "syncing".
        doing: &'static str,
        /// The file on which the operation failed.
        file: String,
        /// The operating system's error.
        error: io::Error,
    },
    /// A file is damaged, in a part that was synced.
    Unreadable {
        /// The name of the damaged file.
        file: String,
        /// The offset of the damage.
        offset: u64,
        /// The kind of damage.
        reason: String,
    },
    /// The disk belongs to another replica or cluster, or has another format.
    Foreign {
        /// The file in which the mismatch was found.
        file: String,
        /// A description of the mismatch.
        reason: String,
    },
    /// The durable state exceeds the longest record.
    TooLarge {
        /// The length of the encoded state in bytes.
        length: usize,
    },
    /// Another process uses the folder.
    InUse,
    /// The folder is empty, but the replica was not started as new.
    Empty,
    /// The folder has been used before, but the replica was started as new.
    NotNew,
}

impl DiskError {
    pub(super) fn failed(doing: &'static str, file: &str) -> impl FnOnce(io::Error) -> Self {
        let file = file.to_owned();
        move |error| Self::Failed { doing, file, error }
    }

    pub(crate) fn forgotten() -> Self {
        Self::failed("comparing", "the data folder with what other replicas have seen of it")(
            io::Error::other(Forgotten),
        )
    }

    /// Whether a peer has seen synced data that is no longer on this disk. The loss is recorded on
    /// the disk by then, so the replica recovers when it is restarted.
    #[must_use]
    pub fn has_forgotten(&self) -> bool {
        matches!(self, Self::Failed { error, .. } if error.get_ref().is_some_and(|it| it.is::<Forgotten>()))
    }

    pub(super) fn unreadable(file: &str, offset: usize, reason: impl Into<String>) -> Self {
        Self::Unreadable { file: file.to_owned(), offset: offset as u64, reason: reason.into() }
    }
}

impl fmt::Display for DiskError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Failed { doing, file, error } => write!(f, "{doing} {file}: {error}"),
            Self::Unreadable { file, offset, reason } => {
                write!(f, "{file} cannot be read from byte {offset} on: {reason}")
            }
            Self::Foreign { file, reason } => write!(f, "{file}: {reason}"),
            Self::TooLarge { length } => write!(
                f,
                "a single change takes {length} bytes on disk, but a log record must be smaller than 4 GiB"
            ),
            Self::InUse => {
                write!(f, "another process uses this folder: is the node already running?")
            }
            Self::Empty => write!(
                f,
                "no replica was ever started here. If this is the first start of the replica, add --new. Otherwise check the \
                 path. A replica that has lost its disk has lost its votes and acknowledged writes, and must not come back \
                 under its id, except as spec-docs/nodes/runbook.md#a-disk-is-lost describes"
            ),
            Self::NotNew => write!(
                f,
                "a replica was started here before, so it is not --new: start the node without that flag"
            ),
        }
    }
}

impl std::error::Error for DiskError {}

#[derive(Debug)]
struct Forgotten;

impl fmt::Display for Forgotten {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the disk has lost synced data. Restart the node, and the replica will recover")
    }
}

impl std::error::Error for Forgotten {}
