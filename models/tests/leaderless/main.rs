//! Unit tests of algebraic laws, safety arguments and edge cases. The exact output of each step is
//! covered by the test vectors instead.
//!
//! `bench` runs one replica in isolation, and `generate` produces arbitrary configurations and
//! inputs.

mod bench;
mod generate;

mod admission;
mod agreement;
mod anti_entropy;
mod asking;
mod coordinating;
mod deleting;
mod lost_disk;
mod membership;
mod obsolete;
mod placement;
mod quorums;
mod registers;
mod standing_in;
mod storing;
mod totality;
mod versions;

mod coverage;
mod exploration;
mod recovering;
