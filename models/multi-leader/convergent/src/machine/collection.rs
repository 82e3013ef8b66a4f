//! Creates and garbage-collects the tombstones of sets. A tombstone records that one addition of an
//! element was removed.

use super::event::Change;
use super::step::StepContext;
use crate::{Collection, Convergent, Event, Set, SetRule};
use holdfast_contract::vocabulary::{Dot, Map, ReplicaId};

impl Convergent {
    /// Whether the tombstone of a set element is dropped once all replicas have applied the
    /// removal. If so, each replica must track which updates the others have applied.
    pub(crate) fn collects_tombstones(&self) -> bool {
        self.set == SetRule::Tombstones && self.collection == Collection::WhenAllHaveThem
    }

    /// Whether tombstones are kept forever.
    pub(crate) const fn keeps_tombstones(&self) -> bool {
        match self.collection {
            Collection::Never => true,
            Collection::AfterAWhile | Collection::WhenAllHaveThem => false,
        }
    }
}

impl StepContext<'_> {
    /// Updates the tombstones after `event` has been applied, so that a removed set element does
    /// not reappear if the update that added it arrives late. `before` is the key's set
    /// without the event.
    pub(crate) fn remember_removals(&mut self, event: &Event, before: &Set) {
        let durable = &mut self.replica.durable;
        if self.policy.set == SetRule::Context {
            // The update that a tombstone has waited for has arrived. A duplicate of that update is
            // recognised because its id is among the applied updates (`delivered`).
            durable.removed.remove(&event.dot);
        }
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
            (Change::Clear { beside, .. }, SetRule::Tombstones) => {
                for addition in
                    before.additions().filter(|it| event.past.contains(*it) && !beside.contains(it))
                {
                    note_removal(&mut durable.removed, addition, event.dot);
                }
            }
            (Change::Exclude { .. }, SetRule::Elements | SetRule::Additions)
            | (
                Change::Write(_)
                | Change::Include(_)
                | Change::Add(_)
                | Change::Bring(_)
                | Change::Insert { .. }
                | Change::Erase(_)
                | Change::Replace { .. }
                | Change::Clear { .. }
                | Change::Give { .. },
                _,
            ) => {}
        }
    }

    /// Drops the tombstones that the setting `collection` allows to be dropped. Returns whether any
    /// were dropped.
    ///
    /// # Other settings
    /// - `collection after-a-while`, `collection when-all-have-them`: whenever the timer `Gossip`
    ///   fires (rule 2.3), the replica also drops tombstones of set elements (`removed`). With
    ///   `after-a-while` it drops all of them. With `when-all-have-them` it drops a tombstone once
    ///   the addition has arrived, and every replica is known to have applied the removal.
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
            // Keep the tombstone until the addition has arrived, or the late addition would bring
            // the element back.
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

/// Records a tombstone: the update `removal` has removed the update `addition`. If several updates
/// removed the same addition, the one with the lowest dot (update id) is recorded, so that the
/// result does not depend on the order of arrival.
pub fn note_removal(removed: &mut Map<Dot, Dot>, addition: Dot, removal: Dot) {
    if removed.get(&addition).is_none_or(|known| removal < *known) {
        removed.insert(addition, removal);
    }
}
