//! The cluster as a transition system: its states, its actions, and the effect of each action.

pub(crate) mod action;
pub(crate) mod client_step;
pub(crate) mod clocks;
pub(crate) mod recording;
pub(crate) mod enabled;
pub(crate) mod fixed_order;
pub(crate) mod handled;
pub(crate) mod kind;
pub(crate) mod losses;
pub(crate) mod network;
pub(crate) mod peers;
pub(crate) mod prepare;
pub(crate) mod replica_step;
pub(crate) mod room;
pub(crate) mod shared;
pub(crate) mod stable_period;
pub(crate) mod state;
pub(crate) mod syncs;
pub(crate) mod transition;
pub(crate) mod workload;
