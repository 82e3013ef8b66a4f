//! Proves that a replica recovers correctly after it has lost synced data. First every coordinator
//! stops counting the replica's earlier acknowledgements, and then the replica copies the data of
//! all other replicas.
//!
//! After the recovery, each acknowledged version is again stored on a whole write quorum, which
//! overlaps every read quorum. The replica answers no queries until then.

use holdfast_prove::prelude::*;

use super::{Replica, Version, WriteQuorum, stores};

state! {
    /// One register, and the last recovery. Answers with an earlier nonce are ignored, so a new
    /// recovery clears them.
    pub struct Recovering {
        /// {replica} holds {version} or a newer one
        holds(replica: Replica, version: Version),
        /// {coordinator} counts, or is about to hear, that {replica} has stored {version}
        counts(coordinator: Replica, replica: Replica, version: Version),
        /// {version} was acknowledged, as stored by {quorum}
        acknowledged(version: Version, quorum: WriteQuorum),
        /// {replica} is recovering
        recovering(replica: Replica),
        /// {coordinator} disregards what the recovering replica has said before
        disregards(coordinator: Replica),
        /// {replica} has answered the recovering replica
        answered(replica: Replica),
        /// the answer of {replica} has {version} or a newer one
        told(replica: Replica, version: Version),
    }
}

/// The theorem.
pub const QUORUM_RECOVERY: Theorem = Theorem {
    name: "quorum-recovery",
    sentence: "With w of two or more, a replica that finishes recovering from data loss again holds every acknowledged write that it had stored.",
    system: |safeguards| {
        let s = &Recovering::before();
        let has_two = forall(|q| exists(|(n, m)| stores(n, q) & stores(m, q) & !n.is(m)));
        let axioms = vec![safeguards.demand("two-replicas-store", has_two)];
        let actions = [writes(s), recovery(s, safeguards)].concat();
        System::from(Protocol { axioms, actions, statements }).leaving_out(&[
            "two replicas that recover at the same time",
            "a disk that loses synced data without the loss being detected",
            "hints, Paxos ballots and membership changes",
        ])
    },
};

type Action = holdfast_prove::protocol::Action<Recovering>;

fn writes(s: &Recovering) -> Vec<Action> {
    vec![
        action("start: nothing is written", |()| Step { when: TRUE, then: Recovering::empty() }),
        // Also what an older copy still has.
        action("store: {0} stores {1}", |(n, v)| Step {
            when: TRUE,
            then: Recovering { holds: s.holds.with((n, v)), ..s.clone() },
        }),
        action("confirm: {0} tells {1} that it has stored {2}", |(n, c, v)| Step {
            when: s.holds(n, v),
            then: Recovering { counts: s.counts.with((c, n, v)), ..s.clone() },
        }),
        action("acknowledge: {0} acknowledges {1}, as stored by {2}", |(c, v, q)| Step {
            when: forall(|n| implies(stores(n, q), s.counts(c, n, v))),
            then: Recovering { acknowledged: s.acknowledged.with((v, q)), ..s.clone() },
        }),
    ]
}

fn recovery(s: &Recovering, safeguards: &Safeguards) -> Vec<Action> {
    let all_others =
        |n, holds: &dyn Fn(Replica) -> Formula| forall(|m: Replica| m.is(n) | holds(m));
    vec![
        action("forget: {0} loses its disk, and doubts", |n| Step {
            when: safeguards.demand("one-doubt-at-a-time", all_others(n, &|m| !s.recovering(m))),
            then: Recovering {
                holds: s.holds.and(|(m, _)| !m.is(n)),
                counts: s.counts.and(|(c, _, _)| !c.is(n)),
                acknowledged: s.acknowledged.clone(),
                recovering: s.recovering.with(n),
                ..Recovering::empty()
            },
        }),
        // From then on it drops what the earlier start has sent.
        action("disregard: {0} no longer counts on {1}", |(c, r)| Step {
            when: s.recovering(r),
            then: Recovering {
                counts: s.counts.and(|(other, n, _)| !other.is(c) | !n.is(r)),
                disregards: s.disregards.with(c),
                ..s.clone()
            },
        }),
        action("answer: {0} answers {1} with what it holds", |(n, r)| Step {
            when: s.recovering(r)
                & !s.answered(n)
                & safeguards.demand("promises-disregarded", all_others(r, &|c| s.disregards(c))),
            then: Recovering {
                answered: s.answered.with(n),
                told: s.told.or(|(m, v)| m.is(n) & s.holds(n, v)),
                ..s.clone()
            },
        }),
        action("rejoin: {0} holds the answers, and ends its doubt", |n| Step {
            when: s.recovering(n)
                & all_others(n, &|m| s.disregards(m))
                & safeguards.demand("lost-registers-recovered", all_others(n, &|m| s.answered(m))),
            then: Recovering {
                holds: s.holds.or(|(other, v)| other.is(n) & exists(|m| s.told(m, v))),
                recovering: s.recovering.and(|m| !m.is(n)),
                ..s.clone()
            },
        }),
    ]
}

fn statements(s: &Recovering) -> Statements {
    vec![
        (
            "each replica in the quorum of an acknowledged write has that write, or is recovering",
            forall(|(v, q, n)| {
                implies(s.acknowledged(v, q) & stores(n, q), s.holds(n, v) | s.recovering(n))
            }),
        ),
        (
            "at most one replica is recovering",
            forall(|(n, m)| implies(s.recovering(n) & s.recovering(m), n.is(m))),
        ),
        (
            "a coordinator counts a replica only if it has the write, or if the coordinator has not yet heard that it is recovering",
            forall(|(c, n, v)| {
                implies(
                    s.counts(c, n, v),
                    s.holds(n, v) | s.recovering(n) & !s.disregards(c) & !c.is(n),
                )
            }),
        ),
        (
            "replicas answer once all coordinators disregard the earlier acknowledgements of the recovering replica",
            forall(|(r, n, c)| implies(s.recovering(r) & s.answered(n), r.is(c) | s.disregards(c))),
        ),
        (
            "the answers of its quorum contain each acknowledged write that a recovering replica lacks",
            forall(|(v, q, r, n)| {
                let lacks = s.acknowledged(v, q) & stores(r, q) & s.recovering(r) & !s.holds(r, v);
                implies(lacks & stores(n, q) & !n.is(r) & s.answered(n), s.told(n, v))
            }),
        ),
    ]
}
