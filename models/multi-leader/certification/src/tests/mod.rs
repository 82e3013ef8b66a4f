//! The protocol, rule by rule and as a whole.
//!
//! One file for each section of the protocol; one rule a test. `bench` runs a few replicas together.

mod bench;

mod certifying;
mod executing;
mod expiry;
mod requests;
mod totality;
