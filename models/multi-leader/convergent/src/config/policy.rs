//! The settings of the protocol. Each design decision is a separate value, so that scenarios can
//! compare two configurations that differ in only one decision.

use crate::{Safeguard, Safeguards};
use holdfast_contract::protocol::Choices;
use holdfast_contract::vocabulary::ReplicaId;
use serde::Serialize;

/// The configuration of convergent replication, in which every replica accepts updates, and
/// conflicts are resolved by CRDTs or by last writer wins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Convergent {
    /// The number of replicas.
    pub replicas: u8,
    /// How conflicts between concurrent writes to a register are resolved.
    pub register: RegisterRule,
    /// How updates of a counter are replicated and merged.
    pub counter: CounterRule,
    /// Whether and how a counter is kept from falling below zero.
    pub limit: Limit,
    /// How a set distinguishes an element that was removed from one whose addition has not arrived
    /// yet.
    pub set: SetRule,
    /// How concurrent insertions at the same position of a text are ordered.
    pub text: TextRule,
    /// When the tombstones of removed set elements are garbage-collected.
    pub collection: Collection,
    /// Whether replicas send each other single updates or their complete states.
    pub propagation: Propagation,
    /// The order in which a replica applies the updates of other replicas.
    pub delivery: Delivery,
    /// To which other replicas each replica sends updates.
    pub topology: Topology,
    /// The maximum number of updates in one message.
    pub batch: u16,
    /// The safeguards that are switched on. Only scenarios switch any off; a node always has all of
    /// them.
    pub safeguards: Safeguards,
}

impl Convergent {
    /// The base configuration, which scenarios modify: every replica sends to all others, delivery
    /// is causal, and a write replaces only the versions that it has seen.
    #[must_use]
    pub const fn keeping_all(replicas: u8) -> Self {
        Self {
            replicas,
            register: RegisterRule::KeepAll,
            counter: CounterRule::PerReplica,
            limit: Limit::None,
            set: SetRule::Context,
            text: TextRule::RunsTogether,
            collection: Collection::Never,
            propagation: Propagation::Events,
            delivery: Delivery::Causal,
            topology: Topology::AllToAll,
            batch: 64,
            safeguards: Safeguards::ALL,
        }
    }

    /// The ids of all replicas.
    pub fn ids(&self) -> impl Iterator<Item = ReplicaId> + use<> {
        (0..self.replicas).map(ReplicaId)
    }

    /// Whether `safeguard` is on.
    #[must_use]
    pub const fn has(&self, safeguard: Safeguard) -> bool {
        self.safeguards.contain(safeguard)
    }
}

/// How conflicts between concurrent writes to a register are resolved.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum RegisterRule {
    /// Each replica keeps the write that reached it last, so replicas can diverge.
    LastArrived,
    /// Last writer wins: the write with the highest timestamp is kept (Thomas 1979).
    LastWriter {
        /// The clock from which timestamps are taken.
        clock: Clock,
        /// Which of two writes wins if their timestamps have the same time.
        ties: Ties,
    },
    /// The write from the replica with the highest id wins. Among writes from the same replica, the
    /// latest one wins.
    HighestReplica,
    /// A write wins over the writes that it had seen. Of concurrent writes, the one from the
    /// replica with the highest id wins. Only the winner is stored.
    KeepWinner,
    /// All concurrent writes are kept, like Dynamo's siblings, until a write that has seen them
    /// replaces them. A reader that expects a single value gets the same sibling at every replica.
    KeepAll,
}

/// Where the timestamps of writes come from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Clock {
    /// The wall clock of the replica that accepts the write.
    Wall,
    /// A Lamport clock: a counter that is higher than every timestamp that the replica has seen
    /// (Lamport 1978).
    Lamport,
    /// A hybrid logical clock: the replica's wall clock, raised if necessary above every timestamp
    /// that the replica has seen (Kulkarni et al. 2014).
    Hybrid,
}

/// Which of two writes wins if their timestamps have the same time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Ties {
    /// The write that arrived later wins, so replicas can diverge.
    LaterArrival,
    /// The write from the replica with the higher id wins.
    HigherReplica,
}

/// How updates of a counter are replicated and merged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum CounterRule {
    /// A PN-counter: each replica sends the running totals of its own increments and decrements.
    /// These only grow, so a receiver keeps the largest that it has seen (Shapiro et al. 2011).
    PerReplica,
    /// Each increment or decrement is sent as a separate amount, so a receiver must recognise
    /// duplicates.
    Additions,
    /// Merging two states keeps the counter with the larger total, which loses concurrent
    /// increments.
    LargerTotal,
    /// Merging two states adds their totals, which counts increments more than once.
    SumOfTotals,
}

/// Whether and how a counter is kept from falling below zero.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Limit {
    /// There is no limit, so the counter may become negative.
    None,
    /// A replica refuses a decrement that would make its own copy negative. Concurrent decrements
    /// can still take the total below zero.
    Checked,
    /// Escrow: a replica may subtract only what it has added itself, or what other replicas have
    /// transferred to it (O'Neil 1986; the bounded counter of Balegas et al. 2015).
    Escrow,
}

/// How a set distinguishes an element that was removed from one whose addition has not arrived yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum SetRule {
    /// The set does not distinguish them. A removal deletes the element even if it was added
    /// concurrently, and merging two states takes their union, like Dynamo's shopping cart.
    Elements,
    /// A removal deletes only the additions that it had seen, and leaves no tombstone (the
    /// operation-based OR-set of Shapiro et al. 2011).
    Additions,
    /// A removal deletes only the additions that it had seen, and leaves a tombstone for each of
    /// them (the state-based OR-set of Shapiro et al. 2011).
    Tombstones,
    /// The causal context replaces most tombstones: if a replica has applied an addition that is
    /// not in its set, the addition was removed (the optimised OR-set of Bieniusa et al. 2012). A
    /// tombstone is needed only while a removal has arrived and its addition has not.
    Context,
}

/// How concurrent insertions at the same position of a text are ordered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum TextRule {
    /// The insertion with the higher timestamp comes first (RGA, Roh et al. 2011).
    LaterFirst,
    /// Concurrently typed passages do not interleave, whether they were typed forwards or backwards
    /// (FugueMax, Weidner & Kleppmann 2023).
    RunsTogether,
}

/// When the tombstones of removed set elements are garbage-collected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Collection {
    /// Tombstones are kept forever.
    Never,
    /// Tombstones are dropped on a timer, even if some replicas have not received the removal yet.
    AfterAWhile,
    /// A tombstone is dropped once all replicas have applied the removal, and the removed addition
    /// has arrived at this replica.
    WhenAllHaveThem,
}

/// What replicas send to each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Propagation {
    /// Operation-based replication: replicas send single updates.
    Events,
    /// State-based replication: replicas send their complete states.
    States,
}

/// The order in which a replica applies the updates of other replicas.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Delivery {
    /// Updates are applied in the order in which they arrive.
    Any,
    /// FIFO order: the updates of each replica are applied in the order in which that replica
    /// created them.
    Fifo,
    /// Causal order: an update is applied only after all updates that its replica had seen when
    /// creating it.
    Causal,
}

/// To which other replicas each replica sends updates.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Topology {
    /// Every replica sends directly to every other replica.
    AllToAll,
    /// Every replica sends to the replica with the next id, which forwards the update around the
    /// ring.
    Ring,
    /// Every replica sends to replica 0, which forwards the update to all others.
    Star,
}
