//! The theorem about recovery from disks that have lost data, for any number of replicas that
//! recover at the same time.
//!
//! First, all coordinators stop relying on a recovering replica's earlier votes, so that no further
//! transaction can commit. From then on, every replica with an intact disk has all committed
//! transactions, so the recovering replica can copy the state of any of them.

use holdfast_prove::prelude::*;

use super::theorem::{Replica, Transaction, coordinator};

sorts! {
    /// The nonce of a recovery.
    Nonce,
}

state! {
    /// Transactions, and recoveries.
    pub struct Recovering {
        /// {replica} has prepared or applied {transaction}
        holds(replica: Replica, transaction: Transaction),
        /// {transaction} has begun
        named(transaction: Transaction),
        /// the coordinator has not decided {transaction}
        open(transaction: Transaction),
        /// {replica} voted for {transaction}
        voted(replica: Replica, transaction: Transaction),
        /// {transaction} was committed and acknowledged
        committed(transaction: Transaction),
        /// the coordinator knows that {transaction} committed
        kept(transaction: Transaction),
        /// replicas may drop {transaction}
        released(transaction: Transaction),
        /// {replica} is recovering, with {nonce}
        recovering(replica: Replica, nonce: Nonce),
        /// {nonce} was drawn
        drawn(nonce: Nonce),
        /// {coordinator} has aborted its open transactions for {nonce}
        disregarded(coordinator: Replica, nonce: Nonce),
        /// {replica} has answered {nonce}, and was not recovering
        answered(replica: Replica, nonce: Nonce),
        /// the answer of {replica} to {nonce} has {transaction}
        told(replica: Replica, nonce: Nonce, transaction: Transaction),
    }
}

/// The theorem.
pub const LOCKING_RECOVERY: Theorem = Theorem {
    name: "locking-recovery",
    sentence: "However many replicas lose synced data and recover, every replica that is not recovering has applied or prepared each \
     acknowledged transaction.",
    system: |safeguards| {
        let s = &Recovering::before();
        let actions = [transactions(s, safeguards), recovery(s, safeguards)].concat();
        System::from(Protocol { axioms: vec![], actions, statements }).leaving_out(&[
            "all replicas recovering at the same time",
            "a disk that loses synced data undetected",
            "transactions that were not acknowledged",
            "dropping the record of a commit, which is safe only if no message sent before the loss of data arrives after recovery has begun",
        ])
    },
};

type Action = holdfast_prove::protocol::Action<Recovering>;

impl Recovering {
    fn is_recovering(&self, replica: Replica) -> Formula {
        exists(|k| self.recovering(replica, k))
    }

    /// The open transactions of `replica` are aborted.
    fn closed(&self, replica: Replica) -> Self {
        Self { open: self.open.and(|t| !coordinator(t).is(replica)), ..self.clone() }
    }
}

fn transactions(s: &Recovering, safeguards: &Safeguards) -> Vec<Action> {
    let takes_part = |n| safeguards.demand("lost-promises-recovered", !s.is_recovering(n));
    vec![
        action("start: there is no transaction", |()| Step {
            when: TRUE,
            then: Recovering::empty(),
        }),
        action("begin: {0} begins {1}", |(n, t)| Step {
            when: coordinator(t).is(n) & takes_part(n) & !s.named(t),
            then: Recovering { named: s.named.with(t), open: s.open.with(t), ..s.clone() },
        }),
        action("prepare: {0} prepares {1}", |(n, t)| Step {
            when: s.named(t) & takes_part(n),
            then: Recovering {
                holds: s.holds.with((n, t)),
                voted: s.voted.with((n, t)),
                ..s.clone()
            },
        }),
        action("commit: {0} commits {1}", |(n, t)| Step {
            when: coordinator(t).is(n) & s.open(t) & forall(|m| s.voted(m, t)),
            then: Recovering {
                open: s.open.and(|u| !u.is(t)),
                committed: s.committed.with(t),
                kept: s.kept.with(t),
                ..s.clone()
            },
        }),
        // Presumed abort.
        action("release: {0} allows replicas to drop {1}, which it presumes aborted", |(n, t)| {
            Step {
                when: coordinator(t).is(n) & takes_part(n) & s.named(t) & !s.kept(t),
                then: Recovering {
                    open: s.open.and(|u| !u.is(t)),
                    released: s.released.with(t),
                    ..s.clone()
                },
            }
        }),
        action("drop: {0} drops {1}", |(n, t): (Replica, Transaction)| Step {
            when: s.released(t),
            then: Recovering { holds: s.holds.and(|(m, u)| !m.is(n) | !u.is(t)), ..s.clone() },
        }),
    ]
}

fn recovery(s: &Recovering, safeguards: &Safeguards) -> Vec<Action> {
    vec![
        // What an older copy still has is replaced when the recovery ends.
        action("forget: {0} loses its disk, and starts a recovery with the nonce {1}", |(n, k)| {
            Step {
                when: !s.drawn(k),
                then: Recovering {
                    holds: s.holds.and(|(m, _)| !m.is(n)),
                    kept: s.kept.and(|t| !coordinator(t).is(n)),
                    recovering: s.recovering.and(|(m, _)| !m.is(n)).with((n, k)),
                    drawn: s.drawn.with(k),
                    disregarded: s.disregarded.with((n, k)),
                    ..s.closed(n)
                },
            }
        }),
        action(
            "disregard: {0} aborts its open transactions because of the recovery {1}",
            |(c, k)| Step {
                when: s.drawn(k),
                then: Recovering { disregarded: s.disregarded.with((c, k)), ..s.closed(c) },
            },
        ),
        action("answer: {0} answers the recovery {1} with its state", |(n, k)| Step {
            when: s.drawn(k)
                & !s.answered(n, k)
                & safeguards.demand("doubted-states-ignored", !s.is_recovering(n))
                & safeguards.demand("promises-disregarded", forall(|c| s.disregarded(c, k))),
            then: Recovering {
                answered: s.answered.with((n, k)),
                told: s.told.or(|(m, j, t)| m.is(n) & j.is(k) & s.holds(n, t)),
                ..s.clone()
            },
        }),
        action(
            "rejoin: {0} adopts the state that {2} sent for the recovery {1}, and finishes recovering",
            |(n, k, m)| {
                let all_have =
                    |t| forall(move |other| implies(s.answered(other, k), s.told(other, k, t)));
                Step {
                    when: s.recovering(n, k) & s.answered(m, k),
                    then: Recovering {
                        holds: s.holds.or(|(other, t)| other.is(n) & s.told(m, k, t)),
                        kept: s.kept.or(|t| coordinator(t).is(n) & all_have(t)),
                        recovering: s.recovering.and(|(other, _)| !other.is(n)),
                        ..s.clone()
                    },
                }
            },
        ),
    ]
}

fn statements(s: &Recovering) -> Statements {
    vec![
        (
            "a replica has each acknowledged transaction, or is recovering",
            forall(|(n, t)| implies(s.committed(t), s.holds(n, t) | s.is_recovering(n))),
        ),
        (
            "the coordinator of a committed transaction has a record of it or is recovering, and no replica drops it",
            forall(|t| {
                let is_known = s.kept(t) | s.is_recovering(coordinator(t));
                implies(s.committed(t), is_known & !s.released(t) & !s.open(t))
            }),
        ),
        (
            "a replica keeps its vote for an open transaction, unless it is recovering and the coordinator has not yet heard of that",
            forall(|(n, t, k)| {
                let is_unheard = implies(s.recovering(n, k), !s.disregarded(coordinator(t), k));
                implies(
                    s.open(t) & s.voted(n, t),
                    (s.holds(n, t) | s.is_recovering(n)) & is_unheard,
                )
            }),
        ),
        (
            "an answer to a recovering replica contains each acknowledged transaction",
            forall(|(r, k, n, t)| {
                implies(s.recovering(r, k) & s.answered(n, k) & s.committed(t), s.told(n, k, t))
            }),
        ),
        (
            "replicas answer a recovering replica only after all replicas have aborted their open transactions for that recovery",
            forall(|(n, c, k)| implies(s.answered(n, k), s.disregarded(c, k))),
        ),
        (
            "messages are about transactions that have begun, and nonces that were drawn",
            forall(|(n, t, k)| {
                implies(s.voted(n, t) | s.released(t) | s.committed(t) | s.open(t), s.named(t))
                    & implies(s.recovering(n, k) | s.disregarded(n, k), s.drawn(k))
            }),
        ),
        (
            "a transaction is open only if its coordinator is not recovering and has not released it",
            forall(|t| implies(s.open(t), !s.released(t) & !s.is_recovering(coordinator(t)))),
        ),
    ]
}
