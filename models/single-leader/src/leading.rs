//! The leader's turn: taking office, handling an input as the leader, stepping down.

use std::collections::BTreeMap;
use std::mem;

use super::replayed::apply_to;
use super::turn::Turn;
use super::{Election, Leader, Progress, RegistryView, Role, Safeguard, Timer};
use holdfast_contract::vocabulary::{Epoch, LogPosition, ReplicaId, ReplicaSet};

/// A leader handling one input. Its state is `leader` for that time, so `replica.role` says nothing.
pub(super) type Leading<'a> = Turn<'a, &'a mut Leader>;

impl Turn<'_> {
    /// Starts to lead. Everything that was acknowledged earlier lies at `epoch_start` or before it.
    ///
    /// The leader does not know yet what followers hold, and tries to continue where its own log ends.
    pub(super) fn lead(&mut self, epoch_start: LogPosition, in_sync: ReplicaSet) {
        let last = self.replica.durable.log.last_position();
        let exposed = &self.replica.exposed;
        let replayed = self.replica.replayed.between(exposed.applied.position, last);
        let mut tip = replayed.unwrap_or(exposed).clone();
        apply_to(&mut tip, &self.replica.durable.log, last);
        if !self.policy.has(Safeguard::ClientTableInherited) {
            tip = tip.without_clients();
        }
        let progress = Progress::unknown(last);
        self.replica.role = Role::Leader(Box::new(Leader {
            epoch_start,
            tip,
            // It was elected by promises that were synced after the log.
            synced: if self.policy.awaits_own_disk() { last } else { LogPosition::ZERO },
            followers: self.others().iter().map(|follower| (follower, progress)).collect(),
            in_sync,
            heard: ReplicaSet::EMPTY,
            learners: ReplicaSet::EMPTY,
            pending: Vec::new(),
            degraded: false,
            reads: Vec::new(),
            served: BTreeMap::new(),
            round: 0,
            registry: RegistryView { version: 0, in_sync, proposed: None },
        }));
        self.effects.arm.push(Timer::Heartbeat);
        if self.policy.election == Election::PreVote {
            self.effects.arm.push(Timer::CheckQuorum);
        }
        self.others().iter().for_each(|follower| self.watch_follower(follower));
        self.others().iter().for_each(|follower| self.may_hand_over(follower));
    }

    /// Handles a follower's answer in `epoch`, if this replica leads that epoch.
    pub(super) fn on_answer(
        &mut self,
        from: ReplicaId,
        epoch: Epoch,
        handle: impl FnOnce(&mut Leading<'_>),
    ) {
        if self.adopt(epoch) {
            self.as_leader(|turn| {
                turn.count_answer(from);
                handle(turn);
            });
        }
    }

    /// Runs a handler of the leader. Followers and candidates ignore what is meant for a leader.
    pub(super) fn as_leader(&mut self, handle: impl FnOnce(&mut Leading<'_>)) {
        let mut leader = match mem::replace(&mut self.replica.role, Role::Follower) {
            Role::Leader(leader) => leader,
            role @ (Role::Follower | Role::Candidate(_)) => {
                self.replica.role = role;
                return;
            }
        };
        let Self { policy, me, now, replica, effects, .. } = self;
        let mut turn = Turn { policy, me: *me, now: *now, replica, effects, leader: &mut *leader };
        handle(&mut turn);
        if turn.has_stepped_down() {
            self.follow_quietly();
        } else {
            self.replica.role = Role::Leader(leader);
        }
    }
}

impl Leading<'_> {
    /// Makes this replica a follower at the end of its turn: of `successor`, if it knows one.
    pub(super) const fn step_down(&mut self, successor: Option<ReplicaId>) {
        self.replica.leader = successor;
    }

    pub(super) fn has_stepped_down(&self) -> bool {
        self.replica.leader != Some(self.me)
    }
}
