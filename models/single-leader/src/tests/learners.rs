//! Learners: replicas that copy the log before they become members.

use super::bench::{Bench, Effects, Roles};
use super::messages::{append, appended, at, done, mark, refused, to};
use crate::{Joining, SingleLeader};
use holdfast_contract::vocabulary::{Operation, Refusal, ReplicaId, ReplicaSet};

const LEARNING: SingleLeader = SingleLeader {
    members: ReplicaSet::first(2),
    joining: Joining::AsLearner,
    ..SingleLeader::majority(3)
};

const ADD: Operation = Operation::AddReplica(ReplicaId(2));

/// A leader whose first write is committed, and that was asked to add replica 2.
fn teaching() -> Bench {
    let mut bench = Bench::leader(LEARNING, 1);
    bench.receive(1, appended(1, 1));
    let effects = bench.ask(1, 2, ADD);
    let expected = Effects {
        send: vec![to(2, append(1, mark(1, 1), &[], 1))],
        reply: vec![refused(2, Refusal::ChangeUnderWay)],
        ..Effects::none()
    };
    assert_eq!(effects, expected);
    bench
}

#[test]
fn a_learner_receives_entries_and_its_acknowledgement_counts_for_nothing() {
    let mut bench = teaching();
    bench.receive(2, appended(1, 1));
    let sent = bench.write(3).send;
    assert!(sent.iter().any(|(to, _)| *to == ReplicaId(2)), "{sent:?}");
    assert_eq!(bench.receive(2, appended(1, 2)).reply, []);
    assert_eq!(bench.replica().commit_position, at(1));
    assert_eq!(bench.receive(1, appended(1, 2)).reply, [done(3, 2)]);
}
