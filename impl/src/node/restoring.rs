//! What a new disk holds with which a replica returns that has lost its own: the core of `node restore`.

use holdfast_models::multi_leader::convergent::{self, Convergent};
use holdfast_models::protocol::Protocol;
use holdfast_models::vocabulary::ReplicaId;

pub use super::rejoin::blank_in_doubt;
use super::rejoin::{nonce, starts_before};
use crate::disk::{Disk, DiskError, DiskIdentity, Journal, Store, Writing, succeed};
use crate::gateway::latest_start;

/// The durable state of another convergent replica, changed into one for the `lost` replica, with the latest of its starts
/// that has left a trace there. It continues after the last update of the lost replica. Nothing if it lacks one that it knows of.
///
/// The state is in doubt: other replicas may still hold early updates of the lost one, whose names it would use again.
#[must_use]
pub fn successor(
    policy: &Convergent,
    lost: ReplicaId,
    mut durable: convergent::Durable,
) -> Option<(convergent::Durable, u64)> {
    durable.taken = durable.delivered.counter(lost);
    let started =
        latest_start(lost.0, |client| durable.answered.get(&client).map(|last| last.request));
    let is_complete = durable.seen.latest(lost) == durable.taken;
    is_complete.then(|| (policy.doubting(&durable, true, nonce(0)).unwrap_or(durable), started))
}

/// Writes an unused disk. `durable` has request numbers of the replica's starts up to `started`: it ignores lower ones.
///
/// # Errors
/// If the disk fails.
pub fn fill<D: Disk, J: Journal>(
    disk: D,
    lost: DiskIdentity,
    durable: Option<&J>,
    started: u64,
) -> Result<(), DiskError> {
    succeed(&disk, lost, starts_before().max(started))?;
    let Some(durable) = durable else { return Ok(()) };
    let mut store = Store::open(disk, lost, u64::MAX, Writing::AtOnce)?;
    store.write(durable).and_then(|()| store.close())
}
