//! Tests of the table of designs, with which a successful run ends.

use std::time::Duration;

use holdfast_check::catalog::{entries, families, find};
use holdfast_check::command::Limits;
use holdfast_check::command::run::explore;
use holdfast_check::report::{Outcome, summary};
use holdfast_models::cluster::Verdict;
use serde_json::Value;

use crate::support::binary::{check, command};

#[test]
fn all_designs_face_the_same_faults_with_all_their_safeguards() {
    let families = families();
    let designs = Vec::from_iter(families.iter().flat_map(|it| &it.designs));
    assert_eq!(designs.len(), 13);
    for trial in
        ["write", "skew", "lost-machine", "two-writers", "convergence", "read", "skewed-read"]
    {
        let of =
            |name| find(&families, &format!("design-{name}-{trial}")).expect("it is a scenario");
        // Where convergence is checked in the calm period, retransmission happens there.
        let conditions = |name| (of(name).environment.with_repeats(0), of(name).clients);
        for design in &designs {
            let mut expected = conditions("majority");
            // The guide states this exception: two timeouts take millions of states.
            if design.name == "certification" && ["write", "read"].contains(&trial) {
                expected.0 = expected.0.with_suspicions(1);
            }
            assert_eq!(conditions(design.name), expected, "{} {trial}", design.name);
            assert!(
                of(design.name).settings == design.settings && of(design.name).without.is_empty()
            );
        }
    }
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn the_table_fits_its_terminal_and_is_withheld_after_a_failure() {
    let printed = |outcomes: &[Outcome<'_>], width| {
        let mut out = Vec::new();
        summary(outcomes, Duration::ZERO, width, &mut out).expect("memory can be written");
        String::from_utf8(anstream::adapter::strip_bytes(&out).into_vec()).expect("it is text")
    };
    let families = families();
    let cells: Vec<_> = entries(&families).filter(|it| it.name.starts_with("design-")).collect();
    let mut wrong = cells[0].clone();
    wrong.claims[0].1 = Verdict::Unreachable;
    let mut outcomes = explore(cells, &Limits::default(), false);
    for (width, parts) in [(100, 1), (80, 2), (60, 3)] {
        let out = printed(&outcomes, width);
        assert!(
            out.contains("asynchronous       no: failover")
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
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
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

#[test]
fn stateright_repeats_any_scenario() {
    let ran = check(&["run", "lost-write-is-not-repaired", "--checker", "stateright"]);
    assert!(ran.code == 0 && ran.out.contains("safety verdicts in 1 of"), "{}", ran.out);
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_run_goes_on_when_its_reader_has_left() {
    let (reader, writer) = std::io::pipe().expect("a pipe");
    drop(reader);
    let mut run = command(&["run", "design-s"]);
    run.stdout(writer.try_clone().expect("a pipe")).stderr(writer);
    assert_eq!(run.status().expect("it was built").code(), Some(0));
}
