//! Reads the durable states of disk formats 2 to 4, where their layout differs from today's.
//!
//! Nothing is rewritten. A node replays the old files with these types, and continues in a new
//! segment. So a power failure cannot leave a folder half migrated, and the next snapshot removes
//! the old files.

pub(super) mod convergent;
pub(super) mod home_region;
pub(super) mod leaderless;

use serde::{Deserialize, Deserializer};

use super::Journal;

/// A state that is decoded from a former format.
pub(in crate::disk) struct Former<J>(pub(in crate::disk) J);

/// A change that is decoded from a former format.
pub(in crate::disk) struct FormerChange<J: Journal>(pub(in crate::disk) J::Change);

impl<'de, J: Journal> Deserialize<'de> for Former<J> {
    fn deserialize<D: Deserializer<'de>>(bytes: D) -> Result<Self, D::Error> {
        J::former(bytes).map(Self)
    }
}

impl<'de, J: Journal> Deserialize<'de> for FormerChange<J> {
    fn deserialize<D: Deserializer<'de>>(bytes: D) -> Result<Self, D::Error> {
        J::former_change(bytes).map(Self)
    }
}
