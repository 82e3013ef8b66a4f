//! Proves that synchronous replication is safe although any replica may promote itself, without
//! votes. Two things replace the election: each epoch belongs to one replica, and a commit needs
//! the acknowledgements of all replicas.

use holdfast_prove::prelude::*;

use super::log::actions::{Action, Append, epochs, first_state, replication};
use super::log::{CLOCKS, FORGETTING, Logs, statements};
use super::outline::{HEADINGS, TERMS};
use super::vocabulary::*;

fixed! {
    /// Only this replica may lead the epoch.
    owns(replica: Replica, epoch: Epoch),
    /// It has all replicas.
    complete(quorum: Quorum),
}

/// The theorem.
pub const SYNCHRONOUS: Theorem = Theorem {
    name: "synchronous",
    sentence: "Every replica has synced every acknowledged write, whichever replicas promote themselves, and however often.",
    system: |safeguards| {
        let s = &Logs::before();
        // A leader that resumes has forgotten its commit index, so this theorem keeps none.
        let first = Logs { index: Logs::empty().index, ..first_state() };
        let start =
            action("start: the first leader leads", |()| Step { when: TRUE, then: first.clone() });
        let actions = [vec![start], epochs(s), leading(s, safeguards), replication(s, safeguards)];
        let axioms = [owners_and_quorums(safeguards), epochs_and_entries()].concat();
        System::from(Protocol { axioms, actions: actions.concat(), statements: all })
            .leaving_out(&["reads", "changes of members", FORGETTING, CLOCKS])
            .with_terms(TERMS)
            .with_headings(HEADINGS)
    },
};

fn owners_and_quorums(safeguards: &Safeguards) -> Vec<Formula> {
    vec![
        safeguards.demand(
            "epochs-have-one-owner",
            forall(|(n, m, t)| implies(owns(n, t) & owns(m, t), n.is(m))),
        ),
        owns(first_leader(), first_epoch()),
        safeguards.demand("all-acknowledge", forall(|(n, q)| implies(complete(q), within(n, q)))),
    ]
}

fn leading(s: &Logs, safeguards: &Safeguards) -> Vec<Action> {
    vec![
        action("promote: {0} makes itself the leader of {1}", |(n, t, last)| Step {
            when: owns(n, t) & !s.spent(n, t) & s.ends(n, last),
            then: s.having_voted(n, t, n).beginning(t, last).having_won(n, t).leading(n, t, last),
        }),
        action("resume: {0} leads {1} again after a restart", |(n, t, last)| Step {
            when: owns(n, t) & !s.left(n, t) & s.ends(n, last) & epoch(last).is(t),
            then: s.having_won(n, t).leading(n, t, last),
        }),
        action("append: {0} appends and syncs {3} in {1}", |append: Append| Step {
            when: s.may_append(append, safeguards),
            then: Logs { synced: s.synced.with((append.0, append.3)), ..s.having_appended(append) },
        }),
        action("commit: {0} commits {2}, acknowledged by {3}", |(n, t, e, q, last)| Step {
            when: s.may_commit((n, t, e, q, last), safeguards) & complete(q),
            then: Logs { index: s.index.clone(), ..s.having_committed(n, e) },
        }),
    ]
}

fn all(s: &Logs) -> Statements {
    let own = vec![
        (
            "every replica has synced an acknowledged write",
            forall(|(n, e)| implies(s.acknowledged(e), s.synced(n, e))),
        ),
        (
            "all replicas acknowledged a committed entry",
            forall(|(n, e)| implies(s.committed(e), s.acked(n, e))),
        ),
        (
            "some replica left the epoch of a dead entry without acknowledging it",
            forall(|e| implies(s.dead(e), exists(|n| s.left(n, epoch(e)) & !s.acked(n, e)))),
        ),
        (
            "the winner of an epoch is its owner",
            forall(|(n, t)| {
                implies(s.won(n, t), owns(n, t) & s.spent(n, t))
                    & implies(s.elected(t) & owns(n, t), s.won(n, t))
            }),
        ),
        ("logs are synced", forall(|(n, e)| implies(s.has(n, e), s.synced(n, e)))),
        (
            "a winner keeps its log until it leaves its epoch",
            forall(|(n, t, e)| implies(s.won(n, t) & !s.left(n, t) & s.logged(t, e), s.has(n, e))),
        ),
    ];
    let mut all = [own, statements::guarantees(s), statements::about_replication(s)].concat();
    all.retain(|(name, _)| !name.contains("commit index"));
    all
}
