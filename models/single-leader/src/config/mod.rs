//! Defines the configuration: the settings, their names on command lines and in cluster files, and
//! the defaults of nodes.

pub(crate) mod policy;
pub(crate) mod validity;
pub mod spelling;
mod settings;
mod checked;
mod deployed;
pub(crate) mod limits;
mod quorums;
mod shortages;
pub(crate) mod stalls;
pub(crate) mod designs;
pub(crate) mod safeguard;
#[cfg(feature = "model-checking")]
mod renaming;
