//! Tests that the catalogue is complete and well formed: every safeguard, property, policy and
//! known fact has a scenario, and no scenario is vacuous.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_check::catalog::Setting;
use holdfast_check::catalog::{AnyProtocol, AnyScenario, entries, protocols};
use holdfast_check::literature;
use holdfast_check::verdict::{Kind, Statement};
use holdfast_models::cluster::Verdict;

use crate::support::files::assert_none;

/// The known facts that a protocol has to cover, or to leave out with a reason.
fn known_rows(protocol: &str) -> BTreeSet<String> {
    let rows = |letter: char, numbers: std::ops::RangeInclusive<u8>, except: &[u8]| {
        let numbers = numbers.filter(|number| !except.contains(number));
        BTreeSet::from_iter(numbers.map(|number| format!("{letter}{number:02}")))
    };
    match protocol {
        // A48 and D09 are unused.
        "single-leader" => &rows('A', 1..=68, &[48]) | &rows('D', 1..=10, &[4, 5, 9]),
        // C04, C07, C13, C21 and C26 are unused.
        "leaderless" => &rows('C', 1..=43, &[4, 7, 13, 21, 26]) | &rows('D', 1..=5, &[2]),
        // B06, B16, B36 and B49 are unused. The other rows below B18 belong to the next protocols.
        "multi-leader" => {
            let mut known = &rows('B', 18..=60, &[36, 49]) | &rows('D', 1..=7, &[2, 5]);
            known.insert("B24c".to_owned());
            known
        }
        "multi-leader-home-region" => &rows('B', 14..=17, &[16]) | &rows('D', 1..=4, &[2]),
        "multi-leader-locking" => &rows('B', 1..=4, &[]) | &rows('D', 1..=4, &[2]),
        "multi-leader-certification" => &rows('B', 5..=13, &[6]) | &rows('D', 1..=4, &[2]),
        "sharded" => BTreeSet::new(),
        unknown => panic!("which rows does the protocol {unknown} decide?"),
    }
}

/// Safeguards without a scenario that differs only in the safeguard. The table shows their purpose
/// in the smallest environment, and the result with them in a larger or other one. `safeguards.rs`
/// explores the exact counterparts.
const WITHOUT_TWIN: &[(&str, &str)] = &[
    ("single-leader", "one-vote-an-epoch"),
    ("single-leader", "epochs-compared-first"),
    ("single-leader", "duplicates-recognised"),
    ("single-leader", "one-change-at-a-time"),
    ("single-leader", "reads-after-own-commit"),
    ("single-leader", "lease-honoured"),
];

fn is_kebab_case(name: &str) -> bool {
    name.split('-').all(|word| {
        !word.is_empty() && word.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit())
    })
}

fn is_violated(verdict: Verdict) -> bool {
    matches!(verdict, Verdict::Violated { .. })
}

/// The claims of a scenario, without the search's own assumption about obsolete messages.
fn claims(entry: &AnyScenario) -> impl Iterator<Item = (Statement, Verdict)> {
    entry.claims.iter().copied().filter(|(statement, _)| statement.kind != Kind::Foundation)
}

/// Whether `entry` claims a verdict on the property `name` that satisfies `wanted`.
fn claim(entry: &AnyScenario, name: &str, wanted: fn(Verdict) -> bool) -> bool {
    claims(entry).any(|(statement, verdict)| statement.name == name && wanted(verdict))
}

#[test]
fn names_are_unique_and_in_kebab_case() {
    let protocols = protocols();
    let mut seen = BTreeSet::new();
    for entry in entries(&protocols) {
        assert!(is_kebab_case(entry.name), "{}", entry.name);
        assert!(seen.insert(entry.name), "two scenarios are called {}", entry.name);
    }
    for protocol in &protocols {
        for name in protocol.safeguards().iter().copied().chain([protocol.name]) {
            assert!(is_kebab_case(name), "{name}");
        }
    }
}

#[test]
fn a_property_has_the_same_statement_in_all_scenarios_of_a_protocol() {
    for protocol in protocols() {
        let mut known: BTreeMap<_, Statement> = BTreeMap::new();
        let listed = protocol.properties.iter().copied();
        let claimed = protocol.entries().flat_map(|entry| entry.claims.iter().map(|claim| claim.0));
        for statement in listed.chain(claimed) {
            assert!(is_kebab_case(statement.name), "{}", statement.name);
            assert!(statement.sentence.ends_with('.'), "{}", statement.sentence);
            // Convergence has a form for every fair schedule, and one for the fault-free period.
            let form =
                (statement.name == "replicas-converge").then_some(statement.kind.is_safety());
            assert_eq!(*known.entry((statement.name, form)).or_insert(statement), statement);
        }
    }
}

#[test]
fn every_scenario_has_a_question_of_its_own() {
    let protocols = protocols();
    let mut seen: BTreeMap<_, &str> = BTreeMap::new();
    for entry in entries(&protocols) {
        let words = entry.question.trim();
        assert!(words.ends_with('?') && words == entry.question, "{}: {words}", entry.name);
        // Questions are listed alone, so they must not refer to others.
        let begins = words.split(' ').next().unwrap_or_default();
        assert!(!["And", "Or", "But"].contains(&begins), "{}: {words}", entry.name);
        if let Some(other) = seen.insert((entry.section, words), entry.name) {
            panic!("{other} and {} ask the same: {words}", entry.name);
        }
    }
}

#[test]
fn claims_fit_the_kind_of_their_property_and_are_unique() {
    for entry in entries(&protocols()) {
        let mut seen = BTreeSet::new();
        assert!(claims(entry).count() > 0, "{} claims nothing", entry.name);
        for (statement, verdict) in &entry.claims {
            let name = format!("{}: {}", entry.name, statement.name);
            assert!(seen.insert(statement.name), "{name} is claimed twice");
            let is_witness = statement.kind == Kind::Witness;
            let is_about_a_witness = match verdict {
                Verdict::Reached | Verdict::Unreachable => true,
                Verdict::Holds | Verdict::Violated { .. } => false,
            };
            assert_eq!(is_witness, is_about_a_witness, "{name}");
        }
    }
}

#[test]
fn every_scenario_has_a_witness() {
    for entry in entries(&protocols()) {
        let any = |wanted: Verdict| claims(entry).any(|(_, verdict)| verdict == wanted);
        let is_vacuous =
            any(Verdict::Holds) && !any(Verdict::Reached) && !any(Verdict::Unreachable);
        assert!(!is_vacuous, "{} shows no witness", entry.name);
    }
}

#[test]
fn every_known_fact_has_a_scenario_or_is_left_out_with_a_reason() {
    for protocol in protocols() {
        let known = known_rows(protocol.name);
        let decided: BTreeSet<_> =
            protocol.entries().flat_map(|entry| entry.rows).map(|row| (*row).to_owned()).collect();
        let left_out: BTreeSet<_> =
            protocol.omissions.facts.iter().map(|(row, _)| (*row).to_owned()).collect();
        let mut problems = Vec::new();
        for row in &known - &(&decided | &left_out) {
            problems.push(format!("{}: no scenario decides {row}", protocol.name));
        }
        for row in &decided & &left_out {
            problems.push(format!("{}: {row} is decided, and left out", protocol.name));
        }
        for row in &(&decided | &left_out) - &known {
            problems.push(format!("{}: {row} is no known row", protocol.name));
        }
        assert_eq!(
            left_out.len(),
            protocol.omissions.facts.len(),
            "{} leaves one out twice",
            protocol.name
        );
        for (row, why) in protocol.omissions.facts {
            assert!(why.ends_with('.'), "why is {row} left out? {why}");
        }
        assert_none(&problems);
    }
}

#[test]
fn no_scenario_names_a_row_twice() {
    for entry in entries(&protocols()) {
        let rows: BTreeSet<_> = entry.rows.iter().collect();
        assert_eq!(rows.len(), entry.rows.len(), "{}", entry.name);
    }
}

#[test]
fn every_safeguard_has_a_scenario_that_fails_without_it() {
    for protocol in protocols() {
        for safeguard in protocol.safeguards() {
            let fails = |entry: &AnyScenario| {
                entry.without() == [*safeguard]
                    && claims(entry).any(|(_, verdict)| is_violated(verdict))
            };
            assert!(protocol.entries().any(fails), "{}: {safeguard}", protocol.name);
        }
    }
}

#[test]
fn safeguards_have_twin_scenarios_that_differ_only_in_the_safeguard() {
    let mut problems = Vec::new();
    for protocol in protocols() {
        for safeguard in protocol.safeguards() {
            let has_twin = has_twin(&protocol, safeguard);
            let excused = WITHOUT_TWIN.contains(&(protocol.name, *safeguard));
            if has_twin && excused {
                problems.push(format!("{safeguard} has a twin, and is listed as having none"));
            }
            if !has_twin && !excused {
                problems.push(format!("{}: {safeguard} has no twin", protocol.name));
            }
        }
    }
    assert_none(&problems);
}

/// Whether some property is violated without `safeguard`, and holds in a scenario that only differs
/// by having it.
fn has_twin(protocol: &AnyProtocol, safeguard: &str) -> bool {
    let without = protocol.entries().filter(|entry| entry.without() == [safeguard]);
    without.into_iter().any(|without| {
        let violated = claims(without).filter(|(_, verdict)| is_violated(*verdict));
        let violated: Vec<_> = violated.map(|(statement, _)| statement.name).collect();
        let is_twin = |with: &&AnyScenario| {
            with.without().is_empty()
                && with.environment == without.environment
                && with.clients == without.clients
                && with.settings() == others(without.settings())
        };
        protocol.entries().filter(is_twin).any(|with| {
            violated.iter().any(|name| claim(with, name, |verdict| verdict == Verdict::Holds))
        })
    })
}

/// All settings except the safeguards that are off.
fn others(settings: &[Setting]) -> Vec<Setting> {
    settings.iter().filter(|setting| setting.flag != "without").cloned().collect()
}

#[test]
fn every_property_is_claimed_somewhere() {
    for protocol in protocols() {
        let unclaimed = protocol.properties.iter().filter(|property| {
            !protocol.entries().any(|entry| claim(entry, property.name, |_| true))
        });
        let problems: Vec<_> = unclaimed.map(|property| property.name.to_owned()).collect();
        assert_none(&problems);
    }
}

#[test]
fn every_property_is_violated_by_a_scenario_or_excused() {
    let mut problems = Vec::new();
    for protocol in protocols() {
        for property in &protocol.properties {
            let is_violated =
                protocol.entries().any(|entry| claim(entry, property.name, is_violated));
            let excused =
                protocol.omissions.never_violated.iter().any(|(name, _)| *name == property.name);
            if !is_violated && !excused {
                problems.push(format!("{}: nothing violates {}", protocol.name, property.name));
            }
            if is_violated && excused {
                problems
                    .push(format!("{}: {} is violated after all", protocol.name, property.name));
            }
        }
        for (name, why) in protocol.omissions.never_violated {
            assert!(protocol.properties.iter().any(|property| property.name == *name), "{name}");
            assert!(why.ends_with('.'), "why is {name} never violated? {why}");
        }
    }
    assert_none(&problems);
}

#[test]
fn the_literature_is_about_known_facts() {
    let known: BTreeSet<_> =
        protocols().iter().flat_map(|protocol| known_rows(protocol.name)).collect();
    for fact in literature::facts() {
        assert!(known.contains(fact), "{fact} is cited, and no protocol decides it");
    }
    let raft = literature::sources(&["A37"]).collect::<Vec<_>>();
    assert!(matches!(raft[..], [source] if source.contains("Raft")), "{raft:?}");
}
