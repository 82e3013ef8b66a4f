//! The merged search. It expands each core (a state without its messages) together with all
//! messages that were in flight in any state with that core, until no core gains another message.
//!
//! ```text
//! merged[core of the initial state] = the initial state
//! while some core has gained messages since it was last expanded:
//!     for each successor of merged[core]:
//!         merged[core of the successor] ∪= the messages of the successor
//! ```

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::ops::Range;

use super::Model;
use super::cores::{Numbered, Stripper};
use crate::step::expand::{Expander, KINDS};
use crate::store::batch::{Batch, Expanded};
use crate::store::cache::Cache;
use crate::supervisor::SearchHandle;
use crate::symmetry::audit::ThreadAudit;
use crate::threads::Threads;

/// The number of cores that are expanded together. It is the same for any number of threads, and so
/// are all counts.
const ROUND: usize = 1 << 10;

/// In the last column of a row: the step has dropped a message as obsolete, although its receiver
/// acts on it.
const ACTED_ON_OBSOLETE: u32 = 1 << 31;

/// How far the fixpoint has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Advance {
    /// No core can gain another message.
    Complete,
    /// The budget is used up, or the handle was stopped.
    Paused,
    /// Merging cannot decide this model: a property depends on absent messages, something panics,
    /// or the symmetry or `is_obsolete` is wrong.
    Abandoned,
}

/// The cores that were reached, each with the union of its messages.
pub(crate) struct Fixpoint<'a> {
    pub(super) model: Model<'a>,
    /// The properties that are checked, as bits.
    open: u32,
    pub(super) cores: Numbered,
    /// For each core, its row with all its messages.
    merged: Vec<u32>,
    /// For each core, the cores that its steps lead to.
    pub(super) successors: Vec<Box<[u32]>>,
    /// For each core, the properties that it violates or reaches, as bits.
    pub(super) found: Vec<u32>,
    marks: Vec<Mark>,
    /// The cores that have to be expanded. Early cores go first, so that their messages reach the
    /// later ones in one pass.
    queue: BinaryHeap<Reverse<u32>>,
    /// Merged parts, by column and the two parts.
    unions: Cache<u32>,
    workers: Vec<Worker<'a>>,
    /// The number of cores without symmetry reduction.
    pub(super) states: usize,
    pub(super) steps: usize,
}

#[derive(Clone, Copy)]
struct Mark {
    is_queued: bool,
    is_judged: bool,
}

/// The results of expanding some cores.
struct Chunk {
    /// The successors, and the core of each.
    batch: Batch,
    cores: Vec<u32>,
    /// For each core that was expanded for the first time, the properties found in it and the
    /// number of states that it represents.
    judged: Vec<Option<(u32, usize)>>,
    /// Whether merging has to be abandoned.
    has_failed: bool,
}

struct Worker<'a> {
    expander: Expander<'a>,
    stripper: Stripper<'a>,
    audit: Option<ThreadAudit<'a>>,
    judged: Cache<u32>,
}

impl<'a> Fixpoint<'a> {
    /// Begins with the row `first`. `open` are the properties to check, as bits.
    pub(crate) fn new(model: Model<'a>, first: &[u32], open: u32, threads: usize) -> Self {
        let Model { parts, judges, symmetry, .. } = model;
        let worker = |_| Worker {
            expander: Expander::merging(parts, judges),
            stripper: Stripper::new(model),
            audit: symmetry.map(|symmetry| ThreadAudit::new(parts, judges, symmetry)),
            judged: Cache::new(1 << 14),
        };
        let mut fixpoint = Self {
            model,
            open,
            cores: Numbered::new(parts.columns()),
            merged: Vec::new(),
            successors: Vec::new(),
            found: Vec::new(),
            marks: Vec::new(),
            queue: BinaryHeap::new(),
            unions: Cache::new(1 << 16),
            workers: (0..threads).map(worker).collect(),
            states: 0,
            steps: 0,
        };
        let (mut row, mut core) = (first.to_vec(), first.to_vec());
        fixpoint.workers[0].align(&mut row, &mut core);
        fixpoint.add(&core, &row);
        fixpoint
    }

    /// Expands cores until the fixpoint is reached or there are more than `most` cores.
    pub(crate) fn advance(
        &mut self,
        most: usize,
        threads: &Threads,
        handle: &SearchHandle,
    ) -> Advance {
        let Model { judges, inboxes, .. } = self.model;
        while judges.reading_quiescence() & self.open == 0 && !inboxes.steps_read_quiescence() {
            if self.queue.is_empty() {
                return Advance::Complete;
            }
            if handle.has_to_spill() {
                break;
            }
            if self.cores.len() > most || handle.is_stopped() {
                return Advance::Paused;
            }
            if !self.one_round(threads, handle) {
                break;
            }
        }
        Advance::Abandoned
    }

    /// Returns false if merging has to be abandoned.
    fn one_round(&mut self, threads: &Threads, handle: &SearchHandle) -> bool {
        let due: Vec<_> =
            std::iter::from_fn(|| self.queue.pop()).take(ROUND).map(|it| it.0).collect();
        let mut workers = std::mem::take(&mut self.workers);
        let chunks = threads.share(&mut workers, 0..due.len(), |worker, some| {
            Some(worker.expand(self, &due[some]))
        });
        self.workers = workers;
        let chunks = chunks.expect("no worker gives up");
        if chunks.iter().any(|chunk| chunk.has_failed) {
            return false;
        }
        due.iter().for_each(|core| {
            self.marks[*core as usize] = Mark { is_queued: false, is_judged: true }
        });
        let mut due = due.into_iter();
        for chunk in &chunks {
            let mut start = 0;
            for ((end, judged), core) in chunk.batch.ends().iter().zip(&chunk.judged).zip(&mut due)
            {
                if let Some((found, weight)) = *judged {
                    (self.found[core as usize], self.states) = (found, self.states + weight);
                    handle.visit(1);
                }
                self.take_successors(core, chunk, start..*end);
                start = *end;
            }
        }
        true
    }

    /// Merges the successors of `core`, which are the rows `successors` of `chunk`.
    fn take_successors(&mut self, core: u32, chunk: &Chunk, successors: Range<usize>) {
        let columns = self.model.parts.columns();
        let rows = || {
            successors
                .clone()
                .map(|at| (&chunk.cores[at * columns..][..columns], chunk.batch.row(at)))
        };
        self.steps += successors.len();
        for (next, row) in rows() {
            if next == self.cores.row(core) {
                self.merge(core, row);
            }
        }
        // The core has gained messages, so it will be expanded again. Passing on its present
        // messages would be wasted work.
        if self.marks[core as usize].is_queued {
            return;
        }
        let mut next: Vec<_> =
            rows().map(|(next, row)| self.add(next, row)).filter(|it| *it != core).collect();
        next.sort_unstable();
        next.dedup();
        self.successors[core as usize] = next.into();
    }

    /// Adds the messages of `row` to those of its `core`. Returns the number of the core.
    fn add(&mut self, core: &[u32], row: &[u32]) -> u32 {
        let number = self.cores.find(core).unwrap_or_else(|| {
            self.merged.extend_from_slice(row);
            self.successors.push(Box::default());
            self.found.push(0);
            self.marks.push(Mark { is_queued: true, is_judged: false });
            let number = self.cores.add(core);
            self.queue.push(Reverse(number));
            // Merging a part with itself turns several copies of a message into an endless supply.
            for column in 0..=self.model.parts.replicas() {
                let at = number as usize * row.len() + column;
                self.merged[at] = self.union(column, row[column], row[column]);
            }
            number
        });
        self.merge(number, row);
        number
    }

    fn merge(&mut self, core: u32, row: &[u32]) {
        for column in 0..=self.model.parts.replicas() {
            let at = core as usize * row.len() + column;
            let known = self.merged[at];
            if known != row[column] {
                self.merged[at] = self.union(column, known, row[column]);
                if self.merged[at] != known
                    && !std::mem::replace(&mut self.marks[core as usize].is_queued, true)
                {
                    self.queue.push(Reverse(core));
                }
            }
        }
    }

    fn union(&mut self, column: usize, one: u32, other: u32) -> u32 {
        let inboxes = self.model.inboxes;
        self.unions.get_or([column as u32, one, other], || inboxes.merged(column, one, other))
    }

    /// The number of steps to the farthest core, by the shortest way there.
    pub(super) fn depth(&self) -> usize {
        let distances = distances(self.cores.len(), [0], |core| &self.successors[core as usize]);
        distances.into_iter().filter(|it| *it != UNREACHED).max().unwrap_or_default().into()
    }

    /// The number of steps of each kind.
    pub(super) fn counts(&self) -> Vec<usize> {
        (0..KINDS)
            .map(|kind| self.workers.iter().map(|it| it.expander.counts[kind]).sum())
            .collect()
    }

    pub(super) fn bytes(&self) -> usize {
        let edges: usize =
            self.successors.iter().map(|it| size_of_val(&**it) + size_of_val(it)).sum();
        self.cores.bytes() + size_of_val(&*self.merged) + size_of_val(&*self.found) + edges
    }
}

/// The distance of a core that cannot be reached.
pub(super) const UNREACHED: u16 = u16::MAX;

/// For each core, its distance from the nearest of `starts` along `edges`.
pub(super) fn distances<'e>(
    cores: usize,
    starts: impl IntoIterator<Item = u32>,
    edges: impl Fn(u32) -> &'e [u32],
) -> Vec<u16> {
    let (mut distances, mut queue) = (vec![UNREACHED; cores], Vec::from_iter(starts));
    queue.iter().for_each(|start| distances[*start as usize] = 0);
    let mut at = 0;
    while let Some(&core) = queue.get(at) {
        // A distance that is too small is still a lower bound.
        let distance = (distances[core as usize] + 1).min(UNREACHED - 1);
        for next in edges(core) {
            if distances[*next as usize] == UNREACHED {
                distances[*next as usize] = distance;
                queue.push(*next);
            }
        }
        at += 1;
    }
    distances
}

impl Worker<'_> {
    /// Writes the core of `row` to `core`. With symmetry, the messages in `row` are renamed along
    /// with their core.
    fn align(&mut self, row: &mut [u32], core: &mut [u32]) {
        if let (by @ 1.., Some(representatives)) =
            (self.stripper.strip(row, core), &mut self.stripper.representatives)
        {
            representatives.renamed(row, by);
        }
    }

    /// Expands the cores `due`, and checks those that are new.
    fn expand(&mut self, fixpoint: &Fixpoint<'_>, due: &[u32]) -> Chunk {
        let (Model { parts, judges, .. }, open) = (fixpoint.model, fixpoint.open);
        let columns = parts.columns();
        let rows =
            due.iter().flat_map(|core| &fixpoint.merged[*core as usize * columns..][..columns]);
        let rows: Vec<_> = rows.copied().collect();
        let (mut states, mut batch) = (vec![Expanded::new(1); due.len()], Batch::new(columns));
        self.expander.expand(&rows, &mut states, &mut batch);
        let mut has_failed = states.iter().any(|state| state.has_panicked);
        let mut judged = Vec::with_capacity(due.len());
        for ((core, row), state) in due.iter().zip(rows.chunks_exact(columns)).zip(states) {
            // A core gains steps with its messages, so they are tested at each expansion.
            if let Some((representatives, audit)) =
                self.stripper.representatives.as_mut().zip(self.audit.as_mut())
                && (!fixpoint.marks[*core as usize].is_judged || audit.has_asymmetric_step(row))
            {
                has_failed |= audit.find(*core as usize, row, representatives).is_some();
            }
            judged.push((!fixpoint.marks[*core as usize].is_judged).then(|| {
                let state = Expanded { is_quiescent: false, ..state };
                let findings = judges.judge_cached(row, state, open, open, &mut self.judged);
                has_failed |= findings.misjudged.is_some();
                let symmetry = self.stripper.representatives.as_mut();
                let weight = symmetry.map_or(1, |it| it.size(fixpoint.cores.row(*core)));
                (findings.found, weight)
            }));
        }
        // The real step may lack the message that was wrongly dropped. Its successor would then
        // have a core that merging misses.
        has_failed |=
            (0..batch.len()).any(|at| batch.row(at)[columns - 1] & ACTED_ON_OBSOLETE != 0);
        let mut cores = vec![0; batch.len() * columns];
        for (at, core) in (0..).zip(cores.chunks_exact_mut(columns)) {
            self.align(batch.row_mut::<0>(at), core);
        }
        Chunk { batch, cores, judged, has_failed }
    }
}
