//! Tests that `FLUSHDB` is one entry of the log.

use std::time::Duration;

use holdfast_models::multi_leader::certification::Certification;
use holdfast_models::single_leader::SingleLeader;
use holdfast_node::hosted::Contents;
use holdfast_node::redis::Response;

use super::cluster::Simulation;
use super::commands::words;
use super::cost::fault_free;
use super::subject::{Subject, deployed};

fn cluster<P: Subject>(policies: &[(&'static str, &'static str)]) -> Simulation<P> {
    let mut simulation =
        Simulation::new(&fault_free(0, deployed::<P>(3, policies), Duration::ZERO));
    simulation.settle(Duration::from_secs(3));
    simulation
}

/// Fills two databases, and flushes one of them at `site`. Returns the number of log entries that
/// the flush takes.
fn flush<P: Subject>(
    simulation: &mut Simulation<P>,
    site: usize,
    [flushed, spared]: [u8; 2],
) -> u64 {
    let position = |simulation: &Simulation<P>| match simulation.sites[0].replica().map(P::contents)
    {
        Some(Contents::Log(store)) => store.applied.position.0,
        _ => panic!("replica 0 runs, and has data"),
    };
    let ask = |simulation: &mut Simulation<P>, site, database, command: &str| {
        let responses =
            simulation.ask(site, &[words(&format!("select {database}")), words(command)]);
        simulation.settle(Duration::from_millis(200));
        responses.expect("the node runs").remove(1)
    };
    let fill = (0..40).fold("mset a 1 b 2".to_owned(), |all, key| format!("{all} {key:04000} 1"));
    for database in [flushed, spared] {
        assert_eq!(ask(simulation, 0, database, &fill), Response::OK);
    }
    let before = position(simulation);
    assert_eq!(ask(simulation, site, flushed, "flushdb"), Response::OK);
    let entries = position(simulation) - before;
    assert_eq!(
        [flushed, spared].map(|it| ask(simulation, 0, it, "exists a b")),
        [0, 2].map(Response::Integer)
    );
    entries
}

fn is_atomic_without_a_member<P: Subject>() {
    let simulation = &mut cluster::<P>(&[]);
    simulation.keep_down(2);
    simulation.settle(Duration::from_secs(5));
    assert_eq!(flush(simulation, 1, [0, 1]), 1);
    assert_eq!(flush(simulation, 1, [15, 0]), 1);
}

#[test]
fn a_flush_is_one_entry_while_a_member_is_down() {
    is_atomic_without_a_member::<SingleLeader>();
    is_atomic_without_a_member::<Certification>();
}

#[test]
fn a_witness_serves_a_flush() {
    assert_eq!(flush(&mut cluster::<SingleLeader>(&[("witnesses", "2")]), 2, [0, 1]), 1);
}
