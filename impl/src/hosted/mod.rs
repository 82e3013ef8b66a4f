//! Adapts each protocol so that a node can run it. Besides the state machine, a node needs some
//! further functions from each protocol, and this module defines the interface for them.

mod backlog;
mod cells;
mod convergent;
mod certification;
mod facts;
mod found;
mod guarantee;
mod home_region;
mod leaderless;
mod listed;
mod locking;
mod need;
mod observer;
mod plausible;
mod printed;
mod single_leader;
mod variants;

#[cfg(test)]
mod layout;

use holdfast_models::multi_leader::convergent::{Baseline, Fork, Repetitions, SavedWrite, Told};
use holdfast_models::protocol::Protocol;
use holdfast_models::vocabulary::{
    Author, ClientId, Dot, Epoch, Key, LogEntry, LogPosition, Refusal, ReplicaId, ReplicaSet,
    Request, RequestId, Sequence, StateMachine, Timestamp,
};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

pub use backlog::Backlog;
pub use cells::CellObserver;
pub use facts::{
    CellFacts, Contents, Facts, LockFacts, LogFacts, Observation, OrderFacts, RegionFacts,
    RegisterFacts,
};
pub use found::{Found, Versioning};
pub use listed::{Listed, Sources, Span};
pub use need::Need;
pub use printed::Printed;
pub use variants::{variant, variants};

pub use observer::Observer;

use crate::config::{Patience, Timers};
use crate::disk::Journal;

/// A range of log entries in a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Carried {
    /// The epoch of the leader that sends the entries.
    pub epoch: Epoch,
    /// The log position of the first entry.
    pub first: LogPosition,
    /// The number of consecutive entries.
    pub count: usize,
}

/// A store, and the log entries after it.
pub type Snapshot<'a> = (&'a mut StateMachine, &'a mut Sequence<LogEntry>);

/// How the next step should compact the log. It depends on bytes, which only the driver counts, and
/// on followers that are catching up.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Pace {
    /// The policy's own rule.
    #[default]
    Usual,
    /// Another replica applies a snapshot: the entries after it are kept until it has done so.
    Patient,
    /// Choose the compaction point: the position up to which the log will later be compacted.
    Mark,
    /// Compact the log up to the compaction point.
    Compact,
}

/// A protocol that a node can run.
///
/// No method decides an outcome. A method that receives a replica only reads it, and receives no
/// input. A method that receives a message or a request receives no replica. It can only describe
/// the message, reject an impossible one, or call a transformation from the protocol's own package.
/// `spec-docs/ARCHITECTURE.md` says what these amount to in the model.
pub trait Hosted:
    Protocol<
        Durable: Journal,
        Message: Serialize + DeserializeOwned,
        Timer: Serialize + DeserializeOwned,
    >
{
    /// The cache that [`Self::observe`] keeps between calls.
    type Observer: Default + Send;

    /// The names of the kinds of messages, in the order of [`Self::kind`].
    const KINDS: &'static [&'static str];

    /// Whether the protocol supports transactions on several keys.
    const TRANSACTS: bool = false;

    /// How the pipelined updates of a connection keep their order.
    const UPDATE_ORDER: UpdateOrder = UpdateOrder::Serial;

    /// Whether keys can have deadlines, in ticks of the leader's clock.
    const EXPIRES: bool = false;

    /// Whether merging relies on unique ids that replicas give their updates. A replica that has
    /// run on an old copy of its disk has used some ids twice, so it has to recover from an empty
    /// state, as if it had lost its disk.
    const NAMES_UPDATES: bool = false;

    /// [`Self::KINDS`], also for protocols that derive the names at run time.
    #[must_use]
    fn kinds() -> Vec<&'static str> {
        Self::KINDS.to_vec()
    }

    /// The kind of a message, as an index in [`Self::KINDS`].
    fn kind(message: &Self::Message) -> usize;

    /// Adapts the protocol's configuration to the node's timers.
    #[must_use]
    fn paced(self, _timers: &Timers) -> Self {
        self
    }

    /// Adapts the protocol's configuration to a rule of log compaction.
    #[must_use]
    fn at_pace(self, _pace: Pace) -> Self {
        self
    }

    /// Whether a read, or a transaction that only reads, may miss updates that other clients have
    /// completed.
    fn reads_may_lag(&self) -> bool {
        false
    }

    /// What shows the version that a read has found, where reads have no common order.
    fn versioning(&self) -> Option<Versioning> {
        None
    }

    /// The version of `key` that replica `me` stores, under [`Versioning::OwnCopy`].
    fn own_version(&self, _me: ReplicaId, _replica: &Self::Replica, _key: &Key) -> Option<Found> {
        None
    }

    /// The lengths of the replica's values, where each read transfers a value between replicas.
    fn lengths(&self, _replica: &Self::Replica) -> Option<Lengths> {
        None
    }

    /// What the protocol cannot do for commands. It may refuse other requests too.
    fn lacks(&self) -> &'static [Need] {
        &[]
    }

    /// Whether any update that the replica accepts now takes effect after the update `earlier`.
    /// Only protocols whose updates are [chained](UpdateOrder::is_chained) are asked.
    fn follows(_replica: &Self::Replica, _earlier: Author) -> bool {
        true
    }

    /// The progress of the peers, if replica `me` acknowledges updates before it replicates them.
    fn backlog(&self, _me: ReplicaId, _replica: &Self::Replica) -> Option<Backlog> {
        None
    }

    /// The updates that may have been acknowledged although the replica's store does not show them
    /// yet, each by its coordinator and number.
    fn undecided(_replica: &Self::Replica) -> Vec<Dot> {
        Vec::new()
    }

    /// Whether a list of the keys needs [`Self::sources`].
    fn lists_with_peers(&self) -> bool {
        false
    }

    /// The peers that a list of the keys needs.
    fn sources(&self, _replica: &Self::Replica) -> Option<Sources> {
        None
    }

    /// Whether a replica takes part without recovering first, even if its disk has lost data.
    fn trusts_every_disk(&self) -> bool {
        false
    }

    /// The replica's durable state, if that always equals the state that it persisted last. The
    /// driver then keeps no clone between steps, which avoids the cost of copy-on-write.
    fn durable(&self, _replica: &Self::Replica) -> Option<Self::Durable> {
        None
    }

    /// Whether the replica is recovering from a possible loss of synced data. [`Self::observe`]
    /// reports the same.
    fn is_recovering(_replica: &Self::Replica) -> bool {
        false
    }

    /// Whether lazy writes are synced at once, although no message waits for that.
    fn syncs_at_once(&self) -> bool {
        false
    }

    /// Whether the state machine has chosen a compaction point: the position up to which it will
    /// compact its log.
    fn has_mark(_replica: &Self::Replica) -> bool {
        false
    }

    /// The followers that still need log entries from before the compaction point.
    fn lagging(_replica: &Self::Replica) -> Vec<ReplicaId> {
        Vec::new()
    }

    /// The last update of a client in the replica's client table, if the protocol has such a table.
    fn last_request(_replica: &Self::Replica, _client: ClientId) -> Option<RequestId> {
        None
    }

    /// The writes that replica `me` has acknowledged and that some other replica may lack. The node
    /// saves them before it empties its disk: see [`Self::NAMES_UPDATES`].
    fn saved_writes(
        &self,
        _me: ReplicaId,
        _durable: &Self::Durable,
        _fork: Fork,
        _baseline: Option<&Baseline>,
    ) -> Vec<SavedWrite> {
        Vec::new()
    }

    /// Records a `fork` in the `blank` state that replaces the old copy of replica `me`.
    fn mark_fork(_blank: &mut Self::Durable, _me: ReplicaId, _fork: Fork) {}

    /// A message that makes a peer send its whole state, if such a state can show that a replica
    /// which has lost data equals that peer.
    fn state_request(&self) -> Option<Self::Message> {
        None
    }

    /// The sender's whole state, if the message answers a [`Self::state_request`].
    fn state_in(_message: &Self::Message) -> Option<&Told> {
        None
    }

    /// Whether a peer that had this state holds the same data as the replica. Only readiness
    /// depends on it.
    fn reconciles(&self, _replica: &Self::Replica, _peer: ReplicaId, _state: &Told) -> bool {
        false
    }

    /// What a replica that has just recovered does with its saved writes.
    fn repetitions(
        &self,
        _me: ReplicaId,
        _replica: &Self::Replica,
        _saved: Vec<SavedWrite>,
    ) -> Repetitions {
        Repetitions::default()
    }

    /// The number of updates of replica `author` that the state has applied. Returns `None` during
    /// a recovery, and if the protocol does not [number its updates](Self::NAMES_UPDATES).
    fn applied_updates(_durable: &Self::Durable, _author: ReplicaId) -> Option<u64> {
        None
    }

    /// How many single-use numbers the replica has consumed, such as the epochs in which it has
    /// voted. A replica on an old copy of its disk uses them again, so its peers can hold different
    /// data under the same number.
    fn used_numbers(durable: &Self::Durable, me: ReplicaId) -> Option<u64> {
        Self::applied_updates(durable, me)
    }

    /// A number that grows with the replica's updates. Each boot records it, so that a [`Fork`] can
    /// say where an old copy has left the history of the lost disk.
    fn progress(durable: &Self::Durable, me: ReplicaId) -> u64 {
        Self::used_numbers(durable, me).unwrap_or(0)
    }

    /// A line for each write that replica `me` has made since `fork`, and that its recovery may
    /// undo. A protocol that [saves its writes](Self::saved_writes) repeats them instead.
    fn endangered_writes(_durable: &Self::Durable, _me: ReplicaId, _fork: Fork) -> Vec<String> {
        Vec::new()
    }

    /// Whether a message may rest on the absence of a record. A node drops it until all peers have
    /// confirmed that its disk is not an old copy.
    fn needs_whole_disk(_message: &Self::Message) -> bool {
        false
    }

    /// The baseline that replica `me` has to store before it serves clients from a disk that may be
    /// an old copy. Returns `None` if the `stored` one is still valid, or if the protocol needs
    /// none.
    fn new_baseline(
        _durable: &Self::Durable,
        _me: ReplicaId,
        _stored: Option<&Baseline>,
    ) -> Option<Baseline> {
        None
    }

    /// The duration of `timer`.
    fn patience(&self, timer: Self::Timer, timers: &Timers) -> Patience;

    /// Whether `timer` only retransmits requests that may be lost. On a busy machine it fires
    /// later: repetitions would delay the answers.
    fn asks_again(&self, _timer: Self::Timer) -> bool {
        false
    }

    /// The timer that fires when the node is about to stop.
    fn farewell(&self, _replica: &Self::Replica) -> Option<Self::Timer> {
        None
    }

    /// Whether arming `timer` again postpones it. Otherwise it fires at its first deadline.
    fn is_put_off(&self, timer: Self::Timer) -> bool;

    /// Whether a message is so long that only one at a time is sent, and repetitions are dropped.
    fn is_bulky(message: &Self::Message) -> bool;

    /// The updates in a message that replica `me` is the first to tell the receiver. A message
    /// with such an update that was not sent before is no repetition, even if it is bulky.
    fn announced(&self, _me: ReplicaId, _message: &Self::Message) -> Vec<Dot> {
        Vec::new()
    }

    /// The store and the log entries in a bulky message that is a snapshot. They travel in pieces,
    /// so no limit applies to their length.
    fn snapshot_in(_message: &mut Self::Message) -> Option<Snapshot<'_>> {
        None
    }

    /// Removes the sender's store from a bulky message of a protocol without a common log. The node
    /// sends only the ranges of keys in which it differs from the receiver's
    /// [contents](Self::contents).
    fn take_store(_message: &mut Self::Message) -> Option<Contents> {
        None
    }

    /// The inverse of [`Self::take_store`]. Returns `None` if the message has no place for such a
    /// store.
    fn with_store(_message: Self::Message, _store: Contents) -> Option<Self::Message> {
        None
    }

    /// A message with a page of the sender's store, without the keys and values of that page. The
    /// node sends this with a digest, since the receiver often holds the same page.
    fn without_page(_message: &Self::Message) -> Option<Self::Message> {
        None
    }

    /// The inverse of [`Self::without_page`], with the page that is in `store`.
    fn with_page(&self, _message: Self::Message, _store: &Contents) -> Option<Self::Message> {
        None
    }

    /// Whether a message is a short one that is of use before earlier data has arrived, such as a
    /// vote. It overtakes that data.
    fn is_control(_message: &Self::Message) -> bool {
        false
    }

    /// A heartbeat to send in place of a message, while a bulky message is in transit or the sender
    /// waits for its disk. The protocol itself must be able to send this heartbeat, and duplicates
    /// of it must be safe.
    fn sign_of_life(_message: &Self::Message) -> Option<Self::Message> {
        None
    }

    /// The log entries in a message, if it can have any.
    fn carried(_message: &Self::Message) -> Option<Carried> {
        None
    }

    /// Removes the first `count` log entries from a message. Without entries it is a heartbeat.
    fn leave_out(_message: &mut Self::Message, _count: usize) {}

    /// Splits a message with several log entries or updates in two. Leaves the first part in place,
    /// and returns the second.
    fn split(_message: &mut Self::Message) -> Option<Self::Message> {
        None
    }

    /// Whether no client waits for a message, and the protocol sends it again if it is still
    /// needed. Such messages may come in bursts.
    fn is_background(_message: &Self::Message) -> bool {
        false
    }

    /// The client's request that a message passes on, if the protocol resends such messages until
    /// they are answered.
    fn request_in(_message: &Self::Message) -> Option<Author> {
        None
    }

    /// Whether a message rejects log entries that its sender received.
    fn is_refusal(_message: &Self::Message) -> bool {
        false
    }

    /// Whether no client waits for a message: it may be delayed, to be sent with others.
    fn may_linger(&self, _message: &Self::Message) -> bool {
        false
    }

    /// Merges `later` into `earlier`, the message to the same replica before it, if the protocol
    /// can and the result takes at most `room` bytes. Returns what has to be sent separately.
    fn coalesce(
        &self,
        _earlier: &mut Self::Message,
        later: Self::Message,
        _room: usize,
    ) -> Option<Self::Message> {
        Some(later)
    }

    /// Whether a replica of this cluster could have sent the message. An impossible one could
    /// violate the state machine's invariants.
    fn is_plausible(&self, message: &Self::Message) -> bool;

    /// Which replicas answer clients, and what an acknowledgement guarantees.
    fn service(&self) -> Service;

    /// Whether a replica can serve clients while it hears only the replicas in `heard`, itself
    /// included. This is always true if replicas do not need each other, or exchange no messages
    /// without requests.
    fn can_serve(&self, _replica: &Self::Replica, _heard: ReplicaSet) -> bool {
        true
    }

    /// Whether clients may send this request. An unsupported one is refused by every replica, every
    /// time.
    ///
    /// # Errors
    /// With the refusal for the client.
    fn admits(&self, request: &Request) -> Result<(), Refusal>;

    /// The observable state of a replica.
    fn observe(&self, replica: &Self::Replica, observer: &mut Self::Observer) -> Observation;

    /// Which replicas are in charge of each key, if a dead one stops only some requests.
    fn placement(&self, _replica: &Self::Replica) -> Option<Placement> {
        None
    }

    /// The store of a replica, as its readers see it.
    fn contents(replica: &Self::Replica) -> Contents;

    /// The store as this node's clients see it at the time `now`. In a store with a log, the
    /// register of the cluster time is brought up to date.
    fn contents_at(&self, replica: &Self::Replica, _now: Timestamp) -> Contents {
        Self::contents(replica)
    }
}

/// Gives the replicas that are in charge of a key.
pub(crate) type Placement = Box<dyn Fn(&Key) -> ReplicaSet + Send + Sync>;

/// Gives the number of bytes in the values of a key.
pub(crate) type Lengths = Box<dyn Fn(&Key) -> usize + Send + Sync>;

/// How the pipelined updates of a connection are made to take effect in order.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum UpdateOrder {
    /// Each names its predecessor, and waits at the leader until that is in the log.
    #[default]
    Logged,
    /// Each names its predecessor, and waits at the node's own replica until that is applied.
    Local,
    /// They are committed together as transactions, because any single one may abort.
    Batched,
    /// Each waits for the answer to its predecessor, because different keys have no common order.
    Serial,
}

impl UpdateOrder {
    /// Whether an update names its predecessor, instead of waiting for its answer.
    #[must_use]
    pub const fn is_chained(self) -> bool {
        matches!(self, Self::Logged | Self::Local)
    }
}

/// What clients can rely on at any node of a cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Service {
    /// Which replicas answer requests.
    pub coordination: Coordination,
    /// The number of followers that hold every acknowledged update, if the members never change.
    pub guaranteed_followers: usize,
    /// Whether concurrent reads of a key make each other fail, as the ballots of Paxos do.
    pub reads_compete: bool,
    /// Whether `Indeterminate` reports an abort, after which a retry is recognized and may succeed.
    /// A leader with a log gives that answer only after a timeout.
    pub reports_aborts: bool,
}

/// Which replicas answer requests, and where a client may retry one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Coordination {
    /// All replicas remember outcomes, so a request may be retried at any replica. Depending on the
    /// protocol, one replica answers or all do.
    Leader,
    /// Any replica coordinates, and remembers its outcomes in memory. An update may be retried only
    /// at its coordinator, and only until that restarts.
    Anyone,
    /// Any replica coordinates, and remembers its outcomes on disk. An update may be retried only
    /// at its coordinator, even after a restart.
    Keeper,
}
