//! Decides whether a configuration satisfies some properties.
//!
//! Each property gets one of three results. It is *violated* if a search found a counterexample. It
//! is *kept* if the searches explored their scenarios completely without finding one. Otherwise it
//! is *open*, and the result lists the scenarios whose search did not finish.
//!
//! Two kinds of scenarios are explored: those that are generated for the configuration, and those
//! that repeat a known way to violate the property. A known way is the requests and faults with
//! which a handwritten scenario violates the property. The scenarios are explored in small batches,
//! so that the answer does not depend on the number of threads.
//!
//! A configuration of five replicas is explored with fewer, usually three, if the protocol's
//! `enough_replicas` allows that. It does so where majorities decide or a controller tracks the
//! in-sync replicas. Further replicas would multiply the states without adding a new way for
//! quorums to intersect. If more than one replica may crash, all five are explored.

pub mod advice;
mod alike;
mod cited;
mod cross_check;
mod race;
mod rounds;
pub mod safeguards;
mod search;
mod stale;
pub mod ways;

use std::collections::BTreeSet;

use crate::proved::Proved;
use holdfast_cluster::Verdict;
use holdfast_cluster::consistency::Guarantee;

use crate::ask::{Answer, Attempt, Way, answers};
use crate::catalog::{AnyProtocol, Configuration};
use crate::error::Failure;
use crate::explore::Cause;
use crate::invariants::Invariant;
use crate::verdict::{Finding, Judgement, Kind, Statement, Status};
use alike::{Alike, decides};
use ways::ways;

/// A question about some properties of a configuration, with the generated scenarios that decide
/// it.
#[derive(Debug, Default)]
pub struct Decision {
    wanted: Vec<&'static str>,
    scenarios: Vec<Attempt>,
    judgements: Vec<Option<Judgement>>,
    /// Which scenarios decide the same.
    alike: Alike,
    /// The shortcuts that have found a violation, which says nothing about their twins.
    given_up: BTreeSet<usize>,
    /// With how many replicas the scenarios were made, if they are fewer than asked about.
    fewer: Option<u8>,
    violated: BTreeSet<&'static str>,
    /// The proved properties, which need no search.
    proved: Vec<Proved>,
    /// The scenarios that have to be explored even for a proved property.
    beyond_theorems: BTreeSet<usize>,
    /// The theorem that is not cited, because a search contradicts it.
    contradicted: Option<&'static str>,
    /// The main guarantee. If it is violated, the other guarantees get only a short search.
    first: Option<&'static str>,
    /// The properties to which a limit applies, each with the scenario that violates it.
    cited: Vec<(&'static str, &'static str)>,
}

impl Decision {
    /// The question whether `configuration` keeps `properties`, in the scenarios made for it and on
    /// all known ways to violate them.
    ///
    /// # Errors
    /// If a limit names a replica that does not exist.
    pub fn about(
        protocol: &AnyProtocol,
        configuration: &Configuration,
        properties: &[&'static str],
    ) -> Result<Self, Failure> {
        let proved = configuration.proved();
        let open =
            properties.iter().filter(|name| proved.iter().all(|(proved, _)| proved != *name));
        let open: Vec<_> = open.copied().collect();
        let decision = if open.is_empty() {
            Self::of(Vec::new(), properties)
        } else {
            let mut ways = ways(protocol, properties);
            ways.retain(|way| open.contains(&way.property));
            Self::on(&ways, configuration, &open, Some(protocol))?
        };
        Ok(Self { wanted: properties.to_vec(), ..decision }.knowing(configuration))
    }

    /// The same question, which begins with all trials of the table of designs.
    ///
    /// # Errors
    /// If a limit names a replica that does not exist.
    pub fn with_row(mut self, configuration: &Configuration) -> Result<Self, Failure> {
        let smaller = configuration.with_enough_replicas();
        let smaller = smaller.or_else(|| configuration.with_majorities_of_three());
        let smaller = smaller.filter(|_| self.fewer.is_some());
        let mut row = smaller.as_ref().map_or(configuration, |it| &it.1).row(&self.wanted)?;
        let is_searched =
            |it: &Statement| it.kind.is_guarantee() && self.theorem(it.name).is_none();
        let is_new = |it: &Attempt| self.scenarios.iter().all(|known| known.name != it.name);
        // The theorems are cited for the faults of the flags, which need not lose a machine.
        let loses_a_machine = |it: &Attempt| it.environment.faults.permanent_crashes > 0;
        row.retain(|it| is_new(it) && (loses_a_machine(it) || it.statements().any(is_searched)));
        self.beyond_theorems = (0..row.len()).filter(|it| loses_a_machine(&row[*it])).collect();
        self.alike.prepend(row.len());
        self.judgements.splice(..0, vec![None; row.len()]);
        self.scenarios.splice(..0, row);
        Ok(self)
    }

    /// Adds the theorems that cover `configuration`.
    pub fn knowing(self, configuration: &Configuration) -> Self {
        Self { proved: configuration.proved(), ..self }
    }

    /// Makes `property` the main guarantee. If it is violated, the others get only a short search,
    /// because later reads miss a lost write anyway.
    #[must_use]
    pub fn first(self, property: &'static str) -> Self {
        Self { first: Some(property), ..self }
    }

    /// Whether the search stopped because the main guarantee is violated.
    #[must_use]
    pub fn ended_early(&self) -> bool {
        self.first.is_some_and(|property| self.is_violated(property))
    }

    /// The name of the theorem by which `property` holds for any number of replicas.
    #[must_use]
    pub fn theorem(&self, property: &str) -> Option<&'static str> {
        let (_, theorem) = self.proved.iter().find(|(name, _)| *name == property)?;
        (!self.is_violated(property)).then_some(theorem.name)
    }

    /// Like [`Self::about`], but ignores the violations that are known from the scenario `except`.
    ///
    /// # Errors
    /// If a limit names a replica that does not exist.
    pub fn except(
        protocol: &AnyProtocol,
        configuration: &Configuration,
        properties: &[&'static str],
        except: Option<&str>,
    ) -> Result<Self, Failure> {
        let mut ways = ways(protocol, properties);
        ways.retain(|way| Some(way.scenario) != except);
        Self::on(&ways, configuration, properties, except.is_none().then_some(protocol))
    }

    /// The question in the scenarios made for `configuration`, in those of `ways`, and in those
    /// where the scenarios of `protocol` show what its missing safeguards are for.
    ///
    /// # Errors
    /// If a limit names a replica that does not exist.
    pub fn on(
        ways: &[Way],
        configuration: &Configuration,
        properties: &[&'static str],
        protocol: Option<&AnyProtocol>,
    ) -> Result<Self, Failure> {
        // Each state of an invariant tries every set of replicas.
        let is_of_invariants = properties.iter().all(|it| Invariant::named(it).is_some());
        let majorities = || configuration.with_majorities_of_three().filter(|_| is_of_invariants);
        let enough = configuration.with_enough_replicas().or_else(majorities);
        let fewer = enough.as_ref().map(|(count, _)| *count);
        let configuration = enough.as_ref().map_or(configuration, |(_, smaller)| smaller);
        let other_sizes = match protocol {
            Some(protocol) => safeguards::attempts(protocol, configuration, properties)?,
            None => Vec::new(),
        };
        let mut scenarios = configuration.own_scenarios(properties)?;
        scenarios.extend(configuration.tried(ways)?);
        Ok(Self { fewer, ..Self::with_others(other_sizes, scenarios, properties) })
    }

    /// The question whether `properties` are kept in `scenarios`.
    #[must_use]
    pub fn of(scenarios: Vec<Attempt>, properties: &[&'static str]) -> Self {
        Self::with_others(Vec::new(), scenarios, properties)
    }

    /// Like [`Self::of`], with `other` scenarios whose configurations have different sizes.
    fn with_others(other: Vec<Attempt>, scenarios: Vec<Attempt>, wanted: &[&'static str]) -> Self {
        let first = other.len();
        let scenarios: Vec<_> = other.into_iter().chain(scenarios).collect();
        Self {
            wanted: wanted.to_vec(),
            alike: Alike::of(&scenarios, first),
            judgements: vec![None; scenarios.len()],
            scenarios,
            ..Self::default()
        }
    }

    /// Adds the properties and scenarios of the question `other`, which has not run yet. All
    /// properties then get a full search, even if the main guarantee is violated.
    pub fn widen(&mut self, other: Self) {
        self.first = None;
        self.append(other);
    }

    fn append(&mut self, other: Self) {
        self.alike.append(other.alike);
        self.wanted.extend(other.wanted);
        self.scenarios.extend(other.scenarios);
        self.judgements.extend(other.judgements);
    }

    /// Whether scenario `index` was explored to its end, or another one that decides the same.
    fn is_over(&self, index: usize) -> bool {
        self.alike.deciding[index].iter().any(|scenario| {
            let judgement = self.judgements[*scenario].as_ref();
            judgement.is_some_and(|judgement| judgement.truncated().is_none())
        })
    }

    /// The number of replicas in the search, if it is lower than in the question.
    #[must_use]
    pub const fn fewer(&self) -> Option<u8> {
        self.fewer
    }

    /// The explored scenarios with their results, each once.
    pub fn found(&self) -> impl Iterator<Item = (&Attempt, &Judgement)> {
        let scenarios = self.scenarios.iter().zip(&self.judgements).enumerate();
        scenarios.filter_map(|(index, (scenario, judgement))| {
            let judgement = judgement.as_ref()?;
            let is_done_elsewhere = judgement.truncated().is_some() && self.is_over(index);
            (!is_done_elsewhere).then_some((scenario, judgement))
        })
    }

    /// One answer for each property.
    #[must_use]
    pub fn answers(&self) -> Vec<Answer<'_>> {
        let mut answers = answers(self.found());
        answers.retain(|answer| {
            let statement = &answer.judged.statement;
            self.wanted.contains(&statement.name) || statement.kind == Kind::Witness
        });
        answers
    }

    /// The properties that the question is about.
    #[must_use]
    pub fn wanted(&self) -> &[&'static str] {
        &self.wanted
    }

    /// The number of scenarios.
    #[must_use]
    pub const fn scenarios(&self) -> usize {
        self.scenarios.len()
    }

    /// Whether `property` is proved, or any scenario judges it.
    #[must_use]
    pub fn judges(&self, property: &str) -> bool {
        let mut judged = self.scenarios.iter().flat_map(|scenario| scenario.statements());
        self.theorem(property).is_some() || judged.any(|statement| statement.name == property)
    }

    /// The scenario with the shortest trace to a violation of `property`.
    #[must_use]
    pub fn violated_in(&self, property: &str) -> Option<&Attempt> {
        self.shortest(property).map(|(_, scenario)| scenario)
    }

    /// The number of steps of the shortest counterexample to `property`.
    #[must_use]
    pub fn violation(&self, property: &str) -> Option<u16> {
        self.shortest(property).filter(|_| self.is_violated(property)).map(|(steps, _)| steps)
    }

    fn shortest(&self, property: &str) -> Option<(u16, &Attempt)> {
        let steps = |judgement: &Judgement| {
            let mut judged = judgement.judged.iter();
            let judged = judged.find(|judged| judged.statement.name == property)?;
            match judged.finding {
                Finding::Decided(Verdict::Violated { steps }) => Some(steps),
                Finding::Decided(_) | Finding::ReachedIn(_) | Finding::Undecided => None,
            }
        };
        let violated = self.found().filter_map(|(scenario, found)| Some((steps(found)?, scenario)));
        violated.min_by_key(|(steps, _)| *steps)
    }

    /// Whether `property` is violated.
    #[must_use]
    pub fn is_violated(&self, property: &str) -> bool {
        self.violated.contains(property)
    }

    /// Whether `property` holds: it is proved, or every scenario was explored to its end, and some
    /// put it to the test.
    #[must_use]
    pub fn holds(&self, property: &str) -> bool {
        if self.theorem(property).is_some() {
            return !self.is_open(property);
        }
        let answers = self.answers();
        let answer = answers.iter().find(|answer| answer.judged.statement.name == property);
        !self.is_violated(property)
            && !self.is_open(property)
            && answer
                .is_some_and(|answer| answer.status() == Status::Fine && !answer.is_not_asked())
    }

    /// Whether a scenario that could violate `property` was not explored to its end.
    pub fn is_open(&self, property: &str) -> bool {
        self.missing(property).next().is_some()
    }

    /// The scenarios that could violate `property` and were not explored to their end, with the
    /// reason.
    pub fn missing(&self, property: &str) -> impl Iterator<Item = (&Attempt, Cause)> {
        let is_proved = self.theorem(property).is_some();
        let is_needed = move |index: &usize| !is_proved || self.beyond_theorems.contains(index);
        let open =
            (0..self.scenarios.len()).filter(is_needed).filter(|index| !self.is_over(*index));
        open.filter_map(move |index| {
            let scenario = &self.scenarios[index];
            let mut judged = scenario.statements();
            let judges = judged.any(|judged| judged.name == property && decides(scenario, judged));
            let judgement = self.judgements[index].as_ref();
            let cause = judgement.and_then(Judgement::truncated).unwrap_or(Cause::Time);
            judges.then_some((scenario, cause))
        })
    }

    /// The known counterexamples to one of the properties, whose scenarios were explored to their
    /// end.
    #[must_use]
    pub fn ways(&self) -> BTreeSet<&'static str> {
        let over = self.found().filter(|(_, judgement)| judgement.truncated().is_none());
        over.flat_map(|(scenario, _)| scenario.ways.iter().copied()).collect()
    }
}

/// All properties that a question about `protocol` can name.
pub fn properties(protocol: &AnyProtocol) -> Vec<&'static str> {
    let own =
        protocol.properties.iter().chain(&protocol.invariants).map(|statement| statement.name);
    let guarantees = Guarantee::ALL.iter().chain(Guarantee::OF_TRANSACTIONS);
    own.chain(guarantees.map(|guarantee| guarantee.name())).collect()
}
