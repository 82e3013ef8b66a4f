//! A *lane* is a queue of transactions that would conflict with each other. It does no I/O itself.
//!
//! If many clients read and wrote one key independently, as with a rate limiter, all but one would
//! fail on each attempt. So a lane runs a batch of transactions one after another on the same
//! snapshot, and commits their writes together.
//!
//! The transactions of one connection take effect in order. Whenever one of them drops out of a
//! batch unanswered, the lane returns the later ones to their connection.

use std::collections::{BTreeSet, VecDeque};
use std::time::{Duration, Instant};

use holdfast_models::vocabulary::{
    Key, LogPosition, Operation, Outcome, Refusal, Reserved, Token, Value,
};

use super::clock::{Clock, Reading};
use super::run::RunResult;
use super::turn::Turns;
use super::{Ended, Job, JobId, Manner, Room, Snapshot, Watched};
use crate::native::{Failure, fits_answer};
use crate::redis::codec::Response;
use crate::redis::command::failure::{failed, too_much_named};
use crate::redis::command::gather::unexpected;
use crate::redis::command::step::{Answered, MOST_OVERTAKEN};
use crate::redis::command::wait::Updated;
use crate::redis::lua::{Time, Timer};

/// The maximum number of jobs in a batch.
const MOST_JOBS: usize = 64;

/// The number of keys to read at which a batch is full.
const MOST_READS: usize = 1_024;

/// The number of attempts after which a batch is split, so that jobs on other keys do not starve
/// with those on a contended one. Turns usually settle conflicts between lanes earlier, but plain
/// writes ignore turns.
const MOST_ATTEMPTS: u32 = 32;

/// The processor time after which a batch runs no more jobs, because all other clients wait.
const BATCH_TIME: Time = Time::Processor(Duration::from_millis(20));

const CONFLICT: Failure = Failure::Refused(Refusal::Conflict);

/// What a lane needs next.
pub(crate) enum Next {
    /// An operation, with its session token and deadline.
    Ask(Operation, Token, Instant),
    /// A thread that calls [`Job::run_slowly`].
    Run(Job, Snapshot),
    /// The lane has no jobs left.
    End,
}

/// A job that has run on a thread of its own.
pub(crate) struct Ran {
    pub(super) job: Job,
    pub(super) snapshot: Snapshot,
    pub(super) run: RunResult,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Lane {
    waiting: VecDeque<Job>,
    batch: Vec<Job>,
    phase: Phase,
    /// The response of each job of the batch that has run. It holds if the writes are committed.
    responses: Vec<Response>,
    turns: Turns,
    clock: Clock,
    /// Whether another lane had the turn in the last snapshot.
    must_wait: bool,
    /// Whether the last run had writes. Then it is not repeated while the lane must wait.
    has_writes: bool,
    /// The number of times that the batch has begun again since it was formed or split.
    attempts: u32,
    /// The latest position of the log that the lane or one of its jobs has seen.
    seen: Token,
    /// The position of the last snapshot.
    read_at: LogPosition,
    /// Whether snapshots may miss updates that other clients have completed.
    reads_may_lag: bool,
    /// The time of day in the last snapshot, and whether the next one keeps it because it only adds
    /// keys.
    time: Option<Reading>,
    keeps_time: bool,
    ended: Vec<(JobId, Ended)>,
}

/// What the batch waits for.
#[derive(Clone, Debug, Default)]
enum Phase {
    Claiming,
    AskingTime,
    Reading(Vec<Key>),
    #[default]
    Running,
    Writing,
    /// Whether a watched key has caused the last conflict.
    Watching,
}

impl Lane {
    /// An empty lane. If it has a `name`, it claims turns and uses the leader's clock.
    pub(crate) fn new(name: Option<Value>, reads_may_lag: bool) -> Self {
        let (clock, turns) = (Clock::new(name.is_some()), Turns::new(name));
        Self { clock, turns, reads_may_lag, ..Self::default() }
    }

    pub(crate) fn push(&mut self, job: Job) {
        self.waiting.push_back(job);
    }

    /// Lets all jobs end with the answer to the lane's present operation.
    pub(crate) fn give_up(&mut self, now: Instant) {
        self.batch.iter_mut().chain(&mut self.waiting).for_each(|job| job.deadline = now);
    }

    /// The jobs that have left the lane since the last call.
    pub(crate) fn take_ended(&mut self) -> Vec<(JobId, Ended)> {
        std::mem::take(&mut self.ended)
    }

    /// The operation that ends the lane's turn, if it still has one after its last job.
    pub(crate) fn into_release(self) -> Option<Operation> {
        let writes = Some(self.turns.release()).filter(|writes| !writes.is_empty())?;
        Some(Operation::Transact { reads: Vec::new(), writes, unchanged: Vec::new() })
    }

    /// Begins an attempt with the jobs that are left, and with as many waiting ones as fit into the
    /// batch.
    pub(crate) fn begin(&mut self, now: Instant) -> Next {
        loop {
            self.fill(now);
            if self.batch.is_empty() {
                return Next::End;
            }
            if let Some(claim) = self.turns.claim() {
                return self.ask(Phase::Claiming, claim);
            }
            if let Some(request) = self.clock.request(&self.batch) {
                return self.ask(Phase::AskingTime, request);
            }
            if let Some(next) = self.read() {
                return next;
            }
        }
    }

    /// Reads the snapshot of the batch. If this returns `None`, a new attempt begins.
    fn read(&mut self) -> Option<Next> {
        // An old time of day is still right if no key has been written since.
        let kept =
            self.batch.iter().filter(|_| self.keeps_time).flat_map(|job| &job.transaction.reads);
        let mut unchanged: Watched = kept.map(|key| (key.clone(), self.read_at)).collect();
        unchanged.extend(self.batch.first()?.transaction.watched.clone());
        let unchanged = Vec::from_iter(unchanged);
        let reads = self.batch.iter().flat_map(|job| job.transaction.registers());
        let reads = reads.chain(self.clock.registers(&self.batch));
        let reads: BTreeSet<_> = reads.chain(self.turns.registers(&self.batch)).collect();
        if reads.is_empty() && unchanged.is_empty() {
            return self.run(Snapshot::of(std::iter::empty()));
        }
        let (reads, writes) = (Vec::from_iter(reads), Vec::new());
        Some(
            self.ask(
                Phase::Reading(reads.clone()),
                Operation::Transact { reads, writes, unchanged },
            ),
        )
    }

    /// Reads without admitting new jobs, each of which would need a newer time of day.
    fn read_time(&mut self, now: Instant) -> Next {
        (now < self.deadline()).then(|| self.read()).flatten().unwrap_or_else(|| self.begin(now))
    }

    fn fill(&mut self, now: Instant) {
        (self.attempts, self.keeps_time) = (self.attempts + 1, false);
        if self.attempts > MOST_ATTEMPTS {
            self.split();
        }
        if self.requeue().is_empty() {
            (self.attempts, self.has_writes) = (0, false);
            self.turns.forget_conflicts();
        }
        // A commit ends at the earliest deadline of its batch, so a job does not join one that has
        // much less time.
        let left = |job: &Job| job.deadline.saturating_duration_since(now);
        let fits =
            |job: &Job, batch: &[Job]| batch.first().is_none_or(|it| left(it) >= left(job) / 4);
        let mut reads = 0;
        while self.batch.len() < MOST_JOBS
            && reads < MOST_READS
            && let Some(job) = self.waiting.pop_front_if(|job| fits(job, &self.batch))
        {
            if job.deadline <= now {
                self.answer(&job, failed(Failure::Unanswered), None);
            } else if job.transaction.conflicts > MOST_OVERTAKEN {
                self.answer(&job, failed(CONFLICT), None);
            } else {
                reads += job.transaction.reads.len();
                self.seen = self.seen.max(job.seen);
                self.batch.push(job);
            }
        }
    }

    /// Puts the batch back at the front of the queue. Returns the job id of its jobs.
    fn requeue(&mut self) -> BTreeSet<JobId> {
        let job_ids = self.batch.iter().map(|job| job.job_id).collect();
        self.batch.drain(..).rev().for_each(|job| self.waiting.push_front(job));
        self.responses.clear();
        job_ids
    }

    fn ask(&mut self, phase: Phase, operation: Operation) -> Next {
        self.phase = phase;
        Next::Ask(operation, self.seen, self.deadline())
    }

    fn deadline(&self) -> Instant {
        self.batch.iter().map(|job| job.deadline).min().expect("a batch has a job")
    }

    /// Handles the answer to the lane's operation, which has the session token `seen`.
    pub(crate) fn on_answer(
        &mut self,
        answered: Answered,
        (seen, updated): (Token, Option<Updated>),
        now: Instant,
    ) -> Next {
        if self.batch.is_empty() {
            return self.begin(now);
        }
        self.seen = self.seen.max(seen);
        // Another node could not send such a long answer, and the result must not depend on the
        // node.
        let answered =
            answered.and_then(|it| fits_answer(&it).then_some(it).ok_or(Failure::AnswerTooLong));
        let is_watching = self.batch.iter().any(|job| !job.transaction.watched.is_empty());
        match (std::mem::take(&mut self.phase), answered) {
            (Phase::Claiming, Ok(Outcome::Transacted(holder))) => {
                self.turns.on_claimed(holder.first().and_then(Option::as_ref));
            }
            (Phase::Claiming, _) => self.turns.on_claimed(None),
            (Phase::AskingTime, Ok(_)) => {
                self.clock.on_logged(&self.batch, seen.0);
                return self.read_time(now);
            }
            (Phase::AskingTime, Err(Failure::Refused(Refusal::Full))) => {
                self.clock.is_store_full = true
            }
            (Phase::AskingTime, Err(Failure::Indeterminate)) => {
                // This is also how a node reports that the leader's store is full.
                self.clock.is_store_full = true;
                self.on_failure(Failure::Unanswered, now)
            }
            (Phase::Reading(_), Ok(_)) if self.clock.is_after(seen.0, &self.batch) => {
                return self.read_time(now);
            }
            (Phase::Reading(reads), Ok(Outcome::Transacted(found)))
                if found.len() == reads.len() =>
            {
                self.read_at = seen.0;
                if let Some(next) = self.run(Snapshot::of(reads.into_iter().zip(found))) {
                    return next;
                }
            }
            (Phase::Watching, Err(CONFLICT)) => self.fail(&Response::NoArray),
            (Phase::Watching, Ok(_)) => self.on_conflict(),
            (_, Err(CONFLICT)) if is_watching => return self.check_watched(),
            // The conditions that keep the time have made the read too long. A new attempt needs
            // none.
            (Phase::Reading(_), Err(Failure::TooLong)) if self.keeps_time => {}
            // Under certification, a read can conflict too, because it deletes the expired keys
            // that it finds.
            (_, Err(CONFLICT)) => self.on_conflict(),
            (Phase::Writing, Ok(Outcome::Transacted(_))) => {
                self.turns.on_committed();
                self.succeed(updated);
            }
            (_, Err(failure)) => self.on_failure(failure, now),
            (_, Ok(_)) => self.fail(&unexpected()),
        }
        self.begin(now)
    }

    /// Asks only whether a watched key has changed. No other conflict may abort an `EXEC`.
    fn check_watched(&mut self) -> Next {
        let unchanged = self.batch.iter().flat_map(|job| job.transaction.watched.clone()).collect();
        let (reads, writes) = Default::default();
        self.ask(Phase::Watching, Operation::Transact { reads, writes, unchanged })
    }

    fn on_conflict(&mut self) {
        self.turns.on_conflict();
        self.batch.iter_mut().for_each(|job| job.transaction.conflicts += 1);
    }

    /// Returns the jobs that do not read the contended key, or all if that is unknown and their
    /// keys differ.
    fn split(&mut self) {
        self.attempts = 0;
        if let Some(key) = self.turns.blamed().cloned() {
            self.disperse(|job| !job.transaction.reads.contains(&key));
        } else if self.batch.windows(2).any(|it| it[0].transaction.reads != it[1].transaction.reads)
        {
            self.disperse(|_| true);
        }
    }

    fn on_failure(&mut self, failure: Failure, now: Instant) {
        let is_size = [Failure::TooLong, Failure::AnswerTooLong, Failure::Refused(Refusal::Full)];
        let is_command = self.batch.iter().all(|job| job.transaction.only_key().is_some());
        if is_size.contains(&failure) && self.batch.len() > 1 {
            // One job must not fail because another one is large.
            self.disperse(|_| true);
        } else if failure == Failure::TooLong && !is_command {
            self.fail(&too_much_named());
        } else if [Failure::Unanswered, Failure::Unreachable, Failure::NoLeader].contains(&failure)
        {
            // Nothing was changed, and jobs that came later still have time.
            let over = self.deadline().max(now);
            for job in self.batch.extract_if(.., |job| job.deadline <= over).collect::<Vec<_>>() {
                self.answer(&job, failed(failure), None);
            }
        } else {
            self.fail(&failed(failure));
        }
    }

    /// Returns the jobs of the batch that have to leave, so that each runs alone.
    fn disperse(&mut self, leaves: impl Fn(&Job) -> bool) {
        let batch = self.requeue();
        while let Some(job) = self.waiting.pop_front_if(|job| batch.contains(&job.job_id)) {
            if leaves(&job) {
                self.give_back_later(job.job_id, Manner::Batched);
                self.give_back(job, Manner::Alone);
            } else {
                self.batch.push(job);
            }
        }
    }

    /// Runs the jobs one after another on the snapshot. If this returns `None`, a new attempt
    /// begins.
    fn run(&mut self, mut snapshot: Snapshot) -> Option<Next> {
        if !self.keeps_time {
            self.time = self.clock.read(&self.batch, |key| snapshot.at(key));
        }
        snapshot.set_time(self.time);
        self.must_wait = self.turns.see(&snapshot);
        if self.must_wait && self.has_writes {
            return None;
        }
        if let Some(job) = self.batch.first().filter(|job| job.transaction.manner == Manner::Slow) {
            return Some(Next::Run(job.clone(), snapshot));
        }
        let (batch, mut deferred, timer) = (self.requeue(), Vec::new(), Timer::new(BATCH_TIME));
        while let Some(mut job) = self.waiting.pop_front_if(|job| batch.contains(&job.job_id)) {
            let is_over = snapshot.is_full() || timer.is_over();
            let run = if is_over { RunResult::Again } else { job.run_inline(&mut snapshot) };
            deferred.extend(self.on_run(job, run));
        }
        deferred.into_iter().rev().for_each(|job| self.waiting.push_front(job));
        self.write(snapshot)
    }

    /// Handles the result of one job. Returns the job if it belongs into the next batch.
    fn on_run(&mut self, job: Job, run: RunResult) -> Option<Job> {
        match run {
            RunResult::Done(response) => {
                self.responses.push(response);
                self.batch.push(job);
            }
            RunResult::Incomplete => self.batch.push(job),
            RunResult::Again => {
                self.give_back_later(job.job_id, Manner::Pipelined);
                return Some(job);
            }
            RunResult::Slow => {
                self.give_back_later(job.job_id, Manner::Pipelined);
                self.give_back(job, Manner::Slow);
            }
            RunResult::Long(length) => {
                // The later responses are probably long too, and each attempt would read all their
                // values in vain.
                self.give_back_later(job.job_id, Manner::Batched);
                self.ended.push((job.job_id, Ended::Postponed(job.transaction, length)));
            }
        }
        None
    }

    /// Handles the result of the thread that has run the only job.
    pub(crate) fn on_ran(&mut self, Ran { job, snapshot, run }: Ran, now: Instant) -> Next {
        self.batch.clear();
        let deferred = self.on_run(job, run);
        self.waiting.extend(deferred);
        self.write(snapshot).unwrap_or_else(|| self.begin(now))
    }

    /// Handles the lack of a thread for the only job.
    pub(crate) fn on_busy(&mut self, now: Instant) -> Next {
        let text = "BUSY too many long scripts are running at this node, nothing was changed";
        self.fail(&Response::Error(text.to_owned()));
        self.begin(now)
    }

    /// Submits the writes of the batch. Without writes, the responses hold at the snapshot. If a
    /// job has run incompletely, the whole batch reads and runs again instead.
    fn write(&mut self, snapshot: Snapshot) -> Option<Next> {
        if self.responses.len() < self.batch.len() {
            self.responses.clear();
            self.keeps_time = true;
            return self.read();
        }
        let first = &self.batch.first()?.transaction;
        let (mut writes, mut unchanged) = snapshot.into_update(self.read_at);
        writes.extend(self.turns.release());
        // A follower's snapshot may lack a key that a command deletes. Then only the log can
        // confirm that the update changes nothing.
        let may_be_stale =
            !unchanged.is_empty() && (self.reads_may_lag || self.seen.0 > self.read_at);
        let is_update = self.batch.iter().any(|job| job.transaction.may_write());
        if writes.is_empty() && may_be_stale && is_update {
            writes.push((Reserved::Barrier.key(), None));
        }
        self.has_writes = !writes.is_empty();
        if !self.has_writes {
            self.succeed(None);
            return None;
        }
        // A watched key keeps its older position.
        unchanged.extend(first.watched.clone());
        let (reads, unchanged) = (Vec::new(), Vec::from_iter(unchanged));
        let commit = Operation::Transact { reads, writes, unchanged };
        (!self.must_wait).then(|| self.ask(Phase::Writing, commit))
    }

    fn succeed(&mut self, updated: Option<Updated>) {
        let responses = std::mem::take(&mut self.responses);
        for (job, response) in std::mem::take(&mut self.batch).iter().zip(responses) {
            self.answer(job, response, updated);
        }
    }

    fn fail(&mut self, response: &Response) {
        for job in std::mem::take(&mut self.batch) {
            self.answer(&job, response.clone(), None);
        }
    }

    fn answer(&mut self, job: &Job, response: Response, updated: Option<Updated>) {
        self.ended.push((job.job_id, Ended::Answered(response, self.seen, updated)));
    }

    fn give_back(&mut self, mut job: Job, manner: Manner) {
        job.transaction.manner = job.transaction.manner.max(manner);
        // The time that a command waits for earlier ones of its connection does not count.
        let deadline = matches!(job.room, Room::Next(_)).then_some(job.deadline);
        self.ended.push((job.job_id, Ended::Returned(job.transaction, deadline)));
    }

    /// Returns the waiting jobs of a job id's connection, which must not overtake its job.
    fn give_back_later(&mut self, job_id: JobId, manner: Manner) {
        for job in std::mem::take(&mut self.waiting) {
            if job.job_id.connection == job_id.connection {
                self.give_back(job, manner);
            } else {
                self.waiting.push_back(job);
            }
        }
    }
}
