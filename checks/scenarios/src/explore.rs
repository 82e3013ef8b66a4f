//! The search's types that other packages need, in one place.

pub use holdfast_search::found::{Sought, Then};
pub use holdfast_search::interrupt;
pub use holdfast_search::silence::silently;
pub use holdfast_search::storage::{Checkpointing, Kept, Storage};
pub use holdfast_search::supervisor::{Cause, Patience, SearchHandle, Supervisor};
pub use holdfast_space::any::AnyCluster;
pub use holdfast_space::explore::{End, Engine, Exploration, SearchOptions};
pub use holdfast_space::explore::{Merging, Reductions, Resources};
pub use holdfast_space::guided::{Guided, Strategy};
pub use holdfast_space::threads::{cores, on_threads, on_threads_with};
pub use holdfast_space::trace::Trace;
pub use holdfast_space::walk::{Random, Walked, Walking};
