//! The clients of a scenario, and the scripts of requests that they follow.

pub(crate) mod client;
pub(crate) mod directive;
pub(crate) mod replies;
pub mod requests;
pub mod script;
pub mod workloads;
