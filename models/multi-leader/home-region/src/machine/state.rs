//! State of replicas, and what they persist.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::{HomeRegion, Record, Stamp};
use holdfast_contract::encoding::last_field;
use holdfast_contract::vocabulary::{
    Author, ClientId, Epoch, Key, Map, Outcome, ReplicaId, ReplicaSet, RequestId, Value,
};

/// State of a region.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Replica {
    /// Its durable state.
    pub durable: Durable,
    /// How many of its entries each other region has, as far as those have said.
    pub known: BTreeMap<ReplicaId, u64>,
    /// The regions that it suspects to be down.
    pub suspected: ReplicaSet,
    /// Progress of its recovery, while it is in doubt.
    pub recovery: Recovery,
}

/// Progress of the recovery of a region in doubt.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Recovery {
    /// Whether all others have sent their states, so that it shares the result.
    pub is_sharing: bool,
    /// The regions that have answered in this phase.
    pub answered: ReplicaSet,
}

/// Durable state of a region.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Durable {
    /// The logical time: that of the latest entry that it has made or applied.
    pub time: u64,
    /// How many entries of each region it has applied, its own included: always a prefix of that region's
    /// log.
    pub applied: BTreeMap<ReplicaId, u64>,
    /// Closed timestamps: up to which time it has applied everything that each other region has made or
    /// will make.
    pub closed: BTreeMap<ReplicaId, u64>,
    /// The record of each key that was written or moved.
    pub records: Map<Key, Record>,
    /// The last applied update of each client, and its result.
    pub answered: Map<ClientId, Answered>,
    /// Its own entries that some region may still lack, by their numbers.
    pub entries: Map<u64, Entry>,
    /// The nonce of its recovery, while it is in doubt whether its disk has forgotten entries.
    #[serde(deserialize_with = "last_field")]
    pub doubt: Option<u64>,
}

/// The last update of one client, and its result.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Answered {
    /// The request.
    pub request: RequestId,
    /// Its result.
    pub outcome: Outcome,
    /// The logical time of the update.
    pub time: u64,
}

/// Log entry: what a region has decided about one key.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Entry {
    /// Index in the region's log, from 1.
    pub number: u64,
    /// Its logical time.
    pub time: u64,
    /// The key.
    pub key: Key,
    /// The key's epoch.
    pub epoch: Epoch,
    /// The decision.
    pub change: Change,
}

/// A decision about a key.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Change {
    /// The home has written a value.
    Put {
        /// The new value; `None` for a deletion.
        value: Option<Value>,
        /// The request that it answers.
        settled: Settled,
    },
    /// The home has left the value unchanged.
    Keep(Settled),
    /// The key moves to another home, from this entry's epoch on.
    Move {
        /// The new home.
        to: ReplicaId,
        /// The latest version, if there is one: an earlier home may have written it, whose entries
        /// may arrive at the new home later than this one.
        latest: Option<(Stamp, Option<Value>)>,
        /// The replies of the region that made the entry, and those of earlier homes that it knows
        /// of, for the same reason.
        answered: Map<ClientId, Answered>,
    },
}

/// A request that the home has decided.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Settled {
    /// The request.
    pub author: Author,
    /// The reply.
    pub outcome: Outcome,
}

/// Timers of a region.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::protocol::Kinds))]
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Timer {
    /// Gossip: time to repeat messages that may have been lost.
    Gossip,
    /// Silence timeout: nothing was heard from this region for too long.
    Silence(ReplicaId),
}

impl Durable {
    /// How many entries of `region` have been applied here.
    #[must_use]
    pub fn applied(&self, region: ReplicaId) -> u64 {
        self.applied.get(&region).copied().unwrap_or_default()
    }

    /// The record of `key` in this region.
    #[must_use]
    pub fn record(&self, policy: &HomeRegion, key: &Key) -> Record {
        let known = self.records.get(key).cloned();
        known.unwrap_or_else(|| Record::new(policy.first_home(key)))
    }

    /// Records the last update of a client.
    pub(crate) fn note(&mut self, settled: &Settled, time: u64) {
        let Settled { author, outcome } = settled;
        let answered = Answered { request: author.request, outcome: outcome.clone(), time };
        self.note_answered(author.client, answered);
    }

    /// Records the replies of another region.
    pub(crate) fn note_all(&mut self, answered: &Map<ClientId, Answered>) {
        for (client, answered) in answered.iter() {
            self.note_answered(*client, answered.clone());
        }
    }

    fn note_answered(&mut self, client: ClientId, answered: Answered) {
        if self.answered.get(&client).is_none_or(|last| last.request < answered.request) {
            self.answered.insert(client, answered);
        }
    }

    /// Stable time: up to there region `me` has applied everything that any region has made or will make.
    #[must_use]
    pub fn stable(&self, policy: &HomeRegion, me: ReplicaId) -> u64 {
        let closed = |region| self.closed.get(&region).copied().unwrap_or_default();
        policy.others(me).map(closed).fold(self.time, u64::min)
    }
}
