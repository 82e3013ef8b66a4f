//! Counts the cluster's recoveries, so that a replica can tell whether a disk is from before one.
//!
//! After a recovery, a replica uses the ids of its lost updates again. A backup from before that
//! recovery may hold the lost updates, so it must never be merged. Each recovery therefore begins a
//! new *generation*. It first proposes the number to all replicas, so that no later recovery picks
//! a lower one.
//!
//! Both numbers are stored in `removed`, as the tombstones of additions that never happen. Released
//! nodes merge and keep such tombstones, so the formats of disks and messages stay the same.

use crate::{Durable, Told};
use holdfast_contract::vocabulary::{Dot, Map, ReplicaId};

/// The highest counter that nodes accept in a dot.
const LAST: u64 = 1 << 48;

/// One of the two numbers.
#[derive(Clone, Copy)]
pub(crate) enum Generation {
    /// The generation of the state.
    Current,
    /// The highest generation that any recovery has proposed.
    Proposed,
}

impl Generation {
    pub(crate) const BOTH: [Self; 2] = [Self::Current, Self::Proposed];

    pub(crate) const fn addition(self) -> Dot {
        Dot { replica: ReplicaId(0), counter: LAST - self as u64 }
    }

    /// This number in the tombstones `removed`. It is 0 before the first recovery.
    pub(crate) fn of(self, removed: &Map<Dot, Dot>) -> u64 {
        removed.get(&self.addition()).map_or(0, |it| LAST.saturating_sub(it.counter))
    }

    /// Merging keeps the lowest removal, so the numbers count down from the end.
    pub(crate) fn raise(self, removed: &mut Map<Dot, Dot>, number: u64) {
        let counter = LAST.saturating_sub(number.max(self.of(removed))).max(1);
        removed.insert(self.addition(), Dot { replica: ReplicaId(0), counter });
    }
}

impl Durable {
    /// The number of tombstones of set elements in `removed`.
    #[must_use]
    pub fn tombstones(&self) -> usize {
        let is_kept = |it: &&Generation| self.removed.get(&it.addition()).is_some();
        let recoveries = self.reuses().count();
        self.removed.len() - Generation::BOTH.iter().filter(is_kept).count() - recoveries
    }

    /// A state that has this one's generation, and no data. It lacks the proposed generation, which
    /// in a whole state is never below the current one.
    pub(crate) fn generation_only(&self) -> Told {
        let addition = Generation::Current.addition();
        let removed = self.removed.get(&addition).map(|it| (addition, *it));
        Told { removed: removed.into_iter().collect(), ..Self::default().told() }
    }
}
