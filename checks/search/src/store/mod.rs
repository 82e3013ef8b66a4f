//! Stores states as rows of numbers: in memory, compressed, or on disk.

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
