//! Turns a path through a cluster's states into a trace that can be reported.

use holdfast_cluster::{Judge, Story, Violation, finish, narrate, violation, wrongly_obsolete};
use holdfast_search::found::Then;

use crate::action::{next_state, possible};
use crate::model::{Action, Cluster, Property, State};

/// A path through a cluster with its description.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Trace {
    /// The path as the Explorer's indices: the initial state, and then one action for each step.
    pub path: Vec<usize>,
    /// The description of each step, for reports.
    pub story: Story,
    /// What happens after the last step. This matters for liveness violations.
    pub then: Then,
    /// The description of the violation. `None` if the trace leads to a witness.
    pub violation: Option<Violation>,
}

impl Trace {
    /// The number of steps that the search has taken, without a cycle or a fault-free period at the
    /// end.
    #[must_use]
    pub const fn steps(&self) -> usize {
        match self.story.fault_free_period() {
            Some(steps) => steps,
            None => self.length(),
        }
    }

    /// The number of steps that a reader follows up to the failure. A fault-free period counts.
    #[must_use]
    pub const fn length(&self) -> usize {
        self.story.moments.len() - self.story.cycle
    }

    /// The closing words of a liveness violation that has no cycle. A cycle is described in the
    /// story instead.
    #[must_use]
    pub const fn ending(&self) -> Option<&'static str> {
        match self.then {
            Then::Found | Then::Again(_) => None,
            Then::Nothing => Some("and then nothing more happens"),
            Then::NoWay => Some("and from there nothing that is due leads to a good moment"),
        }
    }
}

/// States with the actions between them. The last has none.
pub(crate) type Path = Vec<(State, Option<Action>)>;

/// The path with its last state replaced by a panic.
pub(crate) fn ending_in_panic(mut path: Path, message: &str) -> Path {
    if let Some((state, _)) = path.last_mut() {
        state.panicked = Some(message.into());
    }
    path
}

/// Retraces a path of indices. `None` if the cluster has no such path, or it does not end with the
/// violation or witness of `property`.
pub(crate) fn retraced(cluster: &Cluster, path: &[usize], property: usize) -> Option<Trace> {
    let steps = follow(cluster, path)?;
    let last = &steps.last()?.0;
    let is_good = |state: &State| cluster.judge(property, state);
    let what = &cluster.properties[property];
    let then = match what.judge {
        Judge::Guarantee(_) | Judge::Invariant(_) | Judge::Transition(_) | Judge::Witness(_) => {
            // No state shows a message that was dropped earlier.
            let misses_a_message = what.name == Property::OBSOLETE_MESSAGES_ARE_IGNORED.name
                && wrongly_obsolete(cluster, &steps).is_some();
            (misses_a_message || is_good(last) == what.is_witness()).then_some(Then::Found)
        }
        Judge::Recoverable(_) => (!is_good(last)).then_some(Then::NoWay),
        Judge::Eventually(_) => match steps.iter().position(|(state, _)| state == last) {
            Some(start) if start + 1 < steps.len() => {
                let cycle = &steps[start..steps.len() - 1];
                let is_bad = cycle.iter().any(|(state, _)| !is_good(state));
                (is_bad && is_fair(cluster, cycle)).then_some(Then::Again(cycle.len()))
            }
            _ => (cluster.is_quiescent(last) && !is_good(last)).then_some(Then::Nothing),
        },
    };
    Some(describe_path(cluster, &steps, then?, Some(property)))
}

/// Whether a cycle is weakly fair: it only takes steps that are due, and postpones none that is
/// always possible.
fn is_fair(cluster: &Cluster, cycle: &[(State, Option<Action>)]) -> bool {
    let due = |state: &State| {
        let mut actions = possible(cluster, state);
        actions.retain(|action| {
            cluster.is_due(state, action) && cluster.next_state(state, action).is_some()
        });
        actions
    };
    let mut neglected = cycle.first().map_or_else(Vec::new, |(state, _)| due(state));
    for (state, taken) in cycle {
        let possible = due(state);
        if !taken.as_ref().is_some_and(|taken| possible.contains(taken)) {
            return false;
        }
        neglected.retain(|action| possible.contains(action) && Some(action) != taken.as_ref());
    }
    neglected.is_empty()
}

pub(crate) fn follow(cluster: &Cluster, path: &[usize]) -> Option<Path> {
    // A cluster has one initial state.
    let [0, steps @ ..] = path else { return None };
    let mut state = cluster.initial_state();
    let mut followed = Vec::new();
    for index in steps {
        let action = possible(cluster, &state).into_iter().nth(*index)?;
        let next = next_state(cluster, &state, &action)?;
        followed.push((state, Some(action)));
        state = next;
    }
    followed.push((state, None));
    Some(followed)
}

/// The path that takes `actions` from the first state. `None` if one of them changes nothing.
pub(crate) fn path_of(cluster: &Cluster, actions: Vec<Action>) -> Option<Path> {
    let (mut path, mut state) = (Path::new(), cluster.initial_state());
    for action in actions {
        let after = next_state(cluster, &state, &action)?;
        path.push((std::mem::replace(&mut state, after), Some(action)));
    }
    path.push((state, None));
    Some(path)
}

/// Describes a path to a finding about `property` as text and as indices.
///
/// # Panics
/// If the cluster has no such path. A finding without a trace would read as "holds".
pub(crate) fn describe_path(
    cluster: &Cluster,
    steps: &Path,
    then: Then,
    property: Option<usize>,
) -> Trace {
    const DIFFERS: &str =
        "the protocol is not deterministic: it does not repeat the steps to a finding";
    // A property that panics in the first state leaves its message there.
    let unmarked = |state: &State| State { panicked: None, ..state.clone() };
    let first = steps.first().map(|(first, _)| unmarked(first));
    assert!(first == Some(unmarked(&cluster.initial_state())), "{DIFFERS}");
    let mut path = vec![0];
    for (state, action) in steps {
        let Some(action) = action else { break };
        path.push(
            possible(cluster, state).iter().position(|other| other == action).expect(DIFFERS),
        );
    }
    let cycle = match then {
        Then::Again(steps) => steps,
        Then::Found | Then::Nothing | Then::NoWay => 0,
    };
    let violated = property.map(|property| &cluster.properties[property]);
    let violation = violated.and_then(|property| violation(cluster, property, steps));
    let mut story = Story { cycle, ..narrate(cluster, steps) };
    if violated.is_some_and(|it| it.name == Property::OBSOLETE_MESSAGES_ARE_IGNORED.name) {
        // No path has this step, since the message was dropped.
        story.moments.extend(wrongly_obsolete(cluster, steps));
    }
    if let (Some(property), Some((end, _))) = (violated, steps.last()) {
        finish(&mut story, cluster, property, end);
    }
    Trace { path, story, then, violation }
}
