//! The state machine of one replica: its state, its messages, and a handler for each input.
//!
//! Nodes compile only this module and the configuration, without the code for model checking.

pub(crate) mod state;
pub(crate) mod message;
pub(crate) mod step;
mod admission;
pub(crate) mod event;
pub(crate) mod coalesce;
pub(crate) mod update;
pub(crate) mod edit;
mod clear;
pub(crate) mod escrow;
pub(crate) mod delivery;
pub(crate) mod gossip;
pub(crate) mod collection;
pub(crate) mod lost_disk;
pub(crate) mod incarnation;
pub(crate) mod saved;
pub(crate) mod topology;
pub(crate) mod cell;
pub(crate) mod register;
pub(crate) mod counter;
pub(crate) mod set;
pub(crate) mod text;
pub(crate) mod difference;
pub(crate) mod obsolete;
