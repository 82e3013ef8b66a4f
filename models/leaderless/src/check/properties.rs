//! Defines the properties of the replicas' state: invariants of single states, invariants of
//! transitions, and liveness properties.

use super::predicates::{
    TIMERS, are_equal_in_order, cells, effective, have_converged, held, hints, holds_all, homes,
    is_by, is_deletion, is_older, is_replaced_knowingly, is_set_again, is_set_at_start,
    is_well_formed, known_homes, may_be_forgotten, outlives, owed, owners, registers,
    replicas_that_know, settled, writer,
};
use crate::machine::agreement::rank;
use crate::{Leaderless, Register};
use holdfast_cluster::consistency::has_seen;
use holdfast_cluster::judging::{durable_of, durables};
use holdfast_cluster::{Property, Subject, common_properties, properties};
use holdfast_contract::vocabulary::{is_majority, majority};

common_properties! { for Leaderless;
    NO_ACKNOWLEDGED_WRITE_IS_LOST QUORUMS_INTERSECT REPLICAS_CONVERGE REPLICAS_CONVERGE_WHEN_CALM
    EVERY_KEY_STAYS_WRITABLE SOME_KEY_STAYS_WRITABLE
}
common_properties! { for Leaderless; ANSWERS_ARE_ALLOWED FINAL_READS_ARE_ALLOWED MAKES_PROGRESS REPLICAS_RECOVER
EVERY_REPLICA_SERVES EVERY_REQUEST_IS_ANSWERED DOUBTS_END }

/// Every step of a replica, with its messages and replies, is allowed by the actions of the theorem
/// for its way of reading.
pub(crate) const STEPS_ARE_PROVED: Property<Leaderless> = Property {
    name: "steps-are-proved",
    ..Property::refinement(|view| view.every_step(Leaderless::theorem_allows))
};

properties! { for Leaderless;

    /// Every acknowledged write is on some replica, unless a later or concurrent one replaced it.
    pub const NO_ACKNOWLEDGED_UPDATE_IS_LOST = invariant("no-acknowledged-update-is-lost", |view| {
        effective(view).all(|(id, record, key)| outlives(view, id, record, key))
    }).with_subject(Subject::Loss);

    /// Every r homes of a key include one that holds the latest acknowledged write, or a newer one.
    pub const READ_QUORUMS_MEET_WRITE_QUORUMS = invariant("read-quorums-meet-write-quorums", |view| {
        let policy = view.protocol();
        held(view).all(|(_, key, holders)| {
            let homes = homes(view, key);
            homes.difference(holders).len() < usize::from(policy.enough(policy.read_quorum, homes))
        })
    }).with_subject(Subject::Loss);

    /// At least w homes hold every acknowledged write, or a newer one.
    pub const ACKNOWLEDGED_UPDATES_ARE_STORED = invariant("acknowledged-updates-are-stored", |view| {
        let policy = view.protocol();
        held(view).all(|(_, key, holders)| {
            let configured = policy.enough(policy.write_quorum, homes(view, key));
            let chosen = view.terms().map(|it| it.write_quorum.unwrap_or(configured)).min();
            holders.len() >= usize::from(chosen.unwrap_or(configured))
        })
    }).with_subject(Subject::Loss);

    /// At least w homes hold every acknowledged write or a newer one, or have a hint for it.
    pub const ACKNOWLEDGED_UPDATES_ARE_STORED_OR_KEPT = invariant(
        "acknowledged-updates-are-stored-or-kept",
        |view| {
            let policy = view.protocol();
            held(view).all(|(id, key, holders)| {
                let wanted = usize::from(policy.enough(policy.write_quorum, homes(view, key)));
                holders.union(owners(view, id, key)).len() >= wanted
            })
        }
    ).with_subject(Subject::Loss);

    /// A coordinator remembers every home that lacks an acknowledged write until a hint is kept for
    /// it.
    pub const HOMES_THAT_LACK_UPDATES_ARE_REMEMBERED = invariant(
        "homes-that-lack-updates-are-remembered",
        |view| {
            held(view).all(|(id, key, holders)| {
                let remembered = owed(view, id).union(owners(view, id, key));
                homes(view, key).difference(holders).is_subset(remembered)
            })
        }
    );

    /// An acknowledged write is replaced only by a client that has seen it.
    pub const NO_UPDATE_IS_LOST_UNSEEN = invariant("no-update-is-lost-unseen", |view| {
        effective(view).all(|(id, record, key)| {
            cells(view).any(|(at, cell)| at == key && is_by(cell, id))
                || is_replaced_knowingly(view, id, key)
                || may_be_forgotten(view.protocol(), record)
        })
    }).with_subject(Subject::Loss);

    /// Equal versions have equal contents.
    pub const EQUAL_VERSIONS_ARE_EQUAL = invariant("equal-versions-are-equal", |view| {
        let policy = view.protocol();
        let all: Vec<_> = cells(view).collect();
        all.iter().all(|(key, one)| {
            all.iter().all(|(at, other)| {
                at != key || !are_equal_in_order(policy, one, other) || one.value == other.value
            })
        })
    });

    /// Once every client is done, all keys hold the values of one client.
    pub const ROWS_ARE_OF_ONE_WRITER = invariant("rows-are-of-one-writer", |view| {
        let mut writers = registers(view)
            .flat_map(|(_, _, register)| &register.cells)
            .map(|cell| cell.version.author.client);
        let first = writers.next();
        !view.clients_are_done() || writers.all(|writer| Some(writer) == first)
    });

    /// Siblings were written by clients that had not seen each other's write.
    pub const SIBLINGS_ARE_CONCURRENT = invariant("siblings-are-concurrent", |view| {
        registers(view).all(|(_, _, register)| {
            register.cells.iter().all(|one| {
                register.cells.iter().all(|other| {
                    one == other || !has_seen(view.history(), writer(one), writer(other))
                })
            })
        })
    }).with_subject(Subject::Reads);

    /// While a replica holds a deleted value, some replica holds its tombstone.
    pub const TOMBSTONES_OUTLIVE_WHAT_THEY_DELETE = invariant(
        "tombstones-outlive-what-they-delete",
        |view| {
            let mut deletions = effective(view).filter(|(_, of, _)| is_deletion(&of.operation));
            deletions.all(|(_, deletion, key)| {
                let mut held = cells(view).filter(|(at, _)| *at == key).peekable();
                held.peek().is_none() || held.any(|(_, cell)| !is_older(view, cell, deletion))
            })
        }
    ).with_subject(Subject::Loss);

    /// A home counts as having a tombstone only once it has stored that one.
    pub const TOMBSTONES_COUNT_WHERE_THEY_ARE = invariant(
        "tombstones-count-where-they-are",
        |view| {
            let policy = view.protocol();
            view.running().flat_map(|(_, replica)| &replica.reaping).all(|(key, reaping)| {
                let holds = |home| holds_all(policy, durable_of(view, home), key, &reaping.register);
                reaping.holders.iter().all(holds)
            })
        }
    );

    /// A replica stores keys that it is a home of, keeps hints for homes only, and counts only
    /// homes.
    pub const REGISTERS_ARE_WELL_FORMED = invariant("registers-are-well-formed", |view| {
        view.every_running(|view, id, replica| is_well_formed(view.protocol(), id, replica))
    });

    /// A replica answers only from what is on its disk.
    pub const DISKS_HOLD_WHAT_WAS_ANSWERED = invariant("disks-hold-what-was-answered", |view| {
        view.every_running(|view, id, replica| {
            view.disk(id).synced.as_deref() == Some(&replica.durable)
        })
    });

    /// A timer that a request needs is armed again after it fires and after a restart.
    pub const WHOEVER_WAITS_IS_WOKEN_AGAIN = invariant("whoever-waits-is-woken-again", |view| {
        view.every_running(|view, id, replica| {
            let policy = view.protocol();
            TIMERS.iter().all(|timer| {
                is_set_again(policy, id, replica, *timer)
                    && is_set_at_start(policy, id, &replica.durable, *timer)
            })
        })
    });

    /// Replicas that know the same number of membership changes know the same homes.
    pub const CHANGES_LEAD_TO_THE_SAME_HOMES = invariant(
        "changes-lead-to-the-same-homes",
        |view| {
            known_homes(view).all(|one| {
                known_homes(view)
                    .all(|other| one.changes != other.changes || one.members == other.members)
            })
        }
    );

    /// All running homes of a key eventually hold the same.
    pub const HOMES_CONVERGE = eventually("homes-converge", have_converged);

    /// Every hint can still reach its home.
    pub const HINTS_CAN_BE_HANDED_OVER = recoverable("hints-can-be-handed-over", |view| {
        hints(view).next().is_none()
    });

    /// A replica replaces a version only by a newer one, or forgets it.
    pub const VERSIONS_NEVER_DECREASE = transition("versions-never-decrease", |before, after| {
        let policy = before.protocol();
        registers(before).all(|(id, key, was)| {
            let is = durable_of(after, id).and_then(|durable| durable.registers.get(key));
            is.is_none_or(|is: &Register| policy.merge(was, is) == *is)
        })
    });

    /// A hint is dropped only once its home holds what was kept for it.
    pub const HINTS_ARE_KEPT_UNTIL_HANDED_OVER = transition(
        "hints-are-kept-until-handed-over",
        |before, after| {
            hints(before).all(|(id, hint, kept)| {
                let is = durable_of(after, id).and_then(|durable| durable.hints.get(hint));
                let stays = is.is_some_and(|is| before.protocol().merge(kept, is) == *is);
                let owner = durable_of(after, hint.owner);
                stays || holds_all(before.protocol(), owner, &hint.key, kept)
            })
        }
    );

    /// A membership change is settled only once a majority of the old and of the new homes know it.
    pub const SETTLED_CHANGES_ARE_KNOWN = transition(
        "settled-changes-are-known",
        |before, after| {
            settled(before, after).is_none_or(|(old, homes)| {
                let knowing = replicas_that_know(after, homes.changes);
                is_majority(knowing, old) && is_majority(knowing, homes.members)
            })
        }
    );

    /// Once a membership change is settled, a majority of the homes holds every acknowledged write,
    /// or a newer one.
    pub const SETTLED_CHANGES_ARE_HANDED_OVER = transition(
        "settled-changes-are-handed-over",
        |before, after| {
            settled(before, after).is_none_or(|(_, homes)| {
                held(after).all(|(_, _, holders)| holders.len() >= majority(homes.members.len()))
            })
        }
    );

    /// A replica never promises a lower ballot than before.
    pub const PROMISES_NEVER_DECREASE = transition("promises-never-decrease", |before, after| {
        durables(before).all(|(id, was)| {
            was.promised.iter().all(|(key, promised)| {
                let now = durable_of(after, id).and_then(|is| is.promised.get(key));
                now.is_some_and(|now| rank(*now) >= rank(*promised))
            })
        })
    });

    /// A replica's hybrid clock never goes back.
    pub const CLOCKS_NEVER_GO_BACK = transition("clocks-never-go-back", |before, after| {
        before.ids().all(|id| {
            let [was, is] = [before, after].map(|view| durable_of(view, id).map(|of| of.clock));
            was <= is
        })
    });
}

/// Invariants of acknowledged updates.
pub const ABOUT_ACKNOWLEDGED: &[Property<Leaderless>] = &[
    NO_ACKNOWLEDGED_UPDATE_IS_LOST,
    READ_QUORUMS_MEET_WRITE_QUORUMS,
    ACKNOWLEDGED_UPDATES_ARE_STORED,
    ACKNOWLEDGED_UPDATES_ARE_STORED_OR_KEPT,
    NO_UPDATE_IS_LOST_UNSEEN,
    TOMBSTONES_OUTLIVE_WHAT_THEY_DELETE,
];

/// Invariants of what clients have read.
pub const ABOUT_READS: &[Property<Leaderless>] = &[SIBLINGS_ARE_CONCURRENT];
