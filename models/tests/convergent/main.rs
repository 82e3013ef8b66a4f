//! Unit tests of general laws, safety arguments and edge cases. The exact output of each step is
//! covered by the test vectors instead.
//!
//! There is one file for each part of the protocol. `bench` is the harness that runs a single
//! replica.

mod bench;
mod carrying;

mod counters;
mod delivery;
mod lost_disk;
mod gossip;
mod knowing;
mod laws;
mod registers;
mod saved;
mod sets;
mod texts;
mod totality;
mod types;
mod updates;

mod coverage;
