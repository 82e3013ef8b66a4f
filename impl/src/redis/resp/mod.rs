//! The Redis serialization protocol, versions 2 and 3.
//!
//! Implemented here because it is short and the crates for it are not maintained. Any input gives commands and then
//! at most one final error, independent of how it is split. No memory is reserved for a stated length.
//!
//! Source: *Redis serialization protocol specification*, redis.io. Error texts are those of Redis, since clients
//! compare them.

mod decode;
mod encode;
mod inline;
mod output;

#[cfg(test)]
mod tests;

pub use decode::{Arguments, Decoder, Limits, ProtocolError};
pub use encode::{Response, Version};
pub(crate) use output::Output;
