//! Checks steps that merge a complete state. A merge must give the same result as receiving the
//! state's updates one by one. By the convergence theorem, that result depends only on the set of
//! updates, and not on their order.

use std::collections::BTreeSet;

use holdfast_contract::vocabulary::{Key, Map};

use super::item::Item;
use crate::{Cell, Convergent, Told};

/// Whether `merged` has the right items of two states. `policy` has to merge once.
///
/// Of a slot, the winner stays. Another item stays unless a side has applied its update, or keeps
/// its tombstone, and does not have it.
pub(crate) fn is_right(
    policy: &Convergent,
    sides: [&Told; 2],
    merged: &Map<Key, Cell>,
) -> Result<(), String> {
    let (rule, held) = (policy.register, sides.map(|side| items(&side.cells)));
    let all = || held.iter().flatten();
    let stays = |item: &&Item<'_>| match item.slot(rule) {
        Some(slot) => {
            all().all(|other| other.slot(rule) != Some(slot) || other.rank(rule) <= item.rank(rule))
        }
        None => sides.iter().zip(&held).all(|(side, held)| {
            held.contains(*item)
                || !side.delivered.contains(item.origin())
                    && side.removed.get(&item.origin()).is_none()
        }),
    };
    let (right, is): (BTreeSet<_>, _) = (all().filter(stays).cloned().collect(), items(merged));
    match right.symmetric_difference(&is).next() {
        Some(item) if right.contains(item) => {
            Err(format!("after merging a state, it lacks {item}"))
        }
        Some(item) => Err(format!("after merging a state, it unexpectedly has {item}")),
        None => Ok(()),
    }
}

fn items(cells: &Map<Key, Cell>) -> BTreeSet<Item<'_>> {
    cells.iter().flat_map(|(key, cell)| Item::all(key, cell)).collect()
}
