//! Tests of transactions on keys with TTLs: which keys are checked for conflicts before such a
//! transaction commits.

use super::bench::{Bench, over_one_leader, read, run, transact, transact_unless, write};
use holdfast_certification::{Certificate, Certification};
use holdfast_contract::vocabulary::{
    Executed, Key, LogPosition, Only, Operation, Outcome, Refusal, ReplicaId, Timed, Timestamp,
    Until, Value,
};

/// Sets the deadline of `key`, and its value if there is one.
fn limit(key: &str, value: Option<&str>, ticks: u64) -> Operation {
    let (key, value) = (Key::from(key), value.map(Value::from));
    Timed { key, value, until: Until::After(ticks), only: Only::Always, tells: false }.operation()
}

/// What replica 1 submits for `operation` at time `now`. The key `x` expires at time 5.
fn submitted(certificate: Certificate, now: u64, operation: Operation) -> Executed {
    let mut bench = Bench::start(Certification { certificate, ..over_one_leader(2) });
    run(&mut bench, 0, 1, 1, limit("x", Some("1"), 5));
    bench.replicas[1].now = Timestamp(now);
    bench.ask(1, 2, 1, operation);
    bench.replicas[1].pending.values().next().expect("it is submitted").clone()
}

#[test]
fn a_written_key_is_compared_and_its_deadline_if_it_had_one() {
    let new = submitted(Certificate::Writes, 0, limit("y", Some("1"), 9));
    assert_eq!(new.compared, [Key::from("y")]);
    let extended = submitted(Certificate::Writes, 0, limit("x", None, 9));
    assert!(extended.compared.contains(&Key::from("x").deadline()), "{extended:?}");
}

#[test]
fn keys_that_are_only_read_are_compared_where_the_certificate_has_reads() {
    let y = Key::from("y");
    for (certificate, is_compared) in
        [(Certificate::Writes, false), (Certificate::ReadsAndWrites, true)]
    {
        let finds_x_expired = transact_unless(&["x", "y"], &[("z", "1")], &[("w", 9)]);
        let executed = submitted(certificate, 6, finds_x_expired);
        assert!(executed.compared.contains(&y), "an expiry needs all reads: {executed:?}");
        let sets_a_ttl = transact_unless(&["x", "y"], &[("z", "1"), ("\0expires:z", "+5")], &[]);
        let in_time = submitted(certificate, 0, sets_a_ttl);
        assert_eq!(in_time.compared.contains(&y), is_compared, "{in_time:?}");
        assert_eq!(executed.unchanged, [(Key::from("w"), LogPosition(9))]);
        let finds_no_y = submitted(certificate, 0, limit("y", None, 9));
        assert!(finds_no_y.compared.contains(&y), "an update always compares its own key");
    }
}

#[test]
fn the_deletion_of_an_absent_key_is_certified_beside_an_expired_key() {
    let (y, (reads, unchanged)) = (Key::from("y"), Default::default());
    let writes = vec![(y.clone(), None), (Key::from("x"), Some(Value::from("2")))];
    for deletion in [Operation::Transact { reads, writes, unchanged }, limit("y", Some("1"), 0)] {
        let executed = submitted(Certificate::Writes, 6, deletion);
        assert!(executed.writes.contains(&(y.clone(), None)), "{executed:?}");
        assert!(executed.compared.contains(&y), "{executed:?}");
    }
}

#[test]
fn a_transaction_that_commits_at_one_replica_is_not_refused_by_one_with_a_faster_clock() {
    let mut bench = Bench::start(over_one_leader(2));
    run(&mut bench, 0, 1, 1, limit("x", Some("1"), 5));
    bench.heard();
    bench.replicas[1].now = Timestamp(6);
    for replica in [0, 1] {
        bench.ask(replica, 2, 1, transact_unless(&[], &[("y", "1")], &[("x", 1)]));
    }
    bench.deliver();
    assert_eq!(bench.heard(), vec![(2, Outcome::Transacted(Vec::new())); 2]);
}

/// A cluster in which `y` was written at position 2, and `x` has expired.
fn with_an_expired_key() -> Bench {
    let mut bench = Bench::start(over_one_leader(2));
    for (request, operation) in [(1, limit("x", Some("1"), 5)), (2, write("y", "1"))] {
        run(&mut bench, 0, 1, request, operation);
    }
    bench.heard();
    bench.replicas[1].now = Timestamp(6);
    bench
}

#[test]
fn a_read_that_finds_an_expired_key_logs_no_value_and_is_answered_when_it_is_repeated() {
    let mut bench = with_an_expired_key();
    let (behind, read) = (Outcome::Refused(Refusal::ReadAgain), transact(&["x", "y"], &[]));
    let found = Outcome::Transacted(vec![None, Some(Value::from("1"))]);
    // An update under the number of that read counts as a retry.
    for (operation, expected) in
        [(read.clone(), &behind), (write("y", "2"), &behind), (read, &found)]
    {
        run(&mut bench, 1, 2, 1, operation);
        assert_eq!(bench.heard(), [(2, expected.clone())]);
    }
}

/// The reply would carry the position of its entry, and a client that watched the absent key from
/// there would miss a write before it.
#[test]
fn a_logged_read_of_a_key_that_is_not_certified_is_repeated() {
    let executed = submitted(Certificate::Writes, 6, transact(&["x", "absent"], &[]));
    assert_eq!(executed.outcome, Outcome::Refused(Refusal::ReadAgain));
}

#[test]
fn a_condition_on_a_key_that_was_overwritten_fails_without_the_log() {
    let mut bench = with_an_expired_key();
    bench.ask(1, 2, 1, transact_unless(&[], &[("z", "1")], &[("y", 1)]));
    assert_eq!(bench.heard(), [(2, Outcome::Refused(Refusal::Conflict))]);
}

#[test]
fn a_repeated_read_whose_answer_is_in_the_log_gets_that_answer() {
    let (mut bench, read) = (with_an_expired_key(), transact(&["x"], &[]));
    for (client, operation) in [(2, read.clone()), (3, write("x", "2")), (2, read)] {
        run(&mut bench, 1, client, 1, operation);
    }
    assert_eq!(bench.heard().last(), Some(&(2, Outcome::Transacted(vec![None]))));
}

/// A cluster in which `x` has the absolute deadline 5, and the request that has set it.
fn with_an_absolute_deadline() -> (Bench, Operation) {
    let (key, value, until) = (Key::from("x"), Some(Value::from("1")), Until::At(Timestamp(5)));
    let set = Timed { key, value, until, only: Only::Always, tells: false }.operation();
    let mut bench = Bench::start(over_one_leader(2));
    run(&mut bench, 0, 1, 1, set.clone());
    assert_eq!(bench.heard(), [(1, Outcome::Swapped(true))]);
    (bench, set)
}

#[test]
fn a_follower_serves_a_key_until_its_absolute_deadline() {
    let elsewhere = Outcome::Refused(Refusal::NotLeader { leader: Some(ReplicaId(0)) });
    for (operation, in_time) in [
        (with_an_absolute_deadline().1, elsewhere.clone()),
        (read("x"), Outcome::Found(Some("1".into()))),
        (transact(&["x"], &[]), Outcome::Transacted(vec![Some("1".into())])),
        (Operation::Add { key: "x".into(), amount: 1 }, Outcome::Counted(2)),
        (limit("x", None, 9), elsewhere.clone()),
    ] {
        for (now, expected) in [(4, in_time), (5, elsewhere.clone())] {
            let (mut bench, _) = with_an_absolute_deadline();
            bench.replicas[1].now = Timestamp(now);
            run(&mut bench, 1, 2, 1, operation.clone());
            assert_eq!(bench.heard(), [(2, expected)], "{operation} at {now}");
        }
    }
}

#[test]
fn a_repeated_read_lets_no_further_key_expire() {
    let mut bench = with_an_expired_key();
    bench.replicas[1].now = Timestamp(0);
    run(&mut bench, 0, 1, 3, limit("y", None, 20));
    for now in [6, 60] {
        bench.replicas[1].now = Timestamp(now);
        run(&mut bench, 1, 2, 1, transact(&["x", "y"], &[]));
    }
    assert_eq!(bench.heard().last(), Some(&(2, Outcome::Transacted(vec![None, Some("1".into())]))));
}
