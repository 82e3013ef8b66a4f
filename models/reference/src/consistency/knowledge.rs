//! Determines which updates a client had already seen when it sent a request.

use super::facts::unanswered;
use super::register::{Content, Effect};
use super::{History, OperationId, writers_of};
use holdfast_contract::vocabulary::Outcome;

/// Whether the client of `later` had seen update `id` by then, or `later` itself found it.
#[must_use]
pub fn has_seen(history: &History, later: OperationId, id: OperationId) -> bool {
    let own = later.session == id.session && later.index > id.index;
    own || (0..=later.index).any(|index| {
        let found = OperationId { session: later.session, index };
        writers_of(history, found).contains(&id) || shows_siblings_of(history, found, id)
    })
}

/// Whether read `found` showed siblings, and what update `id` wrote among them.
fn shows_siblings_of(history: &History, found: OperationId, id: OperationId) -> bool {
    let (Some(read), Some(update)) = (history.get(found), history.get(id)) else { return false };
    let Some(Outcome::Siblings(values)) = read.outcome() else { return false };
    let (_, effect) = unanswered(&update.operation);
    read.operation.key() == update.operation.key()
        && values.iter().any(|value| effect == Effect::Put(Content::of(value)))
}
