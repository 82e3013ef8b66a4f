//! Defines the state machine: its state, its messages, and a handler for each input.

pub(crate) mod state;
pub(crate) mod part;
pub(crate) mod message;
pub(crate) mod step;
pub(crate) mod commit;
pub(crate) mod read;
