//! Tests when `FLUSHDB` is one entry of the log, and when it has to delete in batches.

use std::time::Duration;

use holdfast_models::multi_leader::certification::Certification;
use holdfast_models::single_leader::SingleLeader;
use holdfast_models::vocabulary::Reserved;
use holdfast_node::hosted::Contents;
use holdfast_node::redis::resp::Response;
use holdfast_node::wire::VERSION;

use super::cluster::Simulation;
use super::commands::words;
use super::cost::calm;
use super::subject::{Subject, deployed};

fn cluster<P: Subject>(policies: &[(&'static str, &'static str)]) -> Simulation<P> {
    let mut world = Simulation::new(&calm(0, deployed::<P>(3, policies), Duration::ZERO));
    world.settle(Duration::from_secs(3));
    world
}

/// Restarts a node with this wire `version`.
fn restart<P: Subject>(world: &mut Simulation<P>, site: usize, version: u8) {
    world.keep_down(site);
    world.sites[site].version = version;
    world.bring_up(site);
    world.settle(Duration::from_secs(5));
}

/// Fills two databases, and flushes one of them at `site`. Returns the number of log entries that
/// the flush takes.
fn flush<P: Subject>(world: &mut Simulation<P>, site: usize, [flushed, spared]: [u8; 2]) -> u64 {
    let position = |world: &Simulation<P>| match world.sites[0].replica().map(P::contents) {
        Some(Contents::Log(store)) => store.applied.position.0,
        _ => panic!("replica 0 runs, and has data"),
    };
    let ask = |world: &mut Simulation<P>, site, database, command: &str| {
        let responses = world.ask(site, &[words(&format!("select {database}")), words(command)]);
        world.settle(Duration::from_millis(200));
        responses.expect("the node runs").remove(1)
    };
    // More keys than one batch takes.
    let fill = (0..40).fold("mset a 1 b 2".to_owned(), |all, key| format!("{all} {key:04000} 1"));
    for database in [flushed, spared] {
        assert_eq!(ask(world, 0, database, &fill), Response::OK);
    }
    let before = position(world);
    assert_eq!(ask(world, site, flushed, "flushdb"), Response::OK);
    let entries = position(world) - before;
    assert_eq!(
        [flushed, spared].map(|it| ask(world, 0, it, "exists a b")),
        [0, 2].map(Response::Integer)
    );
    entries
}

fn is_atomic_unless_a_member_is_older<P: Subject>() {
    let world = &mut cluster::<P>(&[]);
    restart(world, 2, VERSION - 1);
    assert_eq!(flush(world, 1, [0, 1]), 3, "a barrier and two batches");
    world.keep_down(2);
    restart(world, 1, VERSION);
    assert_eq!(flush(world, 1, [0, 1]), 3, "the older member is down");
    restart(world, 2, VERSION);
    world.keep_down(2);
    restart(world, 1, VERSION);
    assert_eq!(flush(world, 1, [0, 1]), 1, "the node remembers that the member was upgraded");
    assert_eq!(flush(world, 1, [15, 0]), 1);
    // The member was downgraded while it was down, so its folder has no flush yet.
    restart(world, 0, VERSION);
    let has_caught_up = |world: &Simulation<P>| matches!(world.sites[2].replica().map(P::contents), Some(Contents::Log(store)) if store.read(&Reserved::InDatabase(15, b"last").key()).is_some());
    world.ask(0, &[words("select 15"), words("set last 1")]);
    restart(world, 2, VERSION - 1);
    assert!(!has_caught_up(world), "it would misread the log");
    restart(world, 2, VERSION);
    assert!(has_caught_up(world));
}

#[test]
fn a_flush_is_one_entry_unless_a_member_runs_an_earlier_release() {
    is_atomic_unless_a_member_is_older::<SingleLeader>();
    is_atomic_unless_a_member_is_older::<Certification>();
}

#[test]
fn a_witness_serves_a_flush() {
    assert_eq!(flush(&mut cluster::<SingleLeader>(&[("witnesses", "2")]), 2, [0, 1]), 1);
}
