//! Tests of the table of designs, with which a successful run ends.

use std::time::Duration;

use holdfast_check::catalog::{entries, families};
use holdfast_check::command::Limits;
use holdfast_check::command::run::explore;
use holdfast_check::report::{Outcome, summary};
use holdfast_models::cluster::Verdict;
use serde_json::Value;

use crate::support::binary::check;

#[test]
fn all_designs_face_the_same_faults_with_all_their_safeguards() {
    let families = families();
    for column in ["-write", "-convergence", "-read"] {
        let cells: Vec<_> = entries(&families)
            .filter(|it| it.name.starts_with("design-") && it.name.ends_with(column))
            .collect();
        assert_eq!(cells.len(), 12, "{column}");
        for cell in &cells {
            assert!(
                cell.environment == cells[0].environment && cell.without.is_empty(),
                "{}",
                cell.name
            );
        }
    }
}

#[test]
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
    for (width, cell) in [(80, "asynchronous      fails in 4"), (60, "write is lost: fails in 4")] {
        let out = printed(&outcomes, width);
        assert!(
            out.contains(cell) && out.lines().all(|line| line.chars().count() <= width),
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
    let without_quorums = ["home-regions", "last-writer-wins", "merging"];
    assert_eq!(
        with("does-not-apply"),
        without_quorums.map(|it| format!(r#""{it}" "quorums intersect""#))
    );
}
