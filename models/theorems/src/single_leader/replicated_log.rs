//! Proves that a replicated log with fixed members is safe with flexible quorums instead of
//! majorities (Howard, Malkhi & Spiegelman, *Flexible Paxos*, 2016). An *acknowledging quorum*
//! commits an entry, and an *electing quorum* elects a leader. The quorums may have any size, as
//! long as every electing quorum intersects every acknowledging quorum and every other electing
//! quorum.

use holdfast_prove::prelude::*;

use super::log::actions::{Action, arrival, epochs, first_state, reads, replication, votes};
use super::log::{CLOCKS, FORGETTING, Logs, statements};
use super::outline::{HEADINGS, TERMS};
use super::vocabulary::*;

fixed! {
    /// Its acknowledgements commit an entry, the leader's included.
    acknowledging(quorum: Quorum),
    /// Its votes elect a leader, and its confirmations serve a read.
    electing(quorum: Quorum),
}

/// The theorem.
pub const REPLICATED_LOG: Theorem = Theorem {
    name: "replicated-log",
    sentence: "Every acknowledged write is in the log of every later leader, and a confirmed read returns it.",
    system: |safeguards| {
        let s = &Logs::before();
        let start =
            action("start: the first leader leads", |()| Step { when: TRUE, then: first_state() });
        let axioms = [quorums(safeguards), epochs_and_entries()].concat();
        let actions = [
            vec![start],
            epochs(s),
            votes(s, safeguards),
            leading(s, safeguards),
            replication(s, safeguards),
            vec![arrival(s), forgetting(s, safeguards)],
            reads(s, safeguards, |q, _| electing(q)),
        ];
        System::from(Protocol { axioms, actions: actions.concat(), statements: all })
            .leaving_out(&["changes of members", FORGETTING, CLOCKS])
            .with_terms(TERMS)
            .with_headings(HEADINGS)
    },
};

fn quorums(safeguards: &Safeguards) -> Vec<Formula> {
    vec![
        safeguards.demand(
            "acknowledging-quorums-meet-electing-ones",
            forall(|(q, r)| implies(acknowledging(q) & electing(r), meet(q, r))),
        ),
        safeguards.demand(
            "electing-quorums-meet",
            forall(|(q, r)| implies(electing(q) & electing(r), meet(q, r))),
        ),
        forall(|q| implies(acknowledging(q) | electing(q), meet(q, q))),
        exists(acknowledging) & exists(electing),
        total_order(no_later),
    ]
}

fn leading(s: &Logs, safeguards: &Safeguards) -> Vec<Action> {
    vec![
        action("win: {0} wins the election of {1} with the votes of {2}", |(n, t, q, last)| Step {
            when: s.is_voted_for((n, t, q, last)) & electing(q),
            then: s.beginning(t, last).having_won(n, t),
        })
        .obliged(),
        action("append: {0} appends {3} in {1}", |append| Step {
            when: s.may_append(append, safeguards),
            then: s.having_appended(append),
        })
        .obliged(),
        action("commit: {0} commits {2}, acknowledged by {3}", |(n, t, e, q, last)| Step {
            when: s.may_commit((n, t, e, q, last), safeguards) & acknowledging(q),
            then: s.having_committed(n, e),
        })
        .obliged(),
    ]
}

fn forgetting(s: &Logs, safeguards: &Safeguards) -> Action {
    action("forget: {0} loses its disk", |n| Step {
        when: if safeguards.has("disks-remember") { FALSE } else { TRUE },
        then: Logs {
            left: s.left.and(|(m, _)| !m.is(n)),
            spent: s.spent.and(|(m, _)| !m.is(n)),
            has: s.has.and(|(m, e)| !m.is(n) | e.is(root())),
            synced: s.synced.and(|(m, e)| !m.is(n) | e.is(root())),
            ..s.stepped_down(n)
        },
    })
}

fn all(s: &Logs) -> Statements {
    use statements::*;
    let parts =
        [guarantees, about_results, about_elections, about_replication, about_reads, about_quorums];
    parts.into_iter().flat_map(|part| part(s)).collect()
}

fn about_quorums(s: &Logs) -> Statements {
    let some = |kind: fn(Quorum) -> Formula, holds: &dyn Fn(Replica) -> Formula| {
        exists(|q| kind(q) & all_of(q, holds))
    };
    vec![
        (
            "an electing quorum voted for the winner",
            forall(|t| {
                let only = |n| forall(move |m| implies(s.voted(n, t, m), s.won(m, t)));
                implies(s.elected(t), some(electing, &|n| s.spent(n, t) & only(n)))
            }),
        ),
        (
            "an acknowledging quorum acknowledged a committed entry",
            forall(|e| implies(s.committed(e), some(acknowledging, &|n| s.acked(n, e)))),
        ),
        (
            "an electing quorum left the epoch of a dead entry without acknowledging it",
            forall(|e| {
                implies(s.dead(e), some(electing, &|n| s.left(n, epoch(e)) & !s.acked(n, e)))
            }),
        ),
        (
            "no quorum confirms a leader after a later one has committed",
            forall(|(n, t, r, k, e)| {
                let waits = s.leads(n, t) & s.waits(n, r, k) & s.expects(n, r, e);
                let refuses = some(acknowledging, &|m| s.left(m, t) & !s.confirmed(m, t, k));
                implies(waits & before(t, epoch(e)), refuses)
            }),
        ),
    ]
}
