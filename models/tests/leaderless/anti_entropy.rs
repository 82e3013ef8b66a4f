//! Tests that anti-entropy leaves two replicas with the same versions, and that each of its
//! messages covers only a few keys.

use super::bench::{Bench, quorums, register, version};
use holdfast_contract::vocabulary::{Key, ReplicaSet};
use holdfast_leaderless::{AntiEntropy, Leaderless, Message, Timer};

const fn comparing(batch: u16) -> Leaderless {
    Leaderless { anti_entropy: AntiEntropy::Ranges, batch, ..quorums(1, 1, 2) }
}

fn key(number: u64) -> Key {
    Key::from(format!("{number:03}").as_str())
}

/// A replica that holds keys with these numbers, each in a version of that time.
fn holding(batch: u16, me: u8, keys: &[(u64, u64)]) -> Bench {
    let mut bench = Bench::start(comparing(batch), me);
    for (number, time) in keys {
        let register = register(version(*time, 1, 0), &time.to_string());
        bench.receive(1 - me, Message::Repair { key: key(*number), register });
    }
    bench
}

/// Lets replica 0 compare once, and delivers all messages that follow. Returns them.
fn compare(pair: &mut [Bench; 2]) -> Vec<Message> {
    let mut in_flight: Vec<(u8, Message)> =
        pair[0].fire(Timer::Compare).send.into_iter().map(|(_, message)| (1, message)).collect();
    let mut delivered = Vec::new();
    while let Some((to, message)) = in_flight.pop() {
        delivered.push(message.clone());
        let effects = pair[usize::from(to)].receive(1 - to, message);
        in_flight.extend(effects.send.into_iter().map(|(_, message)| (1 - to, message)));
    }
    delivered
}

/// The largest number of keys in one of these messages.
fn largest(messages: &[Message]) -> usize {
    let keys = messages.iter().map(|message| match message {
        Message::Summary { versions, .. } => versions.len(),
        Message::Fetch { keys } => keys.len(),
        Message::Compare { parts, .. } => parts.len().div_ceil(16),
        _ => 1,
    });
    keys.max().unwrap_or_default()
}

#[test]
fn both_replicas_end_with_the_newer_version_of_each_key() {
    let mut pair =
        [holding(64, 0, &[(1, 2), (2, 1), (4, 1)]), holding(64, 1, &[(1, 1), (2, 3), (3, 1)])];
    compare(&mut pair);
    let [left, right] = pair;
    assert_eq!(left.durable.registers, right.durable.registers);
    let times: Vec<_> = left
        .durable
        .registers
        .iter()
        .filter_map(|(_, register)| register.latest().map(|cell| cell.version.time))
        .collect();
    assert_eq!(times, [2, 3, 1, 1]);
}

#[test]
fn small_batches_are_enough() {
    for batch in [1, 2, 3] {
        let many: Vec<_> = (0..12).map(|number| (number, 1)).collect();
        let few: Vec<_> = (0..12).filter(|number| number % 3 == 0).map(|n| (n, 2)).collect();
        let mut pair = [holding(batch, 0, &few), holding(batch, 1, &many)];
        let mut rounds = 0;
        while pair[0].durable.registers != pair[1].durable.registers {
            rounds += 1;
            assert!(rounds < 40, "batches of {batch} never end");
            assert!(largest(&compare(&mut pair)) <= usize::from(batch), "a message covers a batch");
            pair.reverse();
            pair.iter_mut().for_each(|bench| bench.me.0 = 1 - bench.me.0);
        }
        assert_eq!(pair[0].durable.registers.len(), 12);
    }
}

#[test]
fn one_difference_among_many_keys_takes_few_messages() {
    let same: Vec<_> = (0..64).map(|number| (number, 1)).collect();
    let mut pair = [holding(4, 0, &same), holding(4, 1, &same)];
    let newer = Message::Repair { key: key(33), register: register(version(2, 1, 0), "2") };
    pair[1].receive(0, newer);
    let delivered = compare(&mut pair);
    assert_eq!(pair[0].durable.registers, pair[1].durable.registers);
    // Digests of all parts, versions of one, and that key there and back.
    assert!(delivered.len() <= 5, "{delivered:?}");
}

#[test]
fn the_replica_that_holds_more_divides_the_range() {
    let many: Vec<_> = (0..200).map(|number| (number, 1)).collect();
    for (one, other) in [(&many[..0], &many[..64]), (&many[..64], &many[..1]), (&many, &many[..9])]
    {
        let mut pair = [holding(4, 0, one), holding(4, 1, other)];
        let rounds = 1 + one.len() / 64;
        let delivered: Vec<_> = (0..rounds).flat_map(|_| compare(&mut pair)).collect();
        assert_eq!(pair[0].durable.registers, pair[1].durable.registers);
        assert!(largest(&delivered) <= 4);
        let compared = delivered.iter().filter(|it| matches!(it, Message::Compare { .. })).count();
        assert!(compared <= rounds * 17, "{compared} of {}", delivered.len());
    }
}

#[test]
fn two_homes_compare_wherever_they_are() {
    let policy = Leaderless { replicas: 4, ..comparing(64) };
    for peer in 1..4 {
        let is_shared = |key: &Key| policy.homes(key) == ReplicaSet::of(&[0, peer]);
        let shared = (0..999).map(key).find(is_shared).expect("any two share some keys");
        let mut bench = Bench::start(policy, 0);
        let register = register(version(1, 1, 0), "1");
        bench.receive(peer, Message::Repair { key: shared, register });
        let compared = bench.fire(Timer::Compare).send.into_iter().any(|(to, message)| {
            to.0 == peer && matches!(message, Message::Compare { parts, .. } if parts[0].keys == 1)
        });
        assert!(compared, "replica {peer} never hears of it");
    }
}

#[test]
fn a_replica_without_anti_entropy_does_not_answer() {
    let mut bench = Bench::start(quorums(1, 1, 2), 0);
    assert!(bench.fire(Timer::Compare).is_empty());
}

#[test]
fn a_replica_that_holds_less_hands_a_long_part_back_to_be_divided() {
    let many: Vec<_> = (0..200).map(|number| (number, 1)).collect();
    let mut pair = [holding(4, 0, &[]), holding(4, 1, &many)];
    let delivered = compare(&mut pair);
    assert_eq!(pair[0].durable.registers, pair[1].durable.registers);
    let is_first = |of: &&Message| matches!(of, Message::Compare { after: None, .. });
    assert_eq!(delivered.iter().filter(is_first).count(), 4, "the whole, and its first part");
}

#[test]
fn a_comparison_begins_where_the_last_one_ended() {
    let count = comparing(1).compared_at_once() as u64;
    let keys: Vec<_> = (0..=count).map(|number| (number, 1)).collect();
    let mut bench = holding(1, 0, &keys);
    let mut range = || match bench.fire(Timer::Compare).send.remove(0).1 {
        Message::Compare { after, mut parts } => (after, parts.pop().and_then(|it| it.last)),
        other => panic!("{other:?}"),
    };
    let (first, second) = (range(), range());
    assert!(first.1.is_some());
    assert_eq!((first.0, second), (None, (first.1, None)));
}
