//! Tests of which of several concurrent transactions commit.

use super::bench::{Bench, Copies, over_one_leader, run, transact, transact_unless, write};
use holdfast_certification::{Certificate, Certification};
use holdfast_contract::vocabulary::{Outcome, Refusal, Value};

const ABORTED: Outcome = Outcome::Refused(Refusal::Conflict);

fn start(certificate: Certificate) -> Bench {
    Bench::start(Certification { certificate, ..over_one_leader(2) })
}

#[test]
fn of_two_concurrent_writes_to_a_key_the_first_in_the_log_commits() {
    let mut bench = start(Certificate::Writes);
    bench.ask(1, 5, 1, transact(&[], &[("x", "2"), ("y", "2")]));
    run(&mut bench, 0, 6, 1, write("x", "1"));
    assert_eq!(bench.heard(), [(6, Outcome::Done), (5, ABORTED)]);
    for replica in 0..2 {
        assert_eq!(bench.value(replica, "x"), Some(Value::from("1")));
        assert_eq!(bench.value(replica, "y"), None, "it counts as a whole or not at all");
    }
    bench.ask(1, 5, 1, transact(&[], &[("x", "2"), ("y", "2")]));
    assert_eq!(bench.heard(), [(5, ABORTED)], "for good");
}

#[test]
fn read_sets_are_certified_only_where_the_rule_says_so() {
    for (certificate, outcome) in [
        (Certificate::Writes, Outcome::Transacted(vec![None])),
        (Certificate::ReadsAndWrites, ABORTED),
    ] {
        let mut bench = start(certificate);
        bench.ask(1, 5, 1, transact(&["x"], &[("y", "2")]));
        run(&mut bench, 0, 6, 1, write("x", "1"));
        assert_eq!(bench.heard(), [(6, Outcome::Done), (5, outcome)], "{certificate:?}");
    }
}

#[test]
fn a_register_required_unchanged_is_certified_under_every_rule() {
    let mut bench = start(Certificate::Writes);
    bench.ask(1, 5, 1, transact_unless(&[], &[("y", "2")], &[("x", 0)]));
    run(&mut bench, 0, 6, 1, write("x", "1"));
    assert_eq!(bench.heard(), [(6, Outcome::Done), (5, ABORTED)]);
    run(&mut bench, 1, 5, 2, transact_unless(&[], &[("y", "2")], &[("x", 1)]));
    assert_eq!(bench.heard(), [(5, Outcome::Transacted(Vec::new()))]);
}

#[test]
fn a_read_only_transaction_is_aborted_at_once_if_a_required_register_has_changed() {
    let mut bench = start(Certificate::Writes);
    run(&mut bench, 0, 6, 1, write("x", "1"));
    bench.heard();
    bench.ask(1, 5, 1, transact_unless(&["x"], &[], &[("x", 1)]));
    bench.ask(1, 5, 2, transact_unless(&["x"], &[], &[("x", 1), ("x", 0)]));
    let found = Outcome::Transacted(vec![Some(Value::from("1"))]);
    assert_eq!(bench.heard(), [(5, found), (5, ABORTED)], "the earlier place counts");
    assert!(bench.in_flight.is_empty());
}
