//! These tests cover recovering replicas. They copy the log, but neither vote nor acknowledge until
//! their recovery entry is committed.

use super::bench::{Bench, Effects, Inspect, Roles, persistent};
use super::messages::{append, appended_after, asked, at, log_id, to, write, written};
use holdfast_contract::bench::Network;
use holdfast_contract::protocol::{Persist, Protocol};
use holdfast_contract::vocabulary::{ClientId, Epoch, ReplicaId, ReplicaSet};
use holdfast_single_leader::{
    AckRule, Election, Message, Participant, PersistentState, Rejoin, Role, SingleLeader, Timer,
    Visibility,
};

const RECOVERING: SingleLeader =
    SingleLeader { rejoin: Rejoin::InDoubt, batch: 1, ..SingleLeader::majority(3) };

const NONCE: u64 = 7;

/// Replica 1, whose disk has forgotten its whole log.
fn forgetful(policy: SingleLeader) -> Bench {
    let disk = PersistentState::Replica(persistent(&policy, &[]));
    Bench::boot(policy, 1, policy.doubting(&disk, true, NONCE), 0).0
}

fn holds(position: u64) -> Message {
    let (epoch, position) = (Epoch(1), at(position));
    Message::AppendedInDoubt { epoch, position, incarnation: NONCE, nonce: NONCE }
}

/// The position before the entries of each message to replica 1.
fn continued(effects: &Effects) -> Vec<u64> {
    let appends = effects.send.iter().filter_map(|(to, message)| {
        let Message::Append { previous, .. } = message else { return None };
        (to.0 == 1).then_some(previous.position.0)
    });
    appends.collect()
}

#[test]
fn a_candidate_that_learns_of_its_loss_does_not_promote_itself() {
    for is_reminded in [false, true] {
        let policy = SingleLeader { election: Election::BestReachable, ..RECOVERING };
        let mut bench = Bench::start(policy, 1);
        bench.fire(Timer::Suspect);
        if is_reminded {
            bench.receive(0, reminder(1, 0));
        }
        bench.fire(Timer::Decide);
        assert_eq!(matches!(bench.replica().role, Role::Leader(_)), !is_reminded);
    }
}

/// The leader then believes no acknowledgement from before the disk forgot.
#[test]
fn a_replica_in_doubt_answers_in_a_later_incarnation() {
    let mut bench = forgetful(RECOVERING);
    let effects = bench.receive(0, append(1, log_id(0, 0), &[written(1, 1)], 0));
    assert_eq!(effects.send, [to(0, holds(1))]);
}

#[test]
fn a_doubt_ends_when_the_return_is_committed() {
    let mut bench = forgetful(SingleLeader { visibility: Visibility::Appended, ..RECOVERING });
    let returned = asked(1, ClientId::of(ReplicaId(1)).0, NONCE, write(1));
    let effects = bench.receive(0, append(1, log_id(0, 0), &[returned], 0));
    assert_eq!(effects.send, [to(0, holds(1))], "it is visible, and not committed");
    let effects = bench.receive(0, append(1, log_id(1, 1), &[], 1));
    assert_eq!(effects.send, [to(0, appended_after(1, 1, NONCE))]);
}

/// Otherwise it could vote a second time in that epoch.
#[test]
fn a_doubt_ends_only_with_a_committed_entry_of_the_present_epoch() {
    let mut bench = forgetful(RECOVERING);
    let returned = asked(1, ClientId::of(ReplicaId(1)).0, NONCE, write(1));
    bench.receive(2, append(2, log_id(0, 0), &[returned], 2));
    assert_eq!(bench.disk.as_ref().and_then(PersistentState::recovering), Some(NONCE));
    bench.receive(2, append(2, log_id(1, 1), &[written(2, 2)], 2));
    assert_eq!(bench.disk.as_ref().and_then(PersistentState::recovering), None);
}

#[test]
fn a_leader_logs_the_return_once_and_sends_each_entry_once() {
    let mut bench = Bench::leader(RECOVERING, 3);
    assert_eq!(continued(&bench.fire(Timer::Heartbeat)), [0]);
    assert_eq!(continued(&bench.receive(1, holds(1))), [1, 2]);
    assert_eq!(bench.epochs().len(), 4);
    assert_eq!(bench.receive(1, holds(1)), Effects::none());
    assert_eq!(continued(&bench.fire(Timer::Heartbeat)), [1]);
    assert_eq!(continued(&bench.receive(1, holds(3))), [3]);
    assert_eq!(bench.receive(1, holds(4)), Effects::none());
    assert_eq!(bench.positions(), (0, 0), "none of it is an acknowledgement");
}

#[test]
fn the_entry_of_an_earlier_return_ends_no_doubt() {
    let mut bench = forgetful(RECOVERING);
    let earlier = asked(1, ClientId::of(ReplicaId(1)).0, NONCE - 1, write(1));
    assert_eq!(bench.receive(0, append(1, log_id(0, 0), &[earlier], 1)).send, [to(0, holds(1))]);
}

#[test]
fn another_return_is_news_to_a_leader() {
    let mut bench = Bench::leader(RECOVERING, 0);
    bench.receive(1, holds(0));
    let (epoch, position) = (Epoch(1), at(0));
    let again = Message::AppendedInDoubt { epoch, position, incarnation: NONCE, nonce: NONCE + 1 };
    assert!(!RECOVERING.is_obsolete(&again, ReplicaId(1), &bench.replica));
}

#[test]
fn a_replica_in_doubt_grants_no_pre_vote() {
    let asking = Message::PreVote { epoch: Epoch(1), last: log_id(0, 0) };
    assert_eq!(forgetful(RECOVERING).receive(2, asking).send, []);
}

fn reminder(position: u64, incarnation: u64) -> Message {
    Message::Remind { epoch: Epoch(1), position: at(position), incarnation }
}

#[test]
fn a_leader_reminds_a_follower_that_claims_less_than_it_has_acknowledged() {
    let reminds = |policy, position, incarnation| {
        let mut bench = Bench::leader(policy, 3);
        bench.receive(1, appended_after(1, 2, NONCE));
        let claim =
            Message::NotAppended { epoch: Epoch(1), resume: Some(at(position)), incarnation };
        bench.receive(1, claim).send.contains(&to(1, reminder(2, NONCE)))
    };
    assert!(reminds(RECOVERING, 1, NONCE) && reminds(RECOVERING, 2, NONCE - 1));
    assert!(!reminds(RECOVERING, 2, NONCE) && !reminds(RECOVERING, 1, NONCE + 1));
    assert!(reminds(SingleLeader::majority(3), 1, NONCE));
}

/// The leader drops such answers, so the follower would otherwise never count again.
#[test]
fn a_leader_reminds_a_follower_of_its_incarnation_after_any_outdated_answer() {
    let (epoch, position) = (Epoch(1), at(1));
    for incarnation in [NONCE - 1, NONCE] {
        for answer in [
            Message::Appended { epoch, position, incarnation },
            Message::AppendedInDoubt { epoch, position, incarnation, nonce: 1 },
            Message::NotAppended { epoch, resume: None, incarnation },
        ] {
            let mut bench = Bench::leader(RECOVERING, 3);
            bench.receive(1, appended_after(1, 2, NONCE));
            let sent = bench.receive(1, answer.clone()).send;
            assert_eq!(
                sent.contains(&to(1, reminder(2, NONCE))),
                incarnation < NONCE,
                "{answer:?}"
            );
        }
    }
}

#[test]
fn a_reminder_of_what_is_missing_begins_a_doubt_with_a_new_nonce() {
    let recovering = |policy, reminder| {
        let mut bench = Bench::follower(policy, &[1, 1]);
        let kept = bench.receive(0, reminder).persist;
        assert_eq!(
            kept,
            bench.replica().recovering.and(bench.synced()).map(|synced| Persist {
                durable: PersistentState::Recovering {
                    durable: bench.replica().durable.clone(),
                    nonce: bench.replica().durable.incarnation
                },
                ..synced
            })
        );
        bench.replica().recovering
    };
    assert_eq!(recovering(RECOVERING, reminder(2, 0)), None);
    assert_eq!(recovering(RECOVERING, reminder(3, 0)), Some(1));
    assert_eq!(recovering(RECOVERING, reminder(0, NONCE)), Some(NONCE + 1));
    let (epoch, position) = (Epoch(0), at(3));
    assert_eq!(recovering(RECOVERING, Message::Remind { epoch, position, incarnation: 0 }), None);
}

#[test]
fn a_reminded_replica_of_two_only_raises_its_incarnation() {
    let policy = SingleLeader { replicas: 2, members: ReplicaSet::first(2), ..RECOVERING };
    let mut bench = Bench::follower(policy, &[1, 1]);
    assert_eq!(bench.receive(0, reminder(3, 0)).persist, bench.synced());
    assert_eq!((bench.replica().recovering, bench.replica().durable.incarnation), (None, 1));
}

/// Why the contract binds an answer to the start that asked. Replica 2 votes for replica 1. Both
/// lose their disks and return, and the epoch is used again.
#[test]
fn a_vote_does_not_count_for_a_later_incarnation_of_its_candidate() {
    let mut network =
        Network::start(SingleLeader { rejoin: Rejoin::InDoubt, ..SingleLeader::majority(5) });
    let first = network.replicas[1].disk.clone().expect("a replica persists its first state");
    network.fire(1, Timer::Suspect);
    network.deliver_if(|from, to, _| (from, to) == (1, 2));
    let late = network.in_flight.drain(..).find(|(from, ..)| *from == 2).expect("a vote");
    network.forget(1, &first, NONCE);
    network.forget(2, &first, NONCE);
    for _ in 0..3 {
        network.fire(0, Timer::Heartbeat);
        network.deliver();
    }
    for (candidate, voters) in [(1, [1, 3, 3]), (4, [4, 0, 2])] {
        network.fire(candidate, Timer::Suspect);
        network.deliver_if(|from, to, message| {
            matches!(message, Message::RequestVote { .. } | Message::Vote { .. })
                && voters.contains(&from)
                && voters.contains(&to)
        });
        network.in_flight.clear();
    }
    let leaders = |network: &Network<SingleLeader>| {
        let leading = network.replicas.iter().filter(|it| { matches!(&it.replica, Participant::Replica(it) if matches!(it.role, Role::Leader(_)) && it.durable.epoch == Epoch(2)) });
        Vec::from_iter(leading.map(|it| it.me.0))
    };
    assert_eq!(leaders(&network), [4]);
    network.in_flight.push_back(late);
    network.deliver_if(|_, _, message| matches!(message, Message::Vote { .. }));
    assert_eq!(leaders(&network), [4]);
}

/// The others could never end its recovery. Its disk says so, too, or a later start among more
/// members would begin another recovery.
#[test]
fn one_of_two_replicas_takes_part_although_its_disk_has_forgotten() {
    let bench =
        forgetful(SingleLeader { replicas: 2, members: ReplicaSet::first(2), ..RECOVERING });
    assert_eq!(
        (bench.replica().recovering, bench.disk.as_ref().and_then(PersistentState::recovering)),
        (None, None)
    );
}

#[test]
fn replicas_are_in_doubt_only_where_the_others_can_choose_a_leader() {
    let unable = [
        SingleLeader { election: Election::Never, ..RECOVERING },
        SingleLeader { election: Election::Fenced, ack: AckRule::All, ..RECOVERING },
        SingleLeader { rejoin: Rejoin::InDoubt, ..SingleLeader::majority(2) },
        SingleLeader { rejoin: Rejoin::AlwaysInDoubt, ..SingleLeader::majority(2) },
        SingleLeader { witnesses: ReplicaSet::of(&[2]), ..RECOVERING },
    ];
    for policy in unable {
        let bench = forgetful(policy);
        let replica = bench.replica();
        assert_eq!((replica.recovering, replica.durable.incarnation), (None, NONCE), "{policy:?}");
    }
}

/// Elsewhere, every restart would stop the cluster until the replica has recovered.
#[test]
fn only_raft_doubts_an_intact_disk() {
    let always = SingleLeader { rejoin: Rejoin::AlwaysInDoubt, ..RECOVERING };
    let doubts = |policy: SingleLeader| {
        policy.doubting(&PersistentState::Replica(persistent(&policy, &[])), false, NONCE).is_some()
    };
    assert!(doubts(always));
    assert!(!doubts(SingleLeader { ack: AckRule::All, ..always }));
    assert!(!doubts(SingleLeader { witnesses: ReplicaSet::of(&[2]), ..always }));
}

/// The others cannot commit its recovery entry without it.
#[test]
fn a_synchronous_follower_is_readmitted_without_a_commit() {
    let mut network = Network::start(SingleLeader { ack: AckRule::All, ..RECOVERING });
    let first = network.replicas[1].disk.clone().expect("a replica persists its first state");
    network.forget(1, &first, NONCE);
    assert_eq!(network.replicas[1].replica().recovering, Some(NONCE));
    for _ in 0..3 {
        network.fire(0, Timer::Heartbeat);
        network.deliver();
    }
    assert_eq!(network.replicas[1].replica().recovering, None);
}

#[test]
fn a_doubt_ends_when_an_operator_trusts_disks_again() {
    let disk = forgetful(RECOVERING).disk;
    let trusting = SingleLeader { rejoin: Rejoin::Trusted, ..RECOVERING };
    for (policy, doubts) in [(RECOVERING, true), (trusting, false)] {
        let bench = Bench::boot(policy, 1, disk.clone(), 0).0;
        assert_eq!(bench.replica().recovering.is_some(), doubts);
    }
}
