//! Tests that every value of every policy occurs in a scenario.

use holdfast_family::family::Protocols;
use holdfast_models::leaderless::Leaderless;
use holdfast_models::multi_leader::certification::Certification;
use holdfast_models::multi_leader::convergent::Convergent;
use holdfast_models::multi_leader::home_region::HomeRegion;
use holdfast_models::multi_leader::locking::Locking;
use holdfast_models::settings::Configured;
use holdfast_models::sharded::Sharded;
use holdfast_models::single_leader::SingleLeader;

/// The beginnings of values where some contain numbers, and the rules for registers: ties are
/// broken by arrival for one clock only.
const LISTED: &[(&str, &str, &[&str])] = &[
    ("single-leader", "ack", &["async", "k=", "all", "in-sync=", "majority"]),
    ("single-leader", "read", &["leader", "lease=", "read-index", "follower", "token"]),
    (
        "leaderless",
        "versions",
        &[
            "single-writer",
            "query",
            "wall-clock",
            "commit-wait=0",
            "commit-wait=1",
            "hybrid-clock",
            "hybrid-clock-with-token",
            "siblings",
        ],
    ),
    (
        "multi-leader",
        "register",
        &[
            "last-arrived",
            "wall-clock",
            "wall-clock-ties-by-arrival",
            "lamport-clock",
            "hybrid-clock",
            "highest-replica",
            "keep-winner",
            "keep-all",
        ],
    ),
    ("multi-leader-locking", "lock-life", &["none", "1"]),
];

/// The values that no scenario of the family has.
fn unused<P: Protocols + Configured>() -> Vec<String> {
    let scenarios = P::sections().iter().flat_map(|section| section.scenarios);
    let configurations: Vec<_> = scenarios.map(|scenario| &scenario.protocol).collect();
    let mut unused = Vec::new();
    for setting in <P as Configured>::table().settings.iter().filter(|setting| !setting.is_of_part)
    {
        let found: Vec<_> = configurations.iter().map(|one| setting.text(one)).collect();
        let listed =
            LISTED.iter().find(|(family, name, _)| (*family, *name) == (P::NAME, setting.name));
        let values = listed.map_or(&setting.names[..], |(_, _, values)| values);
        let is_found = |value: &&&str| {
            found
                .iter()
                .any(|text| text == *value || value.ends_with('=') && text.starts_with(**value))
        };
        let missing = values.iter().filter(|value| !is_found(value));
        unused.extend(missing.map(|value| format!("{} --{} {value}", P::NAME, setting.name)));
    }
    unused
}

#[test]
fn every_value_of_every_policy_occurs_in_a_scenario() {
    let unused = [
        unused::<SingleLeader>(),
        unused::<Leaderless>(),
        unused::<Convergent>(),
        unused::<HomeRegion>(),
        unused::<Locking>(),
        unused::<Certification>(),
        unused::<Sharded>(),
    ];
    assert_eq!(unused.concat(), [""; 0], "no scenario has these");
}

/// The settings of a scenario stand for its configuration in reports, and in questions about it.
#[test]
fn the_settings_of_a_scenario_can_be_read_again() {
    fn check<P: Protocols>() {
        let table = <P as Protocols>::table().expect("it has settings");
        let scenarios = P::sections().iter().flat_map(|section| section.scenarios);
        for scenario in scenarios {
            let told = table.differences(&scenario.protocol);
            let said: Vec<_> = told.iter().map(|(name, value)| (*name, value.as_str())).collect();
            let read = table.choose(said).expect(scenario.name);
            assert_eq!(table.differences(&read), told, "{}", scenario.name);
        }
    }
    check::<SingleLeader>();
    check::<Leaderless>();
    check::<Convergent>();
    check::<HomeRegion>();
    check::<Locking>();
    check::<Certification>();
    check::<Sharded>();
}
