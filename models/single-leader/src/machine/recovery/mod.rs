//! Starts and restarts a replica, models what is on its disk after a crash, and recovers from the
//! loss of synced data.

mod start;
pub(crate) mod lost_disk;
mod readmission;
pub(crate) mod saving;
#[cfg(feature = "model-checking")]
pub(crate) mod half_saved;
