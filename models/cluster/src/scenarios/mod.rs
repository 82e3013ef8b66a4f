//! Scenarios, the tables that list them, and what is measured in them.

pub(crate) mod cost;
pub mod designs;
pub mod latency;
pub(crate) mod problem;
pub(crate) mod scenario;
pub(crate) mod table;
pub mod traffic;
