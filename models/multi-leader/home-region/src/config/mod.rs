//! The configuration: policies, their names on command lines and in cluster files, and what nodes run.

pub(crate) mod policy;
pub mod spelling;
mod settings;
mod deployed;
pub(crate) mod safeguard;
pub(crate) mod placement;
