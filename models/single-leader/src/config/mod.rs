//! The configuration: policies, their names on command lines and in cluster files, and what nodes run.

pub(crate) mod policy;
pub(crate) mod validity;
pub mod spelling;
mod settings;
mod deployed;
pub(crate) mod safeguard;
#[cfg(feature = "model-checking")]
mod renaming;
