//! Counters: how concurrent additions are merged.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::CounterRule;
use holdfast_contract::vocabulary::ReplicaId;

/// Additions at a key, by the replica that accepted them.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Counter {
    pub(crate) sums: BTreeMap<ReplicaId, Sum>,
    /// Escrow rights to take away, by giver and receiver. Each number only grows.
    pub(crate) given: BTreeMap<(ReplicaId, ReplicaId), u64>,
}

/// Sum of one replica's additions and removals, each of which only grows.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub struct Sum {
    /// Total of the additions.
    pub plus: u64,
    /// Total of the removals.
    pub minus: u64,
}

impl Sum {
    /// The sum after another addition.
    #[must_use]
    pub const fn with(self, amount: i64) -> Self {
        let Self { plus, minus } = self;
        if amount >= 0 {
            Self { plus: plus.saturating_add(amount.unsigned_abs()), minus }
        } else {
            Self { plus, minus: minus.saturating_add(amount.unsigned_abs()) }
        }
    }

    /// Additions less removals.
    #[must_use]
    pub fn total(self) -> i128 {
        i128::from(self.plus) - i128::from(self.minus)
    }
}

impl Counter {
    /// Whether the counter has any additions or removals.
    #[must_use]
    pub fn is_used(&self) -> bool {
        !self.sums.is_empty()
    }

    /// The number that readers see, clamped to its range.
    #[must_use]
    pub fn value(&self) -> i64 {
        let total = self.total();
        let nearest = if total < 0 { i64::MIN } else { i64::MAX };
        i64::try_from(total).unwrap_or(nearest)
    }

    /// The sum over all replicas.
    #[must_use]
    pub fn total(&self) -> i128 {
        self.sums.values().map(|sum| sum.total()).sum()
    }

    /// The sum of `replica`.
    #[must_use]
    pub fn of(&self, replica: ReplicaId) -> Sum {
        self.sums.get(&replica).copied().unwrap_or_default()
    }

    /// The total of rights that `from` has given to `to`.
    #[must_use]
    pub fn given(&self, from: ReplicaId, to: ReplicaId) -> u64 {
        self.given.get(&(from, to)).copied().unwrap_or_default()
    }

    /// Escrow rights of `replica`: how much it may take away without asking. This is what it has added
    /// and not taken, and what it was given and has not given away.
    #[must_use]
    pub fn rights(&self, replica: ReplicaId) -> i128 {
        let moved = self.given.iter().map(|((from, to), rights)| {
            i128::from(*rights) * (i128::from(*to == replica) - i128::from(*from == replica))
        });
        self.of(replica).total() + moved.sum::<i128>()
    }

    /// The replicas with additions, or with rights given or received.
    pub fn replicas(&self) -> impl Iterator<Item = ReplicaId> {
        let gifts = self.given.keys().flat_map(|(from, to)| [*from, *to]);
        self.sums.keys().copied().chain(gifts)
    }

    /// Records that `from` has given at least `rights` to `to` in all.
    pub(crate) fn give(&mut self, from: ReplicaId, to: ReplicaId, rights: u64) {
        let rights = rights.max(self.given(from, to));
        self.given.insert((from, to), rights);
    }

    /// Records an addition of `amount` by `replica`.
    pub(crate) fn add(&mut self, replica: ReplicaId, amount: i64) {
        self.sums.insert(replica, self.of(replica).with(amount));
    }

    /// Records that the sum of `replica` has reached `sum`, or is beyond it.
    pub(crate) fn bring(&mut self, replica: ReplicaId, sum: Sum) {
        let own = self.of(replica);
        let sum = Sum { plus: own.plus.max(sum.plus), minus: own.minus.max(sum.minus) };
        self.sums.insert(replica, sum);
    }

    /// Merges another replica's counter.
    pub(crate) fn merge(&mut self, rule: CounterRule, other: &Self) {
        for ((from, to), rights) in &other.given {
            self.give(*from, *to, *rights);
        }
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
