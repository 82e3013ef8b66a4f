//! The interface that a model implements so that random walks can run through it.

use crate::Space;
use crate::space::Judged;
use crate::tables::Conditions;

/// A model that computes single steps. Its nodes have no messages.
pub trait Terrain: Space + Send {
    /// How messages travel.
    fn medium(&self) -> Medium;

    /// The row of the initial state, and the messages in flight to its replicas.
    fn start(&self) -> (Vec<u32>, Vec<Message>);

    /// The steps of a front, without ticks.
    fn front_offers(&self, front: u32) -> Vec<Offer>;

    /// The steps of a node of replica `me` that take no message.
    fn own_offers(&self, me: usize, node: u32) -> Vec<Offer>;

    /// The steps that take `message`. They depend on its receiver's `node` only by whether it runs.
    fn message_offers(&self, message: Message, node: u32) -> Vec<Offer>;

    /// Whether the replica of a node runs.
    fn runs(&self, me: usize, node: u32) -> bool;

    /// Whether the replica of a node has gone down for good.
    fn is_gone(&self, me: usize, node: u32) -> bool;

    /// The reaction of a front to one of its steps. `None` if nothing changes.
    fn front_step(&self, front: u32, action: u32) -> Option<Reacted>;

    /// The reaction of a node to a step. `None` if nothing changes.
    fn react(&self, me: usize, node: u32, action: u32) -> Option<Reacted>;

    /// The marks that a reaction with this charge leaves in the last column of a row. Properties of
    /// states may read them.
    fn violations(&self, charge: u32) -> u32 {
        let _ = charge;
        0
    }

    /// Classifies an action for the guided search.
    fn nature(&self, action: u32) -> Nature {
        let _ = action;
        Nature::Other
    }

    /// As [`Space::judge`], for more properties than a search has.
    fn judge_many(&self, row: &[u32], is_quiescent: bool, properties: Properties) -> Vec<Judged>;
}

/// A set of properties: a bit for each index.
pub type Properties = u128;

/// What a guided search needs to know about an action.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Nature {
    /// A replica crashes.
    Crash,
    /// A timer fires. The number is the same for the same timer of another replica.
    Timer(u64),
    /// A client receives a reply.
    Reply,
    /// Anything else.
    Other,
}

/// How messages travel.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Medium {
    /// Messages arrive in any order, and any number of times.
    Duplicating,
    /// Messages arrive in any order, and at most once.
    Unordered,
    /// Messages arrive in order on each link, and at most once.
    Ordered,
}

/// A message to a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Message {
    /// The id of its envelope.
    pub envelope: u32,
    /// A number for its sender, below 64.
    pub from: u8,
    /// The index of the receiving replica.
    pub to: u8,
}

impl Message {
    /// Whether a replica has sent it to itself. On every medium, such a message arrives once unless
    /// the replica goes down, and a replica has at most one in flight.
    pub(super) const fn is_to_itself(self) -> bool {
        self.from == self.to
    }

    pub(super) const fn shares_link(self, other: Self) -> bool {
        self.from == other.from && self.to == other.to
    }
}

/// A step that is possible if the front meets its conditions.
#[derive(Clone, Copy, Debug)]
pub struct Offer {
    /// The id of its action.
    pub action: u32,
    /// The id of its kind.
    pub kind: u8,
    /// The conditions that the front must meet, such as a remaining crash in the fault budget.
    pub conditions: Conditions,
    /// Whether the step is a fault.
    pub is_fault: bool,
    /// Whether the step consumes a message that is in flight to a replica.
    pub takes_message: bool,
    /// Whether the step loses that message, with all its copies. If its [gate](Space::gate) needs
    /// the sender to be down, it loses only one copy.
    pub is_loss: bool,
    /// Whether the step fires a retransmission timer.
    pub repeats: bool,
}

/// The reaction of a node or a front to a step.
#[derive(Clone, Debug)]
pub struct Reacted {
    /// The node or front afterwards.
    pub part: u32,
    /// The messages to replicas, in order.
    pub mail: Vec<Message>,
    /// The id of a node's effect on the front.
    pub charge: u32,
    /// Whether the messages in flight to the node are lost.
    pub closes: bool,
    /// Whether the step counts only if one of its messages is new.
    pub counts_if_new: bool,
}
