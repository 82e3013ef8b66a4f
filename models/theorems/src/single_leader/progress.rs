//! Proves that Raft makes progress for any number of replicas: from every state that the theorem
//! `raft` allows, a leader is elected and commits an entry. Only the actions that replicas are
//! required to take (`obliged` in the code) are needed for that.
//!
//! The theorem assumes that a majority of the members is *up*, and that the candidate has the most
//! up-to-date log among these replicas. It also makes two assumptions about timers. The candidate's
//! election timer fires once the candidate knows the latest epoch, and no other replica's timer
//! fires before the commit.

use holdfast_prove::prelude::*;
use holdfast_prove::progress::{Run, Stage, stage};

use super::log::Logs;
use super::log::statements::{about_elections, about_epochs, about_logs};
use super::outline::TERMS;
use super::raft::{actions, changes, majority};
use super::vocabulary::*;

/// The theorem.
pub const RAFT_PROGRESS: Theorem = Theorem {
    name: "raft-progress",
    sentence: "If a majority is up, and only its most up-to-date member times out, that member is elected and commits a new entry.",
    system: |_| {
        let axioms = [epochs_and_entries(), axioms()].concat();
        System::from(Run { axioms, from, stages, goal: |s| s.committed(first()), statements })
            .leaving_out(&[
                "recovering replicas",
                "the search for the last position at which two logs agree",
                "which timer fires first",
            ])
            .with_terms(TERMS)
    },
};

fixed! {
    /// The log of the replica ends with this entry when the run begins.
    ended(replica: Replica, entry: Entry),
}

fn candidate() -> Replica {
    Replica::constant("candidate")
}

/// The replicas that are up.
fn up() -> Quorum {
    Quorum::constant("up")
}

/// The epoch after all that a replica has reached.
fn next() -> Epoch {
    Epoch::constant("next epoch")
}

/// The last entry of the candidate.
fn last() -> Entry {
    Entry::constant("last entry")
}

/// The first entry that it appends.
fn first() -> Entry {
    Entry::constant("new entry")
}

fn axioms() -> Vec<Formula> {
    let is_behind = |own| {
        before(epoch(own), epoch(last())) | (epoch(own).is(epoch(last())) & no_longer(own, last()))
    };
    vec![
        // The new entry follows the last, and changes no member.
        precedes(last(), first()) & epoch(first()).is(next()) & blank(first()) & !changes(first()),
        forall(|e| implies(precedes(e, first()), e.is(first()) | precedes(e, last()))),
        majority(up(), last()) & majority(up(), first()),
        // Logs are finite.
        ended(candidate(), last()) & forall(|n| exists(|e| ended(n, e))),
        forall(|(n, own)| implies(within(n, up()) & ended(n, own), is_behind(own))),
    ]
}

/// Some statements of `raft` hold, and nothing has happened in the next epoch.
fn from(s: &Logs) -> Formula {
    let statements = [about_epochs(s), about_logs(s), about_elections(s)].concat();
    statements.into_iter().fold(TRUE, |all, (_, statement)| all & statement)
        & forall(|(n, e)| implies(ended(n, e), s.ends(n, e)))
        & forall(|n| !s.spent(n, next()))
        & !s.elected(next())
        & before(epoch(last()), next())
}

fn stages(s: &Logs) -> Vec<Stage<Logs>> {
    let (all, c, t) = (&actions(s, &Safeguards::all()), candidate(), next());
    let (e, election) = (first(), (c, t, up(), last()));
    let is_elected = || s.stands(c, t) & all_of(up(), |m| s.voted(m, t, c));
    let is_sent = |n| within(n, up()) & s.logged(t, e);
    vec![
        stage(all, "stand", |()| ((c, t, last()), TRUE, s.spent(c, t))),
        stage(all, "vote", |(n, own)| {
            (
                (n, c, t, last(), own),
                ended(n, own) & within(n, up()) & s.stands(c, t),
                s.voted(n, t, c),
            )
        }),
        stage(all, "count", |()| (election, is_elected(), s.began(t, last()))),
        stage(all, "win", |()| (election, is_elected() & s.began(t, last()), s.won(c, t))),
        stage(all, "lead", |()| ((c, t, last()), s.won(c, t), s.leads(c, t))),
        stage(all, "append", |()| ((c, t, last(), e), s.leads(c, t), s.logged(t, e))),
        stage(all, "sync", |()| ((c, e), s.logged(t, e), s.synced(c, e))),
        stage(all, "receive", |n| ((n, t, e), is_sent(n), s.has(n, e))),
        stage(all, "acknowledge", |n| ((n, t, e, e), is_sent(n) & s.synced(n, e), s.acked(n, e))),
        stage(all, "commit", |()| {
            ((c, t, e, up(), e), s.logged(t, e) & all_of(up(), |m| s.acked(m, e)), s.committed(e))
        }),
    ]
}

fn statements(s: &Logs) -> Statements {
    let (c, t) = (candidate(), next());
    let (is_appended, has_stood) = (s.logged(t, first()), s.spent(c, t));
    vec![
        ("no replica is beyond the next epoch", forall(|n| !s.left(n, t))),
        (
            "all votes in the next epoch are for the candidate, which has requested them",
            forall(|n| {
                implies(
                    s.spent(n, t) | s.voted(n, t, c),
                    has_stood.clone() & s.spent(n, t) & s.voted(n, t, c),
                )
            }) & implies(
                has_stood.clone(),
                s.asked(c, t, last()) & (s.stands(c, t) | s.leads(c, t)),
            ),
        ),
        (
            "the candidate starts an election, wins, leads and appends, in this order",
            implies(s.stands(c, t) | s.won(c, t), has_stood.clone())
                & implies(s.won(c, t), all_of(up(), |m| s.voted(m, t, c)))
                & forall(|n| implies(s.leads(n, t), n.is(c) & s.won(c, t) & !s.stands(c, t)))
                & implies(is_appended.clone(), s.leads(c, t)),
        ),
        (
            "no log changes until the new entry is appended",
            implies(!is_appended.clone(), forall(|(n, e)| implies(ended(n, e), s.ends(n, e))))
                & implies(is_appended.clone(), s.ends(c, first()))
                & before(epoch(last()), t),
        ),
        (
            "only the candidate has the new entry without having synced it",
            forall(|n| {
                implies(s.synced(n, first()), s.has(n, first()))
                    & implies(
                        s.has(n, first()),
                        is_appended.clone() & (n.is(c) | s.synced(n, first())),
                    )
            }),
        ),
        (
            "the new leader has no commit index until it commits the new entry",
            forall(|e| implies(has_stood.clone() & s.index(c, e), s.committed(first()))),
        ),
    ]
}
