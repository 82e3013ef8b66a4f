//! Obsolete messages: those that their receiver will never act on, so that exploration may drop them.

use crate::{Message, Replica};

/// See [`holdfast_contract::protocol::Protocol::is_obsolete`].
pub(crate) fn is_obsolete(message: &Message, receiver: &Replica) -> bool {
    match message {
        // A transaction that is no longer pending never becomes pending again.
        Message::Granted { transaction, .. }
        | Message::Prepared(transaction)
        | Message::Refused(transaction) => !receiver.pending.contains_key(transaction),
        Message::Applied(transaction) => receiver.durable.decided.get(transaction).is_none(),
        Message::Disregarded(nonce) | Message::Recovered(nonce, _) => {
            receiver.durable.doubt != Some(*nonce)
        }
        // A message that is not named above is never obsolete, so a new one needs no line here.
        _ => false,
    }
}
