//! Implements replicated counters (PN-counters). Each replica's increments and decrements are
//! summed separately, so concurrent updates do not conflict.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::CounterRule;
use holdfast_contract::vocabulary::ReplicaId;

/// A PN-counter. `sums` has the increments and decrements that each replica has accepted. `given`
/// has the escrow quota that was transferred between each pair of replicas.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Counter {
    pub(crate) sums: BTreeMap<ReplicaId, Sum>,
    /// For each pair of giver and receiver, the total escrow quota (permission to decrement)
    /// transferred so far. Totals only grow.
    pub(crate) given: BTreeMap<(ReplicaId, ReplicaId), u64>,
    /// The part of each replica's sum that deletions of the key have removed.
    pub(crate) cleared: BTreeMap<ReplicaId, Sum>,
}

/// One replica's share of a counter: the total of its increments, and the total of its decrements.
/// Both totals only grow.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub struct Sum {
    /// The total of the increments.
    pub plus: u64,
    /// The total of the decrements, as a positive number.
    pub minus: u64,
}

impl Sum {
    /// This sum after adding `amount`, which may be negative.
    #[must_use]
    pub const fn with(self, amount: i64) -> Self {
        let Self { plus, minus } = self;
        if amount >= 0 {
            Self { plus: plus.saturating_add(amount.unsigned_abs()), minus }
        } else {
            Self { plus, minus: minus.saturating_add(amount.unsigned_abs()) }
        }
    }

    /// The greater of each total.
    pub(crate) fn joined(self, other: Self) -> Self {
        Self { plus: self.plus.max(other.plus), minus: self.minus.max(other.minus) }
    }

    /// The increments minus the decrements.
    #[must_use]
    pub(crate) fn total(self) -> i128 {
        i128::from(self.plus) - i128::from(self.minus)
    }
}

impl Counter {
    /// A counter with these `sums` and transfers of escrow quota, which was never deleted.
    #[must_use]
    pub const fn new(
        sums: BTreeMap<ReplicaId, Sum>,
        given: BTreeMap<(ReplicaId, ReplicaId), u64>,
    ) -> Self {
        Self { sums, given, cleared: BTreeMap::new() }
    }

    /// Whether the counter has an update that no deletion has removed.
    #[must_use]
    pub(crate) fn is_used(&self) -> bool {
        self.sums.iter().any(|(replica, sum)| self.cleared.get(replica) != Some(sum))
    }

    /// The value that readers see: the total, clamped to the range of `i64`.
    #[must_use]
    pub fn value(&self) -> i64 {
        let total = self.total();
        let nearest = if total < 0 { i64::MIN } else { i64::MAX };
        i64::try_from(total).unwrap_or(nearest)
    }

    /// The increments minus the decrements, over all replicas, without the deleted ones.
    #[must_use]
    pub fn total(&self) -> i128 {
        let total = |sums: &BTreeMap<_, Sum>| sums.values().map(|sum| sum.total()).sum::<i128>();
        total(&self.sums) - total(&self.cleared)
    }

    /// The increments and decrements that `replica` has accepted.
    #[must_use]
    pub fn of(&self, replica: ReplicaId) -> Sum {
        self.sums.get(&replica).copied().unwrap_or_default()
    }

    /// The total escrow quota (permission to decrement) that replica `from` has given to replica
    /// `to`.
    #[must_use]
    pub fn given(&self, from: ReplicaId, to: ReplicaId) -> u64 {
        self.given.get(&(from, to)).copied().unwrap_or_default()
    }

    /// The escrow quota of `replica`: the amount by which it may decrement the counter without
    /// asking other replicas. The quota is its own increments minus its own decrements, plus the
    /// quota that it has received, minus the quota that it has given away.
    #[must_use]
    pub fn rights(&self, replica: ReplicaId) -> i128 {
        let moved = self.given.iter().map(|((from, to), rights)| {
            i128::from(*rights) * (i128::from(*to == replica) - i128::from(*from == replica))
        });
        self.of(replica).total() + moved.sum::<i128>()
    }

    /// The replicas that have updated the counter, or have given or received escrow quota. A
    /// replica may appear more than once.
    pub fn replicas(&self) -> impl Iterator<Item = ReplicaId> {
        let gifts = self.given.keys().flat_map(|(from, to)| [*from, *to]);
        self.sums.keys().copied().chain(gifts)
    }

    /// Records that the total escrow quota that replica `from` has given to replica `to` is at
    /// least `rights`.
    pub(crate) fn give(&mut self, from: ReplicaId, to: ReplicaId, rights: u64) {
        let rights = rights.max(self.given(from, to));
        self.given.insert((from, to), rights);
    }

    /// Adds `amount` to the sum of `replica`. This is not idempotent, so the caller must filter out
    /// duplicates.
    pub fn add(&mut self, replica: ReplicaId, amount: i64) {
        self.sums.insert(replica, self.of(replica).with(amount));
    }

    /// Raises the stored totals of the increments and decrements of `replica` to the totals in
    /// `sum`. A duplicate or outdated `sum` changes nothing.
    pub(crate) fn bring(&mut self, replica: ReplicaId, sum: Sum) {
        self.sums.insert(replica, self.of(replica).joined(sum));
    }

    /// Removes the updates that led to these `sums`. Later and concurrent ones still count.
    pub(crate) fn clear(&mut self, sums: &BTreeMap<ReplicaId, Sum>) {
        for (replica, sum) in sums {
            let cleared = self.cleared.entry(*replica).or_default();
            *cleared = cleared.joined(*sum);
        }
    }

    /// Merges another replica's copy of this counter into this one.
    pub fn merge(&mut self, rule: CounterRule, other: &Self) {
        for ((from, to), rights) in &other.given {
            self.give(*from, *to, *rights);
        }
        self.clear(&other.cleared);
        match rule {
            CounterRule::PerReplica | CounterRule::Additions => {
                for (replica, sum) in &other.sums {
                    self.bring(*replica, *sum);
                }
            }
            CounterRule::LargerTotal => {
                if other.total() > self.total() {
                    self.sums.clone_from(&other.sums);
                }
            }
            CounterRule::SumOfTotals => {
                for (replica, sum) in &other.sums {
                    let own = self.of(*replica);
                    let plus = own.plus.saturating_add(sum.plus);
                    let minus = own.minus.saturating_add(sum.minus);
                    self.sums.insert(*replica, Sum { plus, minus });
                }
            }
        }
    }
}
