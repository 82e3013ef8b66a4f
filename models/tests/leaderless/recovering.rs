//! Tests when the fault-free period counts a leaderless cluster as recovered.

use std::sync::Arc;

use holdfast_cluster::fault_free::Recovering;
use holdfast_cluster::script::{call, client};
use holdfast_cluster::{Ask, Cluster, Directive, Environment, Property, Stage};
use holdfast_contract::settings::Deployed;
use holdfast_leaderless::{Deletion, Fallback, Leaderless};

/// Replica 2 misses the deletion of a key that it shares with replica 1.
const MISSED: [Stage; 2] = [Stage::Isolate(&[2]), Stage::Succeed(Ask::Delete("w"), 0)];

/// Without tombstones, both replicas hold nothing, whether or not the deletion has arrived.
fn has_recovered_after(stages: &[&[Stage]]) -> bool {
    let protocol = Leaderless {
        copies: 2,
        write_quorum: 1,
        read_quorum: 1,
        fallback: Fallback::KeepsHints,
        deletion: Deletion::Erased,
        ..Leaderless::of_nodes(3).scaled_down()
    };
    let preparation = Box::leak(Box::new(Directive::Prepare(stages.concat().leak())));
    let cluster = Cluster {
        protocol,
        environment: Environment::CALM,
        clients: vec![client(vec![call(preparation, 0)].leak())].leak(),
        properties: vec![Property::invariant(
            "has-recovered",
            "The cluster has recovered.",
            Leaderless::has_recovered,
        )],
        stop: Arc::default(),
    };
    cluster.judge(0, &cluster.initial_state())
}

#[test]
fn equal_replicas_have_not_recovered_while_a_hint_can_still_change_one() {
    let hinted = [Stage::Wait(2), Stage::TimeOut(0, "Fallback")];
    assert!(!has_recovered_after(&[&MISSED]), "the hint is still owed");
    assert!(!has_recovered_after(&[&MISSED, &hinted]), "the hint is not handed over");
    assert!(has_recovered_after(&[&MISSED, &hinted, &[Stage::Reconnect]]));
}
