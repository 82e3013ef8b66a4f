//! Defines the statements that the theorem `joint-consensus` adds. They say which set of members
//! has elected a leader, has committed an entry, or will never acknowledge an entry.

use holdfast_prove::prelude::*;

use super::{chosen, is_over, majority, members_at, no_newer, old};
use crate::single_leader::log::Logs;
use crate::single_leader::vocabulary::*;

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
        (
            "only a leader has a recorded last entry",
            forall(|(n, e)| implies(s.tip(n, e), exists(|t| s.leads(n, t)))),
        ),
        (
            "every leader's log has included the root",
            forall(|(n, t)| implies(s.leads(n, t), s.logged(t, root()))),
        ),
        (
            "the members that a log names are known members",
            forall(|(e, m)| implies(s.created(e) & members_at(e).is(m), s.known(m))),
        ),
        (
            "only a replica that has begun to lead chooses new members",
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
            "once a log names new members, only the leader that chose them replaces them in that log",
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
            "both the old and the new members committed the entry after which a change ends",
            forall(|c| {
                let is_joint = !is_over(c) & !members_at(c).is(old());
                let by_both = s.committed_by(c, old()) & s.committed_by(c, members_at(c));
                implies(s.sealed(c), s.committed(c) & is_joint & by_both)
            }),
        ),
        (
            "once a leader has ended the change, its last entry shows the change as ended",
            forall(|(n, t, e, c)| {
                let has_ended = s.leads(n, t) & s.tip(n, e) & s.sealed(c) & epoch(c).is(t);
                implies(has_ended, is_over(e))
            }),
        ),
        (
            "the members stay the same from the committed entry after which a change ends",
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
        (
            "only known members commit entries",
            forall(|(e, m)| implies(s.committed_by(e, m), s.known(m))),
        ),
        (
            "once the change ends, the new members commit every later entry",
            forall(|(e, c)| {
                let later = s.committed(e) & s.sealed(c) & precedes(c, e);
                implies(later, s.committed_by(e, members_at(c)))
            }),
        ),
        (
            "until the change ends, the old members take part in every commit",
            forall(|e| {
                let has_ended = exists(|c| s.sealed(c) & precedes(c, e));
                implies(s.committed(e), s.committed_by(e, old()) | has_ended)
            }),
        ),
        (
            "until a leader ends the change, the old members take part in each of its commits",
            forall(|(n, t, e, c)| {
                let is_joint = s.leads(n, t) & s.tip(n, e) & !is_over(e);
                implies(is_joint & s.committed(c) & epoch(c).is(t), s.committed_by(c, old()))
            }),
        ),
        (
            "an entry after a change is committed by the members of that change, or by members that its leader chose later",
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
            "any entry that a deposed leader has yet to append is dead",
            forall(|(e, t)| implies(s.elected(t) & before(epoch(e), t) & !s.created(e), s.dead(e))),
        ),
        (
            "if an entry is dead, so is every entry yet to be appended in the same or an earlier epoch",
            forall(|(e, c)| {
                implies(s.dead(e) & until(epoch(c), epoch(e)) & !s.created(c), s.dead(c))
            }),
        ),
        (
            "only known members have missed an entry",
            forall(|(e, m)| implies(s.missed_by(e, m), s.known(m))),
        ),
        (
            "the old members missed each dead entry, unless the change had ended by its epoch",
            forall(|e| {
                let has_ended = exists(|c| s.sealed(c) & until(epoch(c), epoch(e)));
                implies(s.dead(e), s.missed_by(e, old()) | has_ended)
            }),
        ),
        (
            "the new members missed each dead entry, if the change had ended by its epoch",
            forall(|(e, c)| {
                let has_ended = s.sealed(c) & until(epoch(c), epoch(e));
                implies(s.dead(e) & has_ended, s.missed_by(e, members_at(c)))
            }),
        ),
        (
            "after a change that is not dead, each dead entry was missed by the members of that change, or by members that its leader chose later",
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
            "a winner was elected by the members that its log names",
            forall(|(n, t, e)| {
                let by_old = is_over(e) | s.elected_by(t, old());
                implies(s.won(n, t) & s.asked(n, t, e), s.elected_by(t, members_at(e)) & by_old)
            }),
        ),
        (
            "only known members elect a leader",
            forall(|(t, m)| implies(s.elected_by(t, m), s.known(m) & s.elected(t))),
        ),
        (
            "the old members take part in every election, unless the change ended in an earlier epoch",
            forall(|t| {
                let has_ended = exists(|c| s.sealed(c) & before(epoch(c), t));
                implies(s.elected(t), s.elected_by(t, old()) | has_ended)
            }),
        ),
        (
            "the new members elect every leader of an epoch after the change ended",
            forall(|(t, c)| {
                let has_ended = s.sealed(c) & before(epoch(c), t);
                implies(s.elected(t) & has_ended, s.elected_by(t, members_at(c)))
            }),
        ),
        (
            "after a change that is not dead, new members that elect a leader are those of that change, or ones that its leader chose later",
            forall(|(t, c, m)| {
                let earlier = s.created(c) & !s.dead(c) & before(epoch(c), t);
                let new = s.elected_by(t, m) & !m.is(old()) & !members_at(c).is(old());
                implies(new & earlier, follow(m, c))
            }),
        ),
        (
            "after a change that is not dead, some set of new members takes part in electing each later leader",
            forall(|(t, c)| {
                let earlier = s.created(c) & !s.dead(c) & before(epoch(c), t);
                let new = exists(|m| s.elected_by(t, m) & !m.is(old()));
                implies(s.elected(t) & earlier & !members_at(c).is(old()), new)
            }),
        ),
    ]
}
