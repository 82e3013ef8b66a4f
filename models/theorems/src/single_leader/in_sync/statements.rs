//! Defines the invariants that the theorem `in-sync-set` needs in addition to those that all
//! theorems about logs share.

use holdfast_prove::prelude::*;

use super::{no_newer, registry};
use crate::single_leader::log::Logs;
use crate::single_leader::vocabulary::*;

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
            "the registry's current version is its latest one",
            forall(|(v, w, t, m)| {
                let exists = s.registered(w, t) | s.listed(w, m) | s.unlisted(w, m);
                implies(
                    holds(v) & (holds(w) | exists | s.admitted(w, m) | s.answered(w)),
                    no_newer(w, v),
                )
            }),
        ),
        (
            "a later version of the registry never has an earlier epoch",
            forall(|(v, t, w, u)| {
                implies(s.registered(v, t) & s.registered(w, u) & no_newer(v, w), until(t, u))
            }),
        ),
        (
            "each version belongs to an epoch with a winner, and the current version to the latest such epoch",
            forall(|(v, t, u)| {
                implies(
                    s.registered(v, t),
                    s.elected(t) & implies(holds(v) & s.elected(u), until(u, t)),
                )
            }),
        ),
        (
            "no version both lists and omits a replica",
            forall(|(v, m)| !(s.listed(v, m) & s.unlisted(v, m))),
        ),
        (
            "a replica that is listed or admitted is in sync",
            forall(|(v, t, m)| {
                let may_lead = s.listed(v, m) | s.admitted(v, m);
                implies(holds(v) & s.registered(v, t) & may_lead, s.in_sync(t, m))
            }),
        ),
        (
            "a replica that a version omits is in sync again only after a proposal against that version",
            forall(|(v, t, m)| {
                implies(s.registered(v, t) & s.unlisted(v, m) & s.in_sync(t, m), s.answered(v))
            }),
        ),
        (
            "only an epoch with a winner has in-sync replicas",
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
            "a winner leads, appends and proposes only after it has taken office",
            forall(|(n, t, e, v)| {
                let acts = s.leads(n, t) | s.logged(t, e) | (s.answered(v) & s.registered(v, t));
                implies(acts, s.led(t)) & implies(s.led(t), s.elected(t))
            }),
        ),
        (
            "the registry version that a leader knows belongs to the leader's epoch",
            forall(|(n, t, v)| implies(s.leads(n, t) & s.knows(n, v), s.registered(v, t))),
        ),
        (
            "a leader has left all older epochs",
            forall(|(n, t)| implies(s.leads(n, t), s.spent(n, t))),
        ),
        (
            "a leader has made no proposal against a version later than the one it knows",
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
            "a replica that acknowledged an entry also acknowledged the earlier entries of the same epoch",
            forall(|(n, e, f)| {
                implies(s.acked(n, f) & precedes(e, f) & epoch(e).is(epoch(f)), s.acked(n, e))
            }),
        ),
        (
            "a replica that may lead has synced each entry of an older epoch, unless the entry is dead or the replica was in sync in that epoch too",
            forall(|(n, t, e)| {
                let may_lead = (s.in_sync(t, n) & !is_over(s, t)) | (s.won(n, t) & !s.led(t));
                let is_safe = s.synced(n, e) | s.dead(e) | s.in_sync(epoch(e), n);
                implies(may_lead & before(epoch(e), t) & s.elected(epoch(e)), is_safe)
            }),
        ),
        (
            "the leader of a dead entry awaits a replica that has left the epoch without acknowledging the entry",
            forall(|e: Entry| {
                let t = epoch(e);
                let in_vain = exists(|m| s.in_sync(t, m) & s.left(m, t) & !s.acked(m, e));
                implies(s.dead(e) & s.elected(t), in_vain)
            }),
        ),
        (
            "a dead entry belongs to an epoch before the registry's current one",
            forall(|(e, v, t)| {
                implies(
                    s.dead(e) & s.holds(registry(), v) & s.registered(v, t),
                    before(epoch(e), t),
                )
            }),
        ),
    ]
}
