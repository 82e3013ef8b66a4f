//! Keeps acknowledged writes in a separate file while a replica discards its state and recovers from its peers. The replica repeats
//! those writes after the recovery. A second file holds earlier values of the replica's counters (the baseline), from which the node
//! computes how much each saved increment added.

use std::collections::BTreeSet;

use serde::Serialize;
use serde::de::DeserializeOwned;

use super::super::files::{Head, decode, encode, replace};
use super::super::recovery::{list, read};
use super::super::{Disk, DiskError, Journal};
use super::Store;

const SAVED: &str = "saved-writes";
const BASELINE: &str = "baseline";

impl<D: Disk, J: Journal> Store<D, J> {
    pub(crate) fn has_saved_writes(&self) -> Result<bool, DiskError> {
        self.has_file(SAVED)
    }

    /// The saved writes, oldest first, if their file exists.
    pub(crate) fn saved_writes<W: DeserializeOwned>(&self) -> Result<Option<Vec<W>>, DiskError> {
        self.read_file(SAVED)
    }

    /// Adds writes to the saved ones, and syncs them. A write with the `identity` of a saved one is left out.
    pub(crate) fn save_writes<W: Serialize + DeserializeOwned, I: Ord>(
        &self,
        mut writes: Vec<W>,
        identity: impl Fn(&W) -> I,
    ) -> Result<(), DiskError> {
        let mut saved: Vec<W> = self.saved_writes()?.unwrap_or_default();
        let known: BTreeSet<_> = saved.iter().map(&identity).collect();
        writes.retain(|write| !known.contains(&identity(write)));
        if writes.is_empty() {
            return Ok(());
        }
        saved.extend(writes);
        self.write_file(SAVED, &saved)
    }

    pub(crate) fn remove_saved_writes(&self) -> Result<(), DiskError> {
        self.remove_file(SAVED)
    }

    /// The baseline, unless its file is missing or damaged. A damaged one matters only if the disk is also an old copy, so it does not
    /// stop the node.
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
