//! Runs many searches on the available threads. The results are returned in the order of the jobs.

use std::panic::resume_unwind;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::thread;
use std::time::{Duration, Instant};

use holdfast_cluster::Verdict;
use holdfast_cluster::traffic::Traffic;
use holdfast_space::explore::Reductions;

use crate::explore::{
    Cause, End, Explorable, Exploration, Patience, SearchOptions, Sought, Storage, Supervisor,
    Ticket,
};
use crate::guided;
use crate::progress::Progress;
use crate::verdict::{Judgement, Kind, Statement, Status};

const REFRESH: Duration = Duration::from_millis(100);

/// A search to run.
pub struct Job<'a> {
    /// The name in the progress display.
    pub name: &'a str,
    /// The cluster to explore.
    pub cluster: &'a dyn Explorable,
    /// Its properties, with their claimed verdicts if there are any.
    pub claims: Vec<(Statement, Option<Verdict>)>,
    /// Its time limit.
    pub time: Allowance,
    /// Whether the search ends as soon as every claim is decided. Otherwise all states are
    /// explored, also where only violations and witnesses are claimed.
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

impl std::fmt::Debug for Job<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Job").field("name", &self.name).finish_non_exhaustive()
    }
}

impl Job<'_> {
    /// The goal of the search. It can end early only if a trace can confirm each claim.
    fn sought(&self) -> Sought {
        let claims = self.claims.iter().enumerate();
        let claimed = claims.filter(|(_, (statement, _))| statement.kind != Kind::Foundation);
        let are_paths = claimed.clone().all(|(_, (statement, claim))| {
            statement.kind != Kind::Liveness
                && matches!(claim, Some(Verdict::Violated { .. } | Verdict::Reached))
        });
        if self.ends_early && are_paths {
            Sought::Nearest(claimed.map(|(index, _)| index).collect())
        } else {
            Sought::Everything
        }
    }
}

/// The resources for all jobs.
#[derive(Clone, Debug)]
pub struct Resources {
    /// The number of threads.
    pub threads: usize,
    /// The memory limit of the process, in bytes.
    pub memory: u64,
    /// Whether all states are explored, without symmetry reduction.
    pub whole: bool,
    /// Whether to stop after the first difference from a claim.
    pub fail_fast: bool,
    /// The storage of states.
    pub storage: Storage,
}

/// An event for the progress display, which also collects the results.
enum Event {
    Started(usize, Arc<Ticket>),
    Finished(usize, Box<Judgement>),
}

/// Receives the progress and results of jobs, which are identified by their index.
pub trait Observer {
    /// Called many times a second while a job runs, and once after it has ended. It can stop the
    /// job through `ticket`.
    fn running(&mut self, job: usize, ticket: &Ticket) {
        let _ = (job, ticket);
    }

    /// Called with the result of a job. Returns lines to print on standard error.
    fn finished(&mut self, job: usize, judgement: &Judgement) -> Vec<String> {
        let _ = (job, judgement);
        Vec::new()
    }
}

impl Observer for () {}

/// Callbacks with which the caller controls how jobs run. Jobs are identified by their index.
pub trait Caller: Sync {
    /// Whether this result ends the run, if [`Resources::fail_fast`] is set.
    fn is_failure(&self, job: usize, judgement: &Judgement) -> bool {
        let _ = job;
        judgement.status() >= Status::Differs
    }

    /// The properties whose violation ends a job at once, if [`Resources::fail_fast`] is set.
    fn decisive(&self, job: usize) -> Vec<usize> {
        let _ = job;
        Vec::new()
    }

    /// The properties that the guided search tries to violate while a large job runs.
    fn guided(&self, job: usize) -> Vec<usize> {
        let _ = job;
        Vec::new()
    }

    /// The reductions of every job, unless [`Resources::whole`] is set.
    fn reductions(&self) -> Reductions {
        Reductions::SymmetryAndLosses
    }

    /// Where the messages and timers of a job are recorded, if anywhere.
    fn traffic(&self, job: usize) -> Option<&Traffic> {
        let _ = job;
        None
    }
}

impl Caller for () {}

/// Runs all `jobs`: several in parallel with one thread each, or a single one with all threads.
///
/// `caller` controls the searches and decides what counts as a failure, and `observer` receives
/// progress and results. For both, `()` gives the defaults.
pub fn run(
    jobs: &[Job<'_>],
    resources: Resources,
    caller: &dyn Caller,
    observer: &mut dyn Observer,
) -> Vec<Judgement> {
    let supervisor = Supervisor::new(resources.memory).storing(resources.storage.clone());
    let (tell, hear) = channel();
    let begun = Instant::now();
    let threads = resources.threads.clamp(1, jobs.len().max(1));
    let round = Round { caller, jobs, resources, supervisor, next: AtomicUsize::new(0), begun };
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

/// The number of threads that this machine runs at once.
#[must_use]
pub fn cores() -> usize {
    thread::available_parallelism().map_or(1, usize::from)
}

/// The result of `work` for each of `items`, in their order. Each thread takes the next item that
/// is left.
pub fn on_threads<T: Sync, R: Send>(
    items: &[T],
    threads: usize,
    work: impl Fn(&T) -> R + Sync,
) -> Vec<R> {
    on_threads_with(items, threads, || (), |(), item| work(item))
}

/// Like [`on_threads`], but each thread keeps a value of its own from one item to the next, which
/// `new` makes.
pub fn on_threads_with<T: Sync, W, R: Send>(
    items: &[T],
    threads: usize,
    new: impl Fn() -> W + Sync,
    work: impl Fn(&mut W, &T) -> R + Sync,
) -> Vec<R> {
    let next = AtomicUsize::new(0);
    let take_items = || {
        let mut own = new();
        let one_more = || {
            let at = next.fetch_add(1, Ordering::Relaxed);
            Some((at, work(&mut own, items.get(at)?)))
        };
        std::iter::from_fn(one_more).collect::<Vec<_>>()
    };
    let mut results: Vec<_> = thread::scope(|scope| {
        let spawn = |_| scope.spawn(take_items);
        let workers: Vec<_> = (0..threads.clamp(1, items.len().max(1))).map(spawn).collect();
        workers
            .into_iter()
            .flat_map(|worker| worker.join().unwrap_or_else(|panic| resume_unwind(panic)))
            .collect()
    });
    results.sort_by_key(|(at, _)| *at);
    results.into_iter().map(|(_, result)| result).collect()
}

/// The state that the threads share.
struct Round<'a> {
    caller: &'a dyn Caller,
    jobs: &'a [Job<'a>],
    resources: Resources,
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
                Judgement::new(
                    Exploration { end: End::Truncated(cause), ..nothing },
                    job.claims.iter().copied(),
                )
            }
            None => {
                let ticket = self.supervisor.watch(self.patience(index));
                let _ = tell.send(Event::Started(index, Arc::clone(&ticket)));
                self.explore(index, &ticket)
            }
        };
        if self.resources.fail_fast && self.caller.is_failure(index, &judgement) {
            self.supervisor.end_all(Cause::Failure);
        }
        Some((index, judgement))
    }

    fn explore(&self, index: usize, ticket: &Arc<Ticket>) -> Judgement {
        let (job, caller) = (&self.jobs[index], self.caller);
        let decisive = if self.resources.fail_fast { caller.decisive(index) } else { Vec::new() };
        let may_stop = !decisive.is_empty();
        // The index after the last property stands for a panic.
        let sought = if may_stop {
            Sought::Any([decisive, vec![job.claims.len()]].concat())
        } else {
            job.sought()
        };
        let reductions = if self.resources.whole { Reductions::None } else { caller.reductions() };
        let mut found = guided::beside(job.cluster, caller.guided(index), ticket, || {
            job.cluster.explore(
                &sought,
                SearchOptions::with(reductions)
                    .threads(self.threads_for_one())
                    .recording(caller.traffic(index)),
                ticket,
            )
        });
        if may_stop && matches!(found.end, End::Satisfied) {
            found.end = End::Truncated(Cause::Failure);
        }
        Judgement::new(found, job.claims.iter().copied())
    }

    /// The number of threads for each job.
    fn threads_for_one(&self) -> usize {
        if self.jobs.len() == 1 { self.resources.threads.max(1) } else { 1 }
    }

    fn patience(&self, index: usize) -> Patience {
        match self.jobs[index].time {
            Allowance::Own(time) => time.into(),
            Allowance::Shared { time, once_violated } => Patience {
                time: self.share(index, time),
                once_violated: self.share(index, once_violated),
            },
        }
    }

    fn share(&self, index: usize, time: Duration) -> Duration {
        let rounds = (self.jobs.len() - index).div_ceil(self.resources.threads.max(1));
        let rounds = u32::try_from(rounds).unwrap_or(u32::MAX);
        time.saturating_sub(self.begun.elapsed()) / rounds
    }
}

/// The results of all threads, in the order of the jobs. Shows the progress meanwhile.
fn gather(jobs: &[Job<'_>], hear: &Receiver<Event>, observer: &mut dyn Observer) -> Vec<Judgement> {
    let mut progress = Progress::new(jobs.len());
    let mut results = vec![None; jobs.len()];
    loop {
        match hear.recv_timeout(REFRESH) {
            Ok(Event::Started(index, ticket)) => progress.start(index, jobs[index].name, ticket),
            Ok(Event::Finished(index, judgement)) => {
                let own = progress.tickets().filter(|(other, _)| *other == index);
                own.for_each(|(_, ticket)| observer.running(index, ticket));
                progress.finish(index);
                observer.finished(index, &judgement).iter().for_each(|line| progress.say(line));
                results[index] = Some(*judgement);
            }
            Err(RecvTimeoutError::Timeout) => progress.refresh(),
            Err(RecvTimeoutError::Disconnected) => break,
        }
        progress.tickets().for_each(|(index, ticket)| observer.running(index, ticket));
    }
    results.into_iter().map(|result| result.expect("every job has a result")).collect()
}
