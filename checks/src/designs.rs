//! The table of designs against their guarantees and prices.
//!
//! Each protocol lists its designs. A cell combines the scenarios `design-ROW-TRIAL`, where a
//! *trial* is a choice of clients and faults that is the same in every row. The answers of the
//! built-in rows are claimed in their scenarios, and a run searches for those of other rows.

use std::ops::RangeInclusive;
use std::sync::LazyLock;

use holdfast_cluster::designs::{FRESH, PARTLY_WRITABLE, TRIALS, Trial, WRITABLE};
use holdfast_cluster::invariants::{CONVERGENCE, DURABILITY, INTERSECTION};
use holdfast_cluster::latency::NEAR_AND_FAR;
use holdfast_cluster::script::{client, write};
use holdfast_cluster::{Client, Cluster, Verdict};
use holdfast_contract::settings::{Design, GivenUp};
use holdfast_prove::theorem::Theorem;
use holdfast_space::any::AnyCluster;

pub(crate) use crate::answer::Answer;
use crate::answer::Evidence;
use crate::catalog::Setting;
use crate::catalog::variant::Variant;
use crate::catalog::{AnyScenario, entries, protocols};
use crate::outcome::Outcome;
use crate::verdict::{Kind, words};

/// The protocols, by their number of leaders.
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
}

pub(crate) const COLUMNS: [Column; 5] = [
    Column { title: ["no acknowledged", "write is lost"], property: DURABILITY.0 },
    Column { title: ["quorums", "intersect"], property: INTERSECTION.0 },
    Column { title: ["replicas", "converge"], property: CONVERGENCE.0 },
    Column { title: ["reads are", "fresh"], property: FRESH },
    Column { title: ["writes with one", "replica down"], property: WRITABLE },
];

/// The heading of the last column, which has no property.
pub(crate) const LATENCY: [&str; 2] = ["write ms", "near/far"];

impl Column {
    pub(crate) fn trials(&self) -> impl Iterator<Item = &'static Trial> {
        TRIALS.iter().filter(|it| it.properties.contains(&self.property))
    }
}

/// What one design guarantees.
#[derive(Clone)]
pub(crate) struct Cell {
    /// The heading of its column.
    pub(crate) guarantee: String,
    pub(crate) property: &'static str,
    /// The first trial that fails, or else the first that is not decided, or else the first.
    pub(crate) scenario: &'static str,
    /// The scenario of each trial that is decided, with its verdict.
    pub(crate) trials: Vec<(&'static str, Verdict)>,
    pub(crate) answer: Answer,
    pub(crate) words: String,
    /// The limit that the sign † in its words stands for.
    pub(crate) caveat: Option<GivenUp>,
}

/// One scenario of a cell.
pub(crate) struct Tried<'a> {
    pub(crate) entry: &'a AnyScenario,
    /// What the cell blames if the scenario loses a write.
    pub(crate) cause: &'static str,
    /// The verdict on the cell's property, if it is decided.
    pub(crate) verdict: Option<Verdict>,
    pub(crate) is_partly_writable: bool,
}

#[derive(Clone)]
pub(crate) struct Row {
    pub(crate) group: &'static str,
    pub(crate) design: Design<Vec<Setting>>,
    pub(crate) cells: Vec<Cell>,
    /// The round trips between replicas before a write is acknowledged. They depend on which
    /// replica the client asks.
    pub(crate) round_trips: Option<RangeInclusive<usize>>,
    pub(crate) latency: Latency,
    /// The searches behind the cells, unless the row has claims.
    pub(crate) searched: Vec<Outcome<'static>>,
    /// For a user's design, the numbers of workloads that were explored, and that were not tried.
    pub(crate) workloads: (usize, usize),
}

/// The milliseconds of a write, for a client at the first site and for one at the far site.
pub(crate) type Latency = [Option<RangeInclusive<u64>>; 2];

#[derive(Clone)]
pub(crate) struct Designs(pub(crate) Vec<Row>);

type IsProved<'a> = &'a dyn Fn(&Theorem) -> bool;

impl Designs {
    /// The table as its scenarios claim it, without a search or a proof.
    pub(crate) fn claimed() -> &'static Self {
        static CLAIMED: LazyLock<Designs> = LazyLock::new(|| {
            let protocols = protocols();
            let all = Vec::from_iter(entries(&protocols));
            let designs = GROUPS.iter().flat_map(|(group, name)| {
                let protocol = protocols.iter().filter(|it| it.name == *name);
                protocol.flat_map(|it| &it.designs).map(|design| (*group, design))
            });
            Designs(designs.filter_map(|it| Row::claimed(it, &all, &|_| true)).collect())
        });
        &CLAIMED
    }

    /// The rows whose scenarios are all among those whose claims a search has `confirmed`.
    pub(crate) fn of(confirmed: &[&AnyScenario], is_proved: IsProved<'_>) -> Option<Self> {
        confirmed.iter().find(|it| it.name.starts_with("design-"))?;
        let rows = Self::claimed().0.iter();
        let rows = rows.filter_map(|it| Row::claimed((it.group, &it.design), confirmed, is_proved));
        Some(Self(rows.collect())).filter(|it| !it.0.is_empty())
    }

    pub(crate) fn cells(&self) -> impl Iterator<Item = (&Row, &Cell)> {
        self.0.iter().flat_map(|row| row.cells.iter().map(move |cell| (row, cell)))
    }

    pub(crate) fn groups(&self) -> impl Iterator<Item = &[Row]> {
        self.0.chunk_by(|one, other| one.group == other.group)
    }
}

impl Row {
    fn claimed(
        (group, design): (&'static str, &Design<Vec<Setting>>),
        entries: &[&AnyScenario],
        is_proved: IsProved<'_>,
    ) -> Option<Self> {
        let find = |trial: &Trial| {
            let name = format!("design-{}-{}", design.name, trial.name);
            entries.iter().copied().find(|it| it.name == name)
        };
        let tried = |trial: &Trial, property| {
            let entry = find(trial)?;
            let claim = |name| Some(entry.claims.iter().find(|it| it.0.name == name)?.1);
            let is_partly_writable = claim(PARTLY_WRITABLE) == Some(Verdict::Holds);
            let verdict = Some(claim(property)?);
            Some(Tried { entry, cause: trial.cause, verdict, is_partly_writable })
        };
        let cells = COLUMNS.iter().map(|column| {
            let trials = column.trials().map(|trial| tried(trial, column.property));
            Some(Cell::of(column, &trials.collect::<Option<Vec<_>>>()?, is_proved, false))
        });
        Some(Self::new((group, design), cells.collect::<Option<_>>()?, find(&TRIALS[0])?))
    }

    /// The row with these `cells`, whose prices are those of the cluster of `entry`.
    pub(crate) fn new(
        (group, design): (&'static str, &Design<Vec<Setting>>),
        cells: Vec<Cell>,
        entry: &AnyScenario,
    ) -> Self {
        let (round_trips, latency) = (round_trips(entry), latency(entry));
        let (design, searched, workloads) = (design.clone(), Vec::new(), (0, 0));
        Self { group, design, cells, round_trips, latency, searched, workloads }
    }
}

impl Cell {
    /// The cell for `all` its trials. `is_limited` says that a limit applies to their faults.
    pub(crate) fn of(
        column: &Column,
        all: &[Tried<'_>],
        is_proved: IsProved<'_>,
        is_limited: bool,
    ) -> Self {
        let property = column.property;
        let fails = all.iter().find(|it| matches!(it.verdict, Some(Verdict::Violated { .. })));
        let deciding = fails.or(all.iter().find(|it| it.verdict.is_none())).unwrap_or(&all[0]);
        let has_theorem = |Tried { entry, .. }: &Tried<'_>| {
            entry.proved().iter().any(|(name, theorem)| *name == property && is_proved(theorem))
        };
        let answer = Answer::of(Evidence {
            violation: match deciding.verdict {
                Some(Verdict::Violated { steps }) => Some(steps),
                Some(Verdict::Holds | Verdict::Reached | Verdict::Unreachable) | None => None,
            },
            is_exhausted: deciding.verdict == Some(Verdict::Holds),
            has_theorem: all.iter().all(has_theorem),
            is_limited,
        });
        let is_live = deciding.entry.claims.iter().any(|it| it.0.kind == Kind::Liveness);
        let words = match answer {
            Answer::Proved => "proved",
            Answer::Holds if property == WRITABLE => "yes",
            Answer::Holds if property == CONVERGENCE.0 && !is_live => "holds*",
            Answer::Holds => "holds",
            Answer::Fails(_) if property == WRITABLE && deciding.is_partly_writable => "some keys",
            Answer::Fails(_) if property == DURABILITY.0 => &format!("loses: {}", deciding.cause),
            Answer::Fails(_) => "no",
            Answer::Undecided if deciding.verdict == Some(Verdict::Holds) => "not guaranteed",
            Answer::Undecided => "not decided",
        };
        let trials = all.iter().filter_map(|it| Some((it.entry.name, it.verdict?))).collect();
        let (guarantee, scenario) = (column.title.join(" "), deciding.entry.name);
        Self {
            guarantee,
            property,
            scenario,
            trials,
            answer,
            words: words.to_owned(),
            caveat: None,
        }
    }
}

/// Sends a write to each replica of a healthy cluster. A replica that refuses it does not count.
fn round_trips(entry: &AnyScenario) -> Option<RangeInclusive<usize>> {
    const WRITERS: [&[Client]; 3] = [
        &[client(&[write("z", "1", 0)])],
        &[client(&[write("z", "1", 1)])],
        &[client(&[write("z", "1", 2)])],
    ];
    let AnyCluster(cluster) = &entry.cluster;
    let writers = WRITERS.into_iter().take(cluster.replicas().count());
    let costs = writers.map(|clients| AnyCluster(Cluster { clients, ..cluster.clone() }).costs());
    // Two of the message delays are the client's.
    let trips = Vec::from_iter(costs.flatten().map(|it| (it.delays - 2).div_ceil(2)));
    Some(*trips.iter().min()?..=*trips.iter().max()?)
}

pub(crate) fn latency(entry: &AnyScenario) -> Latency {
    NEAR_AND_FAR.map(|site| entry.cluster.write_latency(site))
}

/// What a reader of a cell has to know beyond its `scenario`, as labelled texts: the settings that
/// decide it, and its other trials.
pub(crate) fn context(scenario: &str, property: &str) -> Vec<(&'static str, String)> {
    if !scenario.starts_with("design-") {
        return Vec::new();
    }
    let cells = Designs::claimed().cells();
    let own = cells.filter(|(_, cell)| cell.trials.iter().any(|(it, _)| *it == scenario));
    let Some((row, cell)) = own.max_by_key(|(_, it)| it.property == property) else {
        let protocols = protocols();
        let variant = Variant::named(&protocols, scenario).and_then(Result::ok);
        return Vec::from_iter(variant.map(|(it, _)| ("Design", it.about())));
    };
    let others = cell.trials.iter().filter(|(it, _)| *it != scenario && cell.property == property);
    let others =
        others.map(|(it, claim)| ("Also in this cell", format!("{it}: {}", words(*claim))));
    [("Design", row.design.about.to_owned())].into_iter().chain(others).collect()
}
