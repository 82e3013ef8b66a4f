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
use crate::catalog::{Entry, Family, entries, program};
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

pub(crate) const LEGEND: [(&str, &str); 3] = [
    ("proved", "true for any number of replicas, in an abstraction of the code."),
    ("holds", "true in every order of events, with up to 3 copies and 2 requests."),
    ("fails in N", "N steps can break it. That is a limit of the design, not a bug."),
];

pub(crate) const FAULTS: &str = "The first two columns allow late and lost messages, one timeout or failover, and one crash. The third allows one lost \
                      message, and the fourth all but the crash. No disk is lost. A fresh read returns the last acknowledged write.";

/// The row whose first cell the table suggests to look at first.
pub(super) const EXAMPLE: &str = "design-asynchronous";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Answer {
    Proved,
    Holds,
    Fails(u16),
    DoesNotApply,
}

impl Answer {
    /// The answer about `property`, given the `findings` for the claims of `entry`.
    fn of(
        (entry, findings): &Decided<'_>,
        property: &str,
        is_proved: &dyn Fn(&Theorem) -> bool,
    ) -> Option<Self> {
        if Invariant::named(property).is_some_and(|it| it.exemption(entry.family).is_some()) {
            return Some(Self::DoesNotApply);
        }
        let index = entry.selected(property)?;
        let name = entry.claims[index].0.name;
        let is_proved = entry.proved.iter().any(|(it, theorem)| *it == name && is_proved(theorem));
        match findings.get(index)? {
            Finding::Decided(Verdict::Violated { steps }) => Some(Self::Fails(*steps)),
            Finding::Decided(Verdict::Holds) => {
                Some(if is_proved { Self::Proved } else { Self::Holds })
            }
            Finding::Decided(_) | Finding::ReachedIn(_) | Finding::Undecided => None,
        }
    }

    pub(crate) fn words(self) -> String {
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

/// A scenario, with a finding for each of its claims.
type Decided<'a> = (&'a Entry, Vec<Finding>);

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

/// What one design guarantees, and the scenario and property that show it.
pub(crate) struct Cell {
    /// The heading of its column.
    pub(crate) guarantee: String,
    pub(crate) scenario: String,
    pub(crate) property: &'static str,
    pub(crate) answer: Answer,
}

pub(crate) struct Row {
    pub(crate) group: &'static str,
    pub(crate) key: &'static str,
    pub(crate) title: &'static str,
    pub(crate) cells: Vec<Cell>,
}

pub(crate) struct Designs(pub(crate) Vec<Row>);

impl Designs {
    /// The rows whose scenarios are all among the `outcomes`, and have their claimed results.
    pub(crate) fn of(outcomes: &[&Outcome<'_>], is_proved: &dyn Fn(&Theorem) -> bool) -> Self {
        let fine = outcomes.iter().filter(|it| it.judgement.status() == Status::Fine);
        let found =
            fine.map(|it| (it.entry, it.judgement.judged.iter().map(|it| it.finding).collect()));
        Self::new(&Vec::from_iter(found), is_proved)
    }

    /// The rows as their scenarios claim them, without a search or a proof.
    pub(crate) fn claimed(families: &[Family]) -> Self {
        let claims = entries(families)
            .map(|it| (it, it.claims.iter().map(|(_, claim)| Finding::Decided(*claim)).collect()));
        Self::new(&Vec::from_iter(claims), &|_| true)
    }

    fn new(decided: &[Decided<'_>], is_proved: &dyn Fn(&Theorem) -> bool) -> Self {
        let cell = |key, column: &Column| {
            let (scenario, property) = (scenario(key, column), column.property);
            let decided = decided.iter().find(|(entry, _)| entry.name == scenario)?;
            let answer = Answer::of(decided, property, is_proved)?;
            Some(Cell { guarantee: column.title.join(" "), scenario, property, answer })
        };
        let designs =
            DESIGNS.iter().flat_map(|(group, designs)| designs.iter().map(move |it| (*group, it)));
        let rows = designs.filter_map(|(group, &(key, title))| {
            let cells = COLUMNS.iter().map(|column| cell(key, column)).collect::<Option<_>>()?;
            Some(Row { group, key, title, cells })
        });
        Self(rows.collect())
    }

    /// The headings of the columns.
    pub(crate) fn guarantees() -> [String; 4] {
        COLUMNS.map(|it| it.title.join(" "))
    }

    pub(crate) fn cells(&self) -> impl Iterator<Item = (&Row, &Cell)> {
        self.0.iter().flat_map(|row| row.cells.iter().map(move |cell| (row, cell)))
    }

    pub(super) fn is_complete(&self) -> bool {
        self.0.len() == DESIGNS.iter().map(|(_, designs)| designs.len()).sum::<usize>()
    }

    pub(crate) fn groups(&self) -> impl Iterator<Item = &[Row]> {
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
                    .chain(row.cells.iter().map(|it| it.answer.styled()))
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
                for Cell { guarantee, answer, .. } in &row.cells {
                    indented(&format!("{guarantee}: {}", answer.words()), width, out)?;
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

    pub(super) fn json(&self) -> Value {
        let cells = self.cells().map(|(row, Cell { guarantee, scenario, property, answer })| {
            let (verdict, steps) = match answer {
                Answer::Fails(steps) => ("fails".to_owned(), Some(steps)),
                Answer::Proved | Answer::Holds | Answer::DoesNotApply => {
                    (answer.words().replace(' ', "-"), None)
                }
            };
            json!({
                "design": row.key,
                "guarantee": guarantee,
                "verdict": verdict,
                "steps": steps,
                "scenario": scenario,
                "property": property,
            })
        });
        cells.collect()
    }
}
