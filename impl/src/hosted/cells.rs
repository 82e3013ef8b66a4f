//! Statistics about the data of a convergent (CRDT) replica. They are updated incrementally, from
//! the changes since they were last computed.

use std::collections::hash_map::DefaultHasher;
use std::hash::{Hash, Hasher};

use holdfast_models::multi_leader::convergent::Cell;
use holdfast_models::vocabulary::{Key, Map};

/// Cached statistics of a convergent replica, with the data from which they were computed.
#[derive(Default)]
pub struct CellObserver {
    cells: Map<Key, Cell>,
    /// The sum of all cells' digests, independent of their order.
    pub(super) digest: u64,
    /// The number of keys at which readers see a value.
    pub(super) shown: usize,
    /// The number of erased elements of texts.
    pub(super) erased: usize,
}

impl CellObserver {
    pub(super) fn look_at(&mut self, cells: &Map<Key, Cell>) {
        for (key, after) in self.cells.differences(cells) {
            if let Some(before) = self.cells.get(key) {
                self.digest = self.digest.wrapping_sub(digest(key, before));
                self.shown -= usize::from(before.kind().is_some());
                self.erased -= erased(before);
            }
            if let Some(after) = after {
                self.digest = self.digest.wrapping_add(digest(key, after));
                self.shown += usize::from(after.kind().is_some());
                self.erased += erased(after);
            }
        }
        self.cells = cells.clone();
    }
}

fn erased(cell: &Cell) -> usize {
    cell.text.elements().filter(|element| element.value.is_none()).count()
}

/// A digest that is the same in every process of one build. Replicas that applied the same updates
/// hold the same cells, if the conflict rules converge.
fn digest(key: &Key, cell: &Cell) -> u64 {
    let mut hasher = DefaultHasher::new();
    (key, cell).hash(&mut hasher);
    hasher.finish()
}
