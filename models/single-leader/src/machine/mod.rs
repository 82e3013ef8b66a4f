//! Defines the protocol's state machine: its state, its messages, and a handler for each input. A
//! node needs only this module and the configuration.

pub(crate) mod state;
pub(crate) mod message;
mod step;
mod admission;
pub(crate) mod replay;
pub(crate) mod turn;
pub(crate) mod replication;
pub(crate) mod election;
mod read;
mod serving;
mod ttl;
mod membership;
mod in_sync;
pub(crate) mod recovery;
mod obsolete;
