//! Chooses which scenarios to generate, as a greedy covering array (Cohen, Dalal, Fredman and
//! Patton, *The AETG system*, 1997).
//!
//! A scenario *covers* a combination of features if all of them take effect in one run, and if the
//! scenario's other features do not weaken the guarantees that the combination would have by
//! itself. A combination of events (features other than settings, such as a crash) counts as
//! covered only under the nodes' default settings. A scenario that is permanently partitioned, or
//! has lost a member, covers only the combinations that include that feature.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use holdfast_cluster::Tier;

use super::events::Event;
use super::features::{Features, Set};
use super::generator::{Generator, GuaranteeSet};
use super::trial::{HASTY, Memos, PATIENT, Trial};
use crate::explore::interrupt;

/// The limits of a tier.
struct Limits {
    /// The number of features in a combination.
    strength: usize,
    /// The weight up to which features are added to a scenario.
    filled: i8,
    /// The weight above which a scenario gets [`Event::Lean`], if the protocol has it.
    whole: i8,
    /// The weight beyond which a scenario is too large to exhaust in the tier's time.
    heaviest: i8,
}

/// The limits of the quick tier.
const PAIRS: Limits = Limits { strength: 2, filled: 10, whole: 12, heaviest: 12 };
const LARGE_PAIRS: Limits = Limits { filled: 0, heaviest: 18, ..PAIRS };
const TRIPLES: Limits = Limits { strength: 3, filled: 12, whole: 14, heaviest: 16 };

/// The numbers of features, and of events among them, at which the planner stops adding to a
/// scenario.
const MOST_FEATURES: usize = 9;
const MOST_EVENTS: usize = 4;

/// How far a plan covers the pairs or triples of a protocol's features.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Coverage {
    /// The number of features.
    pub features: usize,
    /// The number of combinations that a scenario covers.
    pub covered: usize,
    /// For each feature, the number of covered combinations that have it.
    pub covered_with: BTreeMap<&'static str, usize>,
    /// The number of combinations that no checked design has, such as two values of one setting.
    pub impossible: usize,
    /// The combinations whose features never took effect together in a trial, usually because one
    /// makes another irrelevant.
    pub idle: Vec<String>,
    /// The combinations whose smallest scenario is too large to exhaust, or is infinite.
    pub too_large: Vec<String>,
    /// The features that take effect in no scenario, although their smallest scenario is not too
    /// large.
    pub never_acting: Vec<&'static str>,
}

/// A generated scenario that the plan has chosen.
#[derive(Debug)]
pub(super) struct Chosen {
    pub(super) features: Set,
    pub(super) trial: Trial,
    /// The combinations that count as covered because of this scenario.
    pub(super) covers: Vec<Set>,
}

impl Coverage {
    /// Counts a covered `combination` as too large instead.
    pub(super) fn withdraw(&mut self, combination: Set, features: &Features) {
        self.covered -= 1;
        for feature in combination {
            self.covered_with.entry(features.all()[feature].name).and_modify(|count| *count -= 1);
        }
        self.too_large.push(features.spelt(combination));
    }
}

/// The scenarios of a tier, and what they cover. The thorough tier also has the pairs that are too
/// large for the quick one. After Ctrl-C, the plan is incomplete.
pub(super) fn plan(generator: &Generator, tier: Tier) -> (Vec<Chosen>, Coverage) {
    match tier {
        Tier::Quick => Planner::new(generator, &PAIRS).plan(|_| true),
        Tier::Thorough => {
            let (mut scenarios, _) =
                Planner::new(generator, &LARGE_PAIRS).plan(|weight| weight > PAIRS.heaviest);
            let (of_triples, coverage) = Planner::new(generator, &TRIPLES).plan(|_| true);
            let known: BTreeSet<_> = of_triples.iter().map(|it| it.features).collect();
            scenarios.retain(|it| !known.contains(&it.features));
            // The coverage of this tier counts triples only.
            scenarios.iter_mut().for_each(|it| it.covers.clear());
            scenarios.extend(of_triples);
            (scenarios, coverage)
        }
    }
}

struct Planner<'a> {
    generator: &'a Generator,
    features: &'a Features,
    limits: &'a Limits,
    /// The features of the checked designs, and the events among them.
    all: Set,
    events: Set,
    /// The feature that makes a scenario smaller, if the protocol has it.
    lean: Set,
    impairing: Set,
    /// For each feature, the other features that it needs in order to take effect.
    needs: Vec<Set>,
    /// The uncovered combinations. Maps a combination that lacks one feature to the features that
    /// complete it.
    open: BTreeMap<Set, Set>,
    guarantees: BTreeMap<Set, Option<GuaranteeSet>>,
    /// The trials so far, with their number of runs.
    tried: BTreeSet<(Set, u64)>,
    memos: Memos,
    /// For each chosen set of features, its index in `scenarios`.
    kept: BTreeMap<Set, usize>,
    scenarios: Vec<Chosen>,
    covered: BTreeSet<Set>,
    acted: Set,
    idle: Vec<Set>,
    too_large: Vec<Set>,
    coverage: Coverage,
}

impl<'a> Planner<'a> {
    fn new(generator: &'a Generator, limits: &'a Limits) -> Self {
        let features = generator.features();
        let all: Set = (0..features.all().len()).collect();
        let lean = features.those(&[Event::Lean]);
        let all = all.difference(lean).difference(features.those(&[Event::Everything]));
        let mut planner = Self {
            generator,
            features,
            limits,
            all,
            lean,
            impairing: features.those(&Event::IMPAIRING),
            events: features.events(all).map(|(at, _)| at).collect(),
            needs: features.all().iter().map(|feature| feature.needs).collect(),
            open: BTreeMap::new(),
            guarantees: BTreeMap::new(),
            tried: BTreeSet::new(),
            memos: Memos::default(),
            kept: BTreeMap::new(),
            scenarios: Vec::new(),
            covered: BTreeSet::new(),
            acted: Set::EMPTY,
            idle: Vec::new(),
            too_large: Vec::new(),
            coverage: Coverage::default(),
        };
        planner.all = all.filter(|at| planner.guarantees_of(Set::of(*at)).is_some()).collect();
        planner.coverage.features = planner.all.len();
        planner.find_needs();
        planner
    }

    /// Covers the combinations whose smallest scenarios have a weight that `is_wanted`.
    fn plan(mut self, is_wanted: impl Fn(i8) -> bool) -> (Vec<Chosen>, Coverage) {
        let features = self.features;
        let mut combinations = self.all.subsets(self.limits.strength);
        combinations.retain(|it| is_wanted(features.weight(self.smallest(*it))));
        // Events first; then the heavy ones, whose scenarios cover light ones on the way.
        combinations.sort_by_cached_key(|it| {
            (!it.is_subset(self.events), Reverse(features.weight(self.with_needs(*it))))
        });
        combinations.iter().for_each(|combination| self.open(*combination));
        for combination in combinations.into_iter().take_while(|_| !interrupt::is_raised()) {
            self.cover(combination);
        }
        let is_heavy =
            |at: &usize| features.weight(self.smallest(Set::of(*at))) > self.limits.heaviest;
        let heavy: Set = self.all.filter(is_heavy).collect();
        let Self { scenarios, mut coverage, all, acted, idle, too_large, covered, .. } = self;
        let left = |sets: Vec<Set>| -> Vec<_> {
            sets.into_iter()
                .filter(|it| !covered.contains(it))
                .map(|it| features.spelt(it))
                .collect()
        };
        (coverage.idle, coverage.too_large) = (left(idle), left(too_large));
        coverage.covered = covered.len();
        for feature in covered.into_iter().flatten() {
            *coverage.covered_with.entry(features.all()[feature].name).or_default() += 1;
        }
        if !interrupt::is_raised() {
            let never_acting = all.difference(acted).difference(heavy);
            coverage.never_acting = never_acting.map(|at| features.all()[at].name).collect();
        }
        (scenarios, coverage)
    }

    /// For each setting without declared needs, finds the lightest event that makes it take effect,
    /// if it needs one.
    fn find_needs(&mut self) {
        let settings = self.all.difference(self.events);
        let mut unknown: Set = settings.filter(|at| self.needs[*at] == Set::EMPTY).collect();
        let mut contexts: Vec<_> = self.events.map(|at| self.with_needs(Set::of(at))).collect();
        contexts.sort_by_key(|context| self.features.weight(*context));
        for context in std::iter::once(Set::EMPTY).chain(contexts) {
            if unknown == Set::EMPTY {
                return;
            }
            for setting in self.generator.acting(context, unknown, HASTY, &mut self.memos) {
                self.needs[setting] = context;
                unknown = unknown.difference(Set::of(setting));
            }
        }
    }

    /// Adds to `set` the features that it needs, and the settings that make it a checked design.
    fn with_needs(&self, set: Set) -> Set {
        self.features.in_a_design(self.needed(set))
    }

    /// Adds to `set` the features that it needs, and then the needs of its events. Skips features
    /// that conflict with the set.
    fn needed(&self, set: Set) -> Set {
        let with = |grown: Set, needed: usize| {
            let fits = self.features.all()[needed].rivals.intersection(grown) == Set::EMPTY;
            if fits { grown.union(Set::of(needed)) } else { grown }
        };
        let grown = set.flat_map(|at| self.needs[at]).fold(set, with);
        grown.intersection(self.events).flat_map(|at| self.needs[at]).fold(grown, with)
    }

    fn smallest(&self, combination: Set) -> Set {
        let whole = self.with_needs(combination);
        if self.features.weight(whole) > self.limits.whole { whole.union(self.lean) } else { whole }
    }

    /// The guarantees in the smallest scenario of `set`. `None` if it is not a checked design.
    fn guarantees_of(&mut self, set: Set) -> Option<GuaranteeSet> {
        self.guarantees_in(self.with_needs(set))
    }

    fn guarantees_in(&mut self, scenario: Set) -> Option<GuaranteeSet> {
        let generator = self.generator;
        *self.guarantees.entry(scenario).or_insert_with(|| generator.guarantees(scenario).ok())
    }

    fn open(&mut self, combination: Set) {
        if !self.features.fit(combination) || self.guarantees_of(combination).is_none() {
            self.coverage.impossible += 1;
            return;
        }
        for last in combination.map(Set::of) {
            let completing = self.open.entry(combination.difference(last)).or_default();
            *completing = completing.union(last);
        }
    }

    fn close(&mut self, combination: Set) {
        for last in combination.map(Set::of) {
            self.open
                .entry(combination.difference(last))
                .and_modify(|it| *it = it.difference(last));
        }
    }

    fn is_open(&self, combination: Set) -> bool {
        combination.take(1).any(|first| {
            let completing = self.open.get(&combination.difference(Set::of(first)));
            completing.is_some_and(|completing| completing.contains(first))
        })
    }

    /// Adds a scenario that covers `combination`: one with further features, or else its smallest.
    fn cover(&mut self, combination: Set) {
        if !self.is_open(combination) {
            return;
        }
        let smallest = self.smallest(combination);
        if self.features.weight(smallest) > self.limits.heaviest {
            self.too_large.push(combination);
            return self.close(combination);
        }
        let filled = self.filled(smallest, combination.is_subset(self.events));
        for (scenario, runs) in [(filled, HASTY), (smallest, PATIENT)] {
            if self.is_open(combination) && self.tried.insert((scenario, runs)) {
                self.keep_if_covering(scenario, runs, combination);
            }
        }
        if self.is_open(combination) {
            self.idle.push(combination);
            self.close(combination);
        }
    }

    /// Adds to `scenario` the features that complete the most uncovered combinations without
    /// weakening its guarantees.
    fn filled(&mut self, mut scenario: Set, only_events: bool) -> Set {
        let made = self.guarantees_in(scenario);
        let heaviest = self.limits.filled.max(self.features.weight(scenario));
        let mut candidates = if only_events { self.events } else { self.all }.difference(scenario);
        while scenario.len() < MOST_FEATURES {
            let mut gains = vec![0; self.needs.len()];
            for part in scenario.subsets(self.limits.strength - 1) {
                let completing = self.open.get(&part).copied().unwrap_or_default();
                completing.intersection(candidates).for_each(|at| gains[at] += 1);
            }
            let mut best: Vec<_> = candidates.filter(|at| gains[*at] > 0).collect();
            best.sort_by_key(|at| Reverse(gains[*at]));
            let mut larger = None;
            for at in best {
                candidates = candidates.difference(Set::of(at));
                let grown = self.features.in_a_design(scenario.union(self.needed(Set::of(at))));
                let is_made = |guarantees: Option<GuaranteeSet>| {
                    guarantees.zip(made).is_some_and(|(it, made)| made & !it == 0)
                };
                if self.features.weight(grown) <= heaviest
                    && grown.difference(scenario).intersection(self.impairing) == Set::EMPTY
                    && grown.intersection(self.events).len()
                        <= MOST_EVENTS.max(scenario.intersection(self.events).len())
                    && self.features.fit(grown)
                    && is_made(self.guarantees_of(Set::of(at)))
                    && is_made(self.guarantees_in(grown))
                {
                    larger = Some(grown);
                    break;
                }
            }
            let Some(larger) = larger else { break };
            (scenario, candidates) = (larger, candidates.difference(larger));
        }
        scenario
    }

    /// Keeps `scenario` if it covers `wanted`.
    fn keep_if_covering(&mut self, scenario: Set, runs: u64, wanted: Set) {
        let Some(made) = self.guarantees_in(scenario) else { return };
        let Ok(trial) = self.generator.trial(scenario, runs, &mut self.memos) else { return };
        if !trial.acted.iter().any(|acted| wanted.is_subset(*acted)) {
            return;
        }
        let mut covers = Vec::new();
        for acted in &trial.acted {
            self.acted = self.acted.union(*acted);
            let settings = scenario.difference(self.events).difference(self.lean);
            let impairing = scenario.intersection(self.impairing);
            for combination in acted.difference(self.lean).subsets(self.limits.strength) {
                let masks = if combination.is_subset(self.events) {
                    settings.union(impairing)
                } else {
                    impairing
                };
                let is_masked = !masks.is_subset(self.with_needs(combination));
                if !is_masked
                    && !self.covered.contains(&combination)
                    && self.guarantees_of(combination).is_some_and(|its| its & !made == 0)
                {
                    self.close(combination);
                    self.covered.insert(combination);
                    covers.push(combination);
                }
            }
        }
        let at = *self.kept.entry(scenario).or_insert_with(|| {
            self.scenarios.push(Chosen { features: scenario, trial, covers: Vec::new() });
            self.scenarios.len() - 1
        });
        self.scenarios[at].covers.extend(covers);
    }
}
