//! Updates at the home of a key.

use super::bench::{Bench, add, asked_after, forwarded, number, outcome, passed_on, replicated};
use crate::{HomeRegion, Message};
use holdfast_contract::vocabulary::{
    Edit, Epoch, Key, Operation, Outcome, Refusal, ReplicaId, Value,
};

fn swap(expected: Option<&str>, value: &str) -> Operation {
    let expected = expected.map(Value::from);
    Operation::CompareAndSet { key: Key::from("y"), expected, value: Value::from(value) }
}

#[test]
fn the_home_decides_persists_replicates_and_answers() {
    let mut home = Bench::start(HomeRegion::fixed(3), 1);
    let effects = home.ask(1, 1, add("y", 2));
    assert_eq!(outcome(&effects), Outcome::Counted(2));
    let told: Vec<_> = effects.send.iter().map(|(to, _)| to.0).collect();
    assert_eq!(told, [0, 2]);
    assert_eq!(effects.reply[0].1.token.0.0, 1, "the session has seen it");
    home.restart();
    assert_eq!(number(&home, "y"), Some(2));
}

#[test]
fn another_region_forwards_an_update_and_changes_nothing() {
    let mut away = Bench::start(HomeRegion::fixed(2), 1);
    let effects = away.ask(1, 1, add("y", 2));
    let [(to, Message::Forward { by, epoch, .. })] = &effects.send[..] else {
        panic!("it is forwarded: {effects:?}")
    };
    assert_eq!((*to, *by, *epoch), (ReplicaId(0), ReplicaId(1), Epoch(1)));
    assert!(effects.persist.is_none() && effects.reply.is_empty());
}

#[test]
fn a_forwarded_request_is_answered_through_the_region_that_was_asked() {
    let mut home = Bench::start(HomeRegion::fixed(2), 0);
    let effects = home.receive(1, forwarded(1, 1, add("y", 2)));
    assert_eq!(passed_on(&effects), Outcome::Counted(2));
    assert!(effects.reply.is_empty());
    let answer = effects.send.last().expect("it answers").1.clone();
    let mut away = Bench::start(HomeRegion::fixed(2), 1);
    assert_eq!(outcome(&away.receive(0, answer)), Outcome::Counted(2));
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
fn any_region_answers_a_duplicate_once_it_has_the_homes_reply() {
    let mut home = Bench::start(HomeRegion::fixed(2), 0);
    home.ask(1, 1, add("y", 2));
    let mut away = Bench::start(HomeRegion::fixed(2), 1);
    away.receive(0, replicated(&home.made()));
    assert_eq!(outcome(&away.ask(1, 1, add("y", 2))), Outcome::Counted(2));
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
fn an_update_is_later_than_everything_that_its_client_has_seen() {
    let mut home = Bench::start(HomeRegion::fixed(2), 0);
    let effects = home.request(9, asked_after(7, add("y", 1)));
    assert_eq!(effects.reply[0].1.token.0.0, 8);
    assert_eq!(home.made()[0].time, 8);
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
fn clearing_sets_and_texts_are_refused() {
    let mut away = Bench::start(HomeRegion::fixed(2), 1);
    let refused = Outcome::Refused(Refusal::Unsupported);
    let include = Operation::Edit { key: Key::from("y"), edit: Edit::Include(Value::from("1")) };
    for operation in [Operation::Clear, include] {
        let effects = away.ask(1, 1, operation);
        assert_eq!(outcome(&effects), refused);
        assert!(effects.send.is_empty(), "its home has not to decide");
    }
}

#[test]
fn membership_changes_are_refused() {
    let mut home = Bench::start(HomeRegion::fixed(2), 0);
    let refused = Outcome::Refused(Refusal::ChangeImpossible);
    assert_eq!(outcome(&home.ask(1, 1, Operation::AddReplica(ReplicaId(2)))), refused);
    assert!(home.made().is_empty());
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
