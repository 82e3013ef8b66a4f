//! Defines the protocol's state machine: its state, its messages, and a handler for each input. A
//! node needs only this module and the configuration.

pub(crate) mod state;
pub(crate) mod message;
mod step;
mod admission;
pub(crate) mod replay;
pub(crate) mod step_context;
pub(crate) mod replication;
mod failover;
mod read;
mod serving;
mod ttl;
mod membership;

pub(crate) mod recovery;
mod obsolete;
