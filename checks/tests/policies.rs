//! Tests that every value of every policy occurs in a scenario.

use holdfast_check::catalog::{AnyProtocol, protocols};
use holdfast_cluster::definition::WITHOUT;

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

/// The values that no scenario of the protocol has.
fn unused(protocol: &AnyProtocol) -> Vec<String> {
    let table = protocol.settings.as_ref().expect("it has settings");
    let mut unused = Vec::new();
    for setting in table.settings.iter().filter(|it| !it.is_of_part && it.name != WITHOUT) {
        let found: Vec<_> = protocol.scenarios().map(|one| setting.text(&one.protocol)).collect();
        let listed =
            LISTED.iter().find(|(of, name, _)| (*of, *name) == (protocol.name, setting.name));
        let values = listed.map_or(&setting.names[..], |(_, _, values)| values);
        let is_found = |value: &&&str| {
            found
                .iter()
                .any(|text| text == *value || value.ends_with('=') && text.starts_with(**value))
        };
        let missing = values.iter().filter(|value| !is_found(value));
        unused.extend(missing.map(|value| format!("{} --{} {value}", protocol.name, setting.name)));
    }
    unused
}

#[test]
fn every_value_of_every_policy_occurs_in_a_scenario() {
    assert_eq!(
        Vec::from_iter(protocols().iter().flat_map(unused)),
        [""; 0],
        "no scenario has these"
    );
}

/// The settings of a scenario stand for its configuration in reports, and in questions about it.
#[test]
fn the_settings_of_a_scenario_can_be_read_again() {
    for protocol in protocols() {
        let table = protocol.settings.as_ref().expect("it has settings");
        for scenario in protocol.scenarios() {
            let told = table.differences(&scenario.protocol);
            let said: Vec<_> = told.iter().map(|(name, value)| (*name, value.as_str())).collect();
            let read = table.choose(said).expect(scenario.name);
            assert_eq!(table.differences(&read), told, "{}", scenario.name);
        }
    }
}
