//! Defines the statements of the theorem `raft-recovery`. Where a statement of the theorem `raft`
//! says that a replica still has its votes or entries, the statement here allows two exceptions:
//! the replica is recovering, or the lost vote or entry can no longer affect the outcome.

use holdfast_prove::prelude::*;

use super::{contested, examined, is_majority, records};
use crate::single_leader::log::Logs;
use crate::single_leader::log::statements::{
    about_commits, about_epochs, about_logs, about_losses, about_results, about_rounds, guarantees,
};
use crate::single_leader::vocabulary::*;

pub(super) fn all(s: &Logs) -> Statements {
    let shared = [
        guarantees,
        about_results,
        about_epochs,
        about_logs,
        about_commits,
        about_losses,
        about_rounds,
    ];
    let own = [about_recovery, about_candidates, about_majorities];
    shared.into_iter().chain(own).flat_map(|part| part(s)).collect()
}

/// A candidacy in `t` whose log ends with `last` lacks the earlier entry `e`.
fn lacks(t: Epoch, last: Entry, e: Entry) -> Formula {
    before(epoch(e), t) & !precedes(e, last)
}

fn about_recovery(s: &Logs) -> Statements {
    vec![
        (
            "a replica has synced what it acknowledged, or is recovering, or the entry is dead",
            forall(|(n, e)| {
                implies(s.acked(n, e), s.synced(n, e) | s.is_recovering(n) | s.dead(e))
            }),
        ),
        (
            "a voter still has its vote, unless it has left the epoch, is recovering, has an entry of that epoch, or the candidacy is doomed",
            forall(|(n, t)| {
                let remembers = forall(|(c, last, d)| {
                    let only = implies(s.chose(n, t, d), d.is(c) | s.won(d, t));
                    implies(s.granted(n, t, c, last), s.spent(n, t) & only | s.doomed(t, last))
                });
                let is_ahead = exists(|e| s.synced(n, e) & epoch(e).is(t));
                remembers & implies(s.won(n, t), s.spent(n, t))
                    | s.left(n, t)
                    | s.is_recovering(n)
                    | is_ahead
            }),
        ),
        (
            "a replica that acknowledged an entry or elected a leader has left all older epochs, unless it is recovering",
            forall(|(n, t, e)| {
                let has_acked = s.acked(n, e) & !s.dead(e) & before(t, epoch(e));
                implies(has_acked | s.barred(n, t), s.left(n, t) | s.is_recovering(n))
            }),
        ),
        (
            "a recovering replica has acknowledged and voted for no entry that records its return",
            forall(|(n, k, e, t, c)| {
                let has_promised = s.acked(n, e) | s.granted(n, t, c, e);
                implies(s.recovering(n, k) & has_promised, !records(e, k))
            }),
        ),
        (
            "no leader that a replica has helped to depose can end that replica's recovery",
            forall(|(n, t, e, k)| {
                let is_later = !s.created(e) | s.recovering(n, k) & records(e, k);
                implies(s.barred(n, t) & until(epoch(e), t) & is_later, s.dead(e))
            }),
        ),
        (
            "a recovering replica is neither a candidate nor a leader",
            forall(|(n, t, k)| implies(s.recovering(n, k), !s.stands(n, t) & !s.leads(n, t))),
        ),
        (
            "a replica acknowledges only appended entries, and with each entry the part of its prefix that has the same epoch",
            forall(|(n, e, f)| {
                let is_prefix = precedes(f, e) & epoch(f).is(epoch(e));
                implies(s.acked(n, e), s.created(e) & implies(is_prefix, s.acked(n, f)))
            }),
        ),
    ]
}

fn about_candidates(s: &Logs) -> Statements {
    vec![
        (
            "a log that lacks a committed entry of an earlier epoch makes a candidacy doomed",
            forall(|(t, last, e)| implies(s.committed(e) & lacks(t, last, e), s.doomed(t, last))),
        ),
        (
            "if a replica votes for two candidates in an epoch, one of them is doomed or is the winner",
            forall(|(n, t, c, d, e, f)| {
                let both = s.granted(n, t, c, e) & s.granted(n, t, d, f);
                let is_harmless = s.doomed(t, e) | s.doomed(t, f) | s.won(c, t) | s.won(d, t);
                implies(both, c.is(d) | is_harmless)
            }),
        ),
        (
            "a candidate has what its voters acknowledged, except for dead entries, or its candidacy is doomed",
            forall(|(n, t, c, last, e)| {
                let misses = s.granted(n, t, c, last) & s.acked(n, e) & lacks(t, last, e);
                implies(misses, s.dead(e) | s.doomed(t, last))
            }),
        ),
        (
            "a vote is for a log whose entries were appended before the epoch of the vote",
            forall(|(n, t, c, last)| {
                let is_earlier = before(epoch(last), t) | last.is(root()) & s.won(c, t);
                implies(
                    s.granted(n, t, c, last) | s.asked(c, t, last),
                    s.created(last) & is_earlier,
                )
            }),
        ),
        (
            "a candidate is in its epoch, has no entry of it, and has not won",
            forall(|(n, t, u, e)| {
                let is_earlier = implies(s.has(n, e), before(epoch(e), t));
                let is_in = s.spent(n, t) & !s.left(n, t) & !s.leads(n, u);
                implies(s.stands(n, t), is_in & is_earlier & !s.won(n, t))
            }),
        ),
        (
            "a winner is not doomed, and began with every entry of an older epoch that is not dead",
            forall(|(t, last, e)| {
                implies(
                    s.began(t, last),
                    !s.doomed(t, last) & implies(lacks(t, last, e), s.dead(e)),
                )
            }),
        ),
        (
            "a winner has deposed all earlier leaders",
            forall(|(n, t, u)| implies(s.won(n, t) & before(u, t), s.barred(n, u))),
        ),
        (
            "only an epoch with a winner has a log with which it began",
            forall(|(t, last)| implies(s.began(t, last), s.elected(t))),
        ),
    ]
}

fn about_majorities(s: &Logs) -> Statements {
    let majority =
        |holds: &dyn Fn(Replica) -> Formula| exists(|q| is_majority(q) & all_of(q, holds));
    vec![
        (
            "a majority voted for the winner, and any other votes of those voters in that epoch went to doomed candidacies",
            forall(|t| {
                let elects = exists(|(c, last)| {
                    let only = |n| {
                        forall(move |(d, e)| {
                            implies(s.granted(n, t, d, e), s.won(d, t) | s.doomed(t, e))
                        })
                    };
                    s.won(c, t)
                        & s.began(t, last)
                        & majority(&|n| s.granted(n, t, c, last) & only(n))
                });
                implies(contested(t) & s.elected(t), elects)
            }),
        ),
        (
            "a majority acknowledged an entry that a doomed candidacy lacks, and never votes for that candidacy",
            forall(|(t, last)| {
                let refuses = |n, e| s.acked(n, e) & forall(|c| !s.granted(n, t, c, last));
                let is_refused =
                    exists(|e| s.committed(e) & lacks(t, last, e) & majority(&|n| refuses(n, e)));
                implies(contested(t) & examined(last) & s.doomed(t, last), is_refused)
            }),
        ),
        (
            "a majority elected a later leader without acknowledging a dead entry",
            forall(|e| implies(s.dead(e), majority(&|n| s.barred(n, epoch(e)) & !s.acked(n, e)))),
        ),
        (
            "a majority acknowledged a committed entry",
            forall(|e| implies(s.committed(e), majority(&|n| s.acked(n, e)))),
        ),
        (
            "no majority confirms a leader after a later one has committed",
            forall(|(n, t, r, k, e)| {
                let waits = s.leads(n, t) & s.waits(n, r, k) & s.expects(n, r, e);
                let refuses = majority(&|m| s.acked(m, e) & !s.confirmed(m, t, k));
                implies(waits & before(t, epoch(e)), refuses)
            }),
        ),
    ]
}
