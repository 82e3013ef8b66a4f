//! One round of a search: all threads expand and judge some thousand states, in pieces of some hundred. Successors
//! are added in the order of the states, so the result does not depend on threads.

use crate::batch::Batch;
use crate::supervisor::Ticket;
use crate::threads::Threads;
use crate::visited::Visited;
use crate::worker::{Findings, Worker};

/// The number of states in one piece of work.
const CHUNK: usize = 256;

/// The number of states that one thread expands before their successors are merged: so few that these are still in its
/// cache then.
pub(crate) const ROUND: usize = 1 << 12;
/// The same for several threads, which wait for each other after each round.
const SHARED_ROUND: usize = 1 << 14;

/// The workers of a search, and the work of one round.
pub(crate) struct Round<'a> {
    pub(crate) workers: Vec<Worker<'a>>,
    pub(crate) threads: Threads,
    pub(crate) ticket: &'a Ticket,
    /// The successors.
    pub(crate) batch: Batch,
}

impl Round<'_> {
    /// The number of states in a round.
    pub(crate) const fn size(&self) -> usize {
        if self.threads.count() == 1 { ROUND } else { SHARED_ROUND }
    }

    /// Expands the states from `first` to `end`, judges the properties `open`, given as bits, and adds new
    /// successors. `None` if it was stopped.
    pub(crate) fn run(
        &mut self,
        visited: &mut Visited,
        first: usize,
        end: usize,
        open: u32,
    ) -> Option<Findings> {
        if let Err(cause) = visited.open(first..end) {
            self.ticket.stop(cause);
            return None;
        }
        let alone = Threads::new(1);
        let threads = if end - first < 4 * CHUNK { &alone } else { &self.threads };
        let (count, ticket) = ((end - first).div_ceil(CHUNK), self.ticket);
        let chunks = threads.share(&mut self.workers, count, |worker, index| {
            if ticket.is_stopped() {
                return None;
            }
            let start = first + index * CHUNK;
            let states = start..end.min(start + CHUNK);
            ticket.visit(states.len());
            Some(worker.expand(visited, states, open))
        })?;
        self.batch.clear();
        let mut findings = Findings::default();
        for (index, (batch, found)) in chunks.into_iter().enumerate() {
            self.batch.append(&batch);
            self.workers[index % threads.count()].spare.push(batch);
            findings.append(found);
        }
        if let Err(cause) = visited.add(&self.batch, threads) {
            self.ticket.stop(cause);
            return None;
        }
        Some(findings)
    }
}
