//! Answers two questions about a configuration: whether it provides a guarantee, and if not, which
//! change would make it do so.
//!
//! A [`Decision`] explores scenarios that are generated for the configuration, and also tries the
//! known [`ways`] to violate the guarantee. [`advice`] checks slightly changed configurations in
//! the same way.

pub mod advice;
mod decision;
pub mod safeguards;
mod stale;
pub mod ways;

pub use decision::{Decision, properties};
