//! One round of a search. All threads together expand a few thousand states and evaluate the
//! properties in them, in chunks of a few hundred. The successors are added in the order of their
//! parents, so the result does not depend on the number of threads.

use super::worker::{Expand, Worker};
use crate::store::batch::Batch;
use crate::store::visited::Visited;
use crate::supervisor::SearchHandle;
use crate::threads::{CHUNK, Threads};

/// The number of states in a single-threaded round. It is small enough that their successors stay
/// in the processor's cache.
pub(crate) const ROUND: usize = 1 << 12;
/// The number of states in a round of several threads, which wait for each other after each round.
const SHARED_ROUND: usize = 1 << 14;

/// The workers of a search, and the work of one round.
pub(crate) struct Round<'a, W = Worker<'a>> {
    pub(crate) workers: Vec<W>,
    pub(crate) threads: Threads,
    pub(crate) handle: &'a SearchHandle,
    /// The successors.
    pub(crate) batch: Batch,
}

impl<W: Expand> Round<'_, W> {
    /// The number of states in a round.
    pub(crate) const fn size(&self) -> usize {
        if self.threads.count() == 1 { ROUND } else { SHARED_ROUND }
    }

    /// Expands the states from `first` to `end`, checks the properties `open`, given as bits, and
    /// adds new successors. Returns the findings in the order of the states. `None` if it was
    /// stopped.
    pub(crate) fn run(
        &mut self,
        visited: &mut Visited,
        first: usize,
        end: usize,
        open: u32,
    ) -> Option<Vec<W::Findings>> {
        let handle = self.handle;
        handle.or_stop(visited.open(first..end))?;
        let alone = Threads::new(1);
        let threads = if end - first < 4 * CHUNK { &alone } else { &self.threads };
        let chunks = threads.share(&mut self.workers, first..end, |worker, states| {
            if handle.is_stopped() {
                return None;
            }
            handle.visit(states.len());
            Some(worker.expand(visited, states, open))
        })?;
        self.batch.clear();
        let mut findings = Vec::new();
        for (index, (batch, found)) in chunks.into_iter().enumerate() {
            self.batch.append(&batch);
            self.workers[index % threads.count()].recycle(batch);
            findings.push(found);
        }
        handle.or_stop(visited.add(&self.batch, threads))?;
        Some(findings)
    }
}

impl Round<'_> {
    /// Adds the steps since the last call to `counts`, by kind.
    pub(crate) fn count(&mut self, counts: &mut [usize]) {
        for worker in &mut self.workers {
            for (all, new) in counts.iter_mut().zip(&mut *worker.expander.counts) {
                *all += std::mem::take(new);
            }
        }
    }
}
