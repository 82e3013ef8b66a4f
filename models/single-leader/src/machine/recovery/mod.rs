//! Starts, and what a disk holds after a crash.

mod start;
pub(crate) mod replay;
pub(crate) mod doubt;
pub(crate) mod saving;
#[cfg(feature = "model-checking")]
pub(crate) mod half_saved;
