//! An in-sync set is safe for any number of replicas: a proof for logs whose leader a registry appoints.
//!
//! This is Kafka's replication. A leader waits for every replica in sync, however few they are. The registry appoints one of
//! them, and takes changes of the set only from the leader that it appointed last. Eligible leader replicas (KIP-966) count as
//! in sync: no entry is committed while there are any.

mod statements;

use holdfast_prove::prelude::*;

use super::{
    Entry, Epoch, Replica, before, epoch, epochs_and_entries, first_epoch, first_leader, precedes,
    root,
};
use statements::statements;

state! {
    /// What the proof speaks of.
    pub struct InSync {
        /// {replica} has left {epoch}
        left(replica: Replica, epoch: Epoch),
        /// the registry appointed {replica} in {epoch}
        appointed(replica: Replica, epoch: Epoch),
        /// the registry appointed a leader after {epoch}
        over(epoch: Epoch),
        /// the registry lists {replica} as in sync
        in_sync(replica: Replica),
        /// the leader of {epoch} waits for {replica}
        waits(epoch: Epoch, replica: Replica),
        /// {replica} leads {epoch}
        leads(replica: Replica, epoch: Epoch),
        /// the leader of {epoch} has taken office
        led(epoch: Epoch),
        /// {replica} has {entry}
        has(replica: Replica, entry: Entry),
        /// {entry} was appended
        created(entry: Entry),
        /// the leader of {epoch} sent its log up to {entry}
        sent(epoch: Epoch, entry: Entry),
        /// {replica} acknowledged {entry} to the leader that appended it
        acked(replica: Replica, entry: Entry),
        /// {entry} was committed
        committed(entry: Entry),
        /// {entry} can never be committed
        dead(entry: Entry),
    }
}

impl InSync {
    fn joined(&self, replica: Replica, epoch: Epoch) -> Self {
        Self {
            left: self.left.or(|(other, old)| other.is(replica) & before(old, epoch)),
            leads: self.leads.and(|(other, _)| !other.is(replica)),
            ..self.clone()
        }
    }

    fn ends(&self, replica: Replica, entry: Entry) -> Formula {
        self.has(replica, entry)
            & forall(|other| implies(self.has(replica, other), precedes(other, entry)))
    }
}

/// No leader was appointed in `epoch`.
fn is_skipped(s: &InSync, epoch: Epoch) -> Formula {
    forall(|n| !s.appointed(n, epoch))
}

/// The theorem.
pub const IN_SYNC_SET: Theorem = Theorem {
    name: "in-sync-set",
    sentence: "What every replica in sync has acknowledged is in the log of every leader that a registry appoints later.",
    system: |safeguards| {
        let actions = [leaders(safeguards), replication(safeguards), members(safeguards)].concat();
        Protocol { axioms: epochs_and_entries(), actions, statements }.into()
    },
};

type Action = holdfast_prove::protocol::Action<InSync>;

fn leaders(safeguards: &Safeguards) -> Vec<Action> {
    let (none, s) = (InSync::empty(), &InSync::before());
    vec![
        action("start: all replicas are in sync with the first leader", |()| Step {
            when: TRUE,
            then: InSync {
                appointed: none.appointed.with((first_leader(), first_epoch())),
                in_sync: none.in_sync.or(|_| TRUE),
                waits: none.waits.or(|(t, _)| t.is(first_epoch())),
                leads: none.leads.with((first_leader(), first_epoch())),
                led: none.led.with(first_epoch()),
                has: none.has.or(|(_, e)| e.is(root())),
                created: none.created.with(root()),
                acked: none.acked.or(|(_, e)| e.is(root())),
                committed: none.committed.with(root()),
                ..none.clone()
            },
        }),
        action("appoint: the registry appoints {0} in {1}", |(n, t)| Step {
            when: safeguards.demand("only-replicas-in-sync-lead", s.in_sync(n))
                & forall(|(m, u)| implies(s.appointed(m, u), before(u, t))),
            then: InSync {
                appointed: s.appointed.with((n, t)),
                over: s.over.or(|u| before(u, t)),
                waits: s.waits.or(|(u, m)| u.is(t) & (s.in_sync(m) | m.is(n))),
                ..s.clone()
            },
        }),
        action("take office: {0} begins to lead {1}", |(n, t)| Step {
            when: s.appointed(n, t) & !s.left(n, t) & !s.led(t),
            then: InSync {
                leads: s.joined(n, t).leads.with((n, t)),
                led: s.led.with(t),
                // Older leaders wait for its acknowledgements in vain.
                dead: s.dead.or(|e| {
                    let waits_in_vain = s.waits(epoch(e), n) & !s.acked(n, e);
                    before(epoch(e), t) & (waits_in_vain | is_skipped(s, epoch(e)))
                }),
                ..s.joined(n, t)
            },
        }),
        action("join: {0} hears of {1}", |(n, t)| Step {
            when: !s.left(n, t),
            then: s.joined(n, t),
        }),
        action("step down: {0} crashes", |n| Step {
            when: TRUE,
            then: InSync { leads: s.leads.and(|(m, _)| !m.is(n)), ..s.clone() },
        }),
    ]
}

fn replication(safeguards: &Safeguards) -> Vec<Action> {
    let s = &InSync::before();
    vec![
        action("append: {0} appends {3} in {1}", |(n, t, last, new)| Step {
            when: s.leads(n, t)
                & s.ends(n, last)
                & !last.is(new)
                & precedes(last, new)
                & epoch(new).is(t)
                & forall(|e| implies(precedes(e, new), e.is(new) | precedes(e, last))),
            then: InSync {
                created: s.created.with(new),
                has: s.has.with((n, new)),
                acked: s.acked.with((n, new)),
                ..s.clone()
            },
        }),
        action("send: {0} sends its log up to {2}", |(n, t, e)| Step {
            when: s.leads(n, t) & s.has(n, e),
            then: InSync { sent: s.sent.with((t, e)), ..s.clone() },
        }),
        action("receive: {0} receives the log of {1} up to {2}", |(n, t, e)| Step {
            when: s.sent(t, e)
                & safeguards.demand("stale-epochs-rejected", !s.left(n, t))
                & !s.leads(n, t),
            then: InSync {
                has: s
                    .has
                    .and(|(m, f)| !m.is(n) | s.has(n, e) | precedes(f, e))
                    .or(|(m, f)| m.is(n) & precedes(f, e)),
                acked: s.acked.or(|(m, f)| m.is(n) & precedes(f, e) & epoch(f).is(t)),
                ..s.joined(n, t)
            },
        }),
        action("commit: {0} commits {2}", |(n, t, e)| Step {
            when: s.leads(n, t)
                & s.has(n, e)
                & epoch(e).is(t)
                & forall(|m| implies(s.waits(t, m), s.acked(m, e))),
            then: InSync { committed: s.committed.with(e), ..s.clone() },
        }),
    ]
}

fn members(safeguards: &Safeguards) -> Vec<Action> {
    let s = &InSync::before();
    vec![
        // The leader proposes it, or has just been appointed in place of {2}. A leader that has not heard of it waits for
        // longer, which does no harm.
        action("drop: the registry drops {2} for {0}, appointed in {1}", |(n, t, m)| Step {
            when: s.appointed(n, t) & !n.is(m) & safeguards.demand("proposals-fenced", !s.over(t)),
            then: InSync {
                in_sync: s.in_sync.and(|other| !other.is(m)),
                waits: s.waits.and(|(u, other)| !u.is(t) | !other.is(m)),
                ..s.clone()
            },
        }),
        action("wait: {0} waits for {2}, which has everything up to {3}", |(n, t, m, e)| Step {
            when: s.leads(n, t)
                & safeguards.demand(
                    "caught-up-before-in-sync",
                    epoch(e).is(t)
                        & s.acked(m, e)
                        & forall(|f| implies(s.committed(f) & epoch(f).is(t), precedes(f, e))),
                ),
            then: InSync { waits: s.waits.with((t, m)), ..s.clone() },
        }),
        action("add: the registry lists {1}, for which the leader of {0} waits", |(t, m)| Step {
            when: s.waits(t, m) & s.led(t) & !s.over(t),
            then: InSync { in_sync: s.in_sync.with(m), ..s.clone() },
        }),
    ]
}
