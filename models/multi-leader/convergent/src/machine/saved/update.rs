//! Repeats the updates of counters, sets and texts that a replica saved before it recovered from an
//! outdated disk. A saved update refers to the outdated state, so it is translated into an
//! operation on the recovered state.

use std::collections::BTreeMap;

use crate::{Cell, Change, Element, Event, Stamp, Sum, Text, Version};
use holdfast_contract::vocabulary::{Dot, Edit, Key, Operation, Place, Value};
use serde::{Deserialize, Serialize};

use super::baseline::Baseline;

/// An update of a counter, set or text.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) enum Update {
    Add(i64),
    /// An addition of which only the replica's sum afterwards is known, because the event before it
    /// was already dropped.
    Reach(Sum),
    Include(Value),
    /// The removal of these additions of an element.
    Exclude(Value, Vec<Dot>),
    /// An insertion `offset` elements behind the `anchor`, which is the nearest element to its left
    /// that is not saved.
    Insert {
        anchor: Option<Name>,
        offset: u32,
        element: Value,
    },
    Erase(Name),
}

/// The timestamp and the dot of an element of a text. Both are needed to identify it, because the
/// lost disk may have used either one for another element.
type Name = (Stamp, Dot);

const fn name(element: &Element) -> Name {
    (element.name, element.dot)
}

impl Update {
    /// The updates in the `events` that one replica has made at one key, which now holds `cell`.
    pub(super) fn all_in<'a>(
        cell: &Cell,
        events: &[&'a Event],
        baseline: Option<&Baseline>,
    ) -> Vec<(&'a Event, Self)> {
        let (mut updates, mut insertions, mut last_sum) = (Vec::new(), BTreeMap::new(), None);
        for &event in events {
            let update = match &event.change {
                Change::Add(amount) => Some(Self::Add(*amount)),
                Change::Bring(sum) => {
                    let before = last_sum.replace(*sum).or_else(|| baseline?.share_before(event));
                    let amount = before.and_then(|it| i64::try_from(sum.total() - it.total()).ok());
                    Some(amount.map_or(Self::Reach(*sum), Self::Add))
                }
                Change::Include(element) => {
                    let is_left = cell.set.additions_of(element).contains(&event.dot);
                    is_left.then(|| Self::Include(element.clone()))
                }
                Change::Exclude { element, additions } => {
                    Some(Self::Exclude(element.clone(), additions.clone()))
                }
                Change::Insert { .. } => {
                    insertions.insert(event.dot, event);
                    None
                }
                Change::Erase(stamp) => {
                    let erased = cell.text.elements().find(|it| it.name == *stamp);
                    erased.map(|it| Self::Erase(name(it)))
                }
                Change::Clear { .. } => {
                    updates.retain(|(_, it)| !matches!(it, Self::Add(_) | Self::Reach(_)));
                    None
                }
                Change::Write(_) | Change::Replace { .. } | Change::Give { .. } => None,
            };
            updates.extend(update.map(|update| (event, update)));
        }
        updates.extend(in_text_order(&cell.text, &insertions));
        updates
    }

    /// The same update without its references to updates that `is_gone` selects, whose ids may now
    /// mean other updates.
    pub(super) fn without(mut self, is_gone: impl Fn(Dot) -> bool) -> Option<Self> {
        match &mut self {
            Self::Exclude(_, seen) => seen.retain(|dot| !is_gone(*dot)),
            Self::Erase((_, dot)) if is_gone(*dot) => return None,
            Self::Erase(_)
            | Self::Add(_)
            | Self::Reach(_)
            | Self::Include(_)
            | Self::Insert { .. } => {}
        }
        Some(self)
    }

    /// The operation that has its effect on `cell`, unless nothing is left to do. `made` has the
    /// update's id and past.
    pub(super) fn operation(&self, key: Key, cell: &Cell, made: &Version) -> Option<Operation> {
        let edit = match self {
            Self::Add(amount) => return Some(Operation::Add { key, amount: *amount }),
            Self::Reach(sum) => {
                let own = cell.counter.of(made.dot.replica);
                let (plus, minus) =
                    (sum.plus.saturating_sub(own.plus), sum.minus.saturating_sub(own.minus));
                let amount = i64::try_from(Sum { plus, minus }.total()).ok()?;
                return Some(Operation::Add { key, amount });
            }
            Self::Include(element) => Edit::Include(element.clone()),
            // An addition that the removal has not seen wins.
            Self::Exclude(element, seen) => {
                let has_seen_all = cell
                    .set
                    .additions_of(element)
                    .iter()
                    .all(|it| seen.contains(it) || made.past.contains(*it));
                has_seen_all.then(|| Edit::Exclude(element.clone()))?
            }
            Self::Insert { anchor, offset, element } => {
                let after = anchor.map_or(Some(0), |anchor| {
                    let (place, is_shown) = find(&cell.text, anchor)?;
                    Some(place + u32::from(is_shown))
                });
                // Without its anchor, it goes to the end.
                let place = Place(after.map_or(u32::MAX, |after| after.saturating_add(*offset)));
                Edit::Insert { place, element: element.clone() }
            }
            Self::Erase(name) => {
                let (place, _) = find(&cell.text, *name).filter(|(_, is_shown)| *is_shown)?;
                Edit::Erase { place: Place(place) }
            }
        };
        Some(Operation::Edit { key, edit })
    }
}

/// The `insertions` that are not erased, from left to right.
fn in_text_order<'a>(
    text: &Text,
    insertions: &BTreeMap<Dot, &'a Event>,
) -> Vec<(&'a Event, Update)> {
    let (mut updates, mut anchor, mut offset) = (Vec::new(), None, 0);
    for element in text.elements() {
        match (insertions.get(&element.dot), element.value.clone()) {
            (None, _) => (anchor, offset) = (Some(name(element)), 0),
            (Some(_), None) => {}
            (Some(event), Some(element)) => {
                updates.push((*event, Update::Insert { anchor, offset, element }));
                offset += 1;
            }
        }
    }
    updates
}

/// The number of visible elements before an element, and whether that is visible.
fn find(text: &Text, wanted: Name) -> Option<(u32, bool)> {
    let mut place = 0;
    for element in text.elements() {
        if name(element) == wanted {
            return Some((place, element.value.is_some()));
        }
        place += u32::from(element.value.is_some());
    }
    None
}
