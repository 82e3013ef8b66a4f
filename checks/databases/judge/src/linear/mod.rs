//! Decides whether the history of one object is linearizable, by just-in-time linearization.
//!
//! The search processes the calls and returns of the history in order (Lowe, *Testing for
//! linearizability*, 2017). It keeps a set of configurations. A *configuration* is a possible state
//! of the object, together with the pending operations that have already taken effect. When an
//! operation returns, the search applies that operation in each configuration, preceded only by the
//! pending operations that are needed to explain its result. The history is linearizable if at
//! least one configuration remains at the end.
//!
//! Four rules reduce the number of configurations without losing a valid order:
//!
//! - An operation that only observes the object, such as a read, takes effect in the first state
//!   that matches its result. This is safe because the operation changes nothing.
//! - If several pending operations have the same effect, the one that returns first takes effect
//!   first.
//! - A write *hides* every pending operation that can succeed whatever the object's state is, such
//!   as another write. A hidden operation can be placed directly before the write, where its effect
//!   is overwritten before any read sees it.
//! - Operations with an unknown outcome are not tracked individually, but counted by effect. If two
//!   configurations are otherwise equal, the search keeps the one that has used fewer of these
//!   operations.

mod configuration;
mod contents;
mod counter;
mod fifo;
mod members;
mod mutex;
mod register;
mod search;
mod store;
mod text;
mod trace;
mod zones;

pub use counter::{Counter, Gauge};
pub use fifo::Fifo;
pub use members::{Member, Members};
pub use mutex::Mutex;
pub use register::Register;
pub use store::{Access, Store};
pub use text::{Text, TextValues};

use crate::budget::Budget;
use crate::order::Moment;
use configuration::Slots;

/// The effect of an action on the state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effect {
    /// The step changes nothing, like a read.
    Observes,
    /// The step replaces any state, like a write.
    Overwrites,
    /// The step commutes with others of its kind, like an addition to a counter.
    Commutes,
    /// The step is always possible and extends the state, like an append.
    Extends,
    /// The step is possible only in some states and changes them, like a compare-and-set.
    Changes,
}

impl Effect {
    /// Whether a write directly after the operation hides it.
    const fn can_be_hidden(self) -> bool {
        matches!(self, Self::Overwrites | Self::Commutes | Self::Extends)
    }
}

/// The state of an object, as its specification encodes it.
pub type State = u128;

/// An operation with its answer. Values are represented by numbers. Each object supports some of
/// the steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Step {
    /// The register has this value.
    Read(u32),
    /// The register has any value but this one: a failed compare-and-set.
    ReadOther(u32),
    /// The register's value is replaced.
    Write(u32),
    /// The register had the first value, which is replaced by the second.
    Swap(u32, u32),
    /// The number is added to the counter.
    Add(i64),
    /// The first number is added to the counter, and the resulting sum is the second.
    AddTo(i32, i64),
    /// The counter has this sum.
    Sum(i64),
    /// The counter is set to this number.
    Reset(i64),
    /// An operation on one element of a set.
    Member(u32, Member),
    /// The mutex was free and is held.
    Acquire,
    /// The mutex was held and is free.
    Release,
    /// The element becomes the last of the queue.
    Enqueue(u32),
    /// The element was the first of the queue.
    Dequeue(u32),
    /// The queue was empty.
    Empty,
    /// The part replaces all text.
    Put(u32),
    /// The part is added at the end of the text.
    Append(u32),
    /// A read returns the text with this index among all values that were read.
    Get(u32),
    /// The transaction with this number took effect.
    Transaction(u32),
}

impl Step {
    /// Turns [`Step::AddTo`] into [`Step::Add`] by dropping the observed sum. Other steps are
    /// unchanged.
    #[must_use]
    pub const fn unobserved(self) -> Self {
        match self {
            Self::AddTo(amount, _) => Self::Add(amount as i64),
            step => step,
        }
    }
}

/// The sequential specification of an object. States and steps have the same types for all objects,
/// so that the search is compiled once.
pub trait Object {
    /// The state before the first operation.
    fn initial(&self) -> State {
        0
    }

    /// The state afterwards, or `None` if the answer is impossible.
    fn apply(&self, state: State, step: Step) -> Option<State>;

    /// The effect on the state. Equal steps have equal effects.
    fn effect(&self, step: Step) -> Effect;

    /// Whether the next change hides the order of earlier ones. A change of unknown outcome then
    /// only takes effect if it is needed.
    fn forgets(&self) -> bool {
        false
    }

    /// Decides the history without a search, if possible. `Ok` has a valid order, and `Err` has
    /// calls that contradict each other.
    fn shortcut(&self, _: &[Call]) -> Option<Result<Vec<usize>, Vec<usize>>> {
        None
    }

    /// For each call of unknown outcome, the last time at which its effect can matter: after that
    /// it need not have taken effect.
    fn last_uses(&self, calls: &[Call]) -> Vec<u64> {
        vec![u64::MAX; calls.len()]
    }
}

/// An operation on the object with its interval.
#[derive(Clone, Copy, Debug)]
pub struct Call {
    /// What the operation did and observed.
    pub step: Step,
    /// The time of the call.
    pub begin: u64,
    /// The time of the return; `None` if the outcome is unknown.
    pub end: Option<u64>,
}

/// The result of the search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Found {
    /// An order that explains all answers.
    Order(Vec<usize>),
    /// No order: the operation `stuck` fits nowhere.
    Nothing {
        /// The operation after whose return no configuration was left.
        stuck: usize,
        /// The longest valid order before `stuck`.
        order: Vec<usize>,
        /// Calls that are known to have no order, if there are some.
        core: Option<Vec<usize>>,
    },
    /// The search exceeded its limits.
    Undecided(String),
}

/// Searches for an order of `calls` that the object allows and that respects real time.
#[must_use]
pub fn search(object: &dyn Object, calls: &[Call], budget: &Budget) -> Found {
    match object.shortcut(calls) {
        Some(Ok(order)) => Found::Order(order),
        Some(Err(core)) => among(object, calls, core, budget),
        None => full_search(object, calls, budget),
    }
}

/// Searches only the contradictory calls in `core`, to find the stuck call and an order of the
/// others.
fn among(object: &dyn Object, calls: &[Call], core: Vec<usize>, budget: &Budget) -> Found {
    let few: Vec<_> = core.iter().map(|call| calls[*call]).collect();
    match full_search(object, &few, budget) {
        Found::Nothing { stuck, order, .. } => Found::Nothing {
            stuck: core[stuck],
            order: order.into_iter().map(|call| core[call]).collect(),
            core: Some(core),
        },
        found => found,
    }
}

fn full_search(object: &dyn Object, calls: &[Call], budget: &Budget) -> Found {
    let events = events(calls);
    let most = most_pending(calls, &events);
    if most > Slots::MOST {
        return Found::Undecided(format!(
            "{most} operations are concurrent; {} is the limit",
            Slots::MOST
        ));
    }
    search::Search::new(object, calls, budget).run(&events)
}

/// All calls and returns in the order of time.
fn events(calls: &[Call]) -> Vec<Moment> {
    let all = calls.iter().enumerate();
    let mut events: Vec<Moment> =
        all.flat_map(|(index, call)| Moment::both((call.begin, call.end), 0, index)).collect();
    events.sort_unstable();
    events
}

/// The greatest number of pending calls among those that return.
fn most_pending(calls: &[Call], events: &[Moment]) -> usize {
    let mut pending = 0_usize;
    let mut most = 0;
    for event in events.iter().filter(|event| calls[event.operation].end.is_some()) {
        if event.ends {
            pending -= 1;
        } else {
            pending += 1;
            most = most.max(pending);
        }
    }
    most
}
