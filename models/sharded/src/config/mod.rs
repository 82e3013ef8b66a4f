//! Defines the configuration: the design choices (policies), and their names on the command line.

pub(crate) mod policy;
mod settings;
pub(crate) mod safeguard;
