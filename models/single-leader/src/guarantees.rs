//! Lists which properties are guaranteed under which settings and faults.

use crate::check::properties::*;
use crate::config::limits::TOO_FEW_ARE_LEFT;
use crate::config::stalls::NONE_IS_IN_SYNC;
use crate::single_replica::STEPS_ARE_RIGHT;
use crate::{
    AckMeans, AckRule, AckTimeout, Changing, Election, Eviction, Joining, Persistence, ReadRule,
    Safeguards, SingleLeader, Truncation,
};
use holdfast_cluster::answers::{Consistency, Freshness, Reference, Specified};
use holdfast_cluster::consistency::Guarantee;
use holdfast_cluster::{
    Conditions, FaultBudget, NetworkKind, Property, ProtocolGuarantee, Session, UNLESS_LIMITED,
};
use holdfast_contract::settings::Deployed;
use holdfast_contract::settings::limits::{
    CONVERGENCE, DURABILITY, FRESH_READS, LINEARIZABILITY, PROGRESS,
};
use holdfast_contract::vocabulary::Operation;

const WITH_A_THEOREM: &str = "with the settings that a theorem covers, where no key expires, and either no disk loses synced data or such a \
    replica goes through recovery while the members are fixed";

/// All guarantees of single-leader replication.
pub const GUARANTEES: &[ProtocolGuarantee<SingleLeader>] = &[
    ProtocolGuarantee::new(
        &[ANSWERS_ARE_ALLOWED, FINAL_READS_ARE_ALLOWED],
        "with all safeguards. Where a write can be lost or a TTL cannot be measured, they demand only that no value is invented. Where \
         logs can diverge too, no client may repeat an addition",
        |policy, under| policy.reference(under).is_some(),
    ),
    ProtocolGuarantee::DURABILITY,
    ProtocolGuarantee::INTERSECTION,
    ProtocolGuarantee::CONVERGENCE,
    ProtocolGuarantee::new(&[MAKES_PROGRESS], UNLESS_LIMITED, SingleLeader::guarantees_progress),
    ProtocolGuarantee::new(
        &[REPLICAS_RECOVER],
        "where the replicas would converge if none were lost",
        SingleLeader::guarantees_recovery,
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
    ProtocolGuarantee::new(
        &[NO_ACKNOWLEDGED_UPDATE_IS_LOST, LEADERS_ARE_COMPLETE, ACKNOWLEDGED_LOGS_AGREE],
        "where every commit quorum overlaps every election quorum, and a replica whose disk loses synced data recovers from other members",
        SingleLeader::keeps_commits,
    ),
    ProtocolGuarantee::new(
        &[ELECTIONS_MEET_WRITE_QUORUMS],
        "where no committed entry can be lost, and a membership change takes effect as soon as it is in the log",
        SingleLeader::has_intersecting_quorums,
    ),
    ProtocolGuarantee::new(
        &[NO_READ_IS_UNDONE, READERS_SEE_A_PREFIX],
        "where no committed entry can be lost, and readers see only committed entries",
        SingleLeader::shows_commits,
    ),
    ProtocolGuarantee::new(
        &[Property::guarantee(Guarantee::Linearizable)],
        "where no limit applies, and no key has a TTL",
        SingleLeader::reads_linearizably,
    ),
    ProtocolGuarantee::new(
        &[ONE_LEADER_PER_EPOCH, LOGS_MATCH, REQUESTS_ARE_APPENDED_ONCE],
        "where followers truncate conflicting entries, and a replica whose disk loses synced data recovers from other members",
        SingleLeader::keeps_logs,
    ),
    ProtocolGuarantee::new(
        &[SOMEBODY_HOLDS_EVERY_ACKNOWLEDGED_UPDATE],
        "where no committed entry can be lost, and logs are written to disk",
        |policy, under| policy.keeps_commits(under) && policy.writes_log(),
    ),
    ProtocolGuarantee::new(
        &[ACKNOWLEDGED_UPDATES_ARE_ON_DISK],
        "where no committed entry can be lost, entries are synced before they are acknowledged, and no disk is lost or loses synced data",
        |policy, under| {
            policy.keeps_commits(under)
                && policy.syncs(under)
                && under.lost() == 0
                && policy.ack_timeout != AckTimeout::Degrade
                && matches!(policy.eviction, Eviction::Never | Eviction::Registered)
                && (policy.controller().is_none() || policy.ack != AckRule::All)
                && !under.changes_members()
        },
    ),
    ProtocolGuarantee::new(
        &[COMMITS_HAVE_A_QUORUM, FOLLOWERS_HOLD_WHAT_LEADERS_BELIEVE, DISKS_HOLD_WHAT_WAS_SAID],
        "where the conditions for `logs-match` are met, replicas sync before they acknowledge or vote, and no disk loses synced data",
        |policy, under| policy.keeps_logs(under) && policy.syncs(under),
    ),
    ProtocolGuarantee::new(
        &[ELECTIONS_HAVE_A_QUORUM, CHANGES_WAIT_FOR_A_COMMIT, EPOCHS_NEVER_DECREASE],
        "where a majority elects the leader, members change one at a time, everything is synced, and no disk loses synced data",
        |policy, under| {
            policy.elects_by_majority() && !policy.changes_jointly() && policy.syncs(under)
        },
    ),
    ProtocolGuarantee::new(
        &[CANDIDACIES_HAVE_A_QUORUM],
        "with pre-vote, where members change one at a time and no leader transfers its leadership",
        |policy, _| {
            policy.election == Election::PreVote
                && !policy.changes_jointly()
                && !policy.hands_over()
        },
    ),
    ProtocolGuarantee::new(
        &[READS_HAVE_A_QUORUM],
        "where the conditions for `logs-match` are met, a membership change takes effect as soon as it is in the log, and no \
         leader resumes its epoch after a restart",
        |policy, under| {
            // A leader that resumes its epoch may count confirmations from before its restart.
            // Where reads are fresh, no other leader can commit without it.
            let resumes_its_epoch = policy.owns_epochs() && under.restarts();
            policy.keeps_logs(under)
                && policy.changing != Changing::JointlyOnceCommitted
                && !resumes_its_epoch
        },
    ),
    ProtocolGuarantee::new(
        &[ACKNOWLEDGED_POSITIONS_NEVER_DECREASE],
        "where no committed entry can be lost, and no disk loses synced data",
        |policy, under| policy.keeps_commits(under) && under.disks_remember(),
    ),
    ProtocolGuarantee::new(
        &[NEW_MEMBERS_HOLD_THE_LOG],
        "where new replicas join as learners, no committed entry can be lost, and no disk loses synced data",
        |policy, under| {
            policy.joining == Joining::AsLearner
                && policy.keeps_commits(under)
                && under.disks_remember()
        },
    ),
    ProtocolGuarantee::new(
        &[WHOEVER_MAY_LEAD_IS_COMPLETE, LEADERS_WAIT_FOR_THE_REGISTERED],
        "where no committed entry can be lost, and a registry records the in-sync set",
        |policy, under| policy.keeps_commits(under) && policy.appoints_from_in_sync_set(),
    ),
    ProtocolGuarantee::new(
        &[REPLICAS_ARE_WELL_FORMED, UNHEARD_LEADERS_LEAVE],
        "with all safeguards",
        |policy, _| policy.safeguards == Safeguards::ALL,
    ),
    ProtocolGuarantee::new(
        &[
            LEADERS_ARE_REMEMBERED,
            EARLIER_EPOCHS_ARE_IGNORED,
            REPLICAS_VOTE_ONCE,
            PROMISED_LEASES_ARE_HONOURED,
            SILENCE_IS_COUNTED_ANEW,
            VOTERS_COMPARE_LOGS,
            DUPLICATES_HEAR_THE_SAME,
            MESSAGES_COPY_THE_LOG,
            EVERY_PACE_COMPACTS_ALIKE,
            CLIENTS_ARE_SENT_ON,
            DISKS_CAN_KEEP_DIFFERENCES,
            VERSIONS_DIFFER,
        ],
        "where no committed entry can be lost, everything is synced, and no disk loses synced data",
        |policy, under| policy.keeps_commits(under) && policy.syncs(under),
    )
    .in_the_table(),
    ProtocolGuarantee::new(&[REFINES_THE_PROOF], WITH_A_THEOREM, SingleLeader::has_a_theorem),
    ProtocolGuarantee::new(&[STEPS_ARE_PROVED], WITH_A_THEOREM, SingleLeader::has_a_theorem)
        .in_the_table(),
    ProtocolGuarantee::new(&[STEPS_ARE_RIGHT], WITH_A_THEOREM, SingleLeader::has_a_theorem)
        .in_random_runs(),
    ProtocolGuarantee::new(
        &[
            SURVIVORS_SERVE,
            HEARD_LEADERS_ARE_KEPT,
            LEADERS_CAN_BE_REPLACED,
            DEPOSED_LEADERS_ACKNOWLEDGE_NOTHING,
        ],
        "only in the scenarios that claim it",
        |_, _| false,
    )
    .in_the_table(),
    ProtocolGuarantee::new(
        &[
            CONVERGES,
            EVERY_REQUEST_IS_ANSWERED,
            CAN_ALWAYS_RECOVER,
            QUIET_MEANS_CONVERGED,
            QUIET_MEANS_WAITED_FOR,
            QUIET_MEANS_APPOINTED,
            QUIET_MEANS_DECIDED,
            QUIET_MEANS_REGISTERED,
        ],
        "where messages are repeated until they arrive, and nothing else goes wrong",
        |policy, under| policy.keeps_commits(under) && under.only_delays(),
    )
    .in_the_table(),
];

impl Specified for SingleLeader {
    const GUARANTEES: &'static [ProtocolGuarantee<Self>] = GUARANTEES;

    fn keeps(&self, guarantee: &str, under: &Conditions) -> bool {
        self.safeguards == Safeguards::ALL
            && self.guarantees(guarantee, &under.for_limits(self.members))
            && !(guarantee == CONVERGENCE && self.leads_twice(under))
    }

    fn reference(&self, under: &Conditions) -> Option<Reference> {
        let reads = match self.read {
            _ if self.keeps(FRESH_READS, under) => Freshness::Latest,
            ReadRule::FollowerWithToken if under.all_clients_use(Session::WithToken) => {
                Freshness::Session
            }
            ReadRule::LeaderLocal
            | ReadRule::ReadIndex
            | ReadRule::Lease { .. }
            | ReadRule::FollowerLocal
            | ReadRule::FollowerWithToken => Freshness::Any,
        };
        let has_one_leader = reads == Freshness::Latest
            && under.faults().suspicions == 0
            && under.environment.clock_skew == 0
            && !under.restarts()
            && !under.changes_members();
        let mut reference = Reference::new(Consistency::Serializable(reads)).with_one_log();
        if self.reads_dirty() {
            reference = reference.with_dirty_reads();
        } else if has_one_leader {
            reference = reference.with_one_leader();
        }
        let is_ordered = self.orders_updates(under) && under.can_measure_ttls();
        // The scenario `diverged-log-holds-a-request-twice` shows why.
        let adds_twice = !is_ordered
            && self.may_diverge(under)
            && under.repeats_requests()
            && under.asks(|it| matches!(it, Operation::Add { .. }));
        (self.safeguards == Safeguards::ALL && !adds_twice)
            .then(|| if is_ordered { reference } else { self.lossy(under) })
    }
}

impl SingleLeader {
    /// Whether a restored member of a pair can lead an epoch again (`pair-leads-an-epoch-twice`).
    /// That takes a message from or to its earlier start, which nodes drop once they know the next.
    fn leads_twice(&self, under: &Conditions) -> bool {
        let holds_elections = self.elects_by_majority() && under.faults().suspicions > 0;
        self.replicas == 2 && holds_elections && !under.fences_forgotten_messages()
    }

    /// Whether both members of a pair can win one epoch (`pair-elects-two-leaders`). That takes
    /// three restarts that erase votes, and a vote for an earlier start, which nodes drop.
    fn elects_both(&self, under: &Conditions) -> bool {
        let FaultBudget { crashes, unclean_crashes, forgets, amnesias, .. } = under.faults();
        let mut erasures = forgets.saturating_add(amnesias);
        if self.erases_votes(&under.for_limits(self.members)) {
            erasures = erasures.saturating_add(crashes).saturating_add(unclean_crashes);
        }
        let is_ordered = under.environment.network == NetworkKind::Fifo;
        let is_pair = self.replicas == 2 || self.members.len() == 2;
        is_pair && self.elects_by_majority() && erasures >= 3 && !is_ordered
    }

    /// The reference for this log if it may lose updates. Where replicas can diverge, one may apply
    /// an entry to another state than its leader did, so that a refused condition holds there.
    #[must_use]
    pub fn lossy(&self, under: &Conditions) -> Reference {
        if self.may_diverge(under) {
            Reference::new(Consistency::LossyWithRetries)
        } else if self.orders_updates(under) {
            under.lossy().with_kept_updates()
        } else {
            under.lossy()
        }
    }

    fn may_diverge(&self, under: &Conditions) -> bool {
        let reasons = self.limited_by(&under.for_limits(self.members));
        let stalls = [TOO_FEW_ARE_LEFT, NONE_IS_IN_SYNC];
        reasons.iter().any(|it| it.property == CONVERGENCE && !stalls.contains(&it.when))
            || self.leads_twice(under)
    }

    /// Whether every leader continues the acknowledged updates of its predecessors.
    #[must_use]
    pub fn orders_updates(&self, under: &Conditions) -> bool {
        self.safeguards == Safeguards::ALL && !self.loses_commits(&under.for_limits(self.members))
    }

    /// Whether all safeguards are on, and everything that a replica says is on a disk that keeps
    /// its synced data.
    fn syncs(&self, under: &Conditions) -> bool {
        self.safeguards == Safeguards::ALL
            && self.persists_before_acknowledging()
            && self.truncation != Truncation::HighWatermark
            && under.disks_remember()
    }

    const fn writes_log(&self) -> bool {
        !matches!(self.persistence, Persistence::EpochOnly | Persistence::Nothing)
    }

    fn persists_before_acknowledging(&self) -> bool {
        let is_synced = self.persistence == Persistence::BeforeAck
            || self.sends_first() && self.can_send_first();
        is_synced && self.ack_means != AckMeans::Received
    }

    /// Whether each epoch has one leader, followers take its log, and a replica that restarts still
    /// has its votes and acknowledged entries, or goes through recovery.
    #[must_use]
    pub(crate) fn keeps_logs(&self, under: &Conditions) -> bool {
        // These are the limits that remain if no write could be lost in a failover.
        let careful = Self {
            ack: AckRule::Majority,
            ack_timeout: AckTimeout::Block,
            election: Election::Majority,
            ..*self
        };
        let is_written =
            !self.sends_first() || self.can_send_first() || under.faults().unclean_crashes == 0;
        let recovers = self.recovers_as_raft() && self.commits_by_majority();
        careful.orders_updates(under) && is_written && (recovers || under.disks_remember())
    }

    fn appoints_from_in_sync_set(&self) -> bool {
        self.election == Election::Appointed { unclean: false }
            && matches!(self.ack, AckRule::InSync { .. })
            && self.eviction == Eviction::Registered
    }

    /// Whether every later leader has every committed entry.
    #[must_use]
    pub fn keeps_commits(&self, under: &Conditions) -> bool {
        // Lemmas also speak of the leaders that could be elected.
        let mut faults = under.for_limits(self.members);
        faults.timeouts = true;
        // A replica may promote itself and lack entries while it is removed, but commits nothing.
        let has_impostor = self.has_impostors() && faults.change_members();
        self.keeps_logs(under) && self.guarantees(DURABILITY, &faults) && !has_impostor
    }

    /// Whether the property `elections-meet-write-quorums` holds. It counts the members that a
    /// candidate's whole log names.
    #[must_use]
    pub fn has_intersecting_quorums(&self, under: &Conditions) -> bool {
        self.keeps_commits(under)
            && (self.elects_by_majority() || self.members.len() == usize::from(self.replicas))
            && (self.changing != Changing::JointlyOnceCommitted || !under.changes_members())
    }

    /// Whether readers see only entries that every later leader has.
    #[must_use]
    pub(crate) fn shows_commits(&self, under: &Conditions) -> bool {
        self.keeps_commits(under) && !self.reads_dirty() && self.ack_means != AckMeans::Applied
    }

    /// Whether the property `linearizable` holds, which knows only keys without a TTL.
    #[must_use]
    pub(crate) fn reads_linearizably(&self, under: &Conditions) -> bool {
        self.reads_the_latest(under) && !under.expires_keys()
    }

    /// Whether a read returns the latest acknowledged update.
    #[must_use]
    pub fn reads_the_latest(&self, under: &Conditions) -> bool {
        self.keeps(LINEARIZABILITY, under)
    }

    /// Whether the cluster serves again once faults end, if enough replicas run.
    #[must_use]
    pub fn guarantees_progress(&self, under: &Conditions) -> bool {
        // The fault-free period heals a partial partition that the settings do not tolerate, unless
        // enough replicas reach each other. These may still renew the lease of a deaf leader:
        // `deaf-leader-renews-its-lease`.
        let mut faults = under.for_limits(self.members);
        faults.cut_links &= matches!(self.read, ReadRule::Lease { .. });
        self.safeguards == Safeguards::ALL
            && self.guarantees(PROGRESS, &faults)
            && !self.elects_both(under)
    }

    /// Whether the replicas catch up with each other once faults end, if enough of them run.
    #[must_use]
    pub fn guarantees_recovery(&self, under: &Conditions) -> bool {
        self.guarantees_progress(under) && !self.may_diverge(under)
    }
}
