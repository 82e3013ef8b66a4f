//! Unit tests of general laws, safety arguments and edge cases. The exact output of each step is
//! covered by the test vectors instead.
//!
//! There is one file for each part of the protocol. `bench` is the harness that runs a single
//! region.

mod bench;

mod placement;
mod reading;
mod records;
mod relay;
mod relocation;
mod replication;
mod totality;
mod updates;
