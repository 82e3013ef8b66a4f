//! Evaluates the *conditions* of a model, which are its properties and its boundary.
//!
//! Each condition has a bit. It is set if a state violates an `always` property, satisfies a
//! `sometimes` property, or lies outside the boundary. A condition with a hint is evaluated once
//! for each value of the part that it reads.

use std::panic::{AssertUnwindSafe, catch_unwind};

use holdfast_search::graph::Graph;
use holdfast_search::ones;
use stateright::Expectation;
use stateright::actor::{ActorModel, ActorModelState, Network};

use crate::parts::{Memo, PartId, Parts};
use crate::shown::Shown;
use crate::steps::Stepper;
use crate::{MOST_ACTORS, Reads, SharedActor, SharedHistory};

/// Hints are tested on a thread's first states, at an interval after those, and wherever a handler
/// has just run for the first time.
const TESTED_FIRST: usize = 50_000;
const TEST_INTERVAL: usize = 100;

/// The interval at which a test also varies the parts that a hint excludes.
const VARIED_INTERVAL: usize = 10 * TEST_INTERVAL;

/// Stateright goes on for up to 1,500 states on each thread after its last discovery, and so may
/// still reach a failing assertion in a handler.
const FURTHER_STATES: usize = 25_000;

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
    earlier: ActorModelState<A, H>,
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
            earlier: first.clone(),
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

    /// Panics unless the `recalled` findings of `conditions` are those of `row` itself, and stay
    /// the same when the other parts vary.
    fn test_hints(&mut self, row: &[PartId], conditions: u32, recalled: u32) {
        let (model, state) = (self.parts.model, self.shown.state(row));
        let mut wrong = findings(model, state, conditions) ^ recalled;
        if self.judged % VARIED_INTERVAL == 1 {
            for index in ones(conditions.into()) {
                let mut varied = variants(state, &self.earlier, self.hints[index]).into_iter();
                // A condition that reads a missing part may panic.
                let agrees =
                    || varied.all(|it| findings(model, &it, 1 << index) == recalled & 1 << index);
                wrong |=
                    u32::from(!catch_unwind(AssertUnwindSafe(agrees)).unwrap_or(false)) << index;
            }
        } else if self.judged.is_power_of_two() {
            self.earlier = state.clone();
        }
        if let Some(index) = ones(wrong.into()).next() {
            panic!(
                "the hint Reads::{:?} for \"{}\" is wrong: it has different results in two states that agree in that part",
                self.hints[index],
                condition_name(model, index)
            );
        }
    }
}

/// Two states that agree with `state` in the part that a hint `reads`. The other parts are those of
/// an `earlier` state in one, and empty in the other, as far as their types allow.
fn variants<A: SharedActor, H: SharedHistory>(
    state: &ActorModelState<A, H>,
    earlier: &ActorModelState<A, H>,
    reads: Reads,
) -> [ActorModelState<A, H>; 2] {
    let source = |part| if reads == part { state } else { earlier };
    let (history, network) = (source(Reads::History).history.clone(), earlier.network.clone());
    let mixed = ActorModelState { history, network, ..source(Reads::Actors).clone() };
    let mut empty = ActorModelState { network: Network::new_ordered([]), ..mixed.clone() };
    if reads != Reads::Actors {
        (
            empty.actor_states,
            empty.timers_set,
            empty.random_choices,
            empty.crashed,
            empty.actor_storages,
        ) = Default::default();
    }
    [mixed, empty]
}

pub(crate) fn condition_name<A: SharedActor, C, H: SharedHistory>(
    model: &ActorModel<A, C, H>,
    index: usize,
) -> &'static str {
    model.properties.get(index).map_or("within_boundary", |it| it.name)
}

impl<A: SharedActor, C: Sync, H: SharedHistory> Graph for Judge<'_, A, C, H> {
    fn successors(&mut self, row: &[u32], successors: &mut Vec<u32>) {
        self.stepper.successors(row, successors);
    }

    /// If an `always` property was found, the model has failed anyway.
    fn further_states(&self) -> usize {
        let all = &self.parts.model.properties;
        let may_pass =
            !all.is_empty() && all.iter().all(|it| it.expectation == Expectation::Sometimes);
        if may_pass { FURTHER_STATES } else { 0 }
    }

    fn judge(&mut self, row: &[u32], open: u32) -> Option<u32> {
        let (model, hinted) = (self.parts.model, self.of_history | self.of_actors);
        self.judged += 1;
        let is_sampled = self.stepper.is_novel
            || self.judged <= TESTED_FIRST
            || self.judged % TEST_INTERVAL == 1;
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
