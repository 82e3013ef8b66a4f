//! States the invariants that are proved: the guarantees to clients, and the auxiliary invariants
//! that these depend on.

use holdfast_prove::prelude::*;

use super::state::Quorums;
use super::{before, coordinates, names, nothing, puts, stores, until};

/// What users rely on. A request expects every version that was complete when it began.
pub(crate) fn guarantees(s: &Quorums) -> Statements {
    vec![
        (
            "an acknowledged write is complete",
            forall(|(q, v)| implies(s.acknowledged(q, v), s.complete(v))),
        ),
        (
            "a write quorum holds what is complete",
            forall(|v| {
                let quorum = exists(|q| forall(|n| implies(stores(n, q), s.holds(n, v))));
                implies(s.complete(v), quorum)
            }),
        ),
        (
            "a read returns no version older than what was complete when it began",
            forall(|(q, v, w, x)| implies(s.expects(q, v) & s.returned(q, w, x), until(v, w))),
        ),
        (
            "a write is newer than what was complete when it began",
            forall(|(q, v, w)| implies(s.expects(q, v) & s.writes(q, w), before(v, w))),
        ),
        (
            "a version has one write, and a write has one version",
            forall(|(q, p, v)| implies(s.writes(q, v) & s.writes(p, v), q.is(p)))
                & forall(|(q, v, w)| implies(s.writes(q, v) & s.writes(q, w), v.is(w))),
        ),
        (
            "a read returns the value of its version",
            forall(|(q, v, x)| implies(s.returned(q, v, x), s.carries(v, x))),
        ),
        (
            "a version has one value",
            forall(|(v, x, y)| implies(s.carries(v, x) & s.carries(v, y), x.is(y))),
        ),
        (
            "that value was written by the request that the version names",
            forall(|(q, v, x)| {
                let is_written = s.writes(q, v) & puts(q, x);
                implies(s.carries(v, x) & names(v, q), v.is(nothing()) | is_written)
            }),
        ),
        ("a refused request writes nothing", forall(|(q, v)| !(s.refused(q) & s.writes(q, v)))),
    ]
}

/// What makes later reads return no older version.
pub(crate) fn repeated(s: &Quorums) -> Statements {
    vec![(
        "what a read returns is complete",
        forall(|(q, v, x)| implies(s.returned(q, v, x), s.complete(v))),
    )]
}

/// What lets a read be written back, and answered.
pub(crate) fn sources(s: &Quorums) -> Statements {
    vec![
        (
            "the newest version of a replica was issued",
            forall(|(n, v)| implies(s.is_newest(n, v), s.issued(v))),
        ),
        (
            "an issued version has a value",
            forall(|v| implies(s.issued(v), exists(|x| s.carries(v, x)))),
        ),
    ]
}

pub(crate) fn reasons(s: &Quorums) -> Statements {
    vec![
        (
            "a replica holds what it has stored, and its version only grows",
            forall(|(n, v)| implies(s.stored(n, v), s.holds(n, v)))
                & forall(|(n, v, w)| implies(s.holds(n, w) & until(v, w), s.holds(n, v))),
        ),
        (
            "a write quorum answers a request with nothing older than it expects",
            forall(|(q, v)| {
                let quorum = exists(|p| {
                    forall(|(n, w)| {
                        let newer = implies(s.answered(q, n, w), until(v, w));
                        implies(stores(n, p), s.holds(n, v) & newer)
                    })
                });
                implies(s.expects(q, v), quorum)
            }),
        ),
        (
            "a request finds nothing older",
            forall(|(q, v, w)| implies(s.expects(q, v) & s.found(q, w), until(v, w))),
        ),
        (
            "answers follow a question",
            forall(|(q, n, v, x)| {
                let later = s.answered(q, n, v) | s.expects(q, v) | s.found(q, v) | s.writes(q, v);
                implies(later | s.returned(q, v, x) | s.refused(q) | s.asking(n, q), s.asks(q))
            }),
        ),
        (
            "a request begins once",
            forall(|(n, q)| implies(s.asks(q) & coordinates(n, q), s.spent(n, q))),
        ),
        (
            "a request that waits for answers has neither written nor failed",
            forall(|(n, q, v)| {
                implies(s.asking(n, q), coordinates(n, q) & !s.writes(q, v) & !s.refused(q))
            }),
        ),
        ("a version names its write", forall(|(q, v)| implies(s.writes(q, v), names(v, q)))),
    ]
}
