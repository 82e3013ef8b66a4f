//! Defines the actions of the abstract protocol, which is the simplified model that the theorems
//! are about. The first argument of each action is the replica that takes it.

use holdfast_prove::prelude::*;

use super::state::{Quorums, Value};
use super::{Replica, answers, before, coordinates, names, nothing, puts, repeats, stores, until};

type Action = holdfast_prove::protocol::Action<Quorums>;

pub(crate) fn all(s: &Quorums, safeguards: &Safeguards) -> Vec<Action> {
    [vec![start()], queries(s), writes(s), replies(s, safeguards)].concat()
}

fn start() -> Action {
    let none = Quorums::empty();
    action("start: nothing is written", |()| Step {
        when: TRUE,
        then: Quorums {
            holds: none.holds.or(|(_, v)| v.is(nothing())),
            issued: none.issued.with(nothing()),
            carries: none.carries.with((nothing(), Value::constant("no value"))),
            complete: none.complete.with(nothing()),
            ..none.clone()
        },
    })
}

fn queries(s: &Quorums) -> Vec<Action> {
    vec![
        action("ask: {0} begins {1}", |(n, q)| Step {
            when: coordinates(n, q) & !s.spent(n, q),
            then: Quorums {
                spent: s.spent.with((n, q)),
                asking: s.asking.with((n, q)),
                asks: s.asks.with(q),
                expects: s.expects.or(|(p, v)| p.is(q) & s.complete(v)),
                ..s.clone()
            },
        })
        .obliged(),
        action("answer: {0} answers {1} with {2}", |(n, q, v)| Step {
            when: s.asks(q) & s.is_newest(n, v),
            then: Quorums {
                answered: s.answered.with((q, n, v)),
                stored: s.stored.with((n, v)),
                ..s.clone()
            },
        })
        .obliged(),
        action("find: {0} finds for {1} that {2} is the newest at {3}", |(n, q, v, r)| {
            let is_no_newer = |m| exists(|w| s.answered(q, m, w) & until(w, v));
            Step {
                when: s.asking(n, q)
                    & forall(|m| implies(answers(m, r), is_no_newer(m)))
                    & exists(|m| s.answered(q, m, v)),
                then: Quorums { found: s.found.with((q, v)), ..s.clone() },
            }
        })
        .obliged(),
        // It has enough answers, gives up, or crashes.
        action("close: {0} takes no more answers to {1}", |(n, q)| Step {
            when: TRUE,
            then: Quorums {
                spent: s.spent.with((n, q)),
                asking: s.asking.and(|(m, p)| !(m.is(n) & p.is(q))),
                ..s.clone()
            },
        }),
    ]
}

fn writes(s: &Quorums) -> Vec<Action> {
    vec![
        action("issue: {0} gives {1} {3} with {4}, after it found {2}", |(n, q, v, new, x)| Step {
            when: s.asking(n, q) & s.found(q, v) & before(v, new) & names(new, q) & puts(q, x),
            then: Quorums {
                asking: s.asking.and(|(m, p)| !(m.is(n) & p.is(q))),
                issued: s.issued.with(new),
                carries: s.carries.with((new, x)),
                writes: s.writes.with((q, new)),
                ..s.clone()
            },
        })
        .obliged(),
        // A write, a read repair, a hint, or the result of anti-entropy.
        action("store: {0} stores {1}", |(n, v)| Step {
            when: s.issued(v),
            then: Quorums {
                holds: s.holds.or(|(m, w)| m.is(n) & until(w, v)),
                stored: s.stored.with((n, v)),
                ..s.clone()
            },
        })
        .obliged(),
        action("complete: {0} counts {1} as stored at {2}", |(_, v, q): (Replica, _, _)| Step {
            when: forall(|m| implies(stores(m, q), s.stored(m, v))),
            then: Quorums { complete: s.complete.or(|w| until(w, v)), ..s.clone() },
        })
        .obliged(),
    ]
}

fn replies(s: &Quorums, safeguards: &Safeguards) -> Vec<Action> {
    vec![
        action("acknowledge: {0} acknowledges {1} with {2}", |(n, q, v)| Step {
            when: coordinates(n, q)
                & (s.writes(q, v) | s.found(q, v) & repeats(q, v))
                & s.complete(v),
            then: Quorums { acknowledged: s.acknowledged.with((q, v)), ..s.clone() },
        })
        .obliged(),
        action("refuse: {0} says that {1} has no effect", |(n, q)| Step {
            when: s.asking(n, q),
            then: Quorums {
                asking: s.asking.and(|(m, p)| !(m.is(n) & p.is(q))),
                refused: s.refused.with(q),
                ..s.clone()
            },
        }),
        action("return: {0} answers {1} with {3} of {2}", |(n, q, v, x)| Step {
            when: coordinates(n, q)
                & s.found(q, v)
                & s.carries(v, x)
                & safeguards.demand("reads-write-back", s.complete(v)),
            then: Quorums { returned: s.returned.with((q, v, x)), ..s.clone() },
        })
        .obliged(),
    ]
}
