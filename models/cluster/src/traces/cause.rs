//! Finds out why a run is stuck, to explain a violation of liveness.
//!
//! A fault, or one of the scenario's limits, is reported as the cause only if removing it lets the
//! run satisfy the liveness property.

use crate::traces::rows::called;
use crate::traces::titles::with_titles;
use crate::traces::trace::{label, moment};
use crate::{
    Action, Address, Cluster, Environment, FaultBudget, Links, LostBy, Narrate, State, View,
    possible,
};
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};

/// A run in which every due action has had so many turns does not come to rest.
const MOST_ROUNDS: usize = 16;

/// How many more events of one kind are tried, beyond the bound of a scenario.
const MOST_MORE: u8 = 2;

/// How many events of one kind a budget has left.
type Left = fn(&mut FaultBudget) -> &mut u8;

/// The bounds on what goes on without end on real nodes, each with the name of one such event.
const BOUNDS: [(&str, Left); 4] = [
    ("timeout", |budget| &mut budget.suspicions),
    ("repetition of a message", |budget| &mut budget.repeats),
    ("retry", |budget| &mut budget.retries),
    ("tick of the clocks", |budget| &mut budget.ticks),
];

/// A path after which a good state need not come.
pub(crate) struct Stuck<'a, P: Narrate> {
    pub(crate) cluster: &'a Cluster<P>,
    pub(crate) path: &'a [(State<P>, Option<Action<P>>)],
    pub(crate) property: &'a crate::Property<P>,
    pub(crate) is_good: fn(&View<'_, P>) -> bool,
    /// The number of steps before the path.
    pub(crate) first: usize,
}

impl<P: Narrate> Stuck<'_, P> {
    /// The faults and bounds without which it would go on, as clauses. None if a fair order of due
    /// steps is enough for that.
    pub(crate) fn causes(&self) -> Vec<String> {
        let Some((last, _)) = self.path.last() else { return Vec::new() };
        if self.recovers(self.cluster, last.clone()) {
            return Vec::new();
        }
        let bound = BOUNDS.into_iter().find(|(_, left)| self.needs_more(last, *left, MOST_MORE));
        let Some((event, left)) = bound else { return self.faults() };
        let spends = |at: &usize| {
            let [mut was, mut is] = [*at, at + 1].map(|at| self.path[at].0.budget);
            self.path[*at].1 != Some(Action::Stabilize) && left(&mut is) < left(&mut was)
        };
        let steps = (0..self.path.len() - 1).filter(spends);
        let steps: Vec<_> = steps.map(|at| (self.first + at + 1).to_string()).collect();
        let none = format!("the scenario allows no {event}");
        match &steps[..] {
            [] if *left(&mut { self.path[0].0.budget }) > 0 => {
                [self.faults(), vec![format!("{none} once faults have ended")]].concat()
            }
            [] => [self.faults(), vec![none]].concat(),
            // The protocol was getting over the faults.
            [one] => vec![format!("{none} after that of step {one}")],
            all => vec![format!("{none} after those of steps {}", all.join(" and "))],
        }
    }

    /// The faults on the path, and those that are there from the start, without each of which the
    /// same steps end well.
    fn faults(&self) -> Vec<String> {
        let (cluster, path) = (self.cluster, self.path);
        let name = |replica: u8| called(cluster, Address::Replica(ReplicaId(replica)));
        let Environment { down, cut, .. } = cluster.environment;
        let helps = |environment| self.ends_well(&Cluster { environment, ..cluster.clone() }, None);
        let helps_up = |down| helps(Environment { down, ..cluster.environment });
        let mut needed: ReplicaSet = down.iter().filter(|id| helps_up(down.without(*id))).collect();
        if needed == ReplicaSet::EMPTY && down != needed && helps_up(ReplicaSet::EMPTY) {
            // Several have to return.
            needed = down;
        }
        let down = needed.iter().map(|id| format!("{} is down from the start", name(id.0)));
        // A connection needs several links, so they are one cause: the partition.
        let links =
            cut.pairs().iter().map(|(from, to)| format!("{} to {}", name(*from), name(*to)));
        let cut = (cut != Links::NONE
            && helps(Environment { cut: Links::NONE, ..cluster.environment }))
        .then(|| format!("the network is split ({})", links.collect::<Vec<_>>().join(", ")));
        let faults = path.windows(2).enumerate().filter_map(|(at, pair)| {
            let action = pair[0].1.as_ref().filter(|action| !cluster.is_due(&pair[0].0, action))?;
            self.ends_well(cluster, Some(at)).then_some(())?;
            let told = match action {
                Action::Lose(lost) if pair[0].0.lost_by(lost) == LostBy::Network => {
                    format!("the network loses \"{}\"", label::<P>(lost))
                }
                _ => uncapitalised(&moment(cluster, &pair[0].0, action, &pair[1].0).headline),
            };
            Some(format!("{} in step {}", with_titles(cluster, &told), self.first + at + 1))
        });
        down.chain(cut).chain(faults).collect()
    }

    /// Whether the steps that are possible in `cluster`, but for the one at `skipped`, lead to a
    /// state that recovers.
    fn ends_well(&self, cluster: &Cluster<P>, skipped: Option<usize>) -> bool {
        let steps = self.path.iter().enumerate().filter(|(at, _)| Some(*at) != skipped);
        let actions = steps.filter_map(|(_, (_, action))| action.as_ref());
        let step = |state, action| taken(cluster, &state, action).unwrap_or(state);
        self.recovers(cluster, actions.fold(cluster.initial_state(), step))
    }

    /// Whether `state` recovers after up to `most` more events of a kind whose budget is spent.
    fn needs_more(&self, state: &State<P>, left: Left, most: u8) -> bool {
        let (cluster, mut richer) = (self.cluster, state.clone());
        if most == 0 || std::mem::replace(left(&mut richer.budget), 1) > 0 {
            return false;
        }
        let known = possible(cluster, state);
        let new = possible(cluster, &richer).into_iter().filter(|it| !known.contains(it));
        new.filter_map(|action| cluster.next_state(&richer, &action)).any(|next| {
            let rest = at_rest(cluster, next);
            self.is_well(cluster, &rest) || self.needs_more(&rest, left, most - 1)
        })
    }

    fn recovers(&self, cluster: &Cluster<P>, state: State<P>) -> bool {
        self.is_well(cluster, &at_rest(cluster, state))
    }

    fn is_well(&self, cluster: &Cluster<P>, state: &State<P>) -> bool {
        state.panicked.is_none()
            && (self.is_good)(&View::new(cluster, state).for_judge(self.property))
    }
}

/// The end of a fair run without faults, in which the due actions take turns.
fn at_rest<P: Narrate>(cluster: &Cluster<P>, mut state: State<P>) -> State<P> {
    for _ in 0..MOST_ROUNDS {
        let before = state.clone();
        for action in possible(cluster, &before).iter().filter(|it| cluster.is_due(&before, it)) {
            state = taken(cluster, &state, action).unwrap_or(state);
        }
        if state == before {
            break;
        }
    }
    state
}

fn taken<P: Narrate>(
    cluster: &Cluster<P>,
    state: &State<P>,
    action: &Action<P>,
) -> Option<State<P>> {
    possible(cluster, state).contains(action).then(|| cluster.next_state(state, action))?
}

fn uncapitalised(sentence: &str) -> String {
    let mut letters = sentence.chars();
    letters.next().into_iter().flat_map(char::to_lowercase).chain(letters).collect()
}
