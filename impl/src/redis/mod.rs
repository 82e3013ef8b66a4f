//! Redis clients: their protocol, and the meaning of their commands.

pub mod commands;
pub(crate) mod lua;
pub mod resp;
