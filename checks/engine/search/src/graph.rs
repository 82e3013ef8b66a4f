//! Searches a model that computes its successors itself.
//!
//! A [`Space`](crate::Space) is a cluster of replicas, whose steps the search takes from its own
//! tables. A [`Graph`] may have any other rules, as long as its states are rows of numbers. It gets
//! the same rounds, threads and set of visited states, but no symmetry, liveness or storage on
//! disk. In return it can have a boundary, and its properties may read all of a state.

use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};

use crate::found::Row;
use crate::search::round::Round;
use crate::search::worker::{Expand, RECENT, Recent};
use crate::silence::message;
use crate::store::batch::Batch;
use crate::store::bits::ones;
use crate::store::rows::{COLUMNS, digest};
use crate::store::visited::Visited;
use crate::supervisor::{Cause, SearchHandle};
use crate::threads::Threads;

/// The greatest length of a row.
pub const MOST_COLUMNS: usize = COLUMNS;

/// One thread's access to a model. All threads must give equal states the same row, and list
/// successors in the same order.
pub trait Graph: Send {
    /// Appends to `successors` the row after each step from `row`.
    fn successors(&mut self, row: &[u32], successors: &mut Vec<u32>);

    /// Those of the properties `open` that a state violates or reaches, as bits. `None` if the
    /// state is outside the boundary.
    fn judge(&mut self, row: &[u32], open: u32) -> Option<u32>;

    /// The number of states to visit after the last property is found, in case a step panics.
    fn further_states(&self) -> usize {
        0
    }
}

/// The size of a search.
#[derive(Clone, Copy, Debug, Default)]
#[non_exhaustive]
pub struct Counts {
    /// The different states within the boundary.
    pub states: usize,
    /// The steps to such states, and one for the first state.
    pub generated: usize,
    /// The number of states on the longest of all shortest paths.
    pub depth: usize,
}

/// Why a search has ended before it had decided every property.
#[derive(Clone, Debug)]
pub enum Cut {
    /// The states at the greatest depth were neither judged nor expanded.
    Depth,
    /// The handle was stopped.
    Stopped(Cause),
    /// The model has panicked with this message, at the end of this path or in a step from there.
    Panic(String, Vec<Row>),
}

/// The result of a search.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Searched {
    /// Its size.
    pub counts: Counts,
    /// The properties that were violated or reached, each with a shortest path.
    pub paths: Vec<(usize, Vec<Row>)>,
    /// Why it is incomplete, if it is.
    pub cut: Option<Cut>,
}

/// Searches breadth first from `first`, with one thread for each of `graphs`, up to paths of
/// `depth` states. It ends with the level in which the last of the properties `open` is found, or
/// after the [further states](Graph::further_states). The result does not depend on the number of
/// threads.
///
/// # Panics
/// If there is no graph, if a row has more than [`MOST_COLUMNS`] numbers, or if a property panics
/// in the first state.
pub fn search_graph<'a>(
    mut graphs: Vec<Box<dyn Graph + 'a>>,
    (first, mut open): (&[u32], u32),
    (depth, handle): (usize, &SearchHandle),
    progress: &dyn Fn(Counts),
) -> Searched {
    assert!(first.len() <= MOST_COLUMNS, "a row has {MOST_COLUMNS} numbers at most");
    let judged_at = |level: usize, open| if level < depth { open } else { 0 };
    let Some(found) = graphs[0].judge(first, judged_at(1, open)) else {
        return Searched::default();
    };
    let paths = ones(found.into()).map(|property| (property, vec![first.into()])).collect();
    let mut searched =
        Searched { counts: Counts { states: 1, generated: 1, depth: 1 }, paths, cut: None };
    open &= !found;
    let (threads, batch) = (Threads::new(graphs.len()), Batch::new(first.len()));
    let mut visited = Visited::new(first, threads.count(), false);
    let further = graphs[0].further_states();
    let mut enough = further;
    let workers = graphs.into_iter().map(|it| Worker::new(it, first.len())).collect();
    let mut round = Round { workers, threads, handle, batch };
    let mut level = 0..1;
    while (open != 0 || level.start < enough) && searched.cut.is_none() && !level.is_empty() {
        if searched.counts.depth >= depth {
            searched.cut = Some(Cut::Depth);
            break;
        }
        // The same properties are judged in the whole level, so that a panic in one does not depend
        // on the size of a round.
        let judged = judged_at(searched.counts.depth + 1, open);
        for start in level.clone().step_by(round.size()) {
            if handle.has_to_spill() {
                handle.stop(Cause::Memory);
            }
            match round.run(&mut visited, start, level.end.min(start + round.size()), judged) {
                Some(all) => all.into_iter().for_each(|it| searched.note(it, &visited, &mut open)),
                None => searched.cut = handle.cause().map(Cut::Stopped),
            }
            progress(searched.counts);
            if searched.cut.is_some() {
                break;
            }
        }
        if judged != 0 && further > 0 {
            enough = visited.len() + further;
        }
        level = level.end..visited.len();
        searched.counts.depth += usize::from(!level.is_empty());
    }
    searched.cut.take_if(|it| open == 0 && matches!(it, Cut::Stopped(_)));
    searched
}

impl Searched {
    fn note(&mut self, findings: Findings, visited: &Visited, open: &mut u32) {
        let path_to =
            |state| Vec::from_iter(visited.path_to(state).into_iter().map(|it| visited.row(it)));
        self.counts.states = visited.len();
        self.counts.generated += findings.generated;
        for (found, parent, row) in findings.found {
            for property in ones((found & *open).into()) {
                self.paths.push((property, [path_to(parent), vec![row.clone()]].concat()));
            }
            *open &= !found;
        }
        if let Some((state, message)) = findings.panic.filter(|_| self.cut.is_none()) {
            self.cut = Some(Cut::Panic(message, path_to(state)));
        }
    }
}

struct Worker<'a> {
    graph: Box<dyn Graph + 'a>,
    recent: Recent,
    row: Vec<u32>,
    successors: Vec<u32>,
    /// The successors that are not among the recent ones, with their digests.
    unknown: Vec<(usize, u64)>,
    spare: Vec<Batch>,
}

#[derive(Default)]
struct Findings {
    /// Properties as bits, with the first successor that shows them, and its parent.
    found: Vec<(u32, usize, Row)>,
    panic: Option<(usize, String)>,
    generated: usize,
}

impl<'a> Worker<'a> {
    fn new(graph: Box<dyn Graph + 'a>, columns: usize) -> Self {
        let (recent, row) = (Recent::new(columns, RECENT), vec![0; columns]);
        Self { graph, recent, row, successors: Vec::new(), unknown: Vec::new(), spare: Vec::new() }
    }
}

impl Expand for Worker<'_> {
    type Findings = Findings;

    /// A state is judged when it is first reached, so that no state outside the boundary is stored.
    fn expand(&mut self, visited: &Visited, states: Range<usize>, open: u32) -> (Batch, Findings) {
        let Self { graph, recent, row, successors, unknown, spare } = self;
        let (columns, mut findings) = (row.len(), Findings::default());
        let mut batch = spare.pop().unwrap_or_else(|| Batch::new(columns));
        let (mut state, mut noted) = (states.start, 0);
        batch.clear();
        let expand = AssertUnwindSafe(|| {
            for index in states.clone() {
                state = index;
                visited.read(state, row);
                successors.clear();
                graph.successors(row, successors);
                let rows = || successors.chunks_exact(columns);
                unknown.clear();
                unknown.extend(rows().map(digest).enumerate().filter(|(at, digest)| {
                    !recent.has(*digest, &successors[at * columns..][..columns])
                }));
                findings.generated += rows().len();
                visited.prefetch(unknown.iter().map(|(_, digest)| *digest));
                for &(at, digest) in unknown.iter() {
                    let next = &successors[at * columns..][..columns];
                    if visited.find_by(digest, next).is_none() {
                        let Some(found) = graph.judge(next, open) else {
                            findings.generated -= 1;
                            continue;
                        };
                        findings
                            .found
                            .extend((found & !noted != 0).then(|| (found, state, next.into())));
                        noted |= found;
                        batch.push(next, digest);
                    }
                    recent.note::<0>(digest, next);
                }
                batch.end_state();
            }
        });
        if let Err(payload) = catch_unwind(expand) {
            findings.panic = Some((state, message(&*payload)));
            (state..states.end).for_each(|_| batch.end_state());
        }
        (batch, findings)
    }

    fn recycle(&mut self, batch: Batch) {
        self.spare.push(batch);
    }
}
