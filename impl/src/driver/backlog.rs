//! Log entries and updates that wait for a busy link. The wire has few long messages in flight, so a far replica would get only as many
//! of them in a round trip. Merged, they fill the link (Nagle's algorithm, RFC 896).

use std::collections::BTreeMap;

use holdfast_models::vocabulary::ReplicaId;

use super::outbox::LONG;
use crate::hosted::Hosted;

/// The last message to each replica whose link is saturated.
pub(super) struct Backlog<P: Hosted>(BTreeMap<ReplicaId, P::Message>);

impl<P: Hosted> Default for Backlog<P> {
    fn default() -> Self {
        Self(BTreeMap::new())
    }
}

impl<P: Hosted> Backlog<P> {
    /// Keeps a message. Returns the one before it, if the two cannot be merged.
    pub(super) fn add(
        &mut self,
        protocol: &P,
        to: ReplicaId,
        message: P::Message,
    ) -> Option<P::Message> {
        let rest = match self.0.get_mut(&to) {
            Some(last) => protocol.coalesce(last, message, LONG)?,
            None => message,
        };
        self.0.insert(to, rest)
    }

    /// Removes the messages whose links have room again.
    pub(super) fn due(
        &mut self,
        is_saturated: impl Fn(ReplicaId) -> bool,
    ) -> Vec<(ReplicaId, P::Message)> {
        self.0.extract_if(.., |to, _| !is_saturated(*to)).collect()
    }
}
