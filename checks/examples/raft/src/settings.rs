//! Defines the settings that a scenario can choose, and the parts of a replica's state that
//! properties can read.

use holdfast::prelude::*;
use raft::{Config, ReadOnlyOption};
use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Settings {
    pub replicas: u8,
    /// The number of first members. The other replicas may be added.
    pub voters: u8,
    /// Whether a leader answers reads by its lease, without a round of heartbeats.
    pub leases: bool,
    /// Whether a replica compacts its log whenever it commits.
    pub snapshots: bool,
    /// Whether messages wait for the disk, as the library demands.
    pub syncs: bool,
    /// Whether the digest has the followers' progress. Without it, the audit has to fail.
    pub digests_progress: bool,
}

#[derive(Debug, PartialEq)]
pub struct Facts {
    pub term: u64,
    pub leads: bool,
    pub commit: usize,
    /// Term and command of each entry, compacted ones included.
    pub log: Vec<(u64, String)>,
}

impl Settings {
    pub fn of_library(&self, me: ReplicaId) -> Config {
        Config {
            id: u64::from(me.0) + 1,
            heartbeat_tick: 1,
            election_tick: 2,
            // One possible value, so nothing is random. It is never reached: `campaign` starts
            // elections.
            min_election_tick: 100,
            max_election_tick: 101,
            max_size_per_msg: u64::MAX,
            check_quorum: self.leases,
            read_only_option: if self.leases {
                ReadOnlyOption::LeaseBased
            } else {
                ReadOnlyOption::Safe
            },
            ..Config::default()
        }
    }

    pub fn sync(&self) -> SyncPolicy {
        if self.syncs { SyncPolicy::BeforeRelease } else { SyncPolicy::Lazy }
    }

    /// With leases, messages of old terms are answered. Without syncs, a term may go back.
    pub fn ignores_old_terms(&self) -> bool {
        self.syncs && !self.leases
    }
}
