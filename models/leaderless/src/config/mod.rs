//! Defines the configuration: the design choices (policies), their names on the command line and in
//! cluster files, and the configurations that nodes accept.

pub(crate) mod policy;
pub mod spelling;
mod settings;
mod checked;
mod deployed;
pub(crate) mod limits;
pub(crate) mod designs;
pub(crate) mod safeguard;
pub(crate) mod placement;
pub mod staleness;
