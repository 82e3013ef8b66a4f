//! The configurations (states) of the linearizability search. One configuration *dominates* another
//! if it allows every continuation that the other allows, and the search then drops the dominated
//! one.

use rustc_hash::FxHashMap;

use super::State;
use super::trace::START;

/// A set of pending operations, by slot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Slots([u64; Self::WORDS]);

impl Slots {
    const WORDS: usize = 4;
    /// The greatest number of pending operations.
    pub(super) const MOST: usize = 64 * Self::WORDS;
    pub(super) const EMPTY: Self = Self([0; Self::WORDS]);

    pub(super) const fn contains(&self, slot: usize) -> bool {
        self.0[slot / 64] >> (slot % 64) & 1 == 1
    }

    pub(super) const fn insert(&mut self, slot: usize) {
        self.0[slot / 64] |= 1 << (slot % 64);
    }

    pub(super) const fn remove(&mut self, slot: usize) {
        self.0[slot / 64] &= !(1 << (slot % 64));
    }

    fn differ_only_in(&self, other: &Self, allowed: &Self) -> bool {
        (0..Self::WORDS).all(|word| (self.0[word] ^ other.0[word]) & !allowed.0[word] == 0)
    }
}

/// The number of operations of unknown outcome that took effect, for each class in order.
pub(super) type Spent = Vec<(u32, u32)>;

/// A possible state of the search.
#[derive(Clone, Debug)]
pub(super) struct Configuration {
    pub(super) state: State,
    /// Pending operations that took effect.
    pub(super) used: Slots,
    /// Pending writes that a later write hides: they may take effect before it, unseen.
    pub(super) hidden: Slots,
    pub(super) spent: Spent,
    /// The last operation that took effect, in the list of all steps.
    pub(super) last: u32,
    /// The last step was a write that no answer depends on yet: the next step must not overwrite
    /// it.
    pub(super) unseen: bool,
}

impl Configuration {
    /// The initial configuration.
    pub(super) const fn new(state: State) -> Self {
        let (used, hidden) = (Slots::EMPTY, Slots::EMPTY);
        Self { state, used, hidden, spent: Vec::new(), last: START, unseen: false }
    }

    /// Marks pending operations as hidden by a write.
    pub(super) fn hide(&mut self, hideable: &Slots) {
        for word in 0..Slots::WORDS {
            self.hidden.0[word] |= hideable.0[word] & !self.used.0[word];
        }
    }

    /// Whether every continuation of `other` is also one of this configuration.
    pub(super) fn replaces(&self, other: &Self) -> bool {
        self.state == other.state
            && (!self.unseen || other.unseen)
            && self.used.differ_only_in(&other.used, &self.hidden)
            && self.hidden.differ_only_in(&other.hidden, &self.hidden)
            && spends_at_most(&self.spent, &other.spent)
    }
}

fn spends_at_most(less: &Spent, more: &Spent) -> bool {
    let mut more = more.iter();
    less.iter().all(|(class, count)| {
        more.by_ref()
            .find(|(other, _)| other >= class)
            .is_some_and(|(other, limit)| other == class && count <= limit)
    })
}

/// A set of configurations without dominated ones.
#[derive(Debug, Default)]
pub(super) struct Frontier {
    all: Vec<Configuration>,
    by_state: FxHashMap<State, Vec<u32>>,
}

impl Frontier {
    /// Up to this number, configurations are compared one by one, without a table.
    const FEW: usize = 8;

    /// Adds a configuration, unless it is dominated.
    pub(super) fn add(&mut self, new: &Configuration) -> bool {
        if self.all.len() < Self::FEW {
            if self.all.iter().any(|known| known.replaces(new)) {
                return false;
            }
        } else {
            if self.by_state.is_empty() {
                for (index, known) in self.all.iter().enumerate() {
                    self.by_state.entry(known.state).or_default().push(index as u32);
                }
            }
            let same = self.by_state.entry(new.state).or_default();
            if same.iter().any(|index| self.all[*index as usize].replaces(new)) {
                return false;
            }
            same.push(self.all.len() as u32);
        }
        self.all.push(new.clone());
        true
    }

    /// Removes all configurations, and returns those that no later one dominates.
    pub(super) fn take(&mut self) -> Vec<Configuration> {
        let all = std::mem::take(&mut self.all);
        self.by_state.clear();
        if all.len() < 2 {
            return all;
        }
        for configuration in all.iter().rev() {
            self.add(configuration);
        }
        self.by_state.clear();
        std::mem::take(&mut self.all)
    }

    pub(super) const fn len(&self) -> usize {
        self.all.len()
    }
}
