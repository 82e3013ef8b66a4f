//! The proof that only the first of two conflicting transactions commits, and that all replicas
//! agree on which one that is. It holds for any number of replicas and transactions.
//!
//! All replicas certify transactions in the order of one log (Pedone, Guerraoui & Schiper, *The
//! database state machine approach*, 2003). This proof assumes that all replicas apply the same
//! log. A separate theorem, about replicated logs, proves that assumption. The protocol's
//! `proof/refinement.rs` maps each step of the real state machine to the theorem's abstract
//! actions.

use holdfast_prove::prelude::*;

sorts! {
    /// A replica.
    Replica,
    /// A transaction with its place in the log.
    Transaction,
}

fixed! {
    /// The first transaction is at most as late in the log as the second.
    until(one: Transaction, other: Transaction),
    /// The second transaction read a snapshot that contains the first.
    seen(one: Transaction, other: Transaction),
    /// Both write a common key, or one read what the other writes, if reads are compared.
    conflict(one: Transaction, other: Transaction),
}

fn before(one: Transaction, other: Transaction) -> Formula {
    !until(other, one)
}

state! {
    /// What the proof speaks of.
    pub struct Decisions {
        /// {replica} has certified {transaction}
        certified(replica: Replica, transaction: Transaction),
        /// {replica} committed {transaction}
        committed(replica: Replica, transaction: Transaction),
    }
}

/// The theorem.
pub const FIRST_COMMITTER_WINS: Theorem = Theorem {
    name: "first-committer-wins",
    sentence: "Of two concurrent transactions that conflict, only the first in the log commits.",
    system: |safeguards| {
        let s = &Decisions::before();
        let actions = vec![
            action("start: nothing is certified", |()| Step {
                when: TRUE,
                then: Decisions::empty(),
            }),
            action("certify: {0} certifies {1}", |(n, t)| {
                let beaten =
                    exists(|u| before(u, t) & !seen(u, t) & conflict(u, t) & s.committed(n, u));
                let passes = safeguards.demand("first-committer-wins", !beaten);
                Step {
                    when: !s.certified(n, t)
                        & safeguards.demand(
                            "order-of-the-log",
                            forall(|u| implies(before(u, t), s.certified(n, u))),
                        ),
                    then: Decisions {
                        certified: s.certified.with((n, t)),
                        committed: s.committed.or(|(m, u)| m.is(n) & u.is(t) & passes.clone()),
                    },
                }
            }),
            action("answer: {0} reports to a client that {1} committed", |(n, t)| Step {
                when: s.committed(n, t),
                then: s.clone(),
            })
            .obliged(),
            action(
                "refuse: {0} reports to a client that {1} aborted because of a conflict",
                |(n, t)| Step { when: s.certified(n, t) & !s.committed(n, t), then: s.clone() },
            )
            .obliged(),
        ];
        let axioms = vec![total_order(until)];
        System::from(Protocol { axioms, actions, statements })
            .leaving_out(&["messages and crashes, which the replicated log handles", "reads"])
    },
};

fn statements(s: &Decisions) -> Statements {
    vec![
        (
            "of two concurrent transactions that conflict, at most one commits",
            forall(|(n, t, u)| {
                let concurrent = before(u, t) & !seen(u, t) & conflict(u, t);
                !(concurrent & s.committed(n, t) & s.committed(n, u))
            }),
        ),
        (
            "all replicas reach the same decision about a transaction",
            forall(|(n, m, t)| {
                implies(
                    s.certified(n, t) & s.certified(m, t) & s.committed(n, t),
                    s.committed(m, t),
                )
            }),
        ),
        (
            "replicas certify transactions in log order",
            forall(|(n, t, u)| implies(s.certified(n, t) & before(u, t), s.certified(n, u))),
        ),
        (
            "replicas commit only transactions that they have certified",
            forall(|(n, t)| implies(s.committed(n, t), s.certified(n, t))),
        ),
        (
            "a transaction aborts only if it conflicts with one that committed first",
            forall(|(n, t)| {
                let beaten =
                    exists(|u| before(u, t) & !seen(u, t) & conflict(u, t) & s.committed(n, u));
                implies(s.certified(n, t), s.committed(n, t) | beaten)
            }),
        ),
    ]
}
