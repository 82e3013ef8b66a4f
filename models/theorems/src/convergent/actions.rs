//! Defines the abstract steps (actions) that a replica can take in the proof of convergence. The
//! first argument of each action is that replica.

use holdfast_prove::prelude::*;

use super::state::{Name, Slot, Stores};
use super::{
    Replica, Update, about, adds, at, has, lists, loses, means, named, owns, past, removes, serves,
    takes_away, waits, whole, writes,
};

type Action = holdfast_prove::protocol::Action<Stores>;

pub(crate) fn all(safeguards: &Safeguards) -> Vec<Action> {
    let s = &Stores::before();
    vec![
        action("start: nothing was received", |()| Step { when: TRUE, then: Stores::empty() }),
        action(
            "make: {0} creates the update {1} with the id {2}, for the reply {3}",
            |(n, u, x, q)| Step {
                when: named(u, x)
                    & owns(n, x)
                    & !s.used(n, x)
                    & serves(u, q)
                    & forall(|i| implies(s.contains(n, i) & means(q, i), takes_away(u, i)))
                    & forall(|i| implies(s.contains(n, i) & takes_away(u, i), means(q, i)))
                    & forall(|y| implies(s.applied(n, y), past(u, y)))
                    & forall(|y| implies(waits(u) & past(u, y) | removes(u, y), s.applied(n, y))),
                then: Stores {
                    used: s.used.with((n, x)),
                    made: s.made.with(u),
                    saw: s.saw.or(|(v, y)| v.is(u) & s.applied(n, y)),
                    done: s.done.with((q, x)),
                    ..s.clone()
                },
            },
        ),
        action("receive: {0} receives the update {1} with the id {2}", |arguments| {
            receive(s, safeguards, arguments)
        })
        .obliged(),
        action("acknowledge: {0} acknowledges update {2} with reply {1}", |(n, q, x)| Step {
            when: s.done(q, x) & s.applied(n, x),
            then: Stores { acknowledged: s.acknowledged.with((n, q, x)), ..s.clone() },
        }),
        action("read: {0} answers a read with {1}", |(n, q)| {
            let finds = |i| about(q, i) & (s.shows(n, i) | s.contains(n, i));
            let lists_another = !whole(q) & exists(|y| lists(q, y));
            Step {
                when: forall(|x| implies(lists(q, x), exists(|i| finds(i) & has(i, x))))
                    & forall(|(i, x)| {
                        implies(finds(i) & has(i, x), lists(q, x) | lists_another.clone())
                    }),
                then: Stores {
                    answered: s.answered.with(q),
                    follows: s
                        .follows
                        .and(|(p, _)| !p.is(q))
                        .or(|(p, u)| p.is(q) & s.received(n, u)),
                    found: s.found.and(|(p, _)| !p.is(q)).or(|(p, i)| p.is(q) & finds(i)),
                    ..s.clone()
                },
            }
        }),
    ]
}

/// A replica applies an update, its own or another's. If that writes an item, `slot` is the item's.
fn receive(
    s: &Stores,
    safeguards: &Safeguards,
    (n, u, x, slot): (Replica, Update, Name, Slot),
) -> Step<Stores> {
    let is_due = forall(|y| implies(waits(u) & past(u, y), s.applied(n, y)));
    let wins = |new| forall(|old| implies(s.shows(n, old) & at(old, slot), loses(old, new)));
    let is_beaten = |old| at(old, slot) & exists(|new| writes(u, new) & loses(old, new));
    let is_wanted = safeguards.demand("removals-remembered", !s.removed(n, x));
    Step {
        when: s.made(u)
            & named(u, x)
            & !s.applied(n, x)
            & safeguards.demand("causal-delivery", is_due)
            & forall(|i| implies(writes(u, i), at(i, slot))),
        then: Stores {
            applied: s.applied.with((n, x)),
            received: s.received.with((n, u)),
            shows: s
                .shows
                .and(|(m, old)| !m.is(n) | !is_beaten(old))
                .or(|(m, new)| m.is(n) & writes(u, new) & wins(new)),
            contains: s
                .contains
                .or(|(m, new)| m.is(n) & adds(u, new) & is_wanted.clone())
                .and(|(m, old)| !m.is(n) | !takes_away(u, old)),
            removed: s
                .removed
                .or(|(m, y)| m.is(n) & removes(u, y) & !s.applied(n, y))
                .and(|(m, y)| !(m.is(n) & y.is(x))),
            ..s.clone()
        },
    }
}
