//! Laws, safety arguments and edge cases. The test vectors record what each step outputs.
//!
//! One file for each section of the protocol. `bench` runs a replica alone.

mod bench;

mod coordinating;
mod doubt;
mod locks;
mod participating;
mod recovering;
mod totality;
