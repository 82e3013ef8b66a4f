//! The guarantees of this protocol: the settings and faults under which each property must hold,
//! and what the replicas must achieve once the faults have ended.

use crate::check::predicates::Moment;
use crate::check::properties::*;
use crate::single_replica::STEPS_ARE_RIGHT;
use crate::{
    Clock, Convergent, Delivery, Limit, RegisterRule, Safeguards, TextRule, Timer, Topology,
};
use holdfast_cluster::answers::{Consistency, Overwrites, Reference, Specified};
use holdfast_cluster::fault_free::Recovering;
use holdfast_cluster::judging::{Converging, Remembering, none_is_recovering};
use holdfast_cluster::{Conditions, ProtocolGuarantee, Session, expect_that};
use holdfast_contract::settings::Deployed;
use holdfast_contract::settings::limits::DURABILITY;
use holdfast_contract::vocabulary::{Operation, ReplicaId, ReplicaSet};

/// All guarantees of convergent replication.
pub const GUARANTEES: &[ProtocolGuarantee<Convergent>] = &[
    ProtocolGuarantee::new(
        &[ANSWERS_ARE_ALLOWED, FINAL_READS_ARE_ALLOWED],
        "where merging does not depend on the order of arrival, and no request is a compare-and-set, or an addition that goes to several replicas. \
         After a lost disk or a retry at another replica, they demand only that no value is invented",
        |policy, under| policy.reference(under).is_some(),
    ),
    ProtocolGuarantee::DURABILITY,
    ProtocolGuarantee::INTERSECTION,
    ProtocolGuarantee::CONVERGENCE,
    ProtocolGuarantee::new(&[EVERY_REPLICA_SERVES], "where merging does not depend on the order of arrival, and no replica that relays updates is lost", Convergent::recovers)
        .in_random_runs(),
    ProtocolGuarantee::new(
        &[MAKES_PROGRESS],
        "where no disk loses synced data undetected",
        Convergent::remembers,
    ),
    ProtocolGuarantee::new(
        &[REPLICAS_RECOVER],
        "where merging does not depend on the order of arrival, and no replica that relays updates is lost",
        Convergent::recovers,
    ),
    ProtocolGuarantee::new(
        &[EQUAL_UPDATES_MEAN_EQUAL_STORES, ELEMENTS_STAND_IN_ONE_ORDER],
        "where merging does not depend on the order of arrival, and no disk loses synced data undetected",
        Convergent::merges,
    ),
    ProtocolGuarantee::new(
        &[COUNTERS_SHOW_NO_MORE_THAN_ASKED],
        "where merging does not depend on the order of arrival, and each request goes to only one replica",
        |policy, under| policy.merges(under) && !under.retries_elsewhere(),
    ),
    ProtocolGuarantee::new(
        &[NO_WRITE_GIVES_WAY_UNSEEN, LATER_WRITES_WIN],
        "where keys are registers that keep all concurrent writes, and no disk is destroyed or loses synced data",
        |policy, under| {
            policy.merges(under)
                && policy.register == RegisterRule::KeepAll
                && !under.asks(|it| matches!(it, Operation::Add { .. } | Operation::Edit { .. }))
                && under.disks_remember()
                && under.lost() == 0
        },
    ),
    ProtocolGuarantee::new(
        &[WRITES_REPLACE_ONLY_WHAT_WAS_SHOWN],
        "where registers keep all concurrent writes, every client sends its causal context, and no disk loses synced data undetected",
        |policy, under| policy.merges(under) && policy.overwrites(under) == Overwrites::Seen,
    ),
    ProtocolGuarantee::new(
        &[NO_ADDITION_IS_REMOVED_UNSEEN, NO_RESURRECTION],
        "where merging does not depend on the order of arrival, and no disk loses synced data",
        |policy, under| policy.merges(under) && under.disks_remember(),
    ),
    // With a causal context, a place refers to the text as the client saw it.
    ProtocolGuarantee::new(
        &[INSERTIONS_STAND_WHERE_ASKED],
        "where merging does not depend on the order of arrival, no disk loses synced data, and clients send no causal context",
        |policy, under| policy.merges(under) && under.disks_remember() && !has_contexts(under),
    ),
    ProtocolGuarantee::new(
        &[NO_INTERLEAVING_FORWARDS],
        "where the text type keeps characters that were typed in a row together",
        |policy, under| policy.merges(under) && policy.text == TextRule::RunsTogether,
    ),
    ProtocolGuarantee::new(
        &[STOCK_IS_NEVER_OVERDRAWN],
        "with escrow, where no disk loses synced data",
        |policy, under| {
            policy.merges(under) && policy.limit == Limit::Escrow && under.disks_remember()
        },
    ),
    ProtocolGuarantee::new(
        &[CAUSES_COME_FIRST],
        "with causal delivery, where no disk loses synced data",
        |policy, under| {
            policy.remembers(under) && policy.delivery == Delivery::Causal && under.disks_remember()
        },
    ),
    ProtocolGuarantee::new(
        &[NAMES_ARE_UNIQUE, NOTHING_APPLIED_IS_FORGOTTEN],
        "where no disk loses synced data undetected",
        Convergent::remembers,
    ),
    ProtocolGuarantee::new(
        &[STEPS_ARE_PROVED],
        "with the settings that the theorem assumes, where no disk loses synced data",
        |policy, under| {
            policy.steps_as_proved(under.asks(Convergent::edits_text)) && under.disks_remember()
        },
    ),
    ProtocolGuarantee::always(&[DISKS_HOLD_WHAT_IS_APPLIED, DISKS_CAN_KEEP_DIFFERENCES, PARTS_FIT_TOGETHER]),
    ProtocolGuarantee::new(
        &[
            QUIET_MEANS_AGREED,
            QUIET_MEANS_COUNTED,
            REPLICAS_AGREE_IN_THE_END,
            EVERY_REQUEST_IS_ANSWERED,
        ],
        "where messages are repeated until they arrive, and nothing else goes wrong",
        |policy, under| policy.merges(under) && under.only_delays(),
    )
    .in_the_table(),
    ProtocolGuarantee::new(
        &[NO_INTERLEAVING_BACKWARDS, OLD_COPY_KEEPS_ITS_UPDATES],
        "only in the scenarios that claim it",
        |_, _| false,
    )
    .in_the_table(),
    ProtocolGuarantee::new(
        &[STEPS_ARE_RIGHT],
        "with two or more replicas, where no disk loses synced data undetected",
        |policy, under| policy.remembers(under) && policy.replicas > 1,
    )
    .in_random_runs(),
];

/// Nodes refuse such requests.
fn compares(under: &Conditions) -> bool {
    under.asks(|it| matches!(it, Operation::CompareAndSet { .. }))
}

fn has_contexts(under: &Conditions) -> bool {
    under.terms().any(|it| it.context.is_some())
}

impl Specified for Convergent {
    const GUARANTEES: &'static [ProtocolGuarantee<Self>] = GUARANTEES;

    fn keeps(&self, guarantee: &str, under: &Conditions) -> bool {
        self.runs_as_on_nodes(under)
            && !(guarantee == DURABILITY && compares(under))
            && self.guarantees(guarantee, &under.for_limits_of(self))
    }

    fn reference(&self, under: &Conditions) -> Option<Reference> {
        let keeps_updates =
            under.disks_remember() && under.lost() == 0 && !under.retries_elsewhere();
        let adds_twice =
            under.retries_elsewhere() && under.asks(|it| matches!(it, Operation::Add { .. }));
        let merging = Reference::new(Consistency::Convergent(self.overwrites(under)));
        (self.merges(under) && !compares(under) && !adds_twice)
            .then(|| if keeps_updates { merging } else { under.lossy() })
    }
}

impl Convergent {
    /// Which values a write may replace.
    fn overwrites(&self, under: &Conditions) -> Overwrites {
        match self.register {
            RegisterRule::KeepAll
                if under.all_clients_use(Session::WithContext)
                    && under.terms().all(|it| it.context.is_some()) =>
            {
                Overwrites::Seen
            }
            _ if has_contexts(under) => Overwrites::Any,
            RegisterRule::LastWriter { clock: Clock::Wall, .. }
            | RegisterRule::HighestReplica
            | RegisterRule::LastArrived => Overwrites::Any,
            RegisterRule::LastWriter { .. } | RegisterRule::KeepWinner | RegisterRule::KeepAll => {
                Overwrites::Applied
            }
        }
    }

    /// Whether all safeguards are on, and the model does nothing that nodes or their runbook
    /// prevent. Nodes drop the messages that a recovery has overtaken. If all disks are restored,
    /// no node may start before the last one is.
    fn runs_as_on_nodes(&self, under: &Conditions) -> bool {
        self.safeguards == Safeguards::ALL
            && under.fences_forgotten_messages()
            && !under.may_reorder_all_backups(self)
    }

    fn remembers(&self, under: &Conditions) -> bool {
        self.runs_as_on_nodes(under)
            && (under.disks_remember() || under.notices_forgetting() && self.can_recover())
    }

    fn merges(&self, under: &Conditions) -> bool {
        self.remembers(under) && self.merges_in_any_order()
    }

    fn recovers(&self, under: &Conditions) -> bool {
        self.merges(under) && (under.lost() == 0 || self.topology == Topology::AllToAll)
    }
}

impl Recovering for Convergent {
    // The key of the scripts may hold a counter, a set or a text.
    const KEY: &'static str = "calm";

    /// A recovering replica waits for all other replicas.
    fn suffice(view: &Moment<'_>, replicas: ReplicaSet) -> bool {
        let is_trusted = |id| view.replica(id).is_some_and(|replica| !Self::is_recovering(replica));
        replicas.len() == view.ids().count()
            || !replicas.is_empty() && replicas.iter().all(is_trusted)
    }

    fn suspects_rightly(_: &Moment<'_>, _: ReplicaId, timer: Timer, _: ReplicaSet) -> bool {
        match timer {
            Timer::Gossip => false,
        }
    }

    fn has_recovered(view: &Moment<'_>) -> bool {
        none_is_recovering(view)
            && expect_that(Self::has_converged(view), "all replicas hold the same data")
    }
}
