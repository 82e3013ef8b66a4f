//! One lane, which is a queue of transactions with the same first key. It takes a batch of them through three phases: read a
//! snapshot, run the scripts, and write the results. The lane does no I/O itself.

use std::collections::{BTreeSet, VecDeque};
use std::time::{Duration, Instant};

use holdfast_models::vocabulary::{
    Key, LogPosition, Only, Operation, Outcome, Refusal, Timed, Token, Until, Value,
};

use super::slow::exceeded;
use super::{Done, Job, Output};
use crate::digest::digest;
use crate::gateway::mailbox::Ran;
use crate::gateway::wanted::Finished;
use crate::native::{Failure, fits_answer};
use crate::redis::commands::{Scripted, Snapshot, Updated, failed, too_much_named};
use crate::redis::lua::{Limits, Stop, Time};
use crate::redis::resp::Response;

/// What a script may use on the gateway's own thread, while all other clients wait. One that needs more runs again on another thread.
const INLINE: Limits = Limits { time: Time::Processor(Duration::from_millis(5)), memory: 2 << 20 };

/// The greatest number of jobs in a batch.
const BATCH: usize = 64;

/// The number of conflicts in a row after which a lane claims the turn.
const PATIENCE: u32 = 2;

/// The TTL of a turn, in milliseconds. The other nodes wait so long if its holder fails.
const TURN: u64 = 1_000;

/// The prefix of the registers of turns. Their names are reserved, so clients do not see them.
const TURNS: &str = "\0expires\0turn-";

/// What a lane needs next.
pub(super) enum Next {
    /// An operation, with its session token and deadline.
    Ask(Operation, Token, Instant),
    /// A thread for this transaction.
    Run(Box<Scripted>, Snapshot, Instant),
    /// Nothing: it has no jobs left.
    End,
}

pub(super) struct Lane {
    key: Option<Key>,
    /// The register of the key's turn, and what it holds while this lane has the turn.
    turn: Option<(Key, Value)>,
    /// Whether its only job needs a thread.
    is_slow: bool,
    waiting: VecDeque<Job>,
    batch: Vec<Job>,
    phase: Phase,
    /// The latest position of the log that the lane or one of its jobs has seen.
    seen: Token,
    /// The position of the last snapshot.
    read_at: LogPosition,
    conflicts: u32,
}

/// What the batch waits for.
enum Phase {
    Claiming,
    Reading(Vec<Key>),
    Running,
    /// With the response of each job, which it gets if the writes are committed.
    Writing(Vec<Response>),
}

impl Lane {
    pub(super) fn new(job: Job, claimant: Option<Value>, is_slow: bool) -> Self {
        let key = job.scripted.first_key();
        let turn = key.as_ref().zip(claimant).map(|(key, me)| {
            let name = format!("{TURNS}{:016x}", digest(b"holdfast turn", key.as_bytes()));
            (Key::from(&*name), me)
        });
        let (waiting, batch, seen) = ([job].into(), Vec::new(), Token::default());
        let (phase, read_at) = (Phase::Running, LogPosition::ZERO);
        Self { key, turn, is_slow, waiting, batch, phase, seen, read_at, conflicts: 0 }
    }

    pub(super) fn push(&mut self, job: Job) {
        self.waiting.push_back(job);
    }

    pub(super) fn into_key(self) -> Option<Key> {
        self.key
    }

    /// Begins a round with the jobs that are left, and with as many waiting ones as fit into the batch.
    pub(super) fn begin(&mut self, output: &mut Output, now: Instant) -> Next {
        self.batch.drain(..).rev().for_each(|job| self.waiting.push_front(job));
        while self.batch.len() < BATCH
            && let Some(job) = self.waiting.pop_front()
        {
            if job.deadline <= now {
                output.done.push(self.done(job, failed(Failure::Unanswered), None));
            } else {
                self.seen = self.seen.max(job.seen);
                self.batch.push(job);
            }
        }
        let Some(first) = self.batch.first() else { return Next::End };
        if let Some((key, me)) = self.turn.clone().filter(|_| self.conflicts >= PATIENCE) {
            let (value, until, only) = (Some(me), Until::After(TURN), Only::IfAbsent);
            self.phase = Phase::Claiming;
            return self.ask(Timed { key, value, until, only, tells: true }.operation());
        }
        let unchanged: Vec<_> = first.scripted.watched.clone().into_iter().collect();
        let reads = self.batch.iter().flat_map(|job| job.scripted.registers());
        let reads: BTreeSet<_> = reads.chain(self.turn.clone().map(|(turn, _)| turn)).collect();
        if reads.is_empty() && unchanged.is_empty() {
            return self.run(Snapshot::of(std::iter::empty()), output, now);
        }
        let reads = Vec::from_iter(reads);
        self.phase = Phase::Reading(reads.clone());
        self.ask(Operation::Transact { reads, writes: Vec::new(), unchanged })
    }

    fn ask(&self, operation: Operation) -> Next {
        Next::Ask(operation, self.seen, self.deadline())
    }

    fn deadline(&self) -> Instant {
        self.batch.iter().map(|job| job.deadline).min().expect("a batch has a job")
    }

    pub(super) fn on_finished(
        &mut self,
        finished: Finished,
        output: &mut Output,
        now: Instant,
    ) -> Next {
        let Finished { answered, seen, updated, .. } = finished;
        self.seen = self.seen.max(seen);
        // Another node could not send such a long answer, and the result must not depend on the node.
        let answered =
            answered.and_then(|it| fits_answer(&it).then_some(it).ok_or(Failure::AnswerTooLong));
        match (std::mem::replace(&mut self.phase, Phase::Running), answered) {
            (Phase::Claiming, Ok(Outcome::Transacted(holder)))
                if self.is_of_another(holder.first().and_then(Option::as_ref)) => {}
            // After a failure, the jobs try without the turn.
            (Phase::Claiming, _) => self.conflicts = 0,
            (Phase::Reading(reads), Ok(Outcome::Transacted(found))) => {
                self.read_at = seen.0;
                return self.run(Snapshot::of(reads.into_iter().zip(found)), output, now);
            }
            (Phase::Reading(_), Err(Failure::Refused(Refusal::Conflict))) => {
                // Without watched keys, the conflict was about the deletion of an expired key, so the jobs read again.
                if self.batch.iter().any(|job| !job.scripted.watched.is_empty()) {
                    self.end_all(&Response::NoArray, output);
                }
            }
            (Phase::Writing(responses), Ok(_)) => self.answer(responses, updated, output),
            (Phase::Writing(_), Err(Failure::Refused(Refusal::Conflict))) => self.conflicts += 1,
            (_, Err(failure)) => self.on_failure(failure, output, now),
            (Phase::Reading(_) | Phase::Running, Ok(_)) => {
                self.end_all(&failed(Failure::Busy), output)
            }
        }
        self.begin(output, now)
    }

    fn on_failure(&mut self, failure: Failure, output: &mut Output, now: Instant) {
        let is_size = [Failure::TooLong, Failure::AnswerTooLong, Failure::Refused(Refusal::Full)];
        if is_size.contains(&failure) && self.batch.len() > 1 {
            // One job must not fail because another one is large.
            output.apart.extend(self.batch.drain(..).map(|job| (job, false)));
        } else if failure == Failure::TooLong {
            self.end_all(&too_much_named(), output);
        } else if [Failure::Unanswered, Failure::Unreachable, Failure::NoLeader].contains(&failure)
        {
            // Nothing was changed, and jobs that came later still have time.
            let over = self.deadline().max(now);
            for job in self.batch.extract_if(.., |job| job.deadline <= over).collect::<Vec<_>>() {
                output.done.push(self.done(job, failed(failure), None));
            }
        } else {
            self.end_all(&failed(failure), output);
        }
    }

    /// Runs the jobs one after another on the snapshot.
    fn run(&mut self, mut snapshot: Snapshot, output: &mut Output, now: Instant) -> Next {
        if self.is_slow {
            let scripted = Box::new(self.batch[0].scripted.clone());
            return Next::Run(scripted, snapshot, self.deadline());
        }
        let (mut responses, mut incomplete) = (Vec::new(), Vec::new());
        for mut job in std::mem::take(&mut self.batch) {
            match job.scripted.run(&mut snapshot, INLINE) {
                Ok(Some(response)) => {
                    responses.push(response);
                    self.batch.push(job);
                }
                Ok(None) => incomplete.push(job),
                Err(Stop::Time | Stop::Memory) => output.apart.push((job, true)),
                Err(Stop::Refused(response)) => output.done.push(self.done(job, response, None)),
            }
        }
        incomplete.into_iter().rev().for_each(|job| self.waiting.push_front(job));
        self.write(snapshot, responses, output, now)
    }

    /// Handles the result of the thread that has run the only job.
    pub(super) fn on_ran(&mut self, ran: Ran, output: &mut Output, now: Instant) -> Next {
        self.batch[0].scripted = ran.scripted;
        match ran.result {
            Ok(Some(response)) => return self.write(ran.snapshot, vec![response], output, now),
            Ok(None) => {}
            Err(stop) => self.end_all(&exceeded(stop), output),
        }
        self.begin(output, now)
    }

    /// Handles the lack of a thread for the only job.
    pub(super) fn on_busy(&mut self, output: &mut Output, now: Instant) -> Next {
        let text = "BUSY too many long scripts are running at this node, nothing was changed";
        self.end_all(&Response::Error(text.to_owned()), output);
        self.begin(output, now)
    }

    /// Submits the writes of the batch. Without writes, the responses hold at the snapshot.
    fn write(
        &mut self,
        snapshot: Snapshot,
        responses: Vec<Response>,
        output: &mut Output,
        now: Instant,
    ) -> Next {
        let holder = self.turn.as_ref().and_then(|(turn, _)| snapshot.at(turn)).cloned();
        let must_wait = self.is_of_another(holder.as_ref());
        let (mut writes, mut unchanged) = snapshot.into_update(self.read_at);
        let own_turn = self.turn.as_ref().filter(|_| holder.is_some() && !must_wait);
        writes.extend(
            own_turn
                .into_iter()
                .flat_map(|(turn, _)| [(turn.clone(), None), (turn.deadline(), None)]),
        );
        if writes.is_empty() || self.batch.is_empty() {
            self.answer(responses, None, output);
            return self.begin(output, now);
        }
        if must_wait {
            return self.begin(output, now);
        }
        // A watched key keeps its older position.
        unchanged.extend(self.batch[0].scripted.watched.clone());
        self.phase = Phase::Writing(responses);
        self.ask(Operation::Transact {
            reads: Vec::new(),
            writes,
            unchanged: unchanged.into_iter().collect(),
        })
    }

    fn is_of_another(&self, holder: Option<&Value>) -> bool {
        holder.zip(self.turn.as_ref()).is_some_and(|(holder, (_, me))| holder != me)
    }

    fn answer(&mut self, responses: Vec<Response>, updated: Option<Updated>, output: &mut Output) {
        self.conflicts = 0;
        for (job, response) in std::mem::take(&mut self.batch).into_iter().zip(responses) {
            output.done.push(self.done(job, response, updated));
        }
    }

    fn end_all(&mut self, response: &Response, output: &mut Output) {
        self.answer(vec![response.clone(); self.batch.len()], None, output);
    }

    fn done(&self, job: Job, response: Response, updated: Option<Updated>) -> Done {
        Done { connection: job.connection, place: job.place, response, seen: self.seen, updated }
    }
}
