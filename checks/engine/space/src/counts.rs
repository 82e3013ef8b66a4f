//! The counts of a search that are not counts of steps.
//!
//! [`Exploration`] is a released struct with public fields, so it cannot get fields for them. They
//! are stored among its coverage counters instead, under kinds that no message has. Only this
//! module knows how.

use holdfast_cluster::Kind;

use crate::found::Exploration;

impl Exploration {
    /// Whether merging has decided the search. Then its states are cores: states without their
    /// messages in flight.
    #[must_use]
    pub fn is_merged(&self) -> bool {
        self.count(&Kind::MERGED).is_some()
    }

    pub(crate) fn set_merged(&mut self) {
        self.coverage.push((Kind::MERGED, self.states));
    }

    /// The number of merges of histories that the audit of a black box has tested, if there was an
    /// audit.
    #[must_use]
    pub fn merges_tested(&self) -> Option<usize> {
        self.count(&Kind::AUDIT)
    }

    pub(crate) fn set_merges_tested(&mut self, merges: usize) {
        self.coverage.push((Kind::AUDIT, merges));
    }

    /// The number of steps of each kind. Reports list the audit's tests among them.
    pub fn steps_by_kind(&self) -> impl Iterator<Item = &(Kind, usize)> {
        self.coverage.iter().filter(|(kind, _)| *kind != Kind::MERGED)
    }

    fn count(&self, wanted: &Kind) -> Option<usize> {
        self.coverage.iter().find_map(|(kind, count)| (kind == wanted).then_some(*count))
    }
}
