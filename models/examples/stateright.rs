//! Checks a protocol with nothing but Stateright.
//!
//! ```console
//! $ cargo run --example stateright                                    # Raft keeps its promises
//! $ cargo run --example stateright -- asynchronous-failover           # panics with the shortest counterexample
//! $ cargo run --example stateright -- asynchronous-failover explore   # Stateright's Explorer
//! ```
//!
//! Stateright finds a liveness violation if the run gets stuck, but not if it loops forever. See
//! [`Cluster`].

use holdfast_models::cluster::Cluster;
use holdfast_models::single_leader::scenarios::SECTIONS;
use stateright::{Checker, Expectation, Model};

fn main() -> Result<(), String> {
    let mut words = std::env::args().skip(1);
    let name = words.next().unwrap_or_else(|| "majority-elects".to_owned());
    let mut scenarios = SECTIONS.iter().flat_map(|section| section.scenarios);
    let scenario = scenarios.find(|it| it.name == name);
    let scenario = scenario.ok_or(format!("the single leader has no scenario called {name}"))?;

    if words.next().is_some_and(|word| word == "explore") {
        println!("http://127.0.0.1:3000: its verdicts count only after \"Run to completion\"");
        Cluster::new(scenario).checker().serve("127.0.0.1:3000");
    } else {
        let cluster = Cluster::new(scenario);
        let checker = cluster.clone().checker().spawn_bfs().join();
        for property in cluster.properties() {
            if property.expectation == Expectation::Always
                && checker.discovery(property.name).is_some()
            {
                // Stateright overwrites a counterexample with every later one. So the shortest is
                // the one that appears first as the depth limit rises.
                for depth in 1.. {
                    let shallow = cluster.clone().checker().target_max_depth(depth);
                    shallow.spawn_bfs().join().assert_no_discovery(property.name);
                }
            }
        }
        checker.assert_properties();
        println!("{name}: all properties hold in {} states", checker.unique_state_count());
    }
    Ok(())
}
