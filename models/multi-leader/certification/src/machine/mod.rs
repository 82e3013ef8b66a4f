//! The protocol's state machine: a replica's state, its messages, and a handler for each input. A
//! node needs only this module and the configuration.

pub(crate) mod state;
pub(crate) mod message;
pub(crate) mod step;
mod admission;
pub(crate) mod request;
pub(crate) mod execute;
pub(crate) mod expiry;
pub(crate) mod order;
