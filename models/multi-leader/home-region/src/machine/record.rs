//! Record of one key in one region: its home and its versions.

use std::collections::BTreeMap;
use std::fmt;

use serde::{Deserialize, Serialize};

use holdfast_contract::vocabulary::{Epoch, ReplicaId, Value};

/// A region's record of one key.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Record {
    /// The region that accepts its updates.
    pub home: ReplicaId,
    /// The epoch of that home: grows with each move.
    pub epoch: Epoch,
    /// Its versions by time, `None` for a deletion: the latest, and those that snapshots still need.
    pub versions: BTreeMap<Stamp, Option<Value>>,
}

/// Timestamp of a version. A key's versions are ordered by it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Stamp {
    /// The key's epoch.
    pub epoch: Epoch,
    /// The logical time: later than all that its home had seen.
    pub time: u64,
    /// The home that made it.
    pub home: ReplicaId,
}

impl Record {
    /// A key that was never written or moved.
    #[must_use]
    pub const fn new(home: ReplicaId) -> Self {
        Self { home, epoch: Epoch(1), versions: BTreeMap::new() }
    }

    /// The latest version.
    #[must_use]
    pub fn latest(&self) -> Option<(&Stamp, &Option<Value>)> {
        self.versions.last_key_value()
    }

    /// The latest version that was made no later than `time`.
    #[must_use]
    pub fn at(&self, time: u64) -> Option<(&Stamp, &Option<Value>)> {
        self.versions.iter().rev().find(|(stamp, _)| stamp.time <= time)
    }

    /// The value of the latest version.
    #[must_use]
    pub fn value(&self) -> Option<&Value> {
        self.latest()?.1.as_ref()
    }

    /// Makes `home` the key's home from `epoch` on, unless a later one is known. If two regions took over
    /// in one epoch, all agree on the higher one.
    pub(crate) fn move_to(&mut self, epoch: Epoch, home: ReplicaId) {
        if (epoch, home) > (self.epoch, self.home) {
            (self.epoch, self.home) = (epoch, home);
        }
    }

    /// Adds a version by the key's home.
    pub(crate) fn put(&mut self, stamp: Stamp, value: Option<Value>) {
        self.move_to(stamp.epoch, stamp.home);
        self.versions.insert(stamp, value);
    }

    /// Drops the versions that no snapshot at `time` or later needs; without a time, all but the latest.
    pub(crate) fn forget_before(&mut self, time: Option<u64>) {
        let first = match time {
            Some(time) => self.at(time),
            None => self.latest(),
        };
        if let Some(first) = first.map(|(stamp, _)| *stamp) {
            self.versions = self.versions.split_off(&first);
        }
    }
}

impl fmt::Display for Stamp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} of {}", self.time, self.home)
    }
}
