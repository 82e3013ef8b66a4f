//! The report of all measurements.

use serde::{Deserialize, Serialize};

use super::machine::Machine;
use super::measurement::Measurement;
use super::sample::Sample;
use super::task::Search;
use crate::explore::Cause;

/// Below this number of states, empty tables dominate the memory per state.
pub(super) const FEW_STATES: usize = 10_000;

/// The measurements of one run of `check bench`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Report {
    /// The machine on which the measurements were taken.
    pub machine: Machine,
    /// The number of repetitions.
    pub repetitions: usize,
    /// Results by scenario.
    pub compared: Vec<Compared>,
    /// Results of the quick tier.
    pub quick_tier: Option<Tier>,
    /// The time to the verdicts of the quick tier, against Stateright's.
    #[serde(default)]
    pub verdicts: Option<Verdicts>,
    /// The time from starting the program to the verdict on a small scenario, in seconds.
    pub start: Option<Sample>,
}

/// The searches of one scenario.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Compared {
    /// The name of the scenario.
    pub scenario: String,
    /// The number of integers that encode one state.
    pub columns: usize,
    /// The number of states.
    pub states: usize,
    /// The number of steps.
    pub steps: usize,
    /// The depth of the state space, if it is known.
    pub depth: Option<usize>,
    /// Whether all complete searches have the same result.
    pub agree: bool,
    /// Results by search, and the lower bound.
    pub rows: Vec<Row>,
    /// The speedup of a second thread.
    pub second_thread: Option<Sample>,
    /// The speed of one thread, as a share of the lower bound's.
    pub of_floor: Option<Sample>,
}

/// One search of a scenario, or the lower bound.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Row {
    /// The label of the row in the report.
    pub name: String,
    /// The search algorithm, or `None` for the lower bound.
    pub search: Option<Search>,
    /// Steps a second: of processor time for one thread, of elapsed time for several.
    pub rate: Sample,
    /// The speed as a multiple of Stateright's breadth-first search.
    pub times_reference: Option<Sample>,
    /// Bytes of the state tables for each state.
    pub bytes_a_state: Option<Sample>,
    /// Bytes of peak resident memory for each state.
    pub resident_a_state: Option<Sample>,
    /// The elapsed time in seconds.
    pub seconds: Sample,
    /// The share of the time in which each thread had a processor.
    pub share: Sample,
    /// Why the search ended early, if it did.
    pub truncated: Option<Cause>,
}

/// The quick tier, explored with one thread for each core.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Tier {
    /// The number of states.
    pub states: usize,
    /// The elapsed time in seconds.
    pub seconds: Sample,
    /// The processor time of all threads in seconds.
    pub computed: Sample,
    /// Why a search ended early, if one did.
    pub truncated: Option<Cause>,
}

/// The processor time to the verdicts of all quick scenarios, one after the other on one thread.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Verdicts {
    /// The time of this project's search in seconds.
    pub seconds: f64,
    /// The time of Stateright's breadth-first search in seconds.
    pub by_stateright: f64,
    /// The number of scenarios that Stateright did not finish within [`Self::SECONDS_EACH`].
    pub unfinished: usize,
}

impl Verdicts {
    /// The searches, in this order.
    pub(super) const SEARCHES: [Search; 2] = [Search::Engine { threads: 1 }, Search::BreadthFirst];
    /// The time limit of each scenario. Even with it, Stateright needs minutes for the whole tier.
    pub const SECONDS_EACH: u64 = 10;

    /// Stateright's time as a multiple of Holdfast's. It is a lower bound if Stateright did not
    /// finish all scenarios.
    #[must_use]
    pub(crate) fn times(&self) -> f64 {
        self.by_stateright / self.seconds
    }
}

impl Report {
    /// Whether all searches of the same scenario have the same result.
    #[must_use]
    pub(crate) fn agrees(&self) -> bool {
        self.compared.iter().all(|compared| compared.agree)
    }

    /// Why a measurement ended early, if one did.
    #[must_use]
    pub(crate) fn truncated(&self) -> Option<Cause> {
        let rows = self.compared.iter().flat_map(|compared| &compared.rows);
        let tier = self.quick_tier.iter().filter_map(|tier| tier.truncated.clone());
        rows.filter_map(|row| row.truncated.clone()).chain(tier).next()
    }

    /// The scenario with the most states among those that `search` has explored.
    #[must_use]
    pub(crate) fn largest(&self, search: Search) -> Option<&Compared> {
        let explored = self.compared.iter().filter(|compared| compared.row(search).is_some());
        explored.max_by_key(|compared| compared.states)
    }

    /// The row with the greatest spread of speeds, with its scenario.
    #[must_use]
    pub(crate) fn noisiest(&self) -> Option<(&Compared, &Row)> {
        let rows = self.compared.iter().flat_map(|it| it.rows.iter().map(move |row| (it, row)));
        rows.max_by(|(_, one), (_, other)| one.rate.spread().total_cmp(&other.rate.spread()))
    }

    /// The share of the time in which one thread had a processor, over all searches.
    #[must_use]
    pub(crate) fn share(&self) -> Option<Sample> {
        let rows = self.compared.iter().flat_map(|compared| &compared.rows);
        // Very short measurements are not meaningful.
        let long = rows.filter(|row| row.seconds.median > 0.1);
        Sample::of(long.map(|row| row.share.median))
    }
}

impl Compared {
    /// The results of all repetitions, if there are any.
    pub(super) fn of(
        scenario: &str,
        searches: &[(Search, Vec<Measurement>)],
        floor: &[Measurement],
    ) -> Option<Self> {
        let (_, first) = searches.first()?;
        let Measurement { columns, states, steps, depth, .. } = *first.first()?;
        let of = |wanted: Search| {
            let found = searches.iter().find(|(search, _)| *search == wanted);
            found.map(|(_, measured)| measured.as_slice())
        };
        let reference = of(Search::BreadthFirst);
        let named = searches
            .iter()
            .map(|(search, measured)| (search.to_string(), Some(*search), measured.as_slice()));
        let floor_is = format!("floor: rows of {columns} numbers into a set");
        let rows = named.chain([(floor_is, None, floor)]);
        let rows = rows.filter_map(|(name, search, taken)| Row::of(name, search, taken, reference));
        let all = || searches.iter().flat_map(|(_, measured)| measured);
        let through = || all().filter(|measured| measured.truncated.is_none());
        let same = |one: &Measurement| (one.states, one.steps);
        let depths = || through().filter_map(|measured| measured.depth);
        let alone = of(Search::Engine { threads: 1 });
        let ratio = |others: Option<&[Measurement]>, of: fn(&Measurement) -> f64| {
            Sample::of(alone?.iter().zip(others?).map(|(one, other)| of(one) / of(other)))
        };
        Some(Self {
            scenario: scenario.to_owned(),
            columns,
            states,
            steps,
            depth,
            agree: through().all(|one| through().next().is_some_and(|it| same(it) == same(one)))
                && depths().all(|one| depths().next() == Some(one)),
            rows: rows.collect(),
            second_thread: ratio(of(Search::Engine { threads: 2 }), |one| one.wall),
            of_floor: ratio(Some(floor), Measurement::computed_rate),
        })
    }

    /// The row of a search.
    #[must_use]
    pub(crate) fn row(&self, search: Search) -> Option<&Row> {
        self.rows.iter().find(|row| row.search == Some(search))
    }
}

impl Row {
    fn of(
        name: String,
        search: Option<Search>,
        measured: &[Measurement],
        reference: Option<&[Measurement]>,
    ) -> Option<Self> {
        let threads = match search {
            Some(Search::Engine { threads }) => threads,
            Some(Search::Compressed | Search::BreadthFirst | Search::DepthFirst) | None => 1,
        };
        let rate = if threads > 1 { Measurement::wall_rate } else { Measurement::computed_rate };
        let is_reference = search == Some(Search::BreadthFirst);
        let others = reference.filter(|_| !is_reference).unwrap_or_default();
        let ratios = measured.iter().zip(others).map(|(one, other)| rate(one) / rate(other));
        let each = |bytes: fn(&Measurement) -> Option<usize>| {
            let large = measured.iter().filter(|one| one.states >= FEW_STATES);
            Sample::of(large.filter_map(|one| Some(bytes(one)? as f64 / one.states as f64)))
        };
        Some(Self {
            name,
            search,
            rate: Sample::of(measured.iter().map(rate))?,
            times_reference: Sample::of(ratios),
            bytes_a_state: each(|one| one.bytes),
            resident_a_state: each(|one| one.resident),
            seconds: Sample::of(measured.iter().map(|one| one.wall))?,
            share: Sample::of(measured.iter().map(|one| one.share(threads)))?,
            truncated: measured.iter().find_map(|one| one.truncated.clone()),
        })
    }
}

impl Tier {
    /// The results of all repetitions, if there are any.
    pub(super) fn of(measured: &[Measurement]) -> Option<Self> {
        Some(Self {
            states: measured.first()?.states,
            seconds: Sample::of(measured.iter().map(|one| one.wall))?,
            computed: Sample::of(measured.iter().map(|one| one.computed))?,
            truncated: measured.iter().find_map(|one| one.truncated.clone()),
        })
    }
}
