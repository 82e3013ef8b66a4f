//! Turns a failed run into a small scenario with a short trace.
//!
//! [`delta`] is the algorithm, which also serves the generation of test vectors. This module gives
//! it a run of the cluster model.

pub mod delta;
mod replay;

use holdfast_cluster::{At, Client, Environment, FaultBudget, Judge, Kind, Step, preparation};
use holdfast_search::found::Then;

use crate::action::{envelope, next_state, price_of};
use crate::model::{Action, Cluster, Property, State};
use crate::shrunk::used;
use crate::trace::{Path, Trace, describe_path};
use delta::Failing;
use replay::{Find, Move, Replay, can_skip};

/// The number of steps that shrinking one run may replay.
pub(crate) const BUDGET: usize = 300_000;

/// The cost of one check of the property, in steps of the budget. The steps of a black box are
/// slower.
const CHECK: usize = 20;
const CHECK_OF_A_BLACK_BOX: usize = 2;

/// In a longer run each attempt is costly, so the first ones are those that can remove many steps.
const LONG: usize = 64;

/// The requests and faults that a failure needs, and its trace in the scenario that has only those.
#[derive(Clone, Debug)]
pub struct Counterexample {
    /// The network and the faults.
    pub environment: Environment,
    /// The clients, with the requests that the failure needs.
    pub clients: &'static [Client],
    /// The index of the violated property. `None` for a panic.
    pub property: Option<usize>,
    /// The trace, in which the first wrong step is marked.
    pub trace: Trace,
}

/// The failure that a run has to end in.
#[derive(Clone, Copy)]
pub(crate) struct Goal {
    /// The index of the violated property. `None` for a panic.
    pub(crate) property: Option<usize>,
    /// Whether a state violates the property with an index.
    pub(crate) is_violated: fn(&Cluster, usize, &State) -> bool,
}

struct Shrinker {
    /// The cluster without properties, whose steps are cheap.
    unchecked: Cluster,
    /// The cluster with only the violated property, or with all for a panic.
    checked: Cluster,
    goal: Goal,
    /// Whether clients may leave out requests.
    skips: bool,
    budget: usize,
    best: Replay,
}

/// Shrinks `steps` to a trace of `cluster` that violates `property`, or else that panics. `None` if
/// the steps do not end that way.
pub(crate) fn shortened(
    cluster: &Cluster,
    steps: Vec<Action>,
    property: Option<usize>,
) -> Option<Trace> {
    let goal = Goal { property, is_violated: |cluster, at, state| !cluster.judge_end(at, state) };
    let moves = Move::all(steps);
    let shortest = Shrinker::new(cluster, goal, false).shrink(&moves, &mut { BUDGET })?;
    let path = path(cluster, &shortest, goal).or_else(|| path(cluster, &moves, goal))?;
    Some(describe_path(cluster, &path, Then::Found, property))
}

/// Shrinks `steps` and their scenario, and takes the replayed steps from `budget`. `None` if they
/// do not reach `goal`.
pub(crate) fn counterexample(
    cluster: &Cluster,
    steps: Vec<Action>,
    goal: Goal,
    budget: &mut usize,
) -> Option<Counterexample> {
    let moves = Move::all(steps);
    let best = Shrinker::new(cluster, goal, can_skip(cluster)).shrink(&moves, budget)?;
    // A smaller budget can change what is possible. For example, a disk need not sync at all
    // without power failures.
    let most = cluster.environment.faults.at_most(FaultBudget::UNLIMITED - 1);
    let prices = best.iter().map(|it| price_of(cluster, &it.action));
    let left =
        prices.fold(most, |left, price| if left.covers(price) { left.less(price) } else { left });
    let least = used(Environment { faults: most, ..cluster.environment }, left);
    let clients = if can_skip(cluster) { scripts(cluster.clients, &best) } else { cluster.clients };
    let candidates = [
        (least, clients, &best),
        (cluster.environment, clients, &best),
        (cluster.environment, cluster.clients, &moves),
    ];
    candidates.into_iter().find_map(|(environment, clients, moves)| {
        let cluster = Cluster { environment, clients, ..cluster.clone() };
        let path = path(&cluster, moves, goal)?;
        let mut trace = describe_path(&cluster, &path, Then::Found, goal.property);
        if let Some(first) = cluster.first_wrong(&path) {
            trace.story.moments[first.number - 1].headline += " (the first wrong step)";
        }
        Some(Counterexample { environment, clients, property: goal.property, trace })
    })
}

/// The scripts with only the requests of `moves`.
fn scripts(clients: &'static [Client], moves: &[Move]) -> &'static [Client] {
    let mut scripts = vec![Vec::new(); clients.len()];
    if !preparation(clients).is_empty() {
        scripts[0].push(clients[0].script[0]);
    }
    for Move { action, request, .. } in moves {
        if let (Action::Ask { client, at, .. }, Some(request)) = (action, request)
            && let Step::Ask(ask, _) = clients[client.0 as usize].script[*request]
        {
            scripts[client.0 as usize].push(Step::Ask(ask, At::Replica(at.0)));
        } else if let Action::Retry { client, at } = action
            && let Some(Step::Ask(_, first)) = scripts[client.0 as usize].last_mut()
            && *first != At::Replica(at.0)
        {
            *first = At::Any;
        }
    }
    while scripts.pop_if(|it| it.is_empty()).is_some() {}
    // Leaked: a process shrinks only a few runs.
    let clients = clients
        .iter()
        .zip(scripts)
        .map(|(client, script)| Client { script: script.leak(), ..*client });
    Vec::leak(clients.collect())
}

/// The path of `moves`, if it reaches `goal` in `cluster`.
fn path(cluster: &Cluster, moves: &[Move], goal: Goal) -> Option<Path> {
    let mut shrinker =
        Shrinker { unchecked: cluster.clone(), ..Shrinker::new(cluster, goal, false) };
    let replay = shrinker.replay(Replay::start(cluster), moves, Find::BySender);
    shrinker.fails(&replay, replay.moves.len()).then_some(())?;
    let actions = replay.moves.iter().map(|it| Some(it.action.clone())).chain([None]);
    Some((0..).zip(actions).map(|(at, action)| (replay.state(at).clone(), action)).collect())
}

impl Failing for Shrinker {
    fn steps(&self) -> usize {
        self.best.moves.len()
    }

    fn remove(&mut self, is_removed: &dyn Fn(usize) -> bool) {
        self.try_without(is_removed, Find::ByAge);
    }

    fn simplify(&mut self) {
        self.cut_end();
        if self.steps() > LONG {
            let is_frequent = |it: &Action| {
                matches!(it, Action::Tick { .. } | Action::Lose(_) | Action::Crash { .. })
            };
            self.remove_each(|it| is_frequent(&it.action).then(|| Kind::of(&it.action)));
            delta::remove_ranges(self, LONG / 8);
        }
        self.remove_each(|it| Some(Kind::of(&it.action)));
        self.remove_each(|it| it.action.place());
        self.remove_each(|it| envelope(&it.action).map(|it| (it.from, it.to)));
        // Each request, timeout and fault.
        self.remove_each(|it| it.message.is_none().then_some(it.id));
        self.gather();
    }
}

impl Shrinker {
    fn new(cluster: &Cluster, goal: Goal, skips: bool) -> Self {
        let with = |properties| Cluster { properties, ..cluster.clone() };
        let only = |at: usize| with(vec![cluster.properties[at]]);
        let (unchecked, checked) =
            (with(Vec::new()), goal.property.map_or_else(|| cluster.clone(), only));
        Self { best: Replay::start(&unchecked), unchecked, checked, goal, skips, budget: 0 }
    }

    /// The shortest moves that it finds, if `moves` fail at all.
    fn shrink(mut self, moves: &[Move], budget: &mut usize) -> Option<Vec<Move>> {
        self.budget = *budget;
        let replay = self.replay(self.best.clone(), moves, Find::BySender);
        self.fails(&replay, replay.moves.len()).then_some(())?;
        self.best = replay;
        delta::shrink(&mut self);
        *budget = self.budget;
        Some(self.best.moves)
    }

    /// Continues `replay` with those of `moves` that are possible.
    fn replay<'a>(
        &mut self,
        mut replay: Replay,
        moves: impl IntoIterator<Item = &'a Move>,
        find: Find,
    ) -> Replay {
        let before = replay.moves.len();
        moves.into_iter().for_each(|it| replay.take(&self.unchecked, it, find, self.skips));
        // A black box cannot be copied, so it repeats the earlier steps.
        let repeated = if self.checked.protocol.is_black_box() { before / 2 } else { 0 };
        self.budget = self.budget.saturating_sub(replay.moves.len() - before + repeated);
        replay
    }

    /// Whether the first `steps` steps of `replay` end in the failure.
    fn fails(&mut self, replay: &Replay, steps: usize) -> bool {
        let cost = if self.checked.protocol.is_black_box() { CHECK_OF_A_BLACK_BOX } else { CHECK };
        self.budget = self.budget.saturating_sub(cost);
        let is_of_steps =
            |it: &Property| it.is_refinement() || matches!(it.judge, Judge::Transition(_));
        let end = match steps.checked_sub(1) {
            _ if !self.checked.properties.iter().any(is_of_steps) => {
                Some(replay.state(steps).clone())
            }
            Some(last) => next_state(&self.checked, replay.state(last), &replay.moves[last].action),
            None => Some(self.checked.initial_state()),
        };
        end.is_some_and(|end| match self.goal.property {
            None => end.panicked.is_some(),
            Some(_) => end.panicked.is_none() && (self.goal.is_violated)(&self.checked, 0, &end),
        })
    }

    /// Bisects for the step in which the failure begins.
    fn cut_end(&mut self) {
        let (best, mut least, mut failing) = (self.best.clone(), 0, self.steps());
        while least < failing {
            let middle = least.midpoint(failing);
            if self.fails(&best, middle) { failing = middle } else { least = middle + 1 }
        }
        self.best = best.prefix(failing);
    }

    fn try_without(&mut self, is_removed: &dyn Fn(usize) -> bool, find: Find) {
        let Some(first) = (0..self.steps()).find(|at| is_removed(*at)).filter(|_| self.budget > 0)
        else {
            return;
        };
        let kept = (first..self.steps()).filter(|at| !is_removed(*at));
        let kept: Vec<_> = kept.map(|at| self.best.moves[at].clone()).collect();
        let replay = self.replay(self.best.prefix(first), &kept, find);
        if replay.moves.len() < self.steps() && self.fails(&replay, replay.moves.len()) {
            self.best = replay;
        }
    }

    /// For each group of steps with the same `key`, tries to do without it and its consequences.
    fn remove_each<K: Ord + Copy>(&mut self, key: impl Fn(&Move) -> Option<K>) {
        // A sorted set would take long to compile, once for each type of key.
        let mut groups = Vec::from_iter(self.best.moves.iter().filter_map(&key));
        while let Some(&group) = groups.iter().max() {
            groups.retain(|it| *it != group);
            let members = self.best.moves.iter().map(|it| key(it) == Some(group));
            let members: Vec<_> = members.collect();
            self.try_without(&|at| members[at], Find::BySender);
        }
    }

    /// Moves each delivery as close behind its causes as possible, so that the trace tells an
    /// election or a request in one piece.
    fn gather(&mut self) {
        let Some((last, earlier)) = self.best.moves.split_last() else { return };
        let mut order: Vec<Move> = Vec::new();
        for it in earlier {
            let free = order.iter().rev().take_while(|before| it.can_overtake(before)).count();
            order.insert(order.len() - free, it.clone());
        }
        order.push(last.clone());
        let replay = self.replay(self.best.prefix(0), &order, Find::BySender);
        if replay.moves.len() <= self.steps() && self.fails(&replay, replay.moves.len()) {
            self.best = replay;
        }
    }
}
