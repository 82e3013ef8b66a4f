//! Model-checks a configuration in several small generated scenarios (workloads). This module is
//! deprecated, and is kept only because it is part of the published API. `check ask` itself uses
//! `holdfast_ask::Decision`.
#![allow(deprecated)]

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use holdfast_cluster::Verdict;

use super::{Answer, Workload, answers_of};
use crate::explore::{End, Exploration, Supervisor, interrupt};
use crate::schedule::{self, Allowance, Resources};
use crate::verdict::{Finding, Judgement, Statement};
use crate::walks::{Gait, walk};

/// The time for each workload in the first round. Each further round has six times as much.
const FIRST_ROUND: Duration = Duration::from_millis(100);

/// The time for random walks.
const WALKING: Duration = Duration::from_secs(2);

/// The time limits of a search.
#[derive(Clone, Copy, Debug)]
pub struct Patience {
    /// The limit while nothing is violated.
    pub time: Duration,
    /// The time for which the search continues after the latest violation.
    pub once_violated: Duration,
}

/// A search for violated properties in several workloads.
#[deprecated = "use `holdfast_ask::Decision`"]
#[derive(Debug)]
pub struct Growth<'a> {
    /// The workloads with their latest results, followed by the mixtures in which a random walk has
    /// found a violation.
    workloads: Vec<(&'a Workload, Option<Judgement>)>,
    mixtures: &'a [Workload],
    wanted: Option<BTreeSet<&'static str>>,
    /// The violated properties, each with whether the violation concerns read-modify-write clients.
    violated: BTreeSet<(&'static str, bool)>,
    patience: Patience,
    begun: Instant,
    /// The time limit, from `begun`.
    limit: Duration,
    has_told: bool,
    walks: u64,
}

/// An intermediate result.
#[derive(Clone, Copy, Debug)]
pub struct News {
    /// The time since the search began.
    pub after: Duration,
    /// What the search has found.
    pub what: What,
}

/// The content of an intermediate result.
#[derive(Clone, Copy, Debug)]
pub enum What {
    /// This property is violated, in this number of steps.
    Violated(&'static str, u16),
    /// No property is violated in this number of workloads, and the search continues.
    NothingYet(usize),
}

impl<'a> Growth<'a> {
    /// A search that has not begun.
    #[must_use]
    pub fn new(workloads: &'a [Workload], patience: Patience) -> Self {
        let workloads = workloads.iter().map(|workload| (workload, None)).collect();
        let (mixtures, wanted, violated, has_told, walks) = Default::default();
        let (begun, limit) = (Instant::now(), patience.time);
        Self { workloads, mixtures, wanted, violated, patience, begun, limit, has_told, walks }
    }

    /// Adds random walks through `mixtures` to the search.
    #[must_use]
    pub fn then_walking(self, mixtures: &'a [Workload]) -> Self {
        Self { mixtures, ..self }
    }

    /// Restricts the search to the `wanted` properties.
    #[must_use]
    pub fn only(self, wanted: impl IntoIterator<Item = &'static str>) -> Self {
        Self { wanted: Some(wanted.into_iter().collect()), ..self }
    }

    /// Runs the search until every property is decided or the time is used.
    pub fn run(&mut self, resources: &Resources, mut tell: impl FnMut(News)) {
        let own = self.workloads.len();
        for round in 0..7 {
            if round == 3 {
                self.walk(resources);
                self.describe_violations(&mut tell);
            }
            for at in 0..own {
                let (workload, found) = &self.workloads[at];
                let is_open =
                    workload.statements.iter().any(|it| self.is_open(it, workload.is_apart(it)));
                if is_open && !is_exhausted(found) && !self.left().is_zero() {
                    let time = (FIRST_ROUND * 6_u32.pow(round)).min(self.left());
                    let jobs = [workload.job(Allowance::Own(time))];
                    // The last turn may be shorter than an earlier one.
                    let both = self.workloads[at].1.take().into_iter();
                    let both = both.chain(schedule::run(&jobs, resources.clone()));
                    self.workloads[at].1 = both.max_by_key(|it| it.exploration.states);
                    self.describe_violations(&mut tell);
                }
            }
            if round == 1 && !std::mem::replace(&mut self.has_told, true) {
                let what = What::NothingYet(self.found().count());
                tell(News { after: self.begun.elapsed(), what });
            }
        }
    }

    /// The number of random walks.
    #[must_use]
    pub const fn walks(&self) -> u64 {
        self.walks
    }

    /// Whether an intermediate result has been reported.
    #[must_use]
    pub const fn has_told(&self) -> bool {
        self.has_told
    }

    /// The explored workloads with their results.
    pub fn found(&self) -> impl Iterator<Item = (&'a Workload, &Judgement)> {
        self.workloads.iter().filter_map(|(workload, found)| Some((*workload, found.as_ref()?)))
    }

    /// One answer for each property.
    #[must_use]
    pub fn answers(&self) -> Vec<Answer<'_>> {
        let mut answers = answers_of(self.found());
        for answer in &mut answers {
            let mut unfinished = self.workloads.iter().filter(|(_, found)| !is_exhausted(found));
            answer.is_open = unfinished.any(|(it, _)| it.judges(answer.judged.statement.name));
        }
        answers
    }

    fn walk(&mut self, resources: &Resources) {
        let places: Vec<_> = self.mixtures.iter().map(|mixture| mixture.place()).collect();
        let supervisor = Supervisor::new(resources.memory);
        let ticket = supervisor.watch(WALKING.min(self.left()));
        let gait = Gait { steps: 60, seed: 0, threads: resources.threads as u64 };
        let walks = walk(&places, gait, |statement| self.is_open(statement, true), &ticket);
        self.walks = walks.count;
        for violation in walks.found.into_values() {
            let mixture = &self.mixtures[violation.place];
            let mut traces = vec![None; mixture.statements.len()];
            traces[violation.property] = Some(violation.trace);
            let claims = mixture.statements.iter().map(|statement| (*statement, None));
            self.workloads
                .push((mixture, Some(Judgement::new(Exploration::partial(traces), claims))));
        }
    }

    fn describe_violations(&mut self, tell: &mut impl FnMut(News)) {
        let found = self.workloads.iter().filter_map(|(it, found)| Some((it, found.as_ref()?)));
        for (workload, judged) in
            found.flat_map(|(it, found)| found.told().map(move |one| (it, one)))
        {
            let is_apart = workload.is_apart(&judged.statement);
            if let Finding::Decided(Verdict::Violated { steps }) = judged.finding
                && self.is_open(&judged.statement, is_apart)
            {
                let (name, after) = (judged.statement.name, self.begun.elapsed());
                // A violation by clients that only read and write is one for all clients.
                self.violated.extend([(name, is_apart), (name, true)]);
                self.has_told = true;
                self.limit = self.patience.time.min(after + self.patience.once_violated);
                tell(News { after, what: What::Violated(name, steps) });
            }
        }
    }

    fn is_open(&self, Statement { name, kind, .. }: &Statement, is_apart: bool) -> bool {
        let is_wanted = self.wanted.as_ref().is_none_or(|wanted| wanted.contains(name));
        kind.is_promise() && is_wanted && !self.violated.contains(&(name, is_apart))
    }

    fn left(&self) -> Duration {
        let limit = if interrupt::is_raised() { Duration::ZERO } else { self.limit };
        limit.saturating_sub(self.begun.elapsed())
    }
}

fn is_exhausted(found: &Option<Judgement>) -> bool {
    found.as_ref().is_some_and(|it| !matches!(it.exploration.end, End::Truncated(_)))
}
