//! Tests that a leader reports that it can serve clients exactly when their requests succeed.

use super::bench::{Bench, Inspect, Roles};
use super::messages::read;
use holdfast_contract::bench::Network;
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};
use holdfast_single_leader::{AckRule, AckTimeout, Eviction, ReadRule, SingleLeader, Timer};

const RULES: [AckRule; 6] = [
    AckRule::Asynchronous,
    AckRule::Followers(1),
    AckRule::Followers(2),
    AckRule::All,
    AckRule::InSync { at_least: 2 },
    AckRule::Majority,
];

const READS: [ReadRule; 4] = [
    ReadRule::LeaderLocal,
    ReadRule::Lease { duration: 1, promise: 1 },
    ReadRule::ReadIndex,
    ReadRule::FollowerLocal,
];

/// Whether a client is answered once all messages to the replicas in `heard` have arrived.
fn answers(network: &mut Network<SingleLeader>, heard: ReplicaSet) -> bool {
    network.deliver_if(|_, to, _| heard.contains(ReplicaId(to)));
    !network.heard().is_empty()
}

#[test]
fn a_leader_can_serve_exactly_if_it_answers_updates_and_reads() {
    let mut served = [0; 2];
    for (replicas, arbiters) in [(1, &[][..]), (2, &[]), (3, &[]), (3, &[2]), (5, &[3])] {
        for (ack, read_rule) in RULES.into_iter().flat_map(|ack| READS.map(|read| (ack, read))) {
            let arbiters = ReplicaSet::of(arbiters);
            let usual = SingleLeader::majority(replicas);
            let policy = SingleLeader { ack, read: read_rule, arbiters, ..usual };
            let followers = (0..1_u8 << (replicas - 1)).map(|bits| {
                let all = (1..replicas).filter(|id| bits >> (id - 1) & 1 == 1);
                all.fold(ReplicaSet::of(&[0]), |some, id| some.with(ReplicaId(id)))
            });
            for heard in followers.filter(|_| policy.validate().is_ok()) {
                let mut network = Network::start(policy);
                let is_said = policy.can_serve(network.replicas[0].replica(), heard);
                network.at(0, |leader| leader.write(1));
                let acknowledges = answers(&mut network, heard);
                network.ask(0, 2, 1, read());
                let is_served = acknowledges && answers(&mut network, heard);
                assert_eq!(is_said, is_served, "{policy:?} with {heard:?}");
                served[usize::from(is_served)] += 1;
            }
        }
    }
    assert!(served.iter().all(|count| *count > 100), "{served:?}");
}

const TWO: SingleLeader = SingleLeader { read: ReadRule::LeaderLocal, ..SingleLeader::majority(2) };

const ALONE: ReplicaSet = ReplicaSet::first(1);

#[test]
fn a_leader_that_stops_waiting_can_serve_alone() {
    let policy = SingleLeader { ack: AckRule::All, ack_timeout: AckTimeout::Degrade, ..TWO };
    assert!(policy.can_serve(Bench::start(policy, 0).replica(), ALONE));
}

#[test]
fn a_leader_cannot_serve_with_too_few_in_sync() {
    let ack = AckRule::InSync { at_least: 2 };
    let policy = SingleLeader { ack, eviction: Eviction::Local, ..TWO };
    let mut bench = Bench::start(policy, 0);
    bench.fire(Timer::Evict(ReplicaId(1)));
    assert!(!policy.can_serve(bench.replica(), ALONE));
}
