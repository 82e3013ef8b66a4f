//! The theorem about recovery after a loss of data: the recovering replica merges the states of all
//! other replicas, and sends them the result. The home-region protocol recovers in the same way, so
//! the theorem covers both protocols and identifies an update by an abstract *name*. A name is an
//! update id (dot) in this protocol, and the number of a log entry in the home-region protocol.
//!
//! The theorem assumes that only one replica is recovering at a time. Otherwise the recovery could
//! miss an update: a replica that has not answered yet could send the update to one that has
//! already answered, and then lose its own copy (Michael and others, *Recovering Shared Objects
//! Without Stable Storage*, 2017).

use holdfast_prove::prelude::*;

sorts! {
    /// A replica.
    Replica,
    /// The name of an update.
    Update,
}

fn maker(update: Update) -> Replica {
    update.map("maker")
}

state! {
    /// Updates, and the last recovery. Answers with an earlier nonce are ignored, so a new recovery
    /// clears them.
    pub struct Merging {
        /// {replica} has {update}
        has(replica: Replica, update: Update),
        /// {update} is on its way from {sender} to {receiver}
        sent(sender: Replica, receiver: Replica, update: Update),
        /// {replica} is recovering
        recovering(replica: Replica),
        /// {replica} has answered the recovering replica
        answered(replica: Replica),
        /// the answer of {replica} has {update}
        told(replica: Replica, update: Update),
        /// the answer of {replica} is merged
        merged(replica: Replica),
        /// {replica} has taken the shared state
        took(replica: Replica),
        /// another replica had {update} when a disk last lost data
        survived(update: Update),
        /// the id of {update} was assigned while a replica had another update with that id
        reused(update: Update),
    }
}

/// The theorem.
pub const MERGING_RECOVERY: Theorem = Theorem {
    name: "merging-recovery",
    sentence: "When a replica finishes its recovery, all replicas have every update that any other replica had kept, and the id of a \
     kept update is never reused.",
    system: |safeguards| {
        let s = &Merging::before();
        let actions = [replication(s, safeguards), recovery(s, safeguards)].concat();
        System::from(Protocol { axioms: vec![], actions, statements }).leaving_out(&[
            "two replicas that recover at the same time",
            "a disk that loses synced data undetected",
            "a backup from before an earlier recovery, whose updates the code discards",
        ])
    },
};

type Action = holdfast_prove::protocol::Action<Merging>;

fn replication(s: &Merging, safeguards: &Safeguards) -> Vec<Action> {
    vec![
        action("start: there is no update", |()| Step { when: TRUE, then: Merging::empty() }),
        action("update: {0} makes {1}", |(n, u)| Step {
            when: maker(u).is(n)
                & !s.has(n, u)
                & safeguards.demand("lost-updates-recovered", !s.recovering(n)),
            then: Merging {
                has: s.has.with((n, u)),
                reused: s.reused.or(|v| v.is(u) & exists(|m| s.has(m, u))),
                ..s.clone()
            },
        }),
        action("send: {0} sends {2} to {1}", |(n, m, u)| Step {
            when: s.has(n, u) & !n.is(m),
            then: Merging { sent: s.sent.with((n, m, u)), ..s.clone() },
        }),
        action("receive: {0} applies {2} from {1}", |(n, m, u)| Step {
            when: s.sent(m, n, u),
            then: Merging { has: s.has.with((n, u)), ..s.clone() },
        }),
    ]
}

fn recovery(s: &Merging, safeguards: &Safeguards) -> Vec<Action> {
    let none = Merging::empty();
    let all_others =
        |n, holds: &dyn Fn(Replica) -> Formula| forall(|m: Replica| m.is(n) | holds(m));
    vec![
        // An older copy is a blank disk that receives again what it had.
        action("forget: {0} loses its disk, and starts to recover", |n| Step {
            when: safeguards.demand("one-doubt-at-a-time", all_others(n, &|m| !s.recovering(m))),
            then: Merging {
                has: s.has.and(|(m, _)| !m.is(n)),
                sent: s.sent.clone(),
                reused: s.reused.clone(),
                recovering: s.recovering.with(n),
                survived: none.survived.or(|u| exists(|m: Replica| !m.is(n) & s.has(m, u))),
                ..none.clone()
            },
        }),
        action("recall: the disk of {0} still has {1}", |(n, u)| Step {
            when: s.recovering(n) & (maker(u).is(n) | s.has(maker(u), u)),
            then: Merging { has: s.has.with((n, u)), ..s.clone() },
        }),
        // From then on it drops what the earlier start has sent.
        action("answer: {0} answers {1} with its state", |(n, r)| Step {
            when: s.recovering(r) & !r.is(n) & !s.answered(n),
            then: Merging {
                sent: s.sent.and(|(from, to, _)| !from.is(r) | !to.is(n)),
                answered: s.answered.with(n),
                told: s.told.or(|(m, u)| m.is(n) & s.has(n, u)),
                ..s.clone()
            },
        }),
        action("merge: {0} merges the state that {1} answered with", |(n, m)| Step {
            when: s.recovering(n) & s.answered(m),
            then: Merging {
                has: s.has.or(|(other, u)| other.is(n) & s.told(m, u)),
                merged: s.merged.with(m),
                ..s.clone()
            },
        }),
        // The shared state may have more, as other messages may.
        action("take: {0} merges the state that {1} shares", |(n, r)| Step {
            when: s.recovering(r) & all_others(r, &|m| s.merged(m)),
            then: Merging {
                has: s.has.or(|(other, u)| other.is(n) & exists(|m| s.told(m, u))),
                took: s.took.with(n),
                ..s.clone()
            },
        }),
        action("rejoin: {0} finishes its recovery", |n| Step {
            when: s.recovering(n) & all_others(n, &|m| s.merged(m) & s.took(m)),
            then: Merging { recovering: s.recovering.and(|m| !m.is(n)), ..s.clone() },
        }),
    ]
}

fn statements(s: &Merging) -> Statements {
    // Its own state or an answer will bring the update to the recovering replica.
    let is_due =
        |r, u| exists(|m: Replica| !m.is(r) & (s.told(m, u) | s.has(m, u) & !s.answered(m)));
    vec![
        (
            "once no replica is recovering, every replica has every update that survived the last loss of a disk",
            forall(|(n, u)| implies(s.survived(u), s.has(n, u) | exists(|r| s.recovering(r)))),
        ),
        ("the id of a kept update is never reused", forall(|u| !s.reused(u))),
        (
            "a replica that is not recovering has each of its own updates that exists anywhere",
            forall(|(n, m, u)| {
                let is_there = s.has(n, u) | s.sent(n, m, u) | s.told(n, u);
                implies(is_there, s.has(maker(u), u) | s.recovering(maker(u)))
            }),
        ),
        (
            "at most one replica is recovering",
            forall(|(n, m)| implies(s.recovering(n) & s.recovering(m), n.is(m))),
        ),
        (
            "every update that survived the loss of a disk is or will be in an answer to the recovering replica",
            forall(|(r, u)| implies(s.recovering(r) & s.survived(u), is_due(r, u))),
        ),
        (
            "if any replica has an update that the recovering replica made, the recovering replica has it or will get it in an answer",
            forall(|u| {
                let (r, is_held) = (maker(u), exists(|n| s.has(n, u)));
                implies(s.recovering(r) & is_held, s.has(r, u) | is_due(r, u))
            }),
        ),
        (
            "a sender has every update that it sent, unless it is recovering and the receiver has not answered it yet",
            forall(|(n, m, u)| {
                implies(
                    s.sent(n, m, u),
                    !n.is(m) & (s.has(n, u) | s.recovering(n) & !s.answered(m)),
                )
            }),
        ),
        (
            "an answer contains only updates that its sender has, and replicas that merged the answer or the shared state have them too",
            forall(|(r, n, m, u)| {
                let is_merged = implies(s.merged(m), s.has(r, u));
                let is_shared = implies(s.took(n), s.has(n, u));
                implies(
                    s.recovering(r) & s.told(m, u),
                    s.answered(m) & s.has(m, u) & is_merged & is_shared,
                )
            }),
        ),
        (
            "the recovering replica shares its state only after it has merged all answers",
            forall(|(r, n, m)| {
                implies(s.merged(m), s.answered(m))
                    & implies(
                        s.recovering(r),
                        !s.answered(r) & implies(s.took(n), m.is(r) | s.merged(m)),
                    )
            }),
        ),
    ]
}
