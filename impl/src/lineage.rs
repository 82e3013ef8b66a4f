//! The lineage of a disk: the replica's recent boots on it, each with the number of log records
//! that were synced at that boot. If what a peer has seen from this replica does not fit the
//! lineage, the disk has lost synced data.
//!
//! Comparing only the number of synced records would not be enough, because a replica that runs on
//! an older copy of its disk soon writes as many new records as it has lost.

use serde::{Deserialize, Serialize};

/// The number of boots that are kept. For older boots, only the numbers of synced records are
/// compared.
pub(crate) const KEPT: usize = 1_024;

/// One boot of a replica, with a number of synced records.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Start {
    /// The boot number.
    pub(crate) count: u64,
    /// The salt of its datagrams.
    pub(crate) salt: u64,
    /// In a lineage, the number of records when the boot began. In a peer's report, the highest
    /// number that the peer has seen.
    pub(crate) synced: u64,
}

/// The latest boots on a disk, oldest first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Lineage(Vec<Start>);

impl Lineage {
    /// The lineage of a disk that enters recovery at `start`. Nothing that peers have seen before
    /// that boot counts as evidence of a further loss.
    pub(crate) fn anew(start: Start) -> Self {
        Self(vec![Start { synced: u64::MAX, ..start }])
    }

    /// This lineage with `start` appended.
    pub(crate) fn with(&self, start: Start) -> Self {
        let kept = &self.0[self.0.len().saturating_sub(KEPT - 1)..];
        Self([kept, &[start]].concat())
    }

    /// The boot numbers in the lineage.
    pub(crate) fn counts(&self) -> impl Iterator<Item = u64> {
        self.0.iter().map(|start| start.count)
    }

    /// Whether the disk has the beginning of the boot that a peer has `heard` from.
    pub(crate) fn has(&self, heard: Start) -> bool {
        self.0.iter().any(|own| (own.count, own.salt) == (heard.count, heard.salt))
    }

    /// Whether the disk lacks the boot that a peer has `heard` from, or some records of that boot.
    pub(crate) fn lacks(&self, heard: Start) -> bool {
        let is_earlier = self.0.first().is_some_and(|first| heard.count < first.count);
        let next = self.0.iter().find(|own| own.count > heard.count);
        !self.has(heard) && !is_earlier || next.is_some_and(|next| next.synced < heard.synced)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn start(count: u64, synced: u64) -> Start {
        Start { count, salt: 10 * count, synced }
    }

    fn of(starts: &[Start]) -> Lineage {
        starts.iter().fold(Lineage::default(), |lineage, start| lineage.with(*start))
    }

    #[test]
    fn a_whole_disk_lacks_nothing_that_it_has_told() {
        let lineage = of(&[start(3, 10), start(4, 20), start(5, 30)]);
        for heard in [start(1, 10), start(3, 20), start(4, 30), start(5, 900)] {
            assert!(!lineage.lacks(heard), "{heard:?}");
        }
    }

    #[test]
    fn lost_records_are_noticed_although_more_were_written_since() {
        let lineage = of(&[start(3, 10), start(4, 20), start(5, 900)]);
        assert!(lineage.lacks(start(3, 21)));
    }

    #[test]
    fn a_lost_start_is_noticed_although_its_number_was_used_again() {
        let lineage = of(&[start(3, 10), start(4, 20), start(5, 900)]);
        assert!(lineage.lacks(Start { salt: 1, ..start(4, 21) }));
        assert!(lineage.lacks(start(6, 1)));
    }

    #[test]
    fn a_disk_is_doubted_once_for_one_loss() {
        let lineage = Lineage::anew(start(7, 5));
        assert!(!lineage.lacks(start(6, 900)));
        let later: Vec<_> = (8..2_000).map(|count| start(count, 1_000)).collect();
        let lineage = later.iter().fold(lineage, |lineage, start| lineage.with(*start));
        assert_eq!(lineage.0.len(), KEPT);
        assert!(!lineage.lacks(start(6, 900)));
    }
}
