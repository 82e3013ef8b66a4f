//! Counts how many times a replica has started (booted) on its disk, and collects evidence that the
//! disk has lost synced data.

use holdfast_models::multi_leader::convergent::Fork;
use holdfast_models::vocabulary::{ReplicaId, ReplicaSet};

use super::super::heard::Heard;
use super::super::recovery::count_start;
use super::super::{Disk, DiskError, Evidence, Journal};
use super::Store;
use crate::lineage::{Lineage, Start};

impl<D: Disk, J: Journal> Store<D, J> {
    /// The boot number, which counts the boots on this disk, including the current one.
    #[must_use]
    pub const fn boot(&self) -> u64 {
        self.starts.count
    }

    /// Raises the boot number to `at_least`. An older copy of a disk needs this, because it has
    /// missed some boots.
    ///
    /// # Errors
    /// If it cannot be written.
    pub(crate) fn count_from(&mut self, at_least: u64) -> Result<(), DiskError> {
        if self.starts.count < at_least {
            self.starts.count = at_least;
            self.write_starts()?;
        }
        Ok(())
    }

    /// Writes the file `boot` on this thread. The log thread may be writing it too, so this waits
    /// for any sync in progress.
    fn write_starts(&mut self) -> Result<(), DiskError> {
        self.end_sync()?;
        count_start(&self.disk, self.identity, &self.starts)
    }

    /// The number of synced records as it is reported to peers. It decreases only if the disk loses
    /// synced data.
    pub(crate) const fn reported_synced(&self) -> u64 {
        self.starts.skipped + self.safe
    }

    /// The boots that peers may know. The current boot is included once it is
    /// [entered](Self::enter).
    pub(crate) const fn lineage(&self) -> &Lineage {
        &self.starts.lineage
    }

    /// The lineage entry of the current boot, with the given `salt`.
    pub(crate) const fn start(&self, salt: u64) -> Start {
        Start { count: self.starts.count, salt, synced: self.reported_synced() }
    }

    /// Adds this boot to the lineage. This has to happen before the number of synced records is
    /// reported to any peer.
    pub(crate) fn enter(&mut self, salt: u64) -> Result<(), DiskError> {
        self.starts.lineage = self.starts.lineage.with(self.start(salt));
        self.write_starts()
    }

    /// Begins a new lineage with this boot, for a disk that was just restored or has entered
    /// recovery. From now on, the reported numbers of synced records are above `earlier`. Otherwise
    /// a peer that knows only the previous disk would take this one for an older copy.
    pub(crate) fn enter_anew(&mut self, salt: u64, earlier: u64) -> Result<(), DiskError> {
        self.starts.skipped = self.starts.skipped.max(earlier);
        self.starts.lineage = Lineage::anew(self.start(salt));
        (self.starts.is_outlived, self.starts.fork) = (false, None);
        self.write_starts()
    }

    /// Evidence that the disk has lost synced data before this boot.
    #[must_use]
    pub const fn evidence(&self) -> Option<Evidence> {
        self.evidence
    }

    /// Records that a peer has seen this replica report `synced` records.
    pub(crate) fn was_heard_at(&mut self, synced: u64) {
        let evidence = match synced.saturating_sub(self.reported_synced()) {
            0 => None,
            // Numbers were skipped since.
            records if records > u64::from(u32::MAX) => Some(Evidence::Copied),
            records => Some(Evidence::Short { records }),
        };
        self.evidence = self.evidence.or(evidence);
    }

    /// Records on disk that the lineage lacks what these peers have heard, if there are any.
    pub(crate) fn record_fork(&mut self, lacking: &[(ReplicaId, Start)]) -> Result<(), DiskError> {
        let starts = &mut self.starts;
        let forks = lacking.iter().map(|it| starts.runs.fork(&starts.lineage, *it, starts.count));
        let Some(fork) = forks.min() else { return Ok(()) };
        starts.count = lacking.iter().map(|(_, heard)| heard.count).fold(starts.count, u64::max);
        (starts.is_outlived, starts.fork) = (true, Some(fork));
        self.evidence = self.evidence.or(Some(Evidence::Copied));
        self.write_starts()
    }

    /// The point at which the disk diverged from the history that a peer knows, if it did. Earlier
    /// releases record the divergence without its position.
    pub(crate) fn fork(&self) -> Option<Fork> {
        let unknown = Fork::new(0, u64::MAX, false);
        self.starts.is_outlived.then(|| self.starts.fork.unwrap_or(unknown))
    }

    /// Notes the number of `updates` that the replica made before this boot. It is written when the
    /// boot is [entered](Self::enter).
    pub(crate) fn begin_run(&mut self, updates: u64) {
        self.starts.runs.begin(self.starts.count, updates);
    }

    /// Begins to record the `peers` that may receive updates in this boot.
    pub(crate) fn connect(&mut self, peers: ReplicaSet) {
        self.has_new_starts |= self.starts.runs.connect(peers);
        if self.has_new_starts {
            self.begin_sync();
        }
    }

    /// The peers that the latest recorded boot has worked with.
    #[must_use]
    pub fn reached_peers(&self) -> ReplicaSet {
        self.starts.runs.connected().unwrap_or_default()
    }

    /// The peers that must not get any updates yet, because their record is not synced.
    pub(crate) fn unconnected(&self) -> ReplicaSet {
        self.reached_peers().difference(self.connected)
    }

    /// Notes that the replica cannot recover what its disk has lost. It is written when the boot is
    /// entered.
    pub(crate) const fn diverge(&mut self) {
        self.starts.has_diverged = true;
    }

    /// Notes that the replicas were found to be equal. It is written by the next
    /// [connect](Self::connect).
    pub(crate) const fn reconcile(&mut self) {
        (self.starts.has_diverged, self.has_new_starts) = (false, true);
    }

    pub(crate) const fn has_diverged(&self) -> bool {
        self.starts.has_diverged
    }

    /// The latest boot and the number of synced records that each peer has reported.
    pub(crate) const fn heard(&self) -> &Heard {
        &self.heard
    }

    /// Adds the progress of these peers to the next record.
    pub(crate) fn remember(&mut self, heard: impl Iterator<Item = (ReplicaId, Start)>) {
        self.newly_heard
            .extend(heard.filter(|(peer, start)| self.heard.insert(*peer, *start) != Some(*start)));
    }
}
