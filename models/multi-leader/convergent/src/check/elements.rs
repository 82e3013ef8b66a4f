//! Defines predicates on the elements of sets and texts. The model checker's properties and
//! reachability checks (witnesses) use them.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use super::predicates::{Moment, all_cells, cells, events};
use crate::machine::event::{Change, Stamp};
use crate::{Cell, Element, Propagation, Replica, Text, Topology};
use holdfast_cluster::consistency::{OperationId, Record};
use holdfast_cluster::judging::durable_of;
use holdfast_contract::vocabulary::{Dot, Edit, Key, Operation, Outcome, Place, Value};

/// The updates whose values `replica` shows in registers and sets.
pub(crate) fn shown(replica: &Replica) -> BTreeSet<Dot> {
    cells(replica).flat_map(shown_in).collect()
}

fn shown_in(cell: &Cell) -> impl Iterator<Item = Dot> {
    let versions = cell.register.versions().iter();
    let written = versions.filter(|version| version.value.is_some()).map(|version| version.dot);
    written.chain(cell.set.additions())
}

/// Whether every addition that disappeared between `before` and `after` was removed by an update
/// that had seen it.
pub(crate) fn removes_knowingly(view: &Moment<'_>, before: &Replica, after: &Replica) -> bool {
    let (was_shown, is_shown) = (additions(before), additions(after));
    let mut with_events = before.durable.delivered.clone();
    events(after).for_each(|event| with_events.insert(event.dot));
    // A ring or a star relays a state if the event is gone.
    let merges_a_state = view.protocol().topology != Topology::AllToAll
        && !after.durable.delivered.is_subset(&with_events);
    let is_at = |key, element: Option<&_>, addition| {
        let mut all = before.durable.cells.get(key).into_iter().flat_map(|cell| cell.set.0.iter());
        all.any(|(it, dots)| {
            element.is_none_or(|element| element == it) && dots.contains(&addition)
        })
    };
    was_shown.difference(&is_shown).all(|gone| {
        if !exchanges_events(view) || merges_a_state {
            // States do not name their updates. The replica has taken the removal itself, or learns
            // of it from one that had the addition.
            return after.durable.taken > before.durable.taken || is_removed_somewhere(view, *gone);
        }
        let mut applied =
            events(after).filter(|event| !before.durable.delivered.contains(event.dot));
        applied.any(|event| match &event.change {
            Change::Exclude { additions, .. } => {
                additions.contains(gone) && event.past.contains(*gone)
            }
            Change::Clear { beside, .. } => {
                !beside.contains(gone)
                    && event.past.contains(*gone)
                    && is_at(&event.key, None, *gone)
            }
            // The new addition takes the place of the earlier one, so the element stays.
            Change::Include(it) => event.past.contains(*gone) && is_at(&event.key, Some(it), *gone),
            _ => false,
        })
    })
}

/// Whether some replica has applied `addition` and no longer shows it. One whose disk is gone may
/// have.
fn is_removed_somewhere(view: &Moment<'_>, addition: Dot) -> bool {
    view.ids().any(|id| {
        durable_of(view, id).is_none_or(|durable| {
            let mut shown = durable.cells.iter().flat_map(|(_, cell)| cell.set.additions());
            durable.delivered.contains(addition) && shown.all(|it| it != addition)
        })
    })
}

fn additions(replica: &Replica) -> BTreeSet<Dot> {
    cells(replica).flat_map(|cell| cell.set.additions()).collect()
}

/// Whether replicas exchange updates, so that it is known which ones they have applied.
fn exchanges_events(view: &Moment<'_>) -> bool {
    view.protocol().propagation == Propagation::Events && view.protocol().replicas > 1
}

/// Whether a replica shows an element although it has applied a removal of it.
pub(crate) fn outlives_a_removal(replica: &Replica) -> bool {
    events(replica).any(|event| match &event.change {
        Change::Exclude { element, .. } => includes(replica, &event.key, element),
        _ => false,
    })
}

/// The texts of all running replicas.
pub(crate) fn texts<'a>(view: &'a Moment<'_>) -> impl Iterator<Item = &'a Text> {
    all_cells(view).map(|cell| &cell.text).filter(|text| text.is_used())
}

/// Whether all replicas' texts at `key` follow one common order of elements.
pub(crate) fn follow_one_order(view: &Moment<'_>, key: &Key) -> bool {
    let cells = view.running().filter_map(|(_, replica)| replica.durable.cells.get(key));
    let names = |cell: &Cell| cell.text.elements().map(|element| element.name).collect();
    let mut orders: Vec<VecDeque<Stamp>> = cells.map(names).collect();
    // An element that comes first in every text that has it may come first in the common order.
    loop {
        orders.retain(|order| !order.is_empty());
        let heads = orders.iter().filter_map(|order| order.front().copied());
        let is_first = |name: &Stamp| {
            orders.iter().all(|order| order.front() == Some(name) || !order.contains(name))
        };
        let Some(first) = heads.into_iter().find(is_first) else { return orders.is_empty() };
        for order in &mut orders {
            if order.front() == Some(&first) {
                order.pop_front();
            }
        }
    }
}

/// Whether the insertion that `after` has just accepted, if any, is where its client asked for.
pub(crate) fn inserts_as_asked(view: &Moment<'_>, before: &Replica, after: &Replica) -> bool {
    if after.durable.taken == before.durable.taken {
        return true;
    }
    let answered = before.durable.answered.differences(&after.durable.answered);
    answered.filter_map(|(client, last)| Some((client, last?))).all(|(client, last)| {
        let asked = view.history().get(OperationId::of(*client, last.request));
        match asked.map(|record| &record.operation) {
            Some(Operation::Edit { key, edit: Edit::Insert { place, .. } }) => {
                stands_at(*place, &names(before, key), &names(after, key))
            }
            Some(_) | None => true,
        }
    })
}

/// Whether `after` is `before` with another element at `place`, or at its end.
fn stands_at(place: Place, before: &[Stamp], after: &[Stamp]) -> bool {
    let place = place.index().min(before.len());
    let mut rest = after.to_vec();
    place < rest.len() && {
        let new = rest.remove(place);
        rest == before && !before.contains(&new)
    }
}

/// Whether a client with this session has erased only elements that it had seen at that place.
pub(crate) fn erases_what_it_saw(session: &[Record]) -> bool {
    surprises(session).all(|record| match (&record.operation, record.outcome()) {
        (Operation::Edit { edit: Edit::Erase { .. }, .. }, Some(Outcome::Found(erased))) => {
            erased.is_none()
        }
        (_, _) => true,
    })
}

/// The replies about sets and texts that would surprise a client that knows of no other. It expects
/// what it was last shown, with its own changes since.
pub(crate) fn surprises(session: &[Record]) -> impl Iterator<Item = &Record> {
    let mut known = BTreeMap::new();
    session.iter().filter(move |record| !is_expected(record, &mut known))
}

fn is_expected<'a>(record: &'a Record, known: &mut BTreeMap<&'a Key, Vec<&'a Value>>) -> bool {
    let (Some(key), Some(outcome)) = (record.operation.key(), record.outcome()) else {
        return true;
    };
    let known = known.entry(key).or_default();
    match (&record.operation, outcome) {
        (Operation::Read { .. }, Outcome::Elements(shown)) => {
            let expected = std::mem::replace(known, shown.iter().collect());
            expected == *known
        }
        (Operation::Read { .. }, Outcome::Found(_)) => known.is_empty(),
        (Operation::Edit { edit: Edit::Include(element), .. }, Outcome::Done) => {
            if let Err(place) = known.binary_search(&element) {
                known.insert(place, element);
            }
            true
        }
        (Operation::Edit { edit: Edit::Exclude(element), .. }, Outcome::Found(excluded)) => {
            let was_there = known.contains(&element);
            known.retain(|other| *other != element);
            excluded.is_some() == was_there
        }
        (Operation::Edit { edit: Edit::Insert { place, element }, .. }, Outcome::Done) => {
            known.insert(place.index().min(known.len()), element);
            true
        }
        (Operation::Edit { edit: Edit::Erase { place }, .. }, Outcome::Found(erased)) => {
            let expected = known.get(place.index()).copied();
            // The client no longer sees it, no matter which client erased it.
            if expected.is_some() {
                known.remove(place.index());
            }
            erased.as_ref() == expected
        }
        (_, _) => true,
    }
}

/// The elements that were acknowledged as included after all their exclusions had been answered.
pub(crate) fn included_last<'a>(
    view: &'a Moment<'_>,
) -> impl Iterator<Item = (&'a Key, &'a Value)> {
    let excluded = |record: &'a Record| {
        let Operation::Edit { key, edit: Edit::Exclude(element) } = &record.operation else {
            return None;
        };
        Some((key, element))
    };
    view.history().acknowledged_updates().filter_map(move |(_, record)| {
        let Operation::Edit { key, edit: Edit::Include(element) } = &record.operation else {
            return None;
        };
        let mut others = view.history().operations().map(|(_, other)| other);
        let is_last =
            others.all(|other| excluded(other) != Some((key, element)) || other.precedes(record));
        is_last.then_some((key, element))
    })
}

/// Whether `replica` shows `element` in the set at `key`.
pub(crate) fn includes(replica: &Replica, key: &Key, element: &Value) -> bool {
    let cell = replica.durable.cells.get(key);
    cell.is_some_and(|cell| !cell.set.additions_of(element).is_empty())
}

/// How many types of data are in `cell`.
pub(crate) fn kinds(cell: &Cell) -> usize {
    let Cell { register, counter, set, text } = cell;
    let used = [register.is_used(), counter.is_used(), set.is_used(), text.is_used()];
    used.into_iter().filter(|is_used| *is_used).count()
}

/// The names of the elements that `replica` shows of the text at `key`.
fn names(replica: &Replica, key: &Key) -> Vec<Stamp> {
    let cell = replica.durable.cells.get(key);
    let elements = cell.into_iter().flat_map(|cell| cell.text.elements());
    elements.filter(|element| element.value.is_some()).map(|element| element.name).collect()
}

/// Forward non-interleaving (Weidner & Kleppmann 2023): every element with insertions after it has
/// one of them right after it.
pub fn runs_forwards(text: &Text) -> bool {
    let elements: Vec<_> = text.elements().collect();
    elements.iter().enumerate().all(|(index, element)| {
        let after = |other: &&&Element| other.between.left == Some(element.name);
        elements.iter().find(after).is_none_or(|first| elements.get(index + 1) == Some(first))
    })
}

/// Backward non-interleaving (Weidner & Kleppmann 2023): every element with insertions before it
/// has one of them right before it, unless forward non-interleaving requires another element there.
pub fn runs_backwards(text: &Text) -> bool {
    let elements: Vec<_> = text.elements().collect();
    let places: BTreeMap<_, _> =
        elements.iter().enumerate().map(|(place, element)| (element.name, place)).collect();
    elements.iter().enumerate().all(|(index, element)| {
        let before = |other: &&&Element| other.between.right == Some(element.name);
        let Some(last) = elements.iter().rev().find(before) else { return true };
        let start = last.between.left.and_then(|left| places.get(&left)).map_or(0, |at| at + 1);
        let between = elements.get(start..index).unwrap_or_default();
        index > 0 && elements[index - 1] == *last
            || last.between.left != element.between.left
                && between
                    .iter()
                    .any(|other| !descends(&elements, &places, other, last.between.left))
    })
}

/// Whether `element` was inserted after `ancestor`, directly or through other insertions.
fn descends(
    elements: &[&Element],
    places: &BTreeMap<Stamp, usize>,
    element: &Element,
    ancestor: Option<Stamp>,
) -> bool {
    let mut left = element.between.left;
    // Names are ahead of those of their left neighbours, so this ends.
    while left != ancestor {
        let Some(next) = left.and_then(|name| places.get(&name)) else { return false };
        left = elements[*next].between.left;
    }
    true
}
