//! Admission control: decides which client requests the node's event loop passes to the state machine, and which it refuses.

use holdfast_models::protocol::Input;
use holdfast_models::vocabulary::{ClientId, Operation, Outcome, Refusal, Reply, Request};

use super::Driver;
use super::clock::timestamp;
use super::observing::is_outside;
use crate::disk::Disk;
use crate::hosted::Hosted;
use crate::moment::Moment;
use crate::submission::{Inspection, Submission};

impl<P: Hosted, D: Disk> Driver<P, D> {
    /// Handles a client's request.
    pub fn submit(&mut self, submission: Submission, now: Moment) {
        let Submission { client, request, answer } = submission;
        if let Err(refusal) = self.admits(client, &request) {
            self.work.answers += 1;
            let outcome = Outcome::Refused(refusal);
            let Request { id, token, terms, .. } = request;
            return answer(Reply { request: id, outcome, token, context: terms.context });
        }
        self.waiting.add(client, request.id, answer, now);
        self.step(Input::Request { from: client, request }, now);
    }

    /// Whether the replica gets a request: its protocol supports it, there is room, it is not too early, and no other
    /// replica has to answer in its place.
    fn admits(&mut self, client: ClientId, request: &Request) -> Result<(), Refusal> {
        // The first copy may itself have filled the store.
        if self.is_full() && request.operation.may_grow() && !self.waiting.has(client, request.id) {
            return Err(Refusal::Full);
        }
        self.protocol.admits(request)?;
        if self.is_resuming() {
            return Err(Refusal::Behind);
        }
        if matches!(request.operation, Operation::AddReplica(new) if self.is_lagging_learner(new)) {
            return Err(Refusal::ChangeUnderWay);
        }
        // The replica's own redirection would wait for the disk.
        let leader = self.hangs.then(|| self.observe().facts.leader()).flatten();
        match leader.filter(|leader| *leader != self.settings.me) {
            Some(leader) => Err(Refusal::NotLeader { leader: Some(leader) }),
            None => Ok(()),
        }
    }

    pub(super) fn is_full(&self) -> bool {
        self.store.size() >= self.settings.limits.store
    }

    /// Shows the replica's store to a reader on this node. While the store may lack what the replica held before its
    /// start, or the replica is no member, `inspection` is dropped.
    pub fn inspect(&self, inspection: Inspection) {
        let is_member = || !is_outside(&self.machine.observe().facts, self.settings.me);
        if self.caught_up.is_sure() && !self.machine.is_in_doubt() && is_member() {
            inspection(self.machine.contents_at(timestamp(self.fired_at, &self.settings.timers)));
        }
    }
}
