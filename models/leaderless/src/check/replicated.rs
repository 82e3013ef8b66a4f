//! Shows the replicas' data to the three invariants.

use super::predicates::homes;
use crate::{Leaderless, Register, Versions};
use holdfast_cluster::View;
use holdfast_cluster::invariants::Replicated;
use holdfast_contract::vocabulary::{Key, Outcome, ReplicaId};

impl Replicated for Leaderless {
    fn copy(view: &View<'_, Self>, replica: ReplicaId, key: &Key) -> Option<Vec<Outcome>> {
        let own = view.replica(replica).filter(|_| homes(view, key).contains(replica))?;
        Some(versions(own.durable.registers.get(key)))
    }

    fn on_disk(durable: &Self::Durable, key: &Key) -> Vec<Outcome> {
        let hints = durable.hints.iter().filter(|(hint, _)| hint.key == *key).map(|(_, it)| it);
        versions(hints.chain(durable.registers.get(key)))
    }

    fn keeps_siblings(&self, _: bool) -> bool {
        self.versions == Versions::Siblings
    }

    fn has_read_quorums(&self) -> bool {
        true
    }
}

fn versions<'a>(registers: impl IntoIterator<Item = &'a Register>) -> Vec<Outcome> {
    registers
        .into_iter()
        .flat_map(|it| &it.cells)
        .map(|it| Outcome::Found(it.value.clone()))
        .collect()
}
