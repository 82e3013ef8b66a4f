//! The interface for exploring one cluster, independent of its protocol.

pub use holdfast_search::found::{Sought, Then};
pub use holdfast_search::interrupt;
pub use holdfast_search::silence::silently;
pub use holdfast_search::storage::{Checkpointing, Kept, Storage};
pub use holdfast_search::supervisor::{Cause, Patience, Supervisor, Ticket};
pub(crate) use holdfast_space::any::AnyCluster;
pub use holdfast_space::explore::{End, Engine, Explorable, Exploration, SearchOptions, Shrunk};
pub use holdfast_space::explore::{Merging, Reductions};
pub use holdfast_space::guided::{Guided, Strategy};
pub use holdfast_space::trace::Trace;
pub use holdfast_space::walk::{Random, Walked, Walking};
