//! Keeps replicas from following a leader in an epoch that the leader has lost with its disk.
//!
//! A replica may promote itself, and be restored from a backup while its first `Append` is still in
//! flight. It then recovers from the old leader, and acknowledges that leader's writes. The late
//! `Append` has a later epoch, and would overwrite them.

use crate::Message;
use crate::machine::step_context::StepContext;
use holdfast_contract::vocabulary::{ClientId, Command, ReplicaId};

/// Whether `leader` sent `message` before a recovery of which this replica's log has the entry.
///
/// # Other settings
/// - `election anyone`, `election best-reachable`: a replica drops an `Append` or `Snapshot`,
///   without adopting its epoch, if its log has a recovery entry of the sender (rule 6.3) whose
///   nonce is greater than `m.incarnation`. A leader treats the sender like a non-member, in case
///   it still leads, for example in a cluster that was restored from one backup.
pub(super) fn is_from_a_lost_disk(
    step: &StepContext<'_>,
    leader: ReplicaId,
    message: &Message,
) -> bool {
    let (Message::Append { epoch, incarnation, .. } | Message::Snapshot { epoch, incarnation, .. }) =
        *message
    else {
        return false;
    };
    let (replica, owner) = (&*step.replica, ClientId::of(leader));
    // The log can be long, and needs no search once it ends with this leader's entries.
    if replica.durable.log.last_id().epoch == epoch {
        return false;
    }
    let nonce = |command: &Command| match *command {
        Command::Update { client, request, .. } => (client == owner).then_some(request),
        Command::NewEpoch => None,
    };
    let applied = replica.exposed.answered(owner).map(|last| last.request);
    let unapplied = replica.commands_after(replica.exposed.applied.position).filter_map(nonce);
    unapplied.chain(applied).any(|nonce| incarnation < nonce.0)
}
