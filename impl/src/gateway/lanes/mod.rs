//! Assigns transactions to [lanes](Lane), and does what the lanes ask for.
//!
//! A transaction joins the lane that has earlier transactions of its connection. If there is none,
//! it joins the oldest lane with one of its keys. So if two lanes come to share a key, the newer
//! lane drains and ends.

mod slow;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::Instant;

use holdfast_models::vocabulary::{Key, ReplicaId, RequestOptions, Value};

use super::mailbox::LaneId;
use super::wanted::{Finished, Owner, Wanted};
use crate::redis::command::{Ended, Job, JobId, Lane, Manner, Next, Ran};
use slow::{Report, Threads};

/// A reason for two transactions to share a lane.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Tie {
    Connection(u64),
    Key(Key),
}

pub(super) struct Lanes {
    /// The id under which this node claims turns. It is `None` if keys cannot expire, because a
    /// failed node would then hold its claim for ever.
    claimant: Option<ReplicaId>,
    /// Whether snapshots may miss updates that other clients have completed.
    pub(super) reads_may_lag: bool,
    lanes: BTreeMap<LaneId, Lane>,
    /// The lanes that have not begun. They wait for the rest of their connection's pipeline.
    new: Vec<LaneId>,
    last: LaneId,
    /// The ties of each job that other jobs may join. The next field is the reverse index.
    ties: BTreeMap<JobId, Vec<Tie>>,
    tied: BTreeSet<(Tie, LaneId, JobId)>,
    threads: Threads,
    wanted: VecDeque<Wanted>,
    ended: Vec<(JobId, Ended)>,
}

impl Lanes {
    pub(super) fn new(claimant: Option<ReplicaId>, report: Report) -> Self {
        let (lanes, new, ties, tied, wanted, ended) = Default::default();
        let (last, threads) = (LaneId(0), Threads::new(report));
        Self {
            claimant,
            reads_may_lag: false,
            lanes,
            new,
            last,
            ties,
            tied,
            threads,
            wanted,
            ended,
        }
    }

    /// Queues a job. Its connection has to know of all its jobs that have
    /// [ended](Self::take_ended), or this one could overtake them.
    pub(super) fn submit(&mut self, job: Job) {
        let mut ties = Vec::new();
        if job.transaction.manner() < Manner::Alone {
            ties.push(Tie::Connection(job.job_id.connection));
            ties.extend(job.transaction.keys().map(Tie::Key));
        }
        let mut lanes = ties.iter().map(|tie| self.oldest_with(tie));
        let joined = lanes.next().flatten().or_else(|| lanes.flatten().min());
        let id = joined.unwrap_or_else(|| self.open());
        self.tied.extend(ties.iter().map(|tie| (tie.clone(), id, job.job_id)));
        self.ties.insert(job.job_id, ties);
        self.lanes.get_mut(&id).expect("a lane outlives the ties of its jobs").push(job);
    }

    fn oldest_with(&self, tie: &Tie) -> Option<LaneId> {
        let (found, id, _) =
            self.tied.range((tie.clone(), LaneId(0), JobId::default())..).next()?;
        (found == tie).then_some(*id)
    }

    fn open(&mut self) -> LaneId {
        self.last.0 += 1;
        let name = self.claimant.map(|me| Value::from(&*format!("{}.{}", me.0, self.last.0)));
        self.lanes.insert(self.last, Lane::new(name, self.reads_may_lag));
        self.new.push(self.last);
        self.last
    }

    /// Handles the answer to an operation of a lane.
    pub(super) fn on_finished(&mut self, finished: Finished, now: Instant) {
        let Finished { owner, answered, seen, updated, .. } = finished;
        self.drive(LaneId(owner.index), now, |lane| lane.on_answer(answered, (seen, updated), now));
    }

    /// Handles the result of a lane's thread.
    pub(super) fn on_ran(&mut self, id: LaneId, ran: Ran, now: Instant) {
        self.threads.release();
        self.drive(id, now, |lane| lane.on_ran(ran, now));
    }

    /// Begins no more attempts.
    pub(super) fn give_up(&mut self, now: Instant) {
        self.lanes.values_mut().for_each(|lane| lane.give_up(now));
    }

    /// The next operation to execute.
    pub(super) fn take_wanted(&mut self, now: Instant) -> Option<Wanted> {
        for id in std::mem::take(&mut self.new) {
            self.drive(id, now, |lane| lane.begin(now));
        }
        self.wanted.pop_front()
    }

    /// The jobs that have ended since the last call.
    pub(super) fn take_ended(&mut self) -> Vec<(JobId, Ended)> {
        std::mem::take(&mut self.ended)
    }

    /// Gives a lane an event, and does what it asks for.
    fn drive(&mut self, id: LaneId, now: Instant, event: impl FnOnce(&mut Lane) -> Next) {
        let Some(lane) = self.lanes.get_mut(&id) else { return };
        let next = event(lane);
        for (job_id, ended) in lane.take_ended() {
            for tie in self.ties.remove(&job_id).into_iter().flatten() {
                self.tied.remove(&(tie, id, job_id));
            }
            self.ended.push((job_id, ended));
        }
        match next {
            Next::Ask(operation, seen, deadline) => {
                let (owner, terms, deadline) =
                    (Owner::of_lane(id.0), RequestOptions::default(), Some(deadline));
                self.wanted.push_back(Wanted { owner, operation, seen, terms, deadline });
            }
            Next::Run(job, snapshot) => {
                if !self.threads.start(id, job, snapshot) {
                    self.on_busy(id, now);
                }
            }
            Next::End => {
                let release = self.lanes.remove(&id).and_then(Lane::into_release);
                self.wanted.extend(release.map(Wanted::by_no_client));
            }
        }
    }

    fn on_busy(&mut self, id: LaneId, now: Instant) {
        self.drive(id, now, |lane| lane.on_busy(now));
    }
}

#[cfg(test)]
mod tests;
