//! Starting and restarting a replica, what its disk holds after a crash, and recovery from the loss of synced data.

mod start;
pub(crate) mod replay;
pub(crate) mod doubt;
pub(crate) mod saving;
#[cfg(feature = "model-checking")]
pub(crate) mod half_saved;
