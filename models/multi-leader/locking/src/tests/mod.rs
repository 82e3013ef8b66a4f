//! The protocol, rule by rule and as a whole.
//!
//! One file for each section of the protocol; one rule a test. `bench` runs a replica alone.

mod bench;

mod coordinating;
mod doubt;
mod locks;
mod participating;
mod recovering;
mod totality;
