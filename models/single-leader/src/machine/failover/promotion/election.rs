//! Lets a replica promote itself: at once, or after asking the others whether they object.

use super::Promotion;
use super::epochs::{next_epoch, owner};
use crate::machine::failover::raft::election::is_up_to_date;
use crate::machine::failover::{Failover, Voting};
use crate::machine::step_context::StepContext;
use crate::{Candidate, Election, FIRST_EPOCH, FIRST_LEADER, Message, Role, Safeguard, Timer};
use holdfast_contract::protocol::SyncPolicy;
use holdfast_contract::vocabulary::{Epoch, LogId, ReplicaId, ReplicaSet};

impl Voting for Promotion {
    /// Promotes this replica, or asks for votes, if it may become leader.
    ///
    /// # Other settings
    /// - `election never`: only replica 0 starts an election, which it needs if it cannot resume
    ///   its epoch after a restart. It promotes itself as with `election anyone`. The other
    ///   replicas arm `Suspect` only after the first epoch, to spread their epoch (rule 2.10).
    /// - `election anyone`: on an election timeout (rule 2.1), the replica moves to its next epoch,
    ///   votes for itself, and persists. Without asking any other replica, it then becomes leader
    ///   as if it had won an election (rule 2.6).
    /// - `election fenced`: the election timeout (rule 2.1) starts an election at once. The
    ///   candidate needs the vote of every member except the old leader. A voter that refuses
    ///   answers `Vote` with `granted = false`, and the candidate then becomes a follower. A voter
    ///   answers a request of an earlier epoch with `NewerEpoch`.
    /// - `election best-reachable`: a candidate wins unless a member refuses it. Elections work as
    ///   with `election fenced`, except that a voter only compares the logs, and records no vote.
    ///   The candidate asks in its current epoch, unless it is a member and that epoch belongs to a
    ///   non-member. It moves to its next epoch when it wins, so a candidate that loses deposes no
    ///   leader. It also arms the timer `Decide`, which limits how long it waits for answers (rule
    ///   7.2).
    /// - `election fenced`: if the old leader is a member, a candidate sends it the epoch (rule
    ///   2.10) only after it has entered its new one. It sends none if it has just left epoch 1.
    fn on_suspect(&self, step: &mut StepContext<'_>) {
        if matches!(step.replica.role, Role::Leader(_)) || !self.has_election_timeout(step) {
            // ignored: this replica has no election timeout.
            return;
        }
        let (election, members) = (step.policy.election, step.replica.members);
        if step.is_outsider() || election == Election::Never && step.me != FIRST_LEADER {
            return step.stand_aside();
        }
        if !step.may_vote() {
            return step.stand_later();
        }
        if !step.policy.sends_refusals() {
            step.spread_epoch(peers(step));
            step.vote_for_itself(next_epoch(step));
            return step.become_leader(members);
        }
        let unsuspected = step.replica.leader.map_or(members, |it| members.without(it));
        // The old leader may be the only one that can win, so it must not stay an epoch behind.
        let is_late = election == Election::Fenced && step.replica.durable.epoch > FIRST_EPOCH;
        let told_later = if is_late { members.difference(unsuspected) } else { ReplicaSet::EMPTY };
        step.spread_epoch(unsuspected.union(told_later));
        start_election(step, unsuspected);
        step.spread_epoch(ReplicaSet::first(step.policy.replicas).difference(told_later));
    }

    /// Grants or refuses a vote. Part of rule 2.5.
    fn on_request_vote(
        &self,
        step: &mut StepContext<'_>,
        from: ReplicaId,
        (epoch, incarnation): (Epoch, u64),
        last: LogId,
    ) {
        let current = step.replica.durable.epoch;
        if epoch < current && step.policy.sends_refusals() {
            // Silence would let the candidate win, or leave it far behind a restored peer's epoch.
            return step.send(from, Message::NewerEpoch { epoch: current });
        }
        let may_answer = step.may_vote() || abstains_in_recovery(step);
        if has_left(step, from, last) || !may_answer || !step.observe_epoch(epoch) {
            // ignored: the candidate was removed, this replica may not vote at present, or the
            // candidate's epoch is over.
            return;
        }
        let granted = grant_vote(step, from, last);
        if granted || step.policy.sends_refusals() {
            step.send(from, Message::Vote { epoch, granted, incarnation });
        }
    }

    /// Counts a vote. A single refusal ends the candidacy. Part of rule 2.6.
    fn on_vote(&self, step: &mut StepContext<'_>, from: ReplicaId, epoch: Epoch, granted: bool) {
        if !step.observe_epoch(epoch) {
            return;
        }
        let Role::Candidate(candidate) = &mut step.replica.role else { return };
        if granted {
            candidate.granted = candidate.granted.with(from);
            count_votes(step);
        } else {
            step.become_follower();
        }
    }

    /// Part of rule 2.11.
    fn on_newer_epoch(&self, step: &mut StepContext<'_>, from: ReplicaId, epoch: Epoch) {
        if peers(step).contains(from) && step.awaits_answers() {
            step.observe_epoch(epoch);
        }
    }

    /// Ends the candidate's wait for answers, with `election best-reachable`.
    ///
    /// # Rule 7.2: On timer `Decide`, at a candidate
    /// 1. The wait for votes is over, and no member has refused the candidate. Members that have
    ///    not answered count as unreachable. So the candidate has won, and continues as if it had a
    ///    majority of the votes (rule 2.6).
    fn on_decide(&self, step: &mut StepContext<'_>) {
        if matches!(step.replica.role, Role::Candidate(_)) {
            win(step);
        }
    }
}

/// Asks the members in `electorate` for their votes.
fn start_election(step: &mut StepContext<'_>, electorate: ReplicaSet) {
    // The other members have to be drawn away from a leader that this member has removed.
    let (members, leader) = (step.replica.members, owner(step.replica.durable.epoch));
    let is_usurped = members.contains(step.me) && !members.contains(leader);
    if step.policy.election != Election::BestReachable || is_usurped {
        step.vote_for_itself(next_epoch(step));
    }
    let granted = ReplicaSet::EMPTY.with(step.me);
    step.replica.role = Role::Candidate(Candidate { electorate, granted });
    let epoch = step.replica.durable.epoch;
    let last = step.replica.durable.log.last_id();
    let incarnation = step.replica.durable.incarnation;
    for voter in electorate.without(step.me).iter() {
        step.send(voter, Message::RequestVote { epoch, last, incarnation });
    }
    step.effects.arm.push(Timer::Suspect);
    if step.policy.election == Election::BestReachable {
        step.effects.arm.push(Timer::Decide);
    }
    count_votes(step);
}

fn count_votes(step: &mut StepContext<'_>) {
    if let Role::Candidate(Candidate { electorate, granted }) = step.replica.role
        && electorate.is_subset(granted)
    {
        win(step);
    }
}

fn win(step: &mut StepContext<'_>) {
    // A candidate that stays in its leader's epoch may have been told of a loss since it stood.
    if step.withholds_during_recovery(Safeguard::NoVoteInDoubt) {
        return step.become_follower();
    }
    if step.policy.election == Election::BestReachable {
        step.vote_for_itself(next_epoch(step));
    }
    step.become_leader(step.replica.members);
}

/// Votes for `candidate` if the election rules allow that, and returns whether it did.
fn grant_vote(step: &mut StepContext<'_>, candidate: ReplicaId, last: LogId) -> bool {
    let accepts = abstains(step) || abstains_in_recovery(step) || is_up_to_date(step, last);
    if step.policy.election == Election::BestReachable {
        // With this setting, a vote only compares logs, and commits the voter to nothing.
        return accepts;
    }
    let vote = step.replica.durable.vote;
    let is_free =
        vote.is_none_or(|voted| voted == candidate) || !step.policy.has(Safeguard::OneVoteAnEpoch);
    let granted = is_free && matches!(step.replica.role, Role::Follower) && accepts;
    if granted && vote != Some(candidate) {
        step.replica.durable.vote = Some(candidate);
        step.persist(SyncPolicy::BeforeRelease);
    }
    granted
}

/// Whether `candidate` appears to have been removed (rule 2.9). With `election best-reachable`, a
/// candidate wins unless it is refused, so ignoring it would help it to win.
fn has_left(step: &StepContext<'_>, candidate: ReplicaId, last: LogId) -> bool {
    step.policy.has(Safeguard::HeardLeaderKept)
        && step.policy.election != Election::BestReachable
        && !peers(step).contains(candidate)
        && last < step.replica.durable.log.last_id()
}

/// Whether this replica takes every log as up to date.
///
/// # Other settings
/// - `election best-reachable`, `election fenced`: with `ack async` or `ack all`, a replica
///   that is not in `members` takes every log as up to date. It starts no election, so its
///   longer log would leave the cluster without a leader. No acknowledgement rests on it alone.
fn abstains(step: &StepContext<'_>) -> bool {
    step.policy.has_impostors() && !step.policy.leaver_has_a_veto() && step.is_outsider()
}

/// Whether this replica is recovering, and its vote would say no more than its silence.
///
/// # Other settings
/// - `election best-reachable`: a recovering replica (rule 6.7) takes every log as up to date, and
///   answers. The candidate would otherwise wait for `Decide`, and lose whenever the replica
///   spreads its epoch in the meantime. A candidate that has begun to recover does not win.
fn abstains_in_recovery(step: &StepContext<'_>) -> bool {
    step.policy.election == Election::BestReachable && step.replica.recovering.is_some()
}

/// Whether the log ends with an entry of the only member. That member commits alone, so it may
/// have acknowledged later writes, and it needs no other replica to lead.
///
/// # Other settings
/// - `election best-reachable`, `election fenced`: with `ack majority`, a replica that is not
///   in `members` starts no election (rule 5.4) if there is only one member, and that member
///   owns the epoch of the last log entry. Its removal is then committed.
pub(super) fn follows_the_only_member(step: &StepContext<'_>) -> bool {
    let author = owner(step.replica.durable.log.last_id().epoch);
    step.policy.commits_by_majority() && step.replica.members == ReplicaSet::EMPTY.with(author)
}

/// The replicas to which this one sends entries or vote requests.
fn peers(step: &StepContext<'_>) -> ReplicaSet {
    step.others().union(step.learners())
}
