//! Tracks the cluster time, the shared clock in which TTLs are measured. See [`Clocks`].

use crate::machine::replay::Anchor;
use crate::machine::step_context::StepContext;
use crate::{Replica, Role, Safeguard, SingleLeader};
use holdfast_contract::protocol::Readings;
use holdfast_contract::vocabulary::{Clocks, Timestamp};

impl SingleLeader {
    /// The wall-clock time and the cluster time (the shared clock for TTLs) at `replica`, when its
    /// own clock shows `now`.
    #[must_use]
    pub fn clocks(&self, replica: &Replica, now: Timestamp) -> Clocks {
        self.clocks_at(replica, Readings::new(now, 0))
    }

    /// The same for a machine whose wall clock may have been corrected.
    #[must_use]
    pub fn clocks_at(&self, replica: &Replica, now: Readings) -> Clocks {
        if !self.has(Safeguard::ExpiryLogged) {
            return Clocks::only_wall(now.wall);
        }
        let store = &replica.exposed;
        let is_in_use = |it: &Anchor| it.position > store.applied.position || store.has_deadlines();
        let cluster = |it: Anchor| Timestamp(now.monotonic.0.saturating_sub_signed(it.offset));
        Clocks::new(now.wall, replica.replayed.anchor.filter(is_in_use).map_or(now.wall, cluster))
    }
}

impl<L> StepContext<'_, L> {
    pub(crate) fn clocks(&self) -> Clocks {
        self.policy.clocks_at(self.replica, self.now)
    }
}

impl StepContext<'_> {
    /// Updates the offset between this replica's clock and the cluster time, the shared clock for
    /// TTLs. Leaders write timestamps to the log, and a replica sees each one with some delay. So
    /// the replica's cluster time is never ahead of the leader's, and no key expires early.
    ///
    /// # Rule 5.7: Track the cluster time, after every input and every start
    /// 1. A leader reads the timestamp from `tip`, and any other replica from `exposed`. The
    ///    replica remembers which log entry wrote the timestamp. Whenever that entry changes, set
    ///    `offset := arrival − timestamp`. Here `arrival` is the reading of the monotonic clock
    ///    when the replica last started, or appended an entry with a timestamp. After installing a
    ///    snapshot, it is the present reading until the next such entry. A leader keeps `offset`
    ///    after a `Clear` while `exposed` has a timestamp, or has not reached the timestamp's
    ///    entry. So time also counts while the cluster has no leader.
    /// 2. The replica's cluster time is its monotonic clock minus `offset`. But it is the wall
    ///    clock while no TTL depends on the offset: if there is no timestamp, or if `exposed`
    ///    includes the timestamp's entry and has no TTL register.
    /// 3. Also recompute `offset` in three cases: after a restart, after installing a snapshot from
    ///    the leader, and after truncating the entry that wrote the timestamp.
    pub(crate) fn follow_cluster_time(&mut self) {
        let store = match &self.replica.role {
            Role::Leader(leader) => &leader.tip,
            Role::Follower | Role::Candidate(_) => &self.replica.exposed,
        };
        let known = self.replica.replayed.anchor;
        let arrival = self.replica.replayed.stamped_by.unwrap_or(self.now.monotonic);
        let logged = store.timestamp().map(|(position, timestamp)| {
            let offset = arrival.0.wrapping_sub(timestamp.0).cast_signed();
            known.filter(|it| it.position == position).unwrap_or(Anchor { position, offset })
        });
        // Until a `Clear` is committed, the leader still answers reads of the TTLs that it removes.
        // Those include TTLs that are not yet committed either.
        let (exposed, leads) =
            (&self.replica.exposed, matches!(self.replica.role, Role::Leader(_)));
        let is_clearing = |it: &Anchor| {
            exposed.timestamp().is_some() || leads && it.position > exposed.applied.position
        };
        self.replica.replayed.anchor = logged.or(known.filter(is_clearing));
    }
}
