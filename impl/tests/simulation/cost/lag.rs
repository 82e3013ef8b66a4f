//! Writers that are faster than the links, in each design that acknowledges an update before it
//! replicates it.

use std::time::Duration;

use holdfast_models::multi_leader::convergent::Convergent;
use holdfast_models::multi_leader::home_region::HomeRegion;
use holdfast_models::single_leader::SingleLeader;
use holdfast_models::vocabulary::ReplicaSet;

use super::fault_free;
use crate::simulation::budgets::{Outcome, demand};
use crate::simulation::cluster::Simulation;
use crate::simulation::commands::words;
use crate::simulation::link::Capacity;
use crate::simulation::site::differing;
use crate::simulation::subject::{Subject, deployed};

/// Clients ask for twice as much.
const LINK: Capacity = Capacity { bytes_a_second: 1_000_000, queue: Duration::from_millis(100) };
const LOAD: Duration = Duration::from_secs(12);
const AGREED_WITHIN: Duration = Duration::from_secs(2);

fn keeps_up<P: Subject>(policy: P) -> Outcome {
    let mut simulation = Simulation::new(&fault_free(0, policy, Duration::ZERO));
    simulation.settle(Duration::from_secs(3));
    simulation.sites[2].link.capacity = Some(LINK);
    let pipeline = |client, request: usize| {
        let write = |key| words(&format!("set k{client}.{key} {request:0400}"));
        (0..10).map(write).collect()
    };
    let mut callers = simulation.callers(0, 4, pipeline);
    simulation.keep_calling(&mut callers, LOAD);
    demand(simulation.stop_calling(&mut callers, AGREED_WITHIN), || "no answer".to_owned())?;
    let (served, failure) = (
        callers.iter().map(|it| it.served_at.len() as u64 * 4_000).sum::<u64>(),
        callers.iter().find_map(|it| it.failures.first()),
    );
    demand(failure.is_none(), || format!("writers get {failure:?}"))?;
    demand(4 * served > LINK.bytes_a_second * LOAD.as_secs(), || {
        format!("only {served} bytes were written")
    })?;
    simulation.settle(AGREED_WITHIN);
    simulation
        .violation
        .take()
        .or_else(|| differing(&simulation.sites, ReplicaSet::first(3)))
        .map_or(Ok(()), Err)
}

#[test]
fn writers_slow_down_to_the_pace_of_a_live_replica() {
    assert_eq!(keeps_up(deployed::<Convergent>(3, &[])), Ok(()));
    assert_eq!(keeps_up(deployed::<HomeRegion>(3, &[])), Ok(()));
    let asynchronous = [("ack", "async"), ("election", "anyone")];
    assert_eq!(keeps_up(deployed::<SingleLeader>(3, &asynchronous)), Ok(()));
}
