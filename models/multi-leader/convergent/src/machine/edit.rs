//! Turns a client's edit of a set or a text into a change that can be replicated.

use super::event::Change;
use super::step::StepContext;
use super::update::Decision;
use crate::Kind;
use holdfast_contract::vocabulary::{Context, Edit, Key, Outcome, Place, Refusal, Value};

impl StepContext<'_> {
    /// Decides what `edit` changes at `key`, and what the client is answered. If the client sent
    /// its causal context `known`, positions refer to the text as the client saw it.
    pub(crate) fn decide_edit(&self, key: &Key, edit: &Edit, known: Option<&Context>) -> Decision {
        let kind = match edit {
            Edit::Include(_) | Edit::Exclude(_) => Kind::Set,
            Edit::Insert { .. } | Edit::Erase { .. } => Kind::Text,
        };
        if let Some(refusal) = self.refusal(key, kind) {
            return Err(Outcome::Refused(refusal));
        }
        match edit {
            Edit::Include(element) => {
                Ok((key.clone(), Change::Include(element.clone()), Outcome::Done))
            }
            Edit::Exclude(element) => self.decide_exclusion(key, element),
            Edit::Insert { place, element } => {
                if !self.has_applied(known) {
                    return Err(Outcome::Refused(Refusal::Behind));
                }
                let between = self.cell(key).text.between(place.index(), known);
                let change = Change::Insert { between, element: element.clone() };
                Ok((key.clone(), change, Outcome::Done))
            }
            Edit::Erase { place } => self.decide_erasure(key, *place, known),
        }
    }

    /// # Rule 3.3: Sets
    /// 1. For each element, a set stores the dots of the updates that added the element, called its
    ///    *additions*. An element is in the set as long as it has at least one addition.
    /// 2. `Include` adds an element, and has the outcome `Done`. To apply it, add the event's dot
    ///    to the element's additions. But if `removed` has a tombstone for that dot, the removal
    ///    has arrived before the addition. In that case, only delete the tombstone. The
    ///    addition replaces the element's additions in the event's past.
    /// 3. `Exclude` removes an element. The replicated change lists the element's current additions
    ///    in ascending order. The outcome is `Found` with the element. If the element has no
    ///    additions, nothing changes, and the outcome is `Found` without a value.
    /// 4. To apply `Exclude`, remove only the additions of the element that the event lists, so
    ///    that a concurrent addition survives. If a listed addition is not yet in `delivered`, keep
    ///    a tombstone for it in `removed`. The tombstone holds the lowest dot of any event that has
    ///    removed the addition. Also remove the element's additions in the event's past, which the
    ///    listed ones have replaced.
    ///
    /// # Other settings
    /// - `set` other than `context`, `delivery` other than `causal`: an addition to a set (rule
    ///   3.3) replaces no earlier one, unless the delivery does not matter because replicas send
    ///   states.
    /// - `set additions`: a replica keeps no tombstones for removed set elements. When it receives
    ///   a complete state (rule 5.1), it merges two sets by taking their union.
    /// - `set elements`: like `set additions`, but applying a removal (`Exclude`) removes the
    ///   element even if another replica added it concurrently.
    /// - `set tombstones`: when a set element is removed, `removed` keeps a tombstone for each of
    ///   its additions. When a replica merges a received set with its own (rule 5.1), it drops an
    ///   addition from one copy if the other copy has a tombstone for it.
    fn decide_exclusion(&self, key: &Key, element: &Value) -> Decision {
        let additions = self.cell(key).set.additions_of(element);
        if additions.is_empty() {
            return Err(Outcome::Found(None));
        }
        let change = Change::Exclude { element: element.clone(), additions };
        Ok((key.clone(), change, Outcome::Found(Some(element.clone()))))
    }

    /// Whether this replica has applied every update in the client's context `known`. If not, it
    /// cannot interpret the text positions in the client's edit.
    fn has_applied(&self, known: Option<&Context>) -> bool {
        known.is_none_or(|known| known.is_subset(&self.replica.durable.delivered))
    }

    fn decide_erasure(&self, key: &Key, place: Place, known: Option<&Context>) -> Decision {
        if !self.has_applied(known) {
            return Err(Outcome::Refused(Refusal::Behind));
        }
        match self.cell(key).text.shown_at(place.index(), known) {
            Some(element) => {
                let change = Change::Erase(element.name);
                Ok((key.clone(), change, Outcome::Found(element.value.clone())))
            }
            None => Err(Outcome::Found(None)),
        }
    }
}
