//! Keeps acknowledged writes in a separate file while a replica discards its state and recovers from its peers. The replica repeats
//! those writes after the recovery.

use std::collections::BTreeSet;

use serde::Serialize;
use serde::de::DeserializeOwned;

use super::super::files::{Head, decode, encode, replace};
use super::super::recovery::{list, read};
use super::super::{Disk, DiskError, Journal};
use super::Store;

const SAVED: &str = "saved-writes";

impl<D: Disk, J: Journal> Store<D, J> {
    pub(crate) fn has_saved_writes(&self) -> Result<bool, DiskError> {
        Ok(list(&self.disk)?.iter().any(|name| name == SAVED))
    }

    /// The saved writes, oldest first, if their file exists.
    pub(crate) fn saved_writes<W: DeserializeOwned>(&self) -> Result<Option<Vec<W>>, DiskError> {
        if !self.has_saved_writes()? {
            return Ok(None);
        }
        decode(&read(&self.disk, SAVED)?, SAVED, self.identity).map(Some)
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
        replace(&self.disk, SAVED, &encode(&Head::new(self.identity, 0), 0, &saved))
    }

    pub(crate) fn remove_saved_writes(&self) -> Result<(), DiskError> {
        let removed = self.disk.remove(SAVED).and_then(|()| self.disk.sync_names());
        removed.map_err(DiskError::failed("removing", SAVED))
    }
}
