//! The reader of cluster files. Nodes and `check ask --cluster` share it, so a question is about what nodes run.
//!
//! It checks the structure and the policies. Nodes check the other values: addresses, timers and limits.

mod policies;
mod source;
mod tables;

pub use policies::{Policies, Policy};
pub use source::{ConfigError, Source};
pub use tables::{ClientTable, ClusterFile, LimitTable, ReplicaTable, TimerTable, TlsTable};
