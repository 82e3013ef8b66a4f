//! The guarantees of this protocol: the settings and faults under which each property must hold,
//! and what the regions must achieve once the faults have ended.

use crate::check::predicates::Moment;
use crate::check::properties::*;
use crate::single_replica::STEPS_ARE_RIGHT;
use crate::{Disaster, HomeRegion, ReadRule, Safeguards, Timer};
use holdfast_cluster::answers::{Consistency, Freshness, Reference, Specified};
use holdfast_cluster::consistency::Guarantee;
use holdfast_cluster::fault_free::Recovering;
use holdfast_cluster::judging::{Converging, none_is_recovering};
use holdfast_cluster::{
    Conditions, Property, ProtocolGuarantee, Session, UNLESS_LIMITED, expect_that,
};
use holdfast_contract::settings::Deployed;
use holdfast_contract::settings::limits::{DURABILITY, LINEARIZABILITY};
use holdfast_contract::vocabulary::{Operation, ReplicaId, ReplicaSet};

/// All guarantees of home regions.
pub const GUARANTEES: &[ProtocolGuarantee<HomeRegion>] = &[
    ProtocolGuarantee::new(
        &[ANSWERS_ARE_ALLOWED, FINAL_READS_ARE_ALLOWED],
        "where no disk loses synced data undetected, and no addition is repeated after a takeover. Where a write can be lost, they demand only that no value is invented",
        |policy, under| policy.reference(under).is_some(),
    ),
    ProtocolGuarantee::DURABILITY,
    ProtocolGuarantee::INTERSECTION,
    ProtocolGuarantee::CONVERGENCE,
    ProtocolGuarantee::new(
        &[EVERY_REPLICA_SERVES],
        "where no disk loses synced data undetected, no read goes to a home region that is lost, and no restored disk loses a write with a huge made-up token",
        |policy, under| {
            policy.remembers(under)
                && (policy.read != ReadRule::Home || under.lost() == 0)
        },
    )
    .in_random_runs(),
    ProtocolGuarantee::new(
        &[
            MAKES_PROGRESS,
            REPLICAS_RECOVER,
            EQUAL_UPDATES_MEAN_EQUAL_STORES,
            NOTHING_APPLIED_IS_FORGOTTEN,
        ],
        "where no disk loses synced data undetected",
        HomeRegion::remembers,
    ),
    ProtocolGuarantee::new(
        &[
            ONE_HOME_AT_A_TIME,
            ONE_HOME_PER_EPOCH,
            HOMES_HAVE_THE_LATEST,
            THE_LATEST_HOME_HAS_THE_LATEST,
            COUNTERS_SHOW_NO_MORE_THAN_ASKED,
        ],
        "where no region takes over keys from a silent region, and no disk loses synced data undetected",
        |policy, under| policy.remembers(under) && !policy.takes_over(&under.for_limits_of(policy)),
    ),
    ProtocolGuarantee::new(
        &[HOMES_COUNT_WHAT_WAS_ACKNOWLEDGED],
        "where no region takes over keys from a silent region, and no disk is destroyed or loses synced data",
        HomeRegion::keeps_homes,
    ),
    ProtocolGuarantee::new(
        &[Property::guarantee(Guarantee::Linearizable)],
        UNLESS_LIMITED,
        |policy, under| policy.keeps(LINEARIZABILITY, under),
    ),
    ProtocolGuarantee::new(
        &[SNAPSHOTS_ARE_COMPLETE],
        "where a disk that loses synced data is recovered",
        HomeRegion::remembers,
    ),
    ProtocolGuarantee::new(
        &[WHAT_SOMEBODY_LACKS_IS_KEPT],
        "where no disk is destroyed or loses synced data",
        |policy, under| policy.remembers(under) && under.disks_remember() && under.lost() == 0,
    ),
    // Otherwise entries of a region also arrive through others.
    ProtocolGuarantee::new(
        &[WHOEVER_IS_HEARD_IS_NOT_SUSPECTED],
        "with two regions, where no disk loses synced data",
        |policy, under| !policy.relays() && under.disks_remember(),
    ),
    ProtocolGuarantee::new(
        &[STEPS_ARE_PROVED],
        "with two or more regions, where none takes over keys from a silent region and no disk loses synced data",
        |policy, under| policy.steps_as_proved() && under.disks_remember(),
    ),
    ProtocolGuarantee::always(&[
        ONLY_SILENT_HOMES_ARE_REPLACED,
        DISKS_HOLD_WHAT_IS_APPLIED,
        PARTS_FIT_TOGETHER,
    ]),
    ProtocolGuarantee::new(
        &[QUIET_MEANS_AGREED, REPLICAS_AGREE_IN_THE_END, EVERY_REQUEST_IS_ANSWERED],
        "where messages are repeated until they arrive, and nothing else goes wrong",
        |policy, under| policy.remembers(under) && under.only_delays(),
    )
    .in_the_table(),
    ProtocolGuarantee::new(
        &[STEPS_ARE_RIGHT],
        "with two or more regions, where no disk loses synced data undetected",
        |policy, under| policy.remembers(under) && policy.replicas > 1,
    )
    .in_random_runs(),
];

impl Specified for HomeRegion {
    const GUARANTEES: &'static [ProtocolGuarantee<Self>] = GUARANTEES;

    fn keeps(&self, guarantee: &str, under: &Conditions) -> bool {
        self.runs_as_on_nodes(under) && self.guarantees(guarantee, &under.for_limits_of(self))
    }

    fn reference(&self, under: &Conditions) -> Option<Reference> {
        let reads = match self.read {
            ReadRule::Home => Freshness::Latest,
            ReadRule::Copy | ReadRule::Snapshot if under.all_clients_use(Session::WithToken) => {
                Freshness::Session
            }
            ReadRule::Copy | ReadRule::Snapshot => Freshness::Any,
        };
        if self.keeps_homes(under) {
            return Some(Reference::new(Consistency::Serializable(reads)));
        }
        let adds_twice = self.takes_over(&under.for_limits_of(self))
            && under.repeats_requests()
            && under.asks(|it| matches!(it, Operation::Add { .. }));
        (self.remembers(under) && !adds_twice).then(|| under.lossy())
    }
}

impl HomeRegion {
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
            && under.notices_forgetting()
            && (self.replicas > 1 || under.disks_remember())
    }

    /// A single region keeps no entries, by which its steps would be known.
    pub(crate) fn steps_as_proved(&self) -> bool {
        self.safeguards == Safeguards::ALL && self.disaster == Disaster::Wait && self.replicas > 1
    }

    fn keeps_homes(&self, under: &Conditions) -> bool {
        self.keeps(DURABILITY, under)
    }
}

impl Recovering for HomeRegion {
    /// Any region may be the home of a key.
    fn suffice(view: &Moment<'_>, replicas: ReplicaSet) -> bool {
        let is_trusted =
            |id| view.replica(id).is_some_and(|replica| replica.durable.recovering.is_none());
        let takes_over = view.protocol().disaster == Disaster::TakeOver;
        replicas.len() == view.ids().count()
            || takes_over && !replicas.is_empty() && replicas.iter().all(is_trusted)
    }

    fn suspects_rightly(_: &Moment<'_>, _: ReplicaId, timer: Timer, reached: ReplicaSet) -> bool {
        match timer {
            Timer::Silence(region) => !reached.contains(region),
            Timer::Gossip => false,
        }
    }

    fn has_recovered(view: &Moment<'_>) -> bool {
        none_is_recovering(view)
            && expect_that(Self::has_converged(view), "all replicas hold the same data")
    }
}
