//! Implements leader election. It handles the election timeout, requests and grants votes, and
//! makes the winner the leader.

use std::collections::BTreeMap;

use crate::machine::replay::apply_to;
use crate::machine::turn::Turn;
use crate::{
    Candidate, Contact, Election, Eviction, Leader, Message, Progress, ReadRule, RegistryView,
    Role, Safeguard, Timer,
};
use holdfast_contract::protocol::SyncPolicy;
use holdfast_contract::vocabulary::{Command, Epoch, LogMark, LogPosition, ReplicaId, ReplicaSet};

impl Turn<'_> {
    /// Handles the election timeout: a follower has not heard from its leader, or a candidate has
    /// not received enough votes.
    ///
    /// # Core rule 2.1: On timer `Suspect`, at a follower or candidate
    /// 1. Become a follower, and set `contact := Missed`. That value holds the set of pre-votes,
    ///    which at first has only this replica's own.
    /// 2. Send `PreVote` to the other members, and arm `Suspect`. `PreVote` carries the current
    ///    epoch without incrementing it, so a replica that cannot win does not depose a working
    ///    leader.
    /// 3. If this replica is the only member, *start an election* at once.
    ///
    /// # Other settings
    /// - `election never`, `election appointed`: `Suspect` is never armed, so no replica starts an
    ///   election.
    /// - `election majority`: there is no pre-vote and no check-quorum. The election timeout (rule
    ///   2.1) starts an election at once (rule 2.4). A follower's `contact` stays empty, and
    ///   `CheckQuorum` is never armed. Instead, each heartbeat (rule 3.9) clears `heard`.
    /// - `election anyone`: on an election timeout (rule 2.1), the replica increments `epoch`,
    ///   votes for itself, and persists. Without asking any other replica, it then becomes leader
    ///   as if it had won an election (rule 2.6).
    /// - `election fenced`: the election timeout (rule 2.1) starts an election at once. The
    ///   candidate needs the vote of every member except the old leader. A voter that refuses
    ///   answers `Vote` with `granted = false`, and the candidate then becomes a follower.
    /// - `election best-reachable`: a candidate wins unless a member refuses it. Elections work as
    ///   with `election fenced`, except that a voter only compares the logs, and changes none of
    ///   its state. The candidate also arms the timer `Decide`, which limits how long it waits for
    ///   answers (rule 7.2).
    pub(crate) fn on_suspect(&mut self) {
        if matches!(self.replica.role, Role::Leader(_)) {
            // ignored: a leader has no election timeout.
            return;
        }
        if self.is_outsider() {
            // A non-member must not start an election. But it may have been added without knowing
            // it, so it must be able to grant pre-votes. Clear the record that it has heard from a
            // leader, because that record would make it refuse them.
            self.replica.contact = Contact::None;
            return;
        }
        if self.keeps_no_data() {
            return self.lose_leader_contact();
        }
        if self.has_promised() || self.withholds_during_recovery(Safeguard::NoVoteInDoubt) {
            // A replica that may not vote at present must not vote for itself either.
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

    /// Whether this replica is an *outsider*: it is not a member, and no uncommitted entry removes
    /// it. A replica whose removal is uncommitted is not an outsider yet, because it may have to
    /// become leader to commit that removal (Ongaro, *Consensus*, 2014, §4.2.2).
    pub(crate) fn is_outsider(&self) -> bool {
        let known = self.voters().union(self.replica.exposed.members);
        let may_stand = self.policy.has(Safeguard::LeavingMembersStand);
        if may_stand {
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

    /// Increments the epoch, votes for this replica, and becomes a candidate.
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
    /// # Core rule 2.5: On message `RequestVote`
    /// 1. Grant the vote if this replica is a follower, `vote` is empty or already names the
    ///    sender, and the sender's log is up to date. To grant the vote, set `vote` to the sender,
    ///    persist if `vote` has changed, and answer `Vote` with `granted = true`.
    /// 2. If the vote is not granted, send nothing. Raft sends a refusal, but a candidate counts
    ///    only the votes that are granted.
    /// 3. Unlike in Raft, granting a vote does not restart `Suspect`. That timer was already
    ///    restarted when this replica adopted the candidate's epoch.
    pub(crate) fn on_request_vote(&mut self, from: ReplicaId, epoch: Epoch, last: LogMark) {
        if !self.admit_vote_request(from, epoch, last) {
            return;
        }
        let granted = self.grant_vote(from, epoch, last);
        if granted || matches!(self.policy.election, Election::BestReachable | Election::Fenced) {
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
        self.send_current_epoch(from, epoch);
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
    fn has_left(&self, candidate: ReplicaId, last: LogMark) -> bool {
        // A witness (a member that stores no entries) does not know who the members are. With
        // `election best-reachable`, a candidate wins unless it is refused, so ignoring it would
        // help it to win.
        self.policy.has(Safeguard::HeardLeaderKept)
            && !self.keeps_no_data()
            && self.policy.election != Election::BestReachable
            && !self.others().contains(candidate)
            && last < self.replica.durable.log.last_mark()
    }

    /// Sends the current epoch to a candidate whose epoch is behind, if the candidate would not
    /// learn it otherwise.
    ///
    /// Normally the candidate learns the epoch from this replica's own vote requests. But it gets
    /// none if this replica's log lacks the entry that made one of the two a member.
    ///
    /// # Rule 2.9: Vote requests that involve a non-member, before the epochs are compared (1.3)
    /// 1. Drop a `RequestVote` if the sender is not in `members` and its log is not up to date. A
    ///    removed replica could otherwise depose the leader again and again.
    /// 2. A `PreVote` or `RequestVote` from an earlier epoch gets an answer in two cases: this
    ///    replica is an outsider, or the sender is not in `members`. Answer `Vote` with
    ///    `granted = false`, because the sender might otherwise never learn the current epoch. Skip
    ///    this step if every configured replica is an initial member.
    pub(crate) fn send_current_epoch(&mut self, candidate: ReplicaId, stale: Epoch) {
        let epoch = self.replica.durable.epoch;
        if stale < epoch
            && self.policy.sends_current_epoch()
            && (self.is_outsider() || !self.others().contains(candidate))
        {
            self.send(candidate, Message::Vote { epoch, granted: false });
        }
    }

    /// Votes for `candidate` if the election rules allow that, and returns whether it did. By
    /// moving to the candidate's epoch, this replica also stops following any earlier leader. The
    /// vote is persisted before it is sent.
    fn grant_vote(&mut self, candidate: ReplicaId, epoch: Epoch, last: LogMark) -> bool {
        if self.policy.election == Election::BestReachable {
            // With this setting, a vote only compares logs, and commits the voter to nothing.
            return self.is_up_to_date(last);
        }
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

    /// Whether a log that ends at `last` (an epoch and a position) is at least as up to date as
    /// this replica's log. The later last epoch wins, and if the epochs are equal, the longer log
    /// wins (Raft, §5.4.1).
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

    /// Handles a member's answer to this replica's request for a vote.
    ///
    /// # Core rule 2.6: On message `Vote`
    /// 1. If this replica is a candidate and `m.granted` is true, count the sender's vote.
    /// 2. If the votes, including its own, are a majority, the candidate has won. *Become leader*,
    ///    and *append* `NewEpoch` as the first entry of the epoch
    ///    (`epoch_start := last_position + 1`). Committing that entry also commits all entries of
    ///    earlier epochs.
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
            self.become_leader(self.replica.members);
        }
    }

    /// Ends the candidate's wait for answers, with `election best-reachable`.
    ///
    /// # Rule 7.2: On timer `Decide`, at a candidate
    /// 1. The wait for votes is over, and no member has refused the candidate. Members that have
    ///    not answered count as unreachable. So the candidate has won, and continues as if it had a
    ///    majority of the votes (rule 2.6).
    pub(crate) fn on_decide(&mut self) {
        if matches!(self.replica.role, Role::Candidate(_)) {
            self.become_leader(self.replica.members);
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
