//! Defines what a region stores about one key: the key's versions, and its home (the region that
//! executes its updates).

use std::collections::BTreeMap;
use std::fmt;

use serde::{Deserialize, Serialize};

use holdfast_contract::vocabulary::{Epoch, ReplicaId, Value};

/// What a region stores about one key: the versions of the value, the key's home, and its epoch.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Record {
    /// The key's home: the one region that accepts updates of the key.
    pub home: ReplicaId,
    /// The key's epoch, which starts at 1 and grows each time the key moves to a new home region.
    pub epoch: Epoch,
    /// The latest version, and any older versions that snapshot reads still need. A deletion is a
    /// version with the value `None`.
    pub versions: BTreeMap<Stamp, Option<Value>>,
}

/// The timestamp of a version, which orders the versions of a key. Timestamps are compared by the
/// key's epoch first. The epoch grows whenever the key moves to another region. So the new owner's
/// writes win over all writes of earlier owners.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Stamp {
    /// The key's epoch when the version was written.
    pub epoch: Epoch,
    /// The Lamport time of the write, which is higher than every time that the home had seen.
    pub time: u64,
    /// The region that wrote the version, which was the key's home region at that time.
    pub home: ReplicaId,
}

impl Record {
    /// The record of a key that was never written or moved, and that initially belongs to the
    /// region `home`.
    #[must_use]
    pub const fn new(home: ReplicaId) -> Self {
        Self { home, epoch: Epoch(1), versions: BTreeMap::new() }
    }

    /// The version with the highest timestamp, if the key has any version.
    #[must_use]
    pub fn latest(&self) -> Option<(&Stamp, &Option<Value>)> {
        self.versions.last_key_value()
    }

    /// The version that a snapshot at `time` contains: the latest one whose time is at most `time`.
    #[must_use]
    pub fn at(&self, time: u64) -> Option<(&Stamp, &Option<Value>)> {
        self.versions.iter().rev().find(|(stamp, _)| stamp.time <= time)
    }

    /// The value of the latest version, or `None` if the key was deleted or never written.
    #[must_use]
    pub fn value(&self) -> Option<&Value> {
        self.latest()?.1.as_ref()
    }

    /// Records that `home` is the key's home region from `epoch` on, unless a later epoch is
    /// already known. If two regions took the key over in the same epoch, the one with the higher
    /// id wins, so that all regions agree.
    pub fn move_to(&mut self, epoch: Epoch, home: ReplicaId) {
        if (epoch, home) > (self.epoch, self.home) {
            (self.epoch, self.home) = (epoch, home);
        }
    }

    /// Adds a version. Only a key's home region writes versions, so the version's timestamp also
    /// shows which region was the key's home in that epoch.
    pub fn put(&mut self, stamp: Stamp, value: Option<Value>) {
        self.move_to(stamp.epoch, stamp.home);
        self.versions.insert(stamp, value);
    }

    /// Drops the versions that no snapshot at `time` or later needs. If `time` is `None`, keeps
    /// only the latest version.
    pub fn forget_before(&mut self, time: Option<u64>) {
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
