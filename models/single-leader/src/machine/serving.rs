//! Decides whether a leader can serve clients, given the members that it can reach.

use crate::{Accepting, AckRule, AckTimeout, Leader, ReadRule, Replica, Role, SingleLeader};
use holdfast_contract::vocabulary::ReplicaSet;

impl SingleLeader {
    /// Whether `replica` could commit updates and answer reads if only the members in `heard`,
    /// which include `replica`, can communicate. Always true if `replica` is not a leader, because
    /// only the leader can decide that.
    #[must_use]
    pub fn can_serve(&self, replica: &Replica, heard: ReplicaSet) -> bool {
        let Role::Leader(leader) = &replica.role else { return true };
        self.can_acknowledge(replica, leader, heard)
            && (!self.needs_confirmation() || self.can_decide(replica, heard))
    }

    fn can_acknowledge(&self, replica: &Replica, leader: &Leader, heard: ReplicaSet) -> bool {
        if leader.degraded || self.ack_timeout == AckTimeout::Degrade {
            return true;
        }
        match self.ack {
            AckRule::Asynchronous => true,
            AckRule::Followers(count) => {
                heard.intersection(replica.members).len() > usize::from(count)
            }
            AckRule::All => leader.awaited(replica.members).is_subset(heard),
            AckRule::InSync { at_least } => {
                leader.surely_in_sync().len() >= usize::from(at_least)
                    && leader.awaited(replica.members).is_subset(heard)
            }
            // Leave out the arbiters, which vote but acknowledge no entries.
            AckRule::Majority => self.can_decide(replica, heard.difference(self.arbiters)),
        }
    }

    /// Whether a leader needs a majority's confirmation before it answers reads or accepts updates.
    const fn needs_confirmation(&self) -> bool {
        matches!(self.read, ReadRule::ReadIndex | ReadRule::Lease { .. })
            || matches!(self.accepting, Accepting::WhileLeased)
    }
}
