//! Cluster time, in which TTLs are measured: see [`Clocks`].

use crate::machine::turn::Turn;
use crate::{Replica, Role, Safeguard, SingleLeader};
use holdfast_contract::vocabulary::{Clocks, LogPosition, Timestamp};

/// What connects a replica's own clock to the cluster time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Anchor {
    /// The entry with the last timestamp that the replica has seen.
    pub(crate) position: LogPosition,
    /// By how many ticks its own clock was ahead of that timestamp then.
    offset: i64,
}

impl SingleLeader {
    /// The clocks of a replica whose own clock shows `now`.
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
    /// A timestamp was written before this replica sees it, so the replica's cluster time is never ahead of the writer's.
    ///
    /// # Rule 5.7: Follow the cluster time, after every input and start
    /// 1. The *timestamp* is the number in the register `\0expires;`: that of `tip` at a leader, and otherwise that of `exposed`.
    ///    When a replica first sees the timestamp of another entry, it notes `offset` := its clock − the timestamp.
    /// 2. Its *cluster time* is its clock − `offset`. While there is no timestamp, `offset` is 0.
    /// 3. A restart, a snapshot from the leader, and the truncation of that entry make the replica note `offset` again.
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
