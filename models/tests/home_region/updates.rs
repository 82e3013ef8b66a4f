//! Tests of how a key's home region handles a client's update.

use super::bench::{Bench, add, asked_after, forwarded, number, outcome, passed_on};
use holdfast_contract::vocabulary::{Key, Operation, Outcome, Refusal, Value};
use holdfast_home_region::HomeRegion;

fn swap(expected: Option<&str>, value: &str) -> Operation {
    let expected = expected.map(Value::from);
    Operation::CompareAndSet { key: Key::from("y"), expected, value: Value::from(value) }
}

#[test]
fn a_duplicate_request_is_answered_and_not_repeated() {
    let mut home = Bench::start(HomeRegion::fixed(2), 0);
    home.ask(7, 1, add("y", 2));
    assert_eq!(outcome(&home.ask(7, 1, add("y", 2))), Outcome::Counted(2));
    assert_eq!(
        passed_on(&home.receive(1, forwarded(1, 1, add("y", 2)))),
        Outcome::Counted(2),
        "from anywhere"
    );
    assert_eq!(number(&home, "y"), Some(2));
    home.ask(7, 2, add("y", 2));
    assert!(home.ask(7, 1, add("y", 2)).is_empty(), "its client has gone on");
}

#[test]
fn a_failed_compare_and_set_fails_again_when_it_is_repeated() {
    let mut home = Bench::start(HomeRegion::fixed(2), 0);
    assert_eq!(outcome(&home.ask(1, 1, swap(Some("1"), "2"))), Outcome::Swapped(false));
    assert_eq!(outcome(&home.ask(2, 1, swap(None, "1"))), Outcome::Swapped(true));
    home.restart();
    assert_eq!(outcome(&home.ask(1, 1, swap(Some("1"), "2"))), Outcome::Swapped(false));
    assert_eq!(number(&home, "y"), Some(1));
}

#[test]
fn adding_to_a_value_that_is_no_number_is_refused() {
    let mut home = Bench::start(HomeRegion::fixed(2), 0);
    home.ask(1, 1, swap(None, "many"));
    let refused = Outcome::Refused(Refusal::NotANumber);
    assert_eq!(outcome(&home.ask(1, 2, add("y", 1))), refused);
    home.ask(1, 3, Operation::Delete { key: Key::from("y") });
    assert_eq!(outcome(&home.ask(1, 4, add("y", i64::MAX))), Outcome::Counted(i64::MAX));
    let refused = Outcome::Refused(Refusal::OutOfRange);
    assert_eq!(outcome(&home.ask(1, 5, add("y", 1))), refused);
}

#[test]
fn a_session_from_the_far_future_is_refused() {
    let furthest = 1 << 32;
    let behind = Outcome::Refused(Refusal::Behind);
    for (time, expected) in [(furthest, Outcome::Counted(1)), (furthest + 1, behind)] {
        let mut home = Bench::start(HomeRegion::fixed(2), 0);
        assert_eq!(outcome(&home.request(1, asked_after(time, add("y", 1)))), expected);
    }
}

#[test]
fn an_update_that_no_region_could_answer_is_ignored() {
    let mut home = Bench::start(HomeRegion::fixed(2), 0);
    home.receive(1, forwarded(2, 1, add("y", 2)));
    assert_eq!(number(&home, "y"), None);
}
