//! The settings that say how and where a search stores its states.

use std::env;
use std::path::PathBuf;
use std::time::Duration;

/// The settings for storing explored states.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Storage {
    /// Whether states are compressed, which saves memory and takes time.
    pub compressed: bool,
    /// The folder for states that exceed the memory, in unnamed files. Default: `/var/tmp`, or else
    /// the folder for temporary files.
    pub folder: Option<PathBuf>,
    /// If set, states go to disk from the start, and this many bytes of successors are collected
    /// before duplicates are removed. Otherwise, free memory decides both.
    pub room: Option<usize>,
    /// Checkpoints, if they are written.
    pub checkpointing: Option<Checkpointing>,
}

/// Settings for checkpoints.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Checkpointing {
    /// The folder that holds the checkpoint.
    pub folder: PathBuf,
    /// The time between two checkpoints.
    pub every: Duration,
    /// Whether to resume from an existing checkpoint.
    pub resume: bool,
    /// The identifier of the scenario and the build: no other search can resume.
    pub of: String,
}

impl Storage {
    /// Keeps states uncompressed in memory for as long as they fit.
    pub const PLAIN: Self =
        Self { compressed: false, folder: None, room: None, checkpointing: None };

    /// The folder for states that exceed the memory.
    #[must_use]
    pub fn folder(&self) -> PathBuf {
        // The usual folder for temporary files is in memory on many systems.
        let on_disk = || Some(PathBuf::from("/var/tmp")).filter(|folder| folder.is_dir());
        self.folder.clone().or_else(on_disk).unwrap_or_else(env::temp_dir)
    }
}

/// The storage that a search has used.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Kept {
    /// Whether states were compressed.
    pub compressed: bool,
    /// The final size on disk in bytes: 0 if memory was sufficient.
    pub on_disk: u64,
}
