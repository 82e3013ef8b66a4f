//! Runs transactions that contain scripts. Transactions with the same first key share a queue, which is called a *lane*.
//!
//! A transaction reads a snapshot, runs, and then writes on the condition that nothing it read has changed. If many clients did that on
//! one key, as with a rate limiter, all but one would fail on each attempt. So the transactions in a queue (lane) run one after another
//! on the same snapshot, and their writes are committed together.
//!
//! The queues (lanes) for the same key on different nodes can still conflict, and the node nearest to the leader would always win. So a
//! lane that has lost two conflicts reserves its key (takes the *turn*), by writing a marker key with a short TTL. The lanes of the
//! other nodes then do not write until that lane has committed.

mod lane;
mod slow;

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::time::Instant;

use holdfast_models::vocabulary::{Key, ReplicaId, Terms, Token, Value};

use super::mailbox::{LaneId, Mailbox, Ran};
use super::pipeline::Place;
use super::wanted::{Finished, Owner, Wanted};
use crate::redis::commands::{Scripted, Updated};
use crate::redis::resp::Response;
use lane::{Lane, Next};
use slow::Threads;

/// A transaction of a connection.
pub(super) struct Job {
    pub(super) connection: u64,
    pub(super) place: Place,
    pub(super) scripted: Scripted,
    /// The session token of the connection.
    pub(super) seen: Token,
    pub(super) deadline: Instant,
}

/// The end of a job.
pub(super) struct Done {
    pub(super) connection: u64,
    pub(super) place: Place,
    pub(super) response: Response,
    pub(super) seen: Token,
    pub(super) updated: Option<Updated>,
}

/// What a lane hands back after an event.
#[derive(Default)]
struct Output {
    done: Vec<Done>,
    /// Jobs that go on in a lane of their own, each with whether its scripts need a thread.
    apart: Vec<(Job, bool)>,
}

pub(super) struct Lanes {
    /// This node, unless keys cannot expire. Then no turn is claimed, since a node that fails would keep it.
    claimant: Option<ReplicaId>,
    lanes: BTreeMap<LaneId, Lane>,
    /// The lanes that jobs with this first key join.
    shared: BTreeMap<Key, LaneId>,
    last: LaneId,
    threads: Threads,
    wanted: VecDeque<Wanted>,
    output: Output,
}

impl Lanes {
    pub(super) fn new(claimant: Option<ReplicaId>, mailbox: Arc<Mailbox>) -> Self {
        let (lanes, shared, wanted, output) = Default::default();
        Self {
            claimant,
            lanes,
            shared,
            last: LaneId(0),
            threads: Threads::new(mailbox),
            wanted,
            output,
        }
    }

    pub(super) fn submit(&mut self, job: Job, now: Instant) {
        // The conditions of watched keys would fail the whole batch.
        let key = job.scripted.first_key().filter(|_| job.scripted.watched.is_empty());
        let shared = key.as_ref().and_then(|key| self.lanes.get_mut(self.shared.get(key)?));
        if let Some(lane) = shared {
            return lane.push(job);
        }
        let id = self.open(job, false);
        self.shared.extend(key.map(|key| (key, id)));
        self.begin(id, now);
    }

    /// Handles the answer to an operation of a lane.
    pub(super) fn on_finished(&mut self, finished: Finished, now: Instant) {
        let id = LaneId(finished.owner.index);
        self.drive(id, now, |lane, output| lane.on_finished(finished, output, now));
    }

    /// Handles the result of a lane's thread.
    pub(super) fn on_ran(&mut self, id: LaneId, ran: Ran, now: Instant) {
        self.threads.release();
        self.drive(id, now, |lane, output| lane.on_ran(ran, output, now));
    }

    /// The next operation to execute.
    pub(super) fn take_wanted(&mut self) -> Option<Wanted> {
        self.wanted.pop_front()
    }

    /// The jobs that have ended since the last call.
    pub(super) fn take_done(&mut self) -> Vec<Done> {
        std::mem::take(&mut self.output.done)
    }

    fn open(&mut self, job: Job, is_slow: bool) -> LaneId {
        self.last.0 += 1;
        // A slow script also competes with the shared lane of its own node, so it claims turns under a name of its own.
        let lane = if is_slow { self.last.0 } else { 0 };
        let claimant = self.claimant.map(|me| Value::from(&*format!("{}.{lane}", me.0)));
        self.lanes.insert(self.last, Lane::new(job, claimant, is_slow));
        self.last
    }

    fn begin(&mut self, id: LaneId, now: Instant) {
        self.drive(id, now, |lane, output| lane.begin(output, now));
    }

    /// Gives a lane an event, and does what it asks for.
    fn drive(
        &mut self,
        id: LaneId,
        now: Instant,
        event: impl FnOnce(&mut Lane, &mut Output) -> Next,
    ) {
        let Some(lane) = self.lanes.get_mut(&id) else { return };
        let mut next = event(lane, &mut self.output);
        while let Next::Run(scripted, snapshot, deadline) = next {
            if self.threads.start(id, *scripted, snapshot, deadline) {
                return;
            }
            next = lane.on_busy(&mut self.output, now);
        }
        if let Next::Ask(operation, seen, deadline) = next {
            let (owner, terms) = (Owner::of_lane(id.0), Terms::default());
            self.wanted.push_back(Wanted {
                owner,
                operation,
                seen,
                terms,
                deadline: Some(deadline),
            });
        } else if let Some(key) = self.lanes.remove(&id).and_then(Lane::into_key)
            && self.shared.get(&key) == Some(&id)
        {
            self.shared.remove(&key);
        }
        for (job, is_slow) in std::mem::take(&mut self.output.apart) {
            let id = self.open(job, is_slow);
            self.begin(id, now);
        }
    }
}
