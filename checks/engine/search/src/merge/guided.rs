//! Confirms a result of the merged search, which over-approximates by treating all states with the
//! same *core* (the state without its messages in flight) as one. An A* search over the exact,
//! unmerged states finds the shortest path to the core in question.
//!
//! The A* heuristic is the distance from a state's core to the nearest goal in the graph of cores.
//! Every step between exact states either is an edge of that graph or stays within one core, so
//! this distance is a lower bound on the remaining steps. A state whose core cannot reach a goal is
//! skipped.

use super::cores::{Numbered, Stripper};
use super::fixpoint::{Fixpoint, UNREACHED, distances};
use crate::found::Row;
use crate::step::expand::Expander;
use crate::store::batch::{Batch, Expanded};
use crate::supervisor::SearchHandle;

/// The result of looking for a real path.
pub(super) enum Reach {
    /// The states of a shortest path.
    Path(Vec<Row>),
    /// No real state has a core that is a goal.
    Unreachable,
    /// The budget ran out, or the handle was stopped.
    Unknown,
}

pub(super) struct Guided<'f, 'a> {
    fixpoint: &'f Fixpoint<'a>,
    /// For each core, the cores with a step to it.
    predecessors: Vec<Vec<u32>>,
    expander: Expander<'a>,
    stripper: Stripper<'a>,
}

/// The shortest known way to an exact state.
#[derive(Clone, Copy)]
struct Way {
    parent: u32,
    steps: usize,
    /// The lower bound on the steps from here to a goal.
    left: usize,
}

/// The exact states that one search has reached.
struct Frontier {
    states: Numbered,
    ways: Vec<Way>,
    /// The states to expand, by the lower bound on the length of a path through them.
    buckets: Vec<Vec<u32>>,
}

impl<'f, 'a> Guided<'f, 'a> {
    pub(super) fn new(fixpoint: &'f Fixpoint<'a>) -> Self {
        let (model, mut predecessors) = (fixpoint.model, vec![Vec::new(); fixpoint.cores.len()]);
        for (core, successors) in (0..).zip(&fixpoint.successors) {
            successors.iter().for_each(|next| predecessors[*next as usize].push(core));
        }
        let expander = Expander::new(model.parts, model.judges);
        Self { fixpoint, predecessors, expander, stripper: Stripper::new(model) }
    }

    /// Looks for a state that violates or reaches `property`, among at most `most` states.
    pub(super) fn nearest(&mut self, property: usize, most: usize, handle: &SearchHandle) -> Reach {
        let Self { fixpoint, predecessors, expander, stripper } = self;
        let goals = (0..).zip(&fixpoint.found).filter(|(_, found)| *found >> property & 1 == 1);
        let left =
            distances(predecessors.len(), goals.map(|it| it.0), |it| &predecessors[it as usize]);
        let first = fixpoint.model.parts.space.initial();
        let (mut core, mut batch) = (first.clone(), Batch::new(first.len()));
        let mut frontier =
            Frontier { states: Numbered::new(first.len()), ways: Vec::new(), buckets: Vec::new() };
        frontier.reach(&first, Way { parent: 0, steps: 0, left: left[0].into() });
        let mut bound = 0;
        while let Some(bucket) = frontier.buckets.get_mut(bound) {
            // The state that was added last is the deepest, so the search dives towards a goal.
            let Some(state) = bucket.pop() else {
                bound += 1;
                continue;
            };
            let way = frontier.ways[state as usize];
            if way.steps + way.left < bound {
                // A shorter way to this state was found after this entry was queued.
                continue;
            } else if way.left == 0 {
                return Reach::Path(frontier.path_to(state));
            } else if frontier.states.len() > most || handle.is_stopped() {
                return Reach::Unknown;
            }
            expander.expand(frontier.states.row(state), &mut [Expanded::new(1)], &mut batch);
            for at in 0..batch.len() as u32 {
                let row = batch.row_mut::<0>(at);
                stripper.strip(row, &mut core);
                let core = fixpoint
                    .cores
                    .find(&core)
                    .expect("merging reaches the core of every real state");
                if left[core as usize] != UNREACHED {
                    stripper.representatives.iter_mut().for_each(|it| _ = it.represent(row));
                    frontier.reach(
                        row,
                        Way {
                            parent: state,
                            steps: way.steps + 1,
                            left: left[core as usize].into(),
                        },
                    );
                }
            }
        }
        Reach::Unreachable
    }
}

impl Frontier {
    /// Queues `row`, unless a way to it is known that is at least as short.
    fn reach(&mut self, row: &[u32], way: Way) {
        let state = match self.states.find(row) {
            Some(known) if self.ways[known as usize].steps <= way.steps => return,
            Some(known) => known,
            None => {
                self.ways.push(way);
                self.states.add(row)
            }
        };
        self.ways[state as usize] = way;
        let bound = way.steps + way.left;
        if self.buckets.len() <= bound {
            self.buckets.resize_with(bound + 1, Vec::new);
        }
        self.buckets[bound].push(state);
    }

    fn path_to(&self, state: u32) -> Vec<Row> {
        let back = std::iter::successors(Some(state), |it| {
            (*it != 0).then(|| self.ways[*it as usize].parent)
        });
        let mut rows: Vec<Row> = back.map(|state| self.states.row(state).into()).collect();
        rows.reverse();
        rows
    }
}
