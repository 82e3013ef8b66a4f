//! Support for checking a change to a protocol. These are the parts of `check` that read and write
//! the protocol's sources, and that compare a run with earlier results.

mod accept;
mod counts;
mod diff;
mod locate;
mod order;
mod reach;
mod row;
mod since;
mod sources;
mod weakened;

pub(crate) use accept::accept;
pub(crate) use counts::Counts;
pub use diff::Changed;
pub(crate) use locate::Locator;
pub(crate) use order::Order;
pub(crate) use since::{compared, results_of};
pub(crate) use sources::Sources;
pub(crate) use weakened::weakened;
