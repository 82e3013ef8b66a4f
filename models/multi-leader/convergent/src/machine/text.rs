//! Texts: the order of concurrent insertions.
//!
//! An element has a name, the stamp of its insertion. It keeps its place when it is erased, since other
//! insertions may be next to it. Names are ahead of all names that their replicas had seen.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::event::{Between, Stamp};
use crate::{Convergent, Safeguard, TextRule};
use holdfast_contract::vocabulary::{Context, Dot, Sequence, Value};

/// The elements of a text, in order, erased ones included.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Text(pub(crate) Sequence<Element>);

/// One element of a text, with the neighbours of its insertion.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Element {
    /// Its name.
    pub name: Stamp,
    /// The update that inserted it.
    pub dot: Dot,
    /// The neighbours of its insertion.
    pub between: Between,
    /// The character or line; `None` once it was erased.
    pub value: Option<Value>,
    /// The updates that erased it.
    pub erased_by: BTreeSet<Dot>,
}

impl Element {
    /// Whether it is visible to a client with the context `known`, or on this replica if there is none.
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
    /// Whether it ever had an element.
    #[must_use]
    pub fn is_used(&self) -> bool {
        !self.0.is_empty()
    }

    /// All elements, the erased ones included.
    pub fn elements(&self) -> impl Iterator<Item = &Element> {
        self.0.iter()
    }

    /// The values that readers see.
    pub fn values(&self) -> impl Iterator<Item = &Value> {
        self.0.iter().filter_map(|element| element.value.as_ref())
    }

    /// Whether a client with the context `known` has seen the whole text.
    #[must_use]
    pub fn is_known_to(&self, known: &Context) -> bool {
        let is_known = |dot: &Dot| known.contains(*dot);
        self.0
            .iter()
            .all(|element| is_known(&element.dot) && element.erased_by.iter().all(is_known))
    }

    /// The element at `place`, counted from 0, as seen by a client with the context `known`, or on this
    /// replica if there is none.
    #[must_use]
    pub fn shown_at(&self, place: usize, known: Option<&Context>) -> Option<&Element> {
        self.0.iter().filter(|element| element.is_shown_to(known)).nth(place)
    }

    /// The left and right neighbours of an insertion at `place`, or at the end, as seen by a client with
    /// the context `known`, or on this replica if there is none.
    #[must_use]
    pub fn between(&self, place: usize, known: Option<&Context>) -> Between {
        let shown = self.0.iter().filter(|element| element.is_shown_to(known));
        let left = shown.take(place).last().map(|element| element.name);
        let is_known = |element: &&Element| known.is_none_or(|known| known.contains(element.dot));
        let right = self.0.iter_from(self.after(left).unwrap_or_default()).find(is_known);
        Between { left, right: right.map(|element| element.name) }
    }

    /// Applies an insertion, perhaps a duplicate.
    ///
    /// # Rule 3.4: Texts
    /// 1. Refuse with `Behind` unless the client's context is within `delivered`. Places count the elements whose
    ///    insertion this context has, and no erasure. Without a context, they count the elements that are not erased.
    /// 2. `Insert` names as `left` the element before its place, or the last one if the place is beyond the end. It
    ///    names as `right` the next that the client knows, erased or not. Its outcome is `Done`, and its stamp is the
    ///    element's name. `Erase` has the outcome `Found` with the element's present value; without an element at its
    ///    place, it changes nothing and finds nothing. To apply it, take the value away, and add the dot to
    ///    `erased_by`.
    /// 3. To apply an insertion, scan the elements between its neighbours. Stop at one whose left neighbour is further
    ///    left, or that has both the same neighbours and a higher stamp.
    /// 4. The new element goes after the last one scanned, but before a final run in which each element with the same
    ///    left neighbour has a nearer right one, and the first is such an element (FugueMax).
    ///
    /// # Other settings
    /// - `text later-first`: it goes after its left neighbour and the elements with higher stamps that follow that
    ///   directly (RGA).
    pub(crate) fn insert(&mut self, policy: &Convergent, new: Element) {
        let is_known = self.index(new.name).is_some();
        // dropped without its left neighbour: it is delivered after that where causes come first.
        let Some(start) = self.after(new.between.left).filter(|_| !is_known) else { return };
        let index = match policy.text {
            TextRule::LaterFirst => self.place_by_name(policy, start, &new),
            TextRule::RunsTogether => self.place_by_neighbours(start, &new),
        };
        self.0.insert(index, new);
    }

    /// Applies an erasure, perhaps a duplicate.
    pub(crate) fn erase(&mut self, policy: &Convergent, name: Stamp, by: Dot) {
        let Some(index) = self.index(name) else { return };
        if !policy.has(Safeguard::ErasedElementsKept) {
            return self.0.remove(index);
        }
        if let Some(element) = self.0.get(index) {
            let mut element = Element { value: None, ..element.clone() };
            element.erased_by.insert(by);
            self.0.replace(index, element);
        }
    }

    /// Merges another replica's text.
    pub(crate) fn merge(&mut self, policy: &Convergent, other: &Self) {
        // In the order of names, neighbours come before the elements that were inserted next to them.
        let mut theirs: Vec<_> = other.0.iter().collect();
        theirs.sort_by_key(|element| element.name);
        for element in theirs {
            for by in &element.erased_by {
                self.erase(policy, element.name, *by);
            }
            self.insert(policy, element.clone());
        }
    }

    /// The index of `new` after its left neighbour: of insertions next to the same element, the later
    /// comes first (Roh et al. 2011, RGA). An insertion next to a later one is later still.
    fn place_by_name(&self, policy: &Convergent, start: usize, new: &Element) -> usize {
        if !policy.has(Safeguard::LaterInsertionsSkipped) {
            return start;
        }
        let later = self.0.iter_from(start).take_while(|other| other.name > new.name);
        start + later.count()
    }

    /// The index of `new` between its neighbours, among concurrent insertions there (Weidner & Kleppmann
    /// 2023, FugueMax). Insertions next to one of those stay next to it; of two with the same left
    /// neighbour, the one whose right neighbour is further on comes first.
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
                // Whether it is before this one depends on what is next to it.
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

    /// The index after `left`, if that is here. The beginning is.
    fn after(&self, left: Option<Stamp>) -> Option<usize> {
        left.map_or(Some(0), |name| self.index(name).map(|index| index + 1))
    }

    /// The index of `right`, or the end.
    fn before(&self, right: Option<Stamp>) -> usize {
        right.and_then(|name| self.index(name)).unwrap_or(self.0.len())
    }
}
