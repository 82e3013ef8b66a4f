//! Lists which properties are guaranteed under which settings and faults.

use crate::check::properties::*;
use crate::single_replica::STEPS_ARE_RIGHT;
use crate::{
    AckMeans, AckRule, AckTimeout, Changing, Election, Eviction, Joining, Persistence, ReadRule,
    Rejoin, Safeguards, SingleLeader, Truncation, Visibility,
};
use holdfast_cluster::answers::{Consistency, Freshness, Reference, Specified};
use holdfast_cluster::{Conditions, Promise, Property, Session};
use holdfast_contract::consistency::Guarantee;
use holdfast_contract::vocabulary::majority;

const WITH_A_THEOREM: &str = "with the settings that a theorem covers, where no key expires, and either no disk loses synced data or such a \
    replica goes through recovery while the members are fixed";

/// All guarantees of single-leader replication.
pub const PROMISES: &[Promise<SingleLeader>] = &[
    Promise::new(
        &[ANSWERS_ARE_ALLOWED, FINAL_READS_ARE_ALLOWED],
        "where no committed entry can be lost, readers see only committed entries, and no clock jumps while keys have TTLs",
        |policy, under| policy.reference(under).is_some(),
    ),
    Promise::new(
        &[MAKES_PROGRESS, REPLICAS_RECOVER],
        "where the conditions for `logs-match` are met, no committed entry can be lost, in-sync replicas sync before they acknowledge \
         or never restart, and, if a member is lost, new replicas join as learners and no removal is forced",
        SingleLeader::promises_progress,
    ),
    Promise::new(
        &[NO_ACKNOWLEDGED_UPDATE_IS_LOST, LEADERS_ARE_COMPLETE, ACKNOWLEDGED_LOGS_AGREE],
        "where every commit quorum overlaps every election quorum, and a replica whose disk loses synced data recovers from other members",
        SingleLeader::keeps_commits,
    ),
    Promise::new(
        &[ELECTIONS_MEET_WRITE_QUORUMS],
        "where no committed entry can be lost, and a membership change takes effect as soon as it is in the log",
        SingleLeader::has_intersecting_quorums,
    ),
    Promise::new(
        &[NO_READ_IS_UNDONE, READERS_SEE_A_PREFIX],
        "where no committed entry can be lost, and readers see only committed entries",
        SingleLeader::shows_commits,
    ),
    Promise::new(
        &[Property::guarantee(Guarantee::Linearizable)],
        "where readers see only committed entries, and a majority either confirms each read or grants a lease while \
         clocks stay within their skew",
        SingleLeader::reads_linearizably,
    ),
    Promise::new(
        &[ONE_LEADER_PER_EPOCH, LOGS_MATCH, REQUESTS_ARE_APPENDED_ONCE],
        "where a majority or a controller chooses leaders, followers truncate conflicting entries, and a replica whose \
         disk loses synced data recovers from other members",
        SingleLeader::keeps_logs,
    ),
    Promise::new(
        &[SOMEBODY_HOLDS_EVERY_ACKNOWLEDGED_UPDATE],
        "where no committed entry can be lost, and logs are written to disk",
        |policy, under| policy.keeps_commits(under) && policy.writes_log(),
    ),
    Promise::new(
        &[ACKNOWLEDGED_UPDATES_ARE_ON_DISK],
        "where no committed entry can be lost, entries are synced before they are acknowledged, and no disk is lost or loses synced data",
        |policy, under| {
            policy.keeps_commits(under)
                && policy.syncs(under)
                && under.lost() == 0
                && policy.ack_timeout != AckTimeout::Degrade
                && matches!(policy.eviction, Eviction::Never | Eviction::Registered)
                && !under.changes_members()
        },
    ),
    Promise::new(
        &[COMMITS_HAVE_A_QUORUM, FOLLOWERS_HOLD_WHAT_LEADERS_BELIEVE, DISKS_HOLD_WHAT_WAS_SAID],
        "where the conditions for `logs-match` are met, replicas sync before they acknowledge or vote, and no disk loses synced data",
        |policy, under| policy.keeps_logs(under) && policy.syncs(under),
    ),
    Promise::new(
        &[ELECTIONS_HAVE_A_QUORUM, CHANGES_WAIT_FOR_A_COMMIT, EPOCHS_NEVER_DECREASE],
        "where a majority elects the leader, members change one at a time, everything is synced, and no disk loses synced data",
        |policy, under| {
            policy.elects_by_majority() && !policy.changes_jointly() && policy.syncs(under)
        },
    ),
    Promise::new(
        &[CANDIDACIES_HAVE_A_QUORUM],
        "with pre-vote, where members change one at a time and no leader transfers its leadership",
        |policy, _| {
            policy.election == Election::PreVote
                && !policy.changes_jointly()
                && !policy.hands_over()
        },
    ),
    Promise::new(
        &[READS_HAVE_A_QUORUM],
        "where the conditions for `logs-match` are met, a membership change takes effect as soon as it is in the log, and no fixed \
         leader restarts",
        |policy, under| {
            // A fixed leader may count confirmations from before its restart, which is safe because
            // no other replica can lead.
            let resumes_its_epoch = policy.election == Election::Never && under.restarts();
            policy.keeps_logs(under)
                && policy.changing != Changing::JointlyOnceCommitted
                && !resumes_its_epoch
        },
    ),
    Promise::new(
        &[ACKNOWLEDGED_POSITIONS_NEVER_DECREASE],
        "where no committed entry can be lost, and no disk loses synced data",
        |policy, under| policy.keeps_commits(under) && under.disks_remember(),
    ),
    Promise::new(
        &[NEW_MEMBERS_HOLD_THE_LOG],
        "where new replicas join as learners, no committed entry can be lost, and no disk loses synced data",
        |policy, under| {
            policy.joining == Joining::AsLearner
                && policy.keeps_commits(under)
                && under.disks_remember()
        },
    ),
    Promise::new(
        &[WHOEVER_MAY_LEAD_IS_COMPLETE, LEADERS_WAIT_FOR_THE_REGISTERED],
        "where no committed entry can be lost, and a registry records the in-sync set",
        |policy, under| policy.keeps_commits(under) && policy.appoints_from_in_sync_set(),
    ),
    Promise::new(
        &[REPLICAS_ARE_WELL_FORMED, UNHEARD_LEADERS_LEAVE],
        "with all safeguards",
        |policy, _| policy.safeguards == Safeguards::ALL,
    ),
    Promise::new(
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
    Promise::new(&[REFINES_THE_PROOF], WITH_A_THEOREM, SingleLeader::has_a_theorem),
    Promise::new(&[STEPS_ARE_PROVED, STEPS_ARE_RIGHT], WITH_A_THEOREM, SingleLeader::has_a_theorem)
        .in_the_table(),
    Promise::new(
        &[HEARD_LEADERS_ARE_KEPT, LEADERS_CAN_BE_REPLACED, DEPOSED_LEADERS_ACKNOWLEDGE_NOTHING],
        "only in the scenarios that claim it",
        |_, _| false,
    )
    .in_the_table(),
    Promise::new(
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
    const GUARANTEES: &'static [Promise<Self>] = PROMISES;

    fn reference(&self, under: &Conditions) -> Option<Reference> {
        let reads = match self.read {
            _ if self.reads_the_latest(under) => Freshness::Latest,
            ReadRule::FollowerWithToken if under.all_clients_use(Session::WithToken) => {
                Freshness::Session
            }
            ReadRule::LeaderLocal
            | ReadRule::ReadIndex
            | ReadRule::Lease { .. }
            | ReadRule::FollowerLocal
            | ReadRule::FollowerWithToken => Freshness::Any,
        };
        let reference = Reference::new(Consistency::Serializable(reads)).with_one_log();
        let has_one_leader = reads == Freshness::Latest
            && under.faults().suspicions == 0
            && under.environment.clock_skew == 0
            && !under.restarts()
            && !under.changes_members();
        (self.shows_commits(under) && under.can_measure_ttls()).then_some(if has_one_leader {
            reference.with_one_leader()
        } else {
            reference
        })
    }
}

impl SingleLeader {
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

    /// Whether a replica that restarts still has its votes and acknowledged entries, or goes
    /// through recovery.
    fn remembers(&self, under: &Conditions) -> bool {
        let is_written = self.persists_before_acknowledging()
            || under.faults().unclean_crashes == 0
                && self.writes_log()
                && self.persistence != Persistence::LogOnly;
        let is_bound = self.needs_no_binding(under.faults().forgets);
        // A replica that was the only member has no peer to recover from, and cannot know that
        // others have joined since its disk was copied.
        let may_be_alone = under.changes_members() && under.fewest_members(self.members) == 1;
        let is_doubted = self.rejoin != Rejoin::Trusted
            && under.notices_forgetting()
            && is_bound
            && !may_be_alone;
        !under.restarts()
            || is_written
                && self.truncation != Truncation::HighWatermark
                && (under.disks_remember() || is_doubted)
    }

    /// Whether each epoch has one leader, and followers take its log.
    #[must_use]
    pub fn keeps_logs(&self, under: &Conditions) -> bool {
        let has_one_leader = self.elects_by_majority()
            || matches!(self.election, Election::Never | Election::Appointed { .. });
        self.safeguards == Safeguards::ALL
            && has_one_leader
            && self.truncation != Truncation::Never
            && self.remembers(under)
    }

    fn appoints_from_in_sync_set(&self) -> bool {
        self.election == Election::Appointed { unclean: false }
            && matches!(self.ack, AckRule::InSync { .. })
            && self.eviction == Eviction::Registered
    }

    /// Whether every later leader has every committed entry.
    #[must_use]
    pub fn keeps_commits(&self, under: &Conditions) -> bool {
        // The members may grow to all replicas.
        let most = if under.changes_members() { self.replicas.into() } else { self.members.len() };
        let meets_majorities = match self.ack {
            AckRule::Majority => true,
            AckRule::Followers(count) => {
                usize::from(count) + 1 + majority(most) > most && !under.changes_members()
            }
            AckRule::All => self.eviction == Eviction::Never,
            AckRule::Asynchronous | AckRule::InSync { .. } => false,
        };
        let are_inherited = self.election == Election::Never
            || self.elects_by_majority()
                && meets_majorities
                && self.ack_timeout != AckTimeout::Degrade
            || self.appoints_from_in_sync_set() && self.ack_timeout != AckTimeout::Degrade;
        self.keeps_logs(under) && are_inherited && self.outlasts_losses(under)
    }

    /// Whether the property `elections-meet-write-quorums` holds. It counts the members that a
    /// candidate's whole log names.
    #[doc(hidden)]
    #[must_use]
    pub fn has_intersecting_quorums(&self, under: &Conditions) -> bool {
        self.keeps_commits(under)
            && (self.changing != Changing::JointlyOnceCommitted || !under.changes_members())
    }

    /// Whether more replicas keep the data of an acknowledged update than may be lost or may lose
    /// synced data.
    fn outlasts_losses(&self, under: &Conditions) -> bool {
        let members = under.fewest_members(self.members);
        let copies = match self.ack {
            _ if self.ack_timeout == AckTimeout::Degrade => 1,
            AckRule::All if self.eviction == Eviction::Never => members,
            AckRule::Asynchronous | AckRule::All => 1,
            AckRule::Followers(count) => usize::from(count) + 1,
            AckRule::InSync { at_least } => at_least.into(),
            AckRule::Majority => majority(members).saturating_sub(self.witnesses.len()).max(1),
        };
        under.lost() + usize::from(under.faults().forgets) < copies
    }

    /// Whether readers see only entries that every later leader has.
    #[must_use]
    pub fn shows_commits(&self, under: &Conditions) -> bool {
        self.keeps_commits(under)
            && self.visibility != Visibility::Appended
            && self.ack_means != AckMeans::Applied
            && self.ack_timeout != AckTimeout::Expose
    }

    /// Whether the property `linearizable` holds, which knows only keys without a TTL.
    #[must_use]
    pub fn reads_linearizably(&self, under: &Conditions) -> bool {
        self.reads_the_latest(under) && !under.expires_keys()
    }

    /// Whether a read returns the latest acknowledged update.
    #[must_use]
    pub fn reads_the_latest(&self, under: &Conditions) -> bool {
        let is_confirmed = match self.read {
            ReadRule::ReadIndex => true,
            ReadRule::Lease { duration, promise } => {
                duration + 2 * under.environment.clock_skew <= promise
                    && under.faults().clock_jumps == 0
            }
            ReadRule::LeaderLocal | ReadRule::FollowerLocal | ReadRule::FollowerWithToken => false,
        };
        let is_shown = self.visibility == Visibility::Acknowledged || self.ack == AckRule::Majority;
        self.shows_commits(under) && self.elects_by_majority() && is_confirmed && is_shown
    }

    /// Whether the cluster serves again once faults end.
    #[must_use]
    pub fn promises_progress(&self, under: &Conditions) -> bool {
        let checks_changes = self.joining == Joining::AsLearner
            && self.ack == AckRule::Majority
            && self.elects_by_majority()
            && self.without_data().is_empty()
            && self.lag_limit.is_none()
            && !under.terms().any(|it| it.is_forced());
        // A replica that may have lost entries leaves the in-sync set when it restarts, so that set
        // can become empty.
        let may_empty_the_set =
            self.controller().is_some() && self.may_forget() && under.restarts();
        self.keeps_commits(under)
            && !may_empty_the_set
            && (checks_changes || !under.changes_members() || under.lost() == 0)
    }
}
