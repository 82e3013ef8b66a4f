//! Counts how many times a replica has started (booted) on its disk, and collects evidence that the disk has lost synced data.

use super::super::recovery::count_start;
use super::super::{Disk, DiskError, Evidence, Journal};
use super::Store;
use crate::lineage::{Lineage, Start};

impl<D: Disk, J: Journal> Store<D, J> {
    /// The number of starts on this disk, this one included.
    #[must_use]
    pub const fn boot(&self) -> u64 {
        self.starts.count
    }

    /// Counts this start as number `at_least`, if fewer were counted: a disk that may be an older copy has missed some.
    ///
    /// # Errors
    /// If it cannot be written.
    pub fn count_from(&mut self, at_least: u64) -> Result<(), DiskError> {
        if self.starts.count < at_least {
            self.starts.count = at_least;
            count_start(&self.disk, self.identity, &self.starts)?;
        }
        Ok(())
    }

    /// The number of synced records as it is reported to peers. It decreases only if the disk loses synced data.
    pub(crate) const fn told_synced(&self) -> u64 {
        self.starts.skipped + self.safe
    }

    /// The starts that others may have heard. This one is among them once it is [entered](Self::enter).
    pub(crate) const fn lineage(&self) -> &Lineage {
        &self.starts.lineage
    }

    /// This start, if it has `salt`.
    pub(crate) const fn start(&self, salt: u64) -> Start {
        Start { count: self.starts.count, salt, synced: self.told_synced() }
    }

    /// Adds this boot to the lineage. This has to happen before the number of synced records is reported to any peer.
    pub(crate) fn enter(&mut self, salt: u64) -> Result<(), DiskError> {
        self.starts.lineage = self.starts.lineage.with(self.start(salt));
        count_start(&self.disk, self.identity, &self.starts)
    }

    /// Begins a new lineage with this boot, for a disk that was just restored or has entered recovery. From now on, the reported
    /// numbers of synced records are above `earlier`. Otherwise a peer that knows only the previous disk would take this one for an
    /// older copy.
    pub(crate) fn enter_anew(&mut self, salt: u64, earlier: u64) -> Result<(), DiskError> {
        self.starts.skipped = self.starts.skipped.max(earlier);
        self.starts.lineage = Lineage::anew(self.start(salt));
        self.starts.is_outlived = false;
        count_start(&self.disk, self.identity, &self.starts)
    }

    /// Evidence that the disk has lost synced data before this start.
    #[must_use]
    pub const fn evidence(&self) -> Option<Evidence> {
        self.evidence
    }

    /// Takes note that another replica has heard of `synced` records of this one.
    pub(crate) fn was_heard_at(&mut self, synced: u64) {
        let evidence = match synced.saturating_sub(self.told_synced()) {
            0 => None,
            // Numbers were skipped since.
            records if records > u64::from(u32::MAX) => Some(Evidence::Copied),
            records => Some(Evidence::Short { records }),
        };
        self.evidence = self.evidence.or(evidence);
    }

    /// Takes note that the lineage lacks a start that another replica has `heard`.
    pub(crate) fn lacks(&mut self, heard: Start) {
        self.evidence = self.evidence.or(Some(Evidence::Copied));
        self.starts.is_outlived |= self.starts.lineage.has_run_since(heard);
    }

    /// Records on disk that the replica has been running although the disk lost synced data, and that peers have seen its boot
    /// number `count`.
    pub(crate) fn was_outlived(&mut self, count: u64) -> Result<(), DiskError> {
        (self.starts.count, self.starts.is_outlived) = (self.starts.count.max(count), true);
        count_start(&self.disk, self.identity, &self.starts)
    }

    /// Whether the replica has run on this disk after the disk lost synced data.
    pub(crate) const fn is_outlived(&self) -> bool {
        self.starts.is_outlived
    }
}
