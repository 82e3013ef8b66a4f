//! Differences between two contents of a key, so that a disk need not store the whole.
//!
//! A set or a text may be long, and an update changes one element of it.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::{Cell, Counter, Element, Register, Set, Text};
use holdfast_contract::vocabulary::{Dot, Value};

/// The difference between two cells: each part that changed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CellDifference {
    /// The register, if it changed.
    register: Option<Register>,
    /// The counter, if it changed.
    counter: Option<Counter>,
    /// The elements of the set whose additions differ, with the later additions.
    set: Vec<(Value, Option<BTreeSet<Dot>>)>,
    /// The difference of the texts.
    text: Option<TextDifference>,
}

/// The difference between two texts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct TextDifference {
    /// How many elements at the beginning stay.
    kept: usize,
    /// How many elements after those are removed.
    dropped: usize,
    /// The elements that replace them.
    inserted: Vec<Element>,
}

impl Cell {
    /// The difference from this to `later`.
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

    /// Applies `difference` to this; nothing if it does not fit.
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
    /// The difference from this to `later`, if there is one: equal parts at both ends are left out.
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
