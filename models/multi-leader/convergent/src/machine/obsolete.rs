//! Detects obsolete messages: those that can never again have an effect on their receiver. The
//! model checker drops them from the network, so that it has fewer states to explore.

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
            let (own, theirs) = (receiver.durable.generations, told.generations);
            policy.merge_is_idempotent()
                && told.delivered.is_subset(delivered)
                && are_known
                && theirs.current <= own.current
                && theirs.proposed <= own.proposed
                && told.incarnations.is_subset(&receiver.durable.incarnations)
        }
        (Message::Recovery(message), _) => message
            .answers()
            .is_some_and(|(attempt, _)| receiver.durable.recovering != Some(attempt)),
        (Message::State(_), Propagation::Events)
        | (Message::Events(_) | Message::Have(_), Propagation::States) => true,
        // All other messages count as never obsolete. That is the safe default, so a new kind of
        // message needs no arm here.
        _ => false,
    }
}
