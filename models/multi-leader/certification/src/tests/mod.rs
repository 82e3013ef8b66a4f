//! Laws, safety arguments and edge cases. The test vectors record what each step outputs.
//!
//! One file for each section of the protocol. `bench` runs a few replicas together.

mod bench;

mod certifying;
mod executing;
mod expiry;
mod requests;
mod totality;
