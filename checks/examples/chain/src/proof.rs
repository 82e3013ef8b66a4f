//! Proves that all replicas store every acknowledged write, in chains of any length. Run it with
//! `cargo run -- prove`.

use holdfast::prelude::{Outcome, ReplicaId};
use holdfast::prove::prelude::*;
use holdfast::trial::Shown;

use crate::protocol::Chain;

sorts!(Replica, Entry);
fixed! {
    /// The first replica is nearer to the head.
    before(one: Replica, other: Replica),
}

state! {
    /// What the proof speaks of.
    pub struct Links {
        /// {entry} was passed on to {replica}
        passed(replica: Replica, entry: Entry),
        /// {replica} has stored {entry}
        stored(replica: Replica, entry: Entry),
        /// {entry} was acknowledged
        acknowledged(entry: Entry),
    }
}

/// The theorem.
pub const CHAIN: Theorem = Theorem {
    name: "chain",
    sentence: "Every acknowledged write is stored by all replicas of a chain, however long it is.",
    system: |safeguards| {
        let s = &Links::before();
        let is_head = |n| forall(|other| !before(other, n));
        let is_tail = |n| forall(|other| !before(n, other));
        let is_next = |n, m| before(n, m) & forall(|other| !(before(n, other) & before(other, m)));
        let actions = vec![
            action("start: nothing is written", |()| Step { when: TRUE, then: Links::empty() }),
            action("take: {0} takes {1}", |(n, e)| Step {
                when: is_head(n),
                then: Links { stored: s.stored.with((n, e)), ..s.clone() },
            }),
            action("pass: {0} passes {2} on to {1}", |(n, m, e)| Step {
                when: s.stored(n, e) & is_next(n, m),
                then: Links { passed: s.passed.with((m, e)), ..s.clone() },
            }).obliged(),
            action("store: {0} stores {1}", |(n, e)| Step {
                when: s.passed(n, e),
                then: Links { stored: s.stored.with((n, e)), ..s.clone() },
            }),
            action("acknowledge: {0} acknowledges {1}", |(n, e)| Step {
                when: safeguards.demand("tail-acknowledges", is_tail(n)) & s.stored(n, e),
                then: Links { acknowledged: s.acknowledged.with(e), ..s.clone() },
            }).obliged(),
        ];
        let order = forall(|(n, m, k)| implies(before(n, m) & before(m, k), before(n, k)))
            & forall(|n| !before(n, n))
            & forall(|(n, m)| before(n, m) | before(m, n) | n.is(m));
        Protocol { axioms: vec![order], actions, statements }.into()
    },
};

fn statements(s: &Links) -> Statements {
    vec![
        (
            "all replicas have what is acknowledged",
            forall(|(n, e)| implies(s.acknowledged(e), s.stored(n, e))),
        ),
        (
            "replicas nearer to the head have what is passed on",
            forall(|(n, m, e)| {
                implies((s.stored(m, e) | s.passed(m, e)) & before(n, m), s.stored(n, e))
            }),
        ),
    ]
}

/// What the states of a chain say about that, for one client that writes one key:
/// `cargo run -- prove chain --try`.
pub const SHOWN: Shown<Chain> = Shown {
    theorem: &CHAIN,
    scenarios: &["reads-at-the-tail", "lost-answers"],
    facts: |view, facts| {
        let replicas: Vec<_> = view.ids().collect();
        let pairs = replicas.iter().flat_map(|one| replicas.iter().map(move |other| (one, other)));
        let nearer = pairs.filter(|(one, other)| one < other);
        let stored = |id: ReplicaId| view.replica(id).into_iter().flat_map(|of| of.store.values());
        let done = |outcome: Option<&Outcome>| outcome == Some(&Outcome::Done);
        let acknowledged = view.history().operations().filter(|(_, of)| done(of.outcome()));
        facts.things::<Replica>(&replicas);
        facts.relation("before", nearer.map(|(one, other)| [one.to_string(), other.to_string()]));
        facts.relation(
            "stored",
            replicas.iter().flat_map(|id| {
                stored(*id).map(|entry| [id.to_string(), format!("write {}", entry.request.0)])
            }),
        );
        facts.relation(
            "acknowledged",
            acknowledged.map(|(of, _)| [format!("write {}", of.request().0)]),
        );
    },
};
