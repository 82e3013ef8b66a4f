//! Nodes, which run the model-checked state machines on a real network and disk, and their clients.
//!
//! | To talk to | Module |
//! |---|---|
//! | Redis clients | [`redis`]: their protocol and commands; [`gateway`]: their connections |
//! | native clients | [`native`] |
//! | operators | [`cli`]: the command lines; [`config`]: the cluster file; [`admin`]: HTTP |
//! | the state machine | [`driver`]: the loop around its steps; [`hosted`]: what a node needs of each protocol |
//! | other replicas | [`wire`] |
//! | the disk | [`disk`] |
//! | `node replay` | [`trace`] |
//!
//! [`node`] starts all of these parts.

mod access;
pub mod admin;
mod bell;
pub mod bounds;
pub mod cli;
pub mod config;
pub mod digest;
pub mod disk;
pub mod driver;
#[cfg(test)]
mod folder;
pub mod gateway;
pub mod hosted;
#[cfg(any(test, fuzzing))]
pub mod hostile;
mod lineage;
mod loan;
mod logging;
pub mod moment;
pub mod native;
pub mod node;
pub mod random;
mod private;
/// Redis clients: their protocol, and the meaning of their commands.
pub mod redis {
    pub(crate) mod codec;
    pub(crate) mod command;
    pub(crate) mod lua;

    pub use codec::{Response, Version};
    pub use command::{COMMANDS, Command, Expiry, Kind, present_time};
}
mod refusals;
mod socket_buffer;
pub mod submission;
pub mod time;
pub mod tls;
pub mod trace;
mod udp;
#[cfg(test)]
mod uninterrupted;
pub mod wire;
