//! Stores how far each peer had got, so that a replica can detect an old copy of a peer's disk even
//! after its own restart.
//!
//! The numbers follow the payload of a record, so they are on the disk exactly when the effects of
//! the peer's messages are. A record has those that have changed, and the head of a segment has
//! all. Earlier releases ignore what follows a payload.

use std::collections::BTreeMap;

use holdfast_models::vocabulary::ReplicaId;

use super::files::with_payload;
use crate::lineage::Start;

/// For each peer, its latest boot with the number of records that it has reported as synced.
pub(crate) type Heard = BTreeMap<ReplicaId, Start>;

/// No `Option` or `bool` begins with this byte, so the numbers are not taken for a field that a
/// later release adds to a payload.
const TAG: u8 = 0xFF;

pub(super) fn append(payload: Vec<u8>, heard: &Heard) -> Vec<u8> {
    if heard.is_empty() { payload } else { with_payload(payload, &(TAG, heard)) }
}

/// The numbers in the `rest` of a record after its payload.
pub(super) fn read(rest: &[u8]) -> Heard {
    rest.strip_prefix(&[TAG]).and_then(|bytes| postcard::from_bytes(bytes).ok()).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use holdfast_models::multi_leader::convergent::Durable;

    use super::*;
    use crate::disk::{CrashDamage, DiskIdentity, FaultyDisk, Store, Writing};
    use crate::random::Random;

    #[test]
    fn what_was_heard_outlasts_crashes_and_snapshots_together_with_its_record() {
        let (disk, identity) = (FaultyDisk::default(), DiskIdentity { cluster: 1, replica: 0 });
        let heard = |peer, synced| (ReplicaId(peer), Start { count: 1, salt: 7, synced });
        for taken in 1..40 {
            let mut store: Store<_, Durable> =
                Store::open(disk.clone(), identity, 300, Writing::AtOnce).expect("it is ours");
            match store.durable() {
                Some(durable) => {
                    assert_eq!(*store.heard(), [heard(1, durable.taken), heard(2, 5)].into())
                }
                None => store.remember([heard(2, 5)].into_iter()),
            }
            store.remember([heard(1, taken)].into_iter());
            store.write(&Durable { taken, ..Durable::default() }).expect("there is room");
            if taken % 3 > 0 {
                store.sync().and_then(|()| store.maintain()).expect("there is room");
            }
            disk.crash(CrashDamage::Lost, &mut Random::new(0));
        }
    }
}
