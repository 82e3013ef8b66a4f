//! The statements that every step keeps.

use holdfast_prove::prelude::*;

use super::{
    Entry, Raft, before, blank, changes, contested, epoch, examined, majority, no_later,
    on_one_path, precedes, request, root, until, within,
};

pub(super) fn all(s: &Raft) -> Statements {
    let parts = [promises, about_votes, about_logs, about_commits, about_losses, about_reads];
    parts.into_iter().flat_map(|part| part(s)).collect()
}

/// What clients rely on.
fn promises(s: &Raft) -> Statements {
    vec![
        (
            "an acknowledged write is in the log of the latest leader",
            forall(|(n, t, e)| {
                let is_deposed = exists(|u| s.elected(u) & before(t, u));
                implies(s.acknowledged(e) & s.leads(n, t), s.has(n, e) | is_deposed)
            }),
        ),
        ("a read returns what was committed before it arrived", forall(|r| !s.stale(r))),
        (
            "clients are told only what is committed",
            forall(|(r, e)| {
                implies(s.acknowledged(e), s.decided(e)) & implies(s.returned(r, e), s.committed(e))
            }),
        ),
        (
            "committed entries are in one log",
            forall(|(e, f)| implies(s.committed(e) & s.committed(f), on_one_path(e, f))),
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

fn about_votes(s: &Raft) -> Statements {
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
            "a voter has left older epochs",
            forall(|(n, t, u)| {
                implies(s.spent(n, t) & before(u, t), s.left(n, u))
                    & implies(s.left(n, t), s.spent(n, t))
            }),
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
            forall(|(n, t, e, k)| {
                implies(s.stands(n, t) & s.won(n, t), !s.logged(t, e) & !s.asks(t, k))
            }),
        ),
        (
            "a candidate keeps its log, which is older than its epoch",
            forall(|(n, t, e, f)| {
                let ends = s.has(n, e) & implies(s.has(n, f), precedes(f, e));
                implies(s.stands(n, t) & s.asked(n, t, e), ends & before(epoch(e), t))
            }),
        ),
        (
            "a leader has won, and is in its epoch",
            forall(|(n, t)| implies(s.leads(n, t), s.won(n, t) & !s.left(n, t))),
        ),
        (
            "a winner is elected, and has voted",
            forall(|(n, t)| implies(s.won(n, t), s.elected(t) & s.spent(n, t))),
        ),
        (
            "a majority of its members voted for the winner",
            forall(|t| {
                let voted = |n, m| s.spent(n, t) & implies(s.voted(n, t, m), s.won(m, t));
                let all = |q| forall(|(n, m)| implies(within(n, q), voted(n, m)));
                let elects = exists(|(e, q)| s.began(t, e) & majority(q, e) & all(q));
                implies(contested(t) & s.elected(t), elects)
            }),
        ),
    ]
}

fn about_logs(s: &Raft) -> Statements {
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

fn about_commits(s: &Raft) -> Statements {
    vec![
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
        (
            "every change follows a commit",
            forall(|c| implies(s.created(c) & changes(c), exists(|e| s.backs(e, c)))),
        ),
        (
            "that commit is of the same leader, and covers all earlier changes",
            forall(|(e, c, f)| {
                let covers = implies(changes(f) & precedes(f, c), f.is(c) | precedes(f, e));
                let is_before = precedes(e, c) & !e.is(c) & epoch(e).is(epoch(c));
                implies(s.backs(e, c), s.committed(e) & s.created(c) & is_before & covers)
            }),
        ),
    ]
}

/// Why nothing is lost: each later leader has an entry, or it can never be committed.
fn about_losses(s: &Raft) -> Statements {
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
        (
            "a replica has synced what it acknowledged in its epoch, or it is dead",
            forall(|(n, e, t)| {
                let joined = implies(before(t, epoch(e)), s.left(n, t));
                implies(s.acked(n, e), s.created(e) & joined & (s.synced(n, e) | s.dead(e)))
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
    ]
}

fn about_reads(s: &Raft) -> Statements {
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
