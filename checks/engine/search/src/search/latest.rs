//! Helps to explain why a search did not finish. It takes some of the most recently found states,
//! and returns the last steps of the path to each. These steps may show, for example, that a
//! counter grows without bound.

use crate::found::Row;
use crate::search::Search;

/// The number of states at the end of a path.
const LATEST: usize = 100;

impl Search<'_> {
    /// The ends of the paths to some of the last states.
    pub(crate) fn latest(&mut self) -> Vec<Vec<Row>> {
        let last = self.visited.len() - 1;
        let some = [0, 64, 16, 8].map(|part| last - last.checked_div(part).unwrap_or_default());
        // These paths are only a hint, so a disk error here must not discard a finding.
        let path = |state| {
            let back = Vec::from_iter(self.visited.ancestors(state).take(LATEST));
            back.into_iter().rev().map(|it| self.row(it).ok()).collect()
        };
        some.into_iter().filter_map(path).collect()
    }
}
