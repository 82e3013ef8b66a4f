//! Defines `elections-meet-write-quorums` for a replicated log: every set of replicas that can
//! elect a leader includes one that has each acknowledged write.
//!
//! Unlike `leaders-are-complete`, this does not wait for the election. It fails as soon as a write
//! is acknowledged too early.

use super::predicates::{log_holds, voter};
use crate::{
    Durable, Election, FIRST_LEADER, Participant, PersistentState, Registry, SingleLeader,
};
use holdfast_cluster::consistency::{OperationId, no_lost_acknowledged_write};
use holdfast_cluster::{Subject, View, expect_that, properties};
use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};

properties! { for SingleLeader;
    /// Every set of replicas that can now elect a leader includes one that holds each acknowledged
    /// write.
    pub const ELECTIONS_MEET_WRITE_QUORUMS = invariant("elections-meet-write-quorums", |view| {
        quorums_intersect(view.protocol(), view, |it| it)
    }).with_subject(Subject::Loss);
}

/// A replica that can take part in an election. One that is down can do so with what is on its
/// disk.
struct Voter<'a> {
    id: ReplicaId,
    durable: &'a Durable,
    leader: Option<ReplicaId>,
}

/// Checks `elections-meet-write-quorums` for any protocol that is built on this `log`.
/// `participant` selects the log's part of a replica.
pub fn quorums_intersect<P: Protocol<Durable = PersistentState>>(
    log: &SingleLeader,
    view: &View<'_, P>,
    participant: fn(&P::Replica) -> &Participant,
) -> bool {
    let (empty, mut voters, mut registry) = (Durable::first(log), Vec::new(), None);
    if view.history().acknowledged_updates().next().is_none() {
        return true;
    }
    for id in view.ids().filter(|id| !view.is_gone(*id)) {
        // A recovering replica neither votes nor leads.
        let state = match view.replica(id).map(participant) {
            Some(Participant::Controller(controller)) => {
                registry = Some(&controller.registry);
                None
            }
            Some(it) => {
                voter(it).filter(|it| it.recovering.is_none()).map(|it| (&it.durable, it.leader))
            }
            None => match view.disk(id).written.as_deref() {
                Some(PersistentState::Replica(durable)) => Some((durable, None)),
                Some(PersistentState::Controller(_) | PersistentState::Recovering { .. }) => None,
                None => Some((&empty, None)),
            },
        };
        voters.extend(state.map(|(durable, leader)| Voter { id, durable, leader }));
    }
    no_lost_acknowledged_write(view.history(), |write| {
        election_without(log, &voters, registry, write).is_none_or(|candidate| {
            expect_that(
                false,
                format_args!(
                    "{candidate} cannot be elected by replicas that lack an acknowledged write"
                ),
            )
        })
    })
}

/// A candidate that the replicas without `write` can elect by themselves, if there is one.
fn election_without(
    log: &SingleLeader,
    voters: &[Voter<'_>],
    registry: Option<&Registry>,
    write: OperationId,
) -> Option<ReplicaId> {
    let lacking: Vec<_> = voters.iter().filter(|it| !log_holds(it.durable, write)).collect();
    let can_win = |Voter { id, durable, leader }: &Voter<'_>| {
        let last = |it: &Durable| (it.log.last_id().epoch, it.log.last_position());
        let votes: ReplicaSet =
            lacking.iter().filter(|it| last(it.durable) <= last(durable)).map(|it| it.id).collect();
        let is_majority = |of: ReplicaSet| 2 * of.intersection(votes).len() > of.len();
        let (members, outgoing) = (durable.members(), log.outgoing(durable));
        match log.election {
            Election::Never => *id == FIRST_LEADER,
            Election::Anyone | Election::BestReachable => members.contains(*id),
            Election::Fenced => leader.map_or(members, |it| members.without(it)).is_subset(votes),
            Election::Majority | Election::PreVote => {
                is_majority(members) && (outgoing.is_empty() || is_majority(outgoing))
            }
            Election::Appointed { unclean } => registry.is_some_and(|it| {
                let is_known = it.incarnation(*id) == durable.incarnation;
                unclean || is_known && it.in_sync.union(it.eligible).contains(*id)
            }),
        }
    };
    lacking.iter().find(|it| !log.without_data().contains(it.id) && can_win(it)).map(|it| it.id)
}
