//! A proof that this protocol's quorum reads and writes are linearizable, for any number of
//! replicas, requests and versions.
//!
//! The proof follows Attiya, Bar-Noy & Dolev (*Sharing memory robustly in message-passing systems*,
//! 1995), and Lynch & Shvartsman (1997) for several writers. Versions are totally ordered, and no
//! two writes have the same version. If every read and write respects the versions of the
//! operations that ended before it began, the order of versions is a valid linearization.
//!
//! The theorems are about one key. `actions` defines the steps of the abstract protocol, and
//! `statements` the invariants that these steps preserve. The protocol's `proof/refinement/` checks
//! each step of the real state machine against the actions. `progress` proves that a request is
//! answered if replicas take their required actions.

mod actions;
pub mod progress;
pub mod recovery;
mod statements;
pub mod state;

use holdfast_prove::prelude::*;

use state::{Quorums, Value};
use statements::{guarantees, reasons, repeated, sources};

sorts! {
    /// A replica.
    Replica,
    /// Replicas that store an update: w of them.
    WriteQuorum,
    /// Replicas that answer a question: r of them.
    ReadQuorum,
    /// A version of the register.
    Version,
    /// A read or a write, at one coordinator between two of its restarts.
    Request,
}

fixed! {
    stores(replica: Replica, quorum: WriteQuorum),
    answers(replica: Replica, quorum: ReadQuorum),
    /// `one <= other`.
    until(one: Version, other: Version),
    coordinates(replica: Replica, request: Request),
    /// The request is part of the version, and breaks ties.
    names(version: Version, request: Request),
    /// The request may write the value.
    puts(request: Request, value: Value),
    /// The client sent the request before, and the version names that attempt.
    repeats(request: Request, version: Version),
}

const LEFT_OUT: &[&str] = &[
    "recovery from data loss, except for what the theorem quorum-recovery covers",
    "membership changes",
    "requests that are executed twice",
    "quorums that a client chooses",
];

/// The theorem about reads that write back what they found.
pub const QUORUM_REGISTER: Theorem = Theorem {
    name: "quorum-register",
    sentence: "With w + r > n and reads that write back, a read returns the latest acknowledged write or a newer one, and later reads never go back.",
    system: |safeguards| {
        System::from(Protocol {
            axioms: axioms(safeguards),
            actions: actions::all(&Quorums::before(), safeguards),
            statements: |s| [guarantees(s), repeated(s), reasons(s), sources(s)].concat(),
        })
        .leaving_out(LEFT_OUT)
    },
};

/// The theorem about reads that do not.
pub const QUORUM_READS: Theorem = Theorem {
    name: "quorum-reads",
    sentence: "With w + r > n, a read returns a write at least as new as every write that was acknowledged before the read began.",
    system: |safeguards| {
        System::from(Protocol {
            axioms: axioms(safeguards),
            actions: actions::all(&Quorums::before(), &Safeguards::without("reads-write-back")),
            statements: |s| [guarantees(s), reasons(s)].concat(),
        })
        .leaving_out(LEFT_OUT)
    },
};

/// The version of a register that was never written.
fn nothing() -> Version {
    Version::constant("nothing")
}

fn before(one: Version, other: Version) -> Formula {
    !until(other, one)
}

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
        forall(|(n, m, q)| implies(coordinates(n, q) & coordinates(m, q), n.is(m))),
        forall(|(v, q, p)| implies(names(v, q) & names(v, p), q.is(p))),
    ]
}
