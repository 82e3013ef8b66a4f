//! Lists the limits under which the cluster stops serving although enough replicas run.

use crate::{Election, Joining, Persistence, ReadRule, SingleLeader};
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
        NONE_IS_IN_SYNC,
        |it, faults| it.controller().is_some() && it.may_forget() && faults.restarts,
        &[(PROGRESS, "in-sync-set-runs-empty"), (CONVERGENCE, "in-sync-set-runs-empty")],
    ),
    Limit::new(
        "persistence",
        "a restart erases a vote, so that one epoch has two leaders, and each needs the other, for example because all followers must acknowledge or the rest are lost",
        |it, faults| it.erases_votes(faults) && it.replicas >= 3 && it.needs_its_rival(faults),
        &[
            (PROGRESS, "forgotten-vote-elects-a-rival"),
            (PROGRESS, "rivals-lose-their-only-follower"),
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
];

impl SingleLeader {
    /// Whether a restart erases a vote.
    pub(crate) fn erases_votes(&self, faults: &Faults) -> bool {
        use Persistence::{Lazy, LogOnly, Nothing};
        let is_unsynced = matches!(self.persistence, Lazy | LogOnly | Nothing);
        is_unsynced && self.restarts_forget(faults) && self.elects_by_majority()
    }

    /// Whether a leader stays in office, and needs a replica that has not voted for it.
    fn needs_its_rival(&self, faults: &Faults) -> bool {
        let (members, copies) = (self.members.len(), self.copies_among(self.members.len()));
        let serves_alone = copies <= 1
            && !self.commits_by_majority()
            && !matches!(self.read, ReadRule::ReadIndex | ReadRule::Lease { .. });
        let is_stranded = faults.lost_disks() > 0 && self.election == Election::Majority;
        copies > majority(members) || is_stranded && !serves_alone
    }
}
