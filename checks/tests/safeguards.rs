//! Tests that every safeguard is necessary: with it, the violations of scenarios without it
//! disappear.

use std::fmt::Write as _;
use std::time::Duration;

use holdfast_check::catalog::{Entry, Family, Safeguarded, families};
use holdfast_check::explore::Storage;
use holdfast_check::report::steps;
use holdfast_check::schedule::{Allowance, Resources, run};
use holdfast_check::verdict::{Judgement, Status};
use holdfast_models::cluster::{Tier, Verdict};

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
fn told(entry: &Entry, judgement: &Judgement) -> String {
    let (name, safeguards) = (entry.name, entry.without.join(" "));
    let mut text = format!("{name} with {safeguards}: {:?}\n", judgement.exploration.end);
    for judged in judgement.judged.iter().filter(|judged| !judged.is_fine()) {
        let path = judged.trace.as_ref().map(steps).unwrap_or_default();
        writeln!(text, "{}: {}\n{path}", judged.statement.name, judged.finding)
            .expect("writing to a string cannot fail");
    }
    text
}

fn quick(family: &Family) -> impl Iterator<Item = (&Entry, &Safeguarded)> {
    let quick = family.entries().filter(|entry| entry.tier == Tier::Quick);
    quick.filter_map(|entry| entry.safeguarded.as_ref().map(|safeguarded| (entry, safeguarded)))
}

#[test]
fn each_safeguard_is_off_in_a_quick_scenario() {
    for family in families() {
        for safeguard in &family.safeguards {
            let is_missing = |(entry, _): (&Entry, _)| entry.without.contains(safeguard);
            assert!(quick(&family).any(is_missing), "{}: {safeguard}", family.name);
        }
    }
}

#[test]
fn violations_disappear_when_the_safeguard_is_on() {
    let families = families();
    let safeguarded: Vec<_> = some(families.iter().flat_map(quick), 10);
    let jobs: Vec<_> = safeguarded
        .iter()
        .map(|(_, with)| with.job(Some(Verdict::Holds), Allowance::Own(TIME)))
        .collect();
    let judgements = run(&jobs, LIMITS, &(), &mut ());
    let pairs = safeguarded.iter().zip(&judgements);
    let differing = pairs.filter(|(_, judgement)| judgement.status() != Status::Fine);
    let differing: String =
        differing.map(|((entry, _), judgement)| told(entry, judgement)).collect();
    assert!(differing.is_empty(), "\n{differing}");
}
