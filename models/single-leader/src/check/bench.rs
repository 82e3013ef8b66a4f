//! The invariants that a [`Bench`] asserts after every step of a unit test.

use holdfast_contract::bench::{Bench, Invariants};
use holdfast_contract::protocol::Effects;
use holdfast_contract::vocabulary::{LogPosition, ReplicaId, StateMachine};

use crate::{
    Durable, Election, Leader, Participant, Persistence, PersistentState, Replica, Role,
    SingleLeader,
};

impl Invariants for SingleLeader {
    fn check(bench: &Bench<Self>, _: &Effects<Self>) {
        let keeps_all = match bench.protocol.persistence {
            Persistence::BeforeAck
            | Persistence::WhileSending
            | Persistence::InParallel
            | Persistence::Lazy => true,
            Persistence::EpochOnly | Persistence::LogOnly | Persistence::Nothing => false,
        };
        if keeps_all {
            let known = persistent(&bench.replica);
            assert_eq!(bench.disk, known, "the durable state is persisted");
        }
        if let Participant::Replica(replica) = &bench.replica {
            assert_well_formed(&bench.protocol, bench.me, replica);
        }
    }
}

/// The state that `participant` would persist now.
fn persistent(participant: &Participant) -> Option<PersistentState> {
    match participant {
        Participant::Replica(replica) | Participant::Witness(replica) => {
            Some(match replica.recovering {
                Some(nonce) => {
                    PersistentState::Recovering { durable: replica.durable.clone(), nonce }
                }
                None => PersistentState::Replica(replica.durable.clone()),
            })
        }
        Participant::Controller(of) => Some(PersistentState::Controller(of.registry.clone())),
        Participant::Monitor(_) => None,
    }
}

/// Panics unless positions, stores and members follow from the log.
fn assert_well_formed(policy: &SingleLeader, me: ReplicaId, replica: &Replica) {
    let Replica { durable, members, commit_position, exposed, compacts_to, role, .. } = replica;
    let (base, last) = (durable.log.base(), durable.log.last_position());
    let shown = exposed.applied.position;
    assert_eq!(durable.snapshot.applied, base, "the snapshot is the base of the log");
    assert!(base.position <= *commit_position, "what was compacted was acknowledged");
    assert!(*commit_position <= last, "what is acknowledged is in the log");
    assert!(base.position <= shown && shown <= last, "what is shown is in the log");
    assert_eq!(*members, durable.members(), "the log says who decides");
    assert_eq!(*exposed, replayed(durable, shown), "what is shown is a prefix of the log");
    if let Some(store) = compacts_to {
        let position = store.applied.position;
        assert!(base.position <= position && position <= shown, "what will be compacted is shown");
        assert_eq!(*store, replayed(durable, position), "what will be compacted is a prefix too");
    }
    match role {
        Role::Follower => {}
        Role::Candidate(candidate) => {
            // `best-reachable` records a vote only once it has won, and a loss of data clears it.
            let has_no_vote = policy.election == Election::BestReachable
                || policy.owns_epochs() && durable.incarnation > 0 && durable.vote.is_none();
            assert!(has_no_vote || durable.vote == Some(me), "a candidate votes for itself");
            assert!(candidate.granted.contains(me), "a candidate agrees with itself");
        }
        Role::Leader(leader) => assert_leader_well_formed(me, durable, leader),
    }
}

fn assert_leader_well_formed(me: ReplicaId, durable: &Durable, leader: &Leader) {
    let last = durable.log.last_position();
    assert_eq!(leader.tip.applied, durable.log.last_id(), "the tip is the end of the log");
    assert!(!leader.followers.contains_key(&me), "a leader does not follow itself");
    for progress in leader.followers.values() {
        assert!(progress.matched < progress.next, "what is acknowledged is not sent next");
        assert!(progress.next <= last.next(), "what is not there is not sent");
    }
    assert!(
        leader.pending.is_sorted_by_key(|update| update.position),
        "updates wait in the order of the log"
    );
    assert!(
        leader.pending.iter().all(|update| update.position <= last),
        "every waiting client waits for an entry of the log"
    );
}

fn replayed(durable: &Durable, position: LogPosition) -> StateMachine {
    let mut machine = durable.snapshot.clone();
    let entries = durable.log.iter().filter(|(place, _)| *place <= position);
    entries.for_each(|(_, entry)| machine.apply(entry));
    machine
}
