//! Tests of the summary for many scenarios: it fits a screen and begins with the failure.

use std::time::Duration;

use holdfast_check::catalog::{AnyScenario, entries, find, protocols};
use holdfast_check::command::Limits;
use holdfast_check::report::{Outcome, summary};
use holdfast_check::scenarios::explore;
use holdfast_check::verdict::Statement;
use holdfast_models::cluster::{Tier, Verdict};

const LOST: &str = "no-acknowledged-update-is-lost";

fn printed(outcomes: &[Outcome<'_>], width: usize) -> String {
    let mut out = Vec::new();
    summary(outcomes, Duration::from_secs(1), width, &mut out).expect("memory can be written");
    anstream::adapter::strip_bytes(&out).into_vec().try_into().expect("reports are UTF-8")
}

/// The scenario with the wrong claim that no update is lost.
fn claiming_too_much(entry: &AnyScenario) -> AnyScenario {
    let mut entry = entry.clone();
    let lost = entry.property(LOST).expect("it is judged there");
    entry.claims[lost].1 = Verdict::Holds;
    entry
}

#[test]
fn the_failure_comes_first_and_scenarios_with_the_same_cause_are_counted() {
    let protocols = protocols();
    let entry = |name| claiming_too_much(find(&protocols, name).expect("the table has it"));
    let (far, near) = (entry("leader-stops-waiting"), entry("asynchronous-failover"));
    let outcomes = explore(vec![&far, &near], &Limits::default(), false);
    let out = printed(&outcomes, 80);
    let head = format!(
        "✗ A guarantee to clients is broken: {LOST}.\n  {LOST}: violated in 4 steps (claimed: holds)\n"
    );
    assert!(out.starts_with(&head), "{out}");
    for part in [
        "\n✗ 4. Replica 1 ",
        "1 scenario of single-leader differs in the same property",
        "0 of 2 scenarios as claimed",
        "check explain asynchronous-failover no-acknowledged-update-is-lost",
    ] {
        assert!(out.contains(part), "{part} is not in\n{out}");
    }
    assert!(!out.contains("leader-stops-waiting"), "counted, not listed: {out}");
}

#[test]
fn the_first_line_tells_the_gravest_difference_and_the_others_follow() {
    let protocols = protocols();
    let mut entry = find(&protocols, "majority-elects-anybody").expect("the table has it").clone();
    let mut before = Vec::new();
    for (property, claim, first) in [
        (
            LOST,
            Verdict::Violated { steps: 99 },
            "Behaviour changed, and no guarantee was found broken. Counterexamples became longer or shorter.",
        ),
        (
            "one-leader-per-epoch",
            Verdict::Violated { steps: 1 },
            "✗ Something can no longer happen: one-leader-per-epoch.",
        ),
        ("steps-are-proved", Verdict::Holds, "✗ The proof no longer covers the code: "),
        (LOST, Verdict::Holds, "✗ A guarantee to clients is broken: "),
    ] {
        let at = entry.property(property).expect("it is judged there");
        entry.claims[at].1 = claim;
        let out = printed(&explore(vec![&entry], &Limits::default(), false), 120);
        assert!(out.starts_with(first), "{first}: {out}");
        before.push(property);
        assert!(before.iter().all(|it| out.contains(&format!("\n  {it}: "))), "{before:?}: {out}");
    }
}

#[test]
fn names_stay_whole_and_lines_fit_on_a_narrow_terminal() {
    let protocols = protocols();
    let names = ["asynchronous-failover", "updates-go-home"];
    let entries = names.map(|name| find(&protocols, name).expect("the table has it"));
    let outcomes = explore(entries.to_vec(), &Limits::default(), false);
    for width in [40, 80, 120] {
        let out = printed(&outcomes, width);
        assert!(out.contains("2 scenarios are as claimed"), "{out}");
        assert!(out.contains("check explain asynchronous-failover"), "{out}");
        for line in out.lines() {
            assert!(line.chars().count() <= width, "{width}: {line}");
        }
    }
}

/// The summary of the scenario with the shortest known violation of `property`, if its row claimed
/// that the property holds.
fn surprised_by(property: &str) -> String {
    let protocols = protocols();
    let violating = entries(&protocols).filter_map(|entry| {
        let at = entry.property(property).ok()?;
        let Verdict::Violated { steps } = entry.claims[at].1 else { return None };
        Some((entry.tier, steps, at, entry))
    });
    let (.., at, entry) =
        violating.min_by_key(|(tier, steps, ..)| (*tier, *steps)).expect(property);
    let mut entry = entry.clone();
    entry.claims[at].1 = Verdict::Holds;
    let out = printed(&explore(vec![&entry], &Limits::default(), false), 120);
    out.split_whitespace().collect::<Vec<_>>().join(" ")
}

fn assert_has(out: &str, parts: &[&str]) {
    for part in parts {
        assert!(out.contains(part), "{part} is not in\n{out}");
    }
}

#[test]
fn data_that_counts_twice_is_a_broken_guarantee() {
    let out = surprised_by("counters-show-no-more-than-asked");
    assert!(out.starts_with("✗ A guarantee to clients is broken: "), "{out}");
    assert_has(
        &out,
        &["The last step of a handler, at replica", "Input:", "Saved:", "Sent:", "Armed:"],
    );
}

#[test]
fn a_cluster_that_makes_no_progress_shows_its_calm_period_and_who_waits() {
    let out = surprised_by("replicas-recover");
    assert!(out.starts_with("✗ A guarantee to clients is broken: "), "{out}");
    assert_has(&out, &["Faults end", "It waits for the timers"]);
}

#[test]
fn a_property_that_probes_a_replica_shows_the_probe() {
    let out = surprised_by("voters-compare-logs");
    assert!(out.starts_with("✗ A check is violated: voters-compare-logs."), "{out}");
    assert_has(&out, &["violated by a probe", "The check tried this step on a copy of replica"]);
}

#[test]
fn a_step_outside_the_proof_names_the_lines_of_its_mapping_and_its_guard() {
    let out = surprised_by("refines-the-proof");
    assert!(out.starts_with("✗ The proof no longer covers the code: "), "{out}");
    assert_has(
        &out,
        &["The refinement mapping", "models/single-leader/src/proof/refinement/", "needs an edit"],
    );
}

#[test]
fn a_shortened_report_keeps_every_step_of_its_trace() {
    let protocols = protocols();
    let mut shortened = 0;
    for entry in entries(&protocols).filter(|it| it.tier == Tier::Quick) {
        let is_long = |(statement, verdict): &(Statement, Verdict)| matches!(verdict, Verdict::Violated { steps } if *steps >= 22 || statement.name == "replicas-recover");
        let Some(at) = entry.claims.iter().position(is_long) else { continue };
        let mut entry = entry.clone();
        entry.claims[at].1 = Verdict::Holds;
        let outcomes = explore(vec![&entry], &Limits::default(), false);
        let steps =
            outcomes[0].judgement.judged[at].trace.as_ref().expect("it is violated").steps();
        for out in [100, 80, 60].map(|width| printed(&outcomes, width)) {
            let is_shortened = out.contains("This report is shortened");
            assert!(is_shortened || out.lines().count() <= 60, "{out}");
            assert!((1..=steps).all(|step| out.contains(&format!(" {step}. "))), "{out}");
            shortened += usize::from(is_shortened);
        }
        if shortened >= 3 {
            return;
        }
    }
    panic!("only {shortened} reports were long");
}
