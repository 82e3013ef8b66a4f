//! The time, memory and threads that a run may use, and the flags that limit them.

use std::time::Duration;

use clap::{Args, ValueEnum};
use holdfast_cluster::Tier;

use crate::explore::{Reductions, Storage};
use crate::explore::{Resources, cores};
use crate::files::size_field;
use holdfast_text::{duration, size};

/// A selection of scenarios, by how long they take.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
pub(crate) enum Tiers {
    /// Scenarios that take seconds.
    #[default]
    Quick,
    /// Scenarios that take minutes.
    Thorough,
    /// All scenarios.
    All,
}

impl Tiers {
    /// Whether the selection includes `tier`.
    #[must_use]
    pub(crate) fn include(self, tier: Tier) -> bool {
        match (self, tier) {
            (Self::All, _) | (Self::Quick, Tier::Quick) | (Self::Thorough, Tier::Thorough) => true,
            (Self::Quick, Tier::Thorough) | (Self::Thorough, Tier::Quick) => false,
        }
    }
}

/// Limits on a search.
#[derive(Args, Clone, Copy, Debug, Default)]
pub struct Limits {
    /// The number of threads [default: the number of cores]. Several scenarios run in parallel with
    /// one thread each, while a single scenario uses all threads.
    #[arg(long, value_name = "N", value_parser = threads)]
    pub(crate) threads: Option<usize>,
    /// The memory limit of the process. States that exceed it are written to disk [default: 6G, or
    /// 16G for thorough scenarios, but at most three quarters of the machine's memory].
    #[arg(long, value_name = "SIZE", value_parser = size)]
    pub(crate) memory: Option<u64>,
    /// The time limit of each scenario [default: 2m, or 1h for thorough scenarios].
    #[arg(long, value_name = "TIME", value_parser = duration)]
    pub(crate) time: Option<Duration>,
    /// Turns off two reductions of the state space: symmetry reduction, and the merging of states
    /// that differ only in the messages in flight.
    #[arg(long)]
    pub(crate) full: bool,
}

impl Limits {
    /// The resources for scenarios of `tiers`.
    #[must_use]
    pub fn resources(&self, mut tiers: impl Iterator<Item = Tier>, fail_fast: bool) -> Resources {
        let usual = if tiers.any(|tier| tier == Tier::Thorough) { 16 << 30 } else { 6 << 30 };
        self.resources_of(usual, fail_fast)
    }

    /// The resources for everything that `check ask` explores for one question.
    pub(crate) fn of_a_question(&self) -> Resources {
        self.resources_of(12 << 30, false)
    }

    /// The resources with a default of `usual` bytes of memory, which is reduced on a small
    /// machine.
    fn resources_of(&self, usual: u64, fail_fast: bool) -> Resources {
        Resources {
            threads: self.threads.unwrap_or_else(cores),
            memory: self.memory.unwrap_or_else(|| usual.min(most_of_the_machine())),
            whole: self.full,
            fail_fast,
            storage: Storage::PLAIN,
        }
    }

    /// The reductions that a search may use.
    pub(crate) const fn reductions(&self) -> Reductions {
        if self.full { Reductions::None } else { Reductions::USUAL }
    }

    /// The time limit for a scenario of `tier`.
    #[must_use]
    pub fn time(&self, tier: Tier) -> Duration {
        self.time.unwrap_or(match tier {
            Tier::Quick => Duration::from_mins(2),
            Tier::Thorough => Duration::from_hours(1),
        })
    }
}

/// Three quarters of the machine's memory, if the system reports its size.
fn most_of_the_machine() -> u64 {
    size_field("/proc/meminfo", "MemTotal").map_or(u64::MAX, |bytes| bytes / 4 * 3)
}

fn threads(text: &str) -> Result<usize, String> {
    match text.parse() {
        Ok(count @ 1..=256) => Ok(count),
        Ok(_) | Err(_) => Err(format!("\"{text}\" is not a number from 1 to 256")),
    }
}
