//! Checks a recorded trace for one rule: the node may report a completed sync to the state machine
//! only after the disk has really synced that data.

use std::collections::VecDeque;

use crate::hosted::Hosted;

pub(super) struct OwnDisk<P: Hosted> {
    /// The latest durable state, if it was not written yet.
    persisted: Option<P::Durable>,
    /// For each unsynced write, the message that the state machine receives once that write is
    /// synced.
    unsynced: VecDeque<Option<P::Message>>,
    /// The message about a completed sync that the state machine may receive now.
    synced: Option<P::Message>,
}

impl<P: Hosted> Default for OwnDisk<P> {
    fn default() -> Self {
        Self { persisted: None, unsynced: VecDeque::new(), synced: None }
    }
}

impl<P: Hosted> OwnDisk<P> {
    pub(super) fn persist(&mut self, durable: P::Durable) {
        self.persisted = Some(durable);
    }

    pub(super) fn wrote(&mut self, protocol: &P) {
        let told = self.persisted.take().and_then(|durable| protocol.synced(&durable));
        self.unsynced.push_back(told);
    }

    /// Handles a sync of all writes but the last `unsynced`.
    pub(super) fn synced(&mut self, unsynced: u64) {
        while self.unsynced.len() as u64 > unsynced {
            self.synced = self.unsynced.pop_front().flatten().or_else(|| self.synced.take());
        }
    }

    /// Checks that a message about a completed sync is justified by the syncs in the trace.
    pub(super) fn tells(&mut self, message: &P::Message) -> Result<(), String> {
        if self.synced.take().as_ref() == Some(message) {
            return Ok(());
        }
        Err(format!(
            "the replica was notified of a sync ({message:?}) before its disk had synced that data"
        ))
    }
}
