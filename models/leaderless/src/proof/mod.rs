//! Reads and writes by quorums are linearizable for any number of replicas, requests and versions: a proof for this protocol.
//!
//! The proof follows Attiya, Bar-Noy & Dolev (*Sharing memory robustly in message-passing systems*, 1995), and Lynch &
//! Shvartsman (1997) for several writers. Versions are ordered, and no two writes have the same. If reads and writes agree
//! with the order of versions, then that order explains what clients see.

mod coverage;

use holdfast_prove::prelude::*;

sorts! {
    /// A home of the register.
    Replica,
    /// Replicas that store an update: w of them.
    WriteQuorum,
    /// Replicas that answer a question: r of them.
    ReadQuorum,
    /// A version of the register.
    Version,
    /// A read or a write.
    Request,
}

fixed! {
    stores(replica: Replica, quorum: WriteQuorum),
    answers(replica: Replica, quorum: ReadQuorum),
    /// The first version is at most as new as the second.
    until(one: Version, other: Version),
}

/// The version of a register that was never written.
fn nothing() -> Version {
    Version::constant("nothing")
}

fn before(one: Version, other: Version) -> Formula {
    !until(other, one)
}

state! {
    /// What the proof speaks of.
    pub struct Registers {
        /// {replica} holds {version} or a newer one
        holds(replica: Replica, version: Version),
        /// {version} was issued to a write
        issued(version: Version),
        /// a write quorum stored {version} or a newer one
        complete(version: Version),
        /// {request} asks replicas what they hold
        asks(request: Request),
        /// {request} began after {version} was complete
        expects(request: Request, version: Version),
        /// {replica} answered {request} with {version}
        answered(request: Request, replica: Replica, version: Version),
        /// {request} found {version}
        found(request: Request, version: Version),
        /// {request} writes {version}
        writes(request: Request, version: Version),
        /// {request} returned {version}
        returned(request: Request, version: Version),
    }
}

/// The theorem about reads that write back what they found.
pub const QUORUM_REGISTER: Theorem = Theorem {
    name: "quorum-register",
    sentence: "With w + r > n and reads that write back, a read returns the latest complete write, and later reads never go back.",
    system: |safeguards| {
        Protocol {
            axioms: axioms(safeguards),
            actions: [writes(), reads(), answers_to_clients(safeguards)].concat(),
            statements: |s| [promises(s), repeated(s), reasons(s)].concat(),
        }
        .into()
    },
};

/// The theorem about reads that do not.
pub const QUORUM_READS: Theorem = Theorem {
    name: "quorum-reads",
    sentence: "With w + r > n, a read returns a write that is no older than any that was complete when it began.",
    system: |safeguards| {
        let without_write_back = Safeguards::without("reads-write-back");
        Protocol {
            axioms: axioms(safeguards),
            actions: [writes(), reads(), answers_to_clients(&without_write_back)].concat(),
            statements: |s| [promises(s), reasons(s)].concat(),
        }
        .into()
    },
};

type Action = holdfast_prove::protocol::Action<Registers>;

fn axioms(safeguards: &Safeguards) -> Vec<Formula> {
    vec![
        total_order(until),
        forall(|v| until(nothing(), v)),
        safeguards.demand(
            "read-quorums-meet-write-quorums",
            forall(|(w, r)| exists(|n| stores(n, w) & answers(n, r))),
        ),
        forall(|w| exists(|n| stores(n, w))),
        forall(|r| exists(|n| answers(n, r))),
    ]
}

fn writes() -> Vec<Action> {
    let (none, s) = (Registers::empty(), &Registers::before());
    vec![
        action("start: nothing is written", |()| Step {
            when: TRUE,
            then: Registers {
                holds: none.holds.or(|(_, v)| v.is(nothing())),
                issued: none.issued.with(nothing()),
                complete: none.complete.with(nothing()),
                ..none.clone()
            },
        }),
        // The coordinator issues one more than the highest version that it found.
        action("issue: {0} found {1}, and writes {2}", |(q, v, new)| Step {
            when: s.found(q, v) & before(v, new) & !s.issued(new) & forall(|w| !s.writes(q, w)),
            then: Registers {
                issued: s.issued.with(new),
                writes: s.writes.with((q, new)),
                ..s.clone()
            },
        }),
        // A write, a repair, a hint or what another replica holds arrives.
        action("store: {0} stores {1}", |(n, v)| Step {
            when: s.issued(v),
            then: Registers { holds: s.holds.or(|(m, w)| m.is(n) & until(w, v)), ..s.clone() },
        }),
        action("complete: {1} stores {0}", |(v, q)| Step {
            when: forall(|n| implies(stores(n, q), s.holds(n, v))),
            then: Registers { complete: s.complete.or(|w| until(w, v)), ..s.clone() },
        }),
    ]
}

fn reads() -> Vec<Action> {
    let s = &Registers::before();
    vec![
        action("ask: {0} asks all replicas", |q| Step {
            when: !s.asks(q),
            then: Registers {
                asks: s.asks.with(q),
                expects: s.expects.or(|(other, v)| other.is(q) & s.complete(v)),
                ..s.clone()
            },
        }),
        action("answer: {1} answers {0} with {2}", |(q, n, v)| Step {
            when: s.asks(q) & s.holds(n, v) & forall(|w| implies(s.holds(n, w), until(w, v))),
            then: Registers { answered: s.answered.with((q, n, v)), ..s.clone() },
        }),
        action("find: {0} finds {1} in the answers of {2}", |(q, v, r)| Step {
            when: forall(|n| implies(answers(n, r), exists(|w| s.answered(q, n, w))))
                & forall(|(n, w)| implies(answers(n, r) & s.answered(q, n, w), until(w, v)))
                & exists(|n| s.answered(q, n, v)),
            then: Registers { found: s.found.with((q, v)), ..s.clone() },
        }),
    ]
}

fn answers_to_clients(safeguards: &Safeguards) -> Vec<Action> {
    let s = &Registers::before();
    vec![action("return: {0} returns {1}", |(q, v)| Step {
        when: s.found(q, v) & safeguards.demand("reads-write-back", s.complete(v)),
        then: Registers { returned: s.returned.with((q, v)), ..s.clone() },
    })]
}

/// What users rely on.
fn promises(s: &Registers) -> Statements {
    vec![
        (
            "a read returns no version older than what was complete when it began",
            forall(|(q, v, w)| implies(s.expects(q, v) & s.returned(q, w), until(v, w))),
        ),
        (
            "a write is newer than what was complete when it began",
            forall(|(q, v, w)| implies(s.expects(q, v) & s.writes(q, w), before(v, w))),
        ),
        (
            "a version has one write",
            forall(|(q, p, v)| implies(s.writes(q, v) & s.writes(p, v), q.is(p))),
        ),
        (
            "a read returns what was written",
            forall(|(q, v)| implies(s.returned(q, v), s.issued(v))),
        ),
    ]
}

/// What makes later reads return no older version.
fn repeated(s: &Registers) -> Statements {
    vec![(
        "what a read returns is complete",
        forall(|(q, v)| implies(s.returned(q, v), s.complete(v))),
    )]
}

fn reasons(s: &Registers) -> Statements {
    vec![
        ("replicas hold what was issued", {
            forall(|(n, q, v)| {
                let latest = s.holds(n, v) & forall(|w| implies(s.holds(n, w), until(w, v)));
                implies(latest | s.answered(q, n, v) | s.found(q, v) | s.writes(q, v), s.issued(v))
            })
        }),
        (
            "a replica's version only grows",
            forall(|(n, v, w)| implies(s.holds(n, w) & until(v, w), s.holds(n, v))),
        ),
        (
            "a write quorum holds what is complete",
            forall(|v| {
                let quorum = exists(|q| forall(|n| implies(stores(n, q), s.holds(n, v))));
                implies(s.complete(v), quorum)
            }),
        ),
        (
            "that quorum answers with nothing older",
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
            forall(|(q, n, v)| {
                let later = s.answered(q, n, v) | s.expects(q, v) | s.found(q, v);
                implies(later | s.writes(q, v) | s.returned(q, v), s.asks(q))
            }),
        ),
    ]
}
