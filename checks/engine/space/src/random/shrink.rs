//! Shrinks a failed run to a small scenario with a short trace, by delta debugging (Zeller and Hildebrandt, 2002).
//!
//! Removing one request changes the ids and log positions in all later messages. So a step whose message no longer exists takes a
//! message of the same kind on the same link instead.

use std::collections::BTreeSet;

use holdfast_cluster::{
    Address, At, Client, Environment, FaultBudget, Judge, Kind, Shared, Step, preparation,
};
use holdfast_contract::vocabulary::ClientId;
use holdfast_search::found::Then;

use super::{Failure, is_violated};
use crate::action::{envelope, next_state, possible, price_of};
use crate::model::{Action, Cluster, Envelope, Property, State};
use crate::shrunk::used;
use crate::trace::{Path, Trace, describe_path};

/// The cost of one check of the property, in steps of the budget.
const CHECK: usize = 20;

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

/// A step. For a new request, it also says which step of the client's script to take, so that requests can be left out.
#[derive(Clone)]
struct Move(Action, Option<usize>);

/// Moves, and the states before and after each.
struct Replay {
    moves: Vec<Move>,
    states: Vec<State>,
}

struct Shrinker {
    /// The cluster without properties, whose steps are cheap.
    unchecked: Cluster,
    /// The cluster with only the violated property, or with all for a panic.
    checked: Cluster,
    is_panic: bool,
    can_skip: bool,
    budget: usize,
}

/// Shrinks the `actions` that lead to `failure`, in about `budget` steps. `None` if they do not fail again.
pub(super) fn shrink(
    cluster: &Cluster,
    actions: &[Action],
    failure: Failure,
    budget: usize,
) -> Option<Counterexample> {
    let property = cluster.properties.iter().position(|it| Some(it.name) == failure.property);
    let mut shrinker = Shrinker { budget, ..Shrinker::of(cluster, property) };
    let moves: Vec<_> = actions.iter().map(|it| Move(it.clone(), None)).collect();
    let mut best = shrinker.replay(cluster.initial_state(), &moves);
    shrinker.cut_end(&mut best);
    shrinker.remove_clutter(&mut best);
    loop {
        let before = best.moves.len();
        shrinker.cut_end(&mut best);
        shrinker.remove_participants(&mut best);
        shrinker.remove_requests(&mut best);
        shrinker.remove_ranges(&mut best);
        if best.moves.len() == before {
            break;
        }
    }
    // A smaller budget can change what is possible. For example, disks are synced at once after the last power failure.
    let most = cluster.environment.faults.at_most(FaultBudget::UNLIMITED - 1);
    let prices = best.moves.iter().map(|it| price_of(cluster, &it.0));
    let left =
        prices.fold(most, |left, price| if left.covers(price) { left.less(price) } else { left });
    let least = used(Environment { faults: most, ..cluster.environment }, left);
    let (clients, shortest) = scripts(cluster.clients, &best.moves);
    let candidates = [
        (least, clients, &shortest),
        (cluster.environment, clients, &shortest),
        (cluster.environment, cluster.clients, &moves),
    ];
    candidates.into_iter().find_map(|(environment, clients, moves)| {
        let trace = trace(&Cluster { environment, clients, ..cluster.clone() }, moves, property)?;
        Some(Counterexample { environment, clients, property, trace })
    })
}

/// Whether requests can be left out, because none depends on an answer or on another client.
fn can_skip(clients: &[Client]) -> bool {
    clients.iter().flat_map(|it| it.script).all(|it| matches!(it, Step::Ask(..)))
}

/// The scripts with only the requests of `moves`, and the same moves for these scripts.
fn scripts(clients: &'static [Client], moves: &[Move]) -> (&'static [Client], Vec<Move>) {
    let plain = moves.iter().map(|it| Move(it.0.clone(), None)).collect();
    if !can_skip(clients) {
        return (clients, plain);
    }
    let mut scripts = vec![Vec::new(); clients.len()];
    if !preparation(clients).is_empty() {
        scripts[0].push(clients[0].script[0]);
    }
    for Move(action, step) in moves {
        if let (Action::Ask { client, at }, Some(step)) = (action, step)
            && let Step::Ask(ask, _) = clients[client.0 as usize].script[*step]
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
    (Vec::leak(clients.collect()), plain)
}

/// The trace of `moves`, if they fail in `cluster`.
fn trace(cluster: &Cluster, moves: &[Move], property: Option<usize>) -> Option<Trace> {
    let mut shrinker = Shrinker { unchecked: cluster.clone(), ..Shrinker::of(cluster, property) };
    let replay = shrinker.replay(cluster.initial_state(), moves);
    shrinker.fails(&replay, replay.moves.len()).then_some(())?;
    let actions = replay.moves.into_iter().map(|it| Some(it.0)).chain([None]);
    let path: Path = replay.states.into_iter().zip(actions).collect();
    let mut trace = describe_path(cluster, &path, Then::Found, property)?;
    if let Some(first) = cluster.first_wrong(&path) {
        trace.story.moments[first.number - 1].headline += " (the first wrong step)";
    }
    Some(trace)
}

impl Shrinker {
    fn of(cluster: &Cluster, property: Option<usize>) -> Self {
        let with = |properties| Cluster { properties, ..cluster.clone() };
        let checked =
            property.map_or_else(|| cluster.clone(), |it| with(vec![cluster.properties[it]]));
        Self {
            unchecked: with(Vec::new()),
            checked,
            is_panic: property.is_none(),
            can_skip: can_skip(cluster.clients),
            budget: 0,
        }
    }

    /// Takes those of `moves` that are possible.
    fn replay(&mut self, mut state: State, moves: &[Move]) -> Replay {
        self.budget = self.budget.saturating_sub(moves.len());
        let mut replay = Replay { moves: Vec::new(), states: Vec::new() };
        for Move(wanted, step) in moves {
            let mut step = *step;
            if let Action::Ask { client, .. } = wanted
                && self.can_skip
                && let client = &mut state.clients[client.0 as usize]
                && client.waiting.is_none()
            {
                client.next = *step.get_or_insert(client.next);
            }
            while let Some((action, is_wanted)) = self.towards(&state, wanted)
                && let Some(next) = next_state(&self.unchecked, &state, &action)
            {
                replay.states.push(std::mem::replace(&mut state, next));
                replay.moves.push(Move(action, step));
                if is_wanted {
                    break;
                }
            }
        }
        replay.states.push(state);
        replay
    }

    /// The next action towards `wanted`, and whether it completes that step. An ordered link may first have to deliver an earlier message.
    fn towards(&self, state: &State, wanted: &Action) -> Option<(Action, bool)> {
        let possible = possible(&self.unchecked, state);
        if possible.contains(wanted) {
            return Some((wanted.clone(), true));
        }
        let original = envelope(wanted)?;
        let kind = |it: &Shared<Envelope>| Kind::of(&Action::Deliver(it.clone()));
        let on_link =
            || state.network.iter().filter(|it| (it.from, it.to) == (original.from, original.to));
        let similar = on_link()
            .find(|it| *it == original)
            .or_else(|| on_link().find(|it| kind(it) == kind(original)))?;
        let action = if matches!(wanted, Action::Lose(_)) { Action::Lose } else { Action::Deliver };
        [(action(similar.clone()), true), (action(on_link().next()?.clone()), false)]
            .into_iter()
            .find(|(it, _)| possible.contains(it))
    }

    /// Whether the first `steps` moves end in the failure.
    fn fails(&mut self, Replay { moves, states }: &Replay, steps: usize) -> bool {
        self.budget = self.budget.saturating_sub(CHECK);
        let is_of_steps =
            |it: &Property| it.is_refinement() || matches!(it.judge, Judge::Transition(_));
        let end = match steps.checked_sub(1) {
            _ if !self.checked.properties.iter().any(is_of_steps) => Some(states[steps].clone()),
            Some(last) => next_state(&self.checked, &states[last], &moves[last].0),
            None => Some(self.checked.initial_state()),
        };
        end.is_some_and(|end| {
            end.panicked.is_some() == self.is_panic
                && (self.is_panic || is_violated(&self.checked, 0, &end))
        })
    }

    /// Bisects for the step in which the failure begins.
    fn cut_end(&mut self, best: &mut Replay) {
        let (mut least, mut failing) = (0, best.moves.len());
        while least < failing {
            let middle = least.midpoint(failing);
            if self.fails(best, middle) { failing = middle } else { least = middle + 1 }
        }
        best.moves.truncate(failing);
        best.states.truncate(failing + 1);
    }

    /// Removes the moves for which `is_removed` holds, if the failure stays.
    fn remove(&mut self, best: &mut Replay, is_removed: &dyn Fn(usize, &Action) -> bool) {
        let moves = || best.moves.iter().enumerate();
        let Some(first) =
            moves().position(|(at, it)| is_removed(at, &it.0)).filter(|_| self.budget > 0)
        else {
            return;
        };
        // The move before is taken again, in case that it becomes the last one.
        let first = first.saturating_sub(1);
        let kept: Vec<_> = moves()
            .skip(first)
            .filter(|(at, it)| !is_removed(*at, &it.0))
            .map(|(_, it)| it.clone())
            .collect();
        if self.checked.protocol.is_black_box() {
            // A black box cannot be copied, so it repeats the earlier steps.
            self.budget = self.budget.saturating_sub(first / 2);
        }
        let rest = self.replay(best.states[first].clone(), &kept);
        if first + rest.moves.len() < best.moves.len() && self.fails(&rest, rest.moves.len()) {
            best.moves.splice(first.., rest.moves);
            best.states.splice(first.., rest.states);
        }
    }

    /// Removes many steps in few attempts, because each attempt is costly while the run is long.
    fn remove_clutter(&mut self, best: &mut Replay) {
        self.remove(best, &|_, it| matches!(it, Action::Tick { .. }));
        self.remove(best, &|_, it| matches!(it, Action::Lose(_)));
        for parts in [2, 4, 8, 16] {
            let size = best.moves.len().div_ceil(parts);
            for part in (0..parts).rev() {
                self.remove(best, &|at, _| at / size == part);
            }
        }
    }

    /// Tries to do without each client, each replica, and each kind of step.
    fn remove_participants(&mut self, best: &mut Replay) {
        let clients =
            (0..self.checked.clients.len() as u64).map(|it| Address::Client(ClientId(it)));
        for address in clients.chain(self.checked.replicas().map(Address::Replica)) {
            self.remove(best, &|_, it| it.place() == Some(address));
        }
        for kind in BTreeSet::from_iter(best.moves.iter().map(|it| Kind::of(&it.0))) {
            self.remove(best, &|_, it| Kind::of(it) == kind);
        }
    }

    /// Tries to do without each request. The steps that it has caused are then no longer possible.
    fn remove_requests(&mut self, best: &mut Replay) {
        for index in (0..best.moves.len()).rev() {
            self.remove(best, &|at, it| at == index && matches!(it, Action::Ask { .. }));
        }
    }

    fn remove_ranges(&mut self, best: &mut Replay) {
        let mut size = best.moves.len();
        while size > 1 {
            size = size * 2 / 3;
            for start in (0..best.moves.len()).step_by(size.div_ceil(3)).rev() {
                self.remove(best, &|at, _| (start..start + size).contains(&at));
            }
        }
    }
}
