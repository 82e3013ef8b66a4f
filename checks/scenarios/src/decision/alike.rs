//! Finds generated scenarios that answer the same question, so that only one of them has to be
//! explored completely. For example, one scenario may include all the runs of another.

use holdfast_cluster::{Environment, NetworkKind};

use crate::ask::{Attempt, is_within};
use crate::explore::Exploration;
use crate::invariants::Invariant;
use crate::verdict::{Kind, Statement};

/// Records which generated scenarios of a question make others redundant.
#[derive(Debug, Default)]
pub(super) struct Alike {
    /// For each scenario, the scenarios that can decide it, including itself. A complete search of
    /// any one is enough.
    pub(super) deciding: Vec<Vec<usize>>,
    /// For each scenario, whether another one includes all its runs. Such a scenario serves only as
    /// a quick first search.
    pub(super) is_part: Vec<bool>,
    /// For each scenario, whether it only serves to decide its twin sooner. Twins differ in their
    /// networks, and either may have fewer states.
    pub(super) is_shortcut: Vec<bool>,
}

impl Alike {
    /// Compares the scenarios from `first` on. Those before have other configurations.
    pub(super) fn of(scenarios: &[Attempt], first: usize) -> Self {
        let others = |one: usize| {
            (first..scenarios.len()).filter(move |other| one >= first && *other != one)
        };
        let twin = |scenario: usize| {
            others(scenario).find(|other| are_twins(&scenarios[scenario], &scenarios[*other]))
        };
        let has_copies =
            |scenario: usize| scenarios[scenario].environment.network == NetworkKind::Datagram;
        // A way that is tried with copies of messages, although its counterexample has none.
        let is_shortcut = Vec::from_iter((0..scenarios.len()).map(|one| {
            let ways = &scenarios[one].ways;
            let repeats = |twin: usize| ways.iter().all(|it| scenarios[twin].ways.contains(it));
            has_copies(one) && !ways.is_empty() && twin(one).is_some_and(repeats)
        }));
        let wholes = Vec::from_iter((0..scenarios.len()).map(|one| {
            let is_whole = |it: &usize| !is_shortcut[*it] && is_decided_by(scenarios, one, *it);
            Vec::from_iter(others(one).filter(is_whole))
        }));
        // Copies add runs, so a search with them decides the one without them, but not vice versa.
        let deciding = |one: usize| {
            let these = Vec::from_iter([one].into_iter().chain(wholes[one].iter().copied()));
            let twins = these.iter().filter_map(|it| twin(*it)).filter(|it| has_copies(*it));
            let twins = twins.filter(|it| judges_all(&scenarios[*it], &scenarios[one]));
            Vec::from_iter(these.iter().copied().chain(twins))
        };
        let served = |one: usize| twin(one).filter(|_| is_shortcut[one]).unwrap_or(one);
        Self {
            deciding: (0..scenarios.len()).map(|one| deciding(served(one))).collect(),
            is_part: (0..scenarios.len()).map(|one| !wholes[served(one)].is_empty()).collect(),
            is_shortcut,
        }
    }

    /// Puts so many scenarios first, each of which decides only itself.
    pub(super) fn prepend(&mut self, count: usize) {
        self.deciding.iter_mut().flatten().for_each(|it| *it += count);
        self.deciding.splice(..0, (0..count).map(|it| vec![it]));
        self.is_part.splice(..0, vec![false; count]);
        self.is_shortcut.splice(..0, vec![false; count]);
    }

    /// Puts the scenarios of `other` last.
    pub(super) fn append(&mut self, mut other: Self) {
        other.deciding.iter_mut().flatten().for_each(|it| *it += self.deciding.len());
        self.deciding.extend(other.deciding);
        self.is_part.extend(other.is_part);
        self.is_shortcut.extend(other.is_shortcut);
    }

    /// Whether the result of `scenario` counts. Which of two twins ends first depends on the load,
    /// so a shortcut may only confirm what its twin would find.
    pub(super) fn counts(&self, scenario: usize, exploration: &Exploration) -> bool {
        let mut traces = exploration.traces.iter().flatten();
        !self.is_shortcut[scenario] || traces.all(|it| it.violation.is_none())
    }

    /// Whether one of two scenarios decides the other.
    pub(super) fn are(&self, one: usize, other: usize) -> bool {
        self.deciding[one].contains(&other) || self.deciding[other].contains(&one)
    }
}

/// Whether `statement` cannot be said to hold without `scenario`.
pub(super) fn decides(scenario: &Attempt, statement: &Statement) -> bool {
    scenario.is_telling_of(statement.name) && can_violate(scenario, statement)
}

/// Whether a violation of `statement` in `scenario` counts. Clients that read, modify and write in
/// steps say nothing about those that only read and write.
pub(super) fn can_violate(scenario: &Attempt, statement: &Statement) -> bool {
    let is_made_for_it = scenario.ways.is_empty();
    statement.kind.is_guarantee()
        && !scenario.is_apart(statement)
        && (is_made_for_it || scenario.is_telling_of(statement.name))
}

/// Whether the scenario `one` of `scenarios` has only runs that `other` has, and `other` judges the
/// same. Of two that are equal in that, the first one decides.
fn is_decided_by(scenarios: &[Attempt], one: usize, other: usize) -> bool {
    let (small, large) = (&scenarios[one], &scenarios[other]);
    let is_part = |small: &Attempt, large: &Attempt| {
        small.clients == large.clients && is_within(small.workload(), large.workload())
    };
    let mut judged = small.statements().filter(|judged| decides(small, judged));
    is_part(small, large)
        && judged.all(|judged| judged.kind != Kind::Liveness)
        && judges_all(large, small)
        && (other < one || !is_part(large, small))
}

/// Whether `one` decides every property that `other` decides.
fn judges_all(one: &Attempt, other: &Attempt) -> bool {
    let judges = |name| one.statements().any(|it| it.name == name && decides(one, it));
    other.statements().filter(|it| decides(other, it)).all(|it| judges(it.name))
}

/// Whether two scenarios differ in their network alone.
fn are_twins(one: &Attempt, other: &Attempt) -> bool {
    let Environment { network, forgets, symmetry, .. } = other.environment;
    let invariants = |scenario: &Attempt| {
        Vec::from_iter(scenario.statements().filter_map(|it| Some(Invariant::named(it.name)?.name)))
    };
    one.environment.network != network
        && invariants(one) == invariants(other)
        && one.clients == other.clients
        && Environment { network, forgets, symmetry, ..one.environment } == other.environment
}
