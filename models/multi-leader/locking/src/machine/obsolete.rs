//! Identifies obsolete messages, which their receiver will ignore whenever they arrive. The model
//! checker drops such messages, so that it has fewer states to explore.

use crate::{Message, Replica};

/// Whether `receiver` will always ignore `message`. See
/// [`holdfast_contract::protocol::Protocol::is_obsolete`].
pub(crate) fn is_obsolete(message: &Message, receiver: &Replica) -> bool {
    match message {
        // A transaction that is no longer pending never becomes pending again.
        Message::Granted { transaction, .. }
        | Message::Prepared(transaction)
        | Message::Refused(transaction) => !receiver.pending.contains_key(transaction),
        // A recovery may bring a commit record back.
        Message::Applied(transaction) => {
            receiver.durable.decided.get(transaction).is_none()
                && receiver.durable.recovering.is_none()
        }
        Message::Disregarded(nonce) | Message::Recovered(nonce, _) => {
            receiver.durable.recovering != Some(*nonce)
        }
        // Treating a message as not obsolete is always correct, so a new kind of message needs no
        // arm here.
        _ => false,
    }
}
