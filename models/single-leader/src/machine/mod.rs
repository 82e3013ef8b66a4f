//! Defines the protocol's state machine: its state, its messages, and a handler for each input. A node needs only this module and
//! the configuration.

pub(crate) mod state;
pub(crate) mod message;
mod step;
mod admission;
mod cluster_time;
pub(crate) mod turn;
pub(crate) mod replication;
mod election;
mod read;
mod serving;
mod membership;
mod in_sync;
pub(crate) mod recovery;
mod obsolete;
