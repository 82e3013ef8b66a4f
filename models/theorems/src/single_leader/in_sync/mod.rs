//! Proves that replication with an in-sync set is safe for any number of replicas. Here a
//! controller appoints the leader, as in Kafka. The theorem calls the controller the *registry*.
//!
//! This is Kafka's replication. A leader waits for every replica in the in-sync set, however small
//! that set is. The controller (registry) appoints a replica from the set as the leader, and
//! accepts changes to the set only from the leader that it appointed last. The theorem counts
//! eligible leader replicas (KIP-966) as in sync. That is safe because no entry is committed while
//! there are any eligible replicas.
//!
//! The controller (registry) is modelled as a separate participant. Each version of its metadata
//! lists the replicas that may become leader.

mod statements;

use holdfast_prove::prelude::*;

use super::log::actions::{Action, epochs, first_state, replication};
use super::log::{self, CLOCKS, FORGETTING, Logs};
use super::outline::{HEADINGS, TERMS};
use super::vocabulary::*;

fixed! {
    /// The first version is the second, or an earlier one.
    no_newer(one: Version, other: Version),
}

fn registry() -> Replica {
    Replica::constant("registry")
}

fn first_version() -> Version {
    Version::constant("first version")
}

/// The replicas that are in sync at first.
fn members() -> Quorum {
    Quorum::constant("members")
}

/// The theorem.
pub const IN_SYNC_SET: Theorem = Theorem {
    name: "in-sync-set",
    sentence: "An entry that every in-sync replica has acknowledged is in the log of every leader that a registry appoints later.",
    system: |safeguards| {
        let s = &Logs::before();
        let actions = [
            vec![start()],
            epochs(s),
            registering(s, safeguards),
            leading(s, safeguards),
            proposing(s, safeguards),
            replication(s, safeguards),
        ];
        let statements = |s: &Logs| {
            use log::statements::*;
            [guarantees(s), about_replication(s), statements::about_the_registry(s)].concat()
        };
        let versions = vec![total_order(no_newer), !first_leader().is(registry())];
        let axioms = [epochs_and_entries(), versions].concat();
        System::from(Protocol { axioms, actions: actions.concat(), statements })
            .leaving_out(&["reads", FORGETTING, CLOCKS])
            .with_terms(TERMS)
            .with_headings(HEADINGS)
    },
};

fn start() -> Action {
    let (first, leader, epoch) = (first_state(), first_leader(), first_epoch());
    let first = published(&first, registry(), first_version(), epoch, members());
    action("start: the members are in sync with the first leader", |()| Step {
        when: TRUE,
        then: Logs {
            knows: first.knows.with((leader, first_version())),
            awaits: first.awaits.or(|(n, m)| n.is(leader) & within(m, members())),
            led: first.led.with(epoch),
            ..first.clone()
        },
    })
}

/// The registry `g` holds the version `new` of the epoch `t`, which lists `q`. Proposals against
/// older versions are void.
fn published(s: &Logs, g: Replica, new: Version, t: Epoch, q: Quorum) -> Logs {
    Logs {
        holds: s.holds.and(|(other, _)| !other.is(g)).with((g, new)),
        registered: s.registered.with((new, t)),
        listed: s.listed.or(|(v, m)| v.is(new) & within(m, q)),
        admitted: s.admitted.or(|(v, m)| v.is(new) & within(m, q)),
        unlisted: s.unlisted.or(|(v, m)| v.is(new) & !within(m, q)),
        in_sync: s.in_sync.and(|(u, _)| !u.is(t)).or(|(u, m)| u.is(t) & within(m, q)),
        ..s.clone()
    }
}

fn registering(s: &Logs, safeguards: &Safeguards) -> Vec<Action> {
    let replaces = |g: Replica, old, t, new| {
        g.is(registry()) & s.holds(g, old) & s.registered(old, t) & !no_newer(new, old)
    };
    let is_admitted = |old, m| {
        if safeguards.has("proposals-fenced") {
            s.admitted(old, m)
        } else {
            exists(|v| s.admitted(v, m))
        }
    };
    vec![
        // Any replica may leave the list: the leader awaits it until it hears of that.
        action(
            "register: {0}, the registry, replaces {1} by {3}, which lists {4}",
            |(g, old, t, new, q)| Step {
                when: replaces(g, old, t, new) & all_of(q, |m| is_admitted(old, m)),
                then: published(s, g, new, t, q),
            },
        ),
        // The leader has restarted, and may have lost entries. The next epoch is given away, to no
        // replica.
        action(
            "depose: {0}, the registry, begins {4} without a leader, and lists {3}",
            |(g, old, new, q, u)| Step {
                when: exists(|t| replaces(g, old, t, new) & before(t, u))
                    & all_of(q, |m| s.listed(old, m)),
                then: Logs { elected: s.elected.with(u), ..published(s, g, new, u, q) },
            },
        ),
        action(
            "appoint: {0}, the registry, appoints {4} as the leader of {5}, and lists {3}",
            |(g, old, new, q, n, u)| Step {
                when: exists(|t| replaces(g, old, t, new) & before(t, u))
                    & within(n, q)
                    & safeguards
                        .demand("only-replicas-in-sync-lead", all_of(q, |m| s.listed(old, m))),
                then: published(s, g, new, u, q).having_won(n, u),
            },
        ),
    ]
}

fn leading(s: &Logs, safeguards: &Safeguards) -> Vec<Action> {
    let covers = |v, t, q| s.registered(v, t) & forall(|m| within(m, q) | s.unlisted(v, m));
    let awaiting = |s: &Logs, n: Replica, v, q| Logs {
        knows: s.knows.and(|(other, _)| !other.is(n)).with((n, v)),
        awaits: s.awaits.and(|(other, _)| !other.is(n)).or(|(other, m)| other.is(n) & within(m, q)),
        ..s.clone()
    };
    vec![
        action(
            "take office: {0} begins to lead {1} under {3}, and awaits {4}",
            |(n, t, last, v, q)| {
                let joined = s.joined(n, t).beginning(t, last).leading(n, t, last);
                Step {
                    when: s.won(n, t) & !s.spent(n, t) & s.ends(n, last) & covers(v, t, q),
                    then: Logs {
                        spent: joined.spent.with((n, t)),
                        led: s.led.with(t),
                        ..awaiting(&joined, n, v, q)
                    },
                }
            },
        ),
        action("learn: {0} learns of {2}, and awaits {3}", |(n, t, v, q)| Step {
            when: s.leads(n, t)
                & forall(|old| implies(s.knows(n, old), !no_newer(v, old)))
                & covers(v, t, q),
            then: awaiting(s, n, v, q),
        }),
        action("append: {0} appends {3} in {1}", |append| Step {
            when: s.may_append(append, safeguards),
            then: s.having_appended(append),
        })
        .obliged(),
        action("commit: {0} commits {2}, acknowledged by {3}", |(n, t, e, q, last)| Step {
            when: s.may_commit((n, t, e, q, last), safeguards)
                & forall(|m| implies(s.awaits(n, m), within(m, q))),
            then: s.having_committed(n, e),
        })
        .obliged(),
    ]
}

fn proposing(s: &Logs, safeguards: &Safeguards) -> Vec<Action> {
    vec![action(
        "propose: {0} proposes to add {3} to the in-sync set of {2}, because that replica has acknowledged {4}",
        |(n, t, v, m, e)| {
            let has_all = forall(|index| implies(s.index(n, index), precedes(index, e)));
            let has_caught_up = epoch(e).is(t) & s.acked(m, e) & has_all;
            let is_current = s.holds(registry(), v);
            Step {
                when: s.leads(n, t)
                    & s.knows(n, v)
                    & safeguards.demand("caught-up-before-in-sync", has_caught_up),
                then: Logs {
                    awaits: s.awaits.with((n, m)),
                    admitted: s.admitted.with((v, m)),
                    answered: s.answered.or(|old| no_newer(old, v) & s.registered(old, t)),
                    in_sync: s.in_sync.or(|(u, other)| u.is(t) & other.is(m) & is_current.clone()),
                    ..s.clone()
                },
            }
        },
    )]
}
