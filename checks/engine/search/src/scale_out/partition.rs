//! Assigns each state to the worker (peer) of a distributed search that owns it, by a hash of the
//! state's contents.

use crate::step::parts::Parts;
use crate::store::cache::entry;

/// The assignment of states to peers, the same at all of them. Collisions of digests only affect
/// the balance.
pub(super) struct Partition {
    peers: u64,
    /// For each column, digests of parts by number; 0 for unknown ones.
    digests: Vec<Vec<u64>>,
}

impl Partition {
    pub(super) fn new(peers: usize, columns: usize) -> Self {
        Self { peers: peers as u64, digests: vec![Vec::new(); columns - 1] }
    }

    /// The owner of the state `row`.
    pub(super) fn owner(&mut self, parts: Parts<'_>, row: &[u32]) -> usize {
        let broken = u64::from(row[self.digests.len()]);
        let columns = self.digests.iter_mut().zip(row).enumerate();
        let digest = columns.fold(broken, |digest, (column, (known, id))| {
            let known = entry(known, *id as usize, 0);
            if *known == 0 {
                *known = parts.space.digest(column, *id).max(1);
            }
            mixed(digest ^ *known)
        });
        // The upper half, scaled to the number of peers.
        (((digest >> 32) * self.peers) >> 32) as usize
    }
}

const fn mixed(digest: u64) -> u64 {
    let mixed = digest.wrapping_mul(0x9e37_79b9_7f4a_7c15);
    mixed ^ mixed >> 29
}
