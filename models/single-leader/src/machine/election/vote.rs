//! Implements leader election. It requests and grants votes, and makes the winner the leader.

use std::collections::BTreeMap;

use super::promotion::owner;
use crate::machine::replay::apply_to;
use crate::machine::turn::Turn;
use crate::{
    Candidate, Contact, Election, Eviction, Leader, Message, Progress, ReadRule, RegistryView,
    Role, Safeguard, Timer,
};
use holdfast_contract::protocol::SyncPolicy;
use holdfast_contract::vocabulary::{Command, Epoch, LogMark, LogPosition, ReplicaId, ReplicaSet};

impl Turn<'_> {
    /// Whether this replica is an *outsider*: it is not a member, and no uncommitted entry removes
    /// it. A replica whose removal is uncommitted is not an outsider yet, because it may have to
    /// become leader to commit that removal (Ongaro, *Consensus*, 2014, §4.2.2). That is needed
    /// only if its vote could keep the others from electing a leader.
    pub(crate) fn is_outsider(&self) -> bool {
        let known = self.voters().union(self.replica.exposed.members);
        let may_stand = self.policy.has(Safeguard::LeavingMembersStand)
            && (!self.policy.owns_epochs() || self.policy.leaver_has_a_veto());
        if may_stand && !self.follows_the_only_member() {
            !known.contains(self.me) && !self.replica.awaiting_removal().contains(self.me)
        } else {
            !self.replica.members.contains(self.me)
        }
    }

    /// Starts an election in the next epoch, and asks the members in `electorate` for their votes.
    ///
    /// # Core rule 2.4: *Start an election*
    /// 1. Set `epoch := epoch + 1`, set `vote` to this replica, and clear `contact`. Become a
    ///    candidate, and persist.
    /// 2. Send `RequestVote` to the other members, and arm `Suspect`.
    /// 3. If this replica is the only member, its own vote is a majority. It becomes leader at
    ///    once, in the same way as a candidate that receives the deciding `Vote`.
    pub(crate) fn ask_for_votes(&mut self, electorate: ReplicaSet) {
        // The other members have to be drawn away from a leader that this member has removed.
        let (members, leader) = (self.replica.members, owner(self.replica.durable.epoch));
        let is_usurped = members.contains(self.me) && !members.contains(leader);
        if self.policy.election != Election::BestReachable || is_usurped {
            self.enter_own_epoch();
        }
        let granted = ReplicaSet::EMPTY.with(self.me);
        self.replica.role = Role::Candidate(Candidate { electorate, granted });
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

    /// The replicas whose removal is not yet committed. Their votes do not count, but they still
    /// get vote requests, so that they learn the current epoch. One of them may be the only replica
    /// that can win, and its requests would be ignored while its epoch is behind.
    pub(crate) fn leaving(&self) -> ReplicaSet {
        if self.policy.elects_by_majority() {
            self.replica.awaiting_removal()
        } else {
            ReplicaSet::EMPTY
        }
    }

    /// Moves to a new epoch, and votes for this replica.
    pub(crate) fn enter_own_epoch(&mut self) {
        self.replica.durable.epoch = self.next_epoch();
        self.replica.durable.vote = Some(self.me);
        self.replica.contact = Contact::None;
        self.persist(SyncPolicy::BeforeRelease);
    }

    /// Handles a candidate's request for a vote.
    ///
    /// # Core rule 2.5: On message `RequestVote`
    /// 1. Grant the vote if this replica is a follower, `vote` is empty or already names the
    ///    sender, and the sender's log is up to date. To grant the vote, set `vote` to the sender,
    ///    persist if `vote` has changed, and answer `Vote` with `granted = true`.
    /// 2. If the vote is not granted, send nothing. Raft sends a refusal, but a candidate counts
    ///    only the votes that are granted.
    /// 3. Unlike in Raft, granting a vote does not restart `Suspect`. That timer was already
    ///    restarted when this replica adopted the candidate's epoch.
    pub(crate) fn on_request_vote(&mut self, from: ReplicaId, epoch: Epoch, last: LogMark) {
        let current = self.replica.durable.epoch;
        if epoch < current && self.policy.sends_refusals() {
            // Silence would let the candidate win, or leave it far behind a restored peer's epoch.
            return self.send(from, Message::Vote { epoch: current, granted: false });
        }
        if !self.admit_vote_request(from, epoch, last) {
            return;
        }
        let last = if self.yields_to(from) { self.replica.durable.log.last_mark() } else { last };
        let granted = self.grant_vote(from, epoch, last);
        if granted || self.policy.sends_refusals() {
            self.send(from, Message::Vote { epoch, granted });
        }
    }

    /// Whether this replica considers a request for its vote at all.
    fn admit_vote_request(&mut self, from: ReplicaId, epoch: Epoch, last: LogMark) -> bool {
        if self.has_left(from, last) {
            // ignored: the vote request comes from a removed replica, which could otherwise depose
            // the leader again and again.
            return false;
        }
        // The leader's lease may forbid voting. A replica that is recovering from data loss may
        // have voted already.
        epoch >= self.replica.durable.epoch
            && !self.has_promised()
            && !self.withholds_during_recovery(Safeguard::NoVoteInDoubt)
    }

    /// Whether `candidate` appears to have been removed from the members without learning of it
    /// (Ongaro, *Consensus*, 2014, §4.2.3). A recently added candidate may also be missing from
    /// this replica's list of members, but its log is more up to date. Such a candidate must not be
    /// ignored, since it may be the only replica that can win.
    ///
    /// # Rule 2.9: A vote request from a non-member, before its epoch is adopted (1.3)
    /// 1. Drop a `RequestVote` if the sender is neither in `members` nor a learner, and its log is
    ///    not up to date. A removed replica could otherwise depose the leader again and again.
    /// 2. A candidate does not drop it if the sender's removal is uncommitted. It has no leader to
    ///    protect, and must keep up with the epoch of the members that have missed the removal.
    ///
    /// # Other settings
    /// - `witnesses`: a witness does not know who the members are, so it applies rule 2.9 to every
    ///   candidate.
    fn has_left(&self, candidate: ReplicaId, last: LogMark) -> bool {
        let stands = matches!(self.replica.role, Role::Candidate(_));
        // With `election best-reachable`, a candidate wins unless it is refused, so ignoring it
        // would help it to win.
        self.policy.has(Safeguard::HeardLeaderKept)
            && self.policy.election != Election::BestReachable
            && (self.keeps_no_data() || !self.others().union(self.learners()).contains(candidate))
            && last < self.replica.durable.log.last_mark()
            && !(stands && self.leaving().contains(candidate))
    }

    /// Votes for `candidate` if the election rules allow that, and returns whether it did. By
    /// moving to the candidate's epoch, this replica also stops following any earlier leader. The
    /// vote is persisted before it is sent.
    fn grant_vote(&mut self, candidate: ReplicaId, epoch: Epoch, last: LogMark) -> bool {
        self.observe_epoch(epoch);
        if self.policy.election == Election::BestReachable {
            // With this setting, a vote only compares logs, and commits the voter to nothing.
            return self.is_up_to_date(last);
        }
        let vote = self.replica.durable.vote;
        let is_free = vote.is_none_or(|voted| voted == candidate)
            || !self.policy.has(Safeguard::OneVoteAnEpoch);
        let follows = matches!(self.replica.role, Role::Follower);
        let granted = is_free && follows && self.is_up_to_date(last);
        if granted && vote != Some(candidate) {
            self.replica.durable.vote = Some(candidate);
            self.persist(SyncPolicy::BeforeRelease);
            self.expect_newcomer(candidate, last);
        }
        granted
    }

    /// Whether a log that ends at `last` (an epoch and a position) is at least as up to date as
    /// this replica's log. The later last epoch wins, and if the epochs are equal, the longer log
    /// wins (Raft, §5.4.1).
    ///
    /// # Other settings
    /// - `election best-reachable`, `election fenced`: with `ack async` or `ack all`, a replica
    ///   that is not in `members` takes every log as up to date. It starts no election, so its
    ///   longer log would leave the cluster without a leader. No acknowledgement rests on it alone.
    pub(crate) fn is_up_to_date(&self, last: LogMark) -> bool {
        let abstains =
            self.policy.has_impostors() && !self.policy.leaver_has_a_veto() && self.is_outsider();
        if abstains || !self.policy.has(Safeguard::BehindLogsRefused) {
            return true;
        }
        let own = self.replica.durable.log.last_mark();
        if self.policy.has(Safeguard::EpochsComparedFirst) {
            last >= own
        } else {
            last.position >= own.position
        }
    }

    /// Handles a member's answer to this replica's request for a vote.
    ///
    /// # Core rule 2.6: On message `Vote`
    /// 1. If this replica is a candidate and `m.granted` is true, count the sender's vote.
    /// 2. If the votes, including its own, are a majority, the candidate has won. *Become leader*,
    ///    and *append* `NewEpoch` as the first entry of the epoch
    ///    (`epoch_start := last_position + 1`). Committing that entry also commits all entries of
    ///    earlier epochs.
    pub(crate) fn on_vote(&mut self, from: ReplicaId, epoch: Epoch, granted: bool) {
        if !granted && !self.needs_epoch_of(from) || !self.observe_epoch(epoch) {
            return;
        }
        let Role::Candidate(candidate) = &mut self.replica.role else { return };
        if granted {
            candidate.granted = candidate.granted.with(from);
            return self.count_votes();
        }
        match self.policy.election {
            // With these two election settings, a single refusal ends the candidacy.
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
            self.win();
        }
    }

    fn win(&mut self) {
        if self.policy.election == Election::BestReachable {
            self.enter_own_epoch();
        }
        self.become_leader(self.replica.members);
    }

    /// Ends the candidate's wait for answers, with `election best-reachable`.
    ///
    /// # Rule 7.2: On timer `Decide`, at a candidate
    /// 1. The wait for votes is over, and no member has refused the candidate. Members that have
    ///    not answered count as unreachable. So the candidate has won, and continues as if it had a
    ///    majority of the votes (rule 2.6).
    pub(crate) fn on_decide(&mut self) {
        if matches!(self.replica.role, Role::Candidate(_)) {
            self.win();
        }
    }

    /// Becomes leader of the current epoch, and appends a no-op entry. Committing that entry also
    /// commits all entries before it.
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

    /// Sets up the leader's state and timers. Every entry that was committed earlier is at or
    /// before `epoch_start`.
    ///
    /// The leader does not know yet which entries the followers have, so it first assumes that they
    /// have its whole log.
    ///
    /// # Core rule 2.7: *Become leader*
    /// 1. Create a new `Leader` state, and set `leader` to this replica. Set `tip` to the result of
    ///    applying the whole log, and set `synced := last_position`.
    /// 2. Create a `Progress` for each other member, with `next := last_position + 1`.
    /// 3. Arm `Heartbeat` and `CheckQuorum`.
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
            // The whole log is on disk, because this replica synced it together with its vote for
            // itself.
            synced: if self.policy.awaits_own_disk() { last } else { LogPosition::ZERO },
            followers: self.others().iter().map(|follower| (follower, progress)).collect(),
            in_sync,
            heard: ReplicaSet::EMPTY,
            learners: ReplicaSet::EMPTY,
            catch_up_to: LogPosition::ZERO,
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
        self.as_leader(|turn| turn.time_acknowledgements());
        self.others().iter().for_each(|follower| self.watch_follower(follower));
        self.others().iter().for_each(|follower| self.may_hand_over(follower));
    }

    /// Whether this replica must still refuse to vote. By confirming the leader's lease, it has
    /// agreed not to vote for a fixed time.
    pub(crate) fn has_promised(&self) -> bool {
        match self.policy.read {
            ReadRule::Lease { promise, .. } => {
                self.policy.has(Safeguard::LeaseHonoured)
                    && self.now.monotonic < self.replica.promised_at.plus(promise)
            }
            ReadRule::LeaderLocal
            | ReadRule::ReadIndex
            | ReadRule::FollowerLocal
            | ReadRule::FollowerWithToken => false,
        }
    }
}
