//! Leader election: timeouts, votes, takeover.

use std::collections::BTreeMap;

use crate::machine::recovery::replay::apply_to;
use crate::machine::turn::Turn;
use crate::{
    Candidate, Contact, Election, Eviction, Leader, Message, Progress, ReadRule, RegistryView,
    Role, Safeguard, Timer,
};
use holdfast_contract::protocol::SyncPolicy;
use holdfast_contract::vocabulary::{Command, Epoch, LogMark, LogPosition, ReplicaId, ReplicaSet};

impl Turn<'_> {
    /// Election timeout: a follower has not heard from its leader, or a candidate from enough voters.
    ///
    /// # Rule 2.1: On timer `Suspect`, unless it leads
    /// 1. Become a follower whose `contact` is `Missed`, and count only its own pre-vote. Send `PreVote`, in the
    ///    present epoch, to the other members, and arm `Suspect`. If it is the only member, it *stands* at once.
    ///
    /// On the first page.
    ///
    /// # Other settings
    /// - `election never`, `election appointed`: `Suspect` is never armed.
    /// - `election majority`: 2.1 stands at once (2.4). `contact` stays empty, `CheckQuorum` is never armed, and 3.9
    ///   clears `heard`.
    /// - `election anyone`: 2.1 begins the next epoch, votes for itself, persists, and leads as in 2.6, without a
    ///   message.
    /// - `election fenced`: 2.1 stands at once, and needs the votes of all members but the suspected leader. A refusal
    ///   is sent as `Vote`, and makes the candidate a follower.
    /// - `election best-reachable`: as `fenced`, but a voter only compares logs and changes no state. The candidate
    ///   also arms `Decide` (7.2).
    pub(crate) fn on_suspect(&mut self) {
        if matches!(self.replica.role, Role::Leader(_)) {
            // ignored: a leader does not suspect itself.
            return;
        }
        if self.is_outsider() {
            // It may not lead. But it may be a member without knowing it, whose pre-vote the others need.
            self.replica.contact = Contact::None;
            return;
        }
        if self.keeps_no_data() {
            return self.miss_leader();
        }
        if self.has_promised() || self.keeps_back(Safeguard::NoVoteInDoubt) {
            // A replica that grants no vote for now does not elect itself.
            self.announce_epoch();
            return self.effects.arm.push(Timer::Suspect);
        }
        match self.policy.election {
            Election::Never | Election::Appointed { .. } => {}
            Election::Anyone => {
                self.become_candidate(ReplicaSet::EMPTY.with(self.me));
                self.become_leader(self.replica.members);
            }
            Election::BestReachable | Election::Fenced => {
                let members = self.replica.members;
                let electorate =
                    self.replica.leader.map_or(members, |suspected| members.without(suspected));
                self.ask_for_votes(electorate);
            }
            Election::Majority => self.ask_for_votes(self.voters()),
            Election::PreVote => self.ask_for_pre_votes(),
        }
    }

    /// Whether this replica has been removed from the members, and the removal is acknowledged. A replica
    /// whose removal is not acknowledged yet may have to lead to complete it (Ongaro, *Consensus*, 2014,
    /// §4.2.2).
    pub(crate) fn is_outsider(&self) -> bool {
        let known = self.voters().union(self.replica.exposed.members);
        let may_stand = self.policy.has(Safeguard::LeavingMembersStand);
        if may_stand {
            !known.contains(self.me) && !self.replica.awaiting_removal().contains(self.me)
        } else {
            !self.replica.members.contains(self.me)
        }
    }

    /// # Rule 2.4: *Stand* for election
    /// 1. Add 1 to `epoch`, vote for itself, clear `contact`, become a candidate, and persist.
    /// 2. Send `RequestVote` to the other members, and arm `Suspect`. An only member has won.
    ///
    /// On the first page.
    pub(crate) fn ask_for_votes(&mut self, electorate: ReplicaSet) {
        self.become_candidate(electorate);
        let epoch = self.replica.durable.epoch;
        let last = self.replica.durable.log.last_mark();
        for voter in electorate.union(self.leaving()).without(self.me).iter() {
            self.send(voter, Message::RequestVote { epoch, last });
        }
        self.effects.arm.push(Timer::Suspect);
        if self.policy.election == Election::BestReachable {
            self.effects.arm.push(Timer::Decide);
        }
        self.count_votes();
    }

    /// The replicas whose removal may still be undone. Their votes do not count, but they have to hear of this epoch: one of
    /// them may be the only replica that can win, and its requests of an earlier epoch are ignored here.
    pub(crate) fn leaving(&self) -> ReplicaSet {
        if self.policy.elects_by_majority() {
            self.replica.awaiting_removal()
        } else {
            ReplicaSet::EMPTY
        }
    }

    /// Becomes the first candidate of a new epoch.
    fn become_candidate(&mut self, electorate: ReplicaSet) {
        self.replica.durable.epoch = self.replica.durable.epoch.next();
        self.replica.durable.vote = Some(self.me);
        self.replica.contact = Contact::None;
        let granted = ReplicaSet::EMPTY.with(self.me);
        self.replica.role = Role::Candidate(Candidate { electorate, granted });
        self.persist(SyncPolicy::BeforeRelease);
    }

    /// Handles a candidate's request for a vote.
    ///
    /// # Rule 2.5: On message `RequestVote`
    /// 1. A follower grants its vote, unless it has voted for another replica or its last mark is above `m.last`. It
    ///    sets `vote` to the sender, persists if that is a change, and answers `Vote` with `granted`.
    /// 2. A refusal is not sent. Unlike in Raft, granting a vote does not arm `Suspect`.
    ///
    /// On the first page.
    pub(crate) fn on_request_vote(&mut self, from: ReplicaId, epoch: Epoch, last: LogMark) {
        if self.has_left(from, last) {
            // ignored: it would depose the leader again and again.
            return;
        }
        self.tell_epoch(from, epoch);
        if epoch < self.replica.durable.epoch
            || self.has_promised()
            || self.keeps_back(Safeguard::NoVoteInDoubt)
        {
            // ignored: the epoch has passed, a promise is to run out first, or it may have voted already.
            return;
        }
        let (granted, tells_refusal) = match self.policy.election {
            Election::BestReachable => (self.is_up_to_date(last), true),
            Election::Fenced => (self.grant_vote(from, epoch, last), true),
            Election::Never
            | Election::Anyone
            | Election::Majority
            | Election::PreVote
            | Election::Appointed { .. } => (self.grant_vote(from, epoch, last), false),
        };
        if granted || tells_refusal {
            self.send(from, Message::Vote { epoch, granted });
        }
    }

    /// Whether a candidate has been removed without hearing of it (Ongaro, *Consensus*, 2014, §4.2.3). One that is unknown
    /// here because it has joined since has a later log, and may be the only one that can win.
    fn has_left(&self, candidate: ReplicaId, last: LogMark) -> bool {
        // A witness does not know the members, and silence elects the best reachable replica.
        self.policy.has(Safeguard::HeardLeaderKept)
            && !self.keeps_no_data()
            && self.policy.election != Election::BestReachable
            && !self.others().contains(candidate)
            && last < self.replica.durable.log.last_mark()
    }

    /// A candidate of an earlier epoch learns this one from the voter's own requests, unless the voter has missed that one
    /// of the two has joined. Then it has to be told.
    ///
    /// # Rule 2.9: Candidates that are no members, before 1.3
    /// 1. Drop the `RequestVote` of a replica that is no member by this log, if `m.last` is below the last mark.
    /// 2. If the first members are fewer than the replicas: answer a `PreVote` or `RequestVote` of an earlier epoch
    ///    with `Vote`, not `granted`, if this replica is an outsider (5.4) or the sender is no member by its log.
    pub(crate) fn tell_epoch(&mut self, candidate: ReplicaId, stale: Epoch) {
        let epoch = self.replica.durable.epoch;
        if stale < epoch
            && self.policy.tells_epochs()
            && (self.is_outsider() || !self.others().contains(candidate))
        {
            self.send(candidate, Message::Vote { epoch, granted: false });
        }
    }

    /// Votes for `candidate` if it may lead. A vote, like every newer epoch, is a promise to follow no
    /// older leader. It is persisted before it is sent.
    fn grant_vote(&mut self, candidate: ReplicaId, epoch: Epoch, last: LogMark) -> bool {
        self.observe_epoch(epoch);
        let vote = self.replica.durable.vote;
        let is_free = vote.is_none_or(|voted| voted == candidate)
            || !self.policy.has(Safeguard::OneVoteAnEpoch);
        let follows = matches!(self.replica.role, Role::Follower);
        let granted = is_free && follows && self.is_up_to_date(last);
        if granted && vote != Some(candidate) {
            self.replica.durable.vote = Some(candidate);
            self.persist(SyncPolicy::BeforeRelease);
        }
        granted
    }

    /// Whether a log that ends at `last` holds everything acknowledged that this one holds: the
    /// later last epoch wins, and of equal ones the longer log (Raft, §5.4.1).
    pub(crate) fn is_up_to_date(&self, last: LogMark) -> bool {
        if !self.policy.has(Safeguard::BehindLogsRefused) {
            return true;
        }
        let own = self.replica.durable.log.last_mark();
        if self.policy.has(Safeguard::EpochsComparedFirst) {
            last >= own
        } else {
            last.position >= own.position
        }
    }

    /// Handles a member's answer to this replica's candidacy.
    ///
    /// # Rule 2.6: On message `Vote`
    /// 1. A candidate counts the sender if `m.granted`. With a majority it has won: it *leads*, with `epoch_start` =
    ///    its last position + 1, and *appends* `NewEpoch`.
    ///
    /// On the first page.
    pub(crate) fn on_vote(&mut self, from: ReplicaId, epoch: Epoch, granted: bool) {
        if !self.observe_epoch(epoch) {
            return;
        }
        let Role::Candidate(candidate) = &mut self.replica.role else { return };
        if granted {
            candidate.granted = candidate.granted.with(from);
            return self.count_votes();
        }
        match self.policy.election {
            // Where every member must agree, one refusal ends the candidacy.
            Election::BestReachable | Election::Fenced => self.become_follower(),
            Election::Never
            | Election::Anyone
            | Election::Majority
            | Election::PreVote
            | Election::Appointed { .. } => {}
        }
    }

    fn count_votes(&mut self) {
        let Role::Candidate(Candidate { electorate, granted }) = self.replica.role else { return };
        let has_won = match self.policy.election {
            Election::Majority | Election::PreVote => self.can_decide(granted),
            Election::Never
            | Election::Anyone
            | Election::BestReachable
            | Election::Fenced
            | Election::Appointed { .. } => electorate.is_subset(granted),
        };
        if has_won {
            self.become_leader(self.replica.members);
        }
    }

    /// The candidate stops waiting for answers: members that have not answered count as unreachable.
    ///
    /// # Rule 7.2: On timer `Decide`, at a candidate
    /// 1. It has won (2.6): members that have not answered count as unreachable.
    pub(crate) fn on_decide(&mut self) {
        if matches!(self.replica.role, Role::Candidate(_)) {
            self.become_leader(self.replica.members);
        }
    }

    /// Becomes leader of the current epoch and appends its first entry. Once that is acknowledged, so is
    /// everything before it.
    pub(crate) fn become_leader(&mut self, in_sync: ReplicaSet) {
        let deposed = self.replica.leader.replace(self.me);
        let in_sync = match (self.policy.eviction, deposed) {
            (Eviction::Deposed, Some(deposed)) => in_sync.without(deposed),
            (
                Eviction::Never | Eviction::Deposed | Eviction::Local | Eviction::Registered,
                Some(_) | None,
            ) => in_sync,
        };
        let epoch_start = self.replica.durable.log.last_position().next();
        self.begin_leading(epoch_start, in_sync);
        self.as_leader(|turn| {
            turn.append(Command::NewEpoch);
            turn.advance_commit_index();
            turn.replicate();
        });
    }

    /// Starts to lead. Everything that was acknowledged earlier lies at `epoch_start` or before it.
    ///
    /// The leader does not know yet what followers hold, and tries to continue where its own log ends.
    ///
    /// # Rule 2.7: *Lead*
    /// 1. Become a leader with a new `Leader` state, and set `leader` to itself. `tip` is the store after the whole
    ///    log, and `synced` is the last position.
    /// 2. Each other member gets a `Progress` with `next` = the last position + 1. Arm `Heartbeat` and `CheckQuorum`.
    ///
    /// On the first page.
    pub(crate) fn begin_leading(&mut self, epoch_start: LogPosition, in_sync: ReplicaSet) {
        let last = self.replica.durable.log.last_position();
        let exposed = &self.replica.exposed;
        let replayed = self.replica.replayed.between(exposed.applied.position, last);
        let mut tip = replayed.unwrap_or(exposed).clone();
        apply_to(&mut tip, &self.replica.durable.log, last);
        if !self.policy.has(Safeguard::ClientTableInherited) {
            tip = tip.without_clients();
        }
        let progress = Progress::unknown(last);
        self.replica.role = Role::Leader(Box::new(Leader {
            epoch_start,
            tip,
            // It was elected by promises that were synced after the log.
            synced: if self.policy.awaits_own_disk() { last } else { LogPosition::ZERO },
            followers: self.others().iter().map(|follower| (follower, progress)).collect(),
            in_sync,
            heard: ReplicaSet::EMPTY,
            learners: ReplicaSet::EMPTY,
            pending: Vec::new(),
            degraded: false,
            reads: Vec::new(),
            served: BTreeMap::new(),
            round: 0,
            registry: RegistryView { version: 0, in_sync, proposed: None },
        }));
        self.effects.arm.push(Timer::Heartbeat);
        if self.policy.election == Election::PreVote {
            self.effects.arm.push(Timer::CheckQuorum);
        }
        self.others().iter().for_each(|follower| self.watch_follower(follower));
        self.others().iter().for_each(|follower| self.may_hand_over(follower));
    }

    /// Whether a lease that this replica promised to honour is still running.
    pub(crate) fn has_promised(&self) -> bool {
        match self.policy.read {
            ReadRule::Lease { promise, .. } => {
                self.policy.has(Safeguard::LeaseHonoured)
                    && self.now < self.replica.promised_at.plus(promise)
            }
            ReadRule::LeaderLocal
            | ReadRule::ReadIndex
            | ReadRule::FollowerLocal
            | ReadRule::FollowerWithToken => false,
        }
    }
}
