//! The table of well-known designs against their guarantees and prices.
//!
//! Each protocol lists its designs. A cell combines the scenarios `design-ROW-TRIAL`, where a
//! *trial* is a choice of clients and faults that is the same in every row.

use std::ops::RangeInclusive;
use std::sync::LazyLock;

use holdfast_cluster::invariants::{CONVERGENCE, DURABILITY, INTERSECTION};
use holdfast_cluster::script::{client, write};
use holdfast_cluster::{Client, Cluster, Verdict};
use holdfast_contract::settings::Design;
use holdfast_prove::theorem::Theorem;
use holdfast_space::any::AnyCluster;

use crate::catalog::{Entry, entries, families};
use crate::error::Failure;
use crate::explore::Explorable;
use crate::family::Setting;
use crate::verdict::{Kind, words};

/// The families, by their number of leaders.
const GROUPS: [(&str, &str); 6] = [
    ("one leader", "single-leader"),
    ("several leaders", "multi-leader-locking"),
    ("several leaders", "multi-leader-certification"),
    ("several leaders", "multi-leader-home-region"),
    ("several leaders", "multi-leader"),
    ("no leader", "leaderless"),
];

pub(crate) struct Column {
    /// The two lines of its heading.
    pub(crate) title: [&'static str; 2],
    pub(crate) property: &'static str,
    /// The name of each trial, and the cause that a cell names if this is the first trial to fail.
    trials: &'static [(&'static str, Option<&'static str>)],
}

const WRITABLE: &str = "every-key-stays-writable";

pub(crate) const COLUMNS: [Column; 5] = [
    Column {
        title: ["no acknowledged", "write is lost"],
        property: DURABILITY.0,
        trials: &[
            ("write", Some("failover")),
            ("skew", Some("clock skew")),
            ("two-writers", Some("two writers")),
            ("lost-machine", Some("lost machine")),
        ],
    },
    Column {
        title: ["quorums", "intersect"],
        property: INTERSECTION.0,
        trials: &[("write", None)],
    },
    Column {
        title: ["replicas", "converge"],
        property: CONVERGENCE.0,
        trials: &[("convergence", None), ("write", None), ("skew", None)],
    },
    Column {
        title: ["reads are", "fresh"],
        property: "regular",
        trials: &[("read", None), ("skewed-read", None)],
    },
    Column {
        title: ["writes with one", "replica down"],
        property: WRITABLE,
        trials: &[("lost-machine", None)],
    },
];

/// The heading of the last column, which has no property.
pub(crate) const ROUND_TRIPS: [&str; 2] = ["round trips", "for a write"];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Answer {
    /// Theorems cover all trials.
    Proved,
    Holds,
    /// The shortest counterexample has so many steps.
    Fails(u16),
}

/// What one design guarantees.
pub(crate) struct Cell {
    /// The heading of its column.
    pub(crate) guarantee: String,
    pub(crate) property: &'static str,
    /// The first trial that fails, or else the first.
    pub(crate) scenario: &'static str,
    /// The scenario of each trial, with its verdict.
    pub(crate) trials: Vec<(&'static str, Verdict)>,
    pub(crate) answer: Answer,
    pub(crate) words: String,
}

pub(crate) struct Row {
    pub(crate) group: &'static str,
    pub(crate) design: Design<Vec<Setting>>,
    pub(crate) cells: Vec<Cell>,
    /// The round trips between replicas before a write is acknowledged. They depend on which
    /// replica the client asks.
    pub(crate) round_trips: Option<RangeInclusive<usize>>,
}

pub(crate) struct Designs(pub(crate) Vec<Row>);

type IsProved<'a> = &'a dyn Fn(&Theorem) -> bool;

impl Designs {
    /// The table as its scenarios claim it, without a search or a proof.
    pub(crate) fn claimed() -> &'static Self {
        static CLAIMED: LazyLock<Designs> = LazyLock::new(|| {
            let families = families();
            let all = Vec::from_iter(entries(&families));
            let designs = GROUPS.iter().flat_map(|(group, name)| {
                let family = families.iter().filter(|it| it.name == *name);
                family.flat_map(|it| &it.designs).map(|design| (*group, design))
            });
            Designs(designs.filter_map(|it| Row::of(it, &all, &|_| true)).collect())
        });
        &CLAIMED
    }

    /// The table, if all its scenarios are among those whose claims a search has `confirmed`.
    pub(crate) fn of(confirmed: &[&Entry], is_proved: IsProved<'_>) -> Option<Self> {
        confirmed.iter().find(|it| it.name.starts_with("design-"))?;
        let rows = Self::claimed().0.iter();
        let rows = rows.map(|it| Row::of((it.group, &it.design), confirmed, is_proved));
        rows.collect::<Option<Vec<_>>>().filter(|it| !it.is_empty()).map(Self)
    }

    pub(crate) fn cells(&self) -> impl Iterator<Item = (&Row, &Cell)> {
        self.0.iter().flat_map(|row| row.cells.iter().map(move |cell| (row, cell)))
    }

    pub(crate) fn groups(&self) -> impl Iterator<Item = &[Row]> {
        self.0.chunk_by(|one, other| one.group == other.group)
    }
}

impl Row {
    fn of(
        (group, design): (&'static str, &Design<Vec<Setting>>),
        entries: &[&Entry],
        is_proved: IsProved<'_>,
    ) -> Option<Self> {
        let find = |trial: &str| {
            let name = format!("design-{}-{trial}", design.name);
            entries.iter().copied().find(|it| it.name == name)
        };
        let cells = COLUMNS.iter().map(|column| {
            let trials = column.trials.iter().map(|(trial, _)| find(trial));
            Cell::of(column, &trials.collect::<Option<Vec<_>>>()?, is_proved)
        });
        let cells = cells.collect::<Option<_>>()?;
        Some(Self {
            group,
            design: design.clone(),
            cells,
            round_trips: round_trips(find("write")?),
        })
    }
}

impl Cell {
    fn of(column: &Column, entries: &[&Entry], is_proved: IsProved<'_>) -> Option<Self> {
        let property = column.property;
        let claim = |entry: &Entry, name| entry.claims.iter().copied().find(|it| it.0.name == name);
        let trials = entries.iter().map(|it| Some((it.name, claim(it, property)?.1)));
        let trials: Vec<_> = trials.collect::<Option<_>>()?;
        let at = trials.iter().position(|(_, it)| *it != Verdict::Holds).unwrap_or_default();
        let has_theorem = |entry: &&Entry| {
            entry.proved.iter().any(|(name, theorem)| *name == property && is_proved(theorem))
        };
        let answer = match trials[at].1 {
            Verdict::Violated { steps } => Answer::Fails(steps),
            Verdict::Holds if entries.iter().all(has_theorem) => Answer::Proved,
            Verdict::Holds => Answer::Holds,
            Verdict::Reached | Verdict::Unreachable => return None,
        };
        let is_partly = property == WRITABLE
            && claim(entries[at], "some-key-stays-writable")?.1 == Verdict::Holds;
        let is_calm =
            property == CONVERGENCE.0 && claim(entries[at], property)?.0.kind != Kind::Liveness;
        let words = match answer {
            Answer::Proved => "proved",
            Answer::Holds if property == WRITABLE => "yes",
            Answer::Holds if is_calm => "holds*",
            Answer::Holds => "holds",
            Answer::Fails(_) if is_partly => "some keys",
            Answer::Fails(_) => {
                &column.trials[at].1.map_or("no".to_owned(), |it| format!("no: {it}"))
            }
        };
        let (guarantee, scenario) = (column.title.join(" "), trials[at].0);
        Some(Self { guarantee, property, scenario, trials, answer, words: words.to_owned() })
    }
}

/// Sends a write to each replica of a healthy cluster. A replica that refuses it does not count.
fn round_trips(entry: &Entry) -> Option<RangeInclusive<usize>> {
    const WRITERS: [&[Client]; 3] = [
        &[client(&[write("z", "1", 0)])],
        &[client(&[write("z", "1", 1)])],
        &[client(&[write("z", "1", 2)])],
    ];
    let AnyCluster(cluster) = entry.cluster.any()?;
    let costs = WRITERS.map(|clients| AnyCluster(Cluster { clients, ..cluster.clone() }).costs());
    // Two of the message delays are the client's.
    let trips = || costs.iter().flatten().map(|it| (it.delays - 2).div_ceil(2));
    Some(trips().min()?..=trips().max()?)
}

/// The cell that `name` and `property` select, if `name` is a row such as `design-majority`.
/// Without a `property`, it is the row's first cell.
pub(crate) fn cell(name: &str, property: Option<&str>) -> Result<Option<&'static Cell>, Failure> {
    let row = |name| Designs::claimed().0.iter().find(|it| it.design.name == name);
    let Some(row) = name.strip_prefix("design-").and_then(row) else { return Ok(None) };
    let cell = row.cells.iter().find(|it| property.is_none_or(|name| name == it.property));
    cell.map(Some).ok_or_else(|| {
        let columns = COLUMNS.map(|it| it.property).join(", ");
        Failure::Usage(format!(
            "{name} is a row of the table of designs, whose columns are {columns}"
        ))
    })
}

/// What a reader of a cell has to know beyond its `scenario`, as labelled texts: the settings that
/// decide it, and its other trials.
pub(crate) fn context(scenario: &str, property: &str) -> Vec<(&'static str, String)> {
    let cells =
        scenario.starts_with("design-").then(Designs::claimed).into_iter().flat_map(Designs::cells);
    let own = cells.filter(|(_, cell)| cell.trials.iter().any(|(it, _)| *it == scenario));
    let Some((row, cell)) = own.max_by_key(|(_, it)| it.property == property) else {
        return Vec::new();
    };
    let others = cell.trials.iter().filter(|(it, _)| *it != scenario && cell.property == property);
    let others =
        others.map(|(it, claim)| ("Also in this cell", format!("{it}: {}", words(*claim))));
    [("Design", row.design.about.to_owned())].into_iter().chain(others).collect()
}
