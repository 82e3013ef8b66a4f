//! What a replica's own disk told it, in a trace: only what was synced by then.

use std::collections::VecDeque;

use crate::hosted::Hosted;

pub(super) struct OwnDisk<P: Hosted> {
    /// The latest durable state, if it was not written yet.
    persisted: Option<P::Durable>,
    /// For each unsynced write, what the replica is told once it is synced.
    unsynced: VecDeque<Option<P::Message>>,
    /// What it may be told now.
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

    /// Checks what the replica is told.
    pub(super) fn tells(&mut self, message: &P::Message) -> Result<(), String> {
        if self.synced.take().as_ref() == Some(message) {
            return Ok(());
        }
        Err(format!("the replica was told {message:?} before its disk had synced that"))
    }
}
