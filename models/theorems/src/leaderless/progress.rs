//! Proves progress for any number of replicas. From every state of the abstract protocol (theorem
//! `quorum-register`), a new request is answered if replicas take their required actions.
//!
//! The proof assumes that the coordinator, a read quorum and a write quorum are up, and that the
//! request does not time out.

use holdfast_prove::prelude::*;
use holdfast_prove::progress::{Run, Stage, stage};

use super::state::{Quorums, Value};
use super::statements::{reasons, sources};
use super::{
    ReadQuorum, Replica, Request, Version, WriteQuorum, actions, answers, before, coordinates,
    names, puts, stores, until,
};

/// The theorem.
pub const QUORUM_PROGRESS: Theorem = Theorem {
    name: "quorum-progress",
    sentence: "A read or a write is answered if its coordinator, a read quorum and a write quorum are up, and its deadline does not pass.",
    system: |_| {
        let goal = |s: &Quorums| {
            s.acknowledged(request(), new()) | exists(|x| s.returned(request(), latest(), x))
        };
        System::from(Run { axioms: axioms(), from, stages, goal, statements })
            .leaving_out(&["recovering replicas", "other requests at the same time"])
    },
};

fixed! {
    /// The request is a write.
    updates(request: Request),
}

fn coordinator() -> Replica {
    Replica::constant("coordinator")
}

fn request() -> Request {
    Request::constant("request")
}

fn readers() -> ReadQuorum {
    ReadQuorum::constant("readers")
}

fn writers() -> WriteQuorum {
    WriteQuorum::constant("writers")
}

/// The version of a replica when the run begins.
fn held(replica: Replica) -> Version {
    replica.map("held")
}

/// The newest of these among the readers.
fn latest() -> Version {
    Version::constant("latest")
}

/// The version that a write gets.
fn new() -> Version {
    Version::constant("new")
}

fn written() -> Value {
    Value::constant("written")
}

fn axioms() -> Vec<Formula> {
    vec![
        total_order(until),
        coordinates(coordinator(), request()),
        // There are finitely many readers.
        forall(|n| implies(answers(n, readers()), until(held(n), latest()))),
        exists(|n| answers(n, readers()) & held(n).is(latest())),
        before(latest(), new()) & names(new(), request()) & puts(request(), written()),
    ]
}

/// Some statements of `quorum-register` hold, and the request is new.
fn from(s: &Quorums) -> Formula {
    let statements = [reasons(s), sources(s)].concat();
    statements.into_iter().fold(TRUE, |all, (_, statement)| all & statement)
        & forall(|n| s.is_newest(n, held(n)))
        & !s.spent(coordinator(), request())
}

fn stages(s: &Quorums) -> Vec<Stage<Quorums>> {
    let (all, c, q) = (&actions::all(s, &Safeguards::all()), coordinator(), request());
    let is_to_be_stored = |v: Version| s.writes(q, v) | (!updates(q) & s.found(q, v));
    let is_stored = |v| forall(|m| implies(stores(m, writers()), s.stored(m, v)));
    vec![
        stage(all, "ask", |()| ((c, q), TRUE, s.spent(c, q))),
        stage(all, "answer", |n| {
            ((n, q, held(n)), answers(n, readers()) & s.asks(q), s.answered(q, n, held(n)))
        }),
        stage(all, "find", |()| {
            ((c, q, latest(), readers()), have_answered(s), s.found(q, latest()))
        }),
        stage(all, "issue", |()| {
            (
                (c, q, latest(), new(), written()),
                updates(q) & s.found(q, latest()),
                s.writes(q, new()),
            )
        }),
        stage(all, "store", |(n, v)| {
            ((n, v), stores(n, writers()) & is_to_be_stored(v), s.stored(n, v))
        }),
        stage(all, "complete", |v| {
            ((c, v, writers()), is_to_be_stored(v) & is_stored(v), s.complete(v))
        }),
        stage(all, "acknowledge", |()| {
            ((c, q, new()), s.writes(q, new()) & s.complete(new()), s.acknowledged(q, new()))
        }),
        stage(all, "return", |x| {
            let v = latest();
            (
                (c, q, v, x),
                !updates(q) & s.found(q, v) & s.carries(v, x) & s.complete(v),
                s.returned(q, v, x),
            )
        }),
    ]
}

fn have_answered(s: &Quorums) -> Formula {
    forall(|n| implies(answers(n, readers()), s.answered(request(), n, held(n))))
}

fn statements(s: &Quorums) -> Statements {
    let (c, q) = (coordinator(), request());
    vec![
        (
            "the request takes answers from its beginning until it writes",
            implies(s.spent(c, q), s.asks(q) & (s.asking(c, q) | s.writes(q, new())))
                & forall(|(n, v)| implies(s.asks(q) | s.answered(q, n, v), s.spent(c, q))),
        ),
        (
            "it finds the latest version once the readers have answered, and then writes the new one",
            forall(|v| implies(s.found(q, v), v.is(latest()) & have_answered(s)))
                & forall(|v| {
                    implies(s.writes(q, v), v.is(new()) & s.found(q, latest()) & s.issued(v))
                }),
        ),
        (
            "disks stay until then",
            implies(!s.found(q, latest()), forall(|n| s.is_newest(n, held(n)))),
        ),
        (
            "the latest version was issued with a value",
            s.issued(latest()) & exists(|x| s.carries(latest(), x)),
        ),
    ]
}
