//! States the settings and faults under which each property is guaranteed, and defines when a
//! cluster counts as recovered after the faults have stopped.

use crate::check::predicates::{Moment, is_free};
use crate::check::properties::*;
use crate::single_replica::STEPS_ARE_RIGHT;
use crate::{Conflict, LockLife, Locking, ReadRule, Safeguards, Timer};
use holdfast_cluster::answers::{Consistency, Freshness, Reference, Specified};
use holdfast_cluster::consistency::Guarantee;
use holdfast_cluster::fault_free::Recovering;
use holdfast_cluster::judging::{Converging, none_is_recovering};
use holdfast_cluster::{
    Conditions, FaultBudget, Property, ProtocolGuarantee, UNLESS_LIMITED, expect_that,
};
use holdfast_contract::settings::Deployed;
use holdfast_contract::settings::limits::LINEARIZABILITY;
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};

/// All guarantees of locking.
pub const GUARANTEES: &[ProtocolGuarantee<Locking>] = &[
    ProtocolGuarantee::new(
        &[ANSWERS_ARE_ALLOWED, FINAL_READS_ARE_ALLOWED],
        "where no disk loses synced data undetected. If all disks lose data, they demand only that no value is invented",
        |policy, under| policy.reference(under).is_some(),
    ),
    ProtocolGuarantee::DURABILITY,
    ProtocolGuarantee::INTERSECTION,
    ProtocolGuarantee::CONVERGENCE,
    ProtocolGuarantee::new(
        &[EVERY_REPLICA_SERVES],
        "where deadlocks are prevented or time out, and no disk loses synced data undetected",
        Locking::makes_progress,
    )
    .in_random_runs(),
    ProtocolGuarantee::new(
        &[MAKES_PROGRESS, REPLICAS_RECOVER],
        "where deadlocks are prevented or time out, and no disk loses synced data undetected",
        Locking::makes_progress,
    ),
    // A restored disk may still be prepared for a finished transaction, and so may a replica that
    // an abort has not reached.
    ProtocolGuarantee::new(
        &[ONE_PROMISE_A_KEY],
        "where locks do not expire, no disk loses synced data, and at most one timeout or crash releases locks",
        |policy, under| {
            // Two transactions that have each lost a lock may both be prepared, until the replica
            // that released it refuses.
            let FaultBudget { suspicions, crashes, unclean_crashes, .. } = under.faults();
            policy.remembers(under)
                && suspicions.saturating_add(crashes).saturating_add(unclean_crashes) <= 1
                && under.disks_remember()
                && policy.life == LockLife::UntilReleased
        },
    ),
    ProtocolGuarantee::new(
        &[COUNTERS_SHOW_NO_MORE_THAN_ASKED],
        "where no disk loses synced data undetected",
        Locking::remembers,
    ),
    ProtocolGuarantee::new(
        &[EVERYBODY_HAS_WHAT_WAS_ACKNOWLEDGED, GRANTS_ONLY_GROW, DISKS_HOLD_WHAT_IS_APPLIED],
        "where no disk is destroyed or loses synced data",
        |policy, under| policy.remembers(under) && under.disks_remember() && under.lost() == 0,
    ),
    ProtocolGuarantee::new(
        &[Property::guarantee(Guarantee::Linearizable), READERS_HAVE_WHAT_WAS_ACKNOWLEDGED],
        UNLESS_LIMITED,
        |policy, under| policy.keeps(LINEARIZABILITY, under),
    ),
    ProtocolGuarantee::new(
        &[ONLY_THE_OLDER_WAIT],
        "with wait-die, where locks do not expire",
        |policy, under| {
            policy.remembers(under)
                && policy.conflict != Conflict::Wait
                && policy.life == LockLife::UntilReleased
        },
    ),
    ProtocolGuarantee::new(&[PARTS_FIT_TOGETHER], "with all safeguards", |policy, _| {
        policy.safeguards == Safeguards::ALL
    }),
    ProtocolGuarantee::new(
        &[
            QUIET_MEANS_AGREED,
            REPLICAS_AGREE_IN_THE_END,
            EVERY_KEY_IS_FREE_IN_THE_END,
            DECISIONS_ARE_FORGOTTEN_IN_THE_END,
            EVERY_REQUEST_IS_ANSWERED,
        ],
        "where messages are repeated until they arrive, and nothing else goes wrong",
        |policy, under| {
            policy.remembers(under) && policy.conflict != Conflict::Wait && under.only_delays()
        },
    )
    .in_the_table(),
    ProtocolGuarantee::new(
        &[STEPS_ARE_PROVED],
        "with all safeguards, where no disk loses synced data",
        |policy, under| policy.safeguards == Safeguards::ALL && under.disks_remember(),
    ),
    ProtocolGuarantee::new(
        &[STEPS_ARE_RIGHT],
        "where no disk loses synced data undetected, and one disk loses none",
        Locking::keeps_a_copy,
    )
    .in_random_runs(),
];

impl Specified for Locking {
    const GUARANTEES: &'static [ProtocolGuarantee<Self>] = GUARANTEES;

    fn keeps(&self, guarantee: &str, under: &Conditions) -> bool {
        self.runs_as_on_nodes(under) && self.guarantees(guarantee, &under.for_limits_of(self))
    }

    fn reference(&self, under: &Conditions) -> Option<Reference> {
        let reads = match self.read {
            ReadRule::Respectful => Freshness::Latest,
            ReadRule::Heedless => Freshness::Any,
        };
        let ordered = Reference::new(Consistency::Serializable(reads));
        self.remembers(under)
            .then(|| if self.keeps_a_copy(under) { ordered } else { under.lossy() })
    }
}

impl Locking {
    fn keeps_a_copy(&self, under: &Conditions) -> bool {
        self.remembers(under)
            && !self.loses_writes(&under.for_limits_of(self).without_lost_machines())
    }

    fn makes_progress(&self, under: &Conditions) -> bool {
        self.remembers(under)
            && (self.conflict != Conflict::Wait || self.life != LockLife::UntilReleased)
    }

    fn remembers(&self, under: &Conditions) -> bool {
        self.runs_as_on_nodes(under) && under.notices_forgetting()
    }

    /// Whether all safeguards are on, and no message from before a recovery arrives after it. Nodes
    /// drop such a message. The scenario `abort-is-overtaken-by-a-recovery` shows why.
    fn runs_as_on_nodes(&self, under: &Conditions) -> bool {
        self.safeguards == Safeguards::ALL && under.fences_forgotten_messages()
    }
}

impl Recovering for Locking {
    /// Every replica prepares every transaction.
    fn suffice(view: &Moment<'_>, replicas: ReplicaSet) -> bool {
        replicas.len() == view.ids().count()
    }

    fn suspects_rightly(_: &Moment<'_>, _: ReplicaId, timer: Timer, reached: ReplicaSet) -> bool {
        match timer {
            Timer::Silence(other) => !reached.contains(other),
            Timer::Repeat => false,
        }
    }

    fn ticks_per_round(view: &Moment<'_>) -> u64 {
        match view.protocol().life {
            LockLife::UntilReleased => 1,
            LockLife::Ticks(ticks) => ticks,
        }
    }

    fn has_recovered(view: &Moment<'_>) -> bool {
        none_is_recovering(view)
            && expect_that(Self::has_converged(view), "all replicas hold the same data")
            && expect_that(is_free(view), "every lock is released")
            && view.running().all(|(id, replica)| {
                let is_done = replica.durable.decided.is_empty();
                expect_that(
                    is_done,
                    format_args!("every replica acknowledges the decisions of {id}"),
                )
            })
    }
}
