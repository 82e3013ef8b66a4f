//! Obsolete messages: those that their receiver will never act on, so that exploration may drop them.

use crate::{Convergent, Message, Propagation, Replica, Safeguard};

/// See [`holdfast_contract::protocol::Protocol::is_obsolete`].
pub(crate) fn is_obsolete(policy: &Convergent, message: &Message, receiver: &Replica) -> bool {
    let delivered = &receiver.durable.delivered;
    match (message, policy.propagation) {
        (Message::Events(events), Propagation::Events) => {
            policy.has(Safeguard::EventsAppliedOnce)
                && events.iter().all(|event| delivered.contains(event.dot))
        }
        (Message::State(told), Propagation::States) => {
            // A refusal is an answer without an update.
            let mut answers = told.answered.iter();
            let are_known = answers.all(|(client, last)| {
                receiver.durable.answered.get(client).is_some_and(|own| own.request >= last.request)
            });
            policy.merges_once() && told.delivered.is_subset(delivered) && are_known
        }
        (Message::Recovered { nonce, .. }, _) => receiver.durable.doubt != Some(*nonce),
        (Message::State(_), Propagation::Events)
        | (Message::Events(_) | Message::Have(_), Propagation::States) => true,
        // A message that is not named above is never obsolete, so a new one needs no line here.
        _ => false,
    }
}
