//! Stores states in memory, compressed, or on disk. A state is encoded as a row of numbers, one for
//! each of its parts.

pub(crate) mod archive;
pub(crate) mod batch;
pub(crate) mod bits;
pub(crate) mod block;
pub(crate) mod cache;
pub(crate) mod disk;
pub(crate) mod frames;
pub(crate) mod intern;
pub(crate) mod rows;
pub(crate) mod runs;
pub(crate) mod spill;
pub(crate) mod states;
pub(crate) mod table;
pub(crate) mod tree;
pub(crate) mod visited;
