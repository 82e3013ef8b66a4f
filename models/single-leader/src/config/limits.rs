//! Lists the settings and faults under which single-leader replication gives up a guarantee.
//!
//! `check` demands every guarantee of a checked design wherever no limit applies. So if it finds a
//! violation, fix the protocol. Add a limit only if a published system of that design has it too,
//! and show it in a scenario.

use super::shortages::SHORTAGES;
use super::stalls::STALLS;
use crate::{
    AckMeans, AckRule, AckTimeout, Election, Eviction, Persistence, ReadRule, Rejoin, SingleLeader,
    Truncation, Visibility,
};
use holdfast_contract::settings::limits::{
    CONVERGENCE, DURABILITY, FRESH_READS, Faults, INTERSECTION, LASTING_READS, LINEARIZABILITY,
    Limit, Outage, PROGRESS,
};
use holdfast_contract::settings::{Deployed, GivenUp};
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet, majority};

/// The limits under which a later leader can lack an acknowledged write.
const LOSSES: &[Limit<SingleLeader>] = &[
    Limit::new(
        "ack",
        "another replica takes over from a leader that has not waited for any follower",
        |it, faults| it.fails_over(faults) && it.ack == AckRule::Asynchronous,
        &[(DURABILITY, "design-asynchronous-write")],
    ),
    Limit::new(
        "ack-timeout",
        "another replica takes over from a leader that has stopped waiting for its followers",
        |it, faults| it.fails_over(faults) && it.ack_timeout == AckTimeout::Degrade,
        &[(DURABILITY, "leader-stops-waiting")],
    ),
    Limit::new(
        "ack",
        "replicas that have not acknowledged a write are enough to elect a leader",
        |it, faults| it.elects_by_majority() && it.misses_commits(faults),
        &[(DURABILITY, "majority-of-five-elects")],
    ),
    Limit::new(
        "election",
        "a replica that has not acknowledged a write can become leader",
        |it, faults| !it.elects_by_majority() && it.misses_commits(faults),
        &[(DURABILITY, "design-semi-synchronous-write")],
    ),
    Limit::new(
        "ack-means",
        "a power failure erases entries that a follower has acknowledged without syncing them",
        |it, faults| it.ack_means == AckMeans::Received && faults.power_failures,
        &[(DURABILITY, "follower-acknowledges-from-memory")],
    ),
    Limit::new(
        "persistence",
        "a restart erases entries, epochs or votes that were not synced",
        SingleLeader::restarts_forget,
        &[
            (DURABILITY, "majority-on-lazy-disks"),
            (CONVERGENCE, "leader-resumes-without-its-entries"),
        ],
    ),
    Limit::new(
        "truncation",
        "a follower keeps entries that conflict with its leader's",
        |it, faults| it.truncation == Truncation::Never && it.may_truncate(faults),
        &[(DURABILITY, "conflicting-entries-stay"), (CONVERGENCE, "conflicting-entries-stay")],
    ),
    Limit::new(
        "rejoin",
        "a replica whose disk was restored from a backup takes part without recovering first",
        SingleLeader::trusts_backups,
        &[
            (DURABILITY, "disk-returns-to-an-older-copy"),
            (CONVERGENCE, "restored-replica-votes-twice"),
            (PROGRESS, "two-leaders-share-a-follower"),
        ],
    ),
    Limit::new(
        "",
        "a disk loses synced data, and its replica does not detect that",
        |_, faults| faults.undetected_losses,
        &[(DURABILITY, "older-copy-looks-whole"), (CONVERGENCE, "unnoticed-copy-votes-twice")],
    ),
    Limit::new(
        "",
        "the controller's disk loses synced data",
        SingleLeader::controller_forgets,
        &[
            (DURABILITY, "controller-returns-to-a-backup"),
            (CONVERGENCE, "controller-repeats-an-epoch"),
        ],
    ),
];

/// What follows from each of [`LOSSES`].
const CONSEQUENCES: &[Limit<SingleLeader>] = &[
    Limit::new(
        "",
        "a new leader can lack an acknowledged write",
        SingleLeader::loses_commits,
        &[
            (FRESH_READS, "read-after-a-lost-write"),
            (LINEARIZABILITY, "read-after-a-lost-write"),
            (LASTING_READS, "read-before-a-lost-write"),
        ],
    ),
    Limit::new(
        "",
        "replicas that are cut off can serve without an acknowledged write",
        |it, faults| it.loses_commits(&with_failovers(faults)),
        &[(INTERSECTION, "design-asynchronous-write")],
    ),
];

/// The condition that `check` decides in each state, for the property `replicas-recover`.
pub(crate) const TOO_FEW_ARE_LEFT: &str =
    "too few replicas are left to commit the writes that only some of them have applied";

/// The limits under which replicas stay different, or the last copy of a write is destroyed.
const DAMAGE: &[Limit<SingleLeader>] = &[
    Limit::new(
        "ack",
        "as many disks are destroyed or restored as have stored a write",
        |it, faults| {
            let members = faults.fewest_members;
            faults.lost_machines + faults.restored_disks >= it.copies_among(members).max(1)
        },
        &[(DURABILITY, "design-asynchronous-lost-machine")],
    ),
    Limit::new(
        "election",
        "a removed replica promotes itself, and an operator forces it to remove members that have removed it, or all those members have been replaced",
        |it, faults| {
            let removes_all = it.members.union(faults.added).is_subset(faults.removed);
            // Enough replicas are removed to commit on their own, and they remove one more.
            let are_enough = faults.removed.len() > it.copies_among(it.members.len().max(2));
            let are_replaced = it.members.is_subset(faults.removed) && !faults.added.is_empty();
            let splits = (removes_all || are_enough) && (faults.forced_removals || are_replaced);
            it.may_split() && splits && it.fails_over(faults)
        },
        &[(CONVERGENCE, "forced-removal-forms-a-cluster")],
    ),
    Limit::new(
        "",
        TOO_FEW_ARE_LEFT,
        |it, faults| it.stalling_setting(faults).is_some(),
        &[(CONVERGENCE, "survivors-cannot-commit")],
    ),
];

/// The limits of reads where no write is lost.
const STALE_READS: &[Limit<SingleLeader>] = &[
    Limit::new(
        "read",
        "a follower answers a read before it has applied an acknowledged write",
        |it, faults| {
            let applies =
                it.ack_means == AckMeans::Applied || it.visibility == Visibility::Appended;
            it.reads_anywhere() && !(applies && it.waits_for_all() && faults.removed.is_empty())
        },
        &[(FRESH_READS, "design-asynchronous-read"), (LINEARIZABILITY, "red-packet")],
    ),
    Limit::new(
        "read",
        "a deposed leader answers a read without asking the other replicas",
        |it, faults| it.read == ReadRule::LeaderLocal && it.hides_failovers(faults),
        &[
            (FRESH_READS, "leader-reads-without-asking"),
            (LINEARIZABILITY, "leader-reads-without-asking"),
        ],
    ),
    Limit::new(
        "read",
        "a lease outlasts the promise of a follower, by its setting or because of a clock",
        |it, faults| {
            let ReadRule::Lease { duration, promise } = it.read else { return false };
            (duration + 2 * faults.clock_skew > promise || faults.clock_jumps)
                && it.hides_failovers(faults)
        },
        &[
            (FRESH_READS, "lease-outlives-its-promise"),
            (LINEARIZABILITY, "lease-outlives-its-promise"),
        ],
    ),
    Limit::new(
        "visibility",
        "a write is acknowledged before the majority has it that makes it visible",
        SingleLeader::shows_late,
        &[
            (FRESH_READS, "acknowledged-write-stays-invisible"),
            (LINEARIZABILITY, "acknowledged-write-stays-invisible"),
            (INTERSECTION, "acknowledged-write-stays-invisible"),
        ],
    ),
    Limit::new(
        "visibility",
        "no majority is left to make an acknowledged write visible",
        |it, faults| it.shows_late(faults) && 2 * faults.lost_machines >= faults.fewest_members,
        &[(DURABILITY, "acknowledged-write-stays-invisible")],
    ),
];

/// The limits under which a read shows an entry that is not committed.
const DIRTY_READS: &[Limit<SingleLeader>] = &[
    Limit::new(
        "visibility",
        "a read shows an entry that has only been appended",
        |it, _| it.visibility == Visibility::Appended,
        &[
            (LASTING_READS, "readers-see-what-is-appended"),
            (LINEARIZABILITY, "appended-entry-disappears"),
        ],
    ),
    Limit::new(
        "ack-means",
        "a read at a follower shows an entry that other followers lack",
        |it, _| it.ack_means == AckMeans::Applied && it.reads_anywhere(),
        &[
            (LASTING_READS, "applied-entry-disappears"),
            (LINEARIZABILITY, "applied-entry-disappears"),
        ],
    ),
    Limit::new(
        "ack-timeout",
        "a read shows an entry whose acknowledgements have timed out",
        |it, _| it.ack_timeout == AckTimeout::Expose,
        &[
            (LASTING_READS, "indeterminate-update-is-shown"),
            (LINEARIZABILITY, "exposed-entry-disappears"),
        ],
    ),
];

/// The settings that lose data, and that no checked design or preset has.
pub(super) const HAZARDS: &[Limit<SingleLeader>] = &[Limit::new(
    "truncation",
    "a restart removes entries that are committed, although the replica does not know that",
    |it, faults| it.truncation == Truncation::HighWatermark && it.may_truncate(faults),
    &[(DURABILITY, "truncation-to-the-high-watermark")],
)];

pub(super) const LIMITS: &[&[Limit<SingleLeader>]] =
    &[LOSSES, DAMAGE, STALE_READS, DIRTY_READS, CONSEQUENCES, SHORTAGES, STALLS];

/// Any part of a cluster may be cut off, and then time out.
fn with_failovers(faults: &Faults) -> Faults {
    let mut faults = *faults;
    faults.timeouts = true;
    faults
}

impl SingleLeader {
    /// What the limits withhold under `faults`. A consequence of lost writes or of a stall is put
    /// down to the setting that causes them.
    pub(crate) fn limited_by(&self, faults: &Faults) -> Vec<GivenUp> {
        let loss = self.cause_of_loss(&with_failovers(faults));
        let applying = Self::hazards_and_limits().filter(|it| (it.applies)(self, faults));
        let mut all = Vec::from_iter(applying.flat_map(Limit::given_up));
        for reason in &mut all {
            if CONSEQUENCES.iter().any(|it| it.when == reason.when) {
                reason.setting = loss.map_or("ack", |it| it.setting);
            } else if reason.when == TOO_FEW_ARE_LEFT {
                reason.setting = self.stalling_setting(faults).unwrap_or_default();
            }
        }
        all
    }

    /// Whether a later leader can lack an acknowledged write.
    #[must_use]
    pub(crate) fn loses_commits(&self, faults: &Faults) -> bool {
        self.cause_of_loss(faults).is_some()
    }

    fn cause_of_loss(&self, faults: &Faults) -> Option<&'static Limit<Self>> {
        HAZARDS.iter().chain(LOSSES).find(|it| (it.applies)(self, faults))
    }

    /// Whether a read can show an entry that is not committed.
    #[must_use]
    pub fn reads_dirty(&self) -> bool {
        DIRTY_READS.iter().any(|it| (it.applies)(self, &Faults::default()))
    }

    /// Whether the members that run after `outage` are enough to serve.
    #[must_use]
    pub fn serves_despite(&self, outage: Outage) -> bool {
        self.shortage(outage).is_none()
    }

    fn shortage(&self, outage: Outage) -> Option<&'static Limit<Self>> {
        let mut faults = Faults::default();
        faults.outage = Some(outage);
        SHORTAGES.iter().find(|it| (it.applies)(self, &faults))
    }

    /// Whether another replica may become leader.
    pub(super) fn fails_over(&self, faults: &Faults) -> bool {
        let has_cause = faults.timeouts || faults.restarts || faults.cut_links;
        self.election != Election::Never
            && self.replicas > 1
            && (has_cause || faults.lost_machines > 0 || !faults.removed.is_empty())
    }

    /// Whether a follower may have entries that its leader lacks.
    fn may_truncate(&self, faults: &Faults) -> bool {
        self.fails_over(faults) || faults.restarts
    }

    fn most_members(&self, faults: &Faults) -> usize {
        self.members.union(faults.added).intersection(ReplicaSet::first(self.replicas)).len()
    }

    /// Whether a leader can be chosen without any replica that has acknowledged a write.
    fn misses_commits(&self, faults: &Faults) -> bool {
        let voters = |members: usize| match self.election {
            Election::Majority | Election::PreVote => majority(members),
            Election::Fenced => members.saturating_sub(1).max(1),
            Election::Never | Election::Anyone | Election::BestReachable => 1,
            Election::Appointed { .. } => 1,
        };
        let is_registered = self.registers_successors();
        // Fewer members can be worse: one of two fenced replicas takes over alone.
        let is_missed = (faults.fewest_members.max(1)..=self.most_members(faults)).any(|members| {
            // A candidate may count without a member that has stored the write.
            let counted = members - usize::from(!faults.removed.is_empty());
            self.copies_among(members) + voters(counted) <= members
        });
        let is_raft = self.ack == AckRule::Majority && self.elects_by_majority();
        self.fails_over(faults) && is_missed && !is_raft && !is_registered
    }

    /// Whether a controller knows which replicas have every acknowledged write, and appoints only
    /// those.
    fn registers_successors(&self) -> bool {
        self.election == Election::Appointed { unclean: false }
            && matches!(self.ack, AckRule::All | AckRule::InSync { .. })
            && matches!(self.eviction, Eviction::Never | Eviction::Registered)
    }

    pub(super) fn restarts_forget(&self, faults: &Faults) -> bool {
        match self.persistence {
            Persistence::BeforeAck => false,
            Persistence::WhileSending | Persistence::InParallel => {
                !self.can_send_first() && faults.power_failures
            }
            Persistence::Lazy => faults.power_failures,
            Persistence::EpochOnly | Persistence::LogOnly | Persistence::Nothing => faults.restarts,
        }
    }

    /// Whether a replica recovers before it takes part, if it detects that its disk has lost data.
    fn recovers_from(&self, faults: &Faults) -> bool {
        match self.controller() {
            // The last replica that may lead is trusted.
            Some(_) => {
                self.registers_successors()
                    && faults.restored_disks < self.copies_among(self.members.len())
            }
            None => self.rejoin != Rejoin::Trusted,
        }
    }

    fn controller_forgets(&self, faults: &Faults) -> bool {
        faults.restored_disks > 0 && self.controller().is_some_and(|it| !faults.spared.contains(it))
    }

    /// Whether a restored replica may take part without a recovery.
    fn trusts_backups(&self, faults: &Faults) -> bool {
        faults.restored_disks > 0 && !self.recovers_from(faults)
    }

    /// The setting because of which the replicas that are lost or recovering can leave too few to
    /// serve.
    fn stalling_setting(&self, faults: &Faults) -> Option<&'static str> {
        let recovering = match self.rejoin {
            Rejoin::Trusted => 0,
            Rejoin::AlwaysInDoubt if faults.restarts => return Some("rejoin"),
            Rejoin::InDoubt | Rejoin::AlwaysInDoubt => faults.restored_disks,
        };
        let count = (faults.lost_machines + recovering).min(self.replicas.into());
        if count == 0 {
            return None;
        }
        let participants = self.replicas + u8::from(self.controller().is_some());
        let shortage = (0..participants).find_map(|first| {
            let mut ids = (first..).take(count).map(|id| ReplicaId(id % participants));
            let down = ids.by_ref().take(faults.lost_machines).collect();
            let mut outage = faults.leaving(down, self.members).outage?;
            outage.recovering = ids.collect();
            self.shortage(outage)
        });
        shortage.map(|it| it.setting).or(faults.change_members().then_some("members"))
    }

    /// Whether a write can be committed without the old leader noticing that it is deposed.
    fn hides_failovers(&self, faults: &Faults) -> bool {
        self.fails_over(faults) && !(self.waits_for_all() && faults.removed.is_empty())
    }

    fn shows_late(&self, faults: &Faults) -> bool {
        let members = self.most_members(faults);
        self.visibility == Visibility::Committed
            && !self.commits_by_majority()
            && self.copies_among(members) < majority(members)
    }
}
