//! Tests of counters, their lower limit, and escrow.

use super::bench::{Bench, Inspect, Updates, add, key, made, started, write};
use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::{Operation, Outcome, Refusal, ReplicaId};
use holdfast_convergent::{Change, Convergent, Counter, CounterRule, Limit, Message, Propagation};

fn limited(limit: Limit) -> Convergent {
    Convergent { limit, ..Convergent::keeping_all(2) }
}

#[test]
fn a_replica_refuses_to_take_more_than_it_knows_of() {
    let mut zero = Bench::start(limited(Limit::Checked), 0);
    let refused = Outcome::Refused(Refusal::Unavailable);
    assert_eq!(zero.outcome(1, 1, add(-1)), refused);
    assert_eq!(zero.outcome(1, 2, add(2)), Outcome::Counted(2));
    assert_eq!(zero.outcome(1, 3, add(-2)), Outcome::Counted(0));
    assert_eq!(zero.outcome(1, 4, add(-1)), refused);
}

#[test]
fn an_addition_that_the_replicas_totals_cannot_hold_is_refused() {
    let mut zero = Bench::start(limited(Limit::None), 0);
    for request in [1, 3] {
        assert_eq!(zero.outcome(1, request, add(i64::MAX)), Outcome::Counted(i64::MAX));
        assert_eq!(zero.outcome(1, request + 1, add(-i64::MAX)), Outcome::Counted(0));
    }
    assert_eq!(zero.outcome(1, 5, add(2)), Outcome::Refused(Refusal::OutOfRange));
    assert_eq!(zero.outcome(1, 6, add(-2)), Outcome::Refused(Refusal::OutOfRange));
    assert_eq!(zero.outcome(1, 7, add(1)), Outcome::Counted(1));
}

#[test]
fn increments_and_decrements_each_have_their_own_range() {
    for sign in [1, -1] {
        let mut zero = Bench::start(limited(Limit::None), 0);
        for (request, factor) in [(1, 1), (2, -1), (3, 1)] {
            zero.ask(1, request, add(sign * factor * i64::MAX));
        }
        assert_eq!(zero.outcome(1, 4, add(-sign * 9)), Outcome::Counted(sign * (i64::MAX - 9)));
        assert_eq!(zero.outcome(1, 5, add(sign * 2)), Outcome::Refused(Refusal::OutOfRange));
    }
}

#[test]
fn in_escrow_a_replica_takes_only_what_it_has_a_right_to() {
    let [mut zero, mut one] = stocked(2);
    assert_eq!(one.value(), Some(2));
    assert_eq!(one.outcome(2, 1, add(-1)), Outcome::Refused(Refusal::Unavailable));
    assert_eq!(zero.outcome(1, 2, add(-2)), Outcome::Counted(0));
}

/// Two replicas that know of so much stock, which client 1 has added at the first.
fn stocked(amount: i64) -> [Bench; 2] {
    let [mut zero, mut one] = started(limited(Limit::Escrow));
    one.hear(0, &[&made(&zero.ask(1, 1, add(amount)))]);
    [zero, one]
}

/// The request for rights that a replica sends when it refuses client 2.
fn wanted(replica: &mut Bench, request: u64, amount: i64) -> Message {
    let mut effects = replica.ask(2, request, add(-amount));
    assert_eq!(effects.reply[0].1.outcome, Outcome::Refused(Refusal::Unavailable));
    effects.send.remove(0).1
}

#[test]
fn a_replica_that_lacks_rights_receives_them_once_despite_duplicate_requests() {
    let [mut zero, mut one] = stocked(10);
    let want = wanted(&mut one, 1, 1);
    let gift = made(&zero.receive(1, want.clone()));
    assert_eq!(gift.change, Change::Give { to: ReplicaId(1), rights: 5 }, "half of them");
    assert!(zero.receive(1, want).send.is_empty());
    one.hear(0, &[&gift]);
    one.hear(0, &[&gift]);
    assert_eq!(one.outcome(2, 2, add(-5)), Outcome::Counted(5));
    one.restart();
    let want = wanted(&mut one, 3, 9);
    assert_eq!(zero.outcome(1, 2, add(-6)), Outcome::Refused(Refusal::Unavailable));
    let gift = made(&zero.receive(1, want));
    assert_eq!(gift.change, Change::Give { to: ReplicaId(1), rights: 10 }, "all that are left");
    assert_eq!(zero.outcome(1, 3, add(-1)), Outcome::Refused(Refusal::Unavailable));
}

#[test]
fn no_replica_is_asked_for_rights_that_none_has() {
    let [mut zero, mut one] = stocked(1);
    let want = wanted(&mut one, 1, 1);
    let taken = made(&zero.ask(1, 2, add(-1)));
    assert!(zero.receive(1, want).send.is_empty(), "it has nothing to give");
    one.hear(0, &[&taken]);
    assert!(one.ask(2, 2, add(-1)).send.is_empty());
}

#[test]
fn a_sum_that_is_out_of_range_is_refused_and_changes_nothing() {
    for rule in [CounterRule::PerReplica, CounterRule::Additions] {
        let mut zero = Bench::start(Convergent { counter: rule, ..limited(Limit::None) }, 0);
        assert_eq!(zero.outcome(1, 1, add(i64::MAX)), Outcome::Counted(i64::MAX));
        let before = zero.data();
        assert_eq!(zero.outcome(1, 2, add(1)), Outcome::Refused(Refusal::OutOfRange));
        assert_eq!(zero.data(), before);
    }
}

#[test]
fn sums_of_two_replicas_that_are_out_of_range_are_clamped_for_readers() {
    let [mut zero, mut one] = started(Convergent::keeping_all(2));
    let large = made(&zero.ask(1, 1, add(i64::MAX)));
    one.ask(2, 1, add(i64::MAX));
    one.hear(0, &[&large]);
    assert_eq!(one.value(), Some(i64::MAX));
    assert_eq!(one.cell().counter.total(), 2 * i128::from(i64::MAX));
}

#[test]
fn a_register_is_no_counter_and_a_counter_no_register() {
    let mut zero = Bench::start(Convergent::keeping_all(2), 0);
    let refused = Outcome::Refused(Refusal::AnotherKind);
    assert_eq!(zero.outcome(1, 1, write("a")), Outcome::Done);
    assert_eq!(zero.outcome(1, 2, add(1)), refused);
    let mut one = Bench::start(Convergent::keeping_all(2), 1);
    assert_eq!(one.outcome(1, 1, add(1)), Outcome::Counted(1));
    assert_eq!(one.outcome(1, 2, write("a")), refused);
    assert_eq!(one.outcome(1, 3, Operation::Take { key: key() }), refused);
}

#[test]
fn only_a_larger_total_replaces_a_counter_where_the_larger_wins() {
    let (counter, propagation) = (CounterRule::LargerTotal, Propagation::States);
    let policy = Convergent { counter, propagation, ..Convergent::keeping_all(2) };
    for (theirs, own_part) in [(1, 2), (2, 2), (3, 0)] {
        let [mut zero, mut one] = started(policy);
        zero.ask(1, 1, add(2));
        one.ask(2, 1, add(theirs));
        zero.receive(1, one.state());
        assert_eq!(zero.cell().counter.of(ReplicaId(0)).plus, own_part);
    }
}

#[test]
fn a_total_below_the_range_shows_as_its_least_number() {
    let mut counter = Counter::default();
    [0, 1].into_iter().for_each(|replica| counter.add(ReplicaId(replica), i64::MIN));
    assert_eq!(counter.value(), i64::MIN);
}

#[test]
fn summing_totals_counts_removals_twice_as_it_does_additions() {
    let mut counter = Counter::default();
    counter.add(ReplicaId(0), -2);
    counter.merge(CounterRule::SumOfTotals, &counter.clone());
    assert_eq!(counter.value(), -4);
}

#[test]
fn a_state_with_a_refusal_is_obsolete_only_once_that_is_known() {
    let policy = Convergent { propagation: Propagation::States, ..limited(Limit::Escrow) };
    let [mut zero, mut one] = started(policy);
    let is_obsolete =
        |state: &Message, at: &Bench| policy.is_obsolete(state, ReplicaId(0), &at.replica);
    let states = [1, 2].map(|request| {
        zero.ask(1, request, add(-1));
        let state = zero.state();
        assert!(!is_obsolete(&state, &one));
        one.receive(0, state.clone());
        state
    });
    assert!(states.iter().all(|state| is_obsolete(state, &one)));
}

#[test]
fn adding_nothing_to_an_overdrawn_counter_succeeds() {
    let taken = made(&Bench::start(limited(Limit::None), 1).ask(2, 1, add(-1)));
    let mut zero = Bench::start(limited(Limit::Checked), 0);
    zero.hear(1, &[&taken]);
    assert_eq!(zero.outcome(1, 1, add(0)), Outcome::Counted(-1));
}
