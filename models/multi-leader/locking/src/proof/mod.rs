//! Two-phase locking with two-phase commit is safe for any number of replicas, keys and transactions: a proof for this
//! protocol.
//!
//! A transaction locks its key at every replica, and then prepares every replica (Gray, *Notes on data base operating
//! systems*, 1978). Late and repeated messages start nothing: a key is granted to a transaction once.

pub mod abstraction;

use holdfast_prove::prelude::*;

sorts! {
    /// A replica.
    Replica,
    /// A transaction: one update of one key.
    Transaction,
    /// A key.
    Key,
}

fn key(transaction: Transaction) -> Key {
    transaction.map("key")
}

state! {
    /// What the proof speaks of.
    pub struct Locks {
        /// {replica} granted the key to {transaction}
        granted(replica: Replica, transaction: Transaction),
        /// {transaction} holds the lock at {replica}
        locked(replica: Replica, transaction: Transaction),
        /// the coordinator of {transaction} asks all replicas to prepare
        prepares(transaction: Transaction),
        /// {replica} is prepared for {transaction}
        prepared(replica: Replica, transaction: Transaction),
        /// {replica} voted for {transaction}
        voted(replica: Replica, transaction: Transaction),
        /// the coordinator committed {transaction}
        committed(transaction: Transaction),
        /// the coordinator aborted {transaction}
        aborted(transaction: Transaction),
        /// {replica} applied {transaction}
        applied(replica: Replica, transaction: Transaction),
        /// {replica} dropped {transaction}, for which it was prepared
        dropped(replica: Replica, transaction: Transaction),
        /// the key changed at {replica} after {transaction} had locked it
        outdated(replica: Replica, transaction: Transaction),
    }
}

/// The theorem.
pub const TWO_PHASE_LOCKING: Theorem = Theorem {
    name: "two-phase-locking",
    sentence: "No key has two holders, and no transaction commits at one replica and aborts at another.",
    system: |safeguards| {
        let actions = [locks(), votes(safeguards), decisions(safeguards)].concat();
        Protocol { axioms: vec![], actions, statements }.into()
    },
};

type Action = holdfast_prove::protocol::Action<Locks>;

/// Whether `replica` keeps the key of `transaction` for a transaction.
fn is_taken(s: &Locks, replica: Replica, transaction: Transaction) -> Formula {
    exists(|other| {
        key(other).is(key(transaction)) & (s.locked(replica, other) | s.prepared(replica, other))
    })
}

fn locks() -> Vec<Action> {
    let s = &Locks::before();
    vec![
        action("start: nothing is locked", |()| Step { when: TRUE, then: Locks::empty() }),
        action("lock: {0} locks the key for {1}", |(n, t)| Step {
            when: !s.granted(n, t) & !is_taken(s, n, t),
            then: Locks {
                granted: s.granted.with((n, t)),
                locked: s.locked.with((n, t)),
                ..s.clone()
            },
        }),
        // The transaction gave up, or its coordinator seems to be down, or the replica restarts.
        action("unlock: {0} takes the lock from {1}", |(n, t)| Step {
            when: TRUE,
            then: Locks { locked: s.locked.and(|(m, u)| !m.is(n) | !u.is(t)), ..s.clone() },
        }),
    ]
}

fn votes(safeguards: &Safeguards) -> Vec<Action> {
    let s = &Locks::before();
    vec![
        action("ask to prepare: all replicas have locked the key for {0}", |t| Step {
            when: forall(|n| s.granted(n, t)) & !s.aborted(t),
            then: Locks { prepares: s.prepares.with(t), ..s.clone() },
        }),
        action("prepare: {0} prepares {1}", |(n, t)| Step {
            when: s.prepares(t)
                & forall(|u| implies(s.prepared(n, u), !key(u).is(key(t))))
                & safeguards.demand("tokens-compared", s.locked(n, t)),
            then: Locks {
                locked: s.locked.and(|(m, u)| !m.is(n) | !key(u).is(key(t))),
                prepared: s.prepared.with((n, t)),
                voted: s.voted.with((n, t)),
                ..s.clone()
            },
        }),
    ]
}

fn decisions(safeguards: &Safeguards) -> Vec<Action> {
    let s = &Locks::before();
    vec![
        action("commit: all replicas are prepared for {0}", |t| Step {
            when: s.prepares(t) & forall(|n| s.voted(n, t)) & !s.aborted(t),
            then: Locks { committed: s.committed.with(t), ..s.clone() },
        }),
        // A transaction without a record of its commit was aborted.
        action("abort: the coordinator aborts {0}", |t| Step {
            when: safeguards.demand("decisions-kept", !s.committed(t)),
            then: Locks { aborted: s.aborted.with(t), ..s.clone() },
        }),
        action("apply: {0} applies {1}", |(n, t)| Step {
            when: s.prepared(n, t) & s.committed(t),
            then: Locks {
                prepared: s.prepared.and(|(m, u)| !m.is(n) | !u.is(t)),
                applied: s.applied.with((n, t)),
                outdated: s
                    .outdated
                    .or(|(m, u)| m.is(n) & key(u).is(key(t)) & s.granted(n, u) & !s.voted(n, u)),
                ..s.clone()
            },
        }),
        action("drop: {0} drops {1}", |(n, t)| Step {
            when: s.prepared(n, t) & safeguards.demand("prepared-wait", s.aborted(t)),
            then: Locks {
                prepared: s.prepared.and(|(m, u)| !m.is(n) | !u.is(t)),
                dropped: s.dropped.with((n, t)),
                ..s.clone()
            },
        }),
    ]
}

fn statements(s: &Locks) -> Statements {
    vec![
        (
            "a key has one holder at a replica",
            forall(|(n, t, u)| {
                let hold =
                    (s.locked(n, t) | s.prepared(n, t)) & (s.locked(n, u) | s.prepared(n, u));
                implies(hold & key(t).is(key(u)), t.is(u))
            }),
        ),
        (
            "no transaction commits here and aborts there",
            forall(|(n, m, t)| !(s.applied(n, t) & s.dropped(m, t))),
        ),
        (
            "a committed transaction keeps its key at each replica until it is applied there",
            forall(|(n, t)| implies(s.committed(t), s.prepared(n, t) | s.applied(n, t))),
        ),
        (
            "no other transaction changes a key that is locked",
            forall(|(n, t)| implies(s.locked(n, t) | s.prepared(n, t), !s.outdated(n, t))),
        ),
        ("there is one decision", forall(|t| !(s.committed(t) & s.aborted(t)))),
        (
            "replicas apply what is committed",
            forall(|(n, t)| implies(s.applied(n, t), s.committed(t))),
        ),
        ("replicas drop what is aborted", forall(|(n, t)| implies(s.dropped(n, t), s.aborted(t)))),
        (
            "a vote is kept until the decision",
            forall(|(n, t)| {
                implies(s.voted(n, t), s.prepared(n, t) | s.applied(n, t) | s.dropped(n, t))
            }),
        ),
        (
            "locks are granted, and transactions wait for what they locked",
            forall(|(n, t)| implies(s.locked(n, t) | s.outdated(n, t), s.granted(n, t))),
        ),
        (
            "replicas vote once they are asked",
            forall(|(n, t)| implies(s.voted(n, t), s.prepares(t))),
        ),
        (
            "a committed transaction has all votes",
            forall(|(n, t)| implies(s.committed(t), s.voted(n, t))),
        ),
        (
            "a replica is prepared for what it voted for",
            forall(|(n, t)| implies(s.prepared(n, t), s.voted(n, t))),
        ),
    ]
}
