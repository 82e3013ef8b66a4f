//! The syncs of lazily written data, and the *notices* by which a replica learns of them.
//!
//! A node keeps handling inputs while its disk syncs. So a notice may arrive after further writes,
//! which it does not cover. The model therefore takes two steps: [`Action::Flush`](crate::Action)
//! syncs the disk and sends the notice, as a message from the replica to itself, and a later step
//! delivers that notice.
//!
//! On every kind of network, a notice arrives once, unless its replica crashes first. A replica has
//! at most one notice in flight. If the disk syncs more in the meantime, the next notice is sent
//! when that one arrives.

use crate::{Address, Body, Cluster, Envelope, Shared, State};
use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::ReplicaId;

impl<P: Protocol> Cluster<P> {
    /// Whether a sync can matter: some fault depends on what is synced, or the replica waits for
    /// it.
    pub(crate) fn can_flush(&self, state: &State<P>, replica: ReplicaId) -> bool {
        let (disk, faults) = (&state.place(replica).disk, self.environment.faults);
        let is_awaited =
            || disk.written.as_deref().and_then(|it| self.protocol.synced(it)).is_some();
        disk.written != disk.synced
            && (faults.unclean_crashes > 0 || faults.forgets > 0 || is_awaited())
    }

    /// Syncs what is written, and sends the notice.
    pub(crate) fn flush(&self, state: &mut State<P>, replica: ReplicaId) {
        let begun = self.begin(state.place(replica), None);
        let disk = &mut state.place_mut(replica).disk;
        disk.synced = disk.written.clone();
        self.end(state, replica, begun);
        let notice = self.notice(state, replica);
        self.send(state, notice);
    }

    /// The notice of what the disk of `replica` has synced, if that replica runs and wants one.
    pub(crate) fn notice(
        &self,
        state: &State<P>,
        replica: ReplicaId,
    ) -> Option<Shared<Envelope<P::Message>>> {
        let (place, own) = (state.place(replica), Address::Replica(replica));
        let synced = place.disk.synced.as_deref().filter(|_| place.process.is_some())?;
        let body = Body::Message(self.protocol.synced(synced)?);
        Some(Shared::new(Envelope { from: own, to: own, body }))
    }
}
