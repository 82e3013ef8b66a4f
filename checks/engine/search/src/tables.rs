//! The tables that cache the parts of a model's states, such as a replica with its inbox, and the
//! steps of each part. Each entry is computed once, and the search reads these tables for every
//! step.

use std::hash::{Hash, Hasher};
use std::sync::OnceLock;
use std::sync::atomic::{AtomicUsize, Ordering};

use crate::store::cache::entry;
use crate::store::intern::{Answers, Interner};
use crate::store::rows::COLUMNS;

/// Nodes, their steps, and the reactions that steps share.
pub struct Tables {
    nodes: Vec<Interner<Node>>,
    reactions: boxcar::Vec<Reaction>,
    /// Lists of steps, in order.
    pub(crate) steps: boxcar::Vec<Box<[Step]>>,
    pub(crate) arrived: Answers,
    pub(crate) ticked: Answers,
    pub(crate) charged: Answers,
    /// The number of computed steps of nodes.
    pub(crate) worked_out: AtomicUsize,
}

/// A replica with the messages in flight to it.
#[derive(Debug)]
pub struct Node {
    /// The id of the replica's state.
    pub place: u32,
    /// The id of the set of messages.
    pub inbox: u32,
    /// The id of its list of steps.
    pub(crate) steps: OnceLock<u32>,
}

/// A step of one node. There are many, so shared data is in their reaction.
#[derive(Clone, Copy, Debug)]
pub struct Step {
    /// The step's position among the steps of a state, below 2^24.
    pub order: u32,
    /// The node afterwards.
    pub node: u32,
    /// The id of its [`Reaction`].
    pub reaction: u32,
    /// The properties that the step violates, as bits.
    pub broken: u32,
    /// The conditions under which the step is possible.
    pub conditions: Conditions,
    /// Whether the step is a fault.
    pub is_fault: bool,
    /// The step's kind, for coverage, or [`NOT_COUNTED`].
    pub kind: u8,
}

/// The kind of a step that does not count for coverage.
pub const NOT_COUNTED: u8 = u8::MAX;

/// The reaction of a replica to one input, independent of its other messages.
#[derive(Clone, Debug)]
pub struct Reaction {
    /// The replica's state afterwards.
    pub place: u32,
    /// The messages sent to other replicas, as pairs of a receiver and a parcel (the id of a list
    /// of messages).
    pub mail: Box<[(u8, u32)]>,
    /// The id of its effect on the front: faults and replies.
    pub charge: u32,
    /// The id of the action.
    pub action: u32,
}

/// A step of the front, which is the part of a state that belongs to no replica. A client's request
/// is an example.
#[derive(Clone, Copy, Debug)]
pub struct FrontStep {
    /// The step's position among the steps of a state, below 2^24.
    pub order: u32,
    /// The front afterwards.
    pub front: u32,
    /// The id of the action.
    pub action: u32,
    /// A parcel for a replica.
    pub mail: Option<(u8, u32)>,
    /// Whether the step counts only if its parcel has new messages.
    pub counts_if_new: bool,
    /// Whether the step is a fault.
    pub is_fault: bool,
    /// Whether the step panics.
    pub panics: bool,
    /// The step's kind, for coverage.
    pub kind: u8,
}

/// The summary of a front that the search needs.
#[derive(Clone, Copy, Debug)]
pub struct Front {
    /// The id of the clients' history.
    pub history: u32,
    /// The conditions that it satisfies for steps of replicas.
    pub conditions: Conditions,
    /// Whether clocks may tick.
    pub may_tick: bool,
    /// Whether faults have ended. Then ticks and timeouts are due.
    pub is_stable: bool,
    /// Whether there was a panic: then there are no steps.
    pub has_panicked: bool,
}

/// A front after a step of a replica.
#[derive(Clone, Copy, Debug, Default)]
pub struct Charged {
    /// The id of the resulting front.
    pub front: u32,
    /// Whether there was a panic.
    pub has_panicked: bool,
}

/// Conditions on the front for a step of a replica, as bits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Conditions(pub u16);

impl Conditions {
    /// Whether `met` satisfies all of them.
    #[inline]
    pub(crate) const fn are_in(self, met: Self) -> bool {
        self.0 & !met.0 == 0
    }
}

/// A condition of a step on the replica with this index, which need not be the one that takes the
/// step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Gate {
    /// The step has no such condition.
    Open,
    /// The replica has to run.
    WhileUp(u8),
    /// The replica has to be down.
    WhileDown(u8),
}

impl Gate {
    /// Whether the step is possible while the replicas with these bits are `down`.
    #[inline]
    pub(crate) const fn is_open(self, down: u32) -> bool {
        match self {
            Self::Open => true,
            Self::WhileUp(replica) => down >> replica & 1 == 0,
            Self::WhileDown(replica) => down >> replica & 1 == 1,
        }
    }
}

impl Node {
    /// A node without computed steps.
    #[must_use]
    pub const fn new(place: u32, inbox: u32) -> Self {
        Self { place, inbox, steps: OnceLock::new() }
    }

    const fn key(&self) -> (u32, u32) {
        (self.place, self.inbox)
    }
}

impl PartialEq for Node {
    fn eq(&self, other: &Self) -> bool {
        self.key() == other.key()
    }
}

impl Eq for Node {}

impl Hash for Node {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.key().hash(state);
    }
}

impl Tables {
    /// The charge of a step without faults and replies.
    pub const NO_CHARGE: u32 = 0;
    /// The charge of a clock tick.
    pub const ONE_TICK: u32 = 1;

    /// Empty tables for a number of replicas.
    ///
    /// # Panics
    /// If there are more than 16.
    #[must_use]
    pub fn new(replicas: usize) -> Self {
        assert!(replicas + 2 <= COLUMNS, "a row has {COLUMNS} numbers at most");
        Self {
            nodes: (0..replicas).map(|_| Interner::new()).collect(),
            reactions: boxcar::Vec::new(),
            steps: boxcar::Vec::new(),
            arrived: Answers::new(),
            ticked: Answers::new(),
            charged: Answers::new(),
            worked_out: AtomicUsize::new(0),
        }
    }

    /// The number of replicas.
    #[must_use]
    pub const fn replicas(&self) -> usize {
        self.nodes.len()
    }

    /// The length of a row: a number for each node, the front, and the violations of the last step.
    #[must_use]
    pub const fn columns(&self) -> usize {
        self.replicas() + 2
    }

    /// The id of a node of replica `me`.
    #[must_use]
    pub fn intern(&self, me: usize, node: Node) -> u32 {
        self.nodes[me].intern(node)
    }

    /// The node of replica `me` with number `id`.
    #[must_use]
    pub fn node(&self, me: usize, id: u32) -> &Node {
        self.nodes[me].get(id)
    }

    /// The number of different states of replica `me` in its nodes.
    #[must_use]
    pub fn replica_states(&self, me: usize) -> usize {
        let mut is_seen = Vec::new();
        let places = self.nodes[me].values().map(|node| node.place as usize);
        places.filter(|place| !std::mem::replace(entry(&mut is_seen, *place, false), true)).count()
    }

    /// Adds a reaction, and returns its number.
    #[must_use]
    pub fn push(&self, reaction: Reaction) -> u32 {
        u32::try_from(self.reactions.push(reaction)).expect("fewer than 2^32 reactions")
    }

    /// The reaction with number `id`.
    #[inline]
    #[must_use]
    pub fn reaction(&self, id: u32) -> &Reaction {
        &self.reactions[id as usize]
    }

    pub(crate) fn bytes(&self) -> usize {
        self.nodes.iter().map(Interner::bytes).sum::<usize>()
            + self.arrived.bytes()
            + self.charged.bytes()
            + self.worked_out.load(Ordering::Relaxed) * size_of::<Step>()
    }
}
