//! The in-sync set at the leader: which replicas acknowledgements wait for, and how that set changes.

use crate::machine::turn::Leading;
use crate::machine::turn::Turn;
use crate::{
    Eviction, Leader, Message, Registry, RegistryView, Role, Safeguard, SingleLeader, Timer,
};
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};

impl<L> Turn<'_, L> {
    /// Starts the silence timeout of a follower that may be evicted.
    pub(crate) fn watch_follower(&mut self, follower: ReplicaId) {
        match self.policy.eviction {
            Eviction::Never | Eviction::Deposed => {}
            Eviction::Local | Eviction::Registered => {
                self.effects.arm.push(Timer::Evict(follower));
            }
        }
    }
}

impl Leading<'_> {
    /// Silence timeout: nothing was heard from `follower` for too long.
    ///
    /// # Rule 7.4: On timer `Evict`, at a leader
    /// 1. It is armed for each follower in 2.7, at each of its acknowledgements, and here. Remove the follower from
    ///    `in_sync`, as `eviction` says.
    /// 2. In 3.6, a member returns in the same way once its `matched` ≥ max(`commit_position`, `epoch_start`).
    ///
    /// # Other settings
    /// - `eviction deposed`: a new leader begins without the one that it replaces in `in_sync`. `Evict` is never armed.
    /// - `eviction local`: 7.4 changes `in_sync` at once, and commits.
    /// - `eviction registered`: 7.4 sends `Propose`, unless a proposal is open. Until 7.5, the leader waits for both
    ///   sets, and only the registered one counts for `ack in-sync=N`.
    pub(crate) fn on_evict(&mut self, follower: ReplicaId) {
        self.effects.arm.push(Timer::Evict(follower));
        if !self.leader.in_sync.contains(follower) {
            // ignored: it has been evicted already.
            return;
        }
        let remaining = self.leader.in_sync.without(follower);
        match self.policy.eviction {
            Eviction::Never | Eviction::Deposed => {}
            Eviction::Local => {
                self.leader.in_sync = remaining;
                self.advance_commit_index();
            }
            Eviction::Registered => {
                self.effects.send.extend(self.leader.propose(self.policy, remaining))
            }
        }
    }

    /// Adds a follower that has caught up to the in-sync set.
    ///
    /// Caught up means that it holds every acknowledged entry. This leader's commit index may be behind
    /// its predecessor's. But everything that the predecessor acknowledged lies before the start of this
    /// epoch (KIP-320). A removed member may still answer; it receives no entries, so the leader would
    /// wait for it in vain.
    pub(crate) fn consider_in_sync(&mut self, follower: ReplicaId) {
        let committed = self.replica.commit_position;
        if self.leader.in_sync.contains(follower) || !self.replica.members.contains(follower) {
            return;
        }
        let needed = if self.policy.has(Safeguard::CaughtUpBeforeInSync) {
            committed.max(self.leader.epoch_start)
        } else {
            committed
        };
        if self.leader.matched(follower) < needed {
            return;
        }
        let joined = self.leader.in_sync.with(follower);
        match self.policy.eviction {
            Eviction::Never => {}
            Eviction::Deposed | Eviction::Local => self.leader.in_sync = joined,
            Eviction::Registered => {
                self.effects.send.extend(self.leader.propose(self.policy, joined))
            }
        }
    }
}

impl Turn<'_> {
    /// Handles an announcement by the registry's controller.
    ///
    /// # Rule 7.5: On message `Announce`, at a replica
    /// 1. If the registry has another `incarnation` of this replica, send `Register`, and stop. Observe its epoch
    ///    (1.3).
    /// 2. A leader takes a later version: `in_sync`, the followers' incarnations, and no open proposal. Then it
    ///    commits.
    /// 3. Another replica that the registry names as the leader has won (2.6), and takes the same. Otherwise it sets
    ///    `leader`.
    ///
    /// # Other settings
    /// - `election appointed`: a controller, with the last id, keeps the registry: at first epoch 1, version 0, leader
    ///   0, and all members in sync. It refuses requests with `NotLeader`. 1.2 sends it `Register`. Members do not
    ///   change.
    pub(crate) fn on_announce(&mut self, registry: &Registry) {
        if registry.incarnation(self.me) != self.replica.durable.incarnation {
            // It is older than this replica's last restart: the registration may be lost.
            return self.register();
        }
        if !self.observe_epoch(registry.epoch) {
            // ignored: it is older than what this replica knows.
            return;
        }
        let is_blank = self.keeps_no_data();
        match &self.replica.role {
            Role::Leader(leader) if registry.version > leader.registry.version => {
                self.as_leader(|turn| {
                    turn.leader.learn(registry);
                    turn.advance_commit_index();
                });
            }
            // ignored: it is what this leader knew when it last proposed, or older.
            Role::Leader(_) => {}
            Role::Follower | Role::Candidate(_)
                if registry.leader == Some(self.me) && !is_blank =>
            {
                self.become_leader(registry.in_sync);
                self.as_leader(|turn| turn.leader.learn(registry));
            }
            Role::Follower | Role::Candidate(_) => self.replica.leader = registry.leader,
        }
    }

    /// Registers a restart with the controller.
    pub(crate) fn register(&mut self) {
        let incarnation = self.replica.durable.incarnation;
        let unclean = self.policy.may_forget();
        if let Some(controller) = self.policy.controller() {
            self.send(controller, Message::Register { incarnation, unclean });
        }
    }
}

impl Leader {
    /// Proposes a new in-sync set, unless a proposal is under way. Until the registry answers, the leader waits for the
    /// replicas of both sets, and only the old set counts.
    fn propose(
        &mut self,
        policy: &SingleLeader,
        in_sync: ReplicaSet,
    ) -> Option<(ReplicaId, Message)> {
        if self.registry.proposed.is_some() {
            return None;
        }
        self.registry.proposed = Some(in_sync);
        self.in_sync = self.in_sync.union(in_sync);
        self.proposal(policy)
    }

    /// The message for the controller: the proposal that is unanswered. Without one, the current set is a heartbeat.
    pub(crate) fn proposal(&self, policy: &SingleLeader) -> Option<(ReplicaId, Message)> {
        let RegistryView { version, proposed, .. } = self.registry;
        let in_sync = proposed.unwrap_or(self.in_sync);
        Some((policy.controller()?, Message::Propose { version, in_sync }))
    }

    /// Takes over what the registry says.
    fn learn(&mut self, registry: &Registry) {
        for (id, incarnation) in &registry.incarnations {
            if let Some(progress) = self.followers.get_mut(id) {
                progress.restarted(*incarnation);
            }
        }
        let Registry { version, in_sync, .. } = *registry;
        self.registry = RegistryView { version, in_sync, proposed: None };
        self.in_sync = in_sync;
    }
}
