//! States the protocol's guarantees: the settings and faults under which each property must hold,
//! and what the cluster must achieve once faults end.

use crate::check::predicates::{Moment, have_converged};
use crate::check::properties::*;
use crate::proof::coverage::choose_quorums;
use crate::single_replica::STEPS_ARE_RIGHT;
use crate::{
    Agreement, AntiEntropy, Deletion, Fallback, HintExpiry, Leaderless, Membership, PartialWrite,
    Safeguards, TieBreak, Timer, Versions,
};
use holdfast_cluster::answers::{Consistency, Reference, Specified};
use holdfast_cluster::consistency::Guarantee;
use holdfast_cluster::fault_free::Recovering;
use holdfast_cluster::judging::{Remembering, none_is_recovering};
use holdfast_cluster::{Conditions, Property, ProtocolGuarantee, expect_that};
use holdfast_contract::settings::Deployed;
use holdfast_contract::settings::limits::{CONVERGENCE, FRESH_READS, LINEARIZABILITY};
use holdfast_contract::vocabulary::{Key, Operation, ReplicaId, ReplicaSet, RequestOptions};

/// All guarantees of leaderless replication.
pub const GUARANTEES: &[ProtocolGuarantee<Leaderless>] = &[
    ProtocolGuarantee::new(
        &[ANSWERS_ARE_ALLOWED, FINAL_READS_ARE_ALLOWED],
        "where no addition can be executed twice or bypass Paxos, and no stored write is reported as failed. Unless reads are \
         linearizable, they demand only that no value is invented",
        |policy, under| policy.reference(under).is_some(),
    ),
    ProtocolGuarantee::DURABILITY,
    ProtocolGuarantee::INTERSECTION,
    ProtocolGuarantee::CONVERGENCE,
    ProtocolGuarantee::new(
        &[EVERY_REPLICA_SERVES],
        "where no disk loses synced data undetected, and no replica of a key is lost",
        |policy, under| {
            policy.remembers(under) && (under.lost() == 0 || policy.copies == policy.replicas)
        },
    )
    .in_random_runs(),
    ProtocolGuarantee::new(
        &[Property::guarantee(Guarantee::Regular)],
        "where no limit applies, and every update is a plain write or deletion",
        |policy, under| {
            policy.keeps(FRESH_READS, under)
                && !policy.keeps(LINEARIZABILITY, under)
                && !under.asks(reads_first)
        },
    ),
    ProtocolGuarantee::new(
        &[MAKES_PROGRESS],
        "where no disk loses synced data, or a replica recovers after such a loss",
        Leaderless::remembers,
    ),
    ProtocolGuarantee::new(
        &[REPLICAS_RECOVER],
        "with anti-entropy, where all replicas order versions in the same way and keep tombstones",
        |policy, under| policy.orders_alike(under) && policy.anti_entropy == AntiEntropy::Ranges,
    ),
    ProtocolGuarantee::new(
        &[NO_ACKNOWLEDGED_UPDATE_IS_LOST],
        "where later writes get later versions, no stored write is reported as failed, and fewer than w disks are lost or lose synced data",
        |policy, under| {
            policy.orders_stored_writes(under)
                && under.lost() + usize::from(under.faults().forgets)
                    < policy.with_smallest_quorums(under).fewest_copies().into()
                && (under.fences_forgotten_messages() || policy.copies == policy.replicas)
        },
    ),
    ProtocolGuarantee::new(
        &[
            READ_QUORUMS_MEET_WRITE_QUORUMS,
            ACKNOWLEDGED_UPDATES_ARE_STORED,
            ACKNOWLEDGED_UPDATES_ARE_STORED_OR_KEPT,
        ],
        "where later writes get later versions, no stored write is reported as failed, w + r > n, no client lowers w, Paxos is not \
         used, and no disk is lost or loses synced data",
        |policy, under| {
            policy.orders_stored_writes(under)
                && policy.write_quorum + policy.read_quorum > policy.copies
                && policy.with_smallest_quorums(under).write_quorum >= policy.write_quorum
                && policy.agreement == Agreement::Nothing
                && under.disks_remember()
                && under.lost() == 0
        },
    ),
    ProtocolGuarantee::new(
        &[Property::guarantee(Guarantee::Linearizable)],
        "where no limit applies, and read-modify-write operations use Paxos",
        |policy, under| {
            policy.keeps(LINEARIZABILITY, under)
                && (policy.agreement != Agreement::Nothing || !under.asks(reads_first))
        },
    ),
    ProtocolGuarantee::new(
        &[EQUAL_VERSIONS_ARE_EQUAL, VERSIONS_NEVER_DECREASE, PROMISES_NEVER_DECREASE],
        "where a version includes its author to break ties, and no disk loses synced data",
        |policy, under| {
            policy.orders_alike(under) && policy.ties == TieBreak::Author && under.disks_remember()
        },
    ),
    ProtocolGuarantee::new(
        &[TOMBSTONES_OUTLIVE_WHAT_THEY_DELETE],
        "where later writes get later versions, no stored write is reported as failed, tombstones are kept, and no disk is lost or loses synced data",
        |policy, under| {
            policy.orders_stored_writes(under) && under.disks_remember() && under.lost() == 0
        },
    ),
    ProtocolGuarantee::new(
        &[HINTS_ARE_KEPT_UNTIL_HANDED_OVER],
        "where hints do not expire, and no disk is lost or loses synced data",
        |policy, under| {
            policy.orders_alike(under)
                && policy.hints == HintExpiry::Never
                && under.disks_remember()
                && under.lost() == 0
        },
    ),
    ProtocolGuarantee::new(
        &[REGISTERS_ARE_WELL_FORMED, DISKS_HOLD_WHAT_WAS_ANSWERED, WHOEVER_WAITS_IS_WOKEN_AGAIN],
        "with all safeguards",
        |policy, _| policy.safeguards == Safeguards::ALL,
    ),
    ProtocolGuarantee::new(
        &[STEPS_ARE_PROVED],
        "with the settings that the theorems assume, where no disk loses synced data and no client chooses its own quorum",
        |policy, under| policy.steps_as_proved(under.clients) && under.disks_remember(),
    ),
    ProtocolGuarantee::new(
        &[STEPS_ARE_RIGHT],
        "with all safeguards, where membership is fixed and no client chooses its own quorum",
        |policy, under| {
            policy.safeguards == Safeguards::ALL
                && policy.membership == Membership::Configured
                && !choose_quorums(under.clients)
                && under.notices_forgetting()
        },
    )
    .in_random_runs(),
    ProtocolGuarantee::new(
        &[HINTS_CAN_BE_HANDED_OVER, EVERY_REQUEST_IS_ANSWERED],
        "where messages are resent until they arrive, and no other fault occurs",
        |policy, under| policy.remembers(under) && under.only_delays(),
    )
    .in_the_table(),
    ProtocolGuarantee::new(
        &[
            HOMES_CONVERGE,
            ROWS_ARE_OF_ONE_WRITER,
            SIBLINGS_ARE_CONCURRENT,
            NO_UPDATE_IS_LOST_UNSEEN,
        ],
        "only in the scenarios that claim it",
        |_, _| false,
    )
    .in_the_table(),
    ProtocolGuarantee::new(
        &[
            CHANGES_LEAD_TO_THE_SAME_HOMES,
            SETTLED_CHANGES_ARE_KNOWN,
            SETTLED_CHANGES_ARE_HANDED_OVER,
        ],
        "where later writes get later versions, and no disk is lost or loses synced data",
        |policy, under| policy.orders_writes(under) && under.disks_remember() && under.lost() == 0,
    )
    .in_the_table(),
];

impl Specified for Leaderless {
    const GUARANTEES: &'static [ProtocolGuarantee<Self>] = GUARANTEES;

    fn keeps(&self, guarantee: &str, under: &Conditions) -> bool {
        self.runs_as_on_nodes(under)
            && (guarantee == CONVERGENCE || self.supports_all(under))
            && self.with_smallest_quorums(under).guarantees(guarantee, &under.for_limits_of(self))
    }

    fn reference(&self, under: &Conditions) -> Option<Reference> {
        let linearizable = Reference::new(Consistency::LINEARIZABLE);
        if self.keeps(LINEARIZABILITY, under) {
            let has_paxos = self.agreement != Agreement::Nothing;
            return Some(if has_paxos {
                linearizable
            } else {
                linearizable.with_takes_in_two_steps()
            });
        }
        let adds_twice = under.for_limits_of(self).repeated_requests
            && under.asks(|it| matches!(it, Operation::Add { .. }));
        let is_honest = self.partial == PartialWrite::Indeterminate;
        (self.remembers(under) && self.supports_all(under) && is_honest && !adds_twice)
            .then(|| under.lossy())
    }
}

impl Leaderless {
    /// Whether all safeguards are on, the replicas of each key are fixed, and no acknowledgement
    /// from before a recovery arrives after it, where that matters. Nodes drop such a message. A
    /// coordinator that stores the key would pass its own copy on to the recovering replica.
    fn runs_as_on_nodes(&self, under: &Conditions) -> bool {
        // Such a coordinator forgets a ballot that no other disk has, while its proposal is late.
        let guarantees_alone = self.agreement != Agreement::Nothing
            && self.with_smallest_quorums(under).read_quorum == 1;
        self.safeguards == Safeguards::ALL
            && (under.fences_forgotten_messages()
                || self.copies == self.replicas && !guarantees_alone)
            && !under.changes_members()
    }

    /// Whether nodes accept each request. Only Paxos can add, or compare and set.
    fn supports_all(&self, under: &Conditions) -> bool {
        let needs_paxos = |it: &Operation| reads_first(it) && !matches!(it, Operation::Take { .. });
        self.agreement != Agreement::Nothing || !under.asks(needs_paxos)
    }

    fn remembers(&self, under: &Conditions) -> bool {
        self.safeguards == Safeguards::ALL && under.notices_forgetting()
    }

    /// These settings with the smallest write quorum and the smallest read quorum of any request.
    fn with_smallest_quorums(&self, under: &Conditions) -> Self {
        let smallest = |configured: u8, chosen: fn(RequestOptions) -> Option<u8>| {
            under.terms().map(|it| chosen(it).unwrap_or(configured)).min().unwrap_or(configured)
        };
        Self {
            write_quorum: smallest(self.write_quorum, |it| it.write_quorum),
            read_quorum: smallest(self.read_quorum, |it| it.read_quorum),
            ..*self
        }
    }

    fn intersects(&self, under: &Conditions) -> bool {
        let Self { write_quorum, read_quorum, .. } = self.with_smallest_quorums(under);
        write_quorum + read_quorum > self.copies
    }

    /// Whether all replicas order any two versions alike, and none forgets a deletion.
    fn orders_alike(&self, under: &Conditions) -> bool {
        self.remembers(under)
            && self.ties != TieBreak::Arrival
            && self.versions != Versions::SingleWriter
            && (self.deletion == Deletion::Tombstone || !under.asks(is_deletion))
    }

    /// Whether a write that begins after another one was acknowledged gets a later version. One
    /// that bypasses the agreement does not.
    fn orders_writes(&self, under: &Conditions) -> bool {
        self.orders_alike(under)
            && self.versions == Versions::Query
            && self.ties == TieBreak::Author
            && self.intersects(under)
            && matches!(self.fallback, Fallback::Nobody | Fallback::KeepsHints)
            && self.agreement != Agreement::Conditional
            && !under.for_limits_of(self).repeated_requests
    }

    /// The same for every write that some replica has stored. A write that was reported as failed
    /// may live on with a higher version than the next one, and replace that.
    fn orders_stored_writes(&self, under: &Conditions) -> bool {
        self.orders_writes(under) && self.partial != PartialWrite::Failed
    }
}

/// Whether `operation` changes a key in a way that depends on its value.
fn reads_first(operation: &Operation) -> bool {
    operation.register().is_some()
        && operation.is_update()
        && !matches!(operation, Operation::Write { .. } | Operation::Delete { .. })
}

const fn is_deletion(operation: &Operation) -> bool {
    matches!(operation, Operation::Delete { .. } | Operation::Take { .. })
}

impl Recovering for Leaderless {
    /// A recovering replica recovers from all others.
    fn suffice(view: &Moment<'_>, replicas: ReplicaSet) -> bool {
        let policy = view.protocol();
        let is_trusted = |id| view.replica(id).is_some_and(|replica| !Self::is_recovering(replica));
        let homes = policy.homes(&Key::from("x")).intersection(replicas);
        let majority =
            if policy.agreement == Agreement::Nothing { 0 } else { policy.copies / 2 + 1 };
        replicas.len() == view.ids().count()
            || replicas.iter().all(is_trusted)
                && homes.len() >= policy.write_quorum.max(policy.read_quorum).max(majority).into()
    }

    fn suspects_rightly(_: &Moment<'_>, _: ReplicaId, timer: Timer, _: ReplicaSet) -> bool {
        match timer {
            Timer::Fallback | Timer::Deadline => true,
            Timer::ExpireHints | Timer::Reap => false,
            Timer::Resend | Timer::CommitWait | Timer::Handoff | Timer::Compare => false,
        }
    }

    /// A round lasts at least as long as a coordinator waits before it sends hints. With commit
    /// wait, a coordinator also waits until its clock has passed a version, which may come from the
    /// fastest clock, or from before a step back.
    fn ticks_per_round(view: &Moment<'_>) -> u64 {
        let least = view.protocol().patience.map_or(1, |it| it.fallback.max(1));
        let Versions::CommitWait { uncertainty } = view.protocol().versions else { return least };
        let clocks = || view.ids().flat_map(|id| [view.clock(id).0, view.wall_clock(id).0]);
        let back = view.ids().map(|id| view.steps_back(id)).max().unwrap_or(0);
        uncertainty.max(least) + back + clocks().max().unwrap_or(0) - clocks().min().unwrap_or(0)
    }

    /// A quorum answers whether or not its replicas agree.
    fn serves_unrecovered(view: &Moment<'_>) -> bool {
        view.running().all(|(_, replica)| !Self::is_recovering(replica))
    }

    fn has_recovered(view: &Moment<'_>) -> bool {
        let mut hints = view.running().flat_map(|(_, it)| it.durable.hints.iter());
        none_is_recovering(view)
            && expect_that(
                view.running().all(|(_, it)| it.pending.is_empty()),
                "every coordinator finishes its requests",
            )
            && expect_that(
                view.running().all(|(_, it)| it.owed.is_empty())
                    && hints.all(|(hint, _)| view.replica(hint.owner).is_none()),
                "every hint for a running replica is handed over",
            )
            && expect_that(have_converged(view), "the replicas of each key hold the same versions")
    }
}
