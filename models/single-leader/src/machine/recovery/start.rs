//! Starts a replica, both for the first time and after a crash.
//!
//! A replica receives a clock reading when it starts, because a follower that has granted a lease
//! must still honour it after a restart. Leases are the only reason for this.

use crate::machine::state::{Contact, Durable, FIRST_EPOCH, Replica, Role};
use crate::machine::step_context::StepContext;
use crate::{AckMeans, FIRST_LEADER, Replayed, SingleLeader, Truncation};
use holdfast_contract::protocol::SyncPolicy;
use holdfast_contract::vocabulary::{Log, LogPosition, StateMachine, Timestamp};

impl StepContext<'_> {
    /// Starts a replica of a new cluster.
    ///
    /// # Core rule 1.1: On start, the first time
    /// 1. Set `epoch := 1`, set `vote` to replica 0, set `snapshot` to an empty store with the
    ///    initial members, and persist.
    /// 2. Unlike in Raft, the first epoch needs no election, because every replica begins with a
    ///    vote for replica 0. Replica 0 runs *become leader* with `epoch_start := 0`, but appends
    ///    no entry and sends no message. Every other replica runs *follow*, with replica 0 as its
    ///    leader.
    pub(crate) fn start_first(&mut self) {
        self.replica.leader = Some(FIRST_LEADER);
        if self.me == FIRST_LEADER {
            self.begin_leading(LogPosition::ZERO, self.replica.members);
        } else {
            self.become_follower();
            self.hear_leader();
        }
        // The initial state is always synced, even with `persistence lazy`.
        self.keep(SyncPolicy::BeforeRelease);
    }

    /// Restarts a replica from its durable state, normally as a follower.
    ///
    /// # Core rule 1.2: On start, after a crash
    /// 1. Start as a follower that knows of no leader. Set `exposed := snapshot`, set
    ///    `commit_position` to the position of the snapshot, and arm `Suspect`.
    ///
    /// # Other settings
    /// - `persistence lazy`, `persistence epoch-only`, `ack-means received`,
    ///   `truncation high-watermark`, `election appointed`: with any of these settings, a replica
    ///   that restarts (rule 1.2) first increments `incarnation` and syncs it, so that the leader
    ///   can discard acknowledgements from before the restart.
    /// - `truncation high-watermark`: every save also records the commit index
    ///   (`checkpoint := commit_position`). A restart (rule 1.2) removes all log entries after that
    ///   index.
    pub(crate) fn start_again(&mut self) {
        if self.policy.may_forget() || self.policy.controller().is_some() {
            self.replica.durable.incarnation = self.replica.durable.incarnation.saturating_add(1);
            self.keep(SyncPolicy::BeforeRelease);
        }
        if self.policy.truncation == Truncation::HighWatermark {
            self.truncate_to_checkpoint();
        }
        if self.policy.ack_means == AckMeans::Applied {
            // This replica has acknowledged its entries as applied, so reads must see them again
            // after the restart.
            self.apply_up_to(self.replica.durable.log.last_position());
        }
        self.policy.failover().on_restart(self);
    }
}

impl Durable {
    /// The durable state of a new replica.
    pub(crate) fn first(policy: &SingleLeader) -> Self {
        Self {
            epoch: FIRST_EPOCH,
            vote: Some(FIRST_LEADER),
            snapshot: StateMachine::new(policy.members),
            log: Log::default(),
            checkpoint: LogPosition::ZERO,
            incarnation: 0,
        }
    }
}

impl Replica {
    pub(crate) fn from_durable(durable: Durable, now: Timestamp) -> Self {
        Self {
            members: durable.members(),
            commit_position: durable.log.base().position.max(durable.checkpoint),
            exposed: durable.snapshot.clone(),
            replayed: Replayed::of(&durable.snapshot, &durable.log, now),
            compacts_to: None,
            leader: None,
            contact: Contact::None,
            promised_at: now,
            recovering: None,
            role: Role::Follower,
            durable,
        }
    }
}
