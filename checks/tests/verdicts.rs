//! Tests that every quick scenario has its claimed verdicts. Each is explored once.

use std::fmt::Write as _;

use holdfast_check::explore::{End, Then};
use holdfast_check::report::{Covered, Outcome, covered, status, steps};
use holdfast_check::verdict::{Finding, Judged, Status, words};
use holdfast_models::cluster::{Action, Cluster, Verdict};
use holdfast_models::single_leader::FIRST_LEADER;
use holdfast_models::single_leader::scenarios::SECTIONS;

use crate::support::quick::{OUTCOMES, PROTOCOLS};

/// Each checked property with its index in the scenario.
fn judged() -> impl Iterator<Item = (&'static Outcome<'static>, usize, &'static Judged)> {
    OUTCOMES.iter().flat_map(|outcome| {
        let judged = outcome.judgement.judged.iter().enumerate();
        judged.map(move |(index, judged)| (outcome, index, judged))
    })
}

/// Scenario, property, claim and result, with the shortest trace.
fn told(outcome: &Outcome<'_>, judged: &Judged) -> String {
    let expected = judged.claimed.map_or_else(|| "nothing".to_owned(), words);
    let mut text = format!(
        "{}: {}: expected: {expected}; found: {}\n",
        outcome.entry.name, judged.statement.name, judged.finding
    );
    if let Some(trace) = &judged.trace {
        text.push_str(&steps(trace));
    }
    text
}

#[test]
fn every_quick_scenario_is_explored_completely_without_a_panic() {
    let mut early = String::new();
    for Outcome { entry, judgement } in OUTCOMES.iter() {
        match &judgement.exploration.end {
            End::Exhausted => {}
            End::Satisfied => early.push_str(&format!("{}: not everything visited\n", entry.name)),
            End::Truncated(cause) => early.push_str(&format!("{}: {cause}\n", entry.name)),
            End::Panicked { message, trace } => {
                let path = trace.as_ref().map(steps).unwrap_or_default();
                writeln!(early, "{}: panicked: {message}\n{path}", entry.name)
                    .expect("writing to a string cannot fail");
            }
        }
    }
    assert!(early.is_empty(), "\n{early}");
}

#[test]
fn every_claim_of_every_quick_scenario_is_correct() {
    let wrong = judged().filter(|(_, _, judged)| !judged.is_fine());
    let wrong: String = wrong.map(|(outcome, _, judged)| told(outcome, judged)).collect();
    assert!(wrong.is_empty(), "\n{wrong}");
    assert_eq!(status(&OUTCOMES), Status::Fine);
}

#[test]
fn every_other_claim_would_fail() {
    for (outcome, _, judged) in judged() {
        for other in others_than(judged.finding) {
            let wrong = Judged { claimed: Some(other), ..judged.clone() };
            assert!(!wrong.is_fine(), "{}", told(outcome, &wrong));
        }
    }
}

/// Wrong claims that are closest to the result.
fn others_than(finding: Finding) -> Vec<Verdict> {
    match finding {
        Finding::Decided(Verdict::Violated { steps }) => {
            let nearest = [steps.checked_sub(1), steps.checked_add(1)];
            let nearest = nearest.into_iter().flatten().map(violated);
            nearest.chain([Verdict::Holds]).collect()
        }
        Finding::Decided(Verdict::Unreachable) => vec![Verdict::Reached],
        Finding::ReachedIn(_) => vec![Verdict::Unreachable],
        Finding::Decided(Verdict::Holds | Verdict::Reached) => vec![violated(0), violated(1)],
        Finding::Undecided => Vec::new(),
    }
}

#[test]
fn a_violation_in_the_initial_state_has_one_close_wrong_claim() {
    let from_the_beginning = Finding::Decided(violated(0));
    assert_eq!(others_than(from_the_beginning), [violated(1), Verdict::Holds]);
    assert!(from_the_beginning.is_as_claimed(violated(0)));
    for other in others_than(from_the_beginning) {
        assert!(!from_the_beginning.is_as_claimed(other), "{}", words(other));
    }
    let after_all = Finding::Decided(violated(u16::MAX));
    assert_eq!(others_than(after_all), [violated(u16::MAX - 1), Verdict::Holds]);
}

#[test]
fn a_wrong_claim_is_reported_with_the_trace() {
    let (outcome, _, judged) = judged()
        .find(|(_, _, judged)| matches!(judged.finding, Finding::Decided(violated) if violated != Verdict::Holds))
        .expect("something is violated somewhere");
    let said = told(outcome, &Judged { claimed: Some(Verdict::Holds), ..judged.clone() });
    let found = judged.finding.to_string();
    for part in [outcome.entry.name, judged.statement.name, "expected: holds", &found, "\n  1. "] {
        assert!(said.contains(part), "{part} is not told in:\n{said}");
    }
}

#[test]
fn every_trace_can_be_retraced_and_is_minimal() {
    for (outcome, index, judged) in judged() {
        let Some(trace) = &judged.trace else { continue };
        let again = outcome.entry.cluster.retrace(&trace.path, index);
        assert_eq!(again.as_ref(), Some(trace), "{}", told(outcome, judged));
        let cut_short = &trace.path[..trace.path.len() - 1];
        // A path cannot show that the good state is unreachable, and a cycle may contain a smaller
        // one.
        let is_told_by_its_end = match trace.then {
            Then::Found | Then::Nothing => true,
            Then::Again(_) | Then::NoWay => false,
        };
        if !cut_short.is_empty() && is_told_by_its_end {
            let shorter = outcome.entry.cluster.retrace(cut_short, index);
            assert_eq!(shorter, None, "one step less is enough: {}", told(outcome, judged));
        }
    }
}

#[test]
fn exactly_violations_and_witnesses_have_traces() {
    for (outcome, _, judged) in judged() {
        let steps = judged.trace.as_ref().map(holdfast_check::explore::Trace::steps);
        let said = match judged.finding {
            Finding::Decided(Verdict::Violated { steps }) | Finding::ReachedIn(steps) => {
                Some(usize::from(steps))
            }
            Finding::Decided(_) | Finding::Undecided => None,
        };
        assert_eq!(steps, said, "{}", told(outcome, judged));
    }
}

/// A match arm that no scenario reaches is untested.
#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn every_message_timer_and_fault_occurs_in_a_scenario_or_is_excused() {
    for protocol in PROTOCOLS.iter() {
        let outcomes = OUTCOMES.iter().filter(|outcome| outcome.entry.protocol == protocol.name);
        let covered = covered(outcomes);
        assert!(covered.len() > 20, "{}: coverage is counted", protocol.name);
        for Covered { kind, steps, .. } in covered {
            let kind = kind.to_string();
            let excused =
                protocol.omissions.never_exercised.iter().any(|(other, _)| *other == kind);
            assert_eq!(steps == 0, excused, "{}: {kind}: {steps} steps", protocol.name);
        }
    }
}

const fn violated(steps: u16) -> Verdict {
    Verdict::Violated { steps }
}

/// Otherwise nothing would be explored that needs the leader's own acknowledgement after the last
/// crash.
#[test]
fn a_disk_that_a_leader_waits_for_syncs_although_no_machine_can_crash_any_more() {
    let mut scenarios = SECTIONS.iter().flat_map(|section| section.scenarios);
    let scenario = scenarios.find(|scenario| scenario.name == "leader-awaits-its-own-disk");
    let cluster = Cluster::new(scenario.expect("it is in the table"));
    let mut state = cluster.initial_state();
    state.budget.unclean_crashes = 0;
    let mut actions = Vec::new();
    // The client asks, and its request arrives.
    for _ in 0..2 {
        cluster.actions(&state, &mut actions);
        let is_next =
            |action: &Action<_>| matches!(action, Action::Ask { .. } | Action::Deliver(_));
        let next = actions.drain(..).find(is_next).expect("the write goes on");
        state = cluster.next_state(&state, &next).expect("it happens");
    }
    cluster.actions(&state, &mut actions);
    assert!(actions.contains(&Action::Flush { replica: FIRST_LEADER }));
}
