//! The order and repetitions of measurements.

use std::time::Duration;

use super::machine::Machine;
use super::measurement::Measurement;
use super::process::{Processes, SMALL};
use super::report::{Compared, Report, Tier, Verdicts};
use super::sample::Sample;
use super::task::{Request, Search, Task};
use crate::error::Failure;

/// A scenario with more than a million states that every search can finish.
const MILLION: &str = "duplicate-reaches-later-leaders";
/// A scenario with some hundred thousand states.
const MIDDLE: &str = "removed-replica-is-not-waited-for";
/// A scenario with the three invariants, which cost more than its steps.
const INVARIANTS: &str = "design-certification-write";
/// A scenario with more than ten million states.
const TEN_MILLION: &str = "promise-outlives-its-lease-at-length";

/// Several searches of one scenario.
#[derive(Clone, Debug)]
pub struct Comparison {
    /// The name of the scenario.
    pub scenario: String,
    /// The searches, in turn.
    pub searches: Vec<Search>,
    /// Whether the lower bound is measured, too.
    pub floor: bool,
}

impl Comparison {
    /// All searches that are compared in speed.
    #[must_use]
    pub(crate) fn in_speed(scenario: &str) -> Self {
        Self { scenario: scenario.to_owned(), searches: Search::IN_SPEED.into(), floor: true }
    }

    /// All searches that are compared in memory, for a scenario that may be too large for
    /// Stateright.
    #[must_use]
    pub(crate) fn in_memory(scenario: &str) -> Self {
        Self { scenario: scenario.to_owned(), searches: Search::IN_MEMORY.into(), floor: false }
    }
}

/// A plan of measurements.
#[derive(Clone, Debug)]
pub struct Plan {
    /// The comparisons, in turn.
    pub comparisons: Vec<Comparison>,
    /// Whether the quick tier is measured, and once the time to its verdicts against Stateright's.
    pub quick_tier: bool,
    /// Whether the time from start to verdict is measured.
    pub start: bool,
    /// The number of repetitions.
    pub repetitions: usize,
    /// The memory limit of each measurement, in bytes.
    pub memory: u64,
    /// The time limit of each measurement.
    pub time: Duration,
}

impl Plan {
    /// The default plan: speed with a large, a middle and a small scenario and with the three
    /// invariants, memory with a very large one, the quick tier, and the startup time.
    #[must_use]
    pub fn usual() -> Self {
        let in_speed = [MILLION, MIDDLE, INVARIANTS, SMALL].map(Comparison::in_speed);
        let in_memory = Comparison::in_memory(TEN_MILLION);
        Self {
            comparisons: in_speed.into_iter().chain([in_memory]).collect(),
            quick_tier: true,
            start: true,
            repetitions: 3,
            memory: 8 << 30,
            time: Duration::from_mins(10),
        }
    }

    /// The number of measuring processes.
    #[must_use]
    pub(crate) fn measurements(&self) -> usize {
        let of_one = |it: &Comparison| it.searches.len() + usize::from(it.floor);
        let others = usize::from(self.quick_tier) + usize::from(self.start);
        let verdicts = if self.quick_tier { Verdicts::SEARCHES.len() } else { 0 };
        verdicts + self.repetitions * (self.comparisons.iter().map(of_one).sum::<usize>() + others)
    }

    /// Runs the plan, and reports each measurement to `begun` when it starts.
    ///
    /// # Errors
    /// If a measurement fails.
    pub fn run(
        &self,
        processes: &Processes,
        mut begun: impl FnMut(String),
    ) -> Result<Report, Failure> {
        let mut measure = |task: Task| {
            begun(task.to_string());
            processes.measure(&Request { task, memory: self.memory, time: self.time })
        };
        let mut turns: Vec<_> = self.comparisons.iter().map(Turns::new).collect();
        let (mut tier, mut start) = (Vec::new(), Vec::new());
        for _ in 0..self.repetitions {
            for turns in &mut turns {
                turns.take(&mut measure)?;
            }
            if self.quick_tier {
                tier.push(measure(Task::QuickTier)?);
            }
            if self.start {
                start.push(processes.start_to_verdict()?.as_secs_f64());
            }
        }
        let mut verdicts = None;
        if self.quick_tier {
            let each = Duration::from_secs(Verdicts::SECONDS_EACH);
            let [ours, stateright] =
                Verdicts::SEARCHES.map(|search| measure(Task::Verdicts { search, each }));
            let seconds = ours?.computed;
            let Measurement { computed: by_stateright, unfinished, .. } = stateright?;
            verdicts = Some(Verdicts { seconds, by_stateright, unfinished });
        }
        let compared =
            |of: &Turns<'_>| Compared::of(&of.comparison.scenario, &of.searches, &of.floor);
        Ok(Report {
            machine: Machine::this(),
            repetitions: self.repetitions,
            compared: turns.iter().filter_map(compared).collect(),
            quick_tier: Tier::of(&tier),
            verdicts,
            start: Sample::of(start),
        })
    }
}

/// The measurements of one scenario, by repetition.
struct Turns<'a> {
    comparison: &'a Comparison,
    searches: Vec<(Search, Vec<Measurement>)>,
    floor: Vec<Measurement>,
}

impl<'a> Turns<'a> {
    fn new(comparison: &'a Comparison) -> Self {
        let searches = comparison.searches.iter().map(|search| (*search, Vec::new())).collect();
        Self { comparison, searches, floor: Vec::new() }
    }

    fn take(
        &mut self,
        measure: &mut impl FnMut(Task) -> Result<Measurement, Failure>,
    ) -> Result<(), Failure> {
        let Comparison { scenario, floor, .. } = self.comparison;
        for (search, measured) in &mut self.searches {
            measured.push(measure(Task::Explore { scenario: scenario.clone(), search: *search })?);
        }
        let first = self.searches.first().and_then(|(_, measured)| measured.last());
        if let (true, Some(first)) = (floor, first) {
            let Measurement { columns, states, steps, .. } = *first;
            self.floor.push(measure(Task::Floor { columns, states, steps })?);
        }
        Ok(())
    }
}
