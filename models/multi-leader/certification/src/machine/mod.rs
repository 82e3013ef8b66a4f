//! The state machine: state, messages, and a handler for each input. Nodes compile this and the configuration alone.

pub(crate) mod state;
pub(crate) mod message;
pub(crate) mod step;
mod admission;
pub(crate) mod request;
pub(crate) mod execute;
pub(crate) mod expiry;
pub(crate) mod order;
