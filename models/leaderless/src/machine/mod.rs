//! Defines the state machine: its state, its messages, and a handler for each input. Nodes compile
//! only this module and the configuration.

pub(crate) mod state;
pub(crate) mod message;
pub(crate) mod step;
mod admission;
pub(crate) mod coordinate;
pub(crate) mod version;
pub(crate) mod write;
pub(crate) mod read;
pub(crate) mod register;
pub(crate) mod write_back;
pub(crate) mod handoff;
pub(crate) mod tombstone;
pub(crate) mod anti_entropy;
pub(crate) mod agreement;
pub(crate) mod membership;
pub(crate) mod settle;
pub(crate) mod lost_disk;
pub(crate) mod obsolete;
