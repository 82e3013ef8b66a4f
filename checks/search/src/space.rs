//! The interface between a model and the search. The interface identifies the parts of a state by numbers, and uses none of the model's
//! types.
//!
//! A state consists of one *node* for each replica, and a *front* that holds everything else, such as the clients. The model stores
//! each of these parts once, and gives it a number. The search represents a state as the row (array) of its parts' numbers. It looks up
//! steps in plain tables ([`Tables`]), and calls the model only once for each new part or pair of parts. So the search is compiled once
//! for all protocols, and a protocol's own code runs rarely.

use crate::tables::{Charged, Front, FrontStep, Node, Step, Tables};

/// A model in numbers.
///
/// A row has a number for each replica's node, one for the front, and the properties that the last step violated, as
/// bits.
///
/// Equal questions have equal answers on all threads. Methods may panic if the protocol does: a panic is a finding.
pub trait Space: Sync {
    /// The tables of the model.
    fn tables(&self) -> &Tables;

    /// The properties in order.
    fn properties(&self) -> &[Property];

    /// The number of kinds of steps, for coverage. Kinds are numbered from 0.
    fn kinds(&self) -> usize;

    /// The kind of a clock tick.
    fn tick_kind(&self) -> u8;

    /// The number of the action in which these clocks tick, given as bits.
    fn tick_action(&self, clocks: u32) -> u32;

    /// Whether ticks and timeouts of a stable front do not wait until nothing else is left to do.
    fn is_hasty(&self) -> bool;

    /// The sets of clocks that may tick together, as bits, for these readings of all clocks.
    fn ticking(&self, clocks: &[u64]) -> Vec<u32>;

    /// The row of the initial state.
    fn initial(&self) -> Vec<u32>;

    /// The clock reading of a replica.
    fn clock(&self, place: u32) -> u64;

    /// The properties of a front that the search needs.
    fn front(&self, front: u32) -> Front;

    /// The own steps of a front, in order.
    fn front_steps(&self, front: u32) -> &[FrontStep];

    /// Computes the steps of a node of replica `me`, in order.
    fn node_steps(&self, me: usize, node: &Node) -> Vec<Step>;

    /// The node after `parcel` was sent to it, with the violations that this causes.
    fn arrive(&self, me: usize, node: u32, parcel: u32) -> (u32, u32);

    /// The node after its clock has ticked, with the violations that this causes.
    fn tick(&self, me: usize, node: u32) -> (u32, u32);

    /// The node once no machine can crash any more, with the violations that this causes.
    fn leave_danger(&self, me: usize, node: u32) -> (u32, u32);

    /// The front after a replica's step has sent replies and used up faults.
    fn charge(&self, front: u32, charge: u32) -> Charged;

    /// The front after a panic with `message`.
    fn panicked(&self, front: u32, message: &str) -> u32;

    /// Judges a state by `properties`, given as bits. `is_quiescent`: all its steps are faults.
    fn judge(&self, row: &[u32], is_quiescent: bool, properties: u32) -> Vec<Judged>;

    /// The properties that the step from `before` to `after` violates, as bits, and whether that only depends on the
    /// replicas' states.
    fn judge_step(&self, before: &[u32], after: &[u32]) -> (u32, bool);

    /// A digest of the part with number `id` in a column. It is the same in every process of this program.
    fn digest(&self, column: usize, id: u32) -> u64;

    /// The renamings of the declared symmetry, if there is one that can be used.
    ///
    /// # Errors
    /// If the declared symmetry is wrong.
    fn symmetry(&self) -> Result<Option<Renamings>, String>;

    /// The part with number `id` in a column, renamed by `by`.
    fn renamed(&self, column: usize, id: u32, by: usize) -> Image;

    /// Whether some renaming changes a step of this node of replica `me`. The search asks only after it has computed the node's steps.
    #[doc(hidden)]
    fn is_asymmetric(&self, me: usize, node: u32) -> bool {
        let _ = (me, node);
        false
    }

    /// The size of the model's own tables in bytes.
    fn bytes(&self) -> usize;
}

/// A constructor of models, since each peer of a shared search has its own numbers.
pub type NewSpace<'a> = dyn Fn() -> Box<dyn Space + 'a> + Sync + 'a;

/// A property as the search needs it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Property {
    /// Its name.
    pub name: &'static str,
    /// Its kind.
    pub kind: PropertyKind,
}

/// The kind of a property.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PropertyKind {
    /// It must hold in every state.
    Invariant,
    /// It must hold for every step.
    Transition,
    /// It must hold in at least one state.
    Witness,
    /// It must eventually hold for good, without further faults.
    Eventually,
    /// It must stay reachable, without further faults.
    Recoverable,
}

impl Property {
    /// Whether it must hold in some state, not in all.
    #[must_use]
    pub const fn is_witness(&self) -> bool {
        matches!(self.kind, PropertyKind::Witness)
    }

    /// Whether it is a liveness property.
    #[must_use]
    pub const fn is_liveness(&self) -> bool {
        matches!(self.kind, PropertyKind::Eventually | PropertyKind::Recoverable)
    }
}

/// The judgement of one state by one property.
#[derive(Clone, Debug)]
pub struct Judged {
    /// The property's index.
    pub property: usize,
    /// Whether it is violated, or reached if it is a witness; the message if it panicked.
    pub found: Result<bool, String>,
    /// Its dependencies: the judgement is valid for every state that is equal in these.
    pub seen: Seen,
}

/// The parts of a state that a judgement depends on.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Seen {
    /// Replicas and disks.
    pub places: bool,
    /// The clients' history.
    pub history: bool,
    /// The state of clients.
    pub clients: bool,
    /// Quiescence.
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
    /// Its number.
    pub id: u32,
    /// A digest of its content, the same in every run.
    pub digest: u64,
}
