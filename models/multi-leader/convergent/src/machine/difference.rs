//! Computes the delta between two states of a key's data (a `Cell`), so that a node can write only
//! the change to disk.
//!
//! A set or a text may be large, while an update changes only one of its elements.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::{Cell, Counter, Element, Register, Set, Text};
use holdfast_contract::vocabulary::{Dot, Value};

/// The delta between two states of a key's data. It contains only the parts that changed.
///
/// `C` is another type than `Counter` only where a node reads an earlier disk format.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CellDifference<C = Counter> {
    /// The new register, if it changed.
    register: Option<Register>,
    /// The new counter, if it changed.
    counter: Option<C>,
    /// Each changed element of the set, paired with the ids (dots) of the updates that added it.
    /// `None` means that the element was removed.
    set: Vec<(Value, Option<BTreeSet<Dot>>)>,
    /// The delta of the text, if it changed.
    text: Option<TextDifference>,
}

/// The delta between two states of a text: one range of elements is replaced.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct TextDifference {
    /// The number of unchanged elements at the beginning.
    kept: usize,
    /// The number of elements that are replaced, starting after the unchanged ones.
    dropped: usize,
    /// The elements that take the place of the replaced range.
    inserted: Vec<Element>,
}

impl<C: Into<Counter>> CellDifference<C> {
    /// The same delta, with its counter converted.
    pub fn converted(self) -> CellDifference {
        let Self { register, counter, set, text } = self;
        CellDifference { register, counter: counter.map(Into::into), set, text }
    }
}

impl Cell {
    /// The delta that turns this cell into `later`.
    #[must_use]
    pub fn difference(&self, later: &Self) -> CellDifference {
        let additions = self.set.0.differences(&later.set.0);
        let additions = additions.map(|(element, dots)| (element.clone(), dots.cloned()));
        CellDifference {
            register: (self.register != later.register).then(|| later.register.clone()),
            counter: (self.counter != later.counter).then(|| later.counter.clone()),
            set: additions.collect(),
            text: self.text.difference(&later.text),
        }
    }

    /// Applies `difference` to this cell. Returns `None` if the delta refers to elements beyond the
    /// end of the text.
    #[must_use]
    pub fn after_difference(self, difference: CellDifference) -> Option<Self> {
        let CellDifference { register, counter, set, text } = difference;
        let Set(mut elements) = self.set;
        set.into_iter().for_each(|(element, additions)| elements.set(element, additions));
        Some(Self {
            register: register.unwrap_or(self.register),
            counter: counter.unwrap_or(self.counter),
            set: Set(elements),
            text: match text {
                Some(difference) => self.text.after_difference(difference)?,
                None => self.text,
            },
        })
    }
}

impl Text {
    /// The delta that turns this text into `later`, without their common prefix and suffix. Returns
    /// `None` if the texts are equal.
    fn difference(&self, later: &Self) -> Option<TextDifference> {
        let (before, after) = (&self.0, &later.0);
        let kept = before.common_prefix(0, after);
        let most = before.len().min(after.len()) - kept;
        let ends = before.iter().rev().zip(after.iter().rev()).take(most);
        let end = ends.take_while(|(one, other)| one == other).count();
        let (dropped, new) = (before.len() - kept - end, after.len() - kept - end);
        let inserted: Vec<_> = after.iter_from(kept).take(new).cloned().collect();
        (dropped + new > 0).then_some(TextDifference { kept, dropped, inserted })
    }

    fn after_difference(self, difference: TextDifference) -> Option<Self> {
        let TextDifference { kept, dropped, inserted } = difference;
        let Self(mut elements) = self;
        if kept.checked_add(dropped)? > elements.len() {
            return None;
        }
        (0..dropped).for_each(|_| elements.remove(kept));
        for (place, element) in (kept..).zip(inserted) {
            elements.insert(place, element);
        }
        Some(Self(elements))
    }
}
