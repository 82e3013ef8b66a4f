//! The invariants and liveness properties that the model checker checks for transactions. The
//! properties of the log itself are in [`holdfast_single_leader::properties`].

use super::predicates::{
    decide_alike, decisions, is_in_hand, is_kept, leads_to, memories, misses, stores,
};
use crate::Certification;
use holdfast_cluster::consistency::Anomaly;
use holdfast_cluster::judging::{acknowledged_total, asked_at_most, counted, is_counter, keys};
use holdfast_cluster::{Property, Subject, common_properties, expect_that, properties};
use holdfast_contract::vocabulary::{Author, Operation, Outcome};

common_properties! { for Certification;
    NO_ACKNOWLEDGED_WRITE_IS_LOST QUORUMS_INTERSECT REPLICAS_CONVERGE REPLICAS_CONVERGE_WHEN_CALM
    EVERY_KEY_STAYS_WRITABLE SOME_KEY_STAYS_WRITABLE
}
common_properties! { for Certification;
    ANSWERS_ARE_ALLOWED FINAL_READS_ARE_ALLOWED MAKES_PROGRESS SURVIVORS_SERVE REPLICAS_RECOVER EVERY_REQUEST_IS_ANSWERED EXTENDED_KEYS_STAY KEYS_LAST_THEIR_TTL QUIET_MEANS_AGREED REPLICAS_AGREE_IN_THE_END
}

/// Every step of a replica, with its messages and replies, is allowed by the actions of the
/// theorem.
pub(crate) const STEPS_ARE_PROVED: Property<Certification> = Property {
    name: "steps-are-proved",
    ..Property::refinement(|view| view.every_step(Certification::proof_allows))
};

properties! { for Certification;

    /// No client reads the value of a compare-and-set that was reported as failed.
    pub const FAILED_WRITES_STAY_UNSEEN = invariant("failed-writes-stay-unseen", |view| {
        let records = || view.history().operations().map(|(_, record)| record);
        records().filter(|it| it.is_refused() || it.changed_nothing()).all(|failed| {
            let Operation::CompareAndSet { value, .. } = &failed.operation else { return true };
            records().all(|it| it.outcome() != Some(&Outcome::Found(Some(value.clone()))))
        })
    });

    /// No two replicas decide differently about the same transaction.
    pub const DECISIONS_AGREE = invariant("decisions-agree", |view| {
        view.every_two_running(decide_alike) && view.history().operations().all(|(id, _)| {
            let decided = || {
                let last = stores(view).filter_map(|store| store.answered(id.client()));
                last.filter(|last| last.request == id.request())
            };
            decided().all(|one| decided().all(|other| one == other))
        })
    });

    /// Every set of replicas that can now elect a leader includes one that holds each acknowledged
    /// write.
    pub const ELECTIONS_MEET_WRITE_QUORUMS = invariant("elections-meet-write-quorums", |view| {
        holdfast_single_leader::properties::quorums_intersect(&view.protocol().log, view, |it| &it.log)
    }).with_subject(Subject::Loss);

    /// Of two concurrent transactions in a log that write the same key, at most one commits.
    pub const FIRST_COMMITTER_WINS = invariant("first-committer-wins", |view| {
        memories(view).all(|durable| {
            let decisions = decisions(durable);
            decisions.iter().all(|later| {
                let mut written = later.executed.writes.iter().filter(|(key, _)| !key.is_reserved());
                written.all(|(key, _)| !misses(&decisions, later, key, later.executed.snapshot))
            })
        })
    });

    /// A transaction commits only if no transaction in the log has changed a key that it requires
    /// unchanged.
    pub const WATCHED_REGISTERS_ARE_UNCHANGED = invariant(
        "watched-registers-are-unchanged",
        |view| {
            memories(view).all(|durable| {
                let decisions = decisions(durable);
                view.history().operations().all(|(id, record)| {
                    let Operation::Transact { unchanged, .. } = &record.operation else {
                        return true;
                    };
                    let author = Author { client: id.client(), request: id.request() };
                    let mut own = decisions.iter().filter(|decision| decision.author == author);
                    own.all(|own| {
                        unchanged.iter().all(|(key, since)| !misses(&decisions, own, key, *since))
                    })
                })
            })
        }
    );

    /// Some replica remembers every acknowledged transaction and its result.
    pub const ACKNOWLEDGED_TRANSACTIONS_ARE_REMEMBERED = invariant(
        "acknowledged-transactions-are-remembered",
        |view| {
            view.history().acknowledged_updates().all(|(id, record)| {
                memories(view).any(|durable| leads_to(durable, id, record.outcome()))
            })
        }
    ).with_subject(Subject::Loss);

    /// A replica's log is on its disk.
    pub const DISKS_HOLD_THE_LOG = invariant("disks-hold-the-log", |view| {
        view.every_running(is_kept)
    });

    /// No counter exceeds the sum of the requested additions.
    pub const COUNTERS_SHOW_NO_MORE_THAN_ASKED = invariant(
        "counters-show-no-more-than-asked",
        |view| {
            stores(view).all(|store| {
                keys(view).filter(|key| is_counter(view, key)).all(|key| {
                    counted(store.read(key)) <= asked_at_most(view, key)
                })
            })
        }
    );

    /// At rest, every counter equals the sum of the acknowledged additions.
    pub const QUIET_MEANS_COUNTED = invariant("quiet-means-counted", |view| {
        let is_counted = || {
            stores(view).all(|store| {
                keys(view).filter(|key| is_counter(view, key)).all(|key| {
                    counted(store.read(key)) == acknowledged_total(view, key)
                })
            })
        };
        !view.clients_are_done() || is_counted() || !view.is_quiescent()
    }).with_subject(Subject::Rest);

    /// Where snapshot isolation holds, no two committed transactions each read a key that the other
    /// writes, and miss that write.
    pub const NO_WRITE_SKEW = invariant("no-write-skew", |view| {
        Anomaly::of(view.history()) != Some(Anomaly::WriteSkew)
    }).with_subject(Subject::Transactions);

    /// Where snapshot isolation holds, no read-only transaction sees a state that no serial order
    /// of the writing transactions explains.
    pub const NO_READ_ONLY_ANOMALY = invariant("no-read-only-anomaly", |view| {
        Anomaly::of(view.history()) != Some(Anomaly::ReadOnlyAnomaly)
    }).with_subject(Subject::Transactions);

    /// Where parallel snapshot isolation holds, all readers see transactions in the same order.
    pub const NO_LONG_FORK = invariant("no-long-fork", |view| {
        Anomaly::of(view.history()) != Some(Anomaly::LongFork)
    }).with_subject(Subject::Transactions);

    /// At rest, some replica still has every unanswered request.
    pub const QUIET_MEANS_REMEMBERED = invariant("quiet-means-remembered", |view| {
        let mut operations = view.history().operations();
        operations.all(|(id, record)| record.returned.is_some() || is_in_hand(view, id))
            || !view.is_quiescent()
    }).with_subject(Subject::Rest);

    /// The parts of a replica's state are consistent with each other.
    pub const PARTS_FIT_TOGETHER = invariant("parts-fit-together", |view| {
        view.every_running(|_, _, replica| {
            let is_both = replica.pending.keys().any(|author| replica.asked.contains_key(author));
            expect_that(replica.leads() || replica.ends.is_empty(), "only the leader has open questions in `ends`")
                && expect_that(!is_both, "no request is in both `pending` and `asked`")
        })
    });
}

/// Invariants of acknowledged updates.
pub const ABOUT_ACKNOWLEDGED: &[Property<Certification>] =
    &[ACKNOWLEDGED_TRANSACTIONS_ARE_REMEMBERED, ELECTIONS_MEET_WRITE_QUORUMS];

/// Anomalies that transactions over several registers must not show.
pub const ABOUT_TRANSACTIONS: &[Property<Certification>] =
    &[NO_WRITE_SKEW, NO_READ_ONLY_ANOMALY, NO_LONG_FORK];

/// Invariants of a cluster at rest.
pub const ABOUT_REST: &[Property<Certification>] = &[QUIET_MEANS_AGREED, QUIET_MEANS_COUNTED];
