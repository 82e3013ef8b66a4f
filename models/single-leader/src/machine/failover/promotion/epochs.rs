//! Gives each epoch to one replica, like a ballot in Paxos.

use crate::FIRST_EPOCH;
use crate::machine::step_context::StepContext;
use holdfast_contract::vocabulary::{Epoch, ReplicaId, ReplicaSet};

/// The number of epochs in which each possible replica has one turn. The size of the cluster would
/// not do, because it changes.
const ROUND: u64 = ReplicaSet::CAPACITY as u64;

/// A number of epochs whose last round is reserved for one incarnation of restored replicas.
const BLOCK: u64 = 16 * ROUND;

/// The number of incarnations whose epochs all differ. A node's nonce has as many random values.
const INCARNATIONS: u64 = 1 << 16;

/// The only replica that may lead `epoch`.
pub(super) const fn owner(epoch: Epoch) -> ReplicaId {
    ReplicaId((epoch.0.wrapping_sub(FIRST_EPOCH.0) % ROUND) as u8)
}

/// The epoch in which this replica tries to become leader next. Two leaders of one epoch would
/// write different entries under the same log id, and no consistency check could detect that.
///
/// # Other settings
/// - `election never`, `election anyone`, `election best-reachable`, `election fenced`: each
///   epoch has one owner. Replica r owns the epochs r + 1, r + 17, r + 33 and so on, and starts
///   an election (rule 2.4) in the next epoch that it owns. A replica whose disk has lost data
///   may have led some of these epochs already. So if `incarnation` counts only such losses
///   (see rule 1.2) and is not 0, the replica uses only the epochs that equal
///   `r + 241 + 256 × incarnation` modulo 2²⁴. Any other replica skips the epochs that equal
///   `r + 241` modulo 256.
pub(super) fn next_epoch(step: &StepContext<'_>) -> Epoch {
    let durable = &step.replica.durable;
    let (own, next) = (FIRST_EPOCH.0 + u64::from(step.me.0), durable.epoch.next().0);
    let first = |rest: u64, period| next.saturating_add((rest + period - next % period) % period);
    let (reserved, incarnation) = (own + BLOCK - ROUND, durable.incarnation);
    Epoch(if incarnation > 0 && !step.policy.may_forget() {
        first(reserved + incarnation % INCARNATIONS * BLOCK, INCARNATIONS * BLOCK)
    } else if first(own, ROUND) == first(reserved, BLOCK) {
        first(own, ROUND).saturating_add(ROUND)
    } else {
        first(own, ROUND)
    })
}
