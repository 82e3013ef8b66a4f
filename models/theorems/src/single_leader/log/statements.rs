//! Defines the statements that all theorems about replicated logs share. They do not mention
//! quorums, because each theorem has its own kind of quorum.

use holdfast_prove::prelude::*;

use super::Logs;
use crate::single_leader::vocabulary::*;

/// Why the promises hold, however leaders are chosen.
pub(crate) fn about_replication(s: &Logs) -> Statements {
    [about_epochs(s), about_logs(s), about_commits(s), about_losses(s), about_disks(s)].concat()
}

/// Why they hold where replicas vote.
pub(crate) fn about_elections(s: &Logs) -> Statements {
    [about_votes(s), about_candidates(s)].concat()
}

/// What clients rely on.
pub(crate) fn guarantees(s: &Logs) -> Statements {
    vec![
        (
            "an acknowledged write is in the log of the latest leader",
            forall(|(n, t, e)| {
                let is_deposed = exists(|u| s.elected(u) & before(t, u));
                implies(s.acknowledged(e) & s.leads(n, t), s.has(n, e) | is_deposed)
            }),
        ),
        (
            "a write is acknowledged to its client only after it is decided",
            forall(|e| implies(s.acknowledged(e), s.decided(e))),
        ),
        (
            "all committed entries lie on one path",
            forall(|(e, f)| implies(s.committed(e) & s.committed(f), on_one_path(e, f))),
        ),
        (
            "later leaders have every committed entry",
            forall(|(n, t, e)| {
                implies(s.leads(n, t) & s.committed(e) & before(epoch(e), t), s.has(n, e))
            }),
        ),
        (
            "an epoch has at most one leader",
            forall(|(n, m, t)| implies(s.won(n, t) & s.won(m, t), n.is(m))),
        ),
        (
            "a log contains each request at most once",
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
            "a vote uses up the voter's vote in that epoch, and goes to a replica that has used up its own",
            forall(|(n, t, m)| implies(s.voted(n, t, m), s.spent(n, t) & s.spent(m, t))),
        ),
        (
            "all vote requests of a candidate in one epoch name the same last entry",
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
            "a candidate's log does not change, and has only entries of older epochs",
            forall(|(n, t, e, f)| {
                let ends = s.has(n, e) & implies(s.has(n, f), precedes(f, e));
                implies(s.stands(n, t) & s.asked(n, t, e), ends & before(epoch(e), t))
            }),
        ),
        (
            "a winner has used up its vote in its epoch",
            forall(|(n, t)| implies(s.won(n, t), s.spent(n, t))),
        ),
    ]
}

fn about_candidates(s: &Logs) -> Statements {
    vec![
        (
            "a winner began with every entry of an older epoch that is not dead",
            forall(|(n, t, f, e)| {
                let is_first = s.began(t, f) | (s.won(n, t) & s.asked(n, t, f));
                implies(is_first & before(epoch(e), t), precedes(e, f) | s.dead(e))
            }),
        ),
        (
            "a winner began with no entry of its own epoch",
            forall(|(t, e)| implies(s.began(t, e), before(epoch(e), t) | e.is(root()))),
        ),
        (
            "a candidate has what its voters acknowledged in older epochs, except for dead entries",
            forall(|(n, t, m, f, e)| {
                let voted = s.voted(n, t, m) & s.asked(m, t, f);
                let older = s.acked(n, e) & before(epoch(e), t);
                implies(voted & older, precedes(e, f) | s.dead(e))
            }),
        ),
    ]
}

pub(crate) fn about_epochs(s: &Logs) -> Statements {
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
            "an epoch that a replica has won is recorded as having a winner",
            forall(|(n, t)| implies(s.won(n, t), s.elected(t))),
        ),
    ]
}

pub(crate) fn about_logs(s: &Logs) -> Statements {
    vec![
        ("every disk has the root", s.created(root()) & forall(|n| s.synced(n, root()))),
        (
            "a log or disk that has an entry also has that entry's prefix",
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
            "every synced entry is in the replica's log, and every entry in a log was appended",
            forall(|(n, e)| {
                implies(s.synced(n, e), s.has(n, e)) & implies(s.has(n, e), s.created(e))
            }),
        ),
        (
            "the prefix of an appended entry was appended too",
            forall(|(e, f)| implies(s.created(f) & precedes(e, f), s.created(e))),
        ),
        (
            "every appended entry was in the log of the leader of its epoch",
            forall(|e: Entry| implies(s.created(e), s.logged(epoch(e), e))),
        ),
        (
            "the log of a leader is one path",
            forall(|(t, e, f)| implies(s.logged(t, e) & s.logged(t, f), on_one_path(e, f))),
        ),
        (
            "a replica's epoch is at least that of every entry in its log",
            forall(|(n, e, t)| implies(s.has(n, e) & before(t, epoch(e)), s.left(n, t))),
        ),
        (
            "a leader's log has only appended entries, and none of a later epoch",
            forall(|(t, e)| {
                implies(s.logged(t, e), s.created(e) & s.elected(t) & until(epoch(e), t))
                    & implies(s.began(t, e), s.created(e))
            }),
        ),
        (
            "a leader never removes an entry from its log",
            forall(|(n, t, e)| implies(s.leads(n, t) & s.logged(t, e), s.has(n, e))),
        ),
    ]
}

pub(crate) fn about_commits(s: &Logs) -> Statements {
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
pub(crate) fn about_losses(s: &Logs) -> Statements {
    vec![
        (
            "a leader has older entries in its log, except for dead ones",
            forall(|(n, t, e)| {
                implies(s.leads(n, t) & before(epoch(e), t), s.has(n, e) | s.dead(e))
            }),
        ),
        (
            "the prefix of an appended entry includes every entry of an older epoch that is not dead",
            forall(|(e, f)| {
                implies(s.created(f) & before(epoch(e), epoch(f)), precedes(e, f) | s.dead(e))
            }),
        ),
        (
            "each entry of a leader's log lies on one path with every entry of an older epoch that is not dead",
            forall(|(t, e, f)| {
                implies(s.logged(t, f) & before(epoch(e), t), on_one_path(e, f) | s.dead(e))
            }),
        ),
    ]
}

/// What holds only while disks keep what they synced.
fn about_disks(s: &Logs) -> Statements {
    vec![(
        "a replica that acknowledged an entry has reached the entry's epoch, and has synced the entry unless it is dead",
        forall(|(n, e, t)| {
            let joined = implies(before(t, epoch(e)), s.left(n, t));
            implies(s.acked(n, e), s.created(e) & joined & (s.synced(n, e) | s.dead(e)))
        }),
    )]
}

/// What readers rely on.
pub(crate) fn about_results(s: &Logs) -> Statements {
    vec![
        (
            "a read reflects everything that was committed before it arrived",
            forall(|r| !s.stale(r)),
        ),
        (
            "a read returns only what is committed",
            forall(|(r, e)| implies(s.returned(r, e), s.committed(e))),
        ),
    ]
}

/// Why they may, but for the quorums.
pub(crate) fn about_reads(s: &Logs) -> Statements {
    let about_winners = vec![(
        "a winner has begun no round of read confirmations while it is a candidate",
        forall(|(n, t, k)| implies(s.stands(n, t) & s.won(n, t), !s.asks(t, k))),
    )];
    [about_rounds(s), about_winners].concat()
}

pub(crate) fn about_rounds(s: &Logs) -> Statements {
    vec![
        (
            "a read that waits expects only committed entries",
            forall(|(n, r, e)| {
                implies(s.expects(n, r, e), s.committed(e) & exists(|k| s.waits(n, r, k)))
            }),
        ),
        (
            "a replica confirms only a round that the leader has begun",
            forall(|(n, t, k)| {
                implies(s.confirmed(n, t, k), s.asks(t, k))
                    & implies(s.asks(t, k), s.elected(t))
                    & implies(s.asks(t, k) & s.leads(n, t), s.begun(n, k))
            }),
        ),
        (
            "a leader begins its rounds in order",
            forall(|(t, j, k)| implies(s.asks(t, k) & no_later(j, k), s.asks(t, j))),
        ),
        (
            "a read waits only at a leader",
            forall(|(n, r, k)| implies(s.waits(n, r, k), exists(|t| s.leads(n, t)))),
        ),
    ]
}
