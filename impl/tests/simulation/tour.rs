//! Sends every Redis command to each protocol, to find the shapes of input that random clients do
//! not give.

use std::time::Duration;

use holdfast_models::leaderless::Leaderless;
use holdfast_models::multi_leader::certification::Certification;
use holdfast_models::multi_leader::convergent::Convergent;
use holdfast_models::multi_leader::home_region::HomeRegion;
use holdfast_models::multi_leader::locking::Locking;
use holdfast_models::single_leader::SingleLeader;
use holdfast_node::random::Random;
use holdfast_node::redis::COMMANDS;

use super::cluster::Simulation;
use super::commands::{Keys, request, words};
use super::cost::fault_free;
use super::shapes::{forget, unlisted};
use super::subject::{Subject, deployed};

/// Random clients use neither empty keys and values nor other databases, so this sends each command
/// with them.
fn tour<P: Subject>() -> Option<String> {
    forget();
    let mut simulation = Simulation::new(&fault_free(0, deployed::<P>(3, &[]), Duration::ZERO));
    simulation.settle(Duration::from_secs(3));
    let (random, long) = (&mut Random::new(1), "~".repeat(300));
    for (site, setup, key, value) in
        [(0, "ping", "", ""), (1, "select 1", "k", "1"), (2, "quorum 2 2", &*long, &*long)]
    {
        let mut keys = Keys::new(site as u64);
        keys.names.fill(key.to_owned());
        for command in COMMANDS.iter().filter(|it| it.name != "quit") {
            let requests = (0..3).flat_map(|_| request(command, &keys, (value, "none"), random));
            simulation.ask(
                site,
                &Vec::from_iter(
                    [words(setup), vec!["del".to_owned(), key.into()]].into_iter().chain(requests),
                ),
            );
        }
    }
    simulation.violation.take().or_else(|| unlisted(&deployed::<P>(3, &[])))
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn every_command_gives_only_listed_shapes() {
    let tours = [
        tour::<SingleLeader>,
        tour::<Certification>,
        tour::<Convergent>,
        tour::<HomeRegion>,
        tour::<Locking>,
        tour::<Leaderless>,
    ];
    let found = Vec::from_iter(tours.into_iter().filter_map(|tour| tour()));
    assert!(found.is_empty(), "{}", found.join("\n"));
}
