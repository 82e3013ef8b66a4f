//! A search in rounds over a question's workloads, small ones first, each round with more time.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use holdfast_cluster::Verdict;

use super::{Answer, Workload, answers_of};
use crate::explore::{Cause, End, Exploration, Supervisor, interrupt};
use crate::schedule::{self, Allowance, Resources};
use crate::verdict::{Finding, Judgement, Statement};
use crate::walks::{Gait, walk};

/// Time for each workload in the first round, the second and so on.
const ROUNDS: [Duration; 6] = [
    Duration::from_millis(100),
    Duration::from_millis(700),
    Duration::from_secs(4),
    Duration::from_secs(20),
    Duration::from_secs(80),
    Duration::from_mins(30),
];

/// After the first round, the factor of time for workloads made for this configuration, whose faults exercise its
/// settings.
const MADE_FOR_IT: u32 = 5;

/// The least number of rounds of every workload that may violate a property, before that property is reported to
/// hold.
const ROUNDS_AT_LEAST: usize = 2;

/// Random walks begin once every workload was explored for a few seconds. They take a quarter of the time until then,
/// within these bounds.
const ROUNDS_BEFORE_WALKING: usize = 3;
const SHORTEST_WALK: Duration = Duration::from_secs(2);
const LONGEST_WALK: Duration = Duration::from_secs(15);

/// The greatest number of steps in a walk: a few for each request and fault.
const STEPS_OF_A_WALK: usize = 60;

/// Time until the first message to the user: less than 2 s, to leave room for the step under way.
const FIRST_NEWS: Duration = Duration::from_millis(1_200);

/// The time limits of a search.
#[derive(Clone, Copy, Debug)]
pub struct Patience {
    /// The limit while nothing is violated.
    pub time: Duration,
    /// After a violation, the limit without a new one.
    pub once_violated: Duration,
}

/// A search for violated properties in several workloads. `Decision` of `holdfast-ask` does that for a question.
#[derive(Debug)]
pub struct Growth<'a> {
    workloads: &'a [Workload],
    judgements: Vec<Option<Judgement>>,
    /// The number of rounds in which each workload was explored.
    rounds: Vec<usize>,
    /// The properties found violated, and whether only by clients that read, modify and write.
    seen: BTreeSet<(&'static str, bool)>,
    /// The properties to decide; all, if none.
    wanted: Option<BTreeSet<&'static str>>,
    /// The time of the latest new violation.
    last_violation: Option<Duration>,
    /// Whether the user has got any message.
    has_told: bool,
    begun: Instant,
    patience: Patience,
    /// The worlds for random walks, and the violations found there.
    mixtures: &'a [Workload],
    met: Vec<(usize, Judgement)>,
    walks: u64,
}

/// An intermediate result.
#[derive(Clone, Copy, Debug)]
pub struct News {
    /// The time since the search began.
    pub after: Duration,
    /// The result.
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
        Self {
            workloads,
            judgements: workloads.iter().map(|_| None).collect(),
            rounds: vec![0; workloads.len()],
            seen: BTreeSet::new(),
            wanted: None,
            last_violation: None,
            has_told: false,
            begun: Instant::now(),
            patience,
            mixtures: &[],
            met: Vec::new(),
            walks: 0,
        }
    }

    /// The same, followed by random walks through `mixtures`.
    #[must_use]
    pub fn then_walking(self, mixtures: &'a [Workload]) -> Self {
        Self { mixtures, ..self }
    }

    /// The same search, for these properties only.
    #[must_use]
    pub fn only(self, wanted: impl IntoIterator<Item = &'static str>) -> Self {
        Self { wanted: Some(wanted.into_iter().collect()), ..self }
    }

    /// Runs the search until every property is decided or the time is used.
    pub fn run(&mut self, resources: &Resources, mut tell: impl FnMut(News)) {
        for (round, time) in ROUNDS.into_iter().enumerate() {
            if round == ROUNDS_BEFORE_WALKING {
                self.walk(resources, &mut tell);
            }
            let open: Vec<_> =
                (0..self.workloads.len()).filter(|index| self.is_open(*index, round)).collect();
            for some in open.chunks(resources.threads.max(1)) {
                self.explore(some, round, time, resources, &mut tell);
                self.tell_at_last(&mut tell);
                if self.left().is_zero() || interrupt::is_raised() {
                    return;
                }
            }
        }
    }

    /// The number of random walks.
    #[must_use]
    pub const fn walks(&self) -> u64 {
        self.walks
    }

    /// Takes random walks, for a quarter of the time that exploring took.
    fn walk(&mut self, resources: &Resources, tell: &mut impl FnMut(News)) {
        let time = (self.begun.elapsed() / 4).clamp(SHORTEST_WALK, LONGEST_WALK).min(self.left());
        let places: Vec<_> = self.mixtures.iter().map(|mixture| mixture.place()).collect();
        let is_open = |statement: &Statement| {
            self.is_wanted(statement.name) && !self.seen.contains(&(statement.name, true))
        };
        let supervisor = Supervisor::new(resources.memory);
        let gait = Gait { steps: STEPS_OF_A_WALK, seed: 0, threads: resources.threads as u64 };
        let walks = walk(&places, gait, is_open, &supervisor.watch(time));
        self.walks = walks.count;
        for (name, violation) in walks.found {
            let workload = &self.mixtures[violation.place];
            let steps = u16::try_from(violation.trace.steps()).unwrap_or(u16::MAX);
            self.seen.insert((name, true));
            self.has_told = true;
            tell(News { after: self.begun.elapsed(), what: What::Violated(name, steps) });
            let mut traces = vec![None; workload.statements.len()];
            traces[violation.property] = Some(violation.trace);
            let claims = workload.statements.iter().map(|statement| (*statement, None));
            self.met.push((violation.place, Judgement::new(Exploration::partial(traces), claims)));
        }
    }

    /// Whether the user has got any intermediate result.
    #[must_use]
    pub const fn has_told(&self) -> bool {
        self.has_told
    }

    /// The explored workloads with their results.
    pub fn found(&self) -> impl Iterator<Item = (&'a Workload, &Judgement)> {
        let found = self.workloads.iter().zip(&self.judgements);
        let found = found.filter_map(|(workload, judgement)| Some((workload, judgement.as_ref()?)));
        found.chain(self.met.iter().map(|(at, judgement)| (&self.mixtures[*at], judgement)))
    }

    /// One answer for each property.
    #[must_use]
    pub fn answers(&self) -> Vec<Answer<'_>> {
        let left_out: Vec<_> = (0..self.workloads.len())
            .filter(|index| self.is_unfinished(*index) && self.rounds[*index] < ROUNDS_AT_LEAST)
            .map(|index| &self.workloads[index])
            .collect();
        let mut answers = answers_of(self.found());
        for answer in &mut answers {
            let name = answer.judged.statement.name;
            answer.is_open = left_out.iter().any(|workload| workload.judges(name));
        }
        answers
    }

    /// Sends the first intermediate result if it is due and there was no other.
    fn tell_at_last(&mut self, tell: &mut impl FnMut(News)) {
        let after = self.begun.elapsed();
        if !self.has_told && after >= FIRST_NEWS {
            self.has_told = true;
            tell(News { after, what: What::NothingYet(self.found().count()) });
        }
    }

    /// The remaining time.
    fn left(&self) -> Duration {
        let Patience { time, once_violated } = self.patience;
        let most = self.last_violation.map_or(time, |last| (last + once_violated).min(time));
        most.saturating_sub(self.begun.elapsed())
    }

    /// Whether workload `index` gets another round. Workloads that no answer depends on get two.
    fn is_open(&self, index: usize, round: usize) -> bool {
        let is_worth_it = self.workloads[index].is_needed || round < ROUNDS_AT_LEAST;
        self.is_unfinished(index) && is_worth_it && self.matters(index)
    }

    /// Whether the search of workload `index` ended early.
    fn is_unfinished(&self, index: usize) -> bool {
        self.judgements[index].as_ref().is_none_or(|judgement| {
            matches!(judgement.exploration.end, End::Truncated(Cause::Time | Cause::Violation))
        })
    }

    /// Whether workload `index` may still find a new violation.
    fn matters(&self, index: usize) -> bool {
        let workload = &self.workloads[index];
        // A property also counts if the workload is known to violate only a weaker one, since that violates the
        // stronger one, too.
        workload.statements.iter().any(|statement| {
            statement.kind.is_promise()
                && self.is_wanted(statement.name)
                && !self.seen.contains(&(statement.name, workload.is_apart(statement)))
        })
    }

    fn is_wanted(&self, property: &str) -> bool {
        self.wanted.as_ref().is_none_or(|wanted| wanted.contains(property))
    }

    fn explore(
        &mut self,
        some: &[usize],
        round: usize,
        time: Duration,
        resources: &Resources,
        tell: &mut impl FnMut(News),
    ) {
        let left = self.left();
        let job = |index: &usize| {
            let workload = &self.workloads[*index];
            let longer = if round > 0 && workload.is_made_for_it() { MADE_FOR_IT } else { 1 };
            workload.job(Allowance::Own((time * longer).min(left)))
        };
        let some: Vec<_> = some.iter().copied().filter(|index| self.matters(*index)).collect();
        let jobs: Vec<_> = some.iter().map(job).collect();
        for (index, judgement) in some.iter().zip(schedule::run(&jobs, resources.clone())) {
            for judged in judgement.told() {
                let property = judged.statement.name;
                let is_apart = self.workloads[*index].is_apart(&judged.statement);
                if let Finding::Decided(Verdict::Violated { steps }) = judged.finding
                    && self.seen.insert((property, is_apart))
                {
                    // A violation by clients that only read and write is one for all clients.
                    self.seen.insert((property, true));
                    if self.is_wanted(property) {
                        self.has_told = true;
                        let after = self.begun.elapsed();
                        self.last_violation = Some(after);
                        tell(News { after, what: What::Violated(property, steps) });
                    }
                }
            }
            self.judgements[*index] = Some(judgement);
            self.rounds[*index] += 1;
        }
    }
}
