//! Remembers a CRDT replica's share of each counter (the sum of its own additions), so that the amounts of its later additions can be
//! computed.
//!
//! The replicated event for an addition holds the sum of all the replica's additions to the counter (its share), and not the amount
//! added. For example, adding 5 to a share of 100 gives the event "105". The event "100" has usually been dropped, because all peers
//! have it, so the amount 5 could not be computed from the events alone.

use std::collections::BTreeMap;

use holdfast_models::multi_leader::convergent::{Durable, Event, Sum};
use holdfast_models::vocabulary::{Key, ReplicaId};
use serde::{Deserialize, Serialize};

/// A replica's share of each counter when it booted. It is stored until every peer has confirmed, during a boot, that the disk is
/// up to date.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Baseline {
    /// The number of updates that the replica had made.
    taken: u64,
    shares: BTreeMap<Key, Sum>,
}

impl Baseline {
    pub(crate) fn of(durable: &Durable, me: ReplicaId) -> Self {
        let shares = durable.cells.iter().map(|(key, cell)| (key, cell.counter.of(me)));
        let shares = shares.filter(|(_, share)| *share != Sum::default());
        let shares = shares.map(|(key, share)| (key.clone(), share)).collect();
        Self { taken: durable.taken, shares }
    }

    /// Whether `durable` still has the event of every update that the replica has made since. Otherwise the amount of a dropped
    /// addition would be counted as part of the next one.
    pub(crate) fn reaches(&self, durable: &Durable, me: ReplicaId) -> bool {
        let since =
            durable.events.iter().filter(|(dot, _)| dot.replica == me && dot.counter > self.taken);
        self.taken.checked_add(since.count() as u64) == Some(durable.taken)
    }

    /// The replica's share before `event`, which is its oldest kept addition to that counter. Returns `None` if the event is older
    /// than this baseline.
    pub(super) fn share_before(&self, event: &Event) -> Option<Sum> {
        let share = self.shares.get(&event.key).copied().unwrap_or_default();
        (event.dot.counter > self.taken).then_some(share)
    }
}
