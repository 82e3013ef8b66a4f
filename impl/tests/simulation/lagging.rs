//! Tests that an update takes effect at a replica that has not yet applied its key.

use std::time::Duration;

use holdfast_models::multi_leader::certification::Certification;
use holdfast_models::single_leader::SingleLeader;
use holdfast_node::redis::Response;

use super::cluster::Simulation;
use super::commands::words;
use super::cost::fault_free;
use super::subject::{Subject, deployed};

/// The replica that [`fault_free`] places far from the others.
const FAR: usize = 2;

fn updates_take_effect<P: Subject>(policies: &[(&str, &str)]) {
    let plan = fault_free(0, deployed::<P>(3, policies), Duration::from_millis(50));
    let mut simulation = Simulation::new(&plan);
    simulation.settle(Duration::from_secs(3));
    let one = || Response::Integer(1);
    let cases: [(_, &[_], _); 6] = [
        ("set a 1", &["del a"], one()),
        ("set b 1", &["set b 2 xx"], Response::OK),
        ("hset c f 1", &["hdel c f"], one()),
        ("zadd d 1 m", &["zrem d m"], one()),
        ("set e 1", &["multi", "del e", "exec"], Response::Array(vec![one()])),
        ("set f 1", &["eval return(redis.call('del',KEYS[1])) 1 f"], one()),
    ];
    for (write, commands, expected) in cases {
        simulation.ask(0, &[words(write)]).expect("the leader runs");
        let responses = simulation.ask(FAR, &Vec::from_iter(commands.iter().map(|it| words(it))));
        assert_eq!(responses.expect("the replica runs").pop(), Some(expected), "{commands:?}");
    }
}

#[test]
fn an_update_at_a_lagging_replica_finds_a_key_that_another_client_has_written() {
    updates_take_effect::<Certification>(&[]);
    updates_take_effect::<SingleLeader>(&[("read", "follower")]);
}
