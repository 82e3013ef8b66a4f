//! Tracks the cluster time, the shared clock in which TTLs are measured. See [`Clocks`].

use crate::machine::turn::Turn;
use crate::{Replica, Role, Safeguard, SingleLeader};
use holdfast_contract::vocabulary::{Clocks, LogPosition, Timestamp};

/// The offset between a replica's own clock and the cluster time, with the entry from which it was computed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Anchor {
    /// The position of the entry that wrote the latest timestamp that the replica has seen.
    pub(crate) position: LogPosition,
    /// The replica's own clock minus that timestamp, in ticks, at the moment when the replica first saw the timestamp.
    offset: i64,
}

impl SingleLeader {
    /// The wall-clock time and the cluster time at `replica`, when its own clock shows `now`.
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
    /// Updates the offset between this replica's clock and the cluster time. A replica sees a timestamp only after it was written,
    /// so the replica's cluster time is never ahead of the writer's, and no key expires early.
    ///
    /// # Rule 5.7: Track the cluster time, after every input and every start
    /// 1. The *timestamp* is the cluster time that a leader last wrote to the reserved key `\0expires;`. A leader reads it from
    ///    `tip`, and any other replica from its applied state (`exposed`). The replica remembers which log entry wrote the
    ///    timestamp. Whenever that entry changes, set `offset := clock − timestamp`, where `clock` is this replica's own clock.
    /// 2. The replica's *cluster time* is `clock − offset`. While there is no timestamp, `offset` is 0.
    /// 3. Also compute `offset` again after a restart, after installing a snapshot from the leader, and after truncating the entry
    ///    that wrote the timestamp.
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
