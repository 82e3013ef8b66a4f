//! Defines the statements that the theorem `joint-consensus` adds. They say which set of members has elected a leader, has
//! committed an entry, or will never acknowledge an entry.

use holdfast_prove::prelude::*;

use super::{chosen, is_over, majority, members_at, no_newer, old};
use crate::proof::log::Logs;
use crate::proof::vocabulary::*;

pub(super) fn about_members(s: &Logs) -> Statements {
    [about_changes(s), about_ends(s), about_commits(s), about_losses(s), about_elections(s)]
        .concat()
}

/// These are the members as of `entry`, or its leader chose them afterwards.
fn follow(members: Members, entry: Entry) -> Formula {
    let is_later = chosen(members, epoch(entry)) & no_newer(members_at(entry), members);
    members_at(entry).is(members) | is_later
}

fn about_changes(s: &Logs) -> Statements {
    vec![
        (
            "a leader's log ends with its last entry",
            forall(|(n, e, f)| {
                implies(s.tip(n, e), s.has(n, e) & implies(s.has(n, f), precedes(f, e)))
            }),
        ),
        ("only leaders have one", forall(|(n, e)| implies(s.tip(n, e), exists(|t| s.leads(n, t))))),
        ("a leader has had the root", forall(|(n, t)| implies(s.leads(n, t), s.logged(t, root())))),
        (
            "members in logs are known",
            forall(|(e, m)| implies(s.created(e) & members_at(e).is(m), s.known(m))),
        ),
        (
            "leaders choose members",
            forall(|(m, t)| implies(s.known(m) & chosen(m, t), s.logged(t, root()))),
        ),
        (
            "a leader's log has the last members that it chose",
            forall(|(n, t, e, m)| {
                let own = s.leads(n, t) & s.tip(n, e) & s.known(m) & chosen(m, t);
                implies(own, no_newer(m, members_at(e)))
            }),
        ),
        (
            "one leader chooses members",
            forall(|(c, e, m)| {
                let later = s.created(e) & precedes(c, e) & members_at(e).is(m);
                implies(later & !members_at(c).is(old()), follow(m, c))
            }),
        ),
    ]
}

fn about_ends(s: &Logs) -> Statements {
    vec![
        (
            "a change ends after a committed entry",
            forall(|e| {
                implies(s.created(e) & is_over(e), exists(|c| s.sealed(c) & precedes(c, e)))
            }),
        ),
        (
            "old and new members committed that entry",
            forall(|c| {
                let is_joint = !is_over(c) & !members_at(c).is(old());
                let by_both = s.committed_by(c, old()) & s.committed_by(c, members_at(c));
                implies(s.sealed(c), s.committed(c) & is_joint & by_both)
            }),
        ),
        (
            "a leader ends the change once",
            forall(|(n, t, e, c)| {
                let has_ended = s.leads(n, t) & s.tip(n, e) & s.sealed(c) & epoch(c).is(t);
                implies(has_ended, is_over(e))
            }),
        ),
        (
            "members stay from that entry on",
            forall(|(c, e)| {
                let later = s.sealed(c) & s.created(e) & precedes(c, e);
                implies(later, members_at(e).is(members_at(c)))
            }),
        ),
    ]
}

fn about_commits(s: &Logs) -> Statements {
    vec![
        (
            "each majority has a replica that acknowledged what its members committed",
            forall(|(e, m, q)| {
                let acked = exists(|n| within(n, q) & s.acked(n, e));
                implies(s.committed_by(e, m) & majority(q, m), acked)
            }),
        ),
        ("the root is committed", s.committed(root())),
        ("known members commit", forall(|(e, m)| implies(s.committed_by(e, m), s.known(m)))),
        (
            "new members commit once the change ends",
            forall(|(e, c)| {
                let later = s.committed(e) & s.sealed(c) & precedes(c, e);
                implies(later, s.committed_by(e, members_at(c)))
            }),
        ),
        (
            "old members commit until the change ends",
            forall(|e| {
                let has_ended = exists(|c| s.sealed(c) & precedes(c, e));
                implies(s.committed(e), s.committed_by(e, old()) | has_ended)
            }),
        ),
        (
            "they do until their leader ends it",
            forall(|(n, t, e, c)| {
                let is_joint = s.leads(n, t) & s.tip(n, e) & !is_over(e);
                implies(is_joint & s.committed(c) & epoch(c).is(t), s.committed_by(c, old()))
            }),
        ),
        (
            "members that were chosen commit, or later ones",
            forall(|(e, c)| {
                let later = s.committed(e) & precedes(c, e) & !members_at(c).is(old());
                implies(later, exists(|m| s.committed_by(e, m) & follow(m, c)))
            }),
        ),
    ]
}

fn about_losses(s: &Logs) -> Statements {
    vec![
        (
            "each majority has a replica that will never acknowledge what its members missed",
            forall(|(e, m, q)| {
                let missed = exists(|n| within(n, q) & s.left(n, epoch(e)) & !s.acked(n, e));
                implies(s.missed_by(e, m) & majority(q, m), missed)
            }),
        ),
        (
            "what a deposed leader appends is dead",
            forall(|(e, t)| implies(s.elected(t) & before(epoch(e), t) & !s.created(e), s.dead(e))),
        ),
        (
            "it is, if another entry of its epoch is dead",
            forall(|(e, c)| {
                implies(s.dead(e) & until(epoch(c), epoch(e)) & !s.created(c), s.dead(c))
            }),
        ),
        ("known members miss entries", forall(|(e, m)| implies(s.missed_by(e, m), s.known(m)))),
        (
            "old members missed a dead entry, unless the change has ended",
            forall(|e| {
                let has_ended = exists(|c| s.sealed(c) & until(epoch(c), epoch(e)));
                implies(s.dead(e), s.missed_by(e, old()) | has_ended)
            }),
        ),
        (
            "new members missed it, if the change has ended",
            forall(|(e, c)| {
                let has_ended = s.sealed(c) & until(epoch(c), epoch(e));
                implies(s.dead(e) & has_ended, s.missed_by(e, members_at(c)))
            }),
        ),
        (
            "members that were chosen missed it, or later ones",
            forall(|(e, c)| {
                let earlier = s.created(c) & !s.dead(c) & until(epoch(c), epoch(e));
                let missed = exists(|m| s.missed_by(e, m) & follow(m, c));
                implies(s.dead(e) & earlier & !members_at(c).is(old()), missed)
            }),
        ),
    ]
}

fn about_elections(s: &Logs) -> Statements {
    vec![
        (
            "each majority has a replica whose only vote went to the leader",
            forall(|(t, m, q)| {
                let only = |n| forall(move |c| implies(s.voted(n, t, c), s.won(c, t)));
                let voted = exists(|n| within(n, q) & s.spent(n, t) & only(n));
                implies(s.elected_by(t, m) & majority(q, m), voted)
            }),
        ),
        (
            "the members in a winner's log elected it",
            forall(|(n, t, e)| {
                let by_old = is_over(e) | s.elected_by(t, old());
                implies(s.won(n, t) & s.asked(n, t, e), s.elected_by(t, members_at(e)) & by_old)
            }),
        ),
        (
            "known members elect",
            forall(|(t, m)| implies(s.elected_by(t, m), s.known(m) & s.elected(t))),
        ),
        (
            "old members elect, unless the change has ended",
            forall(|t| {
                let has_ended = exists(|c| s.sealed(c) & before(epoch(c), t));
                implies(s.elected(t), s.elected_by(t, old()) | has_ended)
            }),
        ),
        (
            "new members elect, if the change has ended",
            forall(|(t, c)| {
                let has_ended = s.sealed(c) & before(epoch(c), t);
                implies(s.elected(t) & has_ended, s.elected_by(t, members_at(c)))
            }),
        ),
        (
            "members that were chosen elect, or later ones",
            forall(|(t, c, m)| {
                let earlier = s.created(c) & !s.dead(c) & before(epoch(c), t);
                let new = s.elected_by(t, m) & !m.is(old()) & !members_at(c).is(old());
                implies(new & earlier, follow(m, c))
            }),
        ),
        (
            "some of them do",
            forall(|(t, c)| {
                let earlier = s.created(c) & !s.dead(c) & before(epoch(c), t);
                let new = exists(|m| s.elected_by(t, m) & !m.is(old()));
                implies(s.elected(t) & earlier & !members_at(c).is(old()), new)
            }),
        ),
    ]
}
