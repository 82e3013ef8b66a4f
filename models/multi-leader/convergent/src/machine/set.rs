//! Implements observed-remove sets, in which a removal affects only the additions that the removing
//! replica had seen.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::{Convergent, Delivery, Propagation, SetRule};
use holdfast_contract::vocabulary::{Context, Dot, Map, Value};

/// An observed-remove set. It maps each element to the dots of the updates that added the element
/// and have not been removed.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Set(pub(crate) Map<Value, BTreeSet<Dot>>);

/// What a replica knows about the updates that added elements to sets. If a set lacks an element,
/// this shows whether the element was removed, or its addition has not arrived yet.
#[derive(Clone, Copy, Debug)]
pub struct Memory<'a> {
    /// The ids of the updates that the replica has applied.
    pub delivered: &'a Context,
    /// The tombstones. Each maps the id of the update that added an element to the lowest id of any
    /// update that removed that addition.
    pub removed: &'a Map<Dot, Dot>,
}

impl Convergent {
    /// Whether an addition replaces the additions of its element that its replica had seen. Without
    /// that, each repeated addition would make the set longer. It is safe only where no replaced
    /// addition can arrive later.
    pub(crate) fn replaces_additions(&self) -> bool {
        let is_causal =
            self.propagation == Propagation::States || self.delivery == Delivery::Causal;
        self.set == SetRule::Context && is_causal
    }
}

impl Set {
    /// Whether the set has at least one element.
    #[must_use]
    pub fn is_used(&self) -> bool {
        !self.0.is_empty()
    }

    /// The elements, in ascending order.
    pub fn elements(&self) -> impl Iterator<Item = &Value> {
        self.0.iter().map(|(element, _)| element)
    }

    /// The ids of the updates that added the current elements.
    pub fn additions(&self) -> impl Iterator<Item = Dot> {
        self.0.iter().flat_map(|(_, additions)| additions.iter().copied())
    }

    /// The ids of the updates that added `element` and have not been removed, in ascending order.
    #[must_use]
    pub(crate) fn additions_of(&self, element: &Value) -> Vec<Dot> {
        self.0.get(element).into_iter().flatten().copied().collect()
    }

    /// Applies an addition, unless a tombstone shows that its removal has arrived first.
    pub(crate) fn include(&mut self, element: &Value, addition: Dot, memory: Memory<'_>) {
        if memory.removed.get(&addition).is_none() {
            self.put(element, [addition]);
        }
    }

    /// Drops the additions of `element` that `is_gone` selects.
    pub(crate) fn forget(&mut self, element: &Value, is_gone: impl Fn(Dot) -> bool) {
        let mut left = self.0.get(element).cloned().unwrap_or_default();
        left.retain(|addition| !is_gone(*addition));
        self.0.set(element.clone(), (!left.is_empty()).then_some(left));
    }

    /// Drops all additions that `is_gone` selects.
    pub(crate) fn clear(&mut self, is_gone: impl Fn(Dot) -> bool) {
        self.clone().elements().for_each(|element| self.forget(element, &is_gone));
    }

    /// Applies a removal of `element`. `additions` are the ids of the updates that added the
    /// element, as far as the removing replica had seen them.
    pub(crate) fn exclude(&mut self, rule: SetRule, element: &Value, additions: &[Dot]) {
        let left: BTreeSet<_> = match rule {
            SetRule::Elements => BTreeSet::new(),
            SetRule::Additions | SetRule::Tombstones | SetRule::Context => {
                let shown = self.0.get(element).into_iter().flatten();
                shown.filter(|addition| !additions.contains(addition)).copied().collect()
            }
        };
        self.0.set(element.clone(), (!left.is_empty()).then_some(left));
    }

    /// Merges another replica's copy of this set into this one. `mine` and `theirs` are the applied
    /// updates and tombstones of the two replicas, which show what each replica has removed.
    pub(crate) fn merge(
        &mut self,
        rule: SetRule,
        mine: Memory<'_>,
        other: &Self,
        theirs: Memory<'_>,
    ) {
        let own = std::mem::take(self);
        let is_gone = |set: &Self, memory: Memory<'_>, element, addition| match rule {
            // These settings keep no record of removals, so the merge is a plain union.
            SetRule::Elements | SetRule::Additions => false,
            SetRule::Tombstones => memory.removed.get(&addition).is_some(),
            // If a replica has applied the addition but its set does not contain it, the replica
            // must have applied a removal too. A removal that has overtaken its addition has left a
            // tombstone instead.
            SetRule::Context => {
                memory.delivered.contains(addition) && !set.has(element, addition)
                    || memory.removed.get(&addition).is_some()
            }
        };
        for (element, additions) in own.0.iter() {
            let stay = additions.iter().copied();
            self.put(element, stay.filter(|dot| !is_gone(other, theirs, element, *dot)));
        }
        for (element, additions) in other.0.iter() {
            let come = additions.iter().copied();
            self.put(element, come.filter(|dot| !is_gone(&own, mine, element, *dot)));
        }
    }

    fn has(&self, element: &Value, addition: Dot) -> bool {
        self.0.get(element).is_some_and(|additions| additions.contains(&addition))
    }

    fn put(&mut self, element: &Value, additions: impl IntoIterator<Item = Dot>) {
        let mut all = self.0.get(element).cloned().unwrap_or_default();
        all.extend(additions);
        self.0.set(element.clone(), (!all.is_empty()).then_some(all));
    }
}
