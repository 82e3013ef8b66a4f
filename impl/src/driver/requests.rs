//! Passes clients' requests to the state machine, unless they are refused or have to wait.

use holdfast_models::protocol::Input;
use holdfast_models::vocabulary::{ClientId, Outcome, Refusal, Reply, Request};

use super::Driver;
use super::throttle::trailing;
use crate::disk::Disk;
use crate::hosted::{Coordination, Hosted, Versioning};
use crate::moment::Moment;
use crate::submission::Submission;

impl<P: Hosted, D: Disk> Driver<P, D> {
    /// Handles a client's request.
    pub fn submit(&mut self, submission: Submission, now: Moment) {
        if let Err(refusal) = self.admits(submission.client, &submission.request) {
            return self.refuse(submission, refusal);
        }
        let may_pass = !submission.request.operation.is_update()
            || !self.held.has(submission.client)
                && submission.after.is_none_or(|earlier| self.machine.follows(earlier))
                && self.throttle.admits();
        if may_pass {
            self.pass(submission, now);
        } else if let Some(replaced) = self.held.hold(submission, now)
            && self.protocol.service().coordination == Coordination::Leader
        {
            // The client counts its unanswered copies. Elsewhere, a refusal would end its request.
            self.refuse(replaced, Refusal::Behind);
        }
    }

    fn pass(&mut self, Submission { client, request, answer, .. }: Submission, now: Moment) {
        let is_versioned = self.protocol.versioning() == Some(Versioning::OwnCopy);
        let key =
            request.operation.key().filter(|_| is_versioned && !request.operation.is_update());
        let read = key.and_then(|key| Some((key.clone(), self.machine.own_version(key)?)));
        self.clients.add(client, request.id, answer, read, now);
        self.step(Input::Request { from: client, request }, now);
    }

    fn refuse(&mut self, Submission { request, answer, .. }: Submission, refusal: Refusal) {
        self.work.answers += 1;
        let Request { id, token, terms, .. } = request;
        let outcome = Outcome::Refused(refusal);
        answer(Reply { request: id, outcome, token, context: terms.context }, None);
    }

    /// Passes on the held requests whose turn has come.
    pub(super) fn release_held(&mut self, now: Moment) {
        self.throttle.update(self.machine.backlog(), &self.peers, &self.settings.timers, now);
        // An update that has arrived before its predecessor needs another pass.
        let (mut from, mut has_passed) = (0, false);
        while self.held.has_updates() && self.throttle.is_open() {
            let is_next =
                |it: &Submission| it.after.is_none_or(|earlier| self.machine.follows(earlier));
            match self.held.take(&mut from, is_next) {
                Some(submission) => {
                    has_passed = self.throttle.admits();
                    match self.admits(submission.client, &submission.request) {
                        Ok(()) => self.pass(submission, now),
                        Err(refusal) => self.refuse(submission, refusal),
                    }
                }
                None if has_passed => (from, has_passed) = (0, false),
                None => break,
            }
        }
        for inspection in self.held.take_looks(|| self.machine.undecided()) {
            self.show(inspection);
        }
        self.held.forget(now);
    }

    /// Whether a live peer lacks updates that this replica has acknowledged.
    pub(super) fn is_ahead(&self, now: Moment) -> bool {
        let backlog = self.machine.backlog().unwrap_or_default();
        !trailing(&backlog, &self.peers, &self.settings.timers, now).is_empty()
    }

    /// Logs the acknowledged updates that a stopping replica could not hand on.
    pub(super) fn warn_of_backlog(&self, now: Moment) {
        let backlog = self.machine.backlog().unwrap_or_default();
        let alive = trailing(&backlog, &self.peers, &self.settings.timers, now);
        let is_alone = backlog.confirmed.iter().all(|(_, it)| *it < backlog.last);
        for (id, confirmed) in
            backlog.confirmed.iter().filter(|(id, _)| is_alone || alive.contains(id))
        {
            tracing::warn!(
                replica = id.0,
                updates = backlog.last - confirmed,
                "this peer may lack acknowledged updates of the stopping replica. Keep the data folder. If another replica takes over without them, they are lost"
            );
        }
    }

    /// Admission control. Refuses a request that the protocol does not support, that finds no room
    /// or comes too early, or that another replica has to answer.
    fn admits(&mut self, client: ClientId, request: &Request) -> Result<(), Refusal> {
        // The first copy may itself have filled the store.
        let is_full = self.storage.is_full(&self.settings.limits);
        if is_full && request.operation.may_grow() && !self.clients.has(client, request.id) {
            return Err(Refusal::Full);
        }
        self.protocol.admits(request)?;
        if self.recovery.is_resuming(&self.machine) {
            return Err(Refusal::Behind);
        }
        // The replica's own redirection would wait for the disk.
        let leader = self.storage.hangs().then(|| self.observe().facts.leader()).flatten();
        match leader.filter(|leader| *leader != self.settings.me) {
            Some(leader) => Err(Refusal::NotLeader { leader: Some(leader) }),
            None => Ok(()),
        }
    }
}
