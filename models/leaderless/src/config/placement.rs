//! Decides which replicas store a key, by consistent hashing on a ring (Karger et al. 1997;
//! DeCandia et al. 2007, §4.2).

use std::hash::Hasher;

use crate::Leaderless;
use holdfast_contract::vocabulary::{Key, ReplicaId, ReplicaSet};

/// The number of points (virtual nodes) that each replica has on the ring. More would spread keys
/// more evenly, but slow down lookups.
const POINTS: u8 = 16;

impl Leaderless {
    /// The preference list of `key`: all replicas, in the order in which they follow the key on the
    /// ring. The first n store the key, and the rest are its fallback replicas.
    #[must_use]
    pub fn preference(&self, key: &Key) -> Vec<ReplicaId> {
        let start = fingerprint(key.as_bytes());
        let mut ring: Vec<_> = (0..self.replicas)
            .flat_map(|id| (0..POINTS).map(move |point| (fingerprint(&[id, point]), id)))
            .map(|(point, id)| (point.wrapping_sub(start), ReplicaId(id)))
            .collect();
        ring.sort_unstable();
        let mut met = ReplicaSet::EMPTY;
        let mut order = Vec::with_capacity(usize::from(self.replicas));
        for (_, id) in ring {
            if !met.contains(id) {
                met = met.with(id);
                order.push(id);
            }
        }
        order
    }

    /// The n replicas that store `key`.
    #[must_use]
    #[doc(alias("preference list"))]
    pub fn homes(&self, key: &Key) -> ReplicaSet {
        if self.copies == self.replicas {
            return ReplicaSet::first(self.replicas);
        }
        self.preference(key).into_iter().take(usize::from(self.copies)).collect()
    }

    /// The fallback replicas of `key`, in order of preference. They keep hints when the key's own
    /// replicas do not answer.
    pub(crate) fn fallbacks(&self, key: &Key) -> impl Iterator<Item = ReplicaId> {
        self.preference(key).into_iter().skip(usize::from(self.copies))
    }
}

/// The position of `bytes` on the ring. It must be the same on every machine and in every release,
/// because it decides where keys are stored.
fn fingerprint(bytes: &[u8]) -> u64 {
    let mut fingerprint = Fingerprint::default();
    fingerprint.write(bytes);
    fingerprint.finish()
}

/// The 64-bit FNV-1a hash (Fowler, Noll & Vo), followed by Appleby's MurmurHash3 finaliser so that
/// short inputs spread evenly, too.
pub(crate) struct Fingerprint(u64);

impl Default for Fingerprint {
    fn default() -> Self {
        Self(0xcbf2_9ce4_8422_2325)
    }
}

impl Hasher for Fingerprint {
    fn write(&mut self, bytes: &[u8]) {
        for byte in bytes {
            self.0 = (self.0 ^ u64::from(*byte)).wrapping_mul(0x0100_0000_01b3);
        }
    }

    fn finish(&self) -> u64 {
        let mut mixed = self.0;
        mixed = (mixed ^ (mixed >> 33)).wrapping_mul(0xff51_afd7_ed55_8ccd);
        mixed = (mixed ^ (mixed >> 33)).wrapping_mul(0xc4ce_b9fe_1a85_ec53);
        mixed ^ (mixed >> 33)
    }
}
