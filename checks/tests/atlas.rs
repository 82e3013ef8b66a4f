//! Tests of the atlas: recorded results equal new ones, and agree with known facts.

use std::mem::{Discriminant, discriminant};
use std::sync::LazyLock;
use std::time::Duration;

use holdfast_check::atlas::leaderless::{Atlas, Cell, Grade, Reads, grid, survey};
use holdfast_check::atlas::multi_leader::{self, Chart, Mark, Marks, Row, charts};
use holdfast_check::catalog::protocols;
use holdfast_check::explore::Resources;
use holdfast_check::explore::Storage;

use crate::support::files::root;

const RESOURCES: Resources = Resources {
    threads: 2,
    memory: 2 << 30,
    whole: false,
    fail_fast: false,
    storage: Storage::PLAIN,
};
const TIME: Duration = Duration::from_mins(10);

/// The grades of all cells with up to two replicas.
static GRADES: LazyLock<Vec<(Cell, Grade)>> = LazyLock::new(|| {
    let cells: Vec<_> = (1..=2).flat_map(Cell::all).collect();
    let grades = survey(&protocols(), &cells, TIME, RESOURCES);
    cells.into_iter().zip(grades.expect("every cell can be asked about")).collect()
});

/// The grades of all cells with two replicas.
fn of_two() -> impl Iterator<Item = &'static (Cell, Grade)> {
    GRADES.iter().filter(|(cell, _)| cell.n == 2)
}

/// The marks of each register without faults.
static REGISTERS: LazyLock<Vec<(Row, Marks)>> = LazyLock::new(|| marked(lines("registers")));

fn marked(rows: Vec<Row>) -> Vec<(Row, Marks)> {
    let marks = multi_leader::survey(&protocols(), &rows, TIME, RESOURCES);
    rows.into_iter().zip(marks.expect("every line can be asked about")).collect()
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn recorded_leaderless_cells_equal_explored_ones() {
    let atlas = Atlas::read(root()).expect("the record can be read");
    for (cell, grade) in GRADES.iter() {
        assert_eq!(atlas.0[&cell.name()], grade.letters(), "{cell:?}");
    }
}

/// The known table of register strengths, for one writer without faults.
#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn a_single_writer_gets_the_known_guarantees_of_quorums() {
    let plain =
        of_two().filter(|(cell, _)| (cell.versions, cell.fault) == ("single-writer", "nothing"));
    let mut seen = 0;
    for (cell, grade) in plain {
        let meets = cell.w + cell.r > cell.n;
        let expected = match (meets, cell.write_back) {
            (false, _) => Reads::Stale,
            (true, _) if cell.r == cell.n => Reads::Linearizable,
            (true, "write-quorum") => Reads::Linearizable,
            (true, _) => Reads::Inverted,
        };
        assert_eq!(grade.reads, expected, "{cell:?}");
        assert_eq!(grade.stored, Some(true), "{cell:?}");
        seen += 1;
    }
    assert_eq!(seen, 20);
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn a_fast_clock_hides_and_loses_writes_unless_versions_are_queried() {
    for (cell, grade) in of_two().filter(|(cell, _)| cell.w + cell.r > cell.n) {
        match (cell.versions, cell.fault) {
            ("wall-clock", "a clock that is ahead") => {
                assert_eq!((grade.reads, grade.stored), (Reads::Stale, Some(false)), "{cell:?}");
            }
            ("query", "nothing") => {
                assert_ne!(grade.reads, Reads::Stale, "{cell:?}");
                assert_eq!(grade.stored, Some(true), "{cell:?}");
            }
            _ => {}
        }
    }
}

#[test]
fn a_truncated_search_is_shown_as_undecided() {
    let cell = Cell::all(1).next().expect("there are cells");
    let mut atlas = Atlas::default();
    assert!(!grid(&atlas).contains("n = 1"), "nothing is known of it");
    let grade = Grade { reads: Reads::Undecided, stored: None };
    atlas.0.insert(cell.name(), grade.letters().to_owned());
    let shown = grid(&atlas);
    assert!(shown.contains("nobody            ??"), "{shown}");
    assert!(shown.contains("check ask leaderless --n 1 --w W --r R"), "{shown}");
}

/// The lines of one chart without faults.
fn lines(title: &str) -> Vec<Row> {
    let mut charts = charts().into_iter();
    let chart = charts.find(|chart| chart.title == title).expect("there is such a chart");
    chart.rows(&chart.faults[0])
}

#[test]
fn the_record_has_exactly_the_lines_of_all_charts() {
    let atlas = multi_leader::Atlas::read(root()).expect("the record can be read");
    let mut asked: Vec<_> =
        charts().iter().flat_map(Chart::all_rows).map(|row| row.name()).collect();
    asked.sort();
    assert_eq!(asked, Vec::from_iter(atlas.0.into_keys()));
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn recorded_multi_leader_lines_equal_explored_ones() {
    let atlas = multi_leader::Atlas::read(root()).expect("the record can be read");
    let others = ["registers of three replicas that all write", "locks"];
    let others = marked(others.into_iter().flat_map(lines).collect());
    for (row, marks) in REGISTERS.iter().chain(&others) {
        let recorded = atlas.0.get(&row.name()).expect("every line is recorded");
        assert_eq!(verdicts(recorded), verdicts(marks), "{}", row.name());
    }
}

/// The verdicts without their numbers of steps. Slow workloads are postponed, so the first
/// violation found depends on the machine's speed.
fn verdicts(Marks(marks): &Marks) -> Vec<(&String, Discriminant<Mark>)> {
    marks.iter().map(|(property, mark)| (property, discriminant(mark))).collect()
}

/// No generated workload takes from a stock twice, so this violation has to come from a known
/// counterexample.
#[test]
fn a_stock_that_each_replica_checks_alone_is_overdrawn() {
    let mut rows = lines("counters");
    rows.retain(|row| {
        matches!(row.values[..], ["additions", "checked" | "escrow", "events", "causal"])
    });
    assert_eq!(rows.len(), 2);
    let atlas = multi_leader::Atlas::read(root()).expect("the record can be read");
    for (row, marks) in marked(rows) {
        for Marks(marks) in [&marks, atlas.0.get(&row.name()).expect("every line is recorded")] {
            let mark = marks["stock-is-never-overdrawn"];
            match row.values[1] {
                "escrow" => assert_eq!(mark, Mark::Holds),
                _ => assert!(matches!(mark, Mark::ViolatedIn(_)), "{mark:?}"),
            }
        }
    }
}

#[test]
fn a_line_with_a_switch_is_explored_with_it() {
    let mut rows = lines("home regions");
    rows.retain(|row| row.name().contains("--homing fixed --disaster wait --read copy"));
    for (row, marks) in marked(rows) {
        let is_kept = marks.0["read-your-writes"] == Mark::Holds;
        assert_eq!(is_kept, row.name().contains("--tokens"), "{}", row.name());
    }
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn replicas_converge_unless_the_last_arrival_wins_and_only_siblings_lose_nothing() {
    for (row, Marks(marks)) in REGISTERS.iter() {
        let holds = |name: &str| marks[name] == Mark::Holds;
        let rule = row.values[0];
        let by_arrival = rule.contains("arriv");
        assert_eq!(holds("equal-updates-mean-equal-stores"), !by_arrival, "{}", row.name());
        assert_eq!(holds("no-write-gives-way-unseen"), rule == "keep-all", "{}", row.name());
        assert!(!holds("linearizable"), "{}", row.name());
    }
}
