//! The properties that the model checker checks for this protocol: invariants of states, invariants
//! of transitions, and liveness.

use std::collections::BTreeSet;

use super::elements::{
    erases_what_it_saw, follow_one_order, included_last, includes, inserts_as_asked, kinds,
    removes_knowingly, runs_backwards, runs_forwards, shown, surprises, texts,
};
use super::predicates::{
    all_cells, applied_events, applied_writes, are_concurrent, cells, delivered, events, given_out,
    gives_way_knowingly, gives_way_shown, is_merge, replaces_only_shown, shows_two_exceptions,
    swapped, total_of, writes_over,
};
use crate::{Convergent, Replica, SetRule};
use holdfast_cluster::judging::{acknowledged_total, asked_at_most, durable_of, keys};
use holdfast_cluster::{Property, Subject, common_properties, expect_that, properties};
use holdfast_contract::vocabulary::{Operation, Outcome, Refusal};

common_properties! { for Convergent;
    NO_ACKNOWLEDGED_WRITE_IS_LOST QUORUMS_INTERSECT REPLICAS_CONVERGE REPLICAS_CONVERGE_WHEN_CALM
    EVERY_KEY_STAYS_WRITABLE SOME_KEY_STAYS_WRITABLE
}
common_properties! { for Convergent;
    ANSWERS_ARE_ALLOWED FINAL_READS_ARE_ALLOWED MAKES_PROGRESS REPLICAS_RECOVER
    EVERY_REPLICA_SERVES EVERY_REQUEST_IS_ANSWERED DISKS_HOLD_WHAT_IS_APPLIED DOUBTS_END QUIET_MEANS_AGREED
    REPLICAS_AGREE_IN_THE_END
}

/// Every step of a replica, with its messages and replies, is allowed by the actions of the theorem
/// `convergence`.
pub(crate) const STEPS_ARE_PROVED: Property<Convergent> = Property {
    name: "steps-are-proved",
    ..Property::refinement(|view| view.every_step(Convergent::theorem_allows))
};

properties! { for Convergent;

    /// Replicas that have applied the same updates hold the same. A disk does not count in the
    /// first round of its recovery, which may discard it.
    pub const EQUAL_UPDATES_MEAN_EQUAL_STORES = invariant(
        "equal-updates-mean-equal-stores",
        |view| {
            view.every_two_running(|left, right| {
                left.is_announcing()
                    || right.is_announcing()
                    || left.durable.delivered != right.durable.delivered
                    || left.durable.cells == right.durable.cells
            })
        }
    );

    /// A replica that runs alone on an old copy of its disk repeats each of its updates exactly
    /// once after its recovery. The copy's clients then replace no value that they have not read.
    pub const OLD_COPY_KEEPS_ITS_UPDATES = invariant("old-copy-keeps-its-updates", super::old_copy::keeps_its_updates);

    /// A write is replaced only by one whose replica had seen it.
    pub const NO_WRITE_GIVES_WAY_UNSEEN = invariant("no-write-gives-way-unseen", |view| {
        view.running().all(|(_, replica)| {
            let mut writes = applied_writes(view, replica);
            writes.all(|(dot, key)| gives_way_knowingly(replica, dot, key))
        })
    }).with_subject(Subject::Loss);

    /// A write is replaced only by one whose client had seen it.
    pub const NO_WRITE_GIVES_WAY_UNSHOWN = invariant("no-write-gives-way-unshown", |view| {
        view.running().all(|(_, replica)| {
            events(replica).all(|event| gives_way_shown(view, replica, event))
        })
    });

    /// A replica accepts no write that replaces a value which its client has not seen.
    pub const WRITES_REPLACE_ONLY_WHAT_WAS_SHOWN = transition("writes-replace-only-what-was-shown", |before, after| {
        before.running().filter(|(_, was)| was.durable.recovering.is_none()).all(|(id, was)| {
            let now = after.replica(id).filter(|now| now.durable.taken > was.durable.taken);
            now.is_none_or(|now| replaces_only_shown(after, was, now))
        })
    });

    /// No client is refused.
    pub const NO_REQUEST_IS_REFUSED = invariant("no-request-is-refused", |view| {
        view.history().operations().all(|(_, record)| !record.is_refused())
    });

    /// A reader finds a value wherever one is stored.
    pub const READERS_FIND_WHAT_IS_KEPT = invariant("readers-find-what-is-kept", |view| {
        all_cells(view).all(|cell| cell.register.value().is_some() || !cell.register.is_used())
    });

    /// A replica never adds a second type of data to a key.
    pub const KEYS_HOLD_ONE_KIND = invariant("keys-hold-one-kind", |view| {
        all_cells(view).all(|cell| kinds(cell) <= 1)
    });

    /// Of several clients that replace the same value, at most one succeeds.
    pub const ONE_COMPARISON_SUCCEEDS = invariant("one-comparison-succeeds", |view| {
        let mut replaced = BTreeSet::new();
        swapped(view).all(|comparison| replaced.insert(comparison))
    });

    /// Of two keys, each written only by clients that find the other empty, one stays empty.
    pub const ONE_OF_TWO_STAYS_EMPTY = invariant("one-of-two-stays-empty", |view| {
        view.running().all(|(_, replica)| !shows_two_exceptions(view, replica))
    });

    /// Siblings were written by clients that had not seen each other's write.
    pub const SIBLINGS_ARE_CONCURRENT = invariant("siblings-are-concurrent", |view| {
        all_cells(view).all(|cell| are_concurrent(view, cell.register.versions()))
    });

    /// A write replaces the versions that it had seen, at every replica that applies it.
    pub const LATER_WRITES_WIN = invariant("later-writes-win", |view| {
        view.running().all(|(_, replica)| {
            applied_events(view, replica).all(|later| {
                let versions =
                    replica.durable.cells.get(&later.key).map(|cell| cell.register.versions());
                versions.unwrap_or_default().iter().all(|kept| !writes_over(later, kept.dot))
            })
        })
    });

    /// A replica applies an update only after everything that its author's replica had seen.
    pub const CAUSES_COME_FIRST = invariant("causes-come-first", |view| {
        view.running().all(|(_, replica)| {
            applied_events(view, replica).all(|event| event.past.is_subset(&replica.durable.delivered))
        })
    });

    /// Every update has its own name, and no replica's next name is in use.
    pub const NAMES_ARE_UNIQUE = invariant("names-are-unique", |view| {
        let trusted = || view.running().filter(|(_, replica)| !replica.is_announcing());
        let all = || trusted().flat_map(|(_, replica)| events(replica));
        let kept = || trusted().flat_map(|(_, it)| cells(it)).flat_map(|it| it.register.versions());
        let mut serving = view.running().filter(|(_, replica)| replica.durable.recovering.is_none());
        let is_unused = |(id, own): (_, &Replica)| {
            trusted().all(|(_, other)| other.durable.seen.latest(id) <= own.durable.taken)
        };
        serving.all(is_unused) && all().all(|event| all().all(|other| event.dot != other.dot || event == other))
            && kept().all(|one| kept().all(|other| one.dot != other.dot || one == other))
    });

    /// No counter exceeds the sum of the requested additions.
    pub const COUNTERS_SHOW_NO_MORE_THAN_ASKED = invariant(
        "counters-show-no-more-than-asked",
        |view| {
            view.running().all(|(_, replica)| {
                keys(view).all(|key| total_of(replica, key) <= asked_at_most(view, key))
            })
        }
    );

    /// At rest, every counter equals the sum of the acknowledged additions.
    pub const QUIET_MEANS_COUNTED = invariant("quiet-means-counted", |view| {
        let is_counted = || {
            view.running().all(|(_, replica)| {
                keys(view).all(|key| total_of(replica, key) == acknowledged_total(view, key))
            })
        };
        !view.clients_are_done() || is_counted() || !view.is_quiescent()
    }).with_subject(Subject::Rest);

    /// No replica repeats a request that it knows was carried out.
    pub const NOTHING_KNOWN_IS_DONE_AGAIN = invariant("nothing-known-is-done-again", |view| {
        view.running().all(|(_, replica)| {
            events(replica).all(|later| {
                let mut earlier = events(replica).filter(|event| later.past.contains(event.dot));
                earlier.all(|event| event.author != later.author)
            })
        })
    });

    /// A replica that has applied an update recognises its request.
    pub const REQUESTS_ARE_KNOWN_WITH_THEIR_UPDATES = invariant(
        "requests-are-known-with-their-updates",
        |view| {
            let answered = |replica: &Replica, client| {
                replica.durable.answered.get(client).map(|last| last.request)
            };
            view.running().all(|(_, one)| {
                one.durable.answered.iter().all(|(client, last)| {
                    view.running().all(|(_, other)| {
                        let has_it = last.dot.is_some_and(|dot| other.durable.delivered.contains(dot));
                        !has_it || answered(other, client) >= Some(last.request)
                    })
                })
            })
        }
    );

    /// Clients never receive more than was put into stock.
    pub const STOCK_IS_NEVER_OVERDRAWN = invariant("stock-is-never-overdrawn", |view| {
        keys(view).all(|key| given_out(view, key) <= asked_at_most(view, key))
    }).with_subject(Subject::Loss);

    /// Adding to a stock is never refused because too little is there.
    pub const WHOEVER_PUTS_IS_NOT_SHORT = invariant("whoever-puts-is-not-short", |view| {
        view.history().operations().all(|(_, record)| {
            let puts = matches!(record.operation, Operation::Add { amount, .. } if amount >= 0);
            !puts || record.outcome() != Some(&Outcome::Refused(Refusal::Unavailable))
        })
    });

    /// The parts of a replica's state are consistent with each other.
    pub const PARTS_FIT_TOGETHER = invariant("parts-fit-together", |view| {
        view.running().all(|(id, replica)| {
            let durable = &replica.durable;
            let is_applied = |dot| durable.delivered.contains(dot);
            let events_fit = durable.events.iter().all(|(dot, event)| event.dot == *dot && is_applied(*dot));
            let cells_fit = durable.cells.iter().all(|(_, cell)| {
                cell.register.versions().iter().all(|version| is_applied(version.dot))
                    && cell.set.additions().all(is_applied)
                    && cell.text.elements().all(|element| element.name.time <= durable.time)
            });
            let mut removed = durable.removed.iter();
            let removals_fit = match view.protocol().set {
                SetRule::Elements | SetRule::Additions => removed.next().is_none(),
                SetRule::Tombstones => removed.all(|(_, by)| is_applied(*by)),
                SetRule::Context => removed.all(|(dot, _)| !is_applied(*dot)),
            };
            expect_that(durable.taken <= durable.delivered.counter(id), "a replica has applied its own updates")
                && expect_that(durable.delivered.is_subset(&durable.seen), "`seen` includes every applied update")
                && expect_that(events_fit, "each kept update is applied, and stored under its own dot")
                && expect_that(replica.waiting.keys().all(|dot| !is_applied(*dot)), "no buffered update is applied")
                && expect_that(cells_fit, "the stored values come from applied updates")
                && expect_that(removals_fit, "`removed` holds the removals that the configured set type needs")
        })
    });

    /// A replica never loses an update that it has applied, not even in a crash, unless it then
    /// recovers.
    pub const NOTHING_APPLIED_IS_FORGOTTEN = transition(
        "nothing-applied-is-forgotten",
        |before, after| {
            before.ids().all(|id| {
                durable_of(after, id).is_some_and(|it| it.recovering.is_some())
                    || delivered(before, id).is_subset(&delivered(after, id))
            })
        }
    );

    /// A disk that stores only what each step has changed holds the same as one that stores
    /// everything.
    pub const DISKS_CAN_KEEP_DIFFERENCES = transition("disks-can-keep-differences", |before, after| {
        before.running().filter_map(|(id, was)| Some((was, after.replica(id)?))).all(|(was, is)| {
            was.durable.cells.differences(&is.durable.cells).all(|(key, cell)| {
                let old = was.durable.cells.get(key).cloned().unwrap_or_default();
                cell.is_none_or(|new| old.clone().after_difference(old.difference(new)).as_ref() == Some(new))
            })
        })
    });

    /// An addition that a replica has applied and no longer shows never returns.
    pub const NO_RESURRECTION = transition("no-resurrection", |before, after| {
        before.running().all(|(id, was)| {
            let was_shown = shown(was);
            after.replica(id).is_none_or(|now| {
                let mut is_shown = shown(now).into_iter();
                is_shown.all(|dot| was_shown.contains(&dot) || !was.durable.delivered.contains(dot))
            })
        })
    });

    /// An element leaves a set only through a removal that had seen its addition.
    pub const NO_ADDITION_IS_REMOVED_UNSEEN = transition(
        "no-addition-is-removed-unseen",
        |before, after| {
            before.running().all(|(id, was)| {
                after.replica(id).is_none_or(|now| removes_knowingly(before, was, now))
            })
        }
    ).with_subject(Subject::Loss);

    /// All replicas show the elements of a text in one common order.
    pub const ELEMENTS_STAND_IN_ONE_ORDER = invariant("elements-stand-in-one-order", |view| {
        keys(view).all(|key| follow_one_order(view, key))
    });

    /// An insertion stands where its client placed it, at the replica that took it.
    pub const INSERTIONS_STAND_WHERE_ASKED = transition(
        "insertions-stand-where-asked",
        |before, after| {
            before.running().all(|(id, was)| {
                after.replica(id).is_none_or(|now| inserts_as_asked(after, was, now))
            })
        }
    );

    /// A single client finds its own changes to sets and texts.
    pub const LONE_CLIENTS_FIND_WHAT_THEY_LEFT = invariant(
        "lone-clients-find-what-they-left",
        |view| match view.history().sessions() {
            [session] => surprises(session).next().is_none(),
            _ => true,
        }
    );

    /// At rest, every set contains the elements that were added after all their removals.
    pub const QUIET_MEANS_INCLUDED = invariant("quiet-means-included", |view| {
        let is_there = || {
            included_last(view).all(|(key, element)| {
                view.running().all(|(_, replica)| includes(replica, key, element))
            })
        };
        is_there() || !view.is_quiescent()
    }).with_subject(Subject::Rest);

    /// A client erases only characters that it has seen at that place.
    pub const NOTHING_IS_ERASED_UNSEEN = invariant("nothing-is-erased-unseen", |view| {
        view.history().sessions().iter().all(|session| erases_what_it_saw(session))
    });

    /// Text typed forwards, each character after the last, stays contiguous.
    pub const NO_INTERLEAVING_FORWARDS = invariant("no-interleaving-forwards", |view| {
        texts(view).all(runs_forwards)
    });

    /// Text typed backwards stays contiguous, unless text typed forwards prevents it.
    pub const NO_INTERLEAVING_BACKWARDS = invariant("no-interleaving-backwards", |view| {
        texts(view).all(runs_backwards)
    });

    /// At rest, no two values remain that each merged the same siblings.
    pub const QUIET_MEANS_MERGED = invariant("quiet-means-merged", |view| {
        let is_merged = all_cells(view).all(|cell| {
            let versions = cell.register.versions().iter();
            versions.filter(|version| is_merge(view, version.author)).count() <= 1
        });
        is_merged || !view.is_quiescent()
    }).with_subject(Subject::Rest);
}
