//! The configuration: policies, and their names on command lines.

pub(crate) mod policy;
mod settings;
pub(crate) mod safeguard;
