//! Exhaustive breadth-first search of a model in numbers: exact, memoised and parallel.
//!
//! A cluster has many states but few parts. So every part is stored once and gets a number, and a state is a short
//! row of numbers. The model computes the effect of a step on a part once; after that it is looked up. States are
//! compared in full, never by fingerprint.
//!
//! This package knows no protocol, so it is compiled once. [`space`] is the interface to a model, and [`tables`] has its
//! known parts.
//!
//! | Folder | Job |
//! |---|---|
//! | `search/` | the main loop, its threads, and checkpoints |
//! | `step/` | the successors and verdicts of a state |
//! | `store/` | visited states, in memory and on disk |
//! | `symmetry/` | one state for all that differ by names |
//! | `merge/` | one state for all that differ by their messages in flight |
//! | `liveness/` | cycles, after a complete search |
//! | [`walk`] | random walks |
//! | [`team`], `scale_out/` | one search by several processes |

mod store;
mod step;
mod symmetry;
mod liveness;
mod merge;
mod search;
pub mod error;
pub mod found;
pub mod interrupt;
#[cfg(feature = "scale-out")]
mod scale_out;
pub mod silence;
pub mod space;
pub mod storage;
pub mod supervisor;
pub mod tables;
pub mod team;
mod threads;
mod together;
#[cfg(test)]
mod toy;
pub mod walk;

pub use merge::{Inboxes, Merging};
pub use search::checkpoint::may_resume;
pub use search::{search, search_merging};
pub use space::{NewSpace, Space};
pub use step::expand::TICK;
pub use store::intern::{Answers, Interner};
pub use symmetry::audit::WRONG as NO_SYMMETRY;
pub use symmetry::orbit::{Orbits, Representatives};
pub use together::search_together;
