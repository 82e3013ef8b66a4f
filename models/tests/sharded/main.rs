//! Unit tests of the protocol's individual rules, and tests of the state machine as a whole.

mod bench;

mod committing;
mod reading;
mod totality;
