//! Handles the election timeout: a follower has not heard from its leader, or a candidate has not
//! received enough votes.
//!
//! A replica drops every message of an earlier epoch, so a leader or candidate of such an epoch
//! would wait for it for ever. But the replica then hears from no leader, and times out. That is
//! when it tells the others its epoch, whether or not it may start an election.

use crate::machine::turn::Turn;
use crate::{Contact, Election, FIRST_EPOCH, FIRST_LEADER, Message, Role, Safeguard, Timer};
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};

impl Turn<'_> {
    /// Whether this replica times out if it hears from no leader.
    pub(crate) fn has_election_timeout(&self) -> bool {
        match self.policy.election {
            Election::Never => self.me == FIRST_LEADER || self.replica.durable.epoch > FIRST_EPOCH,
            // The controller announces each epoch.
            Election::Appointed { .. } => false,
            Election::Anyone
            | Election::BestReachable
            | Election::Fenced
            | Election::Majority
            | Election::PreVote => true,
        }
    }

    /// Starts an election, if this replica may.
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
    /// - `election appointed`: `Suspect` is never armed, so no replica starts an election.
    /// - `election never`: only replica 0 starts an election, which it needs if it cannot resume
    ///   its epoch after a restart. It promotes itself as with `election anyone`. The other
    ///   replicas arm `Suspect` only after the first epoch, to spread their epoch (rule 2.10).
    /// - `election majority`: there is no pre-vote and no check-quorum. The election timeout (rule
    ///   2.1) starts an election at once (rule 2.4). A follower's `contact` stays empty, and
    ///   `CheckQuorum` is never armed. Instead, each heartbeat (rule 3.9) clears `heard`.
    /// - `election anyone`: on an election timeout (rule 2.1), the replica moves to its next epoch,
    ///   votes for itself, and persists. Without asking any other replica, it then becomes leader
    ///   as if it had won an election (rule 2.6).
    /// - `election fenced`: the election timeout (rule 2.1) starts an election at once. The
    ///   candidate needs the vote of every member except the old leader. A voter that refuses
    ///   answers `Vote` with `granted = false`, and the candidate then becomes a follower. A voter
    ///   also refuses a request of an earlier epoch, and names its own epoch.
    /// - `election best-reachable`: a candidate wins unless a member refuses it. Elections work as
    ///   with `election fenced`, except that a voter only compares the logs, and records no vote.
    ///   The candidate asks in its current epoch, unless it is a member and that epoch belongs to a
    ///   non-member. It moves to its next epoch when it wins, so a candidate that loses deposes no
    ///   leader. It also arms the timer `Decide`, which limits how long it waits for answers (rule
    ///   7.2).
    pub(crate) fn on_suspect(&mut self) {
        if matches!(self.replica.role, Role::Leader(_)) || !self.has_election_timeout() {
            // ignored: this replica has no election timeout.
            return;
        }
        let (election, members) = (self.policy.election, self.replica.members);
        let never_leads = election == Election::Never && self.me != FIRST_LEADER;
        if self.is_outsider() || self.keeps_no_data() || never_leads {
            // The replica still has to grant pre-votes. An outsider may have been added without
            // knowing it.
            self.replica.contact = Contact::None;
            self.spread_epoch(ReplicaSet::EMPTY);
            let has_news = self.replica.durable.epoch > FIRST_EPOCH;
            return self.effects.arm.extend(has_news.then_some(Timer::Suspect));
        }
        if self.has_promised() || self.withholds_during_recovery(Safeguard::NoVoteInDoubt) {
            // A replica that may not vote at present must not vote for itself either.
            self.spread_epoch(ReplicaSet::EMPTY);
            return self.effects.arm.push(Timer::Suspect);
        }
        let unsuspected = self.replica.leader.map_or(members, |it| members.without(it));
        let asks_all = !matches!(election, Election::BestReachable | Election::Fenced);
        // The old leader may be the only one that can win, so it must not stay an epoch behind.
        let is_late = election == Election::Fenced && self.replica.durable.epoch > FIRST_EPOCH;
        let told_later = if is_late { members.difference(unsuspected) } else { ReplicaSet::EMPTY };
        self.spread_epoch(if asks_all { self.peers() } else { unsuspected.union(told_later) });
        match election {
            Election::Appointed { .. } => {}
            Election::Never | Election::Anyone => {
                self.enter_own_epoch();
                self.become_leader(members);
            }
            Election::BestReachable | Election::Fenced => self.ask_for_votes(unsuspected),
            Election::Majority => self.ask_for_votes(self.voters()),
            Election::PreVote => self.ask_for_pre_votes(),
        }
        self.spread_epoch(ReplicaSet::first(self.policy.replicas).difference(told_later));
    }

    /// Sends the current epoch to all replicas but those that an election will inform.
    ///
    /// # Rule 2.10: *Spread the epoch*, before the rule of `Suspect`
    /// 1. Unless `epoch` is 1, send `Vote` with `granted = false` to each configured replica that
    ///    is not asked for its vote. An outsider or a recovering replica asks none, and a lagging
    ///    member does not ask those that have joined since. An outsider arms `Suspect` again.
    /// 2. Drop a `Vote` with `granted = false`, without adopting its epoch, if this replica is an
    ///    outsider, or if it sends the sender neither entries nor vote requests. A removed replica
    ///    could otherwise depose the leader again and again.
    ///
    /// # Other settings
    /// - `witnesses`, `arbiters`: on an election timeout, these members spread their epoch (rule
    ///   2.10) as outsiders do.
    /// - `election fenced`: if the old leader is a member, a candidate sends it the epoch (rule
    ///   2.10) only after it has entered its new one. It sends none if it has just left epoch 1.
    fn spread_epoch(&mut self, informed: ReplicaSet) {
        let epoch = self.replica.durable.epoch;
        let others = ReplicaSet::first(self.policy.replicas).difference(informed).without(self.me);
        for replica in others.iter().filter(|_| epoch > FIRST_EPOCH) {
            self.send(replica, Message::Vote { epoch, granted: false });
        }
    }

    /// Whether this replica may be waiting for an answer of `other`. Part of rule 2.10.
    pub(crate) fn needs_epoch_of(&self, other: ReplicaId) -> bool {
        let leads = matches!(self.replica.role, Role::Leader(_));
        self.peers().contains(other) && (leads || !self.is_outsider())
    }

    /// The replicas to which this one sends entries or vote requests.
    fn peers(&self) -> ReplicaSet {
        self.others().union(self.leaving()).union(self.learners())
    }

    /// The learners, if this replica is the leader.
    pub(crate) fn learners(&self) -> ReplicaSet {
        match &self.replica.role {
            Role::Leader(leader) => leader.learners,
            Role::Follower | Role::Candidate(_) => ReplicaSet::EMPTY,
        }
    }
}
