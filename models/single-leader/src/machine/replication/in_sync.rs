//! Maintains the leader's in-sync set, which lists the replicas that must acknowledge each entry.
//! The leader evicts followers that stop answering, and adds them again when they have caught up.
//!
//! A write needs a minimum number of in-sync replicas. Only replicas that the controller has
//! accepted count towards that minimum, or a write could be acknowledged with too few copies
//! (KIP-966). The controller keeps one version number for its whole state, and increases it with
//! every appointment. So the version alone is enough to reject a deposed leader's proposals. That
//! might not hold with a version for each key.

use crate::machine::step_context::Leading;
use crate::machine::step_context::StepContext;
use crate::{Eviction, Leader, Message, Registry, RegistryView, Safeguard, SingleLeader, Timer};

use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};

impl<L> StepContext<'_, L> {
    /// Restarts the timer after which the leader evicts `follower` from the in-sync set, if the
    /// settings evict silent followers.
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
    /// Evicts `follower` from the in-sync set, because the leader has not heard from it for too
    /// long.
    ///
    /// # Rule 7.4: On timer `Evict`, at a leader
    /// 1. The timer names a follower. The timer is armed when this replica becomes leader (rule
    ///    2.7), on each acknowledgement from that follower, and after it has fired. When it fires,
    ///    remove the follower from the in-sync set, in the way that the setting `eviction`
    ///    specifies.
    /// 2. When an evicted member acknowledges entries (rule 3.6), check whether it has reached both
    ///    the commit index and the first entry of this epoch:
    ///    `matched ≥ max(commit_position, epoch_start)`. If so, add it back to the in-sync set, in
    ///    the way that the setting `eviction` specifies.
    /// 3. Under steady load, a distant follower is always behind the commit index. So if a member
    ///    is not added in step 2, but *keeps up* (rule 7.3), put it into `learners`. A *commit*
    ///    then waits for it as if it were in sync. It leaves `learners` when it is added, no
    ///    longer keeps up, or its timer fires. Under settings without that timer, a silent one
    ///    blocks commits, like any follower that is in sync.
    ///
    /// # Other settings
    /// - `eviction never`: the leader evicts no follower. If a controller has taken one out of the
    ///   in-sync set, the leader proposes to add it again as with `eviction registered`.
    /// - `eviction deposed`: a new leader leaves the previous leader out of the in-sync set. Silent
    ///   followers are never evicted (the timer `Evict` is not armed).
    /// - `eviction local`: to evict or add a follower (rule 7.4), the leader changes its in-sync
    ///   set at once, without asking any other participant. It then recomputes the commit index
    ///   (rule 3.7).
    /// - `eviction registered`: to evict or add a follower (rule 7.4), the leader sends the new
    ///   in-sync set to the controller in a `Propose` message, unless an earlier proposal is still
    ///   unanswered. Until the answer arrives (rule 7.5), the leader waits for the replicas of both
    ///   the old and the new set. Only the old set counts towards the minimum size of
    ///   `ack in-sync=N`.
    pub(crate) fn on_evict(&mut self, follower: ReplicaId) {
        self.effects.arm.push(Timer::Evict(follower));
        if self.replica.members.intersection(self.leader.learners).contains(follower) {
            self.leader.learners = self.leader.learners.without(follower);
            return self.advance_commit_index();
        }
        if !self.leader.in_sync.contains(follower) {
            // ignored: the follower has already been evicted.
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

    /// Adds `follower` to the in-sync set if it has caught up, which means that it has every
    /// committed entry.
    ///
    /// Reaching this leader's commit index is not enough, because that index may still be behind
    /// the previous leader's. So the follower must also reach this leader's first entry
    /// (`epoch_start`), which comes after everything that earlier leaders committed (KIP-320). A
    /// removed member is never added, even if it still answers: it gets no more entries, so the
    /// leader would wait for it for ever.
    pub(crate) fn consider_in_sync(&mut self, follower: ReplicaId) {
        let committed = self.replica.commit_position;
        // Without eviction, only a controller takes a replica out of the set.
        let may_return =
            self.policy.eviction != Eviction::Never || self.policy.controller().is_some();
        if !may_return || !self.replica.members.contains(follower) {
            return;
        }
        let needed = if self.policy.has(Safeguard::CaughtUpBeforeInSync) {
            committed.max(self.leader.epoch_start)
        } else {
            committed
        };
        let joined = self.leader.in_sync.with(follower);
        match self.policy.eviction {
            _ if joined == self.leader.in_sync || self.leader.matched(follower) < needed => {}
            Eviction::Deposed | Eviction::Local => self.leader.in_sync = joined,
            Eviction::Never | Eviction::Registered => {
                self.effects.send.extend(self.leader.propose(self.policy, joined))
            }
        }
        let is_returning = !self.leader.in_sync.contains(follower) && self.keeps_up(follower);
        let others = self.leader.learners.without(follower);
        self.leader.learners = if is_returning { others.with(follower) } else { others };
    }
}

impl Leader {
    /// The in-sync set, and those of the `members` that are about to return to it.
    pub(crate) const fn awaited(&self, members: ReplicaSet) -> ReplicaSet {
        self.in_sync.union(self.learners.intersection(members))
    }

    /// Proposes a new in-sync set, unless an earlier proposal is still unanswered, and returns the
    /// message to send. Until the controller answers, the leader waits for the replicas of both
    /// sets, and only the old set counts towards the minimum size.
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

    /// The `Propose` message for the controller, if there is a controller. It repeats the proposed
    /// in-sync set that the controller has not answered yet. If no proposal is open, it carries the
    /// current set, and serves as the leader's heartbeat.
    pub(crate) fn proposal(&self, policy: &SingleLeader) -> Option<(ReplicaId, Message)> {
        let RegistryView { version, proposed, .. } = self.registry;
        let in_sync = proposed.unwrap_or(self.in_sync);
        Some((policy.controller()?, Message::Propose { version, in_sync }))
    }

    /// Adopts the version, the in-sync set and the followers' restart counts that the controller
    /// has announced. Clears this leader's open proposal to change the in-sync set.
    pub(crate) fn learn(&mut self, registry: &Registry) {
        for (id, incarnation) in &registry.incarnations {
            if let Some(progress) = self.followers.get_mut(id) {
                progress.restarted(*incarnation);
            }
        }
        let Registry { version, in_sync, .. } = *registry;
        self.registry = RegistryView { version, in_sync, proposed: None };
        self.in_sync = in_sync;
        self.learners = self.learners.difference(in_sync);
    }
}
