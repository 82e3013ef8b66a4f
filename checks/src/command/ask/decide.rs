//! Decides properties of a configuration: violated, with a trace; kept, in worlds that were explored to their end; or
//! open, with the worlds that were not.
//!
//! A scenario that violates a property is a known way to do so. The worlds made for the configuration and those of the
//! known ways decide. They are explored a few at a time, so that the number of threads changes no answer.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use holdfast_cluster::Verdict;
use holdfast_family::proved::Proved;

use super::alike::{Alike, can_violate, decides};
use super::race::Race;
use super::safeguards;
use super::ways::ways;
use crate::ask::{Answer, Workload, answers_of};
use crate::catalog::{Configuration, Family};
use crate::error::Failure;
use crate::explore::{Cause, Exploration, Sought, Supervisor, Ticket, interrupt};
use crate::schedule::Resources;
use crate::verdict::{Finding, Judgement, Kind, Status};

/// How many worlds are explored before their violations are compared.
const TOGETHER: usize = 4;

/// The time for each world at first, so that a large one does not keep the others waiting.
const AT_FIRST: Duration = Duration::from_millis(500);

/// A question about some properties of a configuration, with the worlds that decide it.
#[derive(Debug)]
pub struct Decision {
    wanted: Vec<&'static str>,
    worlds: Vec<Workload>,
    judgements: Vec<Option<Judgement>>,
    /// Which worlds decide the same.
    alike: Alike,
    /// With how many replicas the worlds were made, if they are fewer than asked about.
    fewer: Option<u8>,
    violated: BTreeSet<&'static str>,
    /// What needs no exploring.
    proved: Vec<Proved>,
    /// The promise without which the others are worth a first look only.
    first: Option<&'static str>,
}

impl Decision {
    /// The question whether `configuration` keeps `properties`, in the worlds made for it and on all known ways to
    /// violate them.
    ///
    /// # Errors
    /// If a limit names a replica that does not exist.
    pub fn about(
        family: &Family,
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
            Self::except(family, configuration, &open, None)?
        };
        Ok(Self { wanted: properties.to_vec(), ..decision }.knowing(configuration))
    }

    /// The same question, with what is proved of `configuration`.
    pub(super) fn knowing(self, configuration: &Configuration) -> Self {
        Self { proved: configuration.proved(), ..self }
    }

    /// The same question, which ends with a first look at the others if `property` is violated: clients that read later
    /// miss what was lost.
    #[must_use]
    pub(super) fn first(self, property: &'static str) -> Self {
        Self { first: Some(property), ..self }
    }

    /// Whether it ended because the first promise is violated.
    #[must_use]
    pub fn ended_early(&self) -> bool {
        self.first.is_some_and(|property| self.is_violated(property))
    }

    /// The name of the theorem by which `property` holds for any number of replicas.
    #[must_use]
    pub fn theorem(&self, property: &str) -> Option<&'static str> {
        self.proved.iter().find(|(name, _)| *name == property).map(|(_, theorem)| theorem.name)
    }

    /// The same without the ways that the scenario `except` shows.
    ///
    /// # Errors
    /// If a limit names a replica that does not exist.
    pub(super) fn except(
        family: &Family,
        configuration: &Configuration,
        properties: &[&'static str],
        except: Option<&str>,
    ) -> Result<Self, Failure> {
        let enough = configuration.with_enough_replicas();
        let fewer = enough.as_ref().map(|(count, _)| *count);
        let configuration = enough.as_ref().map_or(configuration, |(_, smaller)| smaller);
        let mut ways = ways(family, properties);
        ways.retain(|way| Some(way.scenario) != except);
        let other_sizes = match except {
            None => safeguards::worlds(family, configuration, properties)?,
            Some(_) => Vec::new(),
        };
        let mut worlds = configuration.own_worlds(properties)?;
        worlds.extend(configuration.tried(&ways)?);
        Ok(Self { fewer, ..Self::with_others(other_sizes, worlds, properties) })
    }

    /// The question whether `properties` are kept in `worlds`.
    #[must_use]
    pub fn of(worlds: Vec<Workload>, properties: &[&'static str]) -> Self {
        Self::with_others(Vec::new(), worlds, properties)
    }

    /// The same, also in worlds of configurations with `other` sizes.
    fn with_others(other: Vec<Workload>, worlds: Vec<Workload>, wanted: &[&'static str]) -> Self {
        let first = other.len();
        let worlds: Vec<_> = other.into_iter().chain(worlds).collect();
        Self {
            wanted: wanted.to_vec(),
            alike: Alike::of(&worlds, first),
            fewer: None,
            judgements: vec![None; worlds.len()],
            worlds,
            violated: BTreeSet::new(),
            proved: Vec::new(),
            first: None,
        }
    }

    /// Explores until every property is decided, or `time` is used.
    pub fn run(&mut self, time: Duration, resources: &Resources) {
        let begun = Instant::now();
        let supervisor = Supervisor::new(resources.memory).storing(resources.storage.clone());
        for (round, limit) in [AT_FIRST, AT_FIRST * 10, Duration::MAX].into_iter().enumerate() {
            let mut open: Vec<_> = (0..self.worlds.len()).collect();
            if round > 0 {
                if self.ended_early() {
                    return;
                }
                open.retain(|world| !self.alike.is_part[*world]);
                // Twins come last, and what the first ones could not end soon they may.
                open.reverse();
            }
            loop {
                let some = self.next_of(&mut open, round > 0);
                if some.is_empty() {
                    break;
                }
                let is_over = begun.elapsed() >= time;
                if interrupt::is_raised() || is_over && round > 0 {
                    return;
                }
                let left = || time.saturating_sub(begun.elapsed()).min(limit);
                self.explore(&some, &left, resources, &supervisor);
            }
        }
    }

    /// Takes the next worlds out of `open`, which are explored together: with those that decide the same, if they may
    /// take long.
    fn next_of(&self, open: &mut Vec<usize>, takes_long: bool) -> Vec<usize> {
        let mut some = Vec::new();
        open.retain(|world| !self.open_in(*world).is_empty());
        while let Some(next) = open.first().copied()
            && some.len() < TOGETHER
        {
            let is_alike = |one: usize| takes_long && self.alike.are(one, next);
            some.extend(open.extract_if(.., |one| *one == next || is_alike(*one)));
        }
        some
    }

    /// The indices of the properties that world `index` can still decide.
    fn open_in(&self, index: usize) -> Vec<usize> {
        if self.is_over(index) {
            return Vec::new();
        }
        let world = &self.worlds[index];
        let judged = world.statements.iter().enumerate();
        let is_open = |name| self.wanted.contains(&name) && !self.violated.contains(name);
        let open = judged.filter(|(_, judged)| is_open(judged.name) && can_violate(world, judged));
        open.map(|(index, _)| index).collect()
    }

    /// Whether world `index` was explored to its end, or another one that decides the same.
    fn is_over(&self, index: usize) -> bool {
        self.alike.deciding[index].iter().any(|world| {
            let judgement = self.judgements[*world].as_ref();
            judgement.is_some_and(|judgement| judgement.truncated().is_none())
        })
    }

    /// With how many replicas it was explored, if they are fewer than asked about.
    #[must_use]
    pub const fn fewer(&self) -> Option<u8> {
        self.fewer
    }

    fn explore(
        &mut self,
        some: &[usize],
        left: &(impl Fn() -> Duration + Sync),
        resources: &Resources,
        supervisor: &Supervisor,
    ) {
        let explore = |index: usize, ticket: &Arc<Ticket>| {
            let sought = Sought::Nearest(self.open_in(index));
            let cluster = &self.worlds[index].cluster;
            if resources.whole {
                cluster.explore_whole(&sought, 1, ticket)
            } else {
                cluster.explore(&sought, 1, ticket)
            }
        };
        let threads = resources.threads.min(some.len());
        let watch = || supervisor.watch(left());
        for (index, exploration) in Race::of(some, &self.alike).run(threads, &watch, &explore) {
            self.note(index, exploration);
        }
    }

    fn note(&mut self, index: usize, exploration: Exploration) {
        let world = &self.worlds[index];
        let claims = world.statements.iter().map(|statement| (*statement, None));
        let judgement = Judgement::new(exploration, claims);
        for judged in &judgement.judged {
            // A violation by clients that read, modify and write is none by those that only read and write.
            if judged.finding.is_violation() && can_violate(world, &judged.statement) {
                self.violated.insert(judged.statement.name);
            }
        }
        self.judgements[index] = Some(judgement);
    }

    /// The explored worlds with their results, each once.
    pub fn found(&self) -> impl Iterator<Item = (&Workload, &Judgement)> {
        let worlds = self.worlds.iter().zip(&self.judgements).enumerate();
        worlds.filter_map(|(index, (world, judgement))| {
            let judgement = judgement.as_ref()?;
            let is_done_elsewhere = judgement.truncated().is_some() && self.is_over(index);
            (!is_done_elsewhere).then_some((world, judgement))
        })
    }

    /// One answer for each property.
    #[must_use]
    pub fn answers(&self) -> Vec<Answer<'_>> {
        let mut answers = answers_of(self.found());
        answers.retain(|answer| {
            let statement = &answer.judged.statement;
            self.wanted.contains(&statement.name) || statement.kind == Kind::Witness
        });
        answers
    }

    /// The number of worlds.
    #[must_use]
    pub const fn worlds(&self) -> usize {
        self.worlds.len()
    }

    /// Whether `property` is proved, or any world judges it.
    #[must_use]
    pub fn judges(&self, property: &str) -> bool {
        let mut judged = self.worlds.iter().flat_map(|world| &world.statements);
        self.theorem(property).is_some() || judged.any(|statement| statement.name == property)
    }

    /// The world with the shortest trace to a violation of `property`.
    #[must_use]
    pub fn violated_in(&self, property: &str) -> Option<&Workload> {
        let steps = |judgement: &Judgement| {
            let mut judged = judgement.judged.iter();
            let judged = judged.find(|judged| judged.statement.name == property)?;
            match judged.finding {
                Finding::Decided(Verdict::Violated { steps }) => Some(steps),
                Finding::Decided(_) | Finding::ReachedIn(_) | Finding::Undecided => None,
            }
        };
        let violated = self.found().filter_map(|(world, found)| Some((steps(found)?, world)));
        violated.min_by_key(|(steps, _)| *steps).map(|(_, world)| world)
    }

    /// Whether `property` is violated.
    #[must_use]
    pub fn is_violated(&self, property: &str) -> bool {
        self.violated.contains(property)
    }

    /// Whether `property` holds: it is proved, or every world was explored to its end, and some put it to the test.
    #[must_use]
    pub fn holds(&self, property: &str) -> bool {
        if self.theorem(property).is_some() && !self.is_violated(property) {
            return true;
        }
        let answers = self.answers();
        let answer = answers.iter().find(|answer| answer.judged.statement.name == property);
        !self.is_violated(property)
            && self.missing(property).next().is_none()
            && answer
                .is_some_and(|answer| answer.status() == Status::Fine && !answer.is_not_asked())
    }

    /// The worlds that could violate `property` and were not explored to their end, with the reason.
    pub fn missing(&self, property: &str) -> impl Iterator<Item = (&Workload, Cause)> {
        let is_proved = self.theorem(property).is_some();
        let open = (0..self.worlds.len()).filter(move |index| !is_proved && !self.is_over(*index));
        open.filter_map(move |index| {
            let world = &self.worlds[index];
            let mut judged = world.statements.iter();
            let judges = judged.any(|judged| judged.name == property && decides(world, judged));
            let judgement = self.judgements[index].as_ref();
            let cause = judgement.and_then(Judgement::truncated).unwrap_or(Cause::Time);
            judges.then_some((world, cause))
        })
    }

    /// The scenarios that show how to violate one of the properties, in worlds that were explored to their end.
    #[must_use]
    pub fn ways(&self) -> BTreeSet<&'static str> {
        let over = self.found().filter(|(_, judgement)| judgement.truncated().is_none());
        over.flat_map(|(world, _)| world.ways.iter().copied()).collect()
    }
}
