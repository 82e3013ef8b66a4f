//! Consistency of one participant's state, independent of the other participants.

use super::predicates::{Moment, replay};
use super::probe::has_acknowledged_all;
use crate::{
    AckTimeout, Candidate, Controller, Election, Eviction, Leader, Participant, Replica, Role,
    Safeguard, SingleLeader, Timer,
};
use holdfast_contract::vocabulary::{ReplicaId, StateMachine};

pub(crate) fn is_well_formed(view: &Moment<'_>, id: ReplicaId, participant: &Participant) -> bool {
    let (policy, timers) = (view.protocol(), view.timers(id));
    let may_appoint = || policy.replica_ids().all(|id| timers.contains(&Timer::Appoint(id)));
    match participant {
        Participant::Replica(replica) => {
            positions_agree(replica)
                && role_agrees(policy, id, replica)
                && notices_silence(policy, id, replica, timers)
                && has_acknowledged_all(policy, id, replica)
        }
        Participant::Witness(witness) => is_blank(witness),
        Participant::Monitor(_) => may_appoint(),
        Participant::Controller(Controller { registry }) => {
            // A leader that was replaced may propose a set without the next, unless it is fenced off.
            let may_be_left_out = !policy.has(Safeguard::ProposalsFenced);
            let is_in_sync = |leader| registry.in_sync.contains(leader);
            may_appoint()
                && timers.contains(&Timer::Heartbeat)
                && (may_be_left_out || registry.leader.is_none_or(is_in_sync))
        }
    }
}

/// Whether a witness follows, and holds nothing but the members and a mark.
fn is_blank(witness: &Replica) -> bool {
    let Replica { durable, members, exposed, role, .. } = witness;
    let mut blank = StateMachine::new(*members);
    blank.applied = durable.log.last_mark();
    matches!(role, Role::Follower)
        && durable.log.base() == blank.applied
        && durable.snapshot == blank
        && *exposed == blank
}

fn positions_agree(replica: &Replica) -> bool {
    let Replica { durable, members, commit_position, exposed, compacts_to, .. } = replica;
    let last = durable.log.last_position();
    let is_shown = |store: &StateMachine| {
        let position = store.applied.position;
        position >= durable.log.base().position
            && position <= exposed.applied.position
            && *store == replay(durable, position)
    };
    durable.snapshot.applied == durable.log.base()
        && durable.log.base().position <= *commit_position
        && *commit_position <= last
        && exposed.applied.position <= last
        && *members == durable.members()
        && is_shown(exposed)
        && compacts_to.as_ref().is_none_or(is_shown)
}

fn role_agrees(policy: &SingleLeader, id: ReplicaId, replica: &Replica) -> bool {
    let Replica { durable, role, .. } = replica;
    let voters = policy.voters(replica);
    let names_itself = replica.leader == Some(id);
    match role {
        Role::Follower => !names_itself,
        Role::Candidate(Candidate { electorate, granted }) => {
            // A fencing candidate asks every member but the leader it suspects.
            let left_out = voters.difference(*electorate).len();
            let asks_enough = left_out <= usize::from(!policy.elects_by_majority());
            let asks_members = electorate.difference(voters).without(id).is_empty();
            !names_itself
                && durable.vote == Some(id)
                && granted.contains(id)
                && asks_enough
                && asks_members
        }
        Role::Leader(leader) => {
            let last = durable.log.last_position();
            names_itself
                && leader.tip.applied == durable.log.last_mark()
                && leader.synced <= last
                && leader.followers.values().all(|of| of.matched < of.next && of.matched <= last)
                && !leader.followers.contains_key(&id)
                && waits_for_the_required_replicas(policy, replica, leader)
        }
    }
}

/// Whether the leader waits for the replicas that its members, or the registry, require.
fn waits_for_the_required_replicas(
    policy: &SingleLeader,
    replica: &Replica,
    leader: &Leader,
) -> bool {
    match policy.eviction {
        Eviction::Never => policy.controller().is_some() || leader.in_sync == replica.members,
        Eviction::Registered => {
            policy.controller().is_none()
                || leader.registry.proposed.is_some()
                || leader.in_sync == leader.registry.in_sync
        }
        Eviction::Deposed | Eviction::Local => true,
    }
}

/// Whether the replica has armed the timers that detect the silence of those it waits for.
fn notices_silence(
    policy: &SingleLeader,
    id: ReplicaId,
    replica: &Replica,
    timers: &[Timer],
) -> bool {
    let Replica { members, exposed, role, .. } = replica;
    let may_stand = policy.voters(replica).union(exposed.members).contains(id)
        && !matches!(policy.election, Election::Never | Election::Appointed { .. });
    match role {
        Role::Follower => !may_stand || timers.contains(&Timer::Suspect),
        Role::Candidate(_) => {
            let decides = policy.election == Election::BestReachable;
            timers.contains(&Timer::Suspect) && (!decides || timers.contains(&Timer::Decide))
        }
        Role::Leader(leader) => {
            let gives_up = policy.ack_timeout != AckTimeout::Block
                && !leader.pending.is_empty()
                && !leader.degraded;
            let evicts = matches!(policy.eviction, Eviction::Local | Eviction::Registered);
            let watches = |follower| timers.contains(&Timer::Evict(follower));
            let leaves_to = |follower| timers.contains(&Timer::HandOver(follower));
            let successors = members.without(id).difference(policy.without_data());
            let counts = policy.election == Election::PreVote;
            timers.contains(&Timer::Heartbeat)
                && (!counts || timers.contains(&Timer::CheckQuorum))
                && (!policy.hands_over() || successors.iter().all(leaves_to))
                && (!gives_up || timers.contains(&Timer::AckTimeout))
                && (!evicts || members.without(id).iter().all(watches))
        }
    }
}
