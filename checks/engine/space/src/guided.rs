//! The guided search, which looks for a violation in a cluster that is too large to exhaust.

use holdfast_search::silence::caught;
use holdfast_search::supervisor::SearchHandle;
use holdfast_search::walk::Guide;
pub use holdfast_search::walk::Strategy;

use crate::any::{AnyCluster, audited};
use crate::parts::Parts;
use crate::walk::{Walked, Walks};

/// The number of cached steps and property results at which the cache is cleared. They take about
/// half a gigabyte.
const MOST_REMEMBERED: usize = 500_000;

/// A guided search that can be continued.
pub struct Guided {
    walks: Walks,
    guide: Guide,
    seed: u64,
}

impl Guided {
    /// A search of `cluster` that has not begun.
    #[must_use]
    pub fn new(cluster: &AnyCluster, strategies: &[Strategy], seed: u64) -> Self {
        Self {
            walks: Walks::new(cluster.0.clone(), MOST_REMEMBERED, Parts::reduced),
            guide: Guide::new(strategies, seed),
            seed,
        }
    }

    /// Continues the search for approximately `steps` steps. Stops earlier at a panic, or at a
    /// violation of a `sought` property.
    ///
    /// # Panics
    /// If a property panics.
    pub fn advance(&mut self, steps: u64, sought: &[usize], handle: &SearchHandle) -> Walked {
        let (mut walked, bits) = (Walked::default(), self.walks.on_the_way(sought));
        let mut open: Vec<_> = sought.iter().copied().filter(|it| bits >> it & 1 == 1).collect();
        while bits != 0 && walked.steps < steps && !handle.is_stopped() {
            let (taken, found) = caught(|| self.guide.turn(self.walks.walker(), bits))
                .unwrap_or_else(|why| panic!("a property panics: {why}"));
            walked.steps += taken as u64;
            // Walks drop no obsolete message. If `is_obsolete` is wrong, the cluster cannot repeat
            // a walk, and the search goes on.
            if let Some(walk) = found
                && caught(|| self.walks.record(walk, self.seed, &mut open, &mut walked)).is_ok()
            {
                break;
            }
            if self.walks.make_room() {
                self.guide.forget();
            }
        }
        audited::walked(&self.walks.cluster, walked)
    }
}
