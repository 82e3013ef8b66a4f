//! The protocol's configuration: its policies, their names on command lines and in cluster files,
//! and the defaults of nodes.

pub(crate) mod policy;
mod settings;
mod checked;
mod deployed;
pub(crate) mod designs;
pub(crate) mod safeguard;
