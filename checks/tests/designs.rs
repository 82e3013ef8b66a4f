//! Tests of the table of designs, with which a successful run ends.

use std::time::Duration;

use holdfast_check::catalog::{entries, find, protocols};
use holdfast_check::command::Limits;
use holdfast_check::report::{Outcome, summary};
use holdfast_check::scenarios::explore;
use holdfast_models::cluster::Verdict;
use holdfast_models::cluster::designs::TRIALS;
use serde_json::{Value, json};

use crate::support::binary::{check, command};

#[test]
fn all_designs_face_the_same_faults_with_all_their_safeguards() {
    let protocols = protocols();
    let designs = Vec::from_iter(protocols.iter().flat_map(|it| &it.designs));
    assert_eq!(designs.len(), 13);
    for trial in TRIALS.iter().map(|it| it.name) {
        let of =
            |name| find(&protocols, &format!("design-{name}-{trial}")).expect("it is a scenario");
        // Where convergence is checked in the fault-free period, retransmission happens there.
        let conditions = |name| (of(name).environment.with_repeats(0), of(name).clients);
        for design in &designs {
            let mut expected = conditions("majority");
            // The guide states this exception: two timeouts take millions of states.
            if design.name == "certification" && ["write", "read"].contains(&trial) {
                expected.0 = expected.0.with_suspicions(1);
            }
            assert_eq!(conditions(design.name), expected, "{} {trial}", design.name);
            assert!(
                of(design.name).settings() == design.settings
                    && of(design.name).without().is_empty()
            );
        }
    }
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn the_table_fits_its_terminal_and_is_withheld_after_a_failure() {
    let printed = |outcomes: &[Outcome<'_>], width| {
        let mut out = Vec::new();
        summary(outcomes, Duration::ZERO, width, &mut out).expect("memory can be written");
        String::from_utf8(anstream::adapter::strip_bytes(&out).into_vec()).expect("it is text")
    };
    let protocols = protocols();
    let cells: Vec<_> = entries(&protocols).filter(|it| it.name.starts_with("design-")).collect();
    let mut wrong = cells[0].clone();
    wrong.claims[0].1 = Verdict::Unreachable;
    let mut outcomes = explore(cells, &Limits::default(), false);
    for (width, parts) in [(100, 1), (80, 2), (60, 3)] {
        let out = printed(&outcomes, width);
        assert!(
            out.contains("asynchronous       loses: failover")
                && out.matches("sloppy quorums").count() == parts
                && out.lines().all(|line| line.chars().count() <= width),
            "{out}"
        );
        assert_eq!(
            out.matches("proved").count(),
            1,
            "without theorems, only the legend may say so: {out}"
        );
    }
    outcomes.extend(explore(vec![&wrong], &Limits::default(), false));
    assert!(!printed(&outcomes, 80).contains("sloppy quorums"));
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn a_run_proves_the_theorems_that_it_cites_and_no_others() {
    let report = |filter| {
        serde_json::from_str::<Value>(&check(&["run", filter, "--format", "json"]).out)
            .expect("it is JSON")
    };
    assert_eq!(report("design-asynchronous-write")["theorems"].as_array().map(Vec::len), Some(0));
    let all = report("design-");
    let cells = all["designs"].as_array().expect("there is a table");
    let with = |verdict: &str| {
        cells
            .iter()
            .filter(|it| it["verdict"] == verdict)
            .map(|it| format!("{} {}", it["design"], it["guarantee"]))
            .collect::<Vec<_>>()
    };
    assert!(with("proved").contains(&r#""majority" "no acknowledged write is lost""#.to_owned()));
    assert_eq!(with("proved").len(), 4);
    assert!(with("fails").contains(&r#""merging" "quorums intersect""#.to_owned()));
    assert!(all["stateright"].as_array().is_some_and(|it| it.len() > 40));
}

/// The cells of the rows that `filter` selects, as the JSON report has them.
fn cells(filter: &str) -> Vec<Value> {
    let report = check(&["run", filter, "--format", "json"]).out;
    let report: Value = serde_json::from_str(&report).expect("it is JSON");
    report["designs"].as_array().expect("there is a table").clone()
}

#[test]
fn a_run_of_some_designs_says_that_it_has_passed_and_prints_their_rows() {
    let ran = check(&["run", "design-partial-quorums"]);
    assert!(ran.out.starts_with("The check has passed."), "{}", ran.out);
    assert!(ran.out.contains("w + r ≤ n") && !ran.out.contains("sloppy"), "{}", ran.out);
    assert!(!ran.err.contains("as claimed"), "a stage is told twice: {}", ran.err);
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn the_latency_of_a_write_is_the_one_that_is_worked_out_by_hand() {
    for (design, near, far) in
        [("asynchronous", 0, 80), ("semi-synchronous", 10, 90), ("synchronous", 80, 160)]
    {
        let cell = &cells(&format!("design-{design}"))[0];
        assert_eq!(cell["latency_ms"], json!({ "near": [near, near], "far": [far, far] }));
    }
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn a_failing_cell_ends_with_the_request_that_fails_and_ask_agrees() {
    let failing =
        Vec::from_iter(cells("design-").into_iter().filter(|it| it["verdict"] == "fails"));
    assert_eq!(failing.len(), 25);
    for cell in failing {
        let [design, scenario, property] =
            ["design", "scenario", "property"].map(|it| cell[it].as_str().expect("a name"));
        let told = check(&["explain", scenario, property, "--mermaid"]).out;
        let last = told.lines().rfind(|it| it.contains(">>") || it.contains("no answer"));
        assert!(last.is_some_and(|it| it.contains(">>C") || it.contains("no answer")), "{told}");
        assert_eq!(told.contains("Faults end"), property != "regular", "{told}");
        let question = ["ask", "--design", design, "--property", property, "--no-advice"];
        // A busy machine must not cut the search short.
        let asked = check(&[&question[..], &["--time", "10m"]].concat());
        assert_eq!(asked.code, 1, "{design} {property}: {}{}", asked.out, asked.err);
    }
}

#[test]
fn a_theorem_does_not_answer_for_a_trial_that_was_not_finished() {
    let ask = "ask --design majority --replicas 1 --property no-acknowledged-write-is-lost --time";
    let code = |time| check(&Vec::from_iter(ask.split(' ').chain([time]))).code;
    assert_eq!(code("1m"), 1);
    assert_ne!(code("0s"), 0);
}

#[test]
fn stateright_repeats_any_scenario() {
    let ran = check(&["run", "lost-write-is-not-repaired", "--checker", "stateright"]);
    assert!(ran.code == 0 && ran.out.contains("safety verdicts in 1 of"), "{}", ran.out);
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn a_run_goes_on_when_its_reader_has_left() {
    let (reader, writer) = std::io::pipe().expect("a pipe");
    drop(reader);
    let mut run = command(&["run", "design-s"]);
    run.stdout(writer.try_clone().expect("a pipe")).stderr(writer);
    assert_eq!(run.status().expect("it was built").code(), Some(0));
}
