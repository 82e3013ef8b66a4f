//! The theorem about two-phase locking with two-phase commit: its abstract actions, and the
//! invariants that they preserve.

use holdfast_prove::prelude::*;
use holdfast_prove::protocol::Relation;

sorts! {
    /// A replica.
    Replica,
    /// A transaction: one update of one key.
    Transaction,
    /// A key.
    Key,
    /// A value of a key, or none.
    Value,
}

fn key(transaction: Transaction) -> Key {
    transaction.map("key")
}

pub(crate) fn coordinator(transaction: Transaction) -> Replica {
    transaction.map("coordinator")
}

/// The value of a key that was never written.
fn nothing() -> Value {
    Value::constant("nothing")
}

/// The relations that belong to their first argument.
pub const OWN: &[&str] =
    &["spent", "locked", "prepared", "stores", "named", "open", "asking", "kept"];

state! {
    /// What the proof speaks of. A replica's own relations come first; the facts after them stay
    /// true.
    pub struct TwoPhase {
        /// {replica} will not lock for {transaction} any more
        spent(replica: Replica, transaction: Transaction),
        /// {transaction} holds the lock at {replica}
        locked(replica: Replica, transaction: Transaction),
        /// {replica} is prepared for {transaction}
        prepared(replica: Replica, transaction: Transaction),
        /// {key} has {value} at {replica}
        stores(replica: Replica, key: Key, value: Value),
        /// {coordinator} has used up the name of {transaction}
        named(coordinator: Replica, transaction: Transaction),
        /// {coordinator} has begun {transaction}, and not decided it
        open(coordinator: Replica, transaction: Transaction),
        /// {coordinator} waits for the votes for {transaction}
        asking(coordinator: Replica, transaction: Transaction),
        /// {coordinator} keeps a record that {transaction} committed
        kept(coordinator: Replica, transaction: Transaction),
        /// {replica} granted the key to {transaction}
        granted(replica: Replica, transaction: Transaction),
        /// replicas are asked to prepare {transaction}, which writes {value}
        writes(transaction: Transaction, value: Value),
        /// {replica} voted for {transaction}
        voted(replica: Replica, transaction: Transaction),
        /// the coordinator committed {transaction}
        committed(transaction: Transaction),
        /// the coordinator has no record of {transaction}, and never will
        released(transaction: Transaction),
        /// {replica} reported that it has applied {transaction}
        finished(replica: Replica, transaction: Transaction),
        /// a client was told the result of {transaction}
        acknowledged(transaction: Transaction),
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
    sentence: "No key is locked by two transactions at one replica, and no transaction commits at one replica and aborts at another.",
    system: |safeguards| {
        let s = &TwoPhase::before();
        let actions = [locks(s), participating(s, safeguards), asking(s), deciding(s, safeguards)];
        let statements =
            |s: &TwoPhase| [guarantees(s), about_participants(s), about_coordinators(s)].concat();
        System::from(Protocol { axioms: vec![], actions: actions.concat(), statements })
            .leaving_out(&[
                "reads",
                "repeated requests",
                "recovery, except as far as the theorem locking-recovery covers it",
            ])
    },
};

type Action = holdfast_prove::protocol::Action<TwoPhase>;

fn without(
    relation: &Relation<(Replica, Transaction)>,
    n: Replica,
    t: Transaction,
) -> Relation<(Replica, Transaction)> {
    relation.and(|(m, u)| !m.is(n) | !u.is(t))
}

fn locks(s: &TwoPhase) -> Vec<Action> {
    let none = TwoPhase::empty();
    let is_taken = |n, t| exists(|u| key(u).is(key(t)) & (s.locked(n, u) | s.prepared(n, u)));
    vec![
        action("start: nothing is locked", |()| Step {
            when: TRUE,
            then: TwoPhase { stores: none.stores.or(|(_, _, v)| v.is(nothing())), ..none.clone() },
        }),
        action("lock: {0} locks the key for {1}", |(n, t)| Step {
            when: !s.spent(n, t) & !is_taken(n, t),
            then: TwoPhase {
                spent: s.spent.with((n, t)),
                granted: s.granted.with((n, t)),
                locked: s.locked.with((n, t)),
                ..s.clone()
            },
        })
        .obliged(),
        // It has granted the key to a younger transaction of the same coordinator.
        action("pass over: {0} will never again grant a lock to {1}", |(n, t)| Step {
            when: TRUE,
            then: TwoPhase { spent: s.spent.with((n, t)), ..s.clone() },
        }),
        // The transaction gave up, or its coordinator seems to be down, or the replica restarts.
        action("unlock: {0} takes the lock away from {1}", |(n, t)| Step {
            when: TRUE,
            then: TwoPhase { locked: without(&s.locked, n, t), ..s.clone() },
        }),
    ]
}

fn participating(s: &TwoPhase, safeguards: &Safeguards) -> Vec<Action> {
    vec![
        action("prepare: {0} prepares {1}", |(n, t)| Step {
            when: exists(|v| s.writes(t, v))
                & forall(|u| implies(s.prepared(n, u), !key(u).is(key(t))))
                & safeguards.demand("tokens-compared", s.locked(n, t)),
            then: TwoPhase {
                locked: s.locked.and(|(m, u)| !m.is(n) | !key(u).is(key(t))),
                prepared: s.prepared.with((n, t)),
                voted: s.voted.with((n, t)),
                ..s.clone()
            },
        })
        .obliged(),
        action("apply: {0} applies {1}, which writes {2}", |(n, t, value)| {
            let is_it = |m: Replica, k: Key| m.is(n) & k.is(key(t));
            let waits = |m, u| is_it(m, key(u)) & s.spent(n, u) & !s.voted(n, u);
            Step {
                when: s.prepared(n, t) & s.committed(t) & s.writes(t, value),
                then: TwoPhase {
                    prepared: without(&s.prepared, n, t),
                    stores: s
                        .stores
                        .and(|(m, k, _)| !is_it(m, k))
                        .or(|(m, k, v)| is_it(m, k) & v.is(value)),
                    applied: s.applied.with((n, t)),
                    outdated: s.outdated.or(|(m, u)| waits(m, u)),
                    ..s.clone()
                },
            }
        })
        .obliged(),
        action("finish: {0} reports that it has applied {1}", |(n, t)| Step {
            when: s.committed(t) & !s.prepared(n, t),
            then: TwoPhase { finished: s.finished.with((n, t)), ..s.clone() },
        })
        .obliged(),
        action("drop: {0} drops {1}", |(n, t)| Step {
            when: s.prepared(n, t) & safeguards.demand("prepared-wait", s.released(t)),
            then: TwoPhase {
                prepared: without(&s.prepared, n, t),
                dropped: s.dropped.with((n, t)),
                ..s.clone()
            },
        })
        .obliged(),
    ]
}

fn asking(s: &TwoPhase) -> Vec<Action> {
    vec![
        action("begin: {0} begins {1}", |(n, t)| Step {
            when: coordinator(t).is(n) & !s.named(n, t),
            then: TwoPhase { named: s.named.with((n, t)), open: s.open.with((n, t)), ..s.clone() },
        }),
        action("ask to prepare: {0} asks for votes for {1}, which writes {2}", |(n, t, v)| Step {
            when: s.open(n, t) & !s.asking(n, t) & forall(|m| s.granted(m, t)),
            then: TwoPhase {
                asking: s.asking.with((n, t)),
                writes: s.writes.with((t, v)),
                ..s.clone()
            },
        })
        .obliged(),
    ]
}

fn deciding(s: &TwoPhase, safeguards: &Safeguards) -> Vec<Action> {
    let closed = |n, t| TwoPhase {
        open: without(&s.open, n, t),
        asking: without(&s.asking, n, t),
        ..s.clone()
    };
    vec![
        action("commit: {0} commits {1}", |(n, t)| Step {
            when: s.asking(n, t) & forall(|m| s.voted(m, t)),
            then: TwoPhase {
                kept: s.kept.with((n, t)),
                committed: s.committed.with(t),
                ..closed(n, t)
            },
        })
        .obliged(),
        action("abort: {0} aborts {1}, or crashes", |(n, t)| Step {
            when: TRUE,
            then: closed(n, t),
        }),
        // Presumed abort: a transaction without a record was aborted, or is applied everywhere.
        action("release: {0} allows replicas to drop {1}", |(n, t)| Step {
            when: s.named(n, t)
                & !s.open(n, t)
                & safeguards.demand("decisions-kept", !s.kept(n, t)),
            then: TwoPhase { released: s.released.with(t), ..s.clone() },
        }),
        action("forget: {0} deletes its record of {1}", |(n, t)| Step {
            when: forall(|m| s.finished(m, t)),
            then: TwoPhase { kept: without(&s.kept, n, t), ..s.clone() },
        })
        .obliged(),
        action(
            "answer: {0} reports the result of {1} to a client",
            |(_, t): (Replica, Transaction)| Step {
                when: s.committed(t),
                then: TwoPhase { acknowledged: s.acknowledged.with(t), ..s.clone() },
            },
        )
        .obliged(),
    ]
}

fn guarantees(s: &TwoPhase) -> Statements {
    vec![
        (
            "each replica has applied an acknowledged transaction, or keeps the key reserved for it",
            forall(|(n, t)| implies(s.acknowledged(t), s.prepared(n, t) | s.applied(n, t))),
        ),
        (
            "at each replica, at most one transaction holds a key",
            forall(|(n, t, u)| {
                let hold =
                    (s.locked(n, t) | s.prepared(n, t)) & (s.locked(n, u) | s.prepared(n, u));
                implies(hold & key(t).is(key(u)), t.is(u))
            }),
        ),
        (
            "no transaction commits at one replica and aborts at another",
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
        (
            "a transaction writes one value",
            forall(|(t, v, w)| implies(s.writes(t, v) & s.writes(t, w), v.is(w))),
        ),
        (
            "a key has one value at a replica",
            forall(|(n, k, v, w)| implies(s.stores(n, k, v) & s.stores(n, k, w), v.is(w))),
        ),
    ]
}

fn about_participants(s: &TwoPhase) -> Statements {
    vec![
        (
            "replicas apply only committed transactions",
            forall(|(n, t)| implies(s.applied(n, t), s.committed(t) & !s.prepared(n, t))),
        ),
        (
            "replicas drop only aborted transactions",
            forall(|(n, t)| implies(s.dropped(n, t), s.released(t) & !s.committed(t))),
        ),
        (
            "a replica that has voted for a transaction stays prepared until the decision",
            forall(|(n, t)| {
                let is_kept = s.prepared(n, t) | s.applied(n, t) | s.dropped(n, t);
                implies(s.voted(n, t), is_kept & s.spent(n, t) & !s.locked(n, t))
            }),
        ),
        (
            "a replica locks a key at most once for each transaction",
            forall(|(n, t)| implies(s.locked(n, t) | s.outdated(n, t), s.spent(n, t))),
        ),
        (
            "a replica has voted for each transaction that it has prepared or that has committed",
            forall(|(n, t)| implies(s.prepared(n, t) | s.committed(t), s.voted(n, t))),
        ),
        (
            "a replica reports a transaction as applied only if it has applied it",
            forall(|(n, t)| implies(s.finished(n, t), s.applied(n, t))),
        ),
    ]
}

fn about_coordinators(s: &TwoPhase) -> Statements {
    vec![
        (
            "clients receive results only of committed transactions",
            forall(|t| implies(s.acknowledged(t), s.committed(t))),
        ),
        (
            "a transaction has one coordinator, and is open until its decision",
            forall(|(n, t)| {
                let is_undecided = !s.committed(t) & !s.released(t);
                implies(s.named(n, t), coordinator(t).is(n))
                    & implies(s.open(n, t), s.named(n, t) & is_undecided)
                    & implies(s.asking(n, t), s.open(n, t))
            }),
        ),
        (
            "only a transaction that has begun takes further steps",
            forall(|(t, v)| {
                let n = coordinator(t);
                implies(s.committed(t) | s.released(t) | s.writes(t, v), s.named(n, t))
                    & implies(s.writes(t, v) & s.open(n, t), s.asking(n, t))
            }),
        ),
        (
            "the coordinator keeps its record of a commit until all replicas have applied it",
            forall(|(n, t)| {
                let is_kept = s.kept(coordinator(t), t) & !s.released(t);
                implies(s.committed(t), is_kept | s.applied(n, t))
            }),
        ),
    ]
}
