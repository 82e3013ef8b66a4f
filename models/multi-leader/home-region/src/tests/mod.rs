//! Laws, safety arguments and edge cases. The test vectors record what each step outputs.
//!
//! One file for each section of the protocol. `bench` runs a region alone.

mod bench;

mod placement;
mod reading;
mod records;
mod relay;
mod relocation;
mod replication;
mod totality;
mod updates;
