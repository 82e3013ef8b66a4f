//! The main logic of `node restore`: computes and writes the contents of a new disk for a replica
//! that has lost its own.

use holdfast_models::multi_leader::convergent::{self, Convergent};
use holdfast_models::protocol::Protocol;
use holdfast_models::vocabulary::ReplicaId;

pub use super::rejoin::blank_in_recovery;
use super::rejoin::{NO_NONCE, starts_before};
use crate::disk::{Disk, DiskError, DiskIdentity, Journal, Store, Writing, succeed};
use crate::gateway::latest_start;

/// Converts the durable state of another convergent replica into a state for the `lost` replica,
/// which continues numbering after the lost replica's last update. Also returns the highest boot
/// number of the lost replica that appears in that state. Returns `None` if the state has seen an
/// update of the lost replica that it has not delivered.
///
/// The new state is in recovery, because peers may still buffer updates of the lost replica that
/// arrived out of order, and whose ids it would reuse.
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
    is_complete.then(|| (policy.doubting(&durable, true, NO_NONCE).unwrap_or(durable), started))
}

/// Writes `durable` to an unused disk. The state holds request numbers from boots up to `started`,
/// so the replica has to continue with a higher boot number.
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
