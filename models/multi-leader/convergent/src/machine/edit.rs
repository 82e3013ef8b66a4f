//! Edits of sets and texts, at the replica that accepts them.

use super::event::Change;
use super::step::Turn;
use super::update::Decision;
use crate::Kind;
use holdfast_contract::vocabulary::{Context, Edit, Key, Outcome, Place, Refusal, Value};

impl Turn<'_> {
    /// The change that `edit` makes to `key` on this replica, and its result. Places in a text refer to
    /// what a client with the context `known` sees, if the client sends one.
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
    /// 1. `Include` has the outcome `Done`. To apply it, add its dot to the element's additions, unless the dot is in
    ///    `removed`; then that entry is dropped. An element is in the set while it has an addition.
    /// 2. `Exclude` names the element's additions in ascending order, and has the outcome `Found` with the element. If
    ///    there are none, it changes nothing and finds nothing. To apply it, remove these additions. Keep in `removed`
    ///    those that are not in `delivered`, each with the least dot that has removed it.
    ///
    /// # Other settings
    /// - `set additions`: nothing is kept in `removed`, and 5.1 takes the union.
    /// - `set elements`: as `additions`, and `Exclude` removes all additions.
    /// - `set tombstones`: `removed` keeps every removed addition, and 5.1 decides by it.
    fn decide_exclusion(&self, key: &Key, element: &Value) -> Decision {
        let additions = self.cell(key).set.additions_of(element);
        if additions.is_empty() {
            return Err(Outcome::Found(None));
        }
        let change = Change::Exclude { element: element.clone(), additions };
        Ok((key.clone(), change, Outcome::Found(Some(element.clone()))))
    }

    /// Whether this replica has applied everything that a client has seen of a text.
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
