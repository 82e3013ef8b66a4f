//! Keeps acknowledged writes in a separate file while a replica discards its state and recovers
//! from its peers. The replica repeats those writes after the recovery. A second file holds earlier
//! values of the replica's counters (the baseline), from which the node computes how much each
//! saved increment added.

use std::fmt::Display;

use serde::Serialize;
use serde::de::DeserializeOwned;

use super::super::files::{Head, decode, encode, replace};
use super::super::recovery::{list, read};
use super::super::{Disk, DiskError, Journal};
use super::Store;

const SAVED: &str = "saved-writes";
const SET_ASIDE: &str = "unrepeated-writes";
const BASELINE: &str = "baseline";

impl<D: Disk, J: Journal> Store<D, J> {
    /// The saved writes, oldest first, if their file exists.
    pub(crate) fn saved_writes<W: DeserializeOwned>(&self) -> Result<Option<Vec<W>>, DiskError> {
        self.read_file(SAVED)
    }

    pub(crate) fn save_writes(&self, writes: &[impl Serialize]) -> Result<(), DiskError> {
        self.write_file(SAVED, &writes)
    }

    /// Adds a line for each of these writes to a file for the operator. The node never reads or
    /// removes it otherwise.
    pub(crate) fn set_aside(&self, writes: &[impl Display]) -> Result<(), DiskError> {
        if writes.is_empty() {
            return Ok(());
        }
        let mut text =
            if self.has_file(SET_ASIDE)? { read(&self.disk, SET_ASIDE)? } else { Vec::new() };
        for write in writes {
            text.extend(format!("boot {}, {write}\n", self.boot()).into_bytes());
        }
        tracing::error!(
            count = writes.len(),
            file = SET_ASIDE,
            "acknowledged writes may be missing, and cannot be repeated safely. A file in the data folder lists them. See \
             spec-docs/nodes/runbook.md#an-old-copy-that-looks-intact"
        );
        replace(&self.disk, SET_ASIDE, &text)
    }

    pub(crate) fn remove_saved_writes(&self) -> Result<(), DiskError> {
        self.remove_file(SAVED)
    }

    /// The baseline, unless its file is missing or damaged. A damaged one matters only if the disk
    /// is also an old copy, so it does not stop the node.
    pub(crate) fn baseline<B: DeserializeOwned>(&self) -> Option<B> {
        let warn = |error: &DiskError| tracing::warn!(%error, "the file `baseline` is ignored");
        self.read_file(BASELINE).inspect_err(warn).ok().flatten()
    }

    pub(crate) fn save_baseline(&self, baseline: &impl Serialize) -> Result<(), DiskError> {
        self.write_file(BASELINE, baseline)
    }

    pub(crate) fn remove_baseline(&self) -> Result<(), DiskError> {
        if self.has_file(BASELINE)? { self.remove_file(BASELINE) } else { Ok(()) }
    }

    fn has_file(&self, name: &str) -> Result<bool, DiskError> {
        Ok(list(&self.disk)?.iter().any(|other| other == name))
    }

    fn read_file<T: DeserializeOwned>(&self, name: &str) -> Result<Option<T>, DiskError> {
        if !self.has_file(name)? {
            return Ok(None);
        }
        decode(&read(&self.disk, name)?, name, self.identity).map(Some)
    }

    fn write_file(&self, name: &str, content: &impl Serialize) -> Result<(), DiskError> {
        replace(&self.disk, name, &encode(&Head::new(self.identity, 0), 0, content))
    }

    fn remove_file(&self, name: &str) -> Result<(), DiskError> {
        let removed = self.disk.remove(name).and_then(|()| self.disk.sync_names());
        removed.map_err(DiskError::failed("removing", name))
    }
}
