//! Counts how many times a replica has started (booted) on its disk, and collects evidence that the disk has lost synced data.

use holdfast_models::multi_leader::convergent::Fork;
use holdfast_models::vocabulary::{ReplicaId, ReplicaSet};

use super::super::heard::Heard;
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
        (self.starts.is_outlived, self.starts.fork) = (false, None);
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

    /// Records on disk that the lineage lacks what these peers have heard, if there are any.
    pub(crate) fn record_fork(&mut self, lacking: &[(ReplicaId, Start)]) -> Result<(), DiskError> {
        let starts = &mut self.starts;
        let forks = lacking.iter().map(|it| starts.runs.fork(&starts.lineage, *it, starts.count));
        let Some(fork) = forks.min() else { return Ok(()) };
        starts.count = lacking.iter().map(|(_, heard)| heard.count).fold(starts.count, u64::max);
        (starts.is_outlived, starts.fork) = (true, Some(fork));
        self.evidence = self.evidence.or(Some(Evidence::Copied));
        count_start(&self.disk, self.identity, starts)
    }

    /// Where the disk has left the history that a peer knows, if it has. An earlier release has recorded only that it has.
    pub(crate) fn fork(&self) -> Option<Fork> {
        let unknown = Fork::new(0, u64::MAX, false);
        self.starts.is_outlived.then(|| self.starts.fork.unwrap_or(unknown))
    }

    /// Notes that the replica has made so many `updates` before this boot. It is written when the boot is [entered](Self::enter).
    pub(crate) fn begin_run(&mut self, updates: u64) {
        self.starts.runs.begin(self.starts.count, updates);
    }

    /// Records the `peers` that may receive updates in this boot. This has to be synced before they do, and blocks the
    /// caller once for each peer.
    pub(crate) fn connect(&mut self, peers: ReplicaSet) -> Result<(), DiskError> {
        if self.starts.runs.connect(peers) {
            count_start(&self.disk, self.identity, &self.starts)
        } else {
            Ok(())
        }
    }

    /// Notes that the replica cannot recover what its disk has lost. It is written when the boot is entered.
    pub(crate) const fn diverge(&mut self) {
        self.starts.has_diverged = true;
    }

    /// Records on disk that the replicas were found to be equal.
    pub(crate) fn reconcile(&mut self) -> Result<(), DiskError> {
        self.starts.has_diverged = false;
        count_start(&self.disk, self.identity, &self.starts)
    }

    pub(crate) const fn has_diverged(&self) -> bool {
        self.starts.has_diverged
    }

    /// How far each peer has got.
    pub(crate) const fn heard(&self) -> &Heard {
        &self.heard
    }

    /// Lets the next record say how far these peers have got.
    pub(crate) fn remember(&mut self, heard: impl Iterator<Item = (ReplicaId, Start)>) {
        self.newly_heard
            .extend(heard.filter(|(peer, start)| self.heard.insert(*peer, *start) != Some(*start)));
    }
}
