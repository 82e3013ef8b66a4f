//! The Redis serialization protocol (RESP), versions 2 and 3.
//!
//! RESP is implemented here because it is short, and the existing crates are not maintained. For
//! any input, the decoder yields a sequence of commands followed by at most one error, regardless
//! of how the input is split into reads. It never allocates memory just because the input announces
//! a length.
//!
//! Source: *Redis serialization protocol specification*, redis.io. The error texts are those of
//! Redis, because clients compare them.

mod decode;
mod encode;
mod float;
mod inline;
mod output;

#[cfg(test)]
mod tests;

#[cfg(any(test, fuzzing))]
pub(crate) use decode::ProtocolError;
pub(crate) use decode::memory_of;
pub(crate) use decode::{Arguments, Decoder, Limits};
pub use encode::{Response, Version};
pub(crate) use float::{float, printed};
pub(crate) use output::Output;
