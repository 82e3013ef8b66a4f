//! The types that all protocols share, such as requests, logs and versions. Each concept has one
//! name in all protocols.
//!
//! `spec-docs/reference/glossary.md` lists the other names that the literature uses for the same
//! concepts.

mod bytes;
mod custom;
mod clocks;
mod difference;
mod edit;
mod executed;
mod identity;
mod log;
mod operation;
mod persistent;
mod quorum;
mod refusal;
#[cfg(feature = "model-checking")]
mod renaming;
mod request;
mod reserved;
mod store;
mod timed;
mod value;
mod version;

pub use clocks::{Clocks, Deadline};
pub use difference::{LogDifference, StoreDifference};
pub use edit::{Edit, Place};
pub use executed::Executed;
pub use identity::{ClientId, Epoch, ReplicaId, ReplicaSet, RequestId, Timestamp};
pub use log::{Command, Log, LogEntry, LogId, LogPosition};
pub use operation::{Operation, Outcome};
pub use persistent::{Map, Sequence};
pub use quorum::{is_majority, majority, quorums_meet};
pub use refusal::Refusal;
#[cfg(feature = "model-checking")]
pub use renaming::{Rename, Renaming};
pub use request::{Reply, Request, RequestOptions, Token};
pub use reserved::Reserved;
pub use store::{Answered, Content, StateMachine, deadline_in};
pub use timed::{Only, Timed, Until};
pub use value::{Key, Value, added, decimal};
pub use version::{Author, Context, Dot, Version};
