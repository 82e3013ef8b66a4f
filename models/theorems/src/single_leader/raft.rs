//! Proves that Raft, as nodes run it, is safe for any number of replicas and any sequence of
//! changes that each add or remove one member.
//!
//! The proof follows Ongaro (*Consensus*, 2014, §4.1, with the correction of July 2015).

use holdfast_prove::prelude::*;

use super::log::actions::{
    Action, Append, Arrival, Commit, Election, arrival, epochs, first_state, reads, replication,
    votes,
};
use super::log::{CLOCKS, Logs, statements};
use super::outline::{HEADINGS, TERMS};
use super::vocabulary::*;

fixed! {
    /// The set is a majority of the members as of this entry.
    pub(crate) majority(quorum: Quorum, entry: Entry),
    /// The entry adds or removes one member.
    pub(crate) changes(entry: Entry),
    /// True of every entry. Statements of the form "for each entry there is another one" are
    /// limited to it, and an action assumes it only where its proof needs them. So the solver does
    /// not unfold them without end.
    examined(entry: Entry),
    /// The same for epochs.
    contested(epoch: Epoch),
}

const RECOVERY_AND_CHANGES: &str =
    "recovery while members change (the theorem raft-recovery covers recovery with fixed members)";

/// The theorem.
pub const RAFT: Theorem = Theorem {
    name: "raft",
    sentence: "As long as no disk loses synced data, an acknowledged write is in the log of the latest leader, and later reads return it.",
    system: |safeguards| {
        let axioms = [epochs_and_entries(), members()].concat();
        let actions = actions(&Logs::before(), safeguards);
        System::from(Protocol { axioms, actions, statements: all })
            .leaving_out(&[RECOVERY_AND_CHANGES, CLOCKS])
            .with_terms(TERMS)
            .with_headings(HEADINGS)
    },
};

pub(crate) fn actions(s: &Logs, safeguards: &Safeguards) -> Vec<Action> {
    let start =
        action("start: the first leader leads", |()| Step { when: TRUE, then: first_state() });
    // The first commit of a later epoch was by members near those of this leader.
    let arrive = arrival(s)
        .assuming(|(_, t, _, _): Arrival| has_first(|e| s.committed(e) & before(t, epoch(e))));
    let actions = [
        vec![start],
        epochs(s),
        votes(s, safeguards),
        victories(s),
        leading(s, safeguards),
        replication(s, safeguards),
        vec![arrive],
        reads(s, safeguards, majority),
    ];
    actions.concat()
}

fn members() -> Vec<Formula> {
    let tells_apart = |x, (a, b)| {
        changes(x) & ((precedes(x, a) & !precedes(x, b)) | (precedes(x, b) & !precedes(x, a)))
    };
    vec![
        // Two majorities meet, unless two changes lie between their sets of members.
        forall(|(q, a, r, b)| {
            let are_far = exists(|(x, y): (Entry, Entry)| {
                !x.is(y) & tells_apart(x, (a, b)) & tells_apart(y, (a, b))
            });
            implies(majority(q, a) & majority(r, b), meet(q, r) | are_far)
        }),
        exists(|q| majority(q, root())) & !changes(root()),
        total_order(no_later),
    ]
}

/// A victory is two actions, so that each proof has one hard step: completeness, then uniqueness.
fn victories(s: &Logs) -> Vec<Action> {
    let is_elected =
        |(n, t, q, last): Election| s.is_voted_for((n, t, q, last)) & majority(q, last);
    let count = action("count: {0} counts the votes of {2} in {1}", |(n, t, q, last)| Step {
        when: is_elected((n, t, q, last)),
        then: s.beginning(t, last),
    })
    .obliged();
    // The first committed entry that a candidate lacks was committed by members near its own.
    let count = count.assuming(|(_, t, _, last): Election| {
        has_first(|e| s.committed(e) & before(epoch(e), t) & !precedes(e, last))
    });
    let win =
        action("win: {0} wins the election of {1} with the votes of {2}", |(n, t, q, last)| Step {
            when: is_elected((n, t, q, last)) & s.began(t, last),
            then: s.having_won(n, t),
        })
        .obliged();
    let win = win.assuming(|(_, t, _, _): Election| contested(t));
    vec![count, win]
}

/// Induction on the length of logs: a set of entries is empty, or has one that no other precedes.
fn has_first(set: impl Fn(Entry) -> Formula) -> Formula {
    let is_first = |e| forall(|f| implies(set(f) & precedes(f, e), f.is(e)));
    implies(exists(&set), exists(|e| set(e) & examined(e) & is_first(e)))
}

fn leading(s: &Logs, safeguards: &Safeguards) -> Vec<Action> {
    let commit =
        action("commit: {0} commits {2}, acknowledged by {3}", |(n, t, e, q, last)| Step {
            when: s.may_commit((n, t, e, q, last), safeguards) & majority(q, last),
            then: s.having_committed(n, e),
        })
        .obliged();
    vec![
        action("append: {0} appends {3} in {1}", |append: Append| Step {
            when: s.may_append(append, safeguards) & !changes(append.3),
            then: s.having_appended(append),
        })
        .obliged(),
        action(
            "change: {0} appends {3} in {1}, an entry that adds or removes one member",
            |(n, t, last, new, index)| Step {
                when: s.may_append((n, t, last, new), safeguards)
                    & changes(new)
                    & s.index(n, index)
                    & safeguards.demand(
                        "one-change-at-a-time",
                        forall(|e| implies(s.has(n, e) & changes(e), precedes(e, index))),
                    ),
                then: Logs {
                    backs: s.backs.with((index, new)),
                    ..s.having_appended((n, t, last, new))
                },
            },
        ),
        commit.assuming(|(_, _, e, _, _): Commit| examined(e)),
    ]
}

fn all(s: &Logs) -> Statements {
    use statements::*;
    let parts = [
        guarantees,
        about_results,
        about_elections,
        about_replication,
        about_reads,
        about_majorities,
    ];
    parts.into_iter().flat_map(|part| part(s)).collect()
}

fn about_majorities(s: &Logs) -> Statements {
    vec![
        (
            "a majority of its members voted for the winner",
            forall(|t| {
                let voted = |n, m| s.spent(n, t) & implies(s.voted(n, t, m), s.won(m, t));
                let all = |q| forall(|(n, m)| implies(within(n, q), voted(n, m)));
                let elects = exists(|(e, q)| s.began(t, e) & majority(q, e) & all(q));
                implies(contested(t) & s.elected(t), elects)
            }),
        ),
        (
            "a majority of its leader's members acknowledged a committed entry",
            forall(|e| {
                let acked = |q| forall(|n| implies(within(n, q), s.acked(n, e)));
                let is_backed = |last| {
                    forall(|(f, c)| implies(s.backs(f, c) & precedes(c, last), !precedes(e, f)))
                };
                let commits = exists(|(last, q)| {
                    let is_own = s.created(last) & precedes(e, last) & epoch(last).is(epoch(e));
                    is_own & is_backed(last) & majority(q, last) & acked(q)
                });
                implies(examined(e) & s.committed(e), commits)
            }),
        ),
        (
            "every change follows a commit",
            forall(|c| implies(s.created(c) & changes(c), exists(|e| s.backs(e, c)))),
        ),
        (
            "the commit that precedes a change is by the same leader, and covers all earlier changes",
            forall(|(e, c, f)| {
                let covers = implies(changes(f) & precedes(f, c), f.is(c) | precedes(f, e));
                let is_before = precedes(e, c) & !e.is(c) & epoch(e).is(epoch(c));
                implies(s.backs(e, c), s.committed(e) & s.created(c) & is_before & covers)
            }),
        ),
        (
            "a majority left the epoch of a dead entry without acknowledging it",
            forall(|e| {
                let left =
                    |q| forall(|n| implies(within(n, q), s.left(n, epoch(e)) & !s.acked(n, e)));
                let is_complete = |last| {
                    forall(|f| implies(until(epoch(f), epoch(e)), precedes(f, last) | s.dead(f)))
                };
                let elects = exists(|(last, q)| {
                    let lacks = s.created(last) & until(epoch(last), epoch(e)) & !precedes(e, last);
                    lacks & is_complete(last) & majority(q, last) & left(q)
                });
                implies(examined(e) & s.dead(e), elects)
            }),
        ),
        (
            "no majority confirms a leader after a later one has committed",
            forall(|(n, t, r, k, e)| {
                let left =
                    |q| forall(|m| implies(within(m, q), s.left(m, t) & !s.confirmed(m, t, k)));
                let is_near =
                    |last| forall(|c| implies(changes(c) & precedes(c, last), until(epoch(c), t)));
                let refuses = exists(|(last, q)| {
                    let is_later = s.created(last) & before(t, epoch(last));
                    is_later & is_near(last) & majority(q, last) & left(q)
                });
                let waits = s.leads(n, t) & s.waits(n, r, k) & s.expects(n, r, e);
                implies(waits & before(t, epoch(e)), refuses)
            }),
        ),
    ]
}
