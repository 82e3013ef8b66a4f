//! The statements of the convergence theorem: the guarantees to clients, and the supporting
//! invariants that are needed to prove them.

use holdfast_prove::prelude::*;

use super::state::Stores;
use super::{
    about, adds, at, has, lists, loses, named, origin, owns, past, removes, serves, takes_away,
    waits, writes,
};

/// What users rely on.
pub(crate) fn guarantees(s: &Stores) -> Statements {
    [of_replicas(s), of_clients(s)].concat()
}

fn of_replicas(s: &Stores) -> Statements {
    let same = |n, m| {
        forall(|u| {
            implies(s.received(n, u), s.received(m, u))
                & implies(s.received(m, u), s.received(n, u))
        })
    };
    let is_gone = |n, i| exists(|v| s.received(n, v) & takes_away(v, i));
    vec![
        (
            "replicas that have the same updates show the same winning values",
            forall(|(n, m, i, slot)| {
                implies(same(n, m) & s.shows(n, i) & at(i, slot), s.shows(m, i))
            }),
        ),
        (
            "replicas with the same updates have the same siblings and elements",
            forall(|(n, m, i)| implies(same(n, m) & s.contains(n, i), s.contains(m, i))),
        ),
        (
            "a sibling or element stays until an update removes it",
            forall(|(n, u, i)| {
                implies(s.received(n, u) & adds(u, i), s.contains(n, i) | is_gone(n, i))
            }),
        ),
        (
            "an update removes only siblings and elements that its replica had seen",
            forall(|(u, i)| implies(s.made(u) & takes_away(u, i), s.saw(u, origin(i)))),
        ),
        (
            "a removed sibling or element never reappears",
            forall(|(n, u, i)| implies(s.received(n, u) & takes_away(u, i), !s.contains(n, i))),
        ),
        (
            "with causal delivery, a replica that has an update also has that update's causal past",
            forall(|(n, u, y)| {
                let is_cause = s.saw(u, y) | past(u, y);
                implies(s.received(n, u) & waits(u) & is_cause, s.applied(n, y))
            }),
        ),
        (
            "every update has a unique id",
            forall(|(u, v, x)| implies(s.made(u) & s.made(v) & named(u, x) & named(v, x), u.is(v))),
        ),
    ]
}

fn of_clients(s: &Stores) -> Statements {
    let is_gone = |q, i| exists(|v| s.follows(q, v) & takes_away(v, i));
    vec![
        (
            "the replica that acknowledges a request keeps its update",
            forall(|(n, q, x)| {
                let update = exists(|u| serves(u, q) & named(u, x) & s.received(n, u));
                implies(s.acknowledged(n, q, x), update)
            }),
        ),
        (
            "a read finds every sibling and element that its replica had received, unless it was removed",
            forall(|(q, u, i)| {
                implies(s.follows(q, u) & adds(u, i) & about(q, i), s.found(q, i) | is_gone(q, i))
            }),
        ),
        (
            "a read returns only values that were written, and whose removal its replica had not seen",
            forall(|(q, x)| {
                implies(s.answered(q) & lists(q, x), exists(|i| s.found(q, i) & has(i, x)))
            }) & forall(|(q, i)| {
                let is_written =
                    exists(|u| s.follows(q, u) & (writes(u, i) | adds(u, i) & !is_gone(q, i)));
                implies(s.found(q, i), is_written)
            }),
        ),
    ]
}

pub(crate) fn reasons(s: &Stores) -> Statements {
    vec![
        (
            "a replica holds only what it received",
            forall(|(n, i)| {
                implies(s.shows(n, i), exists(|u| s.received(n, u) & writes(u, i)))
                    & implies(s.contains(n, i), exists(|u| s.received(n, u) & adds(u, i)))
            }),
        ),
        (
            "a slot (a place for one value) shows the winner among the values that the replica has received for it",
            forall(|(n, slot, i, u, j)| {
                let competes = s.received(n, u) & writes(u, j) & at(j, slot);
                implies(s.shows(n, i) & at(i, slot) & competes, loses(j, i))
            }),
        ),
        (
            "a slot that was written shows a value",
            forall(|(n, slot)| {
                let is_written = exists(|(u, i)| s.received(n, u) & writes(u, i) & at(i, slot));
                implies(is_written, exists(|i| s.shows(n, i) & at(i, slot)))
            }),
        ),
        (
            "a replica keeps a removal until the matching addition arrives",
            forall(|(n, u, y)| {
                implies(s.received(n, u) & removes(u, y), s.removed(n, y) | s.applied(n, y))
            }),
        ),
        (
            "a replica records an item as removed only if it has received an update that removes it",
            forall(|(n, y)| implies(s.removed(n, y), exists(|u| s.received(n, u) & removes(u, y)))),
        ),
        (
            "a replica has received exactly the updates whose ids it records as applied",
            forall(|(n, u, x)| {
                implies(s.received(n, u), s.made(u) & implies(named(u, x), s.applied(n, x)))
                    & implies(s.made(u) & named(u, x) & s.applied(n, x), s.received(n, u))
            }),
        ),
        (
            "a replica knows which update ids it has assigned",
            forall(|(n, m, u, x)| {
                let is_given = s.made(u) & named(u, x) | s.applied(m, x);
                implies(owns(n, x) & is_given, s.used(n, x))
            }),
        ),
        (
            "the causal past of an update contains everything that its replica had applied",
            forall(|(u, y)| implies(s.saw(u, y), past(u, y))),
        ),
        (
            "every completed request has an update",
            forall(|(q, x)| {
                implies(s.done(q, x), exists(|u| s.made(u) & serves(u, q) & named(u, x)))
            }),
        ),
    ]
}
