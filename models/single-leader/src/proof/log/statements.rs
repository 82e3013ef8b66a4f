//! Defines the statements that all theorems about replicated logs share. They do not mention quorums, because each theorem has its
//! own kind of quorum.

use holdfast_prove::prelude::*;

use super::Logs;
use crate::proof::vocabulary::*;

/// Why the promises hold, however leaders are chosen.
pub(in crate::proof) fn about_replication(s: &Logs) -> Statements {
    [about_epochs(s), about_logs(s), about_commits(s), about_losses(s), about_disks(s)].concat()
}

/// Why they hold where replicas vote.
pub(in crate::proof) fn about_elections(s: &Logs) -> Statements {
    [about_votes(s), about_candidates(s)].concat()
}

/// What clients rely on.
pub(in crate::proof) fn promises(s: &Logs) -> Statements {
    vec![
        (
            "an acknowledged write is in the log of the latest leader",
            forall(|(n, t, e)| {
                let is_deposed = exists(|u| s.elected(u) & before(t, u));
                implies(s.acknowledged(e) & s.leads(n, t), s.has(n, e) | is_deposed)
            }),
        ),
        (
            "clients are told only what is committed",
            forall(|e| implies(s.acknowledged(e), s.decided(e))),
        ),
        (
            "committed entries are in one log",
            forall(|(e, f)| implies(s.committed(e) & s.committed(f), on_one_path(e, f))),
        ),
        (
            "later leaders have every committed entry",
            forall(|(n, t, e)| {
                implies(s.leads(n, t) & s.committed(e) & before(epoch(e), t), s.has(n, e))
            }),
        ),
        (
            "an epoch has one leader",
            forall(|(n, m, t)| implies(s.won(n, t) & s.won(m, t), n.is(m))),
        ),
        (
            "a request is appended once",
            forall(|(e, f)| {
                let same = request(e).is(request(f)) & !blank(e) & !blank(f);
                implies(s.created(f) & precedes(e, f) & same, e.is(f))
            }),
        ),
    ]
}

fn about_votes(s: &Logs) -> Statements {
    vec![
        (
            "a replica votes once in an epoch, or again for the winner",
            forall(|(n, t, m, k)| {
                let same = s.won(m, t) | s.won(k, t) | m.is(k);
                implies(s.voted(n, t, m) & s.voted(n, t, k), same)
            }),
        ),
        (
            "votes are counted, and go to candidates",
            forall(|(n, t, m)| implies(s.voted(n, t, m), s.spent(n, t) & s.spent(m, t))),
        ),
        (
            "a candidate asks with one log",
            forall(|(n, t, e, f)| implies(s.asked(n, t, e) & s.asked(n, t, f), e.is(f))),
        ),
        (
            "a candidate votes for itself",
            forall(|(n, t, e)| implies(s.asked(n, t, e), s.voted(n, t, n) & s.created(e))),
        ),
        (
            "a candidate is in its epoch, and does not lead",
            forall(|(n, t, u)| {
                implies(s.stands(n, t), s.voted(n, t, n) & !s.left(n, t) & !s.leads(n, u))
            }),
        ),
        (
            "a winner has done nothing as a leader while it is a candidate",
            forall(|(n, t, e)| implies(s.stands(n, t) & s.won(n, t), !s.logged(t, e))),
        ),
        (
            "a candidate keeps its log, which is older than its epoch",
            forall(|(n, t, e, f)| {
                let ends = s.has(n, e) & implies(s.has(n, f), precedes(f, e));
                implies(s.stands(n, t) & s.asked(n, t, e), ends & before(epoch(e), t))
            }),
        ),
        ("a winner has voted", forall(|(n, t)| implies(s.won(n, t), s.spent(n, t)))),
    ]
}

fn about_candidates(s: &Logs) -> Statements {
    vec![
        (
            "a winner had older entries, or they are dead",
            forall(|(n, t, f, e)| {
                let is_first = s.began(t, f) | (s.won(n, t) & s.asked(n, t, f));
                implies(is_first & before(epoch(e), t), precedes(e, f) | s.dead(e))
            }),
        ),
        (
            "a winner had no entry of its own epoch",
            forall(|(t, e)| implies(s.began(t, e), before(epoch(e), t) | e.is(root()))),
        ),
        (
            "a candidate has what its voters acknowledged, or it is dead",
            forall(|(n, t, m, f, e)| {
                let voted = s.voted(n, t, m) & s.asked(m, t, f);
                let older = s.acked(n, e) & before(epoch(e), t);
                implies(voted & older, precedes(e, f) | s.dead(e))
            }),
        ),
    ]
}

pub(in crate::proof) fn about_epochs(s: &Logs) -> Statements {
    vec![
        (
            "a voter has left older epochs",
            forall(|(n, t, u)| {
                implies(s.spent(n, t) & before(u, t), s.left(n, u))
                    & implies(s.left(n, t), s.spent(n, t))
            }),
        ),
        (
            "a leader has won, and is in its epoch",
            forall(|(n, t)| implies(s.leads(n, t), s.won(n, t) & !s.left(n, t))),
        ),
        (
            "an epoch is known to have its winner",
            forall(|(n, t)| implies(s.won(n, t), s.elected(t))),
        ),
    ]
}

pub(in crate::proof) fn about_logs(s: &Logs) -> Statements {
    vec![
        ("every disk has the root", s.created(root()) & forall(|n| s.synced(n, root()))),
        (
            "a log and a disk have the prefix of each entry",
            forall(|(n, e, f)| {
                implies(s.has(n, f) & precedes(e, f), s.has(n, e))
                    & implies(s.synced(n, f) & precedes(e, f), s.synced(n, e))
            }),
        ),
        (
            "a log is one path",
            forall(|(n, e, f)| implies(s.has(n, e) & s.has(n, f), on_one_path(e, f))),
        ),
        (
            "disks have what logs have, and logs what was appended",
            forall(|(n, e)| {
                implies(s.synced(n, e), s.has(n, e)) & implies(s.has(n, e), s.created(e))
            }),
        ),
        (
            "prefixes were appended, too",
            forall(|(e, f)| implies(s.created(f) & precedes(e, f), s.created(e))),
        ),
        (
            "entries come from leaders",
            forall(|e: Entry| implies(s.created(e), s.logged(epoch(e), e))),
        ),
        (
            "the log of a leader is one path",
            forall(|(t, e, f)| implies(s.logged(t, e) & s.logged(t, f), on_one_path(e, f))),
        ),
        (
            "a replica is not behind its log",
            forall(|(n, e, t)| implies(s.has(n, e) & before(t, epoch(e)), s.left(n, t))),
        ),
        (
            "leaders have what was appended",
            forall(|(t, e)| {
                implies(s.logged(t, e), s.created(e) & s.elected(t) & until(epoch(e), t))
                    & implies(s.began(t, e), s.created(e))
            }),
        ),
        (
            "a leader keeps its log",
            forall(|(n, t, e)| implies(s.leads(n, t) & s.logged(t, e), s.has(n, e))),
        ),
    ]
}

pub(in crate::proof) fn about_commits(s: &Logs) -> Statements {
    vec![
        (
            "a committed entry was appended, and is not dead",
            forall(|e| implies(s.committed(e), s.created(e) & !s.dead(e))),
        ),
        (
            "a decided entry precedes a committed one",
            forall(|e| implies(s.decided(e), exists(|f| s.committed(f) & precedes(e, f)))),
        ),
        (
            "a commit index is the last committed entry of its leader",
            forall(|(n, t, e, f)| {
                let is_last = implies(s.committed(f) & epoch(f).is(t), precedes(f, e));
                implies(s.index(n, e), s.committed(e) & s.leads(n, epoch(e)))
                    & implies(s.index(n, e) & s.leads(n, t), is_last)
            }),
        ),
        (
            "a leader that has committed has a commit index",
            forall(|(n, e)| {
                implies(s.committed(e) & s.leads(n, epoch(e)), exists(|f| s.index(n, f)))
            }),
        ),
    ]
}

/// Why nothing is lost: each later leader has an entry, or it can never be committed.
pub(in crate::proof) fn about_losses(s: &Logs) -> Statements {
    vec![
        (
            "a leader has older entries, or they are dead",
            forall(|(n, t, e)| {
                implies(s.leads(n, t) & before(epoch(e), t), s.has(n, e) | s.dead(e))
            }),
        ),
        (
            "entries follow older ones, or those are dead",
            forall(|(e, f)| {
                implies(s.created(f) & before(epoch(e), epoch(f)), precedes(e, f) | s.dead(e))
            }),
        ),
        (
            "the log of a leader fits older entries, or those are dead",
            forall(|(t, e, f)| {
                implies(s.logged(t, f) & before(epoch(e), t), on_one_path(e, f) | s.dead(e))
            }),
        ),
    ]
}

/// What holds only while disks keep what they synced.
fn about_disks(s: &Logs) -> Statements {
    vec![(
        "a replica has synced what it acknowledged in its epoch, or it is dead",
        forall(|(n, e, t)| {
            let joined = implies(before(t, epoch(e)), s.left(n, t));
            implies(s.acked(n, e), s.created(e) & joined & (s.synced(n, e) | s.dead(e)))
        }),
    )]
}

/// What readers rely on.
pub(in crate::proof) fn about_results(s: &Logs) -> Statements {
    vec![
        ("a read returns what was committed before it arrived", forall(|r| !s.stale(r))),
        (
            "a read returns only what is committed",
            forall(|(r, e)| implies(s.returned(r, e), s.committed(e))),
        ),
    ]
}

/// Why they may, but for the quorums.
pub(in crate::proof) fn about_reads(s: &Logs) -> Statements {
    let about_winners = vec![(
        "a winner has asked nothing while it is a candidate",
        forall(|(n, t, k)| implies(s.stands(n, t) & s.won(n, t), !s.asks(t, k))),
    )];
    [about_rounds(s), about_winners].concat()
}

pub(in crate::proof) fn about_rounds(s: &Logs) -> Statements {
    vec![
        (
            "a read that waits expects what is committed",
            forall(|(n, r, e)| {
                implies(s.expects(n, r, e), s.committed(e) & exists(|k| s.waits(n, r, k)))
            }),
        ),
        (
            "confirmations follow a question of the leader",
            forall(|(n, t, k)| {
                implies(s.confirmed(n, t, k), s.asks(t, k))
                    & implies(s.asks(t, k), s.elected(t))
                    & implies(s.asks(t, k) & s.leads(n, t), s.begun(n, k))
            }),
        ),
        (
            "rounds are asked in order",
            forall(|(t, j, k)| implies(s.asks(t, k) & no_later(j, k), s.asks(t, j))),
        ),
        (
            "reads wait at leaders",
            forall(|(n, r, k)| implies(s.waits(n, r, k), exists(|t| s.leads(n, t)))),
        ),
    ]
}
