//! Replicas that have received the same updates hold the same, for any number of replicas and updates and in any order: a
//! proof for this protocol.
//!
//! Shapiro and others (*Conflict-free replicated data types*, 2011). Counters are sets of additions, of which each author's
//! latest counts, so they are registers with one writer each.

use holdfast_prove::prelude::*;

sorts! {
    /// A replica.
    Replica,
    /// An update: a write of a register, or an addition or removal of an element of a set.
    Update,
}

fixed! {
    /// The second write wins over the first, or is the same.
    loses(one: Update, other: Update),
    /// The first update had seen the second, and removes it.
    removes(one: Update, other: Update),
}

state! {
    /// What the proof speaks of.
    pub struct Copies {
        /// {replica} has received {update}
        received(replica: Replica, update: Update),
        /// the register at {replica} shows {update}
        shows(replica: Replica, update: Update),
        /// the set at {replica} contains the element of {update}
        contains(replica: Replica, update: Update),
        /// {replica} remembers that {update} is removed
        removed(replica: Replica, update: Update),
    }
}

/// The theorem.
pub const CONVERGENCE: Theorem = Theorem {
    name: "convergence",
    sentence: "Replicas that have received the same updates hold the same, whatever the order in which they arrived.",
    system: |safeguards| {
        // Without it, the latest arrival wins.
        let order = safeguards.demand("conflicts-have-one-winner", total_order(loses));
        Protocol { axioms: vec![order], actions: actions(safeguards), statements }.into()
    },
};

fn actions(safeguards: &Safeguards) -> Vec<holdfast_prove::protocol::Action<Copies>> {
    let s = &Copies::before();
    vec![
        action("start: nothing was received", |()| Step { when: TRUE, then: Copies::empty() }),
        action("receive: {0} receives {1}", |(n, u)| {
            let wins = forall(|old| implies(s.shows(n, old), loses(old, u)));
            let is_removed = safeguards.demand("removals-remembered", !s.removed(n, u));
            Step {
                when: TRUE,
                then: Copies {
                    received: s.received.with((n, u)),
                    shows: s
                        .shows
                        .and(|(m, old)| !m.is(n) | !loses(old, u) | old.is(u))
                        .or(|(m, new)| m.is(n) & new.is(u) & wins.clone()),
                    contains: s
                        .contains
                        .or(|(m, new)| m.is(n) & new.is(u) & is_removed.clone())
                        .and(|(m, old)| !m.is(n) | !removes(u, old)),
                    removed: s.removed.or(|(m, old)| m.is(n) & removes(u, old)),
                },
            }
        }),
    ]
}

fn statements(s: &Copies) -> Statements {
    let same = |n, m| {
        forall(|u| {
            implies(s.received(n, u), s.received(m, u))
                & implies(s.received(m, u), s.received(n, u))
        })
    };
    vec![
        (
            "replicas with the same writes show the same value",
            forall(|(n, m, u, v)| implies(same(n, m) & s.shows(n, u) & s.shows(m, v), u.is(v))),
        ),
        (
            "replicas with the same updates have the same elements",
            forall(|(n, m, u)| implies(same(n, m) & s.contains(n, u), s.contains(m, u))),
        ),
        (
            "a register shows the winner of what it received",
            forall(|(n, u, v)| {
                implies(s.shows(n, u), s.received(n, u) & implies(s.received(n, v), loses(v, u)))
            }),
        ),
        (
            "a register that was written shows a write",
            forall(|n| {
                let is_written = exists(|u| s.received(n, u));
                implies(is_written, exists(|u| s.shows(n, u)))
            }),
        ),
        (
            "a set contains what it received and no update removed",
            forall(|(n, u)| {
                let is_there = s.received(n, u) & !s.removed(n, u);
                implies(s.contains(n, u), is_there.clone()) & implies(is_there, s.contains(n, u))
            }),
        ),
        (
            "removals that were received are remembered",
            forall(|(n, u, v)| implies(s.received(n, u) & removes(u, v), s.removed(n, v))),
        ),
        (
            "what is removed was removed by an update that was received",
            forall(|(n, v)| implies(s.removed(n, v), exists(|u| s.received(n, u) & removes(u, v)))),
        ),
    ]
}
