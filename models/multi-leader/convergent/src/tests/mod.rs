//! Laws, safety arguments and edge cases. The test vectors record what each step outputs.
//!
//! One file for each section of the protocol. `bench` runs a replica alone.

mod bench;
mod carrying;

mod counters;
mod delivery;
mod doubt;
mod gossip;
mod knowing;
mod laws;
mod registers;
mod sets;
mod texts;
mod totality;
mod updates;

#[cfg(feature = "model-checking")]
mod coverage;
