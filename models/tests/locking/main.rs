//! Unit tests of general invariants, of the reasoning behind the safety rules, and of edge cases.
//! The exact outputs of each step are covered by the test vectors instead.
//!
//! There is one file for each part of the protocol. The tests use `bench`, which runs a single
//! replica.

mod bench;

mod coordinating;
mod lost_disk;
mod locks;
mod participating;
mod recovering;
mod totality;
