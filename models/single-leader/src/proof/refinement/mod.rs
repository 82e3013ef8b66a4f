//! Implements the refinement mapping, which translates each step of the real state machine into
//! actions of a theorem. The theorem's preconditions (guards) then decide whether these actions are
//! allowed.
//!
//! `things` names the entries and replicas of a step. `relations` translates states and messages
//! into the theorem's relations. `registry` maps the steps and states of in-sync sets, and
//! `lost_disk` maps the steps in which a recovery begins or ends. `required` lists the required
//! actions that a step must not omit, and `results` checks the values in replies to clients.

mod change;
mod lost_disk;
mod required;
mod registry;
mod results;
mod relations;
mod things;

use std::sync::OnceLock;

use holdfast_cluster::{Handled, Place};
use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::{
    ClientId, LogId, LogPosition, Outcome, Refusal, ReplicaId, ReplicaSet, Reply, RequestId,
};
use holdfast_prove::refinement::{Refinement, Side, Thing};

use crate::{
    AckRule, Durable, Leader, Message, Participant, PendingRead, PendingUpdate, PersistentState,
    Replica, Role, SingleLeader,
};
use holdfast_theorems::single_leader::in_sync::IN_SYNC_SET;
use holdfast_theorems::single_leader::joint::JOINT_CONSENSUS;
use holdfast_theorems::single_leader::log::OWN;
use holdfast_theorems::single_leader::raft::RAFT;
use holdfast_theorems::single_leader::recovery::{self, RAFT_RECOVERY};
use holdfast_theorems::single_leader::replicated_log::REPLICATED_LOG;
use holdfast_theorems::single_leader::synchronous::SYNCHRONOUS;
use things::{Appended, Chain, Things};

/// The theorem whose quorums are those of a configuration.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Theorem {
    Raft,
    ReplicatedLog,
    JointConsensus,
    InSyncSet,
    RaftRecovery,
    Synchronous,
}

impl Theorem {
    /// The theorems that have to allow a step. A step does not tell whether members change or disks
    /// forget elsewhere in its run, so one that does neither is a step of both.
    fn of(step: &Handled<'_, SingleLeader>) -> &'static [Self] {
        let policy = step.protocol;
        if policy.controller().is_some() {
            &[Self::InSyncSet]
        } else if policy.promotes_as_proved() {
            &[Self::Synchronous]
        } else if policy.changes_jointly() {
            &[Self::JointConsensus]
        } else if policy.ack != AckRule::Majority {
            &[Self::ReplicatedLog]
        } else if lost_disk::is_involved(step) {
            &[Self::RaftRecovery]
        } else if lost_disk::may_follow(step) {
            &[Self::Raft, Self::RaftRecovery]
        } else {
            // While members stay, its actions are those of `replicated-log` with majorities.
            &[Self::Raft]
        }
    }

    fn refinement(self) -> Result<&'static Refinement, String> {
        static MADE: [OnceLock<Result<Refinement, String>>; 6] = [const { OnceLock::new() }; 6];
        let theorems =
            [&RAFT, &REPLICATED_LOG, &JOINT_CONSENSUS, &IN_SYNC_SET, &RAFT_RECOVERY, &SYNCHRONOUS];
        let more = if self == Self::RaftRecovery { recovery::OWN } else { &[] };
        let made = || Refinement::of(theorems[self as usize], &[OWN, more].concat());
        let made = MADE[self as usize].get_or_init(made);
        made.as_ref().map_err(Clone::clone)
    }

    const fn has_reads(self) -> bool {
        matches!(self, Self::Raft | Self::ReplicatedLog | Self::RaftRecovery)
    }
}

impl SingleLeader {
    /// Whether the theorem about this configuration allows `step`.
    pub(crate) fn proof_allows(step: &Handled<'_, Self>) -> Result<(), String> {
        Theorem::of(step).iter().try_for_each(|theorem| Self::theorem_allows(*theorem, step))
    }

    fn theorem_allows(theorem: Theorem, step: &Handled<'_, Self>) -> Result<(), String> {
        let account = theorem.refinement()?.account(step.is_told);
        let message = match step.input {
            Some(Input::Message { from, message }) if *from != step.me => Some((*from, message)),
            Some(Input::Message { .. } | Input::Request { .. } | Input::Timeout(_)) | None => None,
        };
        let mut things = Things::new(account, (step.protocol, theorem), step.me);
        let machines = if step.protocol.controller() == Some(step.me) {
            registry::take(step, &mut things)?;
            None
        } else {
            let (was, is) = (Machine::of(step.before), Machine::of(step.after));
            let is = is.ok_or("its disk has lost synced data")?;
            if is.counts_beyond_its_log() {
                return Err(
                    "it treats an entry as acknowledged or committed that its log lacks".to_owned()
                );
            }
            let heard = message.and_then(|(_, message)| Chain::in_message(message));
            let forgets = is.nonce.filter(|_| was.is_some_and(|was| was.nonce != is.nonce));
            let heard = if forgets.is_some() { Some(Chain::of(&is.durable.log)) } else { heard };
            things.name_logs(was, heard.as_ref(), is);
            was.into_iter().chain([is]).for_each(|machine| things.name(machine));
            match (was, forgets) {
                (Some(_), Some(nonce)) => things.forget(is, nonce),
                (Some(was), None) => {
                    Step { step, was, is, message, heard, things: &mut things }.take()?
                }
                (None, _) => things.account.take("start", &[]),
            }
            if theorem == Theorem::RaftRecovery {
                things.show_votes(step, was);
            }
            Some((was, is))
        };
        // Messages come first: they name things that states speak of.
        if let Some((from, message)) = message {
            things.show_message(Side::Before, (from, step.me), message);
        }
        for (to, message) in step.sent {
            things.show_message(Side::After, (step.me, *to), message);
        }
        if let Some((was, is)) = machines {
            was.into_iter().for_each(|was| things.show_machine(Side::Before, was));
            things.show_machine(Side::After, is);
        }
        things.account.judge(things.me)
    }
}

/// A replica's machine, running or not.
#[derive(Clone, Copy)]
struct Machine<'a> {
    replica: Option<&'a Replica>,
    /// The state in memory, or else what is written.
    durable: &'a Durable,
    synced: &'a Durable,
    /// The nonce of its recovery, by its disk.
    nonce: Option<u64>,
}

impl<'a> Machine<'a> {
    /// `None` if its disk is empty.
    fn of(place: &'a Place<SingleLeader>) -> Option<Self> {
        let replica = place.process.as_ref().and_then(|process| match &*process.replica {
            Participant::Replica(replica) | Participant::Witness(replica) => Some(&**replica),
            Participant::Controller(_) | Participant::Monitor(_) => None,
        });
        let written = place.disk.written.as_deref().and_then(PersistentState::durable)?;
        let synced = place.disk.synced.as_deref().and_then(PersistentState::durable)?;
        let nonce = place.disk.synced.as_deref().and_then(PersistentState::recovering);
        Some(Self { replica, durable: replica.map_or(written, |it| &it.durable), synced, nonce })
    }

    fn leader(self) -> Option<&'a Leader> {
        match &self.replica?.role {
            Role::Leader(leader) => Some(leader),
            Role::Follower | Role::Candidate(_) => None,
        }
    }

    /// The votes that it has, if it is a candidate.
    fn votes(self) -> Option<ReplicaSet> {
        match &self.replica?.role {
            Role::Candidate(candidate) => Some(candidate.granted),
            Role::Follower | Role::Leader(_) => None,
        }
    }

    /// Such a position names no entry, so no fact could claim it. It would pass for known once the
    /// log has grown.
    fn counts_beyond_its_log(self) -> bool {
        let followers =
            self.leader().into_iter().flat_map(|it| it.followers.values().map(|it| it.matched));
        let own = [self.replica.map(|it| it.commit_position), self.leader().map(|it| it.synced)];
        followers.chain(own.into_iter().flatten()).any(|it| it > self.durable.log.last_position())
    }

    /// The entry at its commit index.
    fn committed(self) -> Option<LogId> {
        things::id_at(self.durable, self.replica?.commit_position)
    }
}

/// A step of a replica that has started before.
struct Step<'a, 'b> {
    step: &'a Handled<'a, SingleLeader>,
    was: Machine<'a>,
    is: Machine<'a>,
    /// The message of another replica, and the entries in it.
    message: Option<(ReplicaId, &'a Message)>,
    heard: Option<Chain>,
    things: &'a mut Things<'b>,
}

impl Step<'_, '_> {
    fn take(&mut self) -> Result<(), String> {
        let leads = match self.things.theorem {
            Theorem::InSyncSet => self.appointment(),
            Theorem::Synchronous => self.promotion(),
            Theorem::Raft
            | Theorem::ReplicatedLog
            | Theorem::JointConsensus
            | Theorem::RaftRecovery => self.election(),
        };
        let index = if leads { self.append() } else { self.receive() };
        self.disk();
        if leads {
            // A leader that resumes its epoch begins with the commit index of its snapshot.
            let resumes = self.things.theorem == Theorem::Synchronous && index.is_none();
            self.commit(index.or(resumes.then(|| self.was.durable.log.base())));
            self.propose();
        }
        if self.things.theorem.has_reads() {
            self.confirm();
            if leads {
                self.read();
            }
        }
        self.reply()?;
        // The required actions are those of an election by votes, and of what follows it.
        if self.step.is_obliged && self.things.theorem != Theorem::Synchronous {
            self.omissions();
        }
        if self.is.replica.is_none() && self.is.durable == self.is.synced {
            self.things.take("lose", &[]);
        }
        if self.is.leader().is_none() && self.is.votes().is_none() {
            self.things.take("step down", &[]);
        }
        results::holds_the_request(self.step, self.is)
    }

    /// Returns whether the replica leads during this step.
    fn election(&mut self) -> bool {
        let votes = self.vote();
        if self.keeps_leading() || self.is.leader().is_none() {
            return self.keeps_leading();
        }
        let (was, things) = (self.was.durable, &mut *self.things);
        let (epoch, last) = (things.epoch(self.is.durable.epoch), things.entry(was.log.last_id()));
        let voter = self.message.filter(|(_, it)| matches!(it, Message::Vote { .. }));
        let votes = voter.iter().fold(votes.unwrap_or_default(), |all, (from, _)| all.with(*from));
        let quorum = things.quorum(votes, was, was.log.last_id());
        if things.theorem == Theorem::Raft {
            things.take("count", &[epoch, quorum, last]);
        }
        if things.theorem == Theorem::RaftRecovery {
            things.take("lead", &[epoch, quorum, last]);
        } else {
            things.take("win", &[epoch, quorum, last]);
            things.take("lead", &[epoch, last]);
        }
        true
    }

    /// Returns whether the replica leads during this step, where it needs no votes to do so.
    fn promotion(&mut self) -> bool {
        let (was, is, me) = (self.was.durable, self.is.durable, self.step.me);
        let (leads, begins) = (self.keeps_leading(), is.epoch > was.epoch && is.vote == Some(me));
        let things = &mut *self.things;
        let (epoch, last) = (things.epoch(is.epoch), things.entry(was.log.last_id()));
        // Epochs are dealt out in turn to all possible replicas.
        if (is.epoch.0 - 1) % u64::from(ReplicaSet::CAPACITY) == u64::from(me.0) {
            things.account.show(Side::Before, "owns", &[things.me, epoch]);
        }
        let resumes = !leads && !begins && self.is.leader().is_some();
        if begins || resumes {
            things.take(if begins { "promote" } else { "resume" }, &[epoch, last]);
        } else if is.epoch > was.epoch {
            things.take("join", &[epoch]);
        }
        leads || begins || resumes
    }

    /// Whether it led before, and stays in that epoch.
    fn keeps_leading(&self) -> bool {
        self.was.leader().is_some() && self.was.durable.epoch == self.is.durable.epoch
    }

    /// Changes of the epoch and the vote. Returns the votes that it had as a candidate.
    fn vote(&mut self) -> Option<ReplicaSet> {
        let (was, is, things) = (self.was.durable, self.is.durable, &mut *self.things);
        let (epoch, last) = (things.epoch(is.epoch), things.entry(was.log.last_id()));
        let joins = is.epoch > was.epoch;
        let mut votes = self.was.votes().filter(|_| !joins);
        match (is.vote.filter(|_| joins || is.vote != was.vote), self.message) {
            (Some(candidate), _) if candidate == self.step.me => {
                things.take("stand", &[epoch, last]);
                votes = Some(ReplicaSet::EMPTY.with(candidate));
            }
            (Some(candidate), Some((_, Message::RequestVote { last: theirs, .. }))) => {
                let (candidate, theirs) = (things.replica(candidate), things.entry(*theirs));
                things.take("vote", &[candidate, epoch, theirs, last]);
            }
            (Some(leader), _) => {
                let leader = things.replica(leader);
                things.take("recognise", &[leader, epoch]);
            }
            (None, _) if joins => things.take("join", &[epoch]),
            (None, _) => {}
        }
        self.vote_again();
        votes
    }

    /// Returns the commit index afterwards: a joint change ends after a commit.
    fn append(&mut self) -> Option<LogId> {
        let epoch = self.things.epoch(self.is.durable.epoch);
        let (mut last, mut index) = (self.was.durable.log.last_id(), self.was.committed());
        for (log_id, kind) in self.things.appended.clone() {
            if kind == Appended::End {
                index = self.commit_before_the_end(last, index).or(index);
            }
            let things = &mut *self.things;
            let (old, new) = (things.entry(last), things.entry(log_id));
            let committed = things.entry(index.unwrap_or_default());
            match (kind, things.theorem) {
                (Appended::Change, Theorem::Raft) => {
                    things.take("change", &[epoch, old, new, committed])
                }
                (Appended::Change, Theorem::JointConsensus) => {
                    things.take("change", &[epoch, old, new])
                }
                (Appended::End, _) => things.take("end", &[epoch, old, new, committed]),
                (Appended::Change | Appended::Other, _) => {
                    things.take("append", &[epoch, old, new])
                }
            }
            last = log_id;
        }
        index
    }

    /// Commits the latest entry beyond `index` that old and new members hold, while the log ends
    /// with `last`.
    fn commit_before_the_end(&mut self, last: LogId, index: Option<LogId>) -> Option<LogId> {
        let is = self.is.durable;
        let reached =
            self.is.committed().map_or(last.position, |it| it.position.min(last.position));
        let beyond = (index.map_or(0, |it| it.position.0) + 1..=reached.0).map(LogPosition);
        let is_held = |at: &LogPosition| self.things.change.decides(self.holders(*at), last);
        let log_id = things::id_at(is, beyond.rev().find(is_held)?)?;
        let (epoch, entry) = (self.things.epoch(is.epoch), self.things.entry(log_id));
        if self.holders(log_id.position).contains(self.step.me) {
            self.things.take("sync", &[entry]);
            self.things.take("acknowledge", &[epoch, entry, entry]);
        }
        self.commit_up_to(log_id, last);
        Some(log_id)
    }

    /// A follower has no commit index.
    fn receive(&mut self) -> Option<LogId> {
        let last = self.is.durable.log.last_id();
        if !self.things.precedes(last, self.was.durable.log.last_id()) {
            let (epoch, last) = (self.things.epoch(self.is.durable.epoch), self.things.entry(last));
            self.things.take("receive", &[epoch, last]);
        }
        None
    }

    /// Syncs, and the acknowledgements of followers and of the leader's own disk.
    fn disk(&mut self) {
        let (is, things) = (self.is.durable, &mut *self.things);
        let (epoch, synced) = (things.epoch(is.epoch), things.entry(self.is.synced.log.last_id()));
        things.take("sync", &[synced]);
        if let (Some(nonce), None) = (self.was.nonce, self.is.nonce) {
            let arguments = things.rejoining(self.is, nonce);
            things.take("rejoin", &arguments);
        }
        let counted = self.is.leader().map_or(LogPosition::ZERO, |it| it.synced);
        let own = things::id_at(is, counted.max(self.is.synced.log.last_position()));
        let has_led = self.was.leader().or(self.is.leader()).is_some();
        let own = own.or(Some(self.is.synced.log.last_id()));
        let own = own.filter(|it| has_led && it.epoch == is.epoch);
        if let Some(own) = own.map(|log_id| things.entry(log_id)) {
            things.take("acknowledge", &[epoch, own, own]);
        }
        for (_, message) in self.step.sent {
            let Message::Appended { position, .. } = *message else { continue };
            let in_message = self.heard.as_ref().and_then(|chain| chain.at(position));
            let log_id = in_message.unwrap_or(LogId { epoch: is.epoch, position });
            let is_compacted = position < is.log.base().position && log_id != LogId::default();
            let own = things.entry(if is_compacted { is.log.base() } else { log_id });
            let entry = things.entry(log_id);
            things.take("acknowledge", &[epoch, entry, own]);
        }
    }

    fn confirm(&mut self) {
        for (_, message) in self.step.sent {
            if let Message::Confirmed { epoch, round, .. } = message {
                let (epoch, round) = (self.things.epoch(*epoch), self.things.round(*round));
                self.things.take("confirm", &[epoch, round]);
            }
        }
    }

    fn commit(&mut self, index: Option<LogId>) {
        let advances = |it: &LogId| index.is_none_or(|index| index.position < it.position);
        // A leader that crashes within the step shows only by its snapshot what it has committed.
        let (is, base) = (self.is.durable, self.is.durable.log.base());
        let first = self.was.leader().filter(|_| advances(&base)).map(|it| it.epoch_start);
        let compacted = first.and_then(|first| things::id_at(is, first.max(base.position)));
        if let Some(log_id) = self.is.committed().or(compacted).filter(advances) {
            self.commit_up_to(log_id, self.is.durable.log.last_id());
        }
    }

    fn commit_up_to(&mut self, log_id: LogId, last: LogId) {
        let (is, holders) = (self.is.durable, self.holders(log_id.position));
        let things = &mut *self.things;
        let (epoch, quorum) = (things.epoch(is.epoch), things.quorum(holders, is, last));
        let (entry, last) = (things.entry(log_id), things.entry(last));
        things.take("commit", &[epoch, entry, quorum, last]);
    }

    /// The replicas that hold the log up to `position`, as far as the leader has heard.
    fn holders(&self, position: LogPosition) -> ReplicaSet {
        let holds = |id: &ReplicaId| {
            if *id == self.step.me {
                return self.is.synced.log.last_position() >= position;
            }
            let acknowledges = matches!(self.message, Some((from, Message::Appended { position: reached, .. }))
                if from == *id && *reached >= position);
            acknowledges || self.was.leader().is_some_and(|it| it.matched(*id) >= position)
        };
        self.step.protocol.replica_ids().filter(holds).collect()
    }

    fn read(&mut self) {
        let epoch = self.things.epoch(self.is.durable.epoch);
        if let Some((client, request)) = self.arriving() {
            let round = self.round_of(client, request).unwrap_or(1);
            let (read, round) = (self.things.read(client, request), self.things.round(round));
            self.things.take("arrive", &[epoch, read, round]);
        }
        let begun = |machine: Machine<'_>| machine.leader().map_or(0, |it| it.round);
        let asked = self.step.sent.iter().filter_map(|(_, message)| match message {
            Message::Confirm { round, .. } => Some(*round),
            _ => None,
        });
        if let Some(round) = asked.chain([begun(self.is)]).max().filter(|it| *it > begun(self.was))
        {
            let round = self.things.round(round);
            self.things.take("ask", &[epoch, round]);
        }
    }

    /// The read that the leader takes up in this step.
    fn arriving(&self) -> Option<(ClientId, RequestId)> {
        let Some(Input::Request { from, request }) = self.step.input else { return None };
        let was = self.was.leader()?;
        let is_known = was.served.get(from).is_some_and(|last| last.request >= request.id)
            || was.reads.iter().any(|it| (it.client, it.request) == (*from, request.id));
        let is_it = |it: &PendingUpdate| (it.client, it.request) == (*from, request.id);
        let is_logged = self.is.leader().is_some_and(|it| it.pending.iter().any(is_it));
        (!request.operation.is_update() && !is_known && !is_logged).then_some((*from, request.id))
    }

    /// The round that a read waits for: the next one, if it is answered as it arrives.
    fn round_of(&self, client: ClientId, request: RequestId) -> Option<u64> {
        let waiting = [self.was, self.is].into_iter().filter_map(Machine::leader);
        let mut reads = waiting.flat_map(|it| &it.reads);
        let known = reads.find(|it| (it.client, it.request) == (client, request));
        known.map(|it| it.round).or(Some(self.was.leader()?.round + 1))
    }

    /// Every reply with a result is that of an entry, or of a read. So is every answer that a
    /// leader keeps for duplicates.
    fn reply(&mut self) -> Result<(), String> {
        let was = self.was.leader();
        let is_kept = |client, reply| was.is_some_and(|it| it.served.get(client) == Some(reply));
        let has_result = |reply: &Reply| match reply.outcome {
            Outcome::Refused(why) => why.is_final() && why != Refusal::Unsupported,
            _ => reply.outcome != Outcome::Indeterminate,
        };
        let sent = self.step.replies.iter().map(|(client, reply)| (client, reply));
        let kept = self.is.leader().into_iter().flat_map(|it| &it.served);
        let kept = kept.filter(|(client, reply)| !sent.clone().any(|it| it == (client, reply)));
        for (client, reply) in sent.clone().chain(kept) {
            if !has_result(reply) || is_kept(client, reply) {
                continue;
            }
            let is_it = |it: &PendingRead| (it.client, it.request) == (*client, reply.request);
            let asked = match self.step.input {
                Some(Input::Request { from, request })
                    if (from, request.id) == (client, reply.request) =>
                {
                    Some(&request.operation).filter(|it| !it.is_update())
                }
                Some(Input::Request { .. } | Input::Message { .. } | Input::Timeout(_)) | None => {
                    None
                }
            };
            let waiting =
                was.and_then(|it| it.reads.iter().find(|it| is_it(it))).map(|it| &it.operation);
            match asked.or(waiting) {
                Some(read) if self.things.theorem.has_reads() => {
                    let arguments = self.returning(*client, reply.request, reply.token.0);
                    self.things.take("return", &arguments);
                    results::of_read(self.is, read, reply)?;
                }
                Some(_) => {}
                None => {
                    let entry = self.things.entry_of(self.is.durable, *client, reply.request);
                    self.things.take("answer", &[entry]);
                    results::of_update(self.is, *client, reply)?;
                }
            }
        }
        Ok(())
    }

    /// The arguments with which a read returns the store after `position`.
    fn returning(
        &mut self,
        client: ClientId,
        request: RequestId,
        position: LogPosition,
    ) -> [Thing; 5] {
        let (is, was) = (self.is.durable, self.was.leader());
        let round = self.round_of(client, request).unwrap_or(1);
        let confirms = |id: &ReplicaId| {
            let has = was.and_then(|it| it.followers.get(id)).is_some_and(|it| it.round >= round);
            let does = matches!(self.message, Some((from, Message::Confirmed { round: given, .. }))
                if from == *id && *given >= round);
            *id == self.step.me || has || does
        };
        let confirming = is.members().iter().filter(confirms).collect();
        let things = &mut *self.things;
        let (epoch, read) = (things.epoch(is.epoch), things.read(client, request));
        let (quorum, last) =
            (things.quorum(confirming, is, is.log.last_id()), things.entry(is.log.last_id()));
        [epoch, read, things.entry_at(is, position), quorum, last]
    }
}
