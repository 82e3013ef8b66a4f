//! Renames the replicas in a configuration, for the model checker's symmetry reduction. For states
//! and messages, a derive macro generates the renaming.

use crate::SingleLeader;
use holdfast_contract::renaming::{Rename, Renaming};

impl Rename for SingleLeader {
    fn renamed(&self, by: &Renaming) -> Self {
        let [members, witnesses, arbiters] =
            [self.members, self.witnesses, self.arbiters].map(|set| set.renamed(by));
        Self { members, witnesses, arbiters, ..*self }
    }
}
