//! Lists the limits under which the cluster stops serving although enough replicas run.

use crate::{
    AckMeans, AckRule, AckTimeout, Election, Joining, Persistence, ReadRule, Rejoin, SingleLeader,
    Truncation,
};
use holdfast_contract::settings::limits::{CONVERGENCE, Faults, Limit, PROGRESS};
use holdfast_contract::vocabulary::majority;

/// A condition under which replicas stay different although their logs do not diverge.
pub(crate) const NONE_IS_IN_SYNC: &str =
    "every replica in the in-sync set restarts, and may have lost entries";

/// The limits under which a cluster can stop serving for good.
pub(super) const STALLS: &[Limit<SingleLeader>] = &[
    Limit::new(
        "election",
        "some links stay cut, so that a leader which receives nothing still sends heartbeats",
        |it, faults| faults.cut_links && it.election != Election::PreVote && it.fails_over(faults),
        &[(PROGRESS, "deaf-leader-stays-in-office")],
    ),
    Limit::new(
        "persistence",
        "a restart erases a change of members",
        |it, faults| it.restarts_forget(faults) && faults.change_members(),
        &[(PROGRESS, "restarts-erase-the-members")],
    ),
    Limit::new(
        "ack-means",
        "a replica has left, and the others lose power before they have synced the last changes of members",
        |it, faults| {
            let is_stranded = it.elects_by_majority() || !faults.added.is_empty();
            let is_alone = faults.fewest_members <= 1 && is_stranded;
            let needs_leaver = !faults.removed.is_empty() && (is_alone || it.leaver_has_a_veto());
            it.ack_means == AckMeans::Received && faults.power_failures && needs_leaver
        },
        &[
            (PROGRESS, "power-failure-erases-a-removal"),
            (PROGRESS, "leaver-vetoes-after-a-power-failure"),
            (PROGRESS, "power-failure-erases-an-addition"),
        ],
    ),
    Limit::new(
        "truncation",
        "a restart truncates a committed change of members",
        |it, faults| {
            it.truncation == Truncation::HighWatermark && faults.restarts && faults.change_members()
        },
        &[(PROGRESS, "restart-truncates-the-members")],
    ),
    Limit::new(
        "truncation",
        "a follower keeps a change of members that conflicts with its leader's log",
        |it, faults| {
            let loses_entries = it.restarts_forget(faults) || faults.restored_disks > 0;
            let may_conflict = it.fails_over(faults) || loses_entries;
            it.truncation == Truncation::Never && may_conflict && faults.change_members()
        },
        &[(PROGRESS, "conflicting-removal-stays")],
    ),
    Limit::new(
        "persistence",
        NONE_IS_IN_SYNC,
        |it, faults| it.controller().is_some() && it.may_forget() && faults.restarts,
        &[(PROGRESS, "in-sync-set-runs-empty"), (CONVERGENCE, "in-sync-set-runs-empty")],
    ),
    Limit::new(
        "rejoin",
        "a replica that was restored from a backup votes for a second leader of one epoch",
        SingleLeader::votes_twice,
        &[(PROGRESS, "two-leaders-share-a-follower")],
    ),
    Limit::new(
        "persistence",
        "a restart erases a vote, so that one epoch has two leaders, and each needs the other, for example because all followers must acknowledge or the rest are lost",
        |it, faults| it.forgets_votes(faults) && it.needs_more_than_its_voters(faults),
        &[
            (PROGRESS, "forgotten-vote-elects-a-rival"),
            (PROGRESS, "rivals-lose-their-only-follower"),
            (PROGRESS, "rivals-follower-has-to-recover"),
        ],
    ),
    Limit::new(
        "joining",
        "a machine is lost, and a change of members is accepted that leaves too few running members",
        |it, faults| {
            let is_checked = it.joining == Joining::AsLearner && !faults.forced_removals;
            !is_checked && faults.change_members() && faults.lost_machines > 0
        },
        &[(PROGRESS, "change-leaves-too-few-members")],
    ),
    Limit::new(
        "",
        "all remaining members are restored from backups that still name a removed member",
        |_, faults| {
            let lost = faults.restored_disks + faults.lost_machines;
            faults.restored_disks > 0 && !faults.removed.is_empty() && lost >= faults.fewest_members
        },
        &[(PROGRESS, "backup-names-a-removed-member")],
    ),
    Limit::new(
        "witnesses",
        "an election needs a witness, which knows of an entry that a restored disk has lost",
        |it, faults| it.needs_a_witness(faults) && faults.restored_disks > 0,
        &[(PROGRESS, "witness-outlives-a-restored-copy")],
    ),
    Limit::new(
        "witnesses",
        "an election needs a witness, which knows of an entry that a restart has erased",
        |it, faults| {
            let erases = it.restarts_forget(faults) && it.persistence != Persistence::LogOnly
                || it.truncation == Truncation::HighWatermark && faults.restarts;
            it.needs_a_witness(faults) && erases
        },
        &[
            (PROGRESS, "witness-outlives-an-erased-entry"),
            (PROGRESS, "witness-outlives-a-truncated-entry"),
        ],
    ),
    Limit::new(
        "persistence",
        "replicas that store nothing restart, and so many have to recover that no majority is left",
        |it, faults| {
            let recovers = it.rejoin != Rejoin::Trusted && it.can_doubt();
            it.persistence == Persistence::Nothing && recovers && faults.restarts
        },
        &[(PROGRESS, "majority-restarts-without-disks")],
    ),
];

impl SingleLeader {
    /// Whether a restarted replica votes again, and can elect a second leader.
    fn forgets_votes(&self, faults: &Faults) -> bool {
        self.erases_votes(faults) && self.replicas >= 3
    }

    /// Whether a restart erases a vote, and no recovery follows.
    pub(crate) fn erases_votes(&self, faults: &Faults) -> bool {
        use Persistence::{Lazy, LogOnly, Nothing};
        let is_unsynced = matches!(self.persistence, Lazy | LogOnly | Nothing);
        let recovers =
            self.rejoin == Rejoin::AlwaysInDoubt && self.can_doubt() && self.commits_by_majority();
        is_unsynced && !recovers && self.restarts_forget(faults) && self.elects_by_majority()
    }

    /// Whether a leader stays in office, and needs a replica that has not voted for it. The
    /// scenarios `rivals-lose-their-witness` and `rivals-share-an-arbiter` show further cases.
    fn needs_more_than_its_voters(&self, faults: &Faults) -> bool {
        let members = self.members.len();
        let waits_for_in_sync = matches!(self.ack, AckRule::All | AckRule::InSync { .. })
            && self.ack_timeout != AckTimeout::Degrade;
        let serves_alone = self.copies_among(members) <= 1
            && !self.commits_by_majority()
            && !matches!(self.read, ReadRule::ReadIndex | ReadRule::Lease { .. });
        waits_for_in_sync
            || self.copies_among(members) > majority(members)
            || self.lag_limit.is_some()
            || !self.arbiters.is_empty()
            || self.strands_rivals(faults) && !serves_alone
    }

    /// Whether two leaders of one epoch can lose their only follower, and both stay in office.
    #[must_use]
    pub fn strands_rivals(&self, faults: &Faults) -> bool {
        self.forgets_votes(faults) && faults.lost_disks() > 0 && self.election == Election::Majority
    }

    fn needs_a_witness(&self, faults: &Faults) -> bool {
        let members = faults.fewest_members;
        !self.witnesses.is_empty()
            && members.saturating_sub(self.witnesses.len()) < majority(members)
    }
}
