//! Shows the replicas' data to the three invariants.

use crate::{Cell, Convergent, RegisterRule};
use holdfast_cluster::View;
use holdfast_cluster::invariants::Replicated;
use holdfast_contract::vocabulary::{Key, Outcome, ReplicaId};

impl Replicated for Convergent {
    fn copy(view: &View<'_, Self>, replica: ReplicaId, key: &Key) -> Option<Vec<Outcome>> {
        Some(Self::on_disk(&view.replica(replica)?.durable, key))
    }

    fn on_disk(durable: &Self::Durable, key: &Key) -> Vec<Outcome> {
        let Some(cell) = durable.cells.get(key) else { return Vec::new() };
        let versions = cell.register.versions().iter().map(|it| Outcome::Found(it.value.clone()));
        let others = [
            Cell { counter: cell.counter.clone(), ..Cell::default() },
            Cell { set: cell.set.clone(), ..Cell::default() },
            Cell { text: cell.text.clone(), ..Cell::default() },
        ];
        let others = others.iter().filter(|it| it.kind().is_some()).map(Cell::shown);
        versions.chain(others).collect()
    }

    fn resets_locally(&self) -> bool {
        true
    }

    fn keeps_siblings(&self, has_contexts: bool) -> bool {
        has_contexts && self.register == RegisterRule::KeepAll
    }

    fn has_read_quorums(&self) -> bool {
        false
    }
}
