//! Tests of the coordinator: duplicate requests, restarts, and updates that read before they write.

use super::bench::{Bench, author, quorums, read, replies, tag, write, x};
use holdfast_contract::vocabulary::{Edit, Operation, Outcome, Refusal, RequestId, Value};
use holdfast_leaderless::{Leaderless, Message, Register, Timer};

const ALONE: Leaderless = Leaderless::majority(1);

fn add(amount: i64) -> Operation {
    Operation::Add { key: x(), amount }
}

#[test]
fn a_clients_last_request_is_answered_again_even_after_a_later_reply_to_an_earlier_one() {
    let mut bench = Bench::start(quorums(1, 2, 2), 0);
    bench.ask(1, 1, read());
    let done = [(1, Outcome::Done)];
    assert_eq!(replies(&bench.ask(1, 2, write("2"))), done);
    let register = Register::default();
    let late = bench.receive(1, Message::Answer { tag: tag(1, 1), register });
    assert_eq!(late.reply[0].1.request, RequestId(1));
    let again = bench.ask(1, 2, write("2"));
    assert_eq!(replies(&again), done);
    assert!(again.send.is_empty(), "it is not done again");
}

#[test]
fn after_a_restart_a_duplicate_is_recognised_while_its_value_is_held() {
    let mut bench = Bench::start(ALONE, 0);
    bench.ask(1, 1, add(2));
    bench.restart();
    assert_eq!(replies(&bench.ask(1, 1, add(2))), [(1, Outcome::Counted(2))]);
    assert_eq!(replies(&bench.ask(1, 2, add(1))), [(1, Outcome::Counted(3))]);
}

#[test]
fn an_answer_from_before_a_restart_counts_for_nothing() {
    let mut bench = Bench::start(quorums(2, 2, 3), 0);
    bench.ask(1, 1, read());
    bench.restart();
    bench.ask(1, 1, read());
    let register = Register::default();
    assert!(bench.receive(1, Message::Answer { tag: tag(1, 1), register }).is_empty());
    assert!(bench.replica.pending.contains_key(&author(1, 1)));
}

#[test]
fn a_sum_that_is_no_number_is_refused() {
    let mut bench = Bench::start(ALONE, 0);
    bench.ask(1, 1, write("many"));
    let refused = Outcome::Refused(Refusal::NotANumber);
    assert_eq!(replies(&bench.ask(1, 2, add(1))), [(1, refused)]);
}

#[test]
fn a_sum_that_is_out_of_range_is_refused() {
    let mut bench = Bench::start(ALONE, 0);
    bench.ask(1, 1, write(&i64::MAX.to_string()));
    let refused = Outcome::Refused(Refusal::OutOfRange);
    assert_eq!(replies(&bench.ask(1, 2, add(1))), [(1, refused)]);
}

#[test]
fn a_duplicate_of_a_take_from_before_a_restart_is_indeterminate() {
    let mut bench = Bench::start(ALONE, 0);
    let take = || Operation::Take { key: x() };
    bench.ask(1, 1, write("1"));
    bench.ask(1, 2, take());
    bench.restart();
    assert_eq!(replies(&bench.ask(1, 2, take())), [(1, Outcome::Indeterminate)]);
}

#[test]
fn clearing_sets_and_texts_are_refused() {
    let mut bench = Bench::start(ALONE, 0);
    let refused = || Outcome::Refused(Refusal::Unsupported);
    assert_eq!(replies(&bench.ask(1, 1, Operation::Clear)), [(1, refused())]);
    let include = Operation::Edit { key: x(), edit: Edit::Include(Value::from("1")) };
    assert_eq!(replies(&bench.ask(1, 2, include)), [(1, refused())]);
    let custom = Operation::Custom(Value::from("1"));
    assert_eq!(replies(&bench.ask(2, 1, custom)), [(2, refused())]);
}

#[test]
fn a_coordinator_without_open_requests_stops_its_resend_timer() {
    let mut bench = Bench::start(quorums(1, 1, 2), 0);
    bench.ask(1, 1, write("1"));
    assert!(bench.fire(Timer::Resend).is_empty());
    assert!(bench.fire(Timer::Deadline).is_empty());
}
