//! Scenarios, the tables that list them, and what is measured in them.

pub(crate) mod cost;
#[doc(hidden)]
pub mod designs;
#[doc(hidden)]
pub mod latency;
pub(crate) mod problem;
pub(crate) mod scenario;
pub(crate) mod table;
#[doc(hidden)]
pub mod traffic;
