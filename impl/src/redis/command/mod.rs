//! Translates Redis commands into operations of the store.
//!
//! How a command is executed (its plan) depends only on the command's arguments. Commands about the
//! connection are answered from a [`Session`]. A command on keys becomes a [`Task`], which names
//! the operations to run, one batch (*round*) after another, but does no I/O itself. The commands
//! between `MULTI` and `EXEC` form a [`Transaction`], and so does a script.
//!
//! `spec-docs/nodes/clients.md` describes the commands, and how they differ from Redis.

mod access;
mod arguments;
mod client;
mod collection;
mod database;
mod queue;
mod scope;
mod tag;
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
mod names;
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
mod transaction;
mod unsupported;
mod view;
mod wait;

#[cfg(test)]
mod execution;
#[cfg(test)]
mod tests;

pub(crate) use access::Access;
pub(crate) use connection::Ending;
pub(crate) use database::Database;
pub(crate) use deadline::clocks;
pub use deadline::{Expiry, present_time};
pub(crate) use failure::failed;
pub(crate) use gather::longest_in;
pub(crate) use look::{Cursors, Inspection};
pub(crate) use names::label;
pub(crate) use plan::Plan;
pub(crate) use planner::Planner;
pub(crate) use scripts::Scripts;
pub(crate) use sentinel::Topology;
pub(crate) use session::{Facts, Session};
pub(crate) use shown::Shown;
pub(crate) use step::Answered;
pub(crate) use step::Step;
pub(crate) use table::Local;
pub use table::{COMMANDS, Command, Kind};
pub(crate) use task::{Footprint, Task};
pub(crate) use transaction::Watched;
pub(crate) use transaction::{
    Ended, Job, JobId, Lane, Manner, Next, Ran, Room, Snapshot, Transaction,
};
pub(crate) use wait::{Updated, Wait};
