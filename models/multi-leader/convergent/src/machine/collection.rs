//! Tombstones of sets: when removals are recorded, and when those records are dropped.

use super::event::Change;
use super::step::Turn;
use crate::{Collection, Convergent, Event, SetRule};
use holdfast_contract::vocabulary::{Dot, Map, ReplicaId};

impl Convergent {
    /// Whether the policy depends on which replicas have applied which removals.
    pub(crate) fn collects_knowingly(&self) -> bool {
        self.set == SetRule::Tombstones && self.collection == Collection::WhenAllHaveThem
    }

    /// Whether tombstones may be dropped.
    pub(crate) const fn keeps_tombstones(&self) -> bool {
        match self.collection {
            Collection::Never => true,
            Collection::AfterAWhile | Collection::WhenAllHaveThem => false,
        }
    }
}

impl Turn<'_> {
    /// Records what later updates have to know of one that was applied.
    pub(crate) fn remember_removals(&mut self, event: &Event) {
        let durable = &mut self.replica.durable;
        match (&event.change, self.policy.set) {
            (Change::Exclude { additions, .. }, SetRule::Tombstones) => {
                for addition in additions {
                    note_removal(&mut durable.removed, *addition, event.dot);
                }
            }
            (Change::Exclude { additions, .. }, SetRule::Context) => {
                for addition in additions {
                    if !durable.delivered.contains(*addition) {
                        note_removal(&mut durable.removed, *addition, event.dot);
                    }
                }
            }
            // It has arrived.
            (Change::Include(_), SetRule::Context) => durable.removed.remove(&event.dot),
            (Change::Exclude { .. }, SetRule::Elements | SetRule::Additions)
            | (Change::Include(_), SetRule::Elements | SetRule::Additions | SetRule::Tombstones)
            | (
                Change::Write(_)
                | Change::Add(_)
                | Change::Bring(_)
                | Change::Insert { .. }
                | Change::Erase(_)
                | Change::Replace { .. }
                | Change::Give { .. },
                _,
            ) => {}
        }
    }

    /// Drops the tombstones that the policy no longer needs. Returns whether there were any.
    ///
    /// # Other settings
    /// - `collection after-a-while`, `collection when-all-have-them`: 2.3 drops all of `removed`; or each addition that
    ///   has arrived and whose removal every replica is known to have.
    pub(crate) fn drop_tombstones(&mut self) -> bool {
        if self.policy.set != SetRule::Tombstones {
            return false;
        }
        let known = &self.replica.known;
        let has = |id: ReplicaId, dot| known.get(&id).is_some_and(|dots| dots.contains(dot));
        let all_have = |dot| self.policy.ids().all(|id| id == self.me || has(id, dot));
        let durable = &self.replica.durable;
        let is_done = |addition: Dot, removal: Dot| match self.policy.collection {
            Collection::Never => false,
            Collection::AfterAWhile => true,
            // A tombstone is kept until its addition has arrived.
            Collection::WhenAllHaveThem => {
                all_have(removal) && durable.delivered.contains(addition)
            }
        };
        let removed = durable.removed.iter();
        let done: Vec<_> =
            removed.filter(|(dot, by)| is_done(**dot, **by)).map(|(dot, _)| *dot).collect();
        for addition in &done {
            self.replica.durable.removed.remove(addition);
        }
        !done.is_empty()
    }
}

/// Records that `removal` has removed `addition`. Of several removals the first in the order of names is
/// kept, so that the order of arrival does not matter.
pub(crate) fn note_removal(removed: &mut Map<Dot, Dot>, addition: Dot, removal: Dot) {
    if removed.get(&addition).is_none_or(|known| removal < *known) {
        removed.insert(addition, removal);
    }
}
