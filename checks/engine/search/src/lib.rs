//! An exhaustive breadth-first search of a model's states. The search is exact, memoised and
//! parallel.
//!
//! A cluster has many states, but they are built from few distinct parts, such as the state of one
//! replica. So each part is stored once and gets a number, and a state is a short row of such
//! numbers. The effect of a step on a part is computed only once, and after that the search looks
//! the result up. States are compared in full, and never by a fingerprint.
//!
//! This package is independent of any protocol, so it is compiled once. [`space`] is the interface
//! to a model, and [`tables`] holds the parts and steps that have been computed so far.
//!
//! | Folder | Job |
//! |---|---|
//! | `search/` | the main loop, its threads, and checkpoints |
//! | `step/` | computes the successors of a state, and evaluates the properties in it |
//! | `store/` | stores the visited states, in memory and on disk |
//! | `symmetry/` | explores only one of the states that differ by a renaming of replicas or clients |
//! | `merge/` | explores only one state for all states that differ in their messages in flight |
//! | `liveness/` | finds cycles that violate liveness, after the search has finished |
//! | `graph` | searches a model that computes its own successors, such as a Stateright `ActorModel` |
//! | [`walk`] | random walks |
//! | [`team`], `scale_out/` | shares one search among several processes |

mod store;
mod step;
mod symmetry;
mod liveness;
mod merge;
mod search;
pub mod error;
pub mod found;
pub mod graph;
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
pub use store::{bits::ones, cache::Cache};
pub use symmetry::audit::WRONG as NO_SYMMETRY;
pub use symmetry::{orbit::Representatives, renamed::Symmetry};
pub use together::search_together;
