//! Derives the dependencies between transactions, and decides which isolation levels these
//! dependencies satisfy.

mod closure;
mod decide;
mod dependencies;
mod frame;
mod graph;
mod levels;
mod lists;
mod observed;
mod parallel;
mod registers;
mod schedule;

pub(crate) use closure::Closure;
pub(crate) use graph::Graph;

pub use decide::Decision;
pub(crate) use decide::anomaly;
pub use graph::{Edge, Why};
pub use levels::level;
pub use lists::observe as observe_lists;
pub(crate) use observed::is_transaction;
pub use observed::{
    Action, Direct, End, Observed, Step, Transaction, Version, Versions, transactions,
};
pub use registers::observe as observe_registers;
