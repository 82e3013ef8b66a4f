//! The configuration: one rule for each decision. Rules are values, so that two configurations can differ in a
//! single rule.

use crate::{Safeguard, Safeguards};
use holdfast_contract::protocol::Choices;
use holdfast_contract::vocabulary::ReplicaId;
use serde::Serialize;

/// Replicas that all accept updates, and converge (CRDTs and last writer wins).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Convergent {
    /// The number of replicas.
    pub replicas: u8,
    /// Which of several writes to a register stays.
    pub register: RegisterRule,
    /// How counters are sent and merged.
    pub counter: CounterRule,
    /// Whether a counter may fall below zero.
    pub limit: Limit,
    /// How sets distinguish removed elements.
    pub set: SetRule,
    /// The order of concurrent insertions at one place of a text.
    pub text: TextRule,
    /// When tombstones are dropped.
    pub collection: Collection,
    /// Propagation: updates or complete states.
    pub propagation: Propagation,
    /// In which order a replica applies the updates of others.
    pub delivery: Delivery,
    /// Which replicas send to which.
    pub topology: Topology,
    /// How many updates one message carries at most.
    pub batch: u16,
    /// The safeguards that are on. A node has all of them.
    pub safeguards: Safeguards,
}

impl Convergent {
    /// Every replica sends to every other, delivery is causal, and a write replaces only versions that it
    /// has seen. Scenarios say how they differ.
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

/// Conflict resolution between writes to a register.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum RegisterRule {
    /// The one that arrived last.
    LastArrived,
    /// The one with the latest timestamp (Thomas 1979; last writer wins).
    LastWriter {
        /// The clock of the timestamps.
        clock: Clock,
        /// The winner of two writes with the same time.
        ties: Ties,
    },
    /// That of the replica with the highest id; its own latest among several.
    HighestReplica,
    /// One that had seen the others; if none had, that of the replica with the highest id. Only the
    /// winner is kept.
    KeepWinner,
    /// All that no other write has seen (Dynamo's siblings). Readers see one of them, the same at every
    /// replica.
    KeepAll,
}

/// Where the timestamps of writes come from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Clock {
    /// The replica's own clock.
    Wall,
    /// A counter that is ahead of every timestamp seen (Lamport 1978).
    Lamport,
    /// The replica's own clock, but ahead of every timestamp seen (Kulkarni et al. 2014, hybrid logical
    /// clocks).
    Hybrid,
}

/// The winner of two writes with the same time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Ties {
    /// The one that arrived later.
    LaterArrival,
    /// That of the replica with the higher id.
    HigherReplica,
}

/// How counters are sent and merged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum CounterRule {
    /// Each replica's own sum, of which the largest is the latest (Shapiro et al. 2011, PN-counter).
    PerReplica,
    /// Each addition by itself. A receiver has to recognise duplicates.
    Additions,
    /// The larger of two totals.
    LargerTotal,
    /// The sum of two totals.
    SumOfTotals,
}

/// Whether a counter may fall below zero.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Limit {
    /// It may.
    None,
    /// A replica takes away no more than there is, as far as it knows.
    Checked,
    /// A replica takes away no more than it has put there itself or was given (O'Neil 1986, escrow;
    /// Balegas et al. 2015, bounded counter).
    Escrow,
}

/// How sets distinguish removed elements from unknown ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum SetRule {
    /// Not at all: a removal takes the element away, no matter which addition it came from. Merging two
    /// states keeps the elements of both (Dynamo's shopping cart).
    Elements,
    /// A removal takes away the additions that it had seen, and is forgotten (Shapiro et al. 2011,
    /// operation-based OR-set).
    Additions,
    /// The same, and a tombstone is kept for each addition that was removed (Shapiro et al. 2011,
    /// state-based OR-set).
    Tombstones,
    /// A replica that has seen an addition and does not have it has seen its removal (Bieniusa et al.
    /// 2012, optimised OR-set). A tombstone is kept only until the addition has arrived.
    Context,
}

/// The order of concurrent insertions at one place of a text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum TextRule {
    /// The later name first (Roh et al. 2011, RGA).
    LaterFirst,
    /// Runs of insertions stay contiguous, in both directions (Weidner & Kleppmann 2023, FugueMax).
    RunsTogether,
}

/// When the tombstones of sets are dropped.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Collection {
    /// Never.
    Never,
    /// After a while, even if some replicas have not heard of the removal.
    AfterAWhile,
    /// Once all replicas have applied the removal, and the removed addition has arrived.
    WhenAllHaveThem,
}

/// Propagation: what replicas send to each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Propagation {
    /// Updates, one by one (operation-based).
    Events,
    /// Their complete state (state-based).
    States,
}

/// The order in which a replica applies the updates of others.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Delivery {
    /// As they arrive.
    Any,
    /// FIFO: those of each replica in its order.
    Fifo,
    /// Causal: each after everything that its replica had seen.
    Causal,
}

/// Which replicas send to which.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Topology {
    /// Every replica to every other.
    AllToAll,
    /// Every replica to the next, which forwards.
    Ring,
    /// Every replica to replica 0, which forwards.
    Star,
}
