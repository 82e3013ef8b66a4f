//! Translates Redis commands into operations of the store.
//!
//! How a command is executed (its plan) depends only on the command's arguments. Commands about the connection are answered from a
//! [`Session`]. A command on keys becomes a [`Task`], which names the operations to run, one batch (*round*) after another, but does no
//! I/O itself. All commands between `MULTI` and `EXEC` form one task.
//!
//! `spec-docs/clients.md` describes the commands, and how they differ from Redis.

mod access;
mod client;
mod connection;
mod deadline;
mod describe;
mod each;
mod edit;
mod expiry;
mod failure;
mod gather;
mod glob;
mod look;
mod plan;
mod planner;
mod scripts;
mod sentinel;
mod session;
mod shown;
mod step;
mod table;
mod task;
mod together;
mod unsupported;
mod view;
mod wait;

#[cfg(test)]
mod tests;

pub use crate::hosted::guaranteed_followers;
pub use access::Access;
pub use connection::Ending;
pub(crate) use deadline::clocks;
pub use deadline::{Expiry, TimeForm, present_time};
pub use failure::failed;
pub(crate) use failure::too_much_named;
pub(crate) use gather::longest_in;
pub use look::{Cursors, Look, Scan};
pub use plan::Plan;
pub use planner::{Planner, plan};
pub(crate) use scripts::{Scripted, Scripts, Snapshot};
pub(crate) use sentinel::Topology;
pub use session::{Facts, Session};
pub use shown::Shown;
pub use step::{Answered, Step};
pub use table::{COMMANDS, Command, Kind, Meaning, find};
pub use task::{Task, Watched};
pub use wait::{Held, Updated, Wait};
