//! Start of a replica: for the first time, and after a crash.

use crate::machine::state::{Contact, Durable, FIRST_EPOCH, FIRST_LEADER, Replica, Role};
use crate::machine::turn::Turn;
use crate::{AckMeans, AckTimeout, Election, Replayed, SingleLeader, Truncation};
use holdfast_contract::protocol::SyncPolicy;
use holdfast_contract::vocabulary::{Log, LogPosition, StateMachine, Timestamp};

impl Turn<'_> {
    /// # Rule 1.1: On start, the first time
    /// 1. Persist epoch 1, with replica 0 as `vote`, and an empty `snapshot` with the first members.
    /// 2. Replica 0 *leads*, with `epoch_start` = 0. It appends no entry and sends nothing. The others *follow* it.
    ///
    /// On the first page.
    pub(crate) fn start_first(&mut self) {
        self.replica.leader = Some(FIRST_LEADER);
        if self.me == FIRST_LEADER {
            self.begin_leading(LogPosition::ZERO, self.replica.members);
        } else {
            self.become_follower();
            self.hear_leader();
        }
        // A new disk is synced before anything else, even if the policy syncs lazily later.
        self.keep(SyncPolicy::BeforeRelease);
    }

    /// A restarted replica becomes a follower. Where takeovers need no votes, no other replica would
    /// notice that the leader is gone either. There it leads again.
    ///
    /// # Rule 1.2: On start, after a crash
    /// 1. Begin as a follower of no known leader, with `snapshot` as `exposed` and its position as `commit_position`.
    ///    Arm `Suspect`.
    ///
    /// On the first page.
    ///
    /// # Other settings
    /// - `persistence lazy`, `persistence epoch-only`, `ack-means received`, `truncation high-watermark`,
    ///   `election appointed`: 1.2 first adds 1 to `incarnation`, and syncs that.
    /// - `election never`, `election anyone`, `election best-reachable`: in 1.2, a replica that led its epoch leads
    ///   again (2.7), with `epoch_start` = its last position.
    /// - `truncation high-watermark`: every save sets `checkpoint` = `commit_position`, and 1.2 truncates the log after
    ///   it.
    pub(crate) fn start_again(&mut self) {
        if self.policy.may_forget() || self.policy.controller().is_some() {
            self.replica.durable.incarnation += 1;
            self.keep(SyncPolicy::BeforeRelease);
        }
        if self.policy.truncation == Truncation::HighWatermark {
            self.truncate_to_checkpoint();
        }
        if self.policy.ack_means == AckMeans::Applied {
            // It has told a leader that readers see these entries.
            self.expose_to(self.replica.durable.log.last_position());
        }
        match self.policy.election {
            Election::Never | Election::Anyone | Election::BestReachable if self.has_led() => {
                // It may have acknowledged everything in its log before the crash.
                let epoch_start = self.replica.durable.log.last_position();
                self.replica.leader = Some(self.me);
                self.begin_leading(epoch_start, self.replica.members);
                self.as_leader(|turn| turn.advance_commit_index());
                if self.policy.ack_timeout == AckTimeout::Expose {
                    // The crash has ended every wait, as in PostgreSQL.
                    self.expose_to(epoch_start);
                }
            }
            Election::Appointed { .. } => self.register(),
            Election::Never
            | Election::Anyone
            | Election::BestReachable
            | Election::Fenced
            | Election::Majority
            | Election::PreVote => self.become_follower(),
        }
    }

    /// Whether it led its epoch before the crash. A vote for itself does not prove that, since its
    /// candidacy may have failed. The first entry of the epoch does; only the first leader leads without
    /// one.
    fn has_led(&self) -> bool {
        let Durable { epoch, vote, log, .. } = &self.replica.durable;
        let is_first = (*epoch, self.me) == (FIRST_EPOCH, FIRST_LEADER);
        *vote == Some(self.me) && (is_first || log.last_mark().epoch == *epoch)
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
            replayed: Replayed::of(&durable.snapshot, &durable.log),
            compacts_to: None,
            leader: None,
            contact: Contact::None,
            promised_at: now,
            doubt: None,
            role: Role::Follower,
            durable,
        }
    }
}
