//! Detects obsolete messages: those that can never again have an effect on their receiver. The
//! model checker drops them from the network, so that it has fewer states to explore.

use super::generation::Generation;
use super::reuse::is_marker;
use crate::{Convergent, Message, Propagation, Replica, Safeguard};

/// Whether `message` can never again affect `receiver`. See
/// [`holdfast_contract::protocol::Protocol::is_obsolete`].
pub(crate) fn is_obsolete(policy: &Convergent, message: &Message, receiver: &Replica) -> bool {
    let delivered = &receiver.durable.delivered;
    match (message, policy.propagation) {
        (Message::Events(events), Propagation::Events) => {
            policy.has(Safeguard::EventsAppliedOnce)
                && events.iter().all(|event| delivered.contains(event.dot))
        }
        (Message::State(told), Propagation::States) => {
            // Compare the client tables (each client's last request) as well as the applied
            // updates, because a refused request changes the client table without creating an
            // update.
            let mut answers = told.answered.iter();
            let are_known = answers.all(|(client, last)| {
                receiver.durable.answered.get(client).is_some_and(|own| own.request >= last.request)
            });
            let removed = &receiver.durable.removed;
            let is_later = |it: &Generation| it.of(&told.removed) > it.of(removed);
            let mut markers = told.removed.iter().filter(|(it, _)| is_marker(**it));
            policy.merge_is_idempotent()
                && told.delivered.is_subset(delivered)
                && are_known
                && !Generation::BOTH.iter().any(is_later)
                && markers.all(|(marker, first)| removed.get(marker).is_some_and(|it| it <= first))
        }
        (Message::Recovered { nonce, .. }, _) => receiver.durable.doubt != Some(*nonce),
        (Message::State(_), Propagation::Events)
        | (Message::Events(_) | Message::Have(_), Propagation::States) => true,
        // All other messages count as never obsolete. That is the safe default, so a new kind of
        // message needs no arm here.
        _ => false,
    }
}
