//! The table of well-known designs against guarantees, with which a successful run answers the
//! user's first question.
//!
//! Each cell is the result of a scenario whose name begins with `design-` and the key of its row.

use std::io::{self, Write};

use holdfast_cluster::Verdict;
use holdfast_family::invariants::{
    Invariant, NO_ACKNOWLEDGED_WRITE_IS_LOST, QUORUMS_INTERSECT, REPLICAS_CONVERGE,
};
use holdfast_prove::theorem::Theorem;
use serde_json::{Value, json};

use super::prose::{indented, paragraph};
use super::{Outcome, Tone, columns, styled};
use crate::catalog::program;
use crate::error::Failure;
use crate::verdict::{Finding, Status};

/// The key and the title of each row, by the number of leaders.
const DESIGNS: [(&str, &[(&str, &str)]); 3] = [
    (
        "one leader",
        &[
            ("asynchronous", "asynchronous"),
            ("semi-synchronous", "semi-synchronous"),
            ("synchronous", "synchronous"),
            ("majority", "majority (Raft)"),
        ],
    ),
    (
        "several leaders",
        &[
            ("locking", "locking"),
            ("certification", "certification"),
            ("home-regions", "home regions"),
            ("last-writer-wins", "last writer wins"),
            ("merging", "merging (CRDTs)"),
        ],
    ),
    (
        "no leader",
        &[
            ("strict-quorums", "w + r > n"),
            ("partial-quorums", "w + r ≤ n"),
            ("sloppy-quorums", "sloppy quorums"),
        ],
    ),
];

struct Column {
    /// The two lines of its heading.
    title: [&'static str; 2],
    /// The end of the names of its scenarios.
    scenario: &'static str,
    /// The name of its invariant or guarantee.
    property: &'static str,
}

const COLUMNS: [Column; 4] = [
    Column {
        title: ["no acknowledged", "write is lost"],
        scenario: "write",
        property: NO_ACKNOWLEDGED_WRITE_IS_LOST.name,
    },
    Column { title: ["quorums", "intersect"], scenario: "write", property: QUORUMS_INTERSECT.name },
    Column {
        title: ["replicas", "converge"],
        scenario: "convergence",
        property: REPLICAS_CONVERGE.name,
    },
    Column { title: ["reads are", "fresh"], scenario: "read", property: "regular" },
];

const LEGEND: [(&str, &str); 3] = [
    ("proved", "true for any number of replicas, in an abstraction of the code."),
    ("holds", "true in every order of events, with up to 3 copies and 2 requests."),
    ("fails in N", "N steps can break it. That is a limit of the design, not a bug."),
];

const FAULTS: &str = "The first two columns allow late and lost messages, one timeout or failover, and one crash. The third allows one lost \
                      message, and the fourth all but the crash. No disk is lost. A fresh read returns the last acknowledged write.";

/// The row whose first cell the table suggests to look at first.
pub(super) const EXAMPLE: &str = "design-asynchronous";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Cell {
    Proved,
    Holds,
    Fails(u16),
    DoesNotApply,
}

impl Cell {
    /// Builds a cell. Returns `None` unless its scenario was explored and has the claimed results.
    fn of<'a>(
        design: &str,
        column: &Column,
        outcomes: &[&Outcome<'a>],
        is_proved: &dyn Fn(&Theorem) -> bool,
    ) -> Option<Self> {
        let name = scenario(design, column);
        let is_decided =
            |it: &&&Outcome<'a>| it.entry.name == name && it.judgement.status() == Status::Fine;
        let Outcome { entry, judgement } = outcomes.iter().find(is_decided)?;
        if Invariant::named(column.property).is_some_and(|it| it.exemption(entry.family).is_some())
        {
            return Some(Self::DoesNotApply);
        }
        let judged = judgement.judged.get(entry.selected(column.property)?)?;
        let is_proved = entry
            .proved
            .iter()
            .any(|(property, theorem)| *property == judged.statement.name && is_proved(theorem));
        match judged.finding {
            Finding::Decided(Verdict::Violated { steps }) => Some(Self::Fails(steps)),
            Finding::Decided(Verdict::Holds) => {
                Some(if is_proved { Self::Proved } else { Self::Holds })
            }
            Finding::Decided(_) | Finding::ReachedIn(_) | Finding::Undecided => None,
        }
    }

    fn words(self) -> String {
        match self {
            Self::Proved => "proved".to_owned(),
            Self::Holds => "holds".to_owned(),
            Self::Fails(steps) => format!("fails in {steps}"),
            Self::DoesNotApply => "does not apply".to_owned(),
        }
    }

    fn styled(self) -> String {
        let tone = match self {
            Self::Proved | Self::Holds => Tone::Good,
            Self::Fails(_) => Tone::Open,
            Self::DoesNotApply => Tone::Quiet,
        };
        styled(tone, &self.words())
    }
}

fn scenario(design: &str, column: &Column) -> String {
    format!("design-{design}-{}", column.scenario)
}

/// The scenario behind a cell, if `name` is a row such as `design-majority`. Without a `property`,
/// it is the row's first cell.
pub(crate) fn cell(
    name: &str,
    property: Option<&str>,
) -> Result<Option<(String, &'static str)>, Failure> {
    let mut rows = DESIGNS.iter().flat_map(|(_, it)| *it);
    let Some((key, _)) = rows.find(|(key, _)| Some(*key) == name.strip_prefix("design-")) else {
        return Ok(None);
    };
    let column = COLUMNS
        .iter()
        .find(|it| property.is_none_or(|name| name == it.property))
        .ok_or_else(|| {
            let columns = Vec::from_iter(COLUMNS.iter().map(|it| it.property)).join(", ");
            Failure::Usage(format!(
                "{name} is a row of the table of designs, whose columns are {columns}"
            ))
        })?;
    Ok(Some((scenario(key, column), column.property)))
}

struct Row {
    group: &'static str,
    key: &'static str,
    title: &'static str,
    cells: Vec<Cell>,
}

pub(crate) struct Designs(Vec<Row>);

impl Designs {
    /// The rows whose scenarios are all among the `outcomes`.
    pub(crate) fn of(outcomes: &[&Outcome<'_>], is_proved: &dyn Fn(&Theorem) -> bool) -> Self {
        let designs =
            DESIGNS.iter().flat_map(|(group, designs)| designs.iter().map(move |it| (*group, it)));
        let rows = designs.filter_map(|(group, &(key, title))| {
            let cells = COLUMNS
                .iter()
                .map(|column| Cell::of(key, column, outcomes, is_proved))
                .collect::<Option<_>>()?;
            Some(Row { group, key, title, cells })
        });
        Self(rows.collect())
    }

    pub(super) fn is_complete(&self) -> bool {
        self.0.len() == DESIGNS.iter().map(|(_, designs)| designs.len()).sum::<usize>()
    }

    fn groups(&self) -> impl Iterator<Item = &[Row]> {
        self.0.chunk_by(|one, other| one.group == other.group)
    }

    pub(super) fn write(&self, width: usize, out: &mut dyn Write) -> io::Result<()> {
        let heading = |line: usize| {
            [String::new()]
                .into_iter()
                .chain(COLUMNS.iter().map(|it| styled(Tone::Loud, it.title[line])))
                .collect()
        };
        let mut lines: Vec<Vec<_>> = vec![heading(0), heading(1)];
        for group in self.groups() {
            lines.push(vec![styled(Tone::Loud, group[0].group)]);
            lines.extend(group.iter().map(|row| {
                [format!("  {}", row.title)]
                    .into_iter()
                    .chain(row.cells.iter().map(|it| it.styled()))
                    .collect()
            }));
        }
        paragraph(
            Tone::Good,
            "The check has passed. This is what each design guarantees:",
            width,
            out,
        )?;
        let table = columns(&lines, |_, _| false);
        if table.lines().all(|line| console::measure_text_width(line) <= width) {
            writeln!(out, "{table}")?;
        } else {
            for row in &self.0 {
                paragraph(Tone::Loud, &format!("{}, {}", row.group, row.title), width, out)?;
                for (column, cell) in COLUMNS.iter().zip(&row.cells) {
                    indented(&format!("{}: {}", column.title.join(" "), cell.words()), width, out)?;
                }
            }
        }
        writeln!(out)?;
        LEGEND
            .iter()
            .try_for_each(|(word, meaning)| indented(&format!("{word}: {meaning}"), width, out))?;
        paragraph(Tone::Quiet, FAULTS, width, out)?;
        let rows = Vec::from_iter(self.0.iter().map(|it| format!("design-{}", it.key))).join(", ");
        let columns = COLUMNS.map(|it| it.property).join(", ");
        writeln!(out)?;
        paragraph(
            Tone::Quiet,
            &format!("`{} explain ROW COLUMN` opens a cell.", program()),
            width,
            out,
        )?;
        indented(&format!("rows: {rows}"), width, out)?;
        indented(&format!("columns: {columns} (for fresh reads)"), width, out)?;
        writeln!(out)
    }

    #[cfg(feature = "documents")]
    pub(crate) fn markdown(&self) -> String {
        let titles: Vec<_> = COLUMNS.iter().map(|it| it.title.join(" ")).collect();
        let mut text =
            format!("| | design | {} |\n|---|---|---|---|---|---|\n", titles.join(" | "));
        for (index, row) in self.groups().flat_map(|group| group.iter().enumerate()) {
            let cells: Vec<_> = row.cells.iter().map(|it| it.words()).collect();
            text += &format!(
                "| {} | {} | {} |\n",
                if index == 0 { row.group } else { "" },
                row.title,
                cells.join(" | ")
            );
        }
        let legend = LEGEND.map(|(word, meaning)| format!("- *{word}:* {meaning}\n"));
        format!("{text}\n{}\n{FAULTS}\n", legend.concat())
    }

    pub(super) fn json(&self) -> Value {
        let cells = self.0.iter().flat_map(|row| {
            COLUMNS.iter().zip(&row.cells).map(|(column, cell)| {
                let (verdict, steps) = match cell {
                    Cell::Fails(steps) => ("fails".to_owned(), Some(steps)),
                    Cell::Proved | Cell::Holds | Cell::DoesNotApply => (cell.words().replace(' ', "-"), None),
                };
                let (guarantee, scenario) = (column.title.join(" "), scenario(row.key, column));
                json!({ "design": row.key, "guarantee": guarantee, "verdict": verdict, "steps": steps, "scenario": scenario, "property": column.property })
            })
        });
        cells.collect()
    }
}
