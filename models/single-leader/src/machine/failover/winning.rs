//! Makes a replica the leader, in whatever way it was chosen.

use std::collections::BTreeMap;

use crate::machine::replay::apply_to;
use crate::machine::step_context::StepContext;
use crate::{Election, Eviction, Leader, Progress, RegistryView, Role, Safeguard, Timer};
use holdfast_contract::vocabulary::{Command, LogPosition, ReplicaSet};

impl StepContext<'_> {
    /// Becomes leader of the current epoch, and appends a no-op entry. Committing that entry also
    /// commits all entries before it.
    pub(super) fn become_leader(&mut self, in_sync: ReplicaSet) {
        let deposed = self.replica.leader.replace(self.me);
        let in_sync = match (self.policy.eviction, deposed) {
            (Eviction::Deposed, Some(deposed)) => in_sync.without(deposed),
            (
                Eviction::Never | Eviction::Deposed | Eviction::Local | Eviction::Registered,
                Some(_) | None,
            ) => in_sync,
        };
        let epoch_start = self.replica.durable.log.last_position().next();
        self.begin_leading(epoch_start, in_sync);
        self.as_leader(|step| {
            step.append(Command::NewEpoch);
            step.advance_commit_index();
            step.replicate();
        });
    }

    /// Sets up the leader's state and timers. Every entry that was committed earlier is at or
    /// before `epoch_start`.
    ///
    /// The leader does not know yet which entries the followers have, so it first assumes that they
    /// have its whole log.
    ///
    /// # Core rule 2.7: *Become leader*
    /// 1. Create a new `Leader` state, and set `leader` to this replica. Set `tip` to the result of
    ///    applying the whole log, and set `synced := last_position`.
    /// 2. Create a `Progress` for each other member, with `next := last_position + 1`.
    /// 3. Arm `Heartbeat` and `CheckQuorum`.
    pub(crate) fn begin_leading(&mut self, epoch_start: LogPosition, in_sync: ReplicaSet) {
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
            // The whole log is on disk, because this replica synced it together with its vote for
            // itself.
            synced: if self.policy.awaits_own_disk() { last } else { LogPosition::ZERO },
            followers: self.others().iter().map(|follower| (follower, progress)).collect(),
            in_sync,
            heard: ReplicaSet::EMPTY,
            learners: ReplicaSet::EMPTY,
            catch_up_to: LogPosition::ZERO,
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
        self.as_leader(|step| step.time_acknowledgements());
        self.others().iter().for_each(|follower| self.watch_follower(follower));
        self.others().iter().for_each(|follower| self.may_hand_over(follower));
    }
}
