//! Renames the replicas in a configuration, for the model checker's symmetry reduction. For states
//! and messages, a derive macro generates the renaming.

use crate::{Election, SingleLeader};
use holdfast_contract::renaming::{Rename, Renaming};

impl Rename for SingleLeader {
    fn renamed(&self, by: &Renaming) -> Self {
        let [members, witnesses, arbiters] =
            [self.members, self.witnesses, self.arbiters].map(|set| set.renamed(by));
        // A replica's id decides which epochs it owns. No configuration assigns them differently,
        // so the result has no replicas, and the search does not treat replicas as interchangeable.
        let moves_owners = self.owns_epochs()
            && self.election != Election::Never
            && self.replica_ids().any(|id| id.renamed(by) != id);
        let replicas = if moves_owners { 0 } else { self.replicas };
        Self { replicas, members, witnesses, arbiters, ..*self }
    }
}
