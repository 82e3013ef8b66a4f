//! Tests that the promises of the protocols that nodes run are complete, and agree with the table.

use holdfast_cluster::{Conditions, Verdict};
use holdfast_family::family::Protocols;
use holdfast_models::leaderless::Leaderless;
use holdfast_models::multi_leader::certification::Certification;
use holdfast_models::multi_leader::convergent::Convergent;
use holdfast_models::multi_leader::home_region::HomeRegion;
use holdfast_models::multi_leader::locking::Locking;
use holdfast_models::single_leader::SingleLeader;

macro_rules! of_all {
    ($find:ident) => {
        [
            $find::<SingleLeader>(),
            $find::<Leaderless>(),
            $find::<Convergent>(),
            $find::<HomeRegion>(),
            $find::<Locking>(),
            $find::<Certification>(),
        ]
        .concat()
    };
}

#[test]
fn every_property_says_where_it_is_promised() {
    fn silent<P: Protocols>() -> Vec<String> {
        let listed = || P::promises().iter().flat_map(|promise| promise.properties);
        let silent = P::properties().into_iter().filter(|it| listed().all(|of| of.name != it.name));
        silent.map(|property| format!("{}: {}", P::NAME, property.name)).collect()
    }
    assert_eq!(of_all!(silent), Vec::<String>::new());
}

#[test]
fn no_scenario_violates_what_its_settings_promise() {
    fn broken<P: Protocols>() -> Vec<String> {
        let mut broken = Vec::new();
        for scenario in P::sections().iter().flat_map(|section| section.scenarios) {
            let conditions = Conditions::of(scenario.environment, scenario.clients);
            let made =
                P::promises().iter().filter(|it| it.is_made(&scenario.protocol, &conditions));
            for promised in made.flat_map(|promise| promise.properties) {
                let mut claims =
                    scenario.verdicts.iter().filter(|(it, _)| it.name == promised.name);
                if claims.any(|(_, verdict)| matches!(verdict, Verdict::Violated { .. })) {
                    broken.push(format!("{}: {}", scenario.name, promised.name));
                }
            }
        }
        broken
    }
    assert_eq!(of_all!(broken), Vec::<String>::new());
}
