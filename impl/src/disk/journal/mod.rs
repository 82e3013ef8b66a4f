//! Persists a replica's durable state incrementally, by writing only what has changed.

mod convergent;
mod entries;
mod former;
mod home_region;
mod leaderless;
mod locking;
mod single_leader;

use std::fmt::Debug;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer, Serialize};

pub use convergent::CellsChange;
pub(super) use former::{Former, FormerChange};
pub use home_region::RegionChange;
pub use leaderless::RegistersChange;
pub use locking::LockChange;
pub use single_leader::{DurableChange, PersistentChange};

/// A durable state that is persisted as differences. Applying the difference between two states to
/// the first gives exactly the second.
pub trait Journal:
    Clone + Debug + PartialEq + Send + Serialize + DeserializeOwned + 'static
{
    /// The difference between two states.
    type Change: Serialize + DeserializeOwned;

    /// The difference from this state to `later`.
    fn change(&self, later: &Self) -> Self::Change;

    /// The state after `change`.
    ///
    /// # Errors
    /// With the reason, if `change` does not fit this state.
    fn changed(self, change: Self::Change) -> Result<Self, String>;

    /// Decodes a state in the disk formats up to 4.
    ///
    /// # Errors
    /// If it is malformed.
    fn former<'de, D: Deserializer<'de>>(bytes: D) -> Result<Self, D::Error> {
        Self::deserialize(bytes)
    }

    /// Decodes a change in the disk formats up to 4.
    ///
    /// # Errors
    /// If it is malformed.
    fn former_change<'de, D: Deserializer<'de>>(bytes: D) -> Result<Self::Change, D::Error> {
        Self::Change::deserialize(bytes)
    }

    /// Completes the migration, after the last record in those formats has been applied.
    #[must_use]
    fn migrated(self) -> Self {
        self
    }
}

/// The content of one record.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Change<Whole, Part> {
    /// A whole durable state.
    Whole(Whole),
    /// The difference from the previous state.
    Part(Part),
}
