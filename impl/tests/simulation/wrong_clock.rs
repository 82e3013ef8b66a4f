//! Tests that a replica's incarnation rises with each recovery, even if its clock was set back.

use std::time::Duration;

use holdfast_models::leaderless::Leaderless;
use holdfast_models::single_leader::{Participant, SingleLeader};
use holdfast_models::vocabulary::ReplicaId;

use super::cluster::Simulation;
use super::cost::fault_free;
use super::fault::Fault;
use super::subject::{Subject, deployed};

/// Replica 2 loses its disk or returns to its first copy, each time with an earlier clock.
fn assert_rising<P: Subject>(policy: P, incarnation: fn(&P::Replica) -> u64) {
    let mut simulation = Simulation::new(&fault_free(0, policy, Duration::ZERO));
    let (mut copy, mut before) = (Some(simulation.copy(2)), 0);
    for hours in [4, 3, 2, 1] {
        simulation.sites[2].ahead = Duration::from_hours(hours);
        if let Some(copy) = copy.take_if(|_| hours == 2) {
            simulation.lose_disk(2, copy);
            simulation.bring_up(2);
        } else {
            simulation.fail(Fault::DiskLoss { replica: ReplicaId(2) });
        }
        simulation.settle(Duration::from_secs(10));
        assert_eq!(simulation.violation, None);
        assert!(simulation.sites[2].is_ready(), "{hours} h ahead: the recovery does not end");
        let now = incarnation(simulation.sites[2].replica().expect("it runs"));
        // A leader's reminder adds 1, but only if that leader has heard from the lost disk.
        assert!(now > before + 1_000, "{hours} h ahead: incarnation {now} follows {before}");
        before = now;
    }
}

#[test]
fn a_follower_never_reuses_an_incarnation() {
    for policies in [&[][..], &[("election", "anyone")]] {
        assert_rising(deployed::<SingleLeader>(3, policies), |it| {
            let Participant::Replica(replica) = it else { panic!("it stores data") };
            replica.durable.incarnation
        });
    }
}

#[test]
fn a_leaderless_replica_never_reuses_an_incarnation() {
    assert_rising(deployed::<Leaderless>(3, &[]), |it| it.durable.incarnation);
}
