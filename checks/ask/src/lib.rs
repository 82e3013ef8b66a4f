//! Answers to questions about a configuration: whether it keeps a promise, and which change would make it.
//!
//! A [`Decision`] explores the worlds made for the configuration and the known [`ways`] to violate the promise. [`advice`]
//! decides its neighbours in the same way.

pub mod advice;
mod decision;
pub mod safeguards;
mod stale;
pub mod ways;

pub use decision::{Decision, properties};
