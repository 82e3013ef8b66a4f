//! Evaluates the statements of a theorem in the reachable states of small clusters, to find false
//! statements before a proof is attempted.
//!
//! The main search cannot evaluate a theorem's statements, because they are data and it takes each
//! property as a function pointer. So this module has a small search of its own, which visits up to
//! 5,000 whole states of a scenario. If that misses too many false statements, consider adapting
//! the main search.

use std::collections::{BTreeSet, HashMap, VecDeque};
use std::hash::{BuildHasher, RandomState};

use holdfast_cluster::definition::AnyDefinition;
use holdfast_cluster::erased::Erased;
use holdfast_cluster::{Action, Cluster, State, View, narrate};
use holdfast_prove::facts::{Candidates, Facts, Tried};
use holdfast_prove::theorem::Theorem;
use holdfast_search::found::Then;

use crate::explore::{AnyCluster, Trace};

/// The result of trying the statements of a theorem.
#[derive(Clone, Debug, Default)]
pub struct Trial {
    /// For each scenario: its name, the number of visited states, and whether these were all its
    /// states.
    pub explored: Vec<(&'static str, usize, bool)>,
    /// Each statement with its result, in the order of the theorem.
    pub statements: Vec<(&'static str, Fate)>,
}

/// The result of trying one statement.
#[derive(Clone, Debug)]
pub enum Fate {
    /// The statement is true in every visited state.
    True,
    /// The statement is false in a reachable state.
    Refuted {
        /// The name of the scenario.
        scenario: &'static str,
        /// The shortest trace to that state.
        trace: Box<Trace>,
        /// The values of the statement's variables for which it is false.
        broken_for: Vec<String>,
    },
    /// The statement uses these relations, which the mapping does not provide.
    Unseen(BTreeSet<&'static str>),
}

/// Evaluates the statements of `theorem` in up to `most` states of each scenario. `None` if the
/// protocol has no mapping for the theorem.
#[must_use]
pub fn tried(definition: &AnyDefinition, theorem: &Theorem, most: usize) -> Option<Trial> {
    let shown = definition.shown.iter().find(|shown| shown.theorem.name == theorem.name)?;
    let candidates = Candidates::of(theorem);
    let untried = candidates.names.iter().map(|name| (*name, Fate::True));
    let mut trial = Trial { explored: Vec::new(), statements: untried.collect() };
    for scenario in definition.scenarios().filter(|it| shown.scenarios.contains(&it.name)) {
        let search = Search::of(scenario.name, AnyCluster(Cluster::new(scenario)), most);
        search.judge(&shown.facts, &candidates, &mut trial);
    }
    Some(trial)
}

/// A state, with the index of its predecessor and the action that leads from there.
type Reached = (State<Erased>, Option<(usize, Action<Erased>)>);

/// The states of a cluster, nearest first.
struct Search {
    scenario: &'static str,
    cluster: AnyCluster,
    states: Vec<Reached>,
    is_complete: bool,
}

impl Search {
    fn of(scenario: &'static str, cluster: AnyCluster, most: usize) -> Self {
        let hasher = RandomState::new();
        let mut seen: HashMap<u64, Vec<usize>> = HashMap::new();
        let mut states: Vec<Reached> = Vec::new();
        let mut next = VecDeque::from([(cluster.0.initial_state(), None)]);
        while let Some((state, step)) = next.pop_front()
            && states.len() < most
        {
            let alike = seen.entry(hasher.hash_one(&state)).or_default();
            if alike.iter().any(|known| states[*known].0 == state) {
                continue;
            }
            alike.push(states.len());
            let from = states.len();
            next.extend(cluster.possible(&state).into_iter().filter_map(|action| {
                Some((cluster.next_state(&state, &action)?, Some((from, action))))
            }));
            states.push((state, step));
        }
        let is_complete = next.is_empty();
        Self { scenario, cluster, states, is_complete }
    }

    fn judge(
        &self,
        show: &dyn Fn(&View<'_, Erased>, &mut Facts),
        candidates: &Candidates,
        trial: &mut Trial,
    ) {
        for (at, (state, _)) in self.states.iter().enumerate() {
            let mut facts = Facts::default();
            show(&View::new(&self.cluster.0, state), &mut facts);
            for (tried, (_, fate)) in
                candidates.judge(&facts).into_iter().zip(&mut trial.statements)
            {
                match (tried, &fate) {
                    (Tried::False(broken_for), Fate::True) => {
                        let (scenario, trace) = (self.scenario, Box::new(self.trace(at)));
                        *fate = Fate::Refuted { scenario, trace, broken_for };
                    }
                    (Tried::Unseen(unseen), Fate::True) => *fate = Fate::Unseen(unseen),
                    (_, _) => {}
                }
            }
        }
        trial.explored.push((self.scenario, self.states.len(), self.is_complete));
    }

    fn trace(&self, end: usize) -> Trace {
        let mut path = vec![(self.states[end].0.clone(), None)];
        let mut at = end;
        while let Some((from, action)) = &self.states[at].1 {
            path.push((self.states[*from].0.clone(), Some(action.clone())));
            at = *from;
        }
        path.reverse();
        let story = narrate(&self.cluster.0, &path);
        Trace { path: Vec::new(), story, then: Then::Found, violation: None }
    }
}
