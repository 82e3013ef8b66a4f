//! Defines the statements that the theorem `in-sync-set` adds to the shared statements about logs.

use holdfast_prove::prelude::*;

use super::{no_newer, registry};
use crate::proof::log::Logs;
use crate::proof::vocabulary::*;

pub(super) fn about_the_registry(s: &Logs) -> Statements {
    [about_versions(s), about_leaders(s), about_losses(s)].concat()
}

/// The registry has appointed a leader after `t`.
fn is_over(s: &Logs, t: Epoch) -> Formula {
    forall(|v| !(s.holds(registry(), v) & s.registered(v, t)))
}

fn about_versions(s: &Logs) -> Statements {
    let holds = |v| s.holds(registry(), v);
    vec![
        ("the registry holds a version", exists(|(v, t)| holds(v) & s.registered(v, t))),
        (
            "it holds its latest one",
            forall(|(v, w, t, m)| {
                let exists = s.registered(w, t) | s.listed(w, m) | s.unlisted(w, m);
                implies(
                    holds(v) & (holds(w) | exists | s.admitted(w, m) | s.answered(w)),
                    no_newer(w, v),
                )
            }),
        ),
        (
            "later versions are of later epochs",
            forall(|(v, t, w, u)| {
                implies(s.registered(v, t) & s.registered(w, u) & no_newer(v, w), until(t, u))
            }),
        ),
        (
            "versions are of epochs with a winner, and the last is of the last",
            forall(|(v, t, u)| {
                implies(
                    s.registered(v, t),
                    s.elected(t) & implies(holds(v) & s.elected(u), until(u, t)),
                )
            }),
        ),
        ("a version lists a replica or not", forall(|(v, m)| !(s.listed(v, m) & s.unlisted(v, m)))),
        (
            "a replica that is listed or admitted is in sync",
            forall(|(v, t, m)| {
                let may_lead = s.listed(v, m) | s.admitted(v, m);
                implies(holds(v) & s.registered(v, t) & may_lead, s.in_sync(t, m))
            }),
        ),
        (
            "only a proposal brings a replica back",
            forall(|(v, t, m)| {
                implies(s.registered(v, t) & s.unlisted(v, m) & s.in_sync(t, m), s.answered(v))
            }),
        ),
        (
            "replicas are in sync with a winner",
            forall(|(t, m)| implies(s.in_sync(t, m), s.elected(t))),
        ),
    ]
}

fn about_leaders(s: &Logs) -> Statements {
    vec![
        (
            "a winner takes office once",
            forall(|(n, t)| implies(s.won(n, t) & s.led(t), s.spent(n, t))),
        ),
        (
            "only then it acts",
            forall(|(n, t, e, v)| {
                let acts = s.leads(n, t) | s.logged(t, e) | (s.answered(v) & s.registered(v, t));
                implies(acts, s.led(t)) & implies(s.led(t), s.elected(t))
            }),
        ),
        (
            "a leader knows a version of its epoch",
            forall(|(n, t, v)| implies(s.leads(n, t) & s.knows(n, v), s.registered(v, t))),
        ),
        ("it has left older epochs", forall(|(n, t)| implies(s.leads(n, t), s.spent(n, t)))),
        (
            "it has proposed against no later version",
            forall(|(n, t, v)| {
                let knows = exists(|w| s.knows(n, w) & no_newer(v, w));
                implies(s.leads(n, t) & s.registered(v, t) & s.answered(v), knows)
            }),
        ),
        (
            "a leader awaits every replica in sync",
            forall(|(n, t, m)| implies(s.leads(n, t) & s.in_sync(t, m), s.awaits(n, m))),
        ),
    ]
}

fn about_losses(s: &Logs) -> Statements {
    vec![
        (
            "every replica in sync acknowledged a committed entry",
            forall(|(e, m)| implies(s.committed(e) & s.in_sync(epoch(e), m), s.acked(m, e))),
        ),
        (
            "a replica acknowledges what precedes in the same epoch",
            forall(|(n, e, f)| {
                implies(s.acked(n, f) & precedes(e, f) & epoch(e).is(epoch(f)), s.acked(n, e))
            }),
        ),
        (
            "a replica that may lead has older entries, or is in sync with their leader, too",
            forall(|(n, t, e)| {
                let may_lead = (s.in_sync(t, n) & !is_over(s, t)) | (s.won(n, t) & !s.led(t));
                let is_safe = s.synced(n, e) | s.dead(e) | s.in_sync(epoch(e), n);
                implies(may_lead & before(epoch(e), t) & s.elected(epoch(e)), is_safe)
            }),
        ),
        (
            "the leader of a dead entry awaits a replica that has left",
            forall(|e: Entry| {
                let t = epoch(e);
                let in_vain = exists(|m| s.in_sync(t, m) & s.left(m, t) & !s.acked(m, e));
                implies(s.dead(e) & s.elected(t), in_vain)
            }),
        ),
        (
            "a dead entry is of an epoch that is over",
            forall(|(e, v, t)| {
                implies(
                    s.dead(e) & s.holds(registry(), v) & s.registered(v, t),
                    before(epoch(e), t),
                )
            }),
        ),
    ]
}
