//! Tests of the search against searches with whole states.

mod declarations;
mod endings;
mod environment;
mod graph;
mod guided;
mod liveness;
mod merging;
pub(crate) mod random;
mod reductions;
mod scenarios;
mod storage;
mod symmetry;
mod table;
mod tiny;
#[cfg(feature = "scale-out")]
mod together;
