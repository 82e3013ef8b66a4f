//! The protocol's state machine: a replica's state, its messages, and a handler for each input. A
//! node needs only this module and the configuration.

pub(crate) mod state;
pub(crate) mod message;
pub(crate) mod step;
mod admission;
pub(crate) mod coordinate;
pub(crate) mod lock;
pub(crate) mod participate;
pub(crate) mod recovery;
pub(crate) mod lost_disk;
pub(crate) mod obsolete;
