//! The statements of the convergence theorem: the guarantees to clients, and the supporting invariants that are needed to prove
//! them.

use holdfast_prove::prelude::*;

use super::state::Stores;
use super::{
    about, adds, at, has, lists, loses, named, origin, owns, past, removes, serves, takes_away,
    waits, writes,
};

/// What users rely on.
pub(super) fn promises(s: &Stores) -> Statements {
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
            "replicas with the same updates show the same winners",
            forall(|(n, m, i, slot)| {
                implies(same(n, m) & s.shows(n, i) & at(i, slot), s.shows(m, i))
            }),
        ),
        (
            "replicas with the same updates have the same siblings and elements",
            forall(|(n, m, i)| implies(same(n, m) & s.contains(n, i), s.contains(m, i))),
        ),
        (
            "a sibling or element stays until an update takes it away",
            forall(|(n, u, i)| {
                implies(s.received(n, u) & adds(u, i), s.contains(n, i) | is_gone(n, i))
            }),
        ),
        (
            "an update takes away only what its replica had seen",
            forall(|(u, i)| implies(s.made(u) & takes_away(u, i), s.saw(u, origin(i)))),
        ),
        (
            "what was taken away does not return",
            forall(|(n, u, i)| implies(s.received(n, u) & takes_away(u, i), !s.contains(n, i))),
        ),
        (
            "with causal delivery, a replica has all that its updates had seen",
            forall(|(n, u, y)| {
                let is_cause = s.saw(u, y) | past(u, y);
                implies(s.received(n, u) & waits(u) & is_cause, s.applied(n, y))
            }),
        ),
        (
            "every update has its own name",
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
            "a read finds every sibling and element that its replica had received, unless it was taken away",
            forall(|(q, u, i)| {
                implies(s.follows(q, u) & adds(u, i) & about(q, i), s.found(q, i) | is_gone(q, i))
            }),
        ),
        (
            "a read returns values that were written, and that its replica had not seen taken away",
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

pub(super) fn reasons(s: &Stores) -> Statements {
    vec![
        (
            "a replica holds only what it received",
            forall(|(n, i)| {
                implies(s.shows(n, i), exists(|u| s.received(n, u) & writes(u, i)))
                    & implies(s.contains(n, i), exists(|u| s.received(n, u) & adds(u, i)))
            }),
        ),
        (
            "a slot shows the winner of what was received",
            forall(|(n, slot, i, u, j)| {
                let competes = s.received(n, u) & writes(u, j) & at(j, slot);
                implies(s.shows(n, i) & at(i, slot) & competes, loses(j, i))
            }),
        ),
        (
            "a slot that was written shows an item",
            forall(|(n, slot)| {
                let is_written = exists(|(u, i)| s.received(n, u) & writes(u, i) & at(i, slot));
                implies(is_written, exists(|i| s.shows(n, i) & at(i, slot)))
            }),
        ),
        (
            "a removal is remembered until its addition arrives",
            forall(|(n, u, y)| {
                implies(s.received(n, u) & removes(u, y), s.removed(n, y) | s.applied(n, y))
            }),
        ),
        (
            "what is removed was removed by an update that was received",
            forall(|(n, y)| implies(s.removed(n, y), exists(|u| s.received(n, u) & removes(u, y)))),
        ),
        (
            "a replica has received the updates whose names it has applied, and no others",
            forall(|(n, u, x)| {
                implies(s.received(n, u), s.made(u) & implies(named(u, x), s.applied(n, x)))
                    & implies(s.made(u) & named(u, x) & s.applied(n, x), s.received(n, u))
            }),
        ),
        (
            "a replica knows which names it has given",
            forall(|(n, m, u, x)| {
                let is_given = s.made(u) & named(u, x) | s.applied(m, x);
                implies(owns(n, x) & is_given, s.used(n, x))
            }),
        ),
        (
            "the past of an update has all that its replica had applied",
            forall(|(u, y)| implies(s.saw(u, y), past(u, y))),
        ),
        (
            "a request that is done has an update",
            forall(|(q, x)| {
                implies(s.done(q, x), exists(|u| s.made(u) & serves(u, q) & named(u, x)))
            }),
        ),
    ]
}
