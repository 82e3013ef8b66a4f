//! Translates the steps of a recovery from lost data into actions of the theorem `raft-recovery`.
//! It covers the start and the end of a recovery, and records for each vote which log the candidate
//! had when it asked for that vote.

use holdfast_cluster::Handled;
use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::{
    ClientId, Command, Epoch, LogId, LogPosition, ReplicaId, RequestId,
};
use holdfast_prove::refinement::{Side, Thing};

use super::things::Things;
use super::{Machine, Step, Theorem};
use crate::{Durable, Message, Rejoin, SingleLeader};
use holdfast_theorems::single_leader::vocabulary as sort;

fn either(step: &Handled<'_, SingleLeader>, holds: impl Fn(Machine<'_>) -> bool) -> bool {
    [step.before, step.after].into_iter().filter_map(Machine::of).any(holds)
}

/// Whether the replica is recovering before or after the step.
pub(super) fn is_involved(step: &Handled<'_, SingleLeader>) -> bool {
    either(step, |machine| machine.nonce.is_some())
}

/// Whether the step may be of a run with a recovery, in which the members stay.
pub(super) fn may_follow(step: &Handled<'_, SingleLeader>) -> bool {
    let changes = |Machine { durable, .. }: Machine<'_>| {
        durable.snapshot.members != step.protocol.members
            || durable.log.iter().any(|(_, entry)| entry.command.changes_members())
    };
    step.protocol.rejoin != Rejoin::Trusted
        && step.protocol.recovers_as_raft()
        && !either(step, changes)
}

/// Whether the log up to `position` has the entry that tells of a return of `replica`.
fn records(durable: &Durable, position: LogPosition, (replica, nonce): (ReplicaId, u64)) -> bool {
    let it = (ClientId::of(replica), RequestId(nonce));
    let is_it = |command: &Command| matches!(*command, Command::Update { client, request, .. } if (client, request) == it);
    durable.snapshot.answered(it.0).is_some_and(|last| last.request == it.1)
        || durable.log.iter().any(|(at, entry)| at <= position && is_it(&entry.command))
}

impl Things<'_> {
    /// The disk has returned to a state that it had, so the facts that this shows are true.
    pub(super) fn forget(&mut self, is: Machine<'_>, nonce: u64) {
        let durable = is.durable;
        let committed = is.committed().unwrap_or(durable.log.base());
        self.show_up_to(Side::Before, "created", &[], durable.log.last_id());
        self.show_up_to(Side::Before, "decided", &[], committed);
        self.show_committed(Side::Before, durable.epoch, committed.position);
        let (epoch, last) = (self.epoch(durable.epoch), self.entry(durable.log.last_id()));
        let nonce = self.nonce(nonce);
        self.take("forget", &[epoch, last, nonce]);
        if let Some(candidate) = durable.vote.map(|id| self.replica(id)) {
            self.take("recall", &[candidate, epoch]);
        }
    }

    /// The arguments with which the recovery of `nonce` ends at the commit index.
    pub(super) fn rejoining(&mut self, is: Machine<'_>, nonce: u64) -> [Thing; 2] {
        let committed = is.committed().unwrap_or(is.durable.log.base());
        let (entry, named) = (self.entry(committed), self.nonce(nonce));
        if records(is.durable, committed.position, (self.id, nonce)) {
            self.account.show(Side::Before, "records", &[entry, named]);
        }
        [entry, named]
    }

    /// The relations of a machine that only this theorem has.
    pub(super) fn show_recovery(&mut self, side: Side, machine: Machine<'_>) {
        let (me, Machine { durable, synced, .. }) = (self.me, machine);
        if let Some(nonce) = machine.nonce.map(|nonce| self.nonce(nonce)) {
            self.account.show(side, "recovering", &[me, nonce]);
        }
        if let Some(candidate) = synced.vote.map(|id| self.replica(id)) {
            let epoch = self.epoch(synced.epoch);
            self.account.show(side, "chose", &[me, epoch, candidate]);
        }
        for voter in machine.votes().unwrap_or_default().iter() {
            self.show_granted(side, (voter, self.id), durable.epoch, durable.log.last_id());
        }
        let committed = machine.committed().unwrap_or(durable.log.base());
        self.show_committed(side, durable.epoch, committed.position);
    }

    /// The leader of `epoch` has committed its own entries up to `position`.
    pub(super) fn show_committed(&mut self, side: Side, epoch: Epoch, position: LogPosition) {
        for entry in self.those(|log_id| log_id.epoch == epoch && log_id.position <= position) {
            self.account.show(side, "committed", &[entry]);
        }
    }

    /// A vote that is sent is for the log in the request. One that a candidate gets is for its
    /// present log: here the mapping relies on the contract, by which an answer reaches only the
    /// start that has asked.
    pub(super) fn show_votes(
        &mut self,
        step: &Handled<'_, SingleLeader>,
        was: Option<Machine<'_>>,
    ) {
        let Some(Input::Message { from, message }) = step.input else { return };
        if let (Message::Vote { epoch, granted: true, incarnation }, Some(was)) = (message, was)
            && was.votes().is_some()
            && (*epoch, *incarnation) == (was.durable.epoch, was.durable.incarnation)
        {
            self.show_granted(Side::Before, (*from, self.id), *epoch, was.durable.log.last_id());
        }
        for (to, sent) in step.sent {
            if let (Message::Vote { epoch, granted: true, .. }, Message::RequestVote { last, .. }) =
                (sent, message)
            {
                self.show_granted(Side::After, (self.id, *to), *epoch, *last);
            }
        }
    }

    fn show_granted(
        &mut self,
        side: Side,
        (voter, candidate): (ReplicaId, ReplicaId),
        epoch: Epoch,
        last: LogId,
    ) {
        let things =
            [self.replica(voter), self.epoch(epoch), self.replica(candidate), self.entry(last)];
        self.account.show(side, "granted", &things);
    }

    fn nonce(&mut self, nonce: u64) -> Thing {
        self.account.thing::<sort::Nonce>(nonce)
    }
}

impl Step<'_, '_> {
    /// A replica that votes again for the same candidate compares logs again: it may be another
    /// candidacy.
    pub(super) fn vote_again(&mut self) {
        let (was, is, things) = (self.was.durable, self.is.durable, &mut *self.things);
        let grants = |(_, sent): &(_, Message)| matches!(sent, Message::Vote { granted: true, .. });
        if let Some((candidate, Message::RequestVote { last, .. })) = self.message
            && things.theorem == Theorem::RaftRecovery
            && (was.epoch, was.vote) == (is.epoch, is.vote)
            && self.step.sent.iter().any(grants)
        {
            let (candidate, epoch) = (things.replica(candidate), things.epoch(is.epoch));
            let (theirs, own) = (things.entry(*last), things.entry(was.log.last_id()));
            things.take("vote", &[candidate, epoch, theirs, own]);
        }
    }
}
