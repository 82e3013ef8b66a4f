//! Derives from the settings which replicas take part in a commit, and which in a failover.

use crate::{AckRule, AckTimeout, Election, Eviction, SingleLeader};
use holdfast_contract::vocabulary::majority;

impl SingleLeader {
    /// Whether every member has to acknowledge every write.
    pub(crate) fn waits_for_all(&self) -> bool {
        // No count that a setting names is this large.
        let members = usize::from(u8::MAX) + 2;
        self.copies_among(members) == members
    }

    /// The fewest replicas that have the data of an acknowledged write, among so many `members`.
    pub(super) fn copies_among(&self, members: usize) -> usize {
        let at_least = match self.ack {
            _ if self.ack_timeout == AckTimeout::Degrade => return 1,
            AckRule::Asynchronous => return 1,
            AckRule::Followers(count) => return usize::from(count) + 1,
            AckRule::Majority => return majority(members).saturating_sub(self.witnesses.len()),
            AckRule::All => 1,
            AckRule::InSync { at_least } => usize::from(at_least),
        };
        match (self.eviction, self.controller()) {
            // A controller takes each deposed leader out of the in-sync set.
            (Eviction::Local, _) | (_, Some(_)) => at_least,
            (Eviction::Deposed, None) => at_least.max(members - 1),
            (Eviction::Never | Eviction::Registered, None) => members,
        }
    }

    /// Whether a replica may become leader without the consent of a majority or a controller.
    pub(crate) const fn owns_epochs(&self) -> bool {
        !self.elects_by_majority() && self.controller().is_none()
    }

    /// Whether a replica that is being removed may be the only one with an acknowledged write, and
    /// can keep the others from electing a leader without it.
    pub(crate) fn leaver_has_a_veto(&self) -> bool {
        let is_dispensable = self.waits_for_all() || self.ack == AckRule::Asynchronous;
        !is_dispensable && matches!(self.election, Election::BestReachable | Election::Fenced)
    }

    /// Whether a voter answers the vote requests that it refuses, even those of an earlier epoch.
    pub(crate) const fn sends_refusals(&self) -> bool {
        matches!(self.election, Election::BestReachable | Election::Fenced)
    }

    /// Whether a leader may commit an entry that none of its followers has.
    pub(crate) fn commits_alone(&self) -> bool {
        self.ack == AckRule::Asynchronous || self.ack_timeout == AckTimeout::Degrade
    }

    /// Whether a leader that a majority has elected may commit entries that no majority has.
    pub(crate) const fn may_outrun_majority(&self) -> bool {
        self.elects_by_majority() && !self.commits_by_majority()
    }

    /// Whether replicas that the members have removed can commit the removal of those members.
    pub(crate) fn may_split(&self) -> bool {
        let is_unfenced = matches!(self.election, Election::Anyone | Election::BestReachable);
        is_unfenced && !self.waits_for_all() || self.has_impostors() && self.commits_alone()
    }

    /// Whether a replica can become leader although the members have removed it.
    pub(crate) const fn has_impostors(&self) -> bool {
        self.owns_epochs() && !matches!(self.election, Election::Never)
    }
}
