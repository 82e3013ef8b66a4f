//! Tests of requests that have to wait, are retried or are abandoned by their client, and of
//! changes of the leader.

use super::bench::{Bench, Copies, add, after, over_one_leader, read, run, write};
use holdfast_certification::{Certification, Message, SnapshotRule, Timer};
use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::{
    Author, ClientId, Outcome, Refusal, ReplicaSet, RequestId, Value,
};
use holdfast_single_leader::{
    self as single_leader, Election, FIRST_LEADER, Persistence, SingleLeader,
};

#[test]
fn a_session_waits_at_a_replica_that_lacks_what_it_has_seen() {
    let mut bench = Bench::start(over_one_leader(2));
    bench.ask(0, 1, 1, write("x", "1"));
    bench.heard();
    bench.at(1, |replica| replica.request(5, after(1, 1, read("x"))));
    assert!(bench.heard().is_empty());
    bench.deliver();
    assert_eq!(bench.heard(), [(5, Outcome::Found(Some(Value::from("1"))))]);
}

#[test]
fn behind_a_barrier_a_transaction_begins_with_all_that_was_acknowledged() {
    let snapshot = SnapshotRule::Barrier;
    let mut bench = Bench::start(Certification { snapshot, ..Certification::write_sets(3) });
    run(&mut bench, 0, 1, 1, write("x", "1"));
    assert_eq!(bench.heard(), [(1, Outcome::Done)]);
    bench.ask(2, 5, 1, read("x"));
    assert!(bench.heard().is_empty(), "it does not know how much there is");
    bench.in_flight.clear();
    bench.fire(2, Timer::Repeat);
    bench.deliver();
    assert_eq!(bench.heard(), [(5, Outcome::Found(Some(Value::from("1"))))]);
    assert!(bench.replicas.iter().all(|replica| replica.ends.is_empty()), "it is told once");
}

#[test]
fn a_lost_transaction_is_submitted_again_and_counts_once() {
    let mut bench = Bench::start(over_one_leader(2));
    bench.ask(1, 5, 1, add(1));
    bench.ask(1, 5, 1, add(1));
    bench.fire(1, Timer::Repeat);
    let is_submission =
        |(_, _, message): &(u8, u8, Message)| matches!(message, Message::Submit(..));
    assert_eq!(bench.in_flight.iter().filter(|sent| is_submission(sent)).count(), 2);
    bench.deliver();
    assert_eq!(bench.heard(), [(5, Outcome::Counted(1))]);
    run(&mut bench, 0, 5, 1, add(1));
    assert_eq!(bench.heard(), [(5, Outcome::Counted(1))], "at any replica");
    bench.at(1, |replica| replica.restart());
    bench.fire(0, Timer::Log(single_leader::Timer::Heartbeat));
    bench.deliver();
    bench.ask(1, 5, 1, add(1));
    assert_eq!(bench.heard(), [(5, Outcome::Counted(1))], "and by a replica that was down");
}

#[test]
fn a_client_is_answered_once_a_majority_has_the_transaction_and_its_replica_shows_it() {
    let mut bench = Bench::start(Certification::write_sets(3));
    bench.ask(2, 5, 1, add(1));
    let (_, _, submitted) = bench.in_flight.pop_front().expect("it is handed in");
    bench.at(0, |replica| replica.receive(2, submitted));
    assert_eq!(bench.value(0, "n"), None, "no other replica has it");
    bench.deliver();
    assert_eq!(bench.heard(), [(5, Outcome::Counted(1))]);
    assert_eq!(bench.value(2, "n"), Some(Value::from("1")));
}

#[test]
fn a_transaction_lost_with_the_old_leader_is_submitted_to_the_next() {
    let mut bench = Bench::start(Certification::write_sets(3));
    bench.ask(2, 5, 1, add(1));
    bench.in_flight.clear();
    bench.fire(1, Timer::Log(single_leader::Timer::Suspect));
    bench.deliver();
    assert!(bench.replicas[1].leads());
    bench.fire(2, Timer::Repeat);
    bench.deliver();
    assert_eq!(bench.heard(), [(5, Outcome::Counted(1))]);
    assert_eq!(bench.copy(0).exposed, bench.copy(1).exposed);
}

#[test]
fn the_leader_remembers_who_asks_where_the_log_ends_for_the_latest_request_of_each_client() {
    let mut bench = Bench::start(Certification::write_sets(3));
    for (from, client, request) in [(1, 5, 1), (1, 5, 2), (2, 6, 1), (2, 5, 2)] {
        let author = Author { client: ClientId(client), request: RequestId(request) };
        bench.at(0, |leader| leader.receive(from, Message::End(author)));
    }
    let ends = bench.replicas[0].ends.iter();
    let asking: Vec<_> = ends.map(|(of, by)| (of.client.0, of.request.0, by.len())).collect();
    assert_eq!(asking, [(5, 2, 2), (6, 1, 1)]);
}

#[test]
fn the_log_hears_from_its_own_disk() {
    let log = SingleLeader { persistence: Persistence::InParallel, ..SingleLeader::majority(1) };
    let mut bench = Bench::start(Certification::over(log));
    bench.ask(0, 5, 1, add(1));
    assert_eq!(bench.heard(), []);
    let alone = &bench.replicas[0];
    let synced = alone.disk.as_ref().and_then(|disk| alone.protocol.synced(disk));
    bench.at(0, |alone| alone.receive(0, synced.expect("the leader waits for it")));
    assert_eq!(bench.heard(), [(5, Outcome::Counted(1))]);
}

#[test]
fn a_controller_refuses_transactions() {
    let log = SingleLeader {
        election: Election::Appointed { unclean: false },
        ..SingleLeader::majority(2)
    };
    let mut bench = Bench::start(Certification { log, ..Certification::write_sets(2) });
    bench.ask(2, 1, 1, write("x", "1"));
    assert_eq!(
        bench.heard(),
        [(1, Outcome::Refused(Refusal::NotLeader { leader: Some(FIRST_LEADER) }))]
    );
}

#[test]
fn a_witness_sends_its_clients_to_the_leader() {
    let log = SingleLeader { witnesses: ReplicaSet::of(&[2]), ..SingleLeader::majority(3) };
    let mut bench = Bench::start(Certification { log, ..Certification::write_sets(3) });
    bench.ask(2, 1, 1, read("x"));
    let refusal = Refusal::NotLeader { leader: Some(FIRST_LEADER) };
    assert_eq!(bench.heard(), [(1, Outcome::Refused(refusal))]);
}
