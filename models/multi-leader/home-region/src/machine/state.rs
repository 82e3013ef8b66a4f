//! The state of a region, the part of it that is stored on disk, and the entries of its log.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::{HomeRegion, Record, Stamp};
use holdfast_contract::recovery::{Attempt, Generations, Recovery};
use holdfast_contract::vocabulary::{
    Author, ClientId, Epoch, Key, Map, Outcome, ReplicaId, ReplicaSet, RequestId, Value,
};

/// The complete state of a region. Each region is one replica, and only `durable` survives a crash.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Replica {
    /// The part of the state that is stored on disk.
    pub durable: Durable,
    /// For each other region, how many entries of this region's log it has reported as applied.
    pub known: BTreeMap<ReplicaId, u64>,
    /// The regions that this region suspects of having failed, because no message has arrived from
    /// them for too long.
    pub suspected: ReplicaSet,
    /// The highest session token that this region has seen ahead of `time`, since the last `Gossip`
    /// timeout.
    pub awaited: u64,
    /// How far this region has got with its recovery after a loss of data.
    pub recovery: Recovery,
}

/// The part of a region's state that is stored on disk.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Durable {
    /// A Lamport clock: the highest time that this region has used or seen.
    pub time: u64,
    /// For each region, including this one, how many entries of that region's log have been applied
    /// here. The applied entries are always a prefix of the log.
    pub applied: BTreeMap<ReplicaId, u64>,
    /// The closed timestamp of each other region. All entries of that region up to this time have
    /// been applied here, and its future entries will have later times. With snapshot reads, a
    /// recovering region also lists itself, because it may lack some of its own entries.
    pub closed: BTreeMap<ReplicaId, u64>,
    /// The home region, the epoch and the versions of each key that has been written or moved.
    pub records: Map<Key, Record>,
    /// The client table: each client's last update request and its outcome, so that a retry is not
    /// executed twice.
    pub answered: Map<ClientId, Answered>,
    /// The entries of this region's own log that are kept for retransmission because another region
    /// may lack them, indexed by number.
    pub entries: Map<u64, Entry>,
    /// The generation of this state, and the highest one that a recovery has proposed.
    pub generations: Generations,
    /// The current attempt to recover from a possible loss of data, if there is one.
    #[serde(rename = "doubt")]
    pub recovering: Option<Attempt>,
}

/// An entry of the client table: a client's last update request, its outcome, and the logical time
/// at which it was decided.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Answered {
    /// The id of the request.
    pub request: RequestId,
    /// The outcome that was sent to the client.
    pub outcome: Outcome,
    /// The logical time of the log entry that decided the request.
    pub time: u64,
}

/// An entry of a region's log: the result of one update of a key, or the move of a key to another
/// region.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Entry {
    /// The index of the entry in its region's log, starting at 1.
    pub number: u64,
    /// The Lamport timestamp of the entry.
    pub time: u64,
    /// The key that the entry is about.
    pub key: Key,
    /// The key's epoch, which grows each time the key moves to another home region. For a `Move`,
    /// this is the new epoch.
    pub epoch: Epoch,
    /// What the entry does to the key.
    pub change: Change,
}

/// What a log entry does to its key: `Put` writes or deletes the value, `Keep` only records the
/// outcome of a request that changed nothing, and `Move` hands the key over to another region, its
/// new home.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Change {
    /// The key's home region has written or deleted the value.
    Put {
        /// The new value; `None` for a deletion.
        value: Option<Value>,
        /// The request that caused the write, and its outcome.
        settled: Settled,
    },
    /// The key's home region has executed a request without changing the value, for example a
    /// compare-and-set that failed.
    Keep(Settled),
    /// Another region becomes the key's home and executes its updates, starting with the epoch of
    /// this entry.
    Move {
        /// The region that becomes the key's home.
        to: ReplicaId,
        /// The key's latest version, if it has one. The move carries this version because an
        /// earlier owner of the key may have written it, and that owner's log may reach the new
        /// owner after the move does.
        latest: Option<(Stamp, Option<Value>)>,
        /// The client table of the region that created this entry, including what it has learned
        /// from the key's earlier owners. The new owner needs the table to recognise retries of
        /// requests whose log entries have not arrived yet.
        answered: Map<ClientId, Answered>,
    },
}

/// A client's request, together with the outcome that it had when the key's home region executed
/// it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Settled {
    /// The client and the id of its request.
    pub author: Author,
    /// The outcome that was sent to the client.
    pub outcome: Outcome,
}

/// The timers of a region.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::protocol::Kinds))]
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Timer {
    /// Fires periodically, so that the region can make up for lost messages (anti-entropy).
    Gossip,
    /// Fires when no `Have` has arrived from the given region for too long. With takeovers, any
    /// message restarts the timer.
    Silence(ReplicaId),
}

impl Durable {
    /// How many entries of `region` have been applied here.
    #[must_use]
    pub fn applied(&self, region: ReplicaId) -> u64 {
        self.applied.get(&region).copied().unwrap_or_default()
    }

    /// This region's record of `key`. A key that was never written or moved has no versions, and
    /// belongs to the region that its hash selects.
    #[must_use]
    pub fn record(&self, policy: &HomeRegion, key: &Key) -> Record {
        let known = self.records.get(key).cloned();
        known.unwrap_or_else(|| Record::new(policy.first_home(key)))
    }

    /// Records a decided request in the client table, unless the table already has that request or
    /// a later one of the same client.
    pub(crate) fn note(&mut self, settled: &Settled, time: u64) {
        let Settled { author, outcome } = settled;
        let answered = Answered { request: author.request, outcome: outcome.clone(), time };
        self.note_answered(author.client, answered);
    }

    /// Merges another region's client table into this one, keeping the later request of each
    /// client.
    pub(crate) fn merge_client_table(&mut self, answered: &Map<ClientId, Answered>) {
        for (client, answered) in answered.iter() {
            self.note_answered(*client, answered.clone());
        }
    }

    fn note_answered(&mut self, client: ClientId, answered: Answered) {
        if self.answered.get(&client).is_none_or(|last| last.request < answered.request) {
            self.answered.insert(client, answered);
        }
    }

    /// The stable time of region `me`: it has applied every entry of every region up to this time,
    /// and no region will create another entry with a time this early.
    #[must_use]
    pub fn stable(&self, policy: &HomeRegion, me: ReplicaId) -> u64 {
        let closed = |region| self.closed.get(&region).copied().unwrap_or_default();
        let own = self.recovering.and(self.closed.get(&me)).unwrap_or(&self.time);
        policy.others(me).map(closed).fold(*own, u64::min)
    }
}
