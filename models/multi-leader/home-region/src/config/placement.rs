//! Chooses each key's first home, the region that initially executes its updates. The choice
//! depends only on a hash of the key, so all regions agree on it without communicating.

use crate::HomeRegion;
use holdfast_contract::vocabulary::{Key, ReplicaId};

impl HomeRegion {
    /// The region that is the home of `key` until the key first moves.
    ///
    /// # Panics
    /// If there are no regions.
    #[must_use]
    pub fn first_home(&self, key: &Key) -> ReplicaId {
        let region = fingerprint(key.as_bytes()) % u64::from(self.replicas);
        ReplicaId(u8::try_from(region).expect("there are fewer regions than a byte can count"))
    }
}

/// The 64-bit FNV-1a hash (Fowler, Noll & Vo). Its result must be the same on every machine and in
/// every release.
fn fingerprint(bytes: &[u8]) -> u64 {
    bytes.iter().fold(0xcbf2_9ce4_8422_2325, |print, byte| {
        (print ^ u64::from(*byte)).wrapping_mul(0x0100_0000_01b3)
    })
}
