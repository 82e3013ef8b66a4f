//! Defines the actions (steps of the abstract protocol) that all theorems share. It also has
//! building blocks for the actions in which the theorems differ, such as winning an election and
//! committing.

use holdfast_prove::prelude::*;

use super::Logs;
use crate::single_leader::vocabulary::*;

pub(crate) type Action = holdfast_prove::protocol::Action<Logs>;

/// A leader, its epoch, the last entry of its log, and the next one.
pub(crate) type Append = (Replica, Epoch, Entry, Entry);
/// A candidate, its epoch, its voters, and the last entry of its log.
pub(crate) type Election = (Replica, Epoch, Quorum, Entry);
/// A leader, its epoch, an entry, the replicas that acknowledged it, and the last entry of its log.
pub(crate) type Commit = (Replica, Epoch, Entry, Quorum, Entry);
/// A voter, a candidate, its epoch, and the last entries of the candidate and the voter.
pub(crate) type Vote = (Replica, Replica, Epoch, Entry, Entry);
/// A leader, its epoch, a read, and a round.
pub(crate) type Arrival = (Replica, Epoch, Read, Round);

/// The first leader leads the first epoch as if it had been elected.
pub(crate) fn first_state() -> Logs {
    let (none, leader, first) = (Logs::empty(), first_leader(), first_epoch());
    Logs {
        spent: none.spent.or(|(_, t)| t.is(first)),
        leads: none.leads.with((leader, first)),
        has: none.has.or(|(_, e)| e.is(root())),
        synced: none.synced.or(|(_, e)| e.is(root())),
        tip: none.tip.with((leader, root())),
        index: none.index.with((leader, root())),
        asked: none.asked.with((leader, first, root())),
        voted: none.voted.or(|(_, t, c)| t.is(first) & c.is(leader)),
        won: none.won.with((leader, first)),
        logged: none.logged.with((first, root())),
        acked: none.acked.or(|(_, e)| e.is(root())),
        committed: none.committed.with(root()),
        decided: none.decided.with(root()),
        elected: none.elected.with(first),
        began: none.began.with((first, root())),
        created: none.created.with(root()),
        ..none.clone()
    }
}

/// Any replica may follow a later epoch, or give up its role.
pub(crate) fn epochs(s: &Logs) -> Vec<Action> {
    vec![
        action("join: {0} learns of {1} and moves to it", |(n, t)| Step {
            when: !s.left(n, t),
            then: s.joined(n, t),
        }),
        action("step down: {0} crashes, or stops being a leader or candidate", |n| Step {
            when: TRUE,
            then: s.stepped_down(n),
        }),
        action("recognise: {0} recognises {1} as the leader of {2}", |(n, c, t)| Step {
            when: s.won(c, t) & !s.left(n, t) & !n.is(c),
            then: s.having_voted(n, t, c),
        }),
    ]
}

/// An election, but for counting its votes.
pub(crate) fn votes(s: &Logs, safeguards: &Safeguards) -> Vec<Action> {
    vec![
        action("stand: {0} starts an election in {1}", |candidacy| s.stand(candidacy)).obliged(),
        action("vote: {0} votes for {1} in {2}", |vote: Vote| {
            s.vote(vote, !s.spent(vote.0, vote.2), safeguards)
        })
        .obliged(),
        action("lead: {0} becomes the leader of {1}", |(n, t, last)| Step {
            when: s.stands(n, t) & s.won(n, t) & s.asked(n, t, last),
            then: Logs { stands: s.stepped_down(n).stands, ..s.leading(n, t, last) },
        })
        .obliged(),
    ]
}

impl Logs {
    pub(crate) fn stand(&self, (n, t, last): (Replica, Epoch, Entry)) -> Step<Self> {
        Step {
            when: !self.spent(n, t) & self.ends(n, last) & before(epoch(last), t),
            then: Self {
                asked: self.asked.with((n, t, last)),
                stands: self.stepped_down(n).stands.with((n, t)),
                ..self.having_voted(n, t, n)
            },
        }
    }

    /// `is_free`: the voter has given its vote to no other.
    pub(crate) fn vote(
        &self,
        (n, c, t, last, own): Vote,
        is_free: Formula,
        safeguards: &Safeguards,
    ) -> Step<Self> {
        let is_free = safeguards.demand("one-vote-an-epoch", is_free);
        let is_behind = if safeguards.has("epochs-compared-first") {
            before(epoch(own), epoch(last)) | (epoch(own).is(epoch(last)) & no_longer(own, last))
        } else {
            no_longer(own, last)
        };
        Step {
            when: self.asked(c, t, last)
                & !self.left(n, t)
                & !n.is(c)
                & is_free
                & self.ends(n, own)
                & safeguards.demand("behind-logs-refused", is_behind),
            then: self.having_voted(n, t, c),
        }
    }

    /// All of `q` voted for the candidate.
    pub(crate) fn is_voted_for(&self, (n, t, q, last): Election) -> Formula {
        self.stands(n, t) & self.asked(n, t, last) & all_of(q, |m| self.voted(m, t, n))
    }

    /// The leader of `t` begins with a log that ends with `last`. Older entries that it lacks will
    /// never be committed.
    pub(crate) fn beginning(&self, t: Epoch, last: Entry) -> Self {
        Self {
            began: self.began.with((t, last)),
            dead: self.dead.or(|e| before(epoch(e), t) & !precedes(e, last)),
            ..self.clone()
        }
    }

    pub(crate) fn having_won(&self, n: Replica, t: Epoch) -> Self {
        Self { won: self.won.with((n, t)), elected: self.elected.with(t), ..self.clone() }
    }

    pub(crate) fn leading(&self, n: Replica, t: Epoch, last: Entry) -> Self {
        Self {
            leads: self.leads.with((n, t)),
            tip: self.tip.with((n, last)),
            logged: self.logged.or(|(u, e)| u.is(t) & precedes(e, last)),
            ..self.clone()
        }
    }

    pub(crate) fn may_append(&self, (n, t, last, new): Append, safeguards: &Safeguards) -> Formula {
        let is_other = |e| blank(e) | !request(e).is(request(new));
        let is_new = forall(|e| implies(self.has(n, e), is_other(e)));
        self.leads(n, t)
            & self.ends(n, last)
            & !last.is(new)
            & precedes(last, new)
            & epoch(new).is(t)
            & forall(|e| implies(precedes(e, new), e.is(new) | precedes(e, last)))
            & (blank(new) | safeguards.demand("duplicates-recognised", is_new))
    }

    pub(crate) fn having_appended(&self, (n, t, _, new): Append) -> Self {
        Self {
            has: self.has.with((n, new)),
            tip: self.tip.and(|(m, _)| !m.is(n)).with((n, new)),
            logged: self.logged.with((t, new)),
            created: self.created.with(new),
            ..self.clone()
        }
    }

    /// The entry is beyond the commit index and of the leader's own epoch, and all of `q`
    /// acknowledged it.
    pub(crate) fn may_commit(
        &self,
        (n, t, e, q, last): Commit,
        safeguards: &Safeguards,
    ) -> Formula {
        let is_held = if safeguards.has("own-epoch-commits") {
            epoch(e).is(t) & all_of(q, |m| self.acked(m, e))
        } else {
            all_of(q, |m| self.synced(m, e))
        };
        self.leads(n, t)
            & self.has(n, e)
            & forall(|old| implies(self.index(n, old), !precedes(e, old)))
            & self.ends(n, last)
            & is_held
    }

    pub(crate) fn having_committed(&self, n: Replica, e: Entry) -> Self {
        Self {
            index: self.index.and(|(m, _)| !m.is(n)).with((n, e)),
            committed: self.committed.with(e),
            decided: self.decided.or(|f| precedes(f, e)),
            ..self.clone()
        }
    }
}

/// Followers, disks and replies. A leader's own disk acknowledges as a follower does.
pub(crate) fn replication(s: &Logs, safeguards: &Safeguards) -> Vec<Action> {
    vec![
        action(
            "receive: {0} copies the log of the leader of {1} up to {2}, and syncs it",
            |(n, t, e)| Step {
                when: s.logged(t, e)
                    & safeguards.demand("stale-epochs-rejected", !s.left(n, t))
                    & !s.leads(n, t)
                    & !s.has(n, e),
                then: Logs {
                    has: s.has.and(|(m, _)| !m.is(n)).or(|(m, f)| m.is(n) & precedes(f, e)),
                    synced: s.synced.and(|(m, _)| !m.is(n)).or(|(m, f)| m.is(n) & precedes(f, e)),
                    ..s.joined(n, t)
                },
            },
        )
        .obliged(),
        action("sync: {0} syncs its log up to {1}", |(n, e)| Step {
            when: s.has(n, e),
            then: Logs { synced: s.synced.or(|(m, f)| m.is(n) & precedes(f, e)), ..s.clone() },
        })
        .obliged(),
        action("lose: {0} crashes, and loses what it has not synced", |n: Replica| Step {
            when: TRUE,
            then: Logs { has: s.has.and(|(m, e)| !m.is(n) | s.synced(m, e)), ..s.stepped_down(n) },
        }),
        // An entry that is compacted is known by a later one, `own`.
        action(
            "acknowledge: {0} acknowledges the log of the leader of {1} up to {2}",
            |(n, t, e, own)| Step {
                when: s.logged(t, e)
                    & !s.left(n, t)
                    & s.has(n, own)
                    & safeguards.demand("own-disk-awaited", s.synced(n, own))
                    & no_longer(e, own)
                    & (epoch(own).is(epoch(e)) | epoch(own).is(t)),
                then: Logs {
                    acked: s.acked.or(|(m, f)| m.is(n) & precedes(f, e) & epoch(f).is(t)),
                    ..s.clone()
                },
            },
        )
        .obliged(),
        action("answer: {0} sends a client the result of {1}", |(_, e): (Replica, Entry)| Step {
            when: s.decided(e),
            then: Logs { acknowledged: s.acknowledged.with(e), ..s.clone() },
        })
        .obliged(),
    ]
}

/// A read waits for a round that has not begun.
pub(crate) fn arrival(s: &Logs) -> Action {
    action("arrive: {2} arrives at {0}, and waits for {3}", |(n, t, r, k)| Step {
        when: s.leads(n, t) & forall(|j| !s.waits(n, r, j)) & !s.begun(n, k),
        then: Logs {
            waits: s.waits.with((n, r, k)),
            expects: s.expects.or(|(m, other, e)| m.is(n) & other.is(r) & s.committed(e)),
            ..s.clone()
        },
    })
}

/// A read is answered once a set has confirmed its round that `elects` the leader with its log.
pub(crate) fn reads(
    s: &Logs,
    safeguards: &Safeguards,
    elects: fn(Quorum, Entry) -> Formula,
) -> Vec<Action> {
    type Return = (Replica, Epoch, Read, Entry, Quorum, Entry);
    let step = |(n, t, r, e, q, last): Return| {
        let is_confirmed = |k| all_of(q, |m| m.is(n) | s.confirmed(m, t, k));
        let misses = exists(|f| s.expects(n, r, f) & !precedes(f, e));
        let is_known = if safeguards.has("reads-after-own-commit") {
            s.index(n, e)
        } else {
            s.committed(e) & s.has(n, e) & forall(|f| implies(s.index(n, f), f.is(e)))
        };
        Step {
            when: s.leads(n, t)
                & is_known
                & s.ends(n, last)
                & elects(q, last)
                & exists(|k| s.waits(n, r, k))
                & forall(|k| implies(s.waits(n, r, k), is_confirmed(k))),
            then: Logs {
                waits: s.waits.and(|(m, other, _)| !m.is(n) | !other.is(r)),
                expects: s.expects.and(|(m, other, _)| !m.is(n) | !other.is(r)),
                returned: s.returned.with((r, e)),
                stale: s.stale.or(|other| other.is(r) & misses.clone()),
                ..s.clone()
            },
        }
    };
    vec![
        action("ask: {0} asks in {2} whether it still leads {1}", |(n, t, k)| Step {
            when: s.leads(n, t),
            then: Logs {
                begun: s.begun.or(|(m, j)| m.is(n) & no_later(j, k)),
                asks: s.asks.or(|(u, j)| u.is(t) & no_later(j, k)),
                ..s.clone()
            },
        }),
        action("confirm: {0} confirms the leader of {1} in {2}", |(n, t, k)| Step {
            when: s.asks(t, k) & !s.left(n, t),
            then: Logs {
                confirmed: s.confirmed.or(|(m, u, j)| m.is(n) & u.is(t) & no_later(j, k)),
                ..s.clone()
            },
        })
        .obliged(),
        action("return: {0} answers {2} from the state of the store after {3}", step).obliged(),
    ]
}
