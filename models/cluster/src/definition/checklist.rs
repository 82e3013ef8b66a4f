//! What a protocol tells `check ask` about one of its configurations: which properties to check,
//! and how clients and faults can reach it.

use holdfast_contract::protocol::{Choices, Protocol};
use holdfast_contract::vocabulary::ReplicaSet;

use crate::{FaultBudget, Property, Session};

/// The properties to check in one configuration, with what their scenarios need to know of it.
#[derive(Clone, Debug)]
pub struct Checklist<P: Protocol> {
    /// The number of replicas that clients may ask.
    pub replicas: u8,
    /// Whether followers answer reads.
    pub followers_answer: bool,
    /// The names of the workloads that differ in which replica a reader asks.
    pub places: Places,
    /// Whether clients send back tokens or contexts.
    pub session: Session,
    /// Replicas that have no faults and that no client asks, such as a controller.
    pub spared: ReplicaSet,
    /// Invariants of the replicas, independent of clients.
    pub invariants: Vec<Property<P>>,
    /// Properties of acknowledged updates.
    pub about_acknowledged: Vec<Property<P>>,
    /// Properties of reads, besides the guarantees.
    pub about_reads: Vec<Property<P>>,
    /// Properties of transactions over several registers; none without transactions.
    pub about_transactions: Vec<Property<P>>,
    /// Properties of quiescent states, which only a fault can change.
    pub about_rest: Vec<Property<P>>,
    /// The initial members, if operators can change them.
    pub members: ReplicaSet,
    /// Properties that must hold while operators change the members.
    pub about_changes: Vec<Property<P>>,
    /// Whether the cluster finishes its work even after a live replica was suspected.
    pub rests_though_suspected: bool,
    /// Liveness properties: states that every run must eventually reach.
    pub about_the_end: Vec<Property<P>>,
    /// States that must be reached, so that no property holds vacuously.
    pub witnesses: Witnesses<P>,
    /// The suspicions, ticks and power failures without which the settings have no effect. They are
    /// added to the usual faults.
    pub triggers: FaultBudget,
    /// Whether a read-modify-write operation, such as an increment, runs as a separate read and
    /// write, so that other updates can come in between.
    pub modifies_in_steps: bool,
    /// Whether requests are deduplicated across replicas. If not, a write that a client retries at
    /// another replica counts as two writes.
    pub recognises_requests: bool,
    /// A smaller number of replicas with the same guarantees, if there is one.
    pub enough_replicas: Option<u8>,
}

impl<P: Protocol> Checklist<P> {
    /// A checklist without properties, for a protocol in which every replica takes updates and
    /// answers reads.
    #[must_use]
    pub const fn new(replicas: u8, witnesses: Witnesses<P>) -> Self {
        Self {
            replicas,
            followers_answer: true,
            places: EVERYBODY_WRITES,
            session: Session::Plain,
            spared: ReplicaSet::EMPTY,
            invariants: Vec::new(),
            about_acknowledged: Vec::new(),
            about_reads: Vec::new(),
            about_transactions: Vec::new(),
            about_rest: Vec::new(),
            members: ReplicaSet::EMPTY,
            about_changes: Vec::new(),
            rests_though_suspected: true,
            about_the_end: Vec::new(),
            witnesses,
            triggers: FaultBudget::NONE,
            modifies_in_steps: false,
            recognises_requests: true,
            enough_replicas: None,
        }
    }
}

/// The type of the data that clients update.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Choices)]
pub enum Data {
    /// A register.
    Register,
    /// A counter.
    Counter,
    /// A set.
    Set,
    /// A text.
    Text,
}

impl Data {
    /// Whether consistency guarantees apply to reads of this data.
    #[must_use]
    pub const fn is_judged_by_readers(self) -> bool {
        match self {
            Self::Register | Self::Counter => true,
            Self::Set | Self::Text => false,
        }
    }
}

/// The [`Places`] of a protocol in which every replica accepts updates.
const EVERYBODY_WRITES: Places = Places {
    first: "reads-at-the-writer",
    another: "reads-elsewhere",
    // The first replica may have updates that the others lack.
    moving: [0, 1],
    told: "reads-by-word-of-mouth",
};

/// The names of the workloads that differ in which replica a reader asks.
#[derive(Clone, Copy, Debug)]
pub struct Places {
    /// The reader asks the same replica as the first writer.
    pub first: &'static str,
    /// The reader asks another replica.
    pub another: &'static str,
    /// The first and the second replica of a reader that moves.
    pub moving: [u8; 2],
    /// The reader asks the first replica after it was notified of a write at the last.
    pub told: &'static str,
}

/// States that the search must reach. Otherwise a property may hold vacuously.
#[derive(Clone, Copy, Debug)]
pub struct Witnesses<P: Protocol> {
    /// An update is acknowledged.
    pub acknowledged: Property<P>,
    /// A read is answered.
    pub answered: Property<P>,
    /// A quiescent state is reached.
    pub at_rest: Property<P>,
}

impl<P: Protocol> Witnesses<P> {
    /// Combines the given witnesses with the default one for an acknowledged update.
    #[must_use]
    pub const fn new(answered: Property<P>, at_rest: Property<P>) -> Self {
        Self { acknowledged: Property::AN_UPDATE_IS_ACKNOWLEDGED, answered, at_rest }
    }
}
