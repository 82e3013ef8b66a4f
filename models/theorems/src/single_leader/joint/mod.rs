//! Proves that changing members by joint consensus is safe for any number of replicas.
//!
//! Until the change has ended, elections and commits need a majority of the old members and a
//! majority of the new members. After that, only the new members count (Ongaro, *Consensus*, 2014,
//! §4.3). Before a leader ends the change, it may replace the set of new members any number of
//! times. The proof covers one change, starting from the old members.

mod statements;

use holdfast_prove::prelude::*;

use super::log::actions::{Action, Append, epochs, first_state, replication, votes};
use super::log::{self, CLOCKS, FORGETTING, Logs};
use super::outline::{HEADINGS, TERMS};
pub use super::vocabulary::Members;
use super::vocabulary::*;

fixed! {
    /// The set has a majority of these members.
    majority(quorum: Quorum, members: Members),
    /// The change has ended in the prefix of this entry: only its members decide.
    is_over(entry: Entry),
    /// The leader of this epoch chose these members.
    chosen(members: Members, epoch: Epoch),
    /// The first members were chosen before the second, or are the same.
    no_newer(one: Members, other: Members),
}

/// The members as of an entry. Until the change is over, the old ones count, too.
fn members_at(entry: Entry) -> Members {
    entry.map("members")
}

/// The members before the change.
fn old() -> Members {
    Members::constant("old members")
}

/// The theorem.
pub const JOINT_CONSENSUS: Theorem = Theorem {
    name: "joint-consensus",
    sentence: "During a membership change, a leader has every acknowledged write, whether the old members, the new members or both have elected it.",
    system: |safeguards| {
        let s = &Logs::before();
        let actions = [
            vec![start()],
            epochs(s),
            votes(s, safeguards),
            decisions(s, safeguards),
            changes(s, safeguards),
            replication(s, safeguards),
        ];
        let statements = |s: &Logs| {
            use log::statements::*;
            let parts = [guarantees, about_elections, about_replication, statements::about_members];
            parts.into_iter().flat_map(|part| part(s)).collect()
        };
        let axioms = [epochs_and_entries(), sets()].concat();
        System::from(Protocol { axioms, actions: actions.concat(), statements })
            .leaving_out(&["reads", "a second membership change", FORGETTING, CLOCKS])
            .with_terms(TERMS)
            .with_headings(HEADINGS)
    },
};

fn sets() -> Vec<Formula> {
    vec![
        forall(|(q, r, m)| implies(majority(q, m) & majority(r, m), meet(q, r))),
        // Along a path, members are replaced by newer ones, until the change is over.
        members_at(root()).is(old()) & !is_over(root()),
        total_order(no_newer),
        forall(|(e, f)| implies(precedes(e, f), no_newer(members_at(e), members_at(f)))),
        forall(|(e, f)| implies(precedes(e, f) & is_over(e), is_over(f))),
        // No leader chose the old ones.
        forall(|t| !chosen(old(), t)),
        forall(|(m, t, u)| implies(chosen(m, t) & chosen(m, u), t.is(u))),
        forall(|(e, t)| implies(chosen(members_at(e), t), until(t, epoch(e)))),
    ]
}

fn start() -> Action {
    let first = first_state();
    action("start: the first leader leads, with the old members", |()| Step {
        when: TRUE,
        then: Logs {
            known: first.known.with(old()),
            elected_by: first.elected_by.with((first_epoch(), old())),
            committed_by: first.committed_by.with((root(), old())),
            ..first.clone()
        },
    })
}

/// Elections and commits: by the members as of the last entry and, until the change is over, by the
/// old ones.
fn decisions(s: &Logs, safeguards: &Safeguards) -> Vec<Action> {
    let decides = |q, last| {
        safeguards.demand("incoming-members-count", majority(q, members_at(last)))
            & (is_over(last) | safeguards.demand("outgoing-members-count", majority(q, old())))
    };
    let count = |m: Members, last| m.is(members_at(last)) | (m.is(old()) & !is_over(last));
    vec![
        action("win: {0} wins the election of {1} with the votes of {2}", |(n, t, q, last)| {
            // Its voters have left older epochs. What they have not acknowledged there, they never
            // will.
            let dies = |e| before(epoch(e), t) & !precedes(e, last) & !s.dead(e);
            Step {
                when: s.is_voted_for((n, t, q, last)) & decides(q, last),
                then: Logs {
                    elected_by: s.elected_by.or(|(u, m)| u.is(t) & count(m, last)),
                    missed_by: s.missed_by.or(|(e, m)| dies(e) & count(m, last)),
                    ..s.beginning(t, last).having_won(n, t)
                },
            }
        })
        .obliged(),
        action("commit: {0} commits {2}, acknowledged by {3}", |(n, t, e, q, last)| Step {
            when: s.may_commit((n, t, e, q, last), safeguards) & s.tip(n, last) & decides(q, last),
            then: Logs {
                committed_by: s.committed_by.or(|(f, m)| f.is(e) & count(m, last)),
                ..s.having_committed(n, e)
            },
        })
        .obliged(),
    ]
}

fn changes(s: &Logs, safeguards: &Safeguards) -> Vec<Action> {
    let appends =
        |(n, t, last, new): Append| s.may_append((n, t, last, new), safeguards) & s.tip(n, last);
    let keeps_members = |last, new| members_at(new).is(members_at(last));
    vec![
        action("append: {0} appends {3} in {1}", |(n, t, last, new)| Step {
            when: appends((n, t, last, new))
                & keeps_members(last, new)
                & (is_over(last) | !is_over(new)),
            then: s.having_appended((n, t, last, new)),
        })
        .obliged(),
        action(
            "change: {0} appends {3} in {1}, an entry that names new members",
            |(n, t, last, new)| Step {
                when: appends((n, t, last, new))
                    & !is_over(new)
                    & chosen(members_at(new), t)
                    & !keeps_members(last, new)
                    & safeguards.demand(
                        "inherited-changes-end-first",
                        members_at(last).is(old()) | chosen(members_at(last), t),
                    ),
                then: Logs {
                    known: s.known.or(|m| m.is(members_at(new))),
                    ..s.having_appended((n, t, last, new))
                },
            },
        ),
        action(
            "end: {0} ends the membership change by appending {3}, because {4} is committed",
            |(n, t, last, new, c)| {
                let is_own = safeguards.demand("own-commit-before-the-end", s.index(n, c));
                let is_committed =
                    is_own & s.decided(c) & precedes(c, last) & keeps_members(last, c);
                Step {
                    when: appends((n, t, last, new))
                        & keeps_members(last, new)
                        & !is_over(last)
                        & is_over(new)
                        & !members_at(last).is(old())
                        & safeguards.demand("joint-until-committed", is_committed),
                    then: Logs { sealed: s.sealed.with(c), ..s.having_appended((n, t, last, new)) },
                }
            },
        ),
    ]
}
