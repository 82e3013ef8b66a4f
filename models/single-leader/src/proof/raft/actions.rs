//! The steps of Raft as nodes run it. The first argument of each is the replica that takes it.

use holdfast_prove::prelude::*;

use super::{
    Entry, Epoch, Quorum, Raft, Read, Replica, Round, before, blank, changes, contested, epoch,
    examined, first_epoch, first_leader, majority, no_later, no_longer, precedes, request, root,
    within,
};

type Action = holdfast_prove::protocol::Action<Raft>;

pub(super) fn all(safeguards: &Safeguards) -> Vec<Action> {
    let parts = [votes, victories, leading, following, reads];
    parts.into_iter().flat_map(|part| part(&Raft::before(), safeguards)).collect()
}

fn votes(s: &Raft, safeguards: &Safeguards) -> Vec<Action> {
    let is_behind = |own, last| {
        before(epoch(own), epoch(last)) | (epoch(own).is(epoch(last)) & no_longer(own, last))
    };
    vec![
        action("start: the first leader leads", |()| Step { when: TRUE, then: first_state() }),
        action("join: {0} hears of {1}", |(n, t)| Step {
            when: !s.left(n, t),
            then: s.joined(n, t),
        }),
        action("step down: {0} crashes, or gives up", |n| Step {
            when: TRUE,
            then: s.stepped_down(n),
        }),
        action("stand: {0} stands for election in {1}", |(n, t, last)| Step {
            when: !s.spent(n, t) & s.ends(n, last) & before(epoch(last), t),
            then: Raft {
                asked: s.asked.with((n, t, last)),
                stands: s.stepped_down(n).stands.with((n, t)),
                ..s.having_voted(n, t, n)
            },
        }),
        action("vote: {0} votes for {1} in {2}", |(n, c, t, last, own)| Step {
            when: s.asked(c, t, last)
                & !s.left(n, t)
                & !n.is(c)
                & safeguards.demand("one-vote-an-epoch", !s.spent(n, t))
                & s.ends(n, own)
                & safeguards.demand("behind-logs-refused", is_behind(own, last)),
            then: s.having_voted(n, t, c),
        }),
        action("recognise: {0} recognises {1} as the leader of {2}", |(n, c, t)| Step {
            when: s.won(c, t) & !s.left(n, t) & !n.is(c),
            then: s.having_voted(n, t, c),
        }),
    ]
}

/// The first leader leads the first epoch as if it had been elected.
fn first_state() -> Raft {
    let (none, leader, first) = (Raft::empty(), first_leader(), first_epoch());
    Raft {
        spent: none.spent.or(|(_, t)| t.is(first)),
        leads: none.leads.with((leader, first)),
        has: none.has.or(|(_, e)| e.is(root())),
        synced: none.synced.or(|(_, e)| e.is(root())),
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

/// A victory is three actions, so that each proof has one hard step: completeness, then uniqueness.
fn victories(s: &Raft, _: &Safeguards) -> Vec<Action> {
    type Election = (Replica, Epoch, Quorum, Entry);
    let is_elected = |(n, t, q, last): Election| {
        s.stands(n, t)
            & s.asked(n, t, last)
            & majority(q, last)
            & forall(|m| implies(within(m, q), s.voted(m, t, n)))
    };
    let count = action("count: {0} counts the votes of {2} in {1}", |(n, t, q, last)| Step {
        when: is_elected((n, t, q, last)),
        then: Raft {
            began: s.began.with((t, last)),
            dead: s.dead.or(|e| before(epoch(e), t) & !precedes(e, last)),
            ..s.clone()
        },
    });
    // The first committed entry that a candidate lacks was committed by members near its own.
    let count = count.assuming(|(_, t, _, last): Election| {
        has_first(|e| s.committed(e) & before(epoch(e), t) & !precedes(e, last))
    });
    let win = action("win: {0} wins the election of {1} with {2}", |(n, t, q, last)| Step {
        when: is_elected((n, t, q, last)) & s.began(t, last),
        then: Raft { won: s.won.with((n, t)), elected: s.elected.with(t), ..s.clone() },
    });
    let win = win.assuming(|(_, t, _, _): Election| contested(t));
    let lead = action("lead: {0} becomes the leader of {1}", |(n, t, last)| Step {
        when: s.stands(n, t) & s.won(n, t) & s.asked(n, t, last),
        then: Raft {
            leads: s.leads.with((n, t)),
            stands: s.stepped_down(n).stands,
            logged: s.logged.or(|(u, e)| u.is(t) & precedes(e, last)),
            ..s.clone()
        },
    });
    vec![count, win, lead]
}

/// Induction on the length of logs: a set of entries is empty, or has one that no other precedes.
fn has_first(set: impl Fn(Entry) -> Formula) -> Formula {
    let is_first = |e| forall(|f| implies(set(f) & precedes(f, e), f.is(e)));
    implies(exists(&set), exists(|e| set(e) & examined(e) & is_first(e)))
}

fn leading(s: &Raft, safeguards: &Safeguards) -> Vec<Action> {
    let appends = |n, t, last: Entry, new: Entry| {
        let is_other = |e| blank(e) | !request(e).is(request(new));
        let is_new = forall(|e| implies(s.has(n, e), is_other(e)));
        s.leads(n, t)
            & s.ends(n, last)
            & !last.is(new)
            & precedes(last, new)
            & epoch(new).is(t)
            & forall(|e| implies(precedes(e, new), e.is(new) | precedes(e, last)))
            & (blank(new) | safeguards.demand("duplicates-recognised", is_new))
    };
    let appended = |n, t, new| Raft {
        has: s.has.with((n, new)),
        logged: s.logged.with((t, new)),
        created: s.created.with(new),
        ..s.clone()
    };
    vec![
        action("append: {0} appends {3} in {1}", |(n, t, last, new)| Step {
            when: appends(n, t, last, new) & !changes(new),
            then: appended(n, t, new),
        }),
        action("change: {0} changes a member by {3} in {1}", |(n, t, last, new, index)| Step {
            when: appends(n, t, last, new)
                & changes(new)
                & s.index(n, index)
                & safeguards.demand(
                    "one-change-at-a-time",
                    forall(|e| implies(s.has(n, e) & changes(e), precedes(e, index))),
                ),
            then: Raft { backs: s.backs.with((index, new)), ..appended(n, t, new) },
        }),
        action("commit: {0} commits {2} with {3}", |(n, t, e, q, last)| Step {
            when: s.leads(n, t)
                & s.has(n, e)
                & epoch(e).is(t)
                & forall(|old| implies(s.index(n, old), !precedes(e, old)))
                & s.ends(n, last)
                & majority(q, last)
                & forall(|m| implies(within(m, q), s.acked(m, e))),
            then: Raft {
                index: s.index.and(|(m, _)| !m.is(n)).with((n, e)),
                committed: s.committed.with(e),
                decided: s.decided.or(|f| precedes(f, e)),
                ..s.clone()
            },
        })
        .assuming(|(_, _, e, _, _): (Replica, Epoch, Entry, Quorum, Entry)| examined(e)),
        action("answer: {0} tells a client the result of {1}", |(_, e): (Replica, Entry)| Step {
            when: s.decided(e),
            then: Raft { acknowledged: s.acknowledged.with(e), ..s.clone() },
        }),
    ]
}

/// Followers and disks. A leader's own disk acknowledges as a follower does.
fn following(s: &Raft, safeguards: &Safeguards) -> Vec<Action> {
    vec![
        action("receive: {0} takes the log of {1} up to {2}, and syncs it", |(n, t, e)| Step {
            when: s.logged(t, e)
                & safeguards.demand("stale-epochs-rejected", !s.left(n, t))
                & !s.leads(n, t)
                & !s.has(n, e),
            then: Raft {
                has: s.has.and(|(m, _)| !m.is(n)).or(|(m, f)| m.is(n) & precedes(f, e)),
                synced: s.synced.and(|(m, _)| !m.is(n)).or(|(m, f)| m.is(n) & precedes(f, e)),
                ..s.joined(n, t)
            },
        }),
        action("sync: {0} syncs its log up to {1}", |(n, e)| Step {
            when: s.has(n, e),
            then: Raft { synced: s.synced.or(|(m, f)| m.is(n) & precedes(f, e)), ..s.clone() },
        }),
        action("lose: {0} crashes, and loses what it has not synced", |n: Replica| Step {
            when: TRUE,
            then: Raft { has: s.has.and(|(m, e)| !m.is(n) | s.synced(m, e)), ..s.stepped_down(n) },
        }),
        // An entry that is compacted is known by a later one, `own`.
        action("acknowledge: {0} acknowledges the log of {1} up to {2}", |(n, t, e, own)| Step {
            when: s.logged(t, e)
                & !s.left(n, t)
                & s.has(n, own)
                & safeguards.demand("own-disk-awaited", s.synced(n, own))
                & no_longer(e, own)
                & (epoch(own).is(epoch(e)) | epoch(own).is(t)),
            then: Raft {
                acked: s.acked.or(|(m, f)| m.is(n) & precedes(f, e) & epoch(f).is(t)),
                ..s.clone()
            },
        }),
    ]
}

fn reads(s: &Raft, _: &Safeguards) -> Vec<Action> {
    let arrive = action("arrive: {2} arrives at {0}, and waits for {3}", |(n, t, r, k)| Step {
        when: s.leads(n, t) & forall(|j| !s.waits(n, r, j)) & !s.begun(n, k),
        then: Raft {
            waits: s.waits.with((n, r, k)),
            expects: s.expects.or(|(m, other, e)| m.is(n) & other.is(r) & s.committed(e)),
            ..s.clone()
        },
    });
    type Return = (Replica, Epoch, Read, Entry, Quorum, Entry);
    vec![
        // The first commit of a later epoch was by members near those of this leader.
        arrive.assuming(|(_, t, _, _): (Replica, Epoch, Read, Round)| {
            has_first(|e| s.committed(e) & before(t, epoch(e)))
        }),
        action("ask: {0} asks in {2} whether it still leads {1}", |(n, t, k)| Step {
            when: s.leads(n, t),
            then: Raft {
                begun: s.begun.or(|(m, j)| m.is(n) & no_later(j, k)),
                asks: s.asks.or(|(u, j)| u.is(t) & no_later(j, k)),
                ..s.clone()
            },
        }),
        action("confirm: {0} confirms the leader of {1} in {2}", |(n, t, k)| Step {
            when: s.asks(t, k) & !s.left(n, t),
            then: Raft {
                confirmed: s.confirmed.or(|(m, u, j)| m.is(n) & u.is(t) & no_later(j, k)),
                ..s.clone()
            },
        }),
        action(
            "return: {0} answers {2} with the store after {3}",
            |(n, t, r, e, q, last): Return| {
                let confirms =
                    |m: Replica, k| implies(within(m, q), m.is(n) | s.confirmed(m, t, k));
                let misses = exists(|f| s.expects(n, r, f) & !precedes(f, e));
                Step {
                    when: s.leads(n, t)
                        & s.index(n, e)
                        & s.ends(n, last)
                        & majority(q, last)
                        & exists(|k| s.waits(n, r, k))
                        & forall(|(m, k)| implies(s.waits(n, r, k), confirms(m, k))),
                    then: Raft {
                        waits: s.waits.and(|(m, other, _)| !m.is(n) | !other.is(r)),
                        expects: s.expects.and(|(m, other, _)| !m.is(n) | !other.is(r)),
                        returned: s.returned.with((r, e)),
                        stale: s.stale.or(|other| other.is(r) & misses.clone()),
                        ..s.clone()
                    },
                }
            },
        ),
    ]
}
