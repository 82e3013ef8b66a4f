//! Evaluates the *conditions* of a model, which are its properties and its boundary.
//!
//! Each condition has a bit. It is set if a state violates an `always` property, satisfies a
//! `sometimes` property, or lies outside the boundary. A condition with a hint is evaluated once
//! for each value of the part that it reads.

use holdfast_search::graph::Graph;
use holdfast_search::ones;
use stateright::Expectation;
use stateright::actor::{ActorModel, ActorModelState};

use crate::parts::{Memo, PartId, Parts};
use crate::shown::Shown;
use crate::steps::Stepper;
use crate::{MOST_ACTORS, Reads, SharedActor, SharedHistory};

/// Hints are tested on a thread's first states, at an interval after those, and wherever a handler
/// has just run for the first time.
const TESTED_FIRST: usize = 5_000;
const TEST_INTERVAL: usize = 100;

/// The number of combinations of local states whose findings a thread keeps.
const KEPT_COMBINATIONS: usize = 1 << 15;

/// One thread's view of a model as a graph.
pub(crate) struct Judge<'a, A: SharedActor, C, H: SharedHistory> {
    parts: &'a Parts<'a, A, C, H>,
    hints: &'a [Reads],
    stepper: Stepper<'a, A, C, H>,
    shown: Shown<'a, A, C, H>,
    /// The conditions that read only the history or nothing, and those that read only the actors.
    of_history: u32,
    of_actors: u32,
    combinations: Combinations,
    judged: usize,
}

impl<'a, A: SharedActor, C, H: SharedHistory> Judge<'a, A, C, H> {
    pub(crate) fn new(
        parts: &'a Parts<'a, A, C, H>,
        hints: &'a [Reads],
        first: ActorModelState<A, H>,
    ) -> Self {
        let reading =
            |part| hints.iter().rev().fold(0, |bits, it| bits << 1 | u32::from(*it == part));
        Self {
            parts,
            hints,
            stepper: Stepper::new(parts),
            shown: Shown::new(parts, first),
            of_history: reading(Reads::History) | reading(Reads::Nothing),
            of_actors: reading(Reads::Actors),
            combinations: Combinations::default(),
            judged: 0,
        }
    }

    /// The findings of `conditions`, which all have hints.
    fn recall(&mut self, row: &[PartId], conditions: u32) -> u32 {
        let Self { parts, shown, combinations, .. } = self;
        let mut recall = |memo: &Memo, conditions| {
            memo.get_or(conditions, |unknown| findings(parts.model, shown.state(row), unknown))
        };
        let history = parts.histories.get(row[parts.history_column()]);
        let mut found = recall(&history.found, conditions & self.of_history);
        if conditions & self.of_actors != 0 {
            let mut locals = [0; MOST_ACTORS];
            let locals = &mut locals[..parts.actors()];
            for ((local, nodes), node) in locals.iter_mut().zip(&parts.nodes).zip(row) {
                *local = nodes.get(*node).local;
            }
            found |= recall(combinations.memo(locals), conditions & self.of_actors);
        }
        found
    }

    /// Panics unless the `recalled` findings of `conditions` are those of `row` itself.
    fn test_hints(&mut self, row: &[PartId], conditions: u32, recalled: u32) {
        let wrong = findings(self.parts.model, self.shown.state(row), conditions) ^ recalled;
        if wrong != 0 {
            let index = wrong.trailing_zeros() as usize;
            let name =
                self.parts.model.properties.get(index).map_or("within_boundary", |it| it.name);
            panic!(
                "the hint Reads::{:?} for \"{name}\" is wrong: it has different results in two states that agree in that part",
                self.hints[index]
            );
        }
    }
}

impl<A: SharedActor, C: Sync, H: SharedHistory> Graph for Judge<'_, A, C, H> {
    fn successors(&mut self, row: &[u32], successors: &mut Vec<u32>) {
        self.stepper.successors(row, successors);
    }

    fn judge(&mut self, row: &[u32], open: u32) -> Option<u32> {
        let (model, hinted) = (self.parts.model, self.of_history | self.of_actors);
        self.judged += 1;
        let is_sampled = self.stepper.is_novel
            || self.judged <= TESTED_FIRST
            || self.judged.is_multiple_of(TEST_INTERVAL);
        // Properties may rely on the boundary, so none sees a state outside it.
        let mut evaluate = |conditions: u32| {
            let mut found = self.recall(row, conditions & hinted);
            if is_sampled && conditions & hinted != 0 {
                self.test_hints(row, conditions & hinted, found);
            }
            if conditions & !hinted != 0 {
                found |= findings(model, self.shown.state(row), conditions & !hinted);
            }
            found
        };
        (evaluate(1 << model.properties.len()) == 0).then(|| evaluate(open))
    }
}

/// A direct-mapped cache of the findings for combinations of local states.
#[derive(Default)]
struct Combinations {
    locals: Vec<PartId>,
    memos: Vec<Memo>,
}

impl Combinations {
    fn memo(&mut self, locals: &[PartId]) -> &Memo {
        self.locals.resize(KEPT_COMBINATIONS * locals.len(), 0);
        self.memos.resize_with(KEPT_COMBINATIONS, Memo::default);
        let mix = |hash: u64, id: &PartId| {
            (hash ^ u64::from(*id)).wrapping_mul(0x9e37_79b9_7f4a_7c15).rotate_left(24)
        };
        let slot = locals.iter().fold(0, mix) as usize % KEPT_COMBINATIONS;
        let kept = &mut self.locals[slot * locals.len()..][..locals.len()];
        if kept != locals {
            kept.copy_from_slice(locals);
            self.memos[slot] = Memo::default();
        }
        &self.memos[slot]
    }
}

/// Evaluates `conditions` in `state`.
pub(crate) fn findings<A: SharedActor, C, H: SharedHistory>(
    model: &ActorModel<A, C, H>,
    state: &ActorModelState<A, H>,
    conditions: u32,
) -> u32 {
    let is_found = |index: usize| match model.properties.get(index) {
        Some(it) => (it.condition)(model, state) == (it.expectation == Expectation::Sometimes),
        None => !(model.within_boundary)(&model.cfg, state),
    };
    ones(conditions.into()).filter(|index| is_found(*index)).map(|index| 1 << index).sum()
}
