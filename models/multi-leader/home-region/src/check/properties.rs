//! The properties that the model checker checks for this protocol: invariants of states, invariants
//! of transitions, and liveness.

use super::predicates::{
    detects_silence, has_the_latest, hold_the_same, homes, latest_home, record,
};
use crate::{Change, Entry, HomeRegion, ReadRule};
use holdfast_cluster::judging::{
    acknowledged_at_least, asked_at_most, counted, durable_of, is_counter, keys,
};
use holdfast_cluster::{Property, Subject, common_properties, expect_that, properties};

common_properties! { for HomeRegion;
    NO_ACKNOWLEDGED_WRITE_IS_LOST QUORUMS_INTERSECT REPLICAS_CONVERGE REPLICAS_CONVERGE_WHEN_CALM
    EVERY_KEY_STAYS_WRITABLE SOME_KEY_STAYS_WRITABLE
}
common_properties! { for HomeRegion;
    ANSWERS_ARE_ALLOWED FINAL_READS_ARE_ALLOWED MAKES_PROGRESS REPLICAS_RECOVER
    EVERY_REPLICA_SERVES EVERY_REQUEST_IS_ANSWERED DISKS_HOLD_WHAT_IS_APPLIED QUIET_MEANS_AGREED REPLICAS_AGREE_IN_THE_END
}

/// Every step of a replica, with its messages and replies, is allowed by the actions of the
/// theorem.
pub(crate) const STEPS_ARE_PROVED: Property<HomeRegion> = Property {
    name: "steps-are-proved",
    ..Property::refinement(|view| view.every_step(HomeRegion::proof_allows))
};

properties! { for HomeRegion;

    /// At most one region accepts writes to a key at a time.
    pub const ONE_HOME_AT_A_TIME = invariant("one-home-at-a-time", |view| {
        keys(view).all(|key| homes(view, key).len() <= 1)
    });

    /// At most one region accepts writes to a key in each epoch.
    pub const ONE_HOME_PER_EPOCH = invariant("one-home-per-epoch", |view| {
        keys(view).all(|key| {
            let homes = homes(view, key);
            homes.iter().all(|(id, record)| {
                homes.iter().all(|(other, rival)| id == other || record.epoch != rival.epoch)
            })
        })
    });

    /// The home of a key has its latest version.
    pub const HOMES_HAVE_THE_LATEST = invariant("homes-have-the-latest", |view| {
        keys(view).all(|key| {
            homes(view, key).iter().all(|(_, home)| has_the_latest(view, key, home))
        })
    });

    /// The latest home of a key has its latest version.
    pub const THE_LATEST_HOME_HAS_THE_LATEST = invariant("the-latest-home-has-the-latest", |view| {
        keys(view).all(|key| {
            latest_home(view, key).is_none_or(|home| has_the_latest(view, key, &home))
        })
    });

    /// The latest home of a counter includes every acknowledged addition.
    pub const HOMES_COUNT_WHAT_WAS_ACKNOWLEDGED = invariant(
        "homes-count-what-was-acknowledged",
        |view| {
            keys(view).filter(|key| is_counter(view, key)).all(|key| {
                latest_home(view, key)
                    .is_none_or(|home| counted(home.value()) >= acknowledged_at_least(view, key))
            })
        }
    ).with_subject(Subject::Loss);

    /// No counter exceeds the sum of the requested additions.
    pub const COUNTERS_SHOW_NO_MORE_THAN_ASKED = invariant(
        "counters-show-no-more-than-asked",
        |view| {
            view.running().all(|(_, replica)| {
                keys(view).filter(|key| is_counter(view, key)).all(|key| {
                    counted(record(view, replica, key).value()) <= asked_at_most(view, key)
                })
            })
        }
    );

    /// Replicas that have applied the same updates hold the same. A disk does not count in the
    /// first round of its recovery, which may discard it.
    pub const EQUAL_UPDATES_MEAN_EQUAL_STORES = invariant(
        "equal-updates-mean-equal-stores",
        |view| {
            view.every_two_running(|left, right| {
                left.is_announcing()
                    || right.is_announcing()
                    || left.durable.applied != right.durable.applied
                    || hold_the_same(left, right)
            })
        }
    );

    /// A region has applied every write up to the time of the snapshot that it shows, and still has
    /// the versions of that time.
    pub const SNAPSHOTS_ARE_COMPLETE = invariant("snapshots-are-complete", |view| {
        let policy = view.protocol();
        let serving = || view.running().filter(|(_, it)| it.durable.recovering.is_none());
        serving().all(|(id, replica)| {
            let stable = replica.durable.stable(policy, id);
            let shows = |entry: &Entry| {
                policy.read != ReadRule::Snapshot
                    || !matches!(entry.change, Change::Put { .. })
                    || replica.durable.record(policy, &entry.key).versions.keys().any(|it| {
                        it.time <= stable && (it.epoch, it.time) >= (entry.epoch, entry.time)
                    })
            };
            serving().all(|(maker, other)| {
                other.durable.entries.iter().all(|(number, entry)| {
                    entry.time > stable || *number <= replica.durable.applied(maker) && shows(entry)
                })
            })
        })
    });

    /// A region keeps its decisions until every other region has them. A recovering region may have
    /// lost some.
    pub const WHAT_SOMEBODY_LACKS_IS_KEPT = invariant("what-somebody-lacks-is-kept", |view| {
        view.running().filter(|(_, replica)| replica.durable.recovering.is_none()).all(|(id, replica)| {
            view.running().all(|(_, other)| {
                let mut lacking = other.durable.applied(id) + 1..=replica.durable.applied(id);
                lacking.all(|number| replica.durable.entries.get(&number).is_some())
            })
        })
    });

    /// A region does not suspect another one whose entry it has just applied.
    pub const WHOEVER_IS_HEARD_IS_NOT_SUSPECTED = transition(
        "whoever-is-heard-is-not-suspected",
        |before, after| {
            after.running().all(|(id, replica)| {
                let earlier = durable_of(before, id);
                after.ids().filter(|other| *other != id).all(|other| {
                    let was = earlier.map_or(0, |earlier| earlier.applied(other));
                    replica.durable.applied(other) == was || !replica.suspected.contains(other)
                })
            })
        }
    );

    /// A region takes over only from a home that it suspects.
    pub const ONLY_SILENT_HOMES_ARE_REPLACED = transition(
        "only-silent-homes-are-replaced",
        |before, after| {
            after.running().all(|(id, replica)| {
                let Some(earlier) = durable_of(before, id) else { return true };
                // A region that merges a state only learns again what it had decided, and makes no
                // entry.
                let made = replica.durable.applied(id);
                let decides = earlier.applied(id) < made && replica.durable.entries.get(&made).is_some();
                !decides || keys(after).all(|key| {
                    let old = earlier.record(after.protocol(), key).home;
                    let is_new = old != id && record(after, replica, key).home == id;
                    !is_new || replica.suspected.contains(old)
                })
            })
        }
    );

    /// The parts of a replica's state are consistent with each other.
    pub const PARTS_FIT_TOGETHER = invariant("parts-fit-together", |view| {
        view.running().all(|(id, replica)| {
            let durable = &replica.durable;
            let entries_fit = durable.entries.iter().all(|(number, entry)| {
                *number == entry.number && *number <= durable.applied(id) && entry.time <= durable.time
            });
            let records_fit = durable.records.iter().all(|(_, record)| {
                record.versions.keys().all(|stamp| stamp.time <= durable.time && stamp.epoch <= record.epoch)
            });
            expect_that(entries_fit, "each kept entry is applied, is stored under its own number, and is not later than the region's time")
                && expect_that(records_fit, "no version is later than the region's time or its key's epoch")
                && expect_that(detects_silence(view, id, replica), "a region has armed the timers that detect silence")
        })
    });

    /// A replica never loses an update that it has applied, not even in a crash, unless it then
    /// recovers.
    pub const NOTHING_APPLIED_IS_FORGOTTEN = transition(
        "nothing-applied-is-forgotten",
        |before, after| {
            before.ids().all(|id| match (durable_of(before, id), durable_of(after, id)) {
                (_, Some(after)) if after.recovering.is_some() => true,
                (Some(before), Some(after)) => {
                    before.applied.iter().all(|(maker, count)| *count <= after.applied(*maker))
                        && before.records.iter().all(|(key, record)| {
                            after.records.get(key).is_some_and(|later| record.epoch <= later.epoch)
                        })
                }
                (Some(before), None) => before.applied.is_empty(),
                (None, _) => true,
            })
        }
    );

    /// Every recovering region eventually finishes its recovery.
    pub const DOUBTS_END = eventually("doubts-end", |view| {
        view.running().all(|(_, replica)| replica.durable.recovering.is_none())
    });
}

/// Invariants of acknowledged updates.
pub const ABOUT_ACKNOWLEDGED: &[Property<HomeRegion>] = &[HOMES_COUNT_WHAT_WAS_ACKNOWLEDGED];

/// Invariants of a cluster at rest.
pub const ABOUT_REST: &[Property<HomeRegion>] = &[QUIET_MEANS_AGREED];
