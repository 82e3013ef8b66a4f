//! Implements collaboratively edited texts (replicated sequences), so that all replicas put
//! concurrent insertions into the same order.
//!
//! Each element has an id (`name` in the code), which is the timestamp of its insertion. A new id
//! is higher than every id that the inserting replica has seen. An erased element stays in the
//! sequence as a tombstone, because other insertions may refer to it as a neighbour.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::event::{Between, Stamp};
use crate::{Convergent, Safeguard, TextRule};
use holdfast_contract::vocabulary::{Context, Dot, Sequence, Value};

/// A replicated text: its elements in order, including the erased ones, which stay as tombstones.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Text(pub(crate) Sequence<Element>);

/// One element of a text, such as a character. `name` is its id, and `between` has the ids of its
/// neighbours when it was inserted.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Element {
    /// The id of the element: the timestamp of its insertion.
    pub name: Stamp,
    /// The id of the update that inserted the element.
    pub dot: Dot,
    /// The two elements between which this element was inserted.
    pub between: Between,
    /// The content, such as a character or a line, or `None` once the element has been erased.
    pub value: Option<Value>,
    /// The ids of the updates that erased the element.
    pub erased_by: BTreeSet<Dot>,
}

impl Element {
    /// Whether a client with the causal context `known` sees this element: the client has seen its
    /// insertion, but no erasure. A client without a context sees every element that is not erased
    /// at this replica.
    fn is_shown_to(&self, known: Option<&Context>) -> bool {
        match known {
            None => self.value.is_some(),
            Some(known) => {
                known.contains(self.dot) && !self.erased_by.iter().any(|dot| known.contains(*dot))
            }
        }
    }
}

impl Text {
    /// Whether the text has an element that is not erased.
    #[must_use]
    pub(crate) fn is_used(&self) -> bool {
        self.values().next().is_some()
    }

    /// All elements, the erased ones included.
    pub fn elements(&self) -> impl Iterator<Item = &Element> {
        self.0.iter()
    }

    /// The contents of the elements that are not erased, in order.
    pub fn values(&self) -> impl Iterator<Item = &Value> {
        self.0.iter().filter_map(|element| element.value.as_ref())
    }

    /// Whether the causal context `known` contains every insertion and every erasure of this text.
    #[must_use]
    pub(crate) fn is_known_to(&self, known: &Context) -> bool {
        let is_known = |dot: &Dot| known.contains(*dot);
        self.0
            .iter()
            .all(|element| is_known(&element.dot) && element.erased_by.iter().all(is_known))
    }

    /// The element at position `place`, counting from 0. Only the elements that a client with the
    /// causal context `known` sees are counted. Without a context, all elements that are not erased
    /// count.
    #[must_use]
    pub(crate) fn shown_at(&self, place: usize, known: Option<&Context>) -> Option<&Element> {
        self.0.iter().filter(|element| element.is_shown_to(known)).nth(place)
    }

    /// The left and right neighbours for an insertion at position `place`, or at the end if the
    /// text is shorter. Positions refer to the text as a client with the causal context `known`
    /// sees it, or to this replica's text if there is no context.
    #[must_use]
    pub fn between(&self, place: usize, known: Option<&Context>) -> Between {
        let shown = self.0.iter().filter(|element| element.is_shown_to(known));
        let left = shown.take(place).last().map(|element| element.name);
        let is_known = |element: &&Element| known.is_none_or(|known| known.contains(element.dot));
        let right = self.0.iter_from(self.after(left).unwrap_or_default()).find(is_known);
        Between { left, right: right.map(|element| element.name) }
    }

    /// Applies an insertion, which may be a duplicate.
    ///
    /// # Rule 3.4: Texts
    /// 1. Refuse an edit with `Behind` unless this replica has applied every update in the
    ///    request's context. The position in an edit counts only the elements that the client sees:
    ///    an element counts if the context contains its insertion, and no erasure of it. If the
    ///    request has no context, the position counts all elements that are not erased.
    /// 2. `Insert` has the outcome `Done`, and the event's stamp becomes the id of the new element.
    ///    The change records two neighbours. `left` is the element before the position, or the last
    ///    element that the client sees if the position is beyond the end. `right` is the first
    ///    element after `left` whose insertion the client has seen, even if that element is erased.
    /// 3. `Erase` has the outcome `Found` with the element's current value. If there is no element
    ///    at the position, nothing changes, and the outcome is `Found` without a value. To apply
    ///    `Erase`, clear the element's value and add the event's dot to the element's `erased_by`.
    ///    The element stays in the text as a tombstone.
    /// 4. To apply `Insert`, scan the elements that lie between the new element's neighbours `left`
    ///    and `right`, from left to right. Those elements were inserted concurrently. Stop before
    ///    the first element whose own left neighbour lies before `left`. Also stop before an
    ///    element that has the same two neighbours as the new element and a higher stamp.
    /// 5. While scanning, keep a flag `is_undecided`, which is false at first. At each element that
    ///    has the same left neighbour as the new element, set the flag to true if its right
    ///    neighbour lies before the new element's right neighbour, and to false otherwise. Other
    ///    elements leave the flag unchanged.
    /// 6. Insert the new element directly after the last scanned element that left the flag
    ///    `is_undecided` false. If there is no such element, insert it directly after its left
    ///    neighbour. This is the order of the FugueMax algorithm, which keeps concurrently typed
    ///    words from interleaving.
    ///
    /// # Other settings
    /// - `text later-first`: a new element is placed by the RGA algorithm. Start directly after its
    ///   left neighbour, skip elements for as long as their stamps are higher than the new
    ///   element's stamp, and insert it there.
    pub(crate) fn insert(&mut self, policy: &Convergent, new: Element) {
        let is_known = self.index(new.name).is_some();
        // Drop a duplicate, and an insertion whose left neighbour is missing. With causal delivery
        // the neighbour always arrives first.
        let Some(start) = self.after(new.between.left).filter(|_| !is_known) else { return };
        let index = match policy.text {
            TextRule::LaterFirst => self.place_by_name(policy, start, &new),
            TextRule::RunsTogether => self.place_by_neighbours(start, &new),
        };
        self.0.insert(index, new);
    }

    /// Applies an erasure, which may be a duplicate. `name` is the id of the element, and `by` is
    /// the id of the update that erased it.
    pub(crate) fn erase(&mut self, policy: &Convergent, name: Stamp, by: Dot) {
        if let Some(index) = self.index(name) {
            self.erase_at(policy, index, by);
        }
    }

    fn erase_at(&mut self, policy: &Convergent, index: usize, by: Dot) {
        if !policy.has(Safeguard::ErasedElementsKept) {
            return self.0.remove(index);
        }
        if let Some(element) = self.0.get(index) {
            let mut element = Element { value: None, ..element.clone() };
            element.erased_by.insert(by);
            self.0.replace(index, element);
        }
    }

    /// Erases the elements that `is_gone` selects, and that were visible in the past of `event`.
    pub(crate) fn clear(
        &mut self,
        policy: &Convergent,
        is_gone: impl Fn(Dot) -> bool,
        event: &crate::Event,
    ) {
        let (past, by) = (&event.past, event.dot);
        let before = self.clone();
        let cleared = before.elements().enumerate().filter(|(_, it)| {
            is_gone(it.dot) && !it.erased_by.iter().any(|dot| past.contains(*dot))
        });
        for (index, _) in Vec::from_iter(cleared).into_iter().rev() {
            self.erase_at(policy, index, by);
        }
    }

    /// Merges another replica's copy of this text into this one.
    pub(crate) fn merge(&mut self, policy: &Convergent, other: &Self) {
        // An element's id is higher than the ids of its neighbours, so sorting by id inserts the
        // neighbours first.
        let mut theirs: Vec<_> = other.0.iter().collect();
        // Of two elements with one id, all replicas have to keep the same. That can move other
        // elements, so the text is built anew.
        let own = if self.reuses_an_id_of(other) { std::mem::take(self) } else { Self::default() };
        theirs.extend(own.0.iter());
        theirs.sort();
        for element in theirs {
            for by in &element.erased_by {
                self.erase(policy, element.name, *by);
            }
            self.insert(policy, element.clone());
        }
    }

    /// Whether the texts have different elements with the same id, which a replica on an old copy
    /// of its disk can cause.
    fn reuses_an_id_of(&self, other: &Self) -> bool {
        let own: BTreeMap<_, _> = self.0.iter().map(|it| (it.name, it)).collect();
        other.0.iter().filter_map(|it| Some((it, own.get(&it.name)?))).any(|(one, two)| {
            let values = one.value.as_ref().zip(two.value.as_ref());
            (one.dot, one.between) != (two.dot, two.between) || values.is_some_and(|(a, b)| a != b)
        })
    }

    /// The index at which the RGA (replicated growable array) algorithm inserts `new` (Roh et al.
    /// 2011). `start` is the index after its left neighbour.
    ///
    /// Of several insertions after the same element, the one with the highest id comes first, so
    /// elements with higher ids are skipped. That also skips whatever was inserted after those
    /// elements, because its ids are higher still.
    fn place_by_name(&self, policy: &Convergent, start: usize, new: &Element) -> usize {
        if !policy.has(Safeguard::LaterInsertionsSkipped) {
            return start;
        }
        let later = self.0.iter_from(start).take_while(|other| other.name > new.name);
        start + later.count()
    }

    /// The index at which the FugueMax algorithm inserts `new` among the elements that were
    /// concurrently inserted between its neighbours (Weidner & Kleppmann 2023). `start` is the
    /// index after its left neighbour.
    ///
    /// The new element never splits a run of elements that another replica inserted, such as a
    /// typed word. Of two elements with the same left neighbour, the one whose right neighbour is
    /// further to the right comes first.
    fn place_by_neighbours(&self, start: usize, new: &Element) -> usize {
        let right = self.before(new.between.right);
        let (mut index, mut is_undecided) = (start, false);
        for (at, other) in self.0.iter_from(start).enumerate().take(right.saturating_sub(start)) {
            let other_start = self.after(other.between.left).unwrap_or_default();
            let other_right = self.before(other.between.right);
            let is_twin = other_start == start && other_right == right;
            if other_start < start || is_twin && new.name < other.name {
                break;
            }
            if other_start == start {
                // If the right neighbour of `other` lies before that of `new`, their order is still
                // open, and depends on the elements that follow `other`.
                is_undecided = other_right < right;
            }
            if !is_undecided {
                index = start + at + 1;
            }
        }
        index
    }

    fn index(&self, name: Stamp) -> Option<usize> {
        self.0.iter().position(|element| element.name == name)
    }

    /// The index after the element `left`, or 0 if `left` is `None` (the beginning). Returns `None`
    /// if the element is not in this text.
    fn after(&self, left: Option<Stamp>) -> Option<usize> {
        left.map_or(Some(0), |name| self.index(name).map(|index| index + 1))
    }

    /// The index of the element `right`, or the length of the text if there is no such element.
    fn before(&self, right: Option<Stamp>) -> usize {
        right.and_then(|name| self.index(name)).unwrap_or(self.0.len())
    }
}
