//! Remembers a CRDT replica's share of each counter (the sum of its own additions), so that the
//! amounts of its later additions can be computed.
//!
//! The replicated event for an addition holds the sum of all the replica's additions to the counter
//! (its share), and not the amount added. For example, adding 5 to a share of 100 gives the event
//! "105". The event "100" has usually been dropped, because all peers have it, so the amount 5
//! could not be computed from the events alone.

use std::collections::BTreeMap;

use crate::{Durable, Event, Sum};
use holdfast_contract::vocabulary::{Key, ReplicaId};
use serde::{Deserialize, Serialize};

/// A replica's share of each counter when it booted. It is stored until every peer has confirmed,
/// during a boot, that the disk is up to date.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Baseline {
    /// The number of updates that the replica had made.
    pub(super) taken: u64,
    shares: BTreeMap<Key, Sum>,
}

impl Baseline {
    /// The present shares of replica `me`.
    #[must_use]
    pub fn of(durable: &Durable, me: ReplicaId) -> Self {
        let shares = durable.cells.iter().map(|(key, cell)| (key, cell.counter.of(me)));
        let shares = shares.filter(|(_, share)| *share != Sum::default());
        let shares = shares.map(|(key, share)| (key.clone(), share)).collect();
        Self { taken: durable.taken, shares }
    }

    /// Whether `durable` still has the event of every update that the replica has made since.
    /// Otherwise the amount of a dropped addition would be counted as part of the next one.
    #[must_use]
    pub fn reaches(&self, durable: &Durable, me: ReplicaId) -> bool {
        let since =
            durable.events.iter().filter(|(dot, _)| dot.replica == me && dot.counter > self.taken);
        self.taken.checked_add(since.count() as u64) == Some(durable.taken)
    }

    /// The replica's share before `event`, which is its oldest kept addition to that counter.
    /// Returns `None` if the event is older than this baseline.
    pub(super) fn share_before(&self, event: &Event) -> Option<Sum> {
        (event.dot.counter > self.taken).then(|| self.share(&event.key))
    }

    pub(super) fn share(&self, key: &Key) -> Sum {
        self.shares.get(key).copied().unwrap_or_default()
    }
}
