//! Tests each rule of leadership transfer.

use super::bench::{Bench, Effects};
use super::messages::{add, log_id};
use holdfast_contract::vocabulary::{Epoch, LogId, ReplicaId};
use holdfast_single_leader::{Election, Leaving, Message, ReadRule, SingleLeader, Timer};

const HANDS_OVER: SingleLeader =
    SingleLeader { leaving: Leaving::HandsOver, ..SingleLeader::majority(3) };

const fn take_over(epoch: u64, last: LogId) -> Message {
    Message::TakeOver { epoch: Epoch(epoch), last }
}

#[test]
fn a_successor_that_lacks_something_waits_for_its_timeout() {
    let mut bench = Bench::start(HANDS_OVER, 1);
    assert_eq!(bench.receive(0, take_over(1, log_id(1, 1))), Effects::none());
}

/// etcd 12704: a hand-over must not outrun the promises that a lease relies on.
#[test]
fn a_successor_honours_its_promise_to_a_lease() {
    let read = ReadRule::Lease { duration: 2, promise: 4 };
    let mut bench = Bench::start(SingleLeader { read, ..HANDS_OVER }, 1);
    assert_eq!(bench.receive(0, take_over(1, log_id(0, 0))), Effects::none());
}

#[test]
fn a_leader_stays_where_no_majority_elects() {
    let election = Election::Anyone;
    let mut bench = Bench::start(SingleLeader { election, ..HANDS_OVER }, 0);
    assert_eq!(bench.fire(Timer::HandOver(ReplicaId(1))), Effects::none());
}

#[test]
fn a_leader_may_hand_over_to_each_member_also_to_a_new_one() {
    let mut bench = Bench::start(SingleLeader { replicas: 4, ..HANDS_OVER }, 0);
    let may_succeed = |bench: &Bench, id| bench.armed.contains(&Timer::HandOver(ReplicaId(id)));
    assert_eq!([1, 2, 3].map(|id| may_succeed(&bench, id)), [true, true, false]);
    bench.ask(1, 1, add(3));
    assert!(may_succeed(&bench, 3));
}
