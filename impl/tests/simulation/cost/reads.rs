//! Pipelined reads of one connection: their round trips, and their order.

use std::time::Duration;

use holdfast_models::leaderless::Leaderless;
use holdfast_models::multi_leader::certification::Certification;
use holdfast_models::multi_leader::convergent::Convergent;
use holdfast_models::multi_leader::home_region::HomeRegion;
use holdfast_models::multi_leader::locking::Locking;
use holdfast_models::settings::{Deployed, Design};
use holdfast_models::single_leader::SingleLeader;
use holdfast_node::redis::Response;

use super::fault_free;
use crate::simulation::cluster::Simulation;
use crate::simulation::commands::words;
use crate::simulation::link::Capacity;
use crate::simulation::plan::Plan;
use crate::simulation::policies::of_design;
use crate::simulation::subject::{Subject, deployed};

/// Long enough that the processing of 500 reads counts for little.
const ROUND_TRIP: Duration = Duration::from_millis(40);

fn plan<P: Subject>(design: &Design<P>) -> Plan<P> {
    let lines = of_design(design);
    let lines = Vec::from_iter(lines.iter().map(|(name, value)| (*name, value.as_str())));
    fault_free(0, deployed::<P>(design.settings.replicas(), &lines), Duration::ZERO)
}

fn assert_few_round_trips<P: Subject>() {
    for design in P::DESIGNS {
        let mut plan = plan(design);
        plan.distances.fill((ROUND_TRIP / 4, ROUND_TRIP / 4));
        let mut simulation = Simulation::new(&plan);
        simulation.settle(Duration::from_secs(3));
        let pairs = Vec::from_iter((0..500).map(|key| format!("k{key} {key}"))).join(" ");
        assert_eq!(simulation.ask(0, &[words(&format!("mset {pairs}"))]), Some(vec![Response::OK]));
        simulation.settle(Duration::from_secs(1));
        let reads = Vec::from_iter((0..500).map(|key| words(&format!("get k{key}"))));
        for site in 0..2 {
            let (began, responses) = (simulation.now, simulation.ask(site, &reads));
            let expected = (0..500).map(|key| Response::bulk(key.to_string()));
            assert!(responses == Some(expected.collect()), "{}", design.name);
            let took = simulation.now - began;
            assert!(took <= 10 * ROUND_TRIP, "{} at {site}: {took:?}", design.name);
        }
    }
}

#[test]
fn five_hundred_reads_take_at_most_ten_round_trips_in_every_design() {
    assert_few_round_trips::<SingleLeader>();
    assert_few_round_trips::<Locking>();
    assert_few_round_trips::<Certification>();
    assert_few_round_trips::<HomeRegion>();
    assert_few_round_trips::<Convergent>();
    assert_few_round_trips::<Leaderless>();
}

/// A writer sets the keys 0 to 3 to each number in turn. So a reader that takes them backwards
/// never finds a lower number than in the key before. Lost datagrams let reads overtake each other.
#[test]
fn leaderless_reads_never_go_back_while_their_keys_change() {
    let rounds = |_, request: usize| {
        let step = |step: usize| words(&format!("set k{} {}", step % 4, request * 50 + step / 4));
        (0..200).map(step).collect()
    };
    let reads = [3, 2, 1, 0].map(|key| words(&format!("get k{key}")));
    for design in Leaderless::DESIGNS.iter().filter(|it| it.settings.read_quorum > 1) {
        let mut simulation = Simulation::new(&Plan { lost: 150, ..plan(design) });
        simulation.settle(Duration::from_secs(3));
        let (mut writer, mut seen) = (simulation.callers(1, 1, rounds), Vec::new());
        for _ in 0..300 {
            simulation.keep_calling(&mut writer, Duration::from_millis(3));
            let number = |response| match response {
                Response::Bulk(text) => String::from_utf8_lossy(&text).parse::<usize>().ok(),
                _ => None,
            };
            let responses = simulation.ask(0, &reads).expect("no node is down");
            let numbers = Vec::from_iter(responses.into_iter().filter_map(number));
            assert!(numbers.is_sorted(), "{}: {numbers:?}", design.name);
            seen.extend(numbers.first().copied());
        }
        seen.dedup();
        assert!(seen.len() > 50, "{}: the keys have hardly changed: {seen:?}", design.name);
    }
}

/// The link takes longer than a deadline for all values together, but not for one.
#[test]
fn leaderless_reads_of_long_values_do_not_time_out_behind_each_other() {
    let mut simulation = Simulation::new(&plan(&Leaderless::DESIGNS[0]));
    simulation.settle(Duration::from_secs(3));
    let value = "v".repeat(100_000);
    for key in 0..100 {
        let write = words(&format!("set k{key} {value}"));
        assert_eq!(simulation.ask(0, &[write]), Some(vec![Response::OK]));
    }
    simulation.settle(Duration::from_secs(1));
    let queue = Duration::from_millis(100);
    simulation.sites[0].link.capacity = Some(Capacity { bytes_a_second: 5_000_000, queue });
    let reads = Vec::from_iter((0..100).map(|key| words(&format!("get k{key}"))));
    let responses = simulation.ask(0, &reads).expect("they are answered");
    assert_eq!(responses.iter().filter(|it| **it == Response::bulk(&*value)).count(), 100);
}
