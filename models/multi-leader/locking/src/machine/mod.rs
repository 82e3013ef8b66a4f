//! The state machine: state, messages, and a handler for each input. Nodes compile this and the configuration alone.

pub(crate) mod state;
pub(crate) mod message;
pub(crate) mod step;
mod admission;
pub(crate) mod coordinate;
pub(crate) mod lock;
pub(crate) mod participate;
pub(crate) mod recovery;
pub(crate) mod doubt;
pub(crate) mod obsolete;
