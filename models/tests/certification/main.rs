//! Unit tests of general invariants, of the reasoning behind the safety rules, and of edge cases.
//! The exact outputs of each step are covered by the test vectors instead.
//!
//! There is one file for each part of the protocol. The tests use `bench`, which runs a few
//! replicas together.

mod bench;

mod certifying;
mod executing;
mod expiry;
mod requests;
mod totality;
