//! Laws, safety arguments and edge cases. The test vectors record what each step outputs.
//!
//! `bench` runs one replica alone, `generate` makes up configurations and inputs.

mod bench;
mod generate;

mod admission;
mod agreement;
mod anti_entropy;
mod asking;
mod coordinating;
mod deleting;
mod doubt;
mod membership;
mod obsolete;
mod placement;
mod quorums;
mod registers;
mod standing_in;
mod storing;
mod totality;
mod versions;

#[cfg(feature = "model-checking")]
mod coverage;
#[cfg(feature = "model-checking")]
mod exploration;
