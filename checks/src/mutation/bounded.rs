//! Explores a scenario with a mutant, within limits that are counted and not timed. The search runs
//! on one thread, so it ends at the same state on every machine and under any load.

use std::sync::Arc;
use std::time::Duration;

use holdfast_cluster::{Tier, Verdict};
use holdfast_switch::counters::with_call_limit;
use serde::{Deserialize, Serialize};

use crate::catalog::{AnyProtocol, AnyScenario};
use crate::explore::{
    Cause, Exploration, Reductions, SearchHandle, SearchOptions, Sought, Supervisor,
};
use crate::verdict::{Judgement, Kind};

/// The size of a search, or a limit on that size.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Work {
    /// The number of explored states.
    pub states: usize,
    /// The number of calls of mutated functions. It limits a mutant that makes each step more
    /// expensive than the one before.
    pub calls: u64,
}

impl Work {
    const UNLIMITED: Self = Self { states: usize::MAX, calls: u64::MAX };

    /// The limit with a mutant, for a scenario that has this size without one. Small scenarios may
    /// grow by a larger factor.
    #[must_use]
    pub fn limit(self) -> Self {
        Self {
            states: self.states.saturating_mul(4).max(100_000),
            calls: self.calls.saturating_mul(20).max(2_000_000),
        }
    }
}

/// The names of the quick scenarios of `protocol`: handwritten, single-replica and generated ones.
#[must_use]
pub fn quick_scenarios(protocol: &AnyProtocol) -> Vec<String> {
    let single_replica = protocol.single_replica_cases();
    let quick = protocol.entries().chain(&single_replica).filter(|entry| entry.tier == Tier::Quick);
    let mut names = Vec::from_iter(quick.map(|entry| entry.name.to_owned()));
    if let Some(generated) = protocol.generated() {
        names.extend(
            generated.plan(Tier::Quick).scenarios().map(|scenario| scenario.name.to_owned()),
        );
    }
    names
}

/// Explores all of `entry`, and measures the search. No mutant may be active.
#[must_use]
pub fn measure(entry: &AnyScenario, supervisor: &Supervisor) -> (Judgement, Work) {
    // Merging would also reach code that no real run reaches.
    judge(entry, supervisor, (&Sought::Everything, Reductions::SymmetryAndLosses), Work::UNLIMITED)
}

/// Explores `entry` up to `limit`, or until a property that it claims to hold is violated.
#[must_use]
pub fn explore(entry: &AnyScenario, supervisor: &Supervisor, limit: Work) -> Judgement {
    let kept = entry.claims.iter().enumerate().filter(|(_, (what, claimed))| {
        what.kind != Kind::Foundation && matches!(claimed, Verdict::Holds | Verdict::Unreachable)
    });
    let kept = Sought::Any(kept.map(|(index, _)| index).collect());
    judge(entry, supervisor, (&kept, Reductions::USUAL), limit).0
}

fn judge(
    entry: &AnyScenario,
    supervisor: &Supervisor,
    (sought, reductions): (&Sought, Reductions),
    limit: Work,
) -> (Judgement, Work) {
    let (exploration, work) = within(limit, supervisor, |handle| {
        entry.cluster.explore(sought, SearchOptions::with(reductions), handle)
    });
    (entry.judgement(exploration), work)
}

/// Runs a `search` on this thread, and stops it at `limit`.
pub(crate) fn within(
    limit: Work,
    supervisor: &Supervisor,
    search: impl FnOnce(&Arc<SearchHandle>) -> Exploration,
) -> (Exploration, Work) {
    let handle = supervisor.watch(Duration::MAX);
    handle.limit_states(limit.states);
    let stopped = Arc::clone(&handle);
    let (exploration, calls) =
        with_call_limit(limit.calls, move || stopped.stop(Cause::Time), || search(&handle));
    let states = exploration.states;
    (exploration, Work { states, calls })
}
