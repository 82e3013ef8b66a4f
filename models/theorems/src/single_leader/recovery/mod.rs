//! Proves that Raft with fixed members stays safe even if any number of disks lose synced data. A
//! replica with such a disk must neither vote nor acknowledge while it recovers (`recovery` in the
//! code). Its recovery ends once the other replicas have committed a new entry, without counting
//! the recovering replica. Compare Michael and others, *Recovering Shared Objects Without Stable
//! Storage*, 2017.
//!
//! The difficulty is that a voter can lose the record of its vote, and then vote for a second
//! candidate in the same epoch. But the voter can vote again only after its recovery, for which a
//! majority has stored a new entry. The first candidate asked for votes before that entry existed,
//! so its log lacks the entry. That majority therefore never votes for the first candidate, whose
//! candidacy is called *doomed*.
//!
//! A second vote in one epoch, after a recovery, is therefore harmless, provided that each vote
//! counts only for the candidacy that asked for it. The contract between a protocol and its node
//! ensures this: between two restarts, a replica starts at most one election in an epoch, and it
//! never receives the answer to a message that it sent before a restart.

mod statements;

use holdfast_prove::prelude::*;

use super::log::actions::{
    Action, Commit, Election, Vote, arrival, epochs, first_state, reads, replication,
};
use super::log::{CLOCKS, Logs};
use super::outline::{HEADINGS, TERMS};
use super::vocabulary::*;

/// The relations of this theorem alone that belong to their first argument.
pub const OWN: &[&str] = &["recovering", "chose"];

fixed! {
    /// The set is a majority of the members.
    is_majority(quorum: Quorum),
    /// The log up to the entry tells of the return with this nonce.
    records(entry: Entry, nonce: Nonce),
    /// True of every entry and epoch, as in `raft`: the solver unfolds "there is" only where an
    /// action assumes this.
    examined(entry: Entry),
    contested(epoch: Epoch),
}

/// The theorem.
pub const RAFT_RECOVERY: Theorem = Theorem {
    name: "raft-recovery",
    sentence: "Even if any number of disks lose synced data, provided that their replicas go through recovery, an acknowledged write is in the log of the latest leader, and later reads return it.",
    system: |safeguards| {
        let s = &Logs::before();
        // Those of the log are shown by `raft`.
        let usual = &Safeguards::all();
        let held_back = |name, safeguard| {
            move |action: Action| {
                let is_trusted = |n| safeguards.demand(safeguard, !s.is_recovering(n));
                if action.name.starts_with(name) { action.only_if(is_trusted) } else { action }
            }
        };
        let replication = replication(s, usual).into_iter();
        let reads = reads(s, usual, |q, _| is_majority(q)).into_iter();
        let actions = [
            vec![start()],
            epochs(s),
            election(s, safeguards),
            leading(s),
            replication.map(held_back("acknowledge:", "no-ack-in-doubt")).collect(),
            vec![arrival(s)],
            reads.map(held_back("confirm:", "no-confirmation-in-doubt")).collect(),
            recovery(s, safeguards),
        ];
        let axioms = [epochs_and_entries(), axioms()].concat();
        System::from(Protocol { axioms, actions: actions.concat(), statements: statements::all })
            .leaving_out(&[
                "changes of members",
                "a disk that loses synced data without its replica going through recovery",
                CLOCKS,
            ])
            .with_terms(TERMS)
            .with_headings(HEADINGS)
    },
};

fn axioms() -> Vec<Formula> {
    vec![
        forall(|(q, r)| implies(is_majority(q) & is_majority(r), meet(q, r))),
        exists(is_majority),
        forall(|(e, f, k)| implies(records(e, k) & precedes(e, f), records(f, k))),
        total_order(no_later),
    ]
}

fn start() -> Action {
    let (first, leader, t) = (first_state(), first_leader(), first_epoch());
    let is_first = |u: Epoch, c: Replica| u.is(t) & c.is(leader);
    let then = Logs {
        chose: first.chose.or(|(_, u, c)| is_first(u, c)),
        granted: first.granted.or(|(_, u, c, e)| is_first(u, c) & e.is(root())),
        ..first.clone()
    };
    action("start: the first leader leads", |()| Step { when: TRUE, then: then.clone() })
}

fn election(s: &Logs, safeguards: &Safeguards) -> Vec<Action> {
    let granting = |Step { when, then }, (n, t, c, last)| Step {
        when: when & safeguards.demand("no-vote-in-doubt", !s.is_recovering(n)),
        then: Logs { granted: s.granted.with((n, t, c, last)), ..then },
    };
    let lead = action(
        "lead: {0} wins {1} with the votes of {2}, and becomes its leader",
        |(n, t, q, last): Election| {
            let has_voted = |m| {
                if safeguards.has("bound-answers") {
                    s.granted(m, t, n, last)
                } else {
                    exists(|any| s.granted(m, t, n, any))
                }
            };
            Step {
                when: s.stands(n, t) & s.ends(n, last) & is_majority(q) & all_of(q, has_voted),
                then: Logs {
                    stands: s.stepped_down(n).stands,
                    barred: s.barred.or(|(m, u)| (within(m, q) | m.is(n)) & before(u, t)),
                    ..s.beginning(t, last).having_won(n, t).leading(n, t, last)
                },
            }
        },
    )
    .obliged();
    vec![
        action("stand: {0} starts an election in {1}", |(n, t, last)| {
            granting(s.stand((n, t, last)), (n, t, n, last))
        })
        .obliged(),
        action("vote: {0} votes for {1} in {2}", |vote @ (n, c, t, last, _): Vote| {
            let is_free = !s.spent(n, t) | s.chose(n, t, c);
            granting(s.vote(vote, is_free, &Safeguards::all()), (n, t, c, last))
        })
        .obliged(),
        lead.assuming(|(_, t, _, last): Election| contested(t) & examined(last)),
    ]
}

fn leading(s: &Logs) -> Vec<Action> {
    let usual = &Safeguards::all();
    let commit = action(
        "commit: {0} commits {2}, acknowledged by {3}",
        |commit @ (n, t, e, q, _): Commit| Step {
            when: s.may_commit(commit, usual) & is_majority(q),
            then: Logs {
                committed: s.committed.or(|f| precedes(f, e) & epoch(f).is(t)),
                doomed: s.doomed.or(|(u, last)| before(t, u) & !precedes(e, last)),
                ..s.having_committed(n, e)
            },
        },
    )
    .obliged();
    vec![
        action("append: {0} appends {3} in {1}", |append| Step {
            when: s.may_append(append, usual),
            then: s.having_appended(append),
        })
        .obliged(),
        commit,
    ]
}

fn recovery(s: &Logs, safeguards: &Safeguards) -> Vec<Action> {
    let forget = action(
        "forget: the disk of {0} loses synced data, and reverts to {1} and a log that ends with {2}",
        |(n, t, last, k)| {
            let is_left = |(m, u): (Replica, Epoch)| m.is(n) & before(u, t);
            let is_held = |(m, e): (Replica, Entry)| m.is(n) & precedes(e, last);
            Step {
                when: s.created(last) & until(epoch(last), t),
                then: Logs {
                    left: s.left.and(|(m, _)| !m.is(n)).or(is_left),
                    spent: s.spent.and(|(m, _)| !m.is(n)).or(is_left),
                    chose: s.chose.and(|(m, _, _)| !m.is(n)),
                    has: s.has.and(|(m, _)| !m.is(n)).or(is_held),
                    synced: s.synced.and(|(m, _)| !m.is(n)).or(is_held),
                    recovering: s.recovering.and(|(m, _)| !m.is(n)).with((n, k)),
                    ..s.stepped_down(n)
                },
            }
        },
    );
    vec![
        // The contract: a nonce was never told to this replica before, so no leader has heard it.
        forget.assuming(|(_, _, _, k): (Replica, Epoch, Entry, Nonce)| {
            forall(|e| implies(s.created(e), !records(e, k)))
        }),
        action("recall: the restored disk of {0} contains a vote for {1} in {2}", |(n, c, t)| {
            Step { when: s.is_recovering(n) & !s.left(n, t), then: s.having_voted(n, t, c) }
        }),
        action(
            "rejoin: {0} ends its recovery, because it has synced {1}, which is committed",
            |(n, e, k)| Step {
                when: s.recovering(n, k)
                    & s.synced(n, e)
                    & s.committed(e)
                    & safeguards.demand("fresh-entry-awaited", records(e, k)),
                then: Logs { recovering: s.recovering.and(|(m, _)| !m.is(n)), ..s.clone() },
            },
        )
        .obliged(),
    ]
}

impl Logs {
    fn is_recovering(&self, replica: Replica) -> Formula {
        exists(|k| self.recovering(replica, k))
    }
}
