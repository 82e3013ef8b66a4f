//! The configuration: the protocol's settings, their names on command lines and in cluster files,
//! and the defaults of nodes.

pub(crate) mod policy;
pub mod spelling;
mod settings;
mod checked;
mod deployed;
pub(crate) mod limits;
pub(crate) mod designs;
pub(crate) mod safeguard;
