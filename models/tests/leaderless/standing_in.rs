//! Tests of hinted handoff: which fallback replica keeps the hints for which replica, and for how
//! long. The cluster has four replicas, and the first three store the key `z`.

use super::bench::{Bench, quorums, receivers, register, replies, tag, version};
use holdfast_contract::vocabulary::{Key, Operation, Outcome, ReplicaId, ReplicaSet, Value};
use holdfast_leaderless::{Fallback, HintExpiry, Leaderless, Message, Register, Timer};

const fn policy(fallback: Fallback) -> Leaderless {
    Leaderless { replicas: 4, fallback, ..quorums(2, 2, 3) }
}

fn z() -> Key {
    Key::from("z")
}

fn write() -> Operation {
    Operation::Write { key: z(), value: Value::from("1") }
}

fn written() -> Register {
    register(version(1, 1, 0), "1")
}

/// Replica 3, which keeps the write for replica 1.
fn keeper(policy: Leaderless) -> Bench {
    let mut bench = Bench::start(policy, 3);
    let owner = ReplicaId(1);
    let keep = Message::Keep { tag: tag(1, 1), owner, key: z(), register: written() };
    assert_eq!(receivers(&bench.receive(0, keep)), [0]);
    assert_eq!(bench.replica.durable.hints.len(), 1);
    bench
}

fn handed_over(register: &Register) -> Message {
    Message::HandedOver { key: z(), versions: register.versions() }
}

/// Replicas 1 and 2 are the homes of `z`; 0 stands in first, and then 3.
const fn two_homes(fallback: Fallback) -> Leaderless {
    Leaderless { replicas: 4, fallback, ..quorums(2, 2, 2) }
}

#[test]
fn each_stand_in_keeps_hints_for_a_different_home() {
    let mut bench = Bench::start(two_homes(Fallback::CountsForWrites), 0);
    bench.ask(1, 1, write());
    let effects = bench.fire(Timer::Fallback);
    let (tag, owner) = (tag(1, 1), ReplicaId(2));
    let keep = Message::Keep { tag, owner, key: z(), register: written() };
    assert_eq!(effects.send, [(ReplicaId(3), keep)], "replica 0 keeps it for 1");
    let kept = Message::Kept { tag, owner, versions: written().versions() };
    assert_eq!(replies(&bench.receive(3, kept)), [(1, Outcome::Done)]);
}

#[test]
fn hints_count_for_w_where_the_policy_says_so() {
    for (fallback, done) in [(Fallback::KeepsHints, 0), (Fallback::CountsForWrites, 1)] {
        let mut bench = Bench::start(policy(fallback), 0);
        bench.ask(1, 1, write());
        let versions = written().versions();
        let kept = Message::Kept { tag: tag(1, 1), owner: ReplicaId(1), versions };
        assert_eq!(bench.receive(3, kept).reply.len(), done);
    }
}

#[test]
fn a_coordinator_that_is_no_home_keeps_hints_itself() {
    let mut bench = Bench::start(policy(Fallback::CountsForWrites), 3);
    bench.ask(1, 1, write());
    let versions = register(version(1, 1, 3), "1").versions();
    bench.receive(0, Message::Stored { tag: tag(1, 1), versions });
    let effects = bench.fire(Timer::Fallback);
    assert_eq!(replies(&effects), [(1, Outcome::Done)]);
    assert_eq!(bench.replica.durable.hints.len(), 2, "one for each home that is silent");
}

#[test]
fn a_hint_is_offered_until_its_home_has_stored_it() {
    let mut bench = keeper(policy(Fallback::KeepsHints));
    for _ in 0..2 {
        let effects = bench.fire(Timer::Handoff);
        let offer = Message::HandOver { key: z(), register: written() };
        assert_eq!(effects.send, [(ReplicaId(1), offer)]);
    }
    assert!(bench.receive(2, handed_over(&written())).is_empty(), "it is not for replica 2");
    bench.receive(1, handed_over(&written()));
    assert!(bench.replica.durable.hints.is_empty());
    assert!(bench.fire(Timer::Handoff).is_empty());
}

#[test]
fn a_newer_hint_is_kept_when_an_older_one_is_handed_over() {
    let mut bench = keeper(policy(Fallback::KeepsHints));
    let newer = register(version(2, 1, 0), "2");
    let keep =
        Message::Keep { tag: tag(1, 2), owner: ReplicaId(1), key: z(), register: newer.clone() };
    bench.receive(0, keep);
    bench.receive(1, handed_over(&written()));
    assert_eq!(bench.replica.durable.hints.len(), 1);
    bench.receive(1, handed_over(&newer));
    assert!(bench.replica.durable.hints.is_empty());
}

#[test]
fn hints_survive_a_restart() {
    let mut bench = keeper(policy(Fallback::KeepsHints));
    bench.restart();
    assert_eq!(receivers(&bench.fire(Timer::Handoff)), [1]);
}

#[test]
fn hints_expire_where_the_policy_says_so() {
    let expiring = Leaderless { hints: HintExpiry::AfterAWhile, ..policy(Fallback::KeepsHints) };
    let mut bench = keeper(expiring);
    bench.fire(Timer::ExpireHints);
    assert!(bench.replica.durable.hints.is_empty());
}

#[test]
fn homes_keep_no_hints_and_no_stand_in_keeps_one_for_another_stand_in() {
    let mut home = Bench::start(policy(Fallback::KeepsHints), 2);
    let keep = |owner| Message::Keep {
        tag: tag(1, 1),
        owner: ReplicaId(owner),
        key: z(),
        register: written(),
    };
    assert!(home.receive(0, keep(1)).is_empty());
    let mut stand_in = Bench::start(policy(Fallback::KeepsHints), 3);
    assert!(stand_in.receive(0, keep(3)).is_empty());
}

#[test]
fn no_hint_is_owed_to_a_home_that_has_stored_the_update() {
    for write_quorum in [2, 3] {
        let mut bench =
            Bench::start(Leaderless { write_quorum, ..policy(Fallback::KeepsHints) }, 0);
        bench.ask(1, 1, write());
        for home in [1, 2] {
            bench.receive(home, Message::Stored { tag: tag(1, 1), versions: written().versions() });
        }
        assert!(bench.owed.is_empty(), "w = {write_quorum}");
    }
}

#[test]
fn a_hint_for_other_versions_or_for_no_replica_does_not_count() {
    let mut bench = Bench::start(two_homes(Fallback::CountsForWrites), 0);
    bench.ask(1, 1, write());
    bench.fire(Timer::Fallback);
    let (known, beyond) = (bench.replica.clone(), ReplicaSet::CAPACITY);
    for (owner, versions) in [(2, vec![version(9, 1, 0)]), (beyond, written().versions())] {
        let kept = Message::Kept { tag: tag(1, 1), owner: ReplicaId(owner), versions };
        assert!(bench.receive(3, kept).is_empty());
        assert_eq!(bench.replica, known);
    }
}

#[test]
fn hints_of_different_keys_are_told_apart() {
    let mut bench = keeper(policy(Fallback::CountsForReads));
    let (tag, key) = (tag(2, 1), Key::from("zz"));
    bench.receive(1, Message::HandedOver { key: key.clone(), versions: written().versions() });
    assert_eq!(bench.replica.durable.hints.len(), 1);
    let nothing = Message::Answer { tag, register: Register::default() };
    assert_eq!(bench.receive(0, Message::Ask { tag, key }).send, [(ReplicaId(0), nothing)]);
}

#[test]
fn a_replica_that_is_no_home_takes_no_part_of_one() {
    let (tag, ballot) = (tag(1, 1), version(1, 1, 0));
    for message in [
        Message::Prepare { tag, key: z(), ballot },
        Message::Propose { tag, key: z(), register: written() },
        Message::Repair { key: z(), register: written() },
        Message::HandOver { key: z(), register: written() },
    ] {
        let mut bench = Bench::start(policy(Fallback::KeepsHints), 3);
        assert!(bench.receive(0, message.clone()).is_empty(), "{message:?}");
    }
    let mut home = Bench::start(policy(Fallback::KeepsHints), 1);
    home.receive(0, Message::Repair { key: z(), register: written() });
    assert_eq!(receivers(&home.receive(2, Message::Fetch { keys: vec![z()] })), [2]);
    assert!(home.receive(3, Message::Fetch { keys: vec![z()] }).is_empty());
}
