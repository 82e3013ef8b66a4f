//! Implements Raft's leader election (Ongaro and Ousterhout 2014, §5.2 and §5.4.1). The handlers
//! follow an election: the timeout, the request for a vote, and the vote.

use super::Raft;
use crate::machine::failover::Voting;
use crate::machine::step_context::StepContext;
use crate::{Candidate, Election, Message, Role, Safeguard, Timer};
use holdfast_contract::protocol::SyncPolicy;
use holdfast_contract::vocabulary::{Epoch, LogId, ReplicaId, ReplicaSet};

impl Voting for Raft {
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
    /// - `election majority`: there is no pre-vote and no check-quorum. The election timeout (rule
    ///   2.1) starts an election at once (rule 2.4). A follower's `contact` stays empty, and
    ///   `CheckQuorum` is never armed. Instead, each heartbeat (rule 3.9) clears `heard`.
    fn on_suspect(&self, step: &mut StepContext<'_>) {
        if matches!(step.replica.role, Role::Leader(_)) {
            // ignored: a leader has no election timeout.
            return;
        }
        if step.is_outsider() || step.keeps_no_data() {
            return step.stand_aside();
        }
        if !step.may_vote() {
            return step.stand_later();
        }
        step.spread_epoch(peers(step));
        if step.policy.election == Election::PreVote {
            step.ask_for_pre_votes();
        } else {
            start_election(step);
        }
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
    fn on_request_vote(
        &self,
        step: &mut StepContext<'_>,
        from: ReplicaId,
        (epoch, incarnation): (Epoch, u64),
        last: LogId,
    ) {
        if has_left(step, from, last) || !step.may_vote() || !step.observe_epoch(epoch) {
            // ignored: the candidate was removed, this replica may not vote at present, or the
            // candidate's epoch is over.
            return;
        }
        let vote = step.replica.durable.vote;
        let is_free =
            vote.is_none_or(|voted| voted == from) || !step.policy.has(Safeguard::OneVoteAnEpoch);
        let follows = matches!(step.replica.role, Role::Follower);
        if is_free && follows && is_up_to_date(step, last) {
            if vote != Some(from) {
                step.replica.durable.vote = Some(from);
                step.persist(SyncPolicy::BeforeRelease);
            }
            step.send(from, Message::Vote { epoch, granted: true, incarnation });
        }
    }

    /// Handles a member's answer to this replica's request for a vote.
    ///
    /// # Core rule 2.6: On message `Vote`
    /// 1. If this replica is a candidate and `m.granted` is true, count the sender's vote. But
    ///    first drop the message unless `m.incarnation = incarnation`. It would answer an election
    ///    that this replica started before its disk lost data.
    /// 2. If the votes, including its own, are a majority, the candidate has won. *Become leader*,
    ///    and *append* `NewEpoch` as the first entry of the epoch
    ///    (`epoch_start := last_position + 1`). Committing that entry also commits all entries of
    ///    earlier epochs.
    fn on_vote(&self, step: &mut StepContext<'_>, from: ReplicaId, epoch: Epoch, granted: bool) {
        if !step.observe_epoch(epoch) {
            return;
        }
        if granted && let Role::Candidate(candidate) = &mut step.replica.role {
            candidate.granted = candidate.granted.with(from);
            count_votes(step);
        }
    }

    /// Part of rule 2.11.
    fn on_newer_epoch(&self, step: &mut StepContext<'_>, from: ReplicaId, epoch: Epoch) {
        if peers(step).contains(from) && step.awaits_answers() {
            step.observe_epoch(epoch);
        }
    }
}

/// Starts an election in the next epoch, and asks the members for their votes.
///
/// # Core rule 2.4: *Start an election*
/// 1. Set `epoch := epoch + 1`, set `vote` to this replica, and clear `contact`. Become a
///    candidate, and persist.
/// 2. Send `RequestVote` to the other members, and arm `Suspect`.
/// 3. If this replica is the only member, its own vote is a majority. It becomes leader at
///    once, in the same way as a candidate that receives the deciding `Vote`.
pub(super) fn start_election(step: &mut StepContext<'_>) {
    let epoch = step.replica.durable.epoch.next();
    step.vote_for_itself(epoch);
    let (electorate, granted) = (step.voters(), ReplicaSet::EMPTY.with(step.me));
    step.replica.role = Role::Candidate(Candidate { electorate, granted });
    let last = step.replica.durable.log.last_id();
    let incarnation = step.replica.durable.incarnation;
    for voter in electorate.union(leaving(step)).without(step.me).iter() {
        step.send(voter, Message::RequestVote { epoch, last, incarnation });
    }
    step.effects.arm.push(Timer::Suspect);
    count_votes(step);
}

fn count_votes(step: &mut StepContext<'_>) {
    if let Role::Candidate(Candidate { granted, .. }) = step.replica.role
        && step.can_decide(granted)
    {
        step.become_leader(step.replica.members);
    }
}

/// Whether a log that ends at `last` (an epoch and a position) is at least as up to date as
/// this replica's log. The later last epoch wins, and if the epochs are equal, the longer log
/// wins (Raft, §5.4.1).
pub(crate) fn is_up_to_date(step: &StepContext<'_>, last: LogId) -> bool {
    let own = step.replica.durable.log.last_id();
    if !step.policy.has(Safeguard::BehindLogsRefused) {
        true
    } else if step.policy.has(Safeguard::EpochsComparedFirst) {
        last >= own
    } else {
        last.position >= own.position
    }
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
fn has_left(step: &StepContext<'_>, candidate: ReplicaId, last: LogId) -> bool {
    let stands = matches!(step.replica.role, Role::Candidate(_));
    step.policy.has(Safeguard::HeardLeaderKept)
        && (step.keeps_no_data() || !step.others().union(step.learners()).contains(candidate))
        && last < step.replica.durable.log.last_id()
        && !(stands && leaving(step).contains(candidate))
}

/// The replicas whose removal is not yet committed. Their votes do not count, but they still
/// get vote requests, so that they learn the current epoch. One of them may be the only replica
/// that can win, and its requests would be ignored while its epoch is behind.
pub(super) fn leaving(step: &StepContext<'_>) -> ReplicaSet {
    step.replica.awaiting_removal()
}

/// The replicas to which this one sends entries or vote requests.
fn peers(step: &StepContext<'_>) -> ReplicaSet {
    step.others().union(leaving(step)).union(step.learners())
}
