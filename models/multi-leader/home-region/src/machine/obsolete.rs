//! Detects obsolete messages: those that can never again have an effect on their receiver. The
//! model checker drops them from the network, so that it has fewer states to explore.

use crate::{Disaster, HomeRegion, Message, Replica};
use holdfast_contract::vocabulary::ReplicaId;

/// Whether `message` can never again affect `receiver`. See
/// [`holdfast_contract::protocol::Protocol::is_obsolete`].
pub(crate) fn is_obsolete(
    policy: &HomeRegion,
    message: &Message,
    from: ReplicaId,
    receiver: &Replica,
) -> bool {
    match message {
        Message::Entries(entries) => {
            let applied = receiver.durable.applied(from);
            let is_sign_of_life = policy.disaster == Disaster::TakeOver;
            !is_sign_of_life && entries.iter().all(|entry| entry.number <= applied)
        }
        Message::Recovery(message) => {
            let is_over = |(attempt, _)| receiver.durable.recovering != Some(attempt);
            policy.disaster == Disaster::Wait && message.answers().is_some_and(is_over)
        }
        // All other messages count as never obsolete. That is the safe default, so a new kind of
        // message needs no arm here.
        _ => false,
    }
}
