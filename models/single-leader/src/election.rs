//! Leader election: timeouts, votes, takeover.

use super::turn::Turn;
use super::{Candidate, Contact, Election, Eviction, Message, ReadRule, Role, Safeguard, Timer};
use holdfast_contract::protocol::SyncPolicy;
use holdfast_contract::vocabulary::{Command, Epoch, LogMark, ReplicaId, ReplicaSet};

impl Turn<'_> {
    /// Election timeout: a follower has not heard from its leader, or a candidate from enough voters.
    pub(super) fn on_suspect(&mut self) {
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
            return self.effects.arm.push(Timer::Suspect);
        }
        match self.policy.election {
            Election::Never | Election::Appointed { .. } => {}
            Election::Anyone => {
                self.stand(ReplicaSet::EMPTY.with(self.me));
                self.take_over(self.replica.members);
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
    pub(super) fn is_outsider(&self) -> bool {
        let known = self.voters().union(self.replica.exposed.members);
        let may_stand = self.policy.has(Safeguard::LeavingMembersStand);
        if may_stand {
            !known.contains(self.me) && !self.replica.awaiting_removal().contains(self.me)
        } else {
            !self.replica.members.contains(self.me)
        }
    }

    pub(super) fn ask_for_votes(&mut self, electorate: ReplicaSet) {
        self.stand(electorate);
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
    pub(super) fn leaving(&self) -> ReplicaSet {
        if self.policy.elects_by_majority() {
            self.replica.awaiting_removal()
        } else {
            ReplicaSet::EMPTY
        }
    }

    /// Becomes the first candidate of a new epoch.
    fn stand(&mut self, electorate: ReplicaSet) {
        self.replica.durable.epoch = self.replica.durable.epoch.next();
        self.replica.durable.vote = Some(self.me);
        self.replica.contact = Contact::None;
        let granted = ReplicaSet::EMPTY.with(self.me);
        self.replica.role = Role::Candidate(Candidate { electorate, granted });
        self.persist(SyncPolicy::BeforeRelease);
    }

    /// Handles a candidate's request for a vote.
    pub(super) fn on_request_vote(&mut self, from: ReplicaId, epoch: Epoch, last: LogMark) {
        if epoch < self.replica.durable.epoch
            || self.has_promised()
            || self.keeps_back(Safeguard::NoVoteInDoubt)
        {
            // ignored: the epoch has passed, a promise is to run out first, or it may have voted already.
            return;
        }
        let (granted, tells_refusal) = match self.policy.election {
            Election::BestReachable => (self.is_complete_enough(last), true),
            Election::Fenced => (self.promise(from, epoch, last), true),
            Election::Never
            | Election::Anyone
            | Election::Majority
            | Election::PreVote
            | Election::Appointed { .. } => (self.promise(from, epoch, last), false),
        };
        if granted || tells_refusal {
            self.send(from, Message::Vote { epoch, granted });
        }
    }

    /// Votes for `candidate` if it may lead. A vote, like every newer epoch, is a promise to follow no
    /// older leader. It is persisted before it is sent.
    fn promise(&mut self, candidate: ReplicaId, epoch: Epoch, last: LogMark) -> bool {
        self.adopt(epoch);
        let vote = self.replica.durable.vote;
        let is_free = vote.is_none_or(|voted| voted == candidate)
            || !self.policy.has(Safeguard::OneVoteAnEpoch);
        let follows = matches!(self.replica.role, Role::Follower);
        let granted = is_free && follows && self.is_complete_enough(last);
        if granted && vote != Some(candidate) {
            self.replica.durable.vote = Some(candidate);
            self.persist(SyncPolicy::BeforeRelease);
        }
        granted
    }

    /// Whether a log that ends at `last` holds everything acknowledged that this one holds: the
    /// later last epoch wins, and of equal ones the longer log (Raft, §5.4.1).
    pub(super) fn is_complete_enough(&self, last: LogMark) -> bool {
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
    pub(super) fn on_vote(&mut self, from: ReplicaId, epoch: Epoch, granted: bool) {
        if !self.adopt(epoch) {
            return;
        }
        let Role::Candidate(candidate) = &mut self.replica.role else { return };
        if granted {
            candidate.granted = candidate.granted.with(from);
            return self.count_votes();
        }
        match self.policy.election {
            // Where every member must agree, one refusal ends the candidacy.
            Election::BestReachable | Election::Fenced => self.follow_quietly(),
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
            self.take_over(self.replica.members);
        }
    }

    /// The candidate stops waiting for answers: members that have not answered count as unreachable.
    pub(super) fn on_decide(&mut self) {
        if matches!(self.replica.role, Role::Candidate(_)) {
            self.take_over(self.replica.members);
        }
    }

    /// Becomes leader of the current epoch and appends its first entry. Once that is acknowledged, so is
    /// everything before it.
    pub(super) fn take_over(&mut self, in_sync: ReplicaSet) {
        let deposed = self.replica.leader.replace(self.me);
        let in_sync = match (self.policy.eviction, deposed) {
            (Eviction::Deposed, Some(deposed)) => in_sync.without(deposed),
            (
                Eviction::Never | Eviction::Deposed | Eviction::Local | Eviction::Registered,
                Some(_) | None,
            ) => in_sync,
        };
        let epoch_start = self.replica.durable.log.last_position().next();
        self.lead(epoch_start, in_sync);
        self.as_leader(|turn| {
            turn.append(Command::NewEpoch);
            turn.acknowledge();
            turn.replicate();
        });
    }

    /// Whether a lease that this replica promised to honour is still running.
    pub(super) fn has_promised(&self) -> bool {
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
