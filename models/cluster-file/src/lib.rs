//! The parser for cluster files. Nodes and `check ask --cluster` both use it, so the model checker
//! explores the same configuration that the nodes run.
//!
//! This crate checks the structure of a file and its protocol settings (policies). Nodes check the
//! remaining values: addresses, timers and limits.

mod names;
mod policies;
mod source;
mod tables;

pub use names::{OTHER_SPELLINGS, protocol_name};
pub use policies::{Policies, Policy};
pub use source::{ConfigError, Source};
pub use tables::{ClientTable, ClusterFile, LimitTable, ReplicaTable, TimerTable, TlsTable};
