//! Tests of how a replica handles a client's update.

use super::bench::{Bench, Inspect, Updates, add, key, made, started};
use holdfast_contract::vocabulary::{Operation, Outcome, Value};
use holdfast_convergent::Convergent;

fn compare_and_set(expected: Option<i64>, value: i64) -> Operation {
    let expected = expected.map(Value::from);
    Operation::CompareAndSet { key: key(), expected, value: Value::from(value) }
}

#[test]
fn a_duplicate_is_recognised_at_every_replica_that_has_its_update() {
    let [mut zero, mut one] = started(Convergent::keeping_all(2));
    let event = made(&zero.ask(1, 1, add(2)));
    one.hear(0, &[&event]);
    assert_eq!(one.outcome(1, 1, add(2)), Outcome::Counted(2));
    assert_eq!(one.value(), Some(2));
    let mut again = one;
    again.restart();
    assert_eq!(again.outcome(1, 1, add(2)), Outcome::Counted(2), "also after a restart");
}

#[test]
fn a_request_without_effect_has_none_when_it_is_repeated() {
    let mut zero = Bench::start(Convergent::keeping_all(2), 0);
    assert_eq!(zero.outcome(1, 1, compare_and_set(Some(7), 8)), Outcome::Swapped(false));
    assert_eq!(zero.outcome(2, 1, Operation::Take { key: key() }), Outcome::Found(None));
    zero.write(3, 7);
    zero.restart();
    assert_eq!(zero.outcome(1, 1, compare_and_set(Some(7), 8)), Outcome::Swapped(false));
    assert_eq!(zero.outcome(2, 1, Operation::Take { key: key() }), Outcome::Found(None));
    assert_eq!(zero.value(), Some(7));
}

#[test]
fn a_replica_alone_keeps_no_update_for_others() {
    let mut alone = Bench::start(Convergent::keeping_all(1), 0);
    alone.ask(1, 1, add(2));
    assert_eq!(alone.applied(), []);
}
