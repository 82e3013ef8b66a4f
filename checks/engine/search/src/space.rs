//! The interface between a model and the search. The interface identifies the parts of a state by
//! numbers, and uses none of the model's types.
//!
//! A state consists of one *node* for each replica, and a *front* that holds everything else, such
//! as the clients. The model stores each of these parts once, and gives it a number. The search
//! represents a state as the row (array) of its parts' numbers. It looks up steps in plain tables
//! ([`Tables`]), and calls the model only once for each new part or pair of parts. So the search is
//! compiled once for all protocols, and a protocol's own code runs rarely.

use crate::tables::{Charged, Front, FrontStep, Gate, Node, Step, Tables};

/// A model whose states are encoded as rows of ids.
///
/// A row has a number for each replica's node, one for the front, and the properties that the last
/// step violated, as bits.
///
/// A method must return the same result for the same arguments on every thread. Methods may panic
/// if the protocol does: a panic is a finding.
pub trait Space: Sync {
    /// The tables of the model.
    fn tables(&self) -> &Tables;

    /// The properties in order.
    fn properties(&self) -> &[Property];

    /// The number of kinds of steps, for coverage. Kinds are numbered from 0.
    fn kinds(&self) -> usize;

    /// The kind of a clock tick.
    fn tick_kind(&self) -> u8;

    /// The id of the action in which these clocks tick, given as bits.
    fn tick_action(&self, clocks: u32) -> u32;

    /// Whether ticks and timeouts may overtake other steps even after faults have ended.
    fn is_hasty(&self) -> bool;

    /// The sets of clocks that may tick together, as bits, for these readings of all clocks.
    fn ticking(&self, clocks: &[u64]) -> Vec<u32>;

    /// The row of the initial state.
    fn initial(&self) -> Vec<u32>;

    /// The clock reading of a replica.
    fn clock(&self, place: u32) -> u64;

    /// Whether a replica is down.
    fn is_down(&self, place: u32) -> bool {
        let _ = place;
        false
    }

    /// The condition on another replica under which the action with this id is possible.
    fn gate(&self, action: u32) -> Gate {
        let _ = action;
        Gate::Open
    }

    /// The summary of a front that the search needs.
    fn front(&self, front: u32) -> Front;

    /// The steps that the front itself can take, such as client requests, in order.
    fn front_steps(&self, front: u32) -> &[FrontStep];

    /// Computes the steps of a node of replica `me`, in order.
    fn node_steps(&self, me: usize, node: &Node) -> Vec<Step>;

    /// The node after the messages in `parcel` were added to its inbox, and the violations that
    /// this causes.
    fn arrive(&self, me: usize, node: u32, parcel: u32) -> (u32, u32);

    /// The node after its clock has ticked, with the violations that this causes.
    fn tick(&self, me: usize, node: u32) -> (u32, u32);

    /// The front after a replica's step has sent replies and used up faults.
    fn charge(&self, front: u32, charge: u32) -> Charged;

    /// The front after a panic with `message`.
    fn panicked(&self, front: u32, message: &str) -> u32;

    /// Evaluates the bit set `properties` in a state. `is_quiescent` says that only faults are
    /// enabled there.
    fn judge(&self, row: &[u32], is_quiescent: bool, properties: u32) -> Vec<Judged>;

    /// The properties that the step from `before` to `after` violates, as bits, and whether that
    /// only depends on the replicas' states.
    fn judge_step(&self, before: &[u32], after: &[u32]) -> (u32, bool);

    /// A digest of the part with number `id` in a column. It is the same in every process of this
    /// program.
    fn digest(&self, column: usize, id: u32) -> u64;

    /// The renamings of the declared symmetry, if there is one that can be used.
    ///
    /// # Errors
    /// If the declared symmetry is wrong.
    fn symmetry(&self) -> Result<Option<Renamings>, String>;

    /// The part with number `id` in a column, renamed by `by`.
    fn renamed(&self, column: usize, id: u32, by: usize) -> Image;

    /// Whether some renaming changes a step of this node of replica `me`. The search asks only
    /// after it has computed the node's steps.
    fn is_asymmetric(&self, me: usize, node: u32) -> bool {
        let _ = (me, node);
        false
    }

    /// The size of the model's own tables in bytes.
    fn bytes(&self) -> usize;
}

/// A constructor of models, since each peer of a shared search has its own numbers.
pub type NewSpace<'a> = dyn Fn() -> Box<dyn Space + 'a> + Sync + 'a;

/// The name and the kind of a property, which is all that the search needs to know about it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Property {
    /// The name that reports show.
    pub name: &'static str,
    /// Where the property's condition must hold.
    pub kind: PropertyKind,
}

/// The kind of a property.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PropertyKind {
    /// The condition must hold in every state.
    Invariant,
    /// The condition must hold for every step.
    Transition,
    /// The condition must hold in at least one state.
    Witness,
    /// Without further faults, the condition must eventually hold for ever.
    Eventually,
    /// A state that satisfies the condition must stay reachable without further faults.
    Recoverable,
}

impl Property {
    /// Whether the property must hold in some state, rather than in all.
    #[must_use]
    pub const fn is_witness(&self) -> bool {
        matches!(self.kind, PropertyKind::Witness)
    }

    /// Whether this is a liveness property.
    #[must_use]
    pub const fn is_liveness(&self) -> bool {
        matches!(self.kind, PropertyKind::Eventually | PropertyKind::Recoverable)
    }
}

/// The result of evaluating one property in one state.
#[derive(Clone, Debug)]
pub struct Judged {
    /// The property's index.
    pub property: usize,
    /// Whether the property is violated or, for a witness, reached. The error is the message of a
    /// panic.
    pub found: Result<bool, String>,
    /// The parts that the property has read. The result is valid for every state that agrees in
    /// these parts.
    pub seen: Seen,
}

/// The parts of a state that a property result depends on.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Seen {
    /// Replicas and disks.
    pub places: bool,
    /// The clients' history.
    pub history: bool,
    /// The state of clients.
    pub clients: bool,
    /// Whether the cluster is quiescent, which means that only faults are enabled.
    pub quiescence: bool,
    /// The violations of the last step.
    pub broken: bool,
}

/// The group of renamings of a symmetry. The first is the identity.
#[derive(Clone, Debug)]
pub struct Renamings {
    /// For each renaming and column, the column that its part comes from.
    pub takes_from: Vec<Box<[usize]>>,
    /// For each pair of renamings, row by row, the composition: the first after the second.
    pub after: Vec<u16>,
    /// The description of each renaming.
    pub names: Vec<String>,
}

/// A renamed part.
#[derive(Clone, Copy, Debug)]
pub struct Image {
    /// The id of the renamed part.
    pub id: u32,
    /// A digest of its content, the same in every run.
    pub digest: u64,
}
