//! Translates steps and messages into actions of the theorem `in-sync-set`. It covers the
//! controller, which keeps the registry of the leader and the in-sync replicas, and the leaders
//! that the controller appoints.
//!
//! In the theorem, the controller's registry has a single list of the replicas that may lead. That
//! list corresponds to the in-sync set together with the eligible leader replicas.

use holdfast_cluster::{Handled, Place};
use holdfast_contract::vocabulary::{Epoch, LogId, ReplicaId, ReplicaSet};
use holdfast_prove::refinement::Side;

use super::Step;
use super::things::Things;
use crate::{AckRule, FIRST_EPOCH, Leader, PersistentState, Registry, SingleLeader};

/// A step of the registry's controller.
pub(super) fn take(
    step: &Handled<'_, SingleLeader>,
    things: &mut Things<'_>,
) -> Result<(), String> {
    let is = stored(step.after).ok_or("its disk has lost synced data")?;
    let (me, new) = (things.me, things.version(is.version));
    things.account.show(Side::After, "holds", &[me, new]);
    things.show_registry(Side::After, is);
    let Some(was) = stored(step.before) else {
        let (root, first) = (things.entry(LogId::default()), things.epoch(FIRST_EPOCH));
        for (relation, thing) in [("has", root), ("synced", root), ("spent", first)] {
            things.account.show(Side::After, relation, &[me, thing]);
        }
        things.account.take("start", &[]);
        return Ok(());
    };
    let old = things.version(was.version);
    things.account.show(Side::Before, "holds", &[me, old]);
    things.show_registry(Side::Before, was);
    let (epoch, listed) = (things.epoch(is.epoch), things.set(listed(is)));
    match is.leader.filter(|_| is.epoch != was.epoch).map(|leader| things.replica(leader)) {
        Some(leader) => things.take("appoint", &[old, new, listed, leader, epoch]),
        None if was.epoch != is.epoch => things.take("depose", &[old, new, listed, epoch]),
        None if was != is => things.take("register", &[old, epoch, new, listed]),
        None => {}
    }
    Ok(())
}

fn stored(place: &Place<SingleLeader>) -> Option<&Registry> {
    match place.disk.synced.as_deref()? {
        PersistentState::Controller(registry) => Some(registry),
        PersistentState::Replica(_) | PersistentState::Recovering { .. } => None,
    }
}

fn listed(registry: &Registry) -> ReplicaSet {
    registry.in_sync.union(registry.eligible)
}

/// The replicas without which `leader` commits nothing. While too few are in sync it commits
/// nothing at all.
pub(super) fn awaited(policy: &SingleLeader, leader: &Leader) -> ReplicaSet {
    if is_stopped(policy, leader) { policy.replica_ids().collect() } else { leader.in_sync }
}

pub(super) fn is_stopped(policy: &SingleLeader, leader: &Leader) -> bool {
    matches!(policy.ack, AckRule::InSync { at_least } if leader.surely_in_sync().len() < at_least.into())
}

impl Step<'_, '_> {
    /// Returns whether the replica leads during this step.
    pub(super) fn appointment(&mut self) -> bool {
        self.vote();
        let Some(is) = self.is.leader() else {
            self.recognise();
            return self.keeps_leading();
        };
        let was = self.was.leader().filter(|_| self.keeps_leading());
        let things = &mut *self.things;
        let (epoch, version) =
            (things.epoch(self.is.durable.epoch), things.version(is.registry.version));
        let awaited = things.set(awaited(self.step.protocol, is));
        match was {
            Some(was) if was.registry.version == is.registry.version => {}
            Some(_) => things.take("learn", &[epoch, version, awaited]),
            None => {
                let last = things.entry(self.was.durable.log.last_id());
                things.take("take office", &[epoch, last, version, awaited]);
            }
        }
        true
    }

    /// A follower gives no vote here. With its first entry of an epoch it has recognised the
    /// sender.
    fn recognise(&mut self) {
        let epoch = self.is.durable.epoch;
        let [had, has] = [self.was, self.is].map(|it| it.durable.log.last_id().epoch == epoch);
        if let Some((leader, _)) = self.message.filter(|_| has && !had) {
            let (leader, epoch) = (self.things.replica(leader), self.things.epoch(epoch));
            self.things.take("recognise", &[leader, epoch]);
        }
    }

    /// Each replica that a new proposal adds.
    pub(super) fn propose(&mut self) {
        let is_new = |is: &&Leader| self.was.leader().is_none_or(|was| was.registry != is.registry);
        let Some(is) = self.is.leader().filter(is_new) else { return };
        let things = &mut *self.things;
        for id in is.registry.proposed.unwrap_or_default().difference(is.registry.in_sync).iter() {
            let (epoch, version) =
                (things.epoch(self.is.durable.epoch), things.version(is.registry.version));
            let (replica, entry) =
                (things.replica(id), things.entry_at(self.is.durable, is.matched(id)));
            // That holds from the start.
            let root = things.entry(LogId::default());
            things.account.show(Side::Before, "acked", &[replica, root]);
            things.take("propose", &[epoch, version, replica, entry]);
        }
    }
}

impl Things<'_> {
    /// What a version of the registry says.
    pub(super) fn show_registry(&mut self, side: Side, registry: &Registry) {
        let (version, epoch) = (self.version(registry.version), self.epoch(registry.epoch));
        self.account.show(side, "registered", &[version, epoch]);
        if let Some(leader) = registry.leader.map(|leader| self.replica(leader)) {
            self.account.show(side, "won", &[leader, epoch]);
        }
        self.show_admitted(side, registry.version, listed(registry));
        for id in self.policy.replica_ids().chain(self.policy.controller()) {
            let relation = if listed(registry).contains(id) { "listed" } else { "unlisted" };
            let replica = self.replica(id);
            self.account.show(side, relation, &[version, replica]);
        }
    }

    /// What a leader knows of the registry.
    pub(super) fn show_view(&mut self, side: Side, leader: &Leader, epoch: Epoch) {
        let view = leader.registry;
        let (me, version, epoch) = (self.me, self.version(view.version), self.epoch(epoch));
        self.account.show(side, "knows", &[me, version]);
        self.account.show(side, "registered", &[version, epoch]);
        self.show_admitted(
            side,
            view.version,
            view.in_sync.union(view.proposed.unwrap_or_default()),
        );
        for id in awaited(self.policy, leader).iter() {
            let replica = self.replica(id);
            self.account.show(side, "awaits", &[me, replica]);
        }
    }

    pub(super) fn show_admitted(&mut self, side: Side, version: u64, replicas: ReplicaSet) {
        let version = self.version(version);
        for replica in replicas.iter().map(|id: ReplicaId| self.replica(id)).collect::<Vec<_>>() {
            self.account.show(side, "admitted", &[version, replica]);
        }
    }
}
