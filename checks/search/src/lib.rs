//! Exhaustive breadth-first search of a model in numbers: exact, memoised and parallel.
//!
//! A cluster has many states but few parts. So every part is stored once and gets a number, and a state is a short
//! row of numbers. The model computes the effect of a step on a part once; after that it is looked up. States are
//! compared in full, never by fingerprint.
//!
//! This package knows no protocol, so it is compiled once. [`space`] is the interface to a model. [`tables`] has the
//! known parts, `expand` computes the successors of states, with what a thread has `known` of parts and `effects`, and
//! `judge` the verdicts. `visited`, `states`, `rows`, `tree` and `table` store states in memory, `spill`, `archive`
//! and `runs` on disk, and `checkpoint` and `resume` across processes. `worker` and `round` distribute the work over
//! threads, and `search` has the main loop. Liveness is judged after a complete search: see `due`, `components` and
//! `liveness`. `lessons` translates numbers between runs, and [`team`] and `scale_out` let several processes explore
//! together.
//!
//! Symmetry reduction explores one state for all that differ by the names of interchangeable replicas or clients: see
//! `symmetry`, `orbit` and `doubt`.

mod archive;
mod batch;
mod bits;
mod block;
mod cache;
mod checkpoint;
mod components;
mod disk;
mod doubt;
mod due;
mod effects;
pub mod error;
mod expand;
pub mod found;
mod frames;
mod intern;
pub mod interrupt;
mod judge;
mod known;
mod latest;
mod lessons;
mod liveness;
mod orbit;
mod parts;
mod persist;
mod resume;
mod round;
mod rows;
mod runs;
#[cfg(feature = "scale-out")]
mod scale_out;
mod search;
pub mod silence;
pub mod space;
mod spill;
mod states;
pub mod storage;
pub mod supervisor;
mod symmetry;
mod table;
pub mod tables;
mod taken;
pub mod team;
mod threads;
mod together;
#[cfg(test)]
mod toy;
mod tree;
mod visited;
pub mod walk;
mod worker;

pub use checkpoint::may_resume;
pub use doubt::WRONG as NO_SYMMETRY;
pub use expand::TICK;
pub use intern::{Answers, Interner};
pub use orbit::{Orbits, Representatives};
pub use search::search;
pub use space::{NewSpace, Space};
pub use together::search_together;
