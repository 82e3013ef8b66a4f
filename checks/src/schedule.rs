//! Runs many searches on the available threads. The results are returned in the order of the jobs.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::thread;
use std::time::{Duration, Instant};

use holdfast_cluster::Verdict;
use holdfast_cluster::traffic::Traffic;
use holdfast_space::explore::Reductions;

use crate::catalog::AnyScenario;
use crate::explore::{
    Cause, End, Exploration, Patience, Resources, SearchHandle, SearchOptions, Sought, Supervisor,
};
use crate::guided;
use crate::progress::Progress;
use crate::verdict::{Judgement, Kind, Status};

const REFRESH: Duration = Duration::from_millis(100);

/// How some scenarios are explored. The search of one scenario is called a job.
pub struct Schedule<'a> {
    /// The resources for all jobs.
    pub resources: Resources,
    /// The time limit of a scenario.
    pub time: &'a (dyn Fn(&AnyScenario) -> Allowance + Sync),
    /// Whether a search ends as soon as every claim is decided. Otherwise all states are explored,
    /// also where only violations and witnesses are claimed.
    pub ends_early: bool,
}

/// The time limit of a job.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Allowance {
    /// A limit for this job alone.
    Own(Duration),
    /// A share of the time that is left for all jobs. Time that one job does not need goes to later
    /// ones.
    Shared {
        /// The time for all jobs.
        time: Duration,
        /// The time for all jobs once one has found a violation.
        once_violated: Duration,
    },
}

/// The goal of a search. It can end early only if a trace can confirm each claim.
fn sought(scenario: &AnyScenario, ends_early: bool) -> Sought {
    let claims = scenario.claims.iter().enumerate();
    let claimed = claims.filter(|(_, (statement, _))| statement.kind != Kind::Foundation);
    let are_paths = claimed.clone().all(|(_, (statement, claim))| {
        statement.kind != Kind::Liveness
            && matches!(claim, Verdict::Violated { .. } | Verdict::Reached)
    });
    if ends_early && are_paths {
        Sought::Nearest(claimed.map(|(index, _)| index).collect())
    } else {
        Sought::Everything
    }
}

/// An event for the progress display, which also collects the results.
enum Event {
    Started(usize, Arc<SearchHandle>),
    Finished(usize, Box<Judgement>),
}

/// Receives the progress and results of jobs, which are identified by their index.
pub trait Observer {
    /// Called many times a second while a job runs, and once after it has ended. It can stop the
    /// job through `handle`.
    fn running(&mut self, _job: usize, _: &SearchHandle) {}

    /// Called with the result of a job. Returns lines to print on standard error.
    fn finished(&mut self, _job: usize, _: &Judgement) -> Vec<String> {
        Vec::new()
    }
}

impl Observer for () {}

/// Callbacks with which the caller controls how jobs run. Jobs are identified by their index.
pub trait Caller: Sync {
    /// Whether this result ends the run, if [`Resources::fail_fast`] is set.
    fn is_failure(&self, _job: usize, judgement: &Judgement) -> bool {
        judgement.status() >= Status::Differs
    }

    /// The properties whose violation ends a job at once, if [`Resources::fail_fast`] is set.
    fn decisive(&self, _job: usize) -> Vec<usize> {
        Vec::new()
    }

    /// The properties that the guided search tries to violate while a large job runs.
    fn guided(&self, _job: usize) -> Vec<usize> {
        Vec::new()
    }

    /// The reductions of every job, unless [`Resources::whole`] is set.
    fn reductions(&self) -> Reductions {
        Reductions::SymmetryAndLosses
    }

    /// Where the messages and timers of a job are recorded, if anywhere.
    fn traffic(&self, _job: usize) -> Option<&Traffic> {
        None
    }
}

impl Caller for () {}

/// Runs all `jobs`: several in parallel with one thread each, or a single one with all threads.
///
/// `caller` controls the searches and decides what counts as a failure, and `observer` receives
/// progress and results. For both, `()` gives the defaults.
pub fn run(
    jobs: &[&AnyScenario],
    schedule: Schedule<'_>,
    caller: &dyn Caller,
    observer: &mut dyn Observer,
) -> Vec<Judgement> {
    let resources = &schedule.resources;
    let supervisor = Supervisor::new(resources.memory).storing(resources.storage.clone());
    let (tell, hear) = channel();
    let begun = Instant::now();
    let threads = resources.threads.clamp(1, jobs.len().max(1));
    let round = Round { caller, jobs, schedule, supervisor, next: AtomicUsize::new(0), begun };
    thread::scope(|scope| {
        for _ in 0..threads {
            let (tell, round) = (tell.clone(), &round);
            scope.spawn(move || {
                while let Some((index, judgement)) = round.one_more(&tell) {
                    // The jobs continue even if the receiver is gone.
                    let _ = tell.send(Event::Finished(index, Box::new(judgement)));
                }
            });
        }
        drop(tell);
        gather(jobs, &hear, observer)
    })
}

/// The state that the threads share.
struct Round<'a> {
    caller: &'a dyn Caller,
    jobs: &'a [&'a AnyScenario],
    schedule: Schedule<'a>,
    supervisor: Supervisor,
    next: AtomicUsize,
    begun: Instant,
}

impl Round<'_> {
    /// Runs the next job that no thread has taken, if there is one.
    fn one_more(&self, tell: &Sender<Event>) -> Option<(usize, Judgement)> {
        let index = self.next.fetch_add(1, Ordering::Relaxed);
        let job = self.jobs.get(index)?;
        let judgement = match self.supervisor.is_over() {
            Some(cause) => {
                let nothing = Exploration::partial(vec![None; job.claims.len()]);
                job.judgement(Exploration { end: End::Truncated(cause), ..nothing })
            }
            None => {
                let handle = self.supervisor.watch(self.patience(index));
                let _ = tell.send(Event::Started(index, Arc::clone(&handle)));
                self.explore(index, &handle)
            }
        };
        if self.schedule.resources.fail_fast && self.caller.is_failure(index, &judgement) {
            self.supervisor.end_all(Cause::Failure);
        }
        Some((index, judgement))
    }

    fn explore(&self, index: usize, handle: &Arc<SearchHandle>) -> Judgement {
        let (job, caller, resources) = (&self.jobs[index], self.caller, &self.schedule.resources);
        let decisive = if resources.fail_fast { caller.decisive(index) } else { Vec::new() };
        let may_stop = !decisive.is_empty();
        // The index after the last property stands for a panic.
        let sought = if may_stop {
            Sought::Any([decisive, vec![job.claims.len()]].concat())
        } else {
            sought(job, self.schedule.ends_early)
        };
        let reductions = if resources.whole { Reductions::None } else { caller.reductions() };
        let threads = if self.jobs.len() == 1 { resources.threads.max(1) } else { 1 };
        let options = SearchOptions::with(reductions).threads(threads);
        let mut found = guided::beside(&job.cluster, caller.guided(index), handle, || {
            job.cluster.explore(&sought, options.recording(caller.traffic(index)), handle)
        });
        if may_stop && matches!(found.end, End::Satisfied) {
            found.end = End::Truncated(Cause::Failure);
        }
        job.judgement(found)
    }

    fn patience(&self, index: usize) -> Patience {
        match (self.schedule.time)(self.jobs[index]) {
            Allowance::Own(time) => time.into(),
            Allowance::Shared { time, once_violated } => Patience {
                time: self.share(index, time),
                once_violated: self.share(index, once_violated),
            },
        }
    }

    fn share(&self, index: usize, time: Duration) -> Duration {
        let rounds = (self.jobs.len() - index).div_ceil(self.schedule.resources.threads.max(1));
        let rounds = u32::try_from(rounds).unwrap_or(u32::MAX);
        time.saturating_sub(self.begun.elapsed()) / rounds
    }
}

/// The results of all threads, in the order of the jobs. Shows the progress meanwhile.
fn gather(
    jobs: &[&AnyScenario],
    hear: &Receiver<Event>,
    observer: &mut dyn Observer,
) -> Vec<Judgement> {
    let mut progress = Progress::new(jobs.len());
    let mut results = vec![None; jobs.len()];
    loop {
        match hear.recv_timeout(REFRESH) {
            Ok(Event::Started(index, handle)) => progress.start(index, jobs[index].name, handle),
            Ok(Event::Finished(index, judgement)) => {
                let own = progress.handles().filter(|(other, _)| *other == index);
                own.for_each(|(_, handle)| observer.running(index, handle));
                progress.finish(index);
                observer.finished(index, &judgement).iter().for_each(|line| progress.say(line));
                results[index] = Some(*judgement);
            }
            Err(RecvTimeoutError::Timeout) => progress.refresh(),
            Err(RecvTimeoutError::Disconnected) => break,
        }
        progress.handles().for_each(|(index, handle)| observer.running(index, handle));
    }
    results.into_iter().map(|result| result.expect("every job has a result")).collect()
}
