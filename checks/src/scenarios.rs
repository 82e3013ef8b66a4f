//! Explores the hand-written scenarios of the protocols.

use std::time::Duration;

use holdfast_cluster::Tier;
use holdfast_cluster::traffic::Traffic;

use crate::catalog::{Entry, is_own};
use crate::deliveries::Deliveries;
use crate::explore::{Reductions, Sought, Storage, Supervisor};
use crate::report::Outcome;
use crate::report::differences::has_harm;
use crate::report::gaps::Stage;
use crate::resources::Limits;
use crate::schedule::{self, Allowance, Caller, Job, Observer, Resources};
use crate::verdict::{Judgement, Kind, Status};

/// The scenarios that are explored again with every message get 15 seconds in total, or 5 after the first violation.
/// `--time` replaces that with a limit for each.
const RELAXED: Allowance =
    Allowance::Shared { time: Duration::from_secs(15), once_violated: Duration::from_secs(5) };

/// The time for all quick scenarios that have exploded. `--time` replaces it with a limit for each.
const EXPLODED: Duration = Duration::from_secs(30);

/// How `check run` explores scenarios.
#[derive(Clone)]
pub(crate) struct Exploring<'a> {
    pub(crate) limits: &'a Limits,
    /// Whether the run ends at the first harm. Changed behaviour does not end it.
    pub(crate) fail_fast: bool,
    /// Whether a failure goes to standard error at once.
    pub(crate) tells_news: bool,
    pub(crate) storage: Storage,
    pub(crate) deliveries: &'a Deliveries,
}

/// The scenarios of one call, as the scheduler asks about them.
struct Batch<'a> {
    entries: &'a [&'a Entry],
    deliveries: &'a Deliveries,
}

impl Caller for Batch<'_> {
    fn is_failure(&self, job: usize, judgement: &Judgement) -> bool {
        has_harm(self.entries[job], judgement)
    }

    fn reductions(&self) -> Reductions {
        Reductions::USUAL
    }

    fn traffic(&self, job: usize) -> Option<&Traffic> {
        // Only the quick tier counts, so that the result is the same with any other tier beside it.
        let entry = Some(self.entries[job]).filter(|it| it.tier == Tier::Quick)?;
        self.deliveries.traffic(entry.family, Stage::Scenarios)
    }
}

/// Explores scenarios within `limits`. With `fail_fast`, it stops at the first difference from a claim.
pub fn explore<'a>(entries: Vec<&'a Entry>, limits: &Limits, fail_fast: bool) -> Vec<Outcome<'a>> {
    let resources = limits.resources(entries.iter().map(|entry| entry.tier), fail_fast);
    outcomes(&entries, schedule::run(&jobs(&entries, limits), resources))
}

impl Exploring<'_> {
    pub(crate) fn explore<'a>(
        &self,
        entries: &[&'a Entry],
        observer: &mut dyn Observer,
    ) -> Vec<Outcome<'a>> {
        self.run(entries, &jobs(entries, self.limits), observer)
    }

    /// Explores scenarios that have exploded. The quick ones share their time, so that the run ends however many there are.
    pub(crate) fn explore_exploded<'a>(
        &self,
        entries: &[&'a Entry],
        observer: &mut dyn Observer,
    ) -> Vec<Outcome<'a>> {
        let mut jobs = jobs(entries, self.limits);
        for (job, entry) in jobs.iter_mut().zip(entries) {
            if self.limits.time.is_none() && entry.tier == Tier::Quick {
                job.time = Allowance::Shared { time: EXPLODED, once_violated: EXPLODED };
            }
        }
        self.run(entries, &jobs, observer)
    }

    fn run<'a>(
        &self,
        entries: &[&'a Entry],
        jobs: &[Job<'_>],
        observer: &mut dyn Observer,
    ) -> Vec<Outcome<'a>> {
        let resources = Resources { storage: self.storage.clone(), ..self.resources(entries) };
        let batch = Batch { entries, deliveries: self.deliveries };
        outcomes(entries, schedule::run_for(&batch, jobs, resources, observer))
    }

    /// Looks for harm that a wrong `is_obsolete` has hidden: the scenarios among `explored` that dropped a message with an
    /// effect are explored again with all messages, smallest first. Returns those that do not pass then.
    pub(crate) fn explore_relaxed<'a>(
        &self,
        explored: impl Iterator<Item = &'a Outcome<'a>>,
    ) -> Vec<Outcome<'static>> {
        let has_dropped = |it: &&Outcome<'_>| {
            it.judgement
                .judged
                .iter()
                .any(|it| it.statement.kind == Kind::Foundation && it.is_wrong())
        };
        let mut misled: Vec<_> = explored.filter(has_dropped).collect();
        misled.sort_by_key(|it| it.judgement.exploration.states);
        // Leaked: the process reports them, and ends.
        let relaxed = Vec::leak(misled.iter().filter_map(|it| it.entry.relaxed()).collect());
        let entries: Vec<&Entry> = relaxed.iter().collect();
        let mut jobs = jobs(&entries, self.limits);
        if self.limits.time.is_none() {
            jobs.iter_mut().for_each(|job| job.time = RELAXED);
        }
        let batch = Batch { entries: &entries, deliveries: &Deliveries::default() };
        let mut outcomes =
            outcomes(&entries, schedule::run_for(&batch, &jobs, self.resources(&entries), &mut ()));
        outcomes.retain(|it| it.judgement.status() != Status::Fine);
        outcomes
    }

    /// Whether `--fail-fast` ends the run after these outcomes.
    pub(crate) fn is_over<'a>(&self, outcomes: impl IntoIterator<Item = &'a Outcome<'a>>) -> bool {
        self.fail_fast && outcomes.into_iter().any(|it| has_harm(it.entry, &it.judgement))
    }

    fn resources(&self, entries: &[&Entry]) -> Resources {
        self.limits.resources(entries.iter().map(|entry| entry.tier), self.fail_fast)
    }
}

fn jobs<'a>(entries: &[&'a Entry], limits: &Limits) -> Vec<Job<'a>> {
    let job = |entry: &&'a Entry| Job {
        name: entry.name,
        cluster: &*entry.cluster,
        claims: entry.claims.iter().map(|(what, claimed)| (*what, Some(*claimed))).collect(),
        time: Allowance::Own(limits.time(entry.tier)),
        ends_early: is_own(),
    };
    entries.iter().map(job).collect()
}

fn outcomes<'a>(entries: &[&'a Entry], judgements: Vec<Judgement>) -> Vec<Outcome<'a>> {
    entries.iter().zip(judgements).map(|(entry, judgement)| Outcome { entry, judgement }).collect()
}

/// Searches for the shortest trace to a violation or witness of `property`.
pub(crate) fn nearest(entry: &Entry, property: usize, limits: &Limits) -> Judgement {
    let resources = limits.resources(std::iter::once(entry.tier), false);
    let supervisor = Supervisor::new(resources.memory);
    let ticket = supervisor.watch(limits.time(entry.tier));
    let (sought, threads) = (Sought::Nearest(vec![property]), resources.threads);
    entry.judgement(if resources.whole {
        entry.cluster.explore_whole(&sought, threads, &ticket)
    } else {
        entry.cluster.explore(&sought, threads, &ticket)
    })
}
