//! Finds the cells of a row that has no claims: a design with changed settings, or a design of a
//! user's protocol.

mod workloads;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use holdfast_cluster::Verdict;
use holdfast_cluster::designs::{PARTLY_WRITABLE, TRIALS, WRITABLE};

use super::exploring::observed;
use crate::catalog::variant::Variant;
use crate::catalog::{AnyProtocol, AnyScenario, is_own};
use crate::designs::{Answer, COLUMNS, Cell, Column, Designs, Row, Tried};
use crate::error::Failure;
use crate::explore::Cause;
use crate::outcome::Outcome;
use crate::resources::Limits;
use crate::schedule::Observer;
use crate::verdict::{Finding, Judged, Kind, Statement, Status};

/// The time limit for one trial, unless `--time` sets another.
const PATIENCE: Duration = Duration::from_secs(20);

/// What a cell blames if only the workloads lose a write.
const WORKLOADS: &str = "some requests";

impl Designs {
    /// The rows of a user's `protocols`.
    pub(crate) fn searched<'a>(
        protocols: impl IntoIterator<Item = &'a AnyProtocol>,
        limits: &Limits,
        observer: &mut dyn Observer,
    ) -> Result<Self, Failure> {
        let designs =
            protocols.into_iter().flat_map(|of| of.designs.iter().map(move |it| (of, it)));
        let row = |(protocol, design)| {
            let variant = Variant::new(protocol, design, std::iter::empty())?;
            let (cells, searched): (_, Vec<_>) =
                COLUMNS.iter().map(|column| search(&variant, column, limits, observer)).unzip();
            let row = Row::new((protocol.name, design), cells, &variant.trial(&TRIALS[0]));
            Ok(Row { searched: searched.concat(), workloads: workloads::counted(&variant), ..row })
        };
        designs.map(row).collect::<Result<_, _>>().map(Self)
    }

    /// The worst status of its searches. A guarantee that a design lacks is no failure.
    pub(crate) fn status(&self) -> Option<Status> {
        let outcomes = self.0.iter().flat_map(|row| &row.searched);
        let panics = outcomes.map(|it| it.judgement.status()).filter(|it| *it == Status::Panicked);
        let cells = self.cells().map(|(_, cell)| match cell.answer {
            Answer::Undecided => Status::Truncated,
            Answer::Proved | Answer::Holds | Answer::Fails(_) => Status::Fine,
        });
        panics.chain(cells).max()
    }

    /// A sentence for each cell that is not decided, with the scenario that leaves it open and why.
    pub(crate) fn open_cells(&self) -> impl Iterator<Item = String> {
        self.cells().filter(|(_, it)| it.answer == Answer::Undecided).map(|(row, cell)| {
            let outcome = row.searched.iter().find(|it| it.entry.name == cell.scenario);
            let why = outcome.map(why_open).unwrap_or_default();
            let Cell { guarantee, scenario, .. } = cell;
            format!("The cell \"{guarantee}\" is not decided by {scenario}{why}")
        })
    }
}

/// The end of a sentence about a scenario that decides nothing.
pub(crate) fn why_open(Outcome { judgement, .. }: &Outcome<'_>) -> String {
    let mut wrong = judgement.judged.iter().filter(|it| is_basis(it) && it.is_wrong());
    match (judgement.truncated(), wrong.next().map(|it| it.statement)) {
        (Some(cause), _) => format!(", whose search ended early: {cause}."),
        (None, Some(Statement { name, sentence, kind: Kind::Witness })) => {
            format!(", which never reaches its witness {name}: {sentence}")
        }
        (None, Some(Statement { name, .. })) => format!(", which violates {name}."),
        (None, None) => ".".to_owned(),
    }
}

/// Explores the trials of one cell until one fails, and takes random runs if none does. A cell of a
/// user's design that still holds then faces the workloads. Returns the cell and its searches.
fn search(
    variant: &Variant<'_>,
    column: &Column,
    limits: &Limits,
    observer: &mut dyn Observer,
) -> (Cell, Vec<Outcome<'static>>) {
    let property = column.property;
    let mut all = Vec::new();
    let fails = |all: &[(Outcome<'_>, _)]| {
        all.iter().any(|(it, _)| finding(it, property).is_some_and(Finding::is_violation))
    };
    for trial in column.trials() {
        if !fails(&all) {
            all.push((explored(variant.trial(trial), limits, observer), trial.cause));
        }
    }
    // A random run has any number of crashes, but loses no machine.
    let run = (!fails(&all) && property != WRITABLE).then(|| variant.failing_run(property));
    let failing_run = run.flatten().map(|entry| (explored(entry, limits, observer), "random run"));
    let has_failing_run = failing_run.is_some();
    all.extend(failing_run);
    let mut tried = Vec::from_iter(all.iter().map(|(outcome, cause)| Tried {
        entry: outcome.entry,
        cause,
        verdict: verdict(outcome, property),
        is_partly_writable: verdict(outcome, PARTLY_WRITABLE) == Some(Verdict::Holds),
    }));
    // A run may also fail by a panic, or be too long to search again.
    if let Some(run) = tried.last_mut().filter(|_| has_failing_run) {
        run.verdict.take_if(|it| *it == Verdict::Holds);
    }
    if is_own() && tried.iter().all(|it| it.verdict == Some(Verdict::Holds)) {
        for outcome in workloads::against(variant, property, limits) {
            let (entry, verdict) = (outcome.entry, verdict(&outcome, property));
            tried.push(Tried { entry, cause: WORKLOADS, verdict, is_partly_writable: false });
            all.push((outcome, WORKLOADS));
        }
    }
    let mut cell = Cell::of(column, &tried, &|_| false, variant.newly_gives_up(property));
    // A limit is no news where the original row has the guarantee in spite of it.
    let was_kept = claimed(variant, column).is_some_and(|it| it.answer.is_yes());
    if (!was_kept || variant.has_a_new_limit(property)) && !fails(&all) {
        cell.caveat = variant.limit(property);
        cell.words.extend(cell.caveat.map(|_| '†'));
    }
    (cell, all.into_iter().map(|(outcome, _)| outcome).collect())
}

/// The result of a search of `entry`. Several cells share a trial, so it is remembered.
fn explored(entry: AnyScenario, limits: &Limits, observer: &mut dyn Observer) -> Outcome<'static> {
    type Slot = Arc<Mutex<Option<Outcome<'static>>>>;
    static KNOWN: Mutex<BTreeMap<&str, Slot>> = Mutex::new(BTreeMap::new());
    let slot = Arc::clone(
        KNOWN.lock().unwrap_or_else(PoisonError::into_inner).entry(entry.name).or_default(),
    );
    let mut known = slot.lock().unwrap_or_else(PoisonError::into_inner);
    known.take_if(|it| it.judgement.truncated() == Some(Cause::Interrupted));
    let outcome = known.get_or_insert_with(|| {
        let limits = Limits { time: limits.time.or(Some(PATIENCE)), ..*limits };
        // The leak is bounded by the rows that a user opens.
        observed(&[Box::leak(Box::new(entry))], &limits, false, observer).swap_remove(0)
    });
    outcome.clone()
}

fn finding(outcome: &Outcome<'_>, property: &str) -> Option<Finding> {
    Some(outcome.judgement.judged[outcome.entry.selected(property)?].finding)
}

/// The verdict on `property`. It holds only if the search has reached all witnesses, and has
/// rightly dropped the messages that the protocol calls obsolete.
fn verdict(outcome: &Outcome<'_>, property: &str) -> Option<Verdict> {
    let Finding::Decided(verdict) = finding(outcome, property)? else { return None };
    let mut basis = outcome.judgement.judged.iter().filter(|it| is_basis(it));
    (verdict != Verdict::Holds || basis.all(|it| it.is_fine())).then_some(verdict)
}

const fn is_basis(judged: &Judged) -> bool {
    matches!(judged.statement.kind, Kind::Witness | Kind::Foundation)
}

/// The cell that `name` and `property` select, if `name` is a row such as `design-majority` or
/// `design-majority+ack=async`. Without a `property`, it is the row's first cell.
/// It comes with its searches, of which a built-in row needs none.
pub(crate) fn cell(
    protocols: &[AnyProtocol],
    (name, property): (&str, Option<&str>),
    limits: &Limits,
    observer: &mut dyn Observer,
) -> Result<Option<(Cell, Vec<Outcome<'static>>)>, Failure> {
    let Some((variant, "")) = Variant::named(protocols, name).transpose()? else { return Ok(None) };
    let Some(column) = COLUMNS.iter().find(|it| property.is_none_or(|own| own == it.property))
    else {
        let columns = COLUMNS.map(|it| it.property).join(", ");
        return Err(Failure::Usage(format!(
            "{name} is a row of the table of designs, whose columns are {columns}"
        )));
    };
    Ok(Some(match claimed(&variant, column).filter(|_| variant.changes.is_empty()) {
        Some(cell) => (cell.clone(), Vec::new()),
        None => search(&variant, column, limits, observer),
    }))
}

/// The cell of the built-in row that `variant` has changed.
fn claimed(variant: &Variant<'_>, column: &Column) -> Option<&'static Cell> {
    let mut cells = Designs::claimed().cells();
    let own = cells
        .find(|(row, it)| row.design.name == variant.origin.name && it.property == column.property);
    own.map(|(_, cell)| cell)
}
