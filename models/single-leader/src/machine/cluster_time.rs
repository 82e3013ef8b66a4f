//! Tracks the cluster time, the shared clock in which TTLs are measured. See [`Clocks`].

use crate::machine::turn::Turn;
use crate::{Replica, Role, Safeguard, SingleLeader};
use holdfast_contract::vocabulary::{Clocks, LogPosition, Timestamp};

/// The offset between a replica's own clock and the cluster's shared clock for TTLs, and the log entry from which it was computed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Anchor {
    /// The position of the log entry with the latest timestamp that the replica has seen. Leaders log timestamps to keep TTLs in step.
    pub(crate) position: LogPosition,
    /// The replica's own clock minus the latest timestamp in the log, in milliseconds, measured when the replica first saw the
    /// timestamp.
    offset: i64,
}

impl SingleLeader {
    /// The wall-clock time and the cluster time (the shared clock for TTLs) at `replica`, when its own clock shows `now`.
    #[must_use]
    pub fn clocks(&self, replica: &Replica, now: Timestamp) -> Clocks {
        if !self.has(Safeguard::ExpiryLogged) {
            return Clocks::only_wall(now);
        }
        let offset = replica.replayed.anchor.map_or(0, |anchor| anchor.offset);
        Clocks::new(now, Timestamp(now.0.saturating_sub_signed(offset)))
    }
}

impl<L> Turn<'_, L> {
    pub(crate) fn clocks(&self) -> Clocks {
        self.policy.clocks(self.replica, self.now)
    }
}

impl Turn<'_> {
    /// Updates the offset between this replica's clock and the cluster time, the shared clock for TTLs. Leaders write timestamps to the
    /// log, and a replica sees each one with some delay. So the replica's cluster time is never ahead of the leader's, and no key
    /// expires early.
    ///
    /// # Rule 5.7: Track the cluster time, after every input and every start
    /// 1. The *timestamp* is the cluster time that a leader last wrote to the reserved key `\0expires;`. A leader reads that key from
    ///    the state with its whole log applied (`tip`). Any other replica reads it from its applied state (`exposed`). The replica
    ///    remembers which log entry wrote the timestamp. Whenever that entry changes, set `offset := clock − timestamp`, where `clock`
    ///    is this replica's own clock.
    /// 2. The replica's *cluster time*, in which TTLs are measured, is its own clock minus the offset from step 1. Until a leader has
    ///    logged a timestamp, the offset is 0.
    /// 3. Also recompute the offset between this replica's clock and the last logged timestamp in three cases: after a restart, after
    ///    installing a snapshot from the leader, and after truncating the entry that wrote the timestamp.
    pub(crate) fn follow_cluster_time(&mut self) {
        let store = match &self.replica.role {
            Role::Leader(leader) => &leader.tip,
            Role::Follower | Role::Candidate(_) => &self.replica.exposed,
        };
        let known = self.replica.replayed.anchor;
        self.replica.replayed.anchor = store.timestamp().map(|(position, timestamp)| {
            let offset = self.now.0.wrapping_sub(timestamp.0).cast_signed();
            known.filter(|it| it.position == position).unwrap_or(Anchor { position, offset })
        });
    }
}
