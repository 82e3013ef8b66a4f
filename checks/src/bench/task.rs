//! Defines what a single measurement runs and measures.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::clock::watched;
use super::floor::fill_a_set;
use super::measurement::Measurement;
use crate::catalog::{AnyProtocol, AnyScenario, entries, find, protocols};
use crate::error::Failure;
use crate::explore::{
    End, Engine, Exploration, Reductions, SearchHandle, SearchOptions, Sought, Storage, Supervisor,
};
use crate::resources::Limits;
use crate::run::exploring::Exploring;

/// A measurement with its limits.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Request {
    /// The work to measure.
    pub task: Task,
    /// The memory limit in bytes.
    pub memory: u64,
    /// The time limit.
    pub time: Duration,
}

/// The work that one child process measures.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Task {
    /// A search of a scenario.
    Explore {
        /// The name of the scenario.
        scenario: String,
        /// The search algorithm to measure.
        search: Search,
    },
    /// The lower bound of a search: as many random rows as the search has steps, with as many
    /// different ones as it has states, inserted into a hash set.
    Floor {
        /// The length of a row.
        columns: usize,
        /// The number of different rows.
        states: usize,
        /// The number of inserted rows.
        steps: usize,
    },
    /// All quick scenarios, as by `check run`.
    QuickTier,
    /// The verdicts of all quick scenarios, one after the other on one thread.
    Verdicts {
        /// The search algorithm to measure.
        search: Search,
        /// The time limit of each scenario.
        each: Duration,
    },
}

/// A search algorithm.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Search {
    /// This project's search.
    Engine {
        /// The number of threads.
        threads: usize,
    },
    /// This project's search with compressed states, on one thread.
    Compressed,
    /// Stateright's breadth-first search, on one thread.
    BreadthFirst,
    /// Stateright's depth-first search, on one thread.
    DepthFirst,
}

impl Request {
    /// Takes the measurement in this process.
    ///
    /// # Errors
    /// If there is no such scenario, or the search panicked.
    pub(crate) fn measure(&self) -> Result<Measurement, Failure> {
        match &self.task {
            Task::Explore { scenario, search } => {
                let protocols = protocols();
                self.explore(find(&protocols, scenario)?, *search)
            }
            Task::Floor { columns, states, steps } => {
                let (kinds, taken) = watched(|| fill_a_set(*columns, *states, *steps));
                Ok(Measurement { columns: *columns, states: kinds, steps: *steps, ..taken })
            }
            Task::QuickTier => Ok(self.quick_tier()),
            Task::Verdicts { search, each } => Ok(self.verdicts(*search, *each)),
        }
    }

    fn explore(&self, entry: &AnyScenario, search: Search) -> Result<Measurement, Failure> {
        let compressed = search == Search::Compressed;
        let storage = Storage { compressed, ..Storage::PLAIN };
        let supervisor = Supervisor::new(self.memory).storing(storage);
        let handle = supervisor.watch(self.time);
        let (explored, taken) = watched(|| search.explore(entry, &handle));
        if let End::Panicked { message, .. } = &explored.end {
            let said = format!("{}: {search} panicked: {message}", entry.name);
            return Err(Failure::Usage(said));
        }
        let counted = explored.generated.unwrap_or_default();
        // Stateright counts the first state as a step.
        let is_stateright = matches!(search, Search::BreadthFirst | Search::DepthFirst);
        let steps = counted.saturating_sub(usize::from(is_stateright));
        let (columns, truncated) = (entry.cluster.columns(), handle.cause());
        let Exploration { states, depth, bytes, .. } = explored;
        Ok(Measurement { columns, states, steps, depth, bytes, truncated, ..taken })
    }

    fn verdicts(&self, search: Search, each: Duration) -> Measurement {
        let protocols = protocols();
        let supervisor = Supervisor::new(self.memory);
        let (mut states, mut steps, mut unfinished) = (0, 0, 0);
        let ((), taken) = watched(|| {
            for entry in quick(&protocols) {
                let handle = supervisor.watch(each);
                let explored = search.judge(entry, &handle);
                states += explored.states;
                steps += explored.generated.unwrap_or_default();
                unfinished += usize::from(handle.cause().is_some());
            }
        });
        Measurement { states, steps, unfinished, ..taken }
    }

    fn quick_tier(&self) -> Measurement {
        let protocols = protocols();
        let limits =
            Limits { memory: Some(self.memory), time: Some(self.time), ..Limits::default() };
        let (entries, exploring) = (Vec::from_iter(quick(&protocols)), Exploring::plain(&limits));
        let (outcomes, taken) = watched(|| exploring.explore(&entries, &mut ()));
        let explored = || outcomes.iter().map(|outcome| &outcome.judgement);
        Measurement {
            truncated: explored().find_map(|judgement| judgement.truncated()),
            states: explored().map(|judgement| judgement.exploration.states).sum(),
            steps: explored().filter_map(|judgement| judgement.exploration.generated).sum(),
            ..taken
        }
    }
}

/// The scenarios of the quick tier.
fn quick(protocols: &[AnyProtocol]) -> impl Iterator<Item = &AnyScenario> {
    entries(protocols).filter(|entry| entry.tier == holdfast_cluster::Tier::Quick)
}

impl Search {
    /// The searches that are compared in speed, in the order of their turns.
    pub const IN_SPEED: [Self; 4] = [
        Self::Engine { threads: 1 },
        Self::BreadthFirst,
        Self::Engine { threads: 2 },
        Self::DepthFirst,
    ];

    /// The searches that are compared in memory.
    pub const IN_MEMORY: [Self; 3] =
        [Self::Engine { threads: 1 }, Self::Engine { threads: 2 }, Self::Compressed];

    /// Explores until all verdicts are known, as `check run` does: with symmetry reduction and
    /// merging, if the search has them.
    fn judge(self, entry: &AnyScenario, handle: &Arc<SearchHandle>) -> Exploration {
        match self {
            Self::Engine { threads } => entry.cluster.explore(
                &Sought::Everything,
                SearchOptions::with(Reductions::USUAL).threads(threads),
                handle,
            ),
            Self::Compressed | Self::BreadthFirst | Self::DepthFirst => self.explore(entry, handle),
        }
    }

    fn explore(self, entry: &AnyScenario, handle: &Arc<SearchHandle>) -> Exploration {
        // Without symmetry reduction, which Stateright's searches do not have here.
        let options = match self {
            Self::Engine { threads } => SearchOptions::with(Reductions::None).threads(threads),
            Self::Compressed => SearchOptions::with(Reductions::None),
            Self::BreadthFirst => SearchOptions::by(Engine::Stateright),
            Self::DepthFirst => SearchOptions::by(Engine::StaterightDepthFirst),
        };
        entry.cluster.explore(&Sought::Everything, options, handle)
    }
}

impl fmt::Display for Search {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Engine { threads: 1 } => f.write_str("engine"),
            Self::Engine { threads } => write!(f, "engine, {threads} threads"),
            Self::Compressed => f.write_str("engine, compressed"),
            Self::BreadthFirst => f.write_str("Stateright, breadth first"),
            Self::DepthFirst => f.write_str("Stateright, depth first"),
        }
    }
}

impl fmt::Display for Task {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Explore { scenario, search } => write!(f, "{scenario}: {search}"),
            Self::Floor { columns, .. } => write!(f, "floor: rows of {columns} numbers"),
            Self::QuickTier => f.write_str("quick tier"),
            Self::Verdicts { search, .. } => write!(f, "verdicts of the quick tier: {search}"),
        }
    }
}
