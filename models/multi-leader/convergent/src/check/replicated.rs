//! Shows the replicas' data to the three invariants.

use crate::{Convergent, Kind, RegisterRule};
use holdfast_cluster::View;
use holdfast_cluster::invariants::Replicated;
use holdfast_contract::vocabulary::{Key, Outcome, ReplicaId};

impl Replicated for Convergent {
    fn copy(view: &View<'_, Self>, replica: ReplicaId, key: &Key) -> Option<Vec<Outcome>> {
        Some(Self::on_disk(&view.replica(replica)?.durable, key))
    }

    fn on_disk(durable: &Self::Durable, key: &Key) -> Vec<Outcome> {
        let Some(cell) = durable.cells.get(key) else { return Vec::new() };
        match cell.kind() {
            Some(Kind::Register) | None => {
                cell.register.versions().iter().map(|it| Outcome::Found(it.value.clone())).collect()
            }
            Some(Kind::Counter | Kind::Set | Kind::Text) => vec![cell.shown()],
        }
    }

    fn keeps_siblings(&self, has_contexts: bool) -> bool {
        has_contexts && self.register == RegisterRule::KeepAll
    }

    fn has_read_quorums(&self) -> bool {
        false
    }
}
