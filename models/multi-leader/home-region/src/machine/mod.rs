//! The state machine of one region: its state, its messages, and a handler for each input.
//!
//! Nodes compile only this module and the configuration, without the code for model checking.

pub(crate) mod state;
pub(crate) mod message;
pub(crate) mod step;
mod admission;
pub(crate) mod update;
pub(crate) mod read;
pub(crate) mod relay;
pub(crate) mod relocation;
pub(crate) mod replication;
pub(crate) mod lost_disk;
pub(crate) mod record;
pub(crate) mod obsolete;
