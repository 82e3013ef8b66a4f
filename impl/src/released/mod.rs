//! The released API, where it differs from the types that the node uses. A reader of the node can
//! skip this module.
//!
//! A public type with public fields or variants cannot grow without breaking programs. So the node
//! has private types for commands, responses and its configuration, and this module converts
//! between the two.

pub mod commands;
mod config;
pub mod resp;
mod table;
mod task;
