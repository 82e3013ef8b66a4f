//! Decides when to pause the exact search between two breadth-first levels, and run the merged
//! search instead. The merged search treats states as one if they differ only in their messages in
//! flight.

use super::Search;
use super::round::Round;
use crate::found::Found;
use crate::merge::{Advance, Fixpoint, Merged, Merging, Model, cores_among};
use crate::supervisor::SearchHandle;

/// How far merging has come.
pub(super) enum Turn<'a> {
    /// Merging is disabled, or cannot decide this model.
    Off,
    /// The exact search is still small.
    Waiting(Model<'a>, Merging),
    Running(Box<Fixpoint<'a>>, Merging),
    /// Merging has reached its fixpoint. The exact search continues only for the properties that
    /// are still undecided.
    Done(Merged),
}

impl Search<'_> {
    /// Continues merging up to a limit that grows with the exact search. Returns whether every
    /// property is now decided.
    pub(super) fn let_merging_take_its_turn(&mut self, round: &Round<'_>) -> bool {
        let (visited, open) = (self.visited.len(), self.open());
        // Merging would meet the same panic, and the full search reports what lies beyond it.
        if self.progress.panicked.is_some() || self.progress.misjudged.is_some() {
            self.merging = Turn::Off;
        }
        let (mut fixpoint, when) = match std::mem::replace(&mut self.merging, Turn::Off) {
            Turn::Waiting(model, when) if visited >= when.after && !self.visited.is_on_disk() => {
                if !self.is_crowded(model, when) {
                    self.merging = Turn::Waiting(model, Merging { after: 2 * visited, ..when });
                    return false;
                }
                let first = self.parts.space.initial();
                (Box::new(Fixpoint::new(model, &first, open, round.threads.count())), when)
            }
            Turn::Running(fixpoint, when) => (fixpoint, when),
            other @ (Turn::Off | Turn::Waiting(..) | Turn::Done(_)) => {
                self.merging = other;
                return self.is_decided_by_merging();
            }
        };
        let most = when.most_cores(visited);
        self.merging = match fixpoint.advance(most, &round.threads, round.handle) {
            Advance::Complete => Turn::Done(Merged::decide(*fixpoint, open, round.handle)),
            Advance::Paused => Turn::Running(fixpoint, when),
            Advance::Abandoned => Turn::Off,
        };
        self.is_decided_by_merging()
    }

    /// Whether the states of the next level have so few cores that merging pays.
    fn is_crowded(&self, model: Model<'_>, when: Merging) -> bool {
        let level = self.progress.level_end..self.visited.len();
        let rows = level.clone().map(|state| move |row: &mut [u32]| self.visited.read(state, row));
        level.len() >= when.crowding * cores_among(model, rows)
    }

    fn is_decided_by_merging(&self) -> bool {
        matches!(&self.merging, Turn::Done(merged) if merged.undecided & self.open() == 0)
    }

    /// The result of a search that has ended before its exact part was complete, and whether
    /// merging has decided it.
    pub(super) fn found_with_merging(mut self, handle: &SearchHandle) -> (Found, bool) {
        let is_decided = self.is_decided_by_merging();
        let Turn::Done(mut merged) = std::mem::replace(&mut self.merging, Turn::Off) else {
            return (self.found(false, handle), false);
        };
        let mut found = self.found(is_decided, handle);
        // The paths of the guided search are real, even if another property stays undecided.
        for (exact, guided) in found.routes.iter_mut().zip(&mut merged.found.routes) {
            *exact = exact.take().or(guided.take());
        }
        if is_decided {
            let Found { states, orbits, generated, bytes, depth, counts, .. } = merged.found;
            let (bytes, counts) = (found.bytes + bytes, counts[..found.counts.len()].to_vec());
            found = Found { states, orbits, generated, bytes, depth, counts, ..found };
        }
        (found, is_decided)
    }
}
