//! Tests that every safeguard is necessary: with it, the violations of scenarios without it
//! disappear.

use std::fmt::Write as _;
use std::time::Duration;

use holdfast_check::catalog::{AnyProtocol, AnyScenario, protocols};
use holdfast_check::explore::{Resources, Storage};
use holdfast_check::report::steps;
use holdfast_check::schedule::{Allowance, Schedule, run};
use holdfast_check::verdict::{Judgement, Status};
use holdfast_cluster::definition::WITHOUT;
use holdfast_cluster::{Scenario, Tier, Verdict};

use crate::support::sample::some;

const LIMITS: Resources = Resources {
    threads: 2,
    memory: 6 << 30,
    whole: false,
    fail_fast: false,
    storage: Storage::PLAIN,
};
const TIME: Duration = Duration::from_mins(10);

/// The violations that remain, as text.
fn told(entry: &AnyScenario, judgement: &Judgement) -> String {
    let (name, safeguards) = (entry.name, entry.without().join(" "));
    let mut text = format!("{name} with {safeguards}: {:?}\n", judgement.exploration.end);
    for judged in judgement.judged.iter().filter(|judged| !judged.is_fine()) {
        let path = judged.trace.as_ref().map(steps).unwrap_or_default();
        writeln!(text, "{}: {}\n{path}", judged.statement.name, judged.finding)
            .expect("writing to a string cannot fail");
    }
    text
}

/// The quick scenarios in which exactly one safeguard is off.
fn quick(protocol: &AnyProtocol) -> impl Iterator<Item = &AnyScenario> {
    protocol.entries().filter(|entry| entry.tier == Tier::Quick && entry.without().len() == 1)
}

/// The same scenario with all safeguards. It claims that what `entry` violates holds.
fn safeguarded(entry: &AnyScenario) -> AnyScenario {
    let table = entry.definition.settings.as_ref().expect("it has settings");
    let mut told = table.differences(&entry.cluster.protocol);
    told.retain(|(name, _)| *name != WITHOUT);
    let protocol = table.choose(told.iter().map(|(name, value)| (*name, value.as_str())));
    let written = entry.definition.scenarios().find(|it| it.name == entry.name).expect(entry.name);
    let violated = written.verdicts.iter().filter(|it| matches!(it.1, Verdict::Violated { .. }));
    let verdicts = Vec::leak(violated.map(|it| (it.0, Verdict::Holds)).collect());
    let scenario = Scenario { protocol: protocol.expect(entry.name), verdicts, ..*written };
    AnyScenario::of(entry.definition, entry.section, &scenario)
}

#[test]
fn each_safeguard_is_off_in_a_quick_scenario() {
    for protocol in protocols() {
        for safeguard in protocol.safeguards() {
            let is_missing = |entry: &AnyScenario| entry.without().contains(safeguard);
            assert!(quick(&protocol).any(is_missing), "{}: {safeguard}", protocol.name);
        }
    }
}

#[test]
fn violations_disappear_when_the_safeguard_is_on() {
    let protocols = protocols();
    let entries: Vec<_> = some(protocols.iter().flat_map(quick), 10);
    let safeguarded = Vec::from_iter(entries.iter().copied().map(safeguarded));
    let schedule =
        Schedule { resources: LIMITS, time: &|_| Allowance::Own(TIME), ends_early: false };
    let judgements = run(&Vec::from_iter(&safeguarded), schedule, &(), &mut ());
    let pairs = entries.iter().zip(&judgements);
    let differing = pairs.filter(|(_, judgement)| judgement.status() != Status::Fine);
    let differing: String = differing.map(|(entry, judgement)| told(entry, judgement)).collect();
    assert!(differing.is_empty(), "\n{differing}");
}
