//! States the settings and faults under which each property is guaranteed, and defines when a
//! cluster counts as recovered after the faults have stopped.

use crate::check::predicates::{Moment, side};
use crate::check::properties::*;
use crate::single_replica::STEPS_ARE_RIGHT;
use crate::{Certificate, Certification, Safeguards, Timer};
use holdfast_cluster::answers::{Consistency, Freshness, Reference, Specified};
use holdfast_cluster::consistency::Guarantee;
use holdfast_cluster::fault_free::Recovering;
use holdfast_cluster::{
    Conditions, Property, ProtocolGuarantee, Session, UNLESS_LIMITED, expect_that,
};
use holdfast_contract::settings::Deployed;
use holdfast_contract::settings::limits::{FRESH_READS, LINEARIZABILITY};
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};
use holdfast_single_leader::recovering::Side;
use holdfast_single_leader::{self as single_leader, Election, ReadRule, SingleLeader};

/// All guarantees of certification.
pub const GUARANTEES: &[ProtocolGuarantee<Certification>] = &[
    ProtocolGuarantee::new(
        &[ANSWERS_ARE_ALLOWED, FINAL_READS_ARE_ALLOWED],
        "with all safeguards. Where a write can be lost or undone, or a TTL cannot be measured, they demand only that no value is invented",
        |policy, under| policy.reference(under).is_some(),
    ),
    ProtocolGuarantee::DURABILITY,
    ProtocolGuarantee::INTERSECTION,
    ProtocolGuarantee::CONVERGENCE,
    ProtocolGuarantee::new(&[MAKES_PROGRESS], UNLESS_LIMITED, |policy, under| {
        policy.safeguards == Safeguards::ALL && policy.log_for_limits().guarantees_progress(under)
    }),
    ProtocolGuarantee::new(
        &[REPLICAS_RECOVER],
        "where the replicas would converge if none were lost",
        |policy, under| {
            policy.safeguards == Safeguards::ALL && policy.log.guarantees_recovery(under)
        },
    ),
    ProtocolGuarantee::new(
        &[
            ACKNOWLEDGED_TRANSACTIONS_ARE_REMEMBERED,
            DECISIONS_AGREE,
            NO_LONG_FORK,
            FIRST_COMMITTER_WINS,
            WATCHED_REGISTERS_ARE_UNCHANGED,
            COUNTERS_SHOW_NO_MORE_THAN_ASKED,
        ],
        "where the log never loses a committed entry, and replicas apply only committed entries",
        Certification::certifies,
    ),
    ProtocolGuarantee::new(
        &[Property::guarantee(Guarantee::SnapshotIsolation)],
        "where the log never loses a committed entry, and replicas apply only committed entries; with TTLs, `answers-are-allowed` checks it",
        |policy, under| policy.certifies(under) && !under.expires_keys(),
    ),
    ProtocolGuarantee::new(
        &[ELECTIONS_MEET_WRITE_QUORUMS],
        "where the quorums of the log intersect, and replicas apply only committed entries",
        |policy, under| policy.certifies(under) && policy.log.has_intersecting_quorums(under),
    ),
    ProtocolGuarantee::new(
        &[Property::guarantee(Guarantee::Serializable)],
        "where the conflict check also covers the keys that a transaction has read; with TTLs, `answers-are-allowed` checks it",
        |policy, under| {
            policy.certifies(under)
                && policy.certificate == Certificate::ReadsAndWrites
                && !under.expires_keys()
        },
    ),
    ProtocolGuarantee::new(
        &[NO_WRITE_SKEW, NO_READ_ONLY_ANOMALY],
        "where the conflict check also covers the keys that a transaction has read",
        |policy, under| {
            policy.certifies(under) && policy.certificate == Certificate::ReadsAndWrites
        },
    ),
    ProtocolGuarantee::new(
        &[Property::guarantee(Guarantee::Linearizable)],
        "where no limit applies, and no key has a TTL",
        |policy, under| policy.keeps(LINEARIZABILITY, under) && !under.expires_keys(),
    ),
    ProtocolGuarantee::new(
        &[Property::guarantee(Guarantee::Regular)],
        "where no limit applies, and no key has a TTL",
        |policy, under| {
            policy.keeps(FRESH_READS, under)
                && !policy.keeps(LINEARIZABILITY, under)
                && !under.expires_keys()
        },
    ),
    ProtocolGuarantee::always(&[PARTS_FIT_TOGETHER]),
    ProtocolGuarantee::new(&[SURVIVORS_SERVE], "only in the scenarios that claim it", |_, _| false)
        .in_the_table(),
    ProtocolGuarantee::new(
        &[
            QUIET_MEANS_AGREED,
            QUIET_MEANS_COUNTED,
            REPLICAS_AGREE_IN_THE_END,
            EVERY_REQUEST_IS_ANSWERED,
        ],
        "where messages are repeated until they arrive, and nothing else goes wrong",
        |policy, under| policy.certifies(under) && under.only_delays(),
    )
    .in_the_table(),
    ProtocolGuarantee::new(
        &[STEPS_ARE_PROVED],
        "where replicas apply committed entries only, and no key expires",
        |policy, under| policy.certifies(under) && !under.expires_keys(),
    ),
    ProtocolGuarantee::new(
        &[STEPS_ARE_RIGHT],
        "where replicas apply committed entries only, and no key expires",
        |policy, under| policy.certifies(under) && !under.expires_keys(),
    )
    .in_random_runs(),
];

impl Specified for Certification {
    const GUARANTEES: &'static [ProtocolGuarantee<Self>] = GUARANTEES;

    fn keeps(&self, guarantee: &str, under: &Conditions) -> bool {
        self.safeguards == Safeguards::ALL
            && self.guarantees(guarantee, &under.for_limits(self.log.members))
            && self.log_for_limits().keeps(guarantee, under)
    }

    fn reference(&self, under: &Conditions) -> Option<Reference> {
        let snapshots = if self.keeps(FRESH_READS, under) {
            Freshness::Latest
        } else if under.all_clients_use(Session::WithToken) {
            Freshness::Session
        } else {
            Freshness::Any
        };
        let consistency = match self.certificate {
            Certificate::Writes => Consistency::SnapshotIsolation(snapshots),
            Certificate::ReadsAndWrites => Consistency::Serializable(snapshots),
        };
        let reference = Reference::new(consistency).with_one_log().with_atomic_updates();
        let reference = if !self.log.orders_updates(under) {
            // A replica submits a transaction again, so it may reach two leaders without a retry.
            Reference::new(Consistency::LossyWithRetries)
        } else if self.reads_dirty() || !under.can_measure_ttls() {
            self.log.lossy(under)
        } else {
            reference
        };
        (self.safeguards == Safeguards::ALL
            && self.log.safeguards == single_leader::Safeguards::ALL)
            .then_some(reference)
    }
}

impl Certification {
    pub(crate) fn certifies(&self, under: &Conditions) -> bool {
        self.safeguards == Safeguards::ALL && self.log.keeps_commits(under) && !self.reads_dirty()
    }

    /// Whether a transaction can read an entry that is not committed. With or without a barrier, it
    /// reads its own replica's copy.
    fn reads_dirty(&self) -> bool {
        SingleLeader { read: ReadRule::FollowerLocal, ..self.log }.reads_dirty()
    }
}

impl Recovering for Certification {
    fn suffice(view: &Moment<'_>, replicas: ReplicaSet) -> bool {
        view.protocol().log.serves_despite(side(view, replicas).outage())
    }

    fn suspects_rightly(
        view: &Moment<'_>,
        replica: ReplicaId,
        timer: Timer,
        reached: ReplicaSet,
    ) -> bool {
        match timer {
            Timer::Log(timer) => side(view, reached).suspects_rightly(replica, timer),
            Timer::Repeat => false,
        }
    }

    fn ticks_per_round(view: &Moment<'_>) -> u64 {
        Side::ticks_per_round(&view.protocol().log)
    }

    fn tolerates_partial_partitions(view: &Moment<'_>) -> bool {
        view.protocol().log.election == Election::PreVote
    }

    fn has_recovered(view: &Moment<'_>) -> bool {
        let members = side(view, view.running().map(|(id, _)| id).collect()).members();
        let copies = members.iter().filter_map(|id| Some((id, view.replica(id)?.copy()?)));
        let copies: Vec<_> = copies.collect();
        copies.iter().all(|(id, copy)| {
            let (first, other) = copies[0];
            expect_that(copy.recovering.is_none(), format_args!("{id} finishes its recovery"))
                && expect_that(
                    copy.exposed == other.exposed,
                    format_args!("{id} and {first} apply the same entries"),
                )
        })
    }
}
