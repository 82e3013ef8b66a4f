//! Finds out whether a convergent replica that may have reused ids holds the same data as its
//! peers.
//!
//! The states that peers send during a recovery cannot show that, because a peer may accept further
//! writes before it merges the recovered state. So the node asks for their states again afterwards.
//! While one differs, it asks again whenever its own data has changed, since a client may have
//! overwritten the keys that differ.

use std::collections::BTreeMap;
use std::time::Duration;

use holdfast_models::multi_leader::convergent::Told;
use holdfast_models::vocabulary::{ReplicaId, ReplicaSet};

use crate::moment::Moment;

/// The first pause between two requests, and the longest.
const PAUSE: (Duration, Duration) = (Duration::from_millis(250), Duration::from_secs(4));

pub(super) struct Comparison {
    /// The peers that are not known to hold the same data.
    open: BTreeMap<ReplicaId, Answer>,
    due: Moment,
    pause: Duration,
}

enum Answer {
    Missing,
    New(Box<Told>),
    /// It differed from the state of the record with this number.
    Differed(u64),
}

impl Comparison {
    pub(super) fn new(peers: ReplicaSet) -> Self {
        Self {
            open: peers.iter().map(|peer| (peer, Answer::Missing)).collect(),
            due: Moment(0),
            pause: PAUSE.0,
        }
    }

    pub(super) fn note_state(&mut self, peer: ReplicaId, state: &Told) {
        self.open.entry(peer).and_modify(|answer| *answer = Answer::New(Box::new(state.clone())));
    }

    /// Forgets the answer of a peer that has restarted, because it may have been restored from
    /// another replica.
    pub(super) fn forget(&mut self, peer: ReplicaId) {
        self.open.entry(peer).and_modify(|answer| *answer = Answer::Missing);
    }

    /// Compares the new answers with the state of the last `record`. Returns whether all peers have
    /// been found to agree.
    pub(super) fn compare(
        &mut self,
        agrees: impl Fn(ReplicaId, &Told) -> bool,
        record: u64,
    ) -> bool {
        self.open.retain(|peer, answer| {
            let Answer::New(state) = answer else { return true };
            let differs = !agrees(*peer, state);
            *answer = Answer::Differed(record);
            differs
        });
        self.open.is_empty()
    }

    /// The peers to ask for their states now.
    pub(super) fn take_due(&mut self, record: u64, now: Moment) -> ReplicaSet {
        let due = self.open.iter_mut().filter(|(_, it)| {
            now >= self.due && !matches!(it, Answer::Differed(at) if *at == record)
        });
        let due: ReplicaSet = due
            .map(|(peer, answer)| {
                *answer = Answer::Missing;
                *peer
            })
            .collect();
        if !due.is_empty() {
            (self.due, self.pause) = (now + self.pause, (self.pause * 2).min(PAUSE.1));
        }
        due
    }
}
