//! Obsolete messages: those that their receiver will never act on, so that exploration may drop them.

use super::message::RELAY;
use crate::{Disaster, HomeRegion, Message, Replica};
use holdfast_contract::vocabulary::ReplicaId;

/// See [`holdfast_contract::protocol::Protocol::is_obsolete`].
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
        Message::Recovered { nonce: RELAY, told: Some(_) } => false,
        Message::Recovered { nonce, .. } => {
            policy.disaster == Disaster::Wait && receiver.durable.doubt != Some(*nonce)
        }
        // A message that is not named above is never obsolete, so a new one needs no line here.
        _ => false,
    }
}
