//! Checks liveness properties on the strongly connected components of the *due graph*, which is the
//! graph of all steps except faults.
//!
//! A run without further faults ends up in one strongly connected component, because there are
//! finitely many components and the run never returns to one that it has left. Under weak fairness,
//! the run can stay in that component forever, unless some action is enabled in all of the
//! component's states and always leads out of it. A component in which a run can stay is called
//! *fair*, and the run can visit all of its states infinitely often.
//!
//! A property "eventually the condition holds forever" is violated exactly if a fair component
//! contains a state that violates the condition. A "recoverable" property is violated exactly if,
//! from some state, no state that satisfies its condition is reachable without further faults.

use std::collections::{HashMap, HashSet, VecDeque};
use std::iter::successors;

use super::components::Components;
use super::due::{DueStep, Graph, Observer};
use crate::found::Then;
use crate::space::{Property, PropertyKind};
use crate::supervisor::SearchHandle;

/// A violation of a liveness property.
pub(crate) struct Failure {
    /// The first state from which a run may never satisfy the property.
    pub(crate) state: u32,
    /// The continuation from there.
    pub(crate) then: Then,
    /// The steps that repeat for ever, if some do.
    pub(crate) cycle: Vec<DueStep>,
}

/// The result of checking liveness.
#[derive(Default)]
pub(crate) struct Outcome {
    /// The violated properties.
    pub(crate) failures: Vec<(usize, Failure)>,
    /// The size of the tables in bytes.
    pub(crate) bytes: usize,
}

/// Checks the liveness properties among `properties`, after a complete search. `None` if it was
/// stopped.
pub(crate) fn judge(
    properties: &[Property],
    graph: Graph,
    observer: Observer<'_>,
    handle: &SearchHandle,
) -> Option<Outcome> {
    let components = Components::find(&graph, || handle.is_stopped())?;
    let bytes = graph.bytes() + components.bytes();
    let mut judge = CycleCheck { graph, components, observer, fair: HashMap::new(), handle };
    let mut failures = Vec::new();
    for (property, what) in properties.iter().enumerate() {
        let failure = match what.kind {
            PropertyKind::Eventually => judge.for_ever_bad(property),
            PropertyKind::Recoverable => judge.beyond_recovery(property),
            PropertyKind::Invariant | PropertyKind::Transition | PropertyKind::Witness => None,
        };
        failures.extend(failure.map(|failure| (property, failure)));
    }
    // Results after a stop are not reliable.
    (!handle.is_stopped()).then_some(Outcome { failures, bytes })
}

struct CycleCheck<'a> {
    graph: Graph,
    components: Components,
    observer: Observer<'a>,
    /// For components of several states, whether a fair run can stay there.
    fair: HashMap<u32, bool>,
    /// After a stop, checks return early with wrong answers.
    handle: &'a SearchHandle,
}

impl CycleCheck<'_> {
    /// Finds the first fair component with a state that violates `property`. Components are ordered
    /// by their first states.
    fn for_ever_bad(&mut self, property: usize) -> Option<Failure> {
        let mut is_open = vec![false; self.components.len()];
        for state in self.all().filter(|state| self.graph.is_bad(*state, property)) {
            is_open[self.components.of(state) as usize] = true;
        }
        let first = self.all().find(|state| {
            let component = self.components.of(*state);
            std::mem::take(&mut is_open[component as usize]) && self.is_fair(component)
        })?;
        let cycle = self.cycle(first, property);
        let then = if cycle.is_empty() { Then::Nothing } else { Then::Again(cycle.len()) };
        Some(Failure { state: first, then, cycle })
    }

    /// Finds the first state from which no state that satisfies `property` is reachable.
    fn beyond_recovery(&self, property: usize) -> Option<Failure> {
        let mut recovers: Vec<bool> = Vec::with_capacity(self.components.len());
        for component in 0..self.components.len() as u32 {
            let leads_to_good = |state: &u32| {
                let targets = self.graph.targets(*state).iter();
                !self.graph.is_bad(*state, property)
                    || targets
                        .map(|next| self.components.of(*next))
                        .any(|next| next < component && recovers[next as usize])
            };
            let recovered = self.components.states(component).iter().any(leads_to_good);
            recovers.push(recovered);
        }
        let state = self.all().find(|state| !recovers[self.components.of(*state) as usize])?;
        Some(Failure { state, then: Then::NoWay, cycle: Vec::new() })
    }

    fn all(&self) -> impl Iterator<Item = u32> + use<> {
        0..self.graph.len() as u32
    }

    /// Whether a fair run can stay in a component. It cannot if some action is possible in all its
    /// states and always leads out.
    fn is_fair(&mut self, component: u32) -> bool {
        let Self { graph, components, observer, fair, handle } = self;
        let states = components.states(component);
        if let [alone] = states {
            // There are no steps from a state to itself, since they would change nothing.
            return graph.targets(*alone).is_empty();
        }
        *fair.entry(component).or_insert_with(|| {
            let mut neglected: Option<HashSet<u32>> = None;
            for state in states {
                if handle.is_stopped() {
                    return false;
                }
                let steps = observer.steps(*state);
                let possible: HashSet<_> = steps.iter().map(|step| step.action).collect();
                let left = neglected.get_or_insert_with(|| possible.clone());
                left.retain(|action| possible.contains(action));
                for step in steps.iter().filter(|step| components.of(step.to) == component) {
                    left.remove(&step.action);
                }
                if left.is_empty() {
                    return true;
                }
            }
            false
        })
    }

    /// A cycle from `first` through its component with a bad state. No action is possible all the
    /// way and never taken.
    fn cycle(&mut self, first: u32, property: usize) -> Vec<DueStep> {
        let mut walk = Vec::new();
        if self.components.states(self.components.of(first)).len() == 1 {
            return walk;
        }
        let mut at = first;
        let mut owed = self.possible(first);
        let mut is_bad = self.graph.is_bad(first, property);
        while (!is_bad || !owed.is_empty()) && !self.handle.is_stopped() {
            let way = self.way(at, |jury, step| {
                if is_bad {
                    owed.contains(&step.action) || !owed.is_subset(&jury.possible(step.to))
                } else {
                    jury.graph.is_bad(step.to, property)
                }
            });
            for step in &way {
                owed.remove(&step.action);
                let possible = self.possible(step.to);
                owed.retain(|action| possible.contains(action));
                at = step.to;
            }
            is_bad = true;
            walk.extend(way);
        }
        if at != first {
            walk.extend(self.way(at, |_, step| step.to == first));
        }
        walk
    }

    /// The actions that are due in `state`.
    fn possible(&mut self, state: u32) -> HashSet<u32> {
        self.observer.steps(state).iter().map(|step| step.action).collect()
    }

    /// The shortest path from `start` within its component whose last step is a goal.
    fn way(&mut self, start: u32, is_goal: impl Fn(&mut Self, DueStep) -> bool) -> Vec<DueStep> {
        let component = self.components.of(start);
        let mut reached_by: HashMap<u32, (u32, DueStep)> = HashMap::new();
        let mut open = VecDeque::from([start]);
        while let Some(state) = open.pop_front() {
            if self.handle.is_stopped() {
                return Vec::new();
            }
            for step in self.observer.steps(state) {
                if self.components.of(step.to) != component {
                    continue;
                }
                if is_goal(self, step) {
                    let back =
                        successors(Some((state, step)), |(at, _)| reached_by.get(at).copied());
                    let mut way: Vec<_> = back.map(|(_, step)| step).collect();
                    way.reverse();
                    return way;
                }
                if step.to != start && !reached_by.contains_key(&step.to) {
                    reached_by.insert(step.to, (state, step));
                    open.push_back(step.to);
                }
            }
        }
        unreachable!(
            "in a component all states lead to each other, and in a fair one to every goal"
        )
    }
}
