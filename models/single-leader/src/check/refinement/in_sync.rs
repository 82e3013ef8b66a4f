//! Steps of the [proof about in-sync sets](crate::proof::in_sync): those of the registry, and of leaders that it appoints.
//!
//! What the proof calls *in sync* are the replicas that may lead: the registry's in-sync set, and the eligible ones.

use super::Step;
use crate::check::predicates::{durable_of, replica_of};
use crate::{Durable, FIRST_EPOCH, Leader, Registry, Remembered, Replica, Role, SingleLeader};
use holdfast_cluster::View;
use holdfast_contract::vocabulary::{LogMark, LogPosition, ReplicaId, ReplicaSet};

type Moment<'a> = View<'a, SingleLeader>;

/// "appoint", "drop" and "add".
pub(super) fn is_a_step_of_the_registry(before: &Moment<'_>, after: &Moment<'_>) -> bool {
    let (Some(was), Some(is)) = (stored(before), stored(after)) else { return true };
    let Some(leader) = is.leader.filter(|leader| is.in_sync.contains(*leader)) else {
        return false;
    };
    let added = may_lead(is).difference(may_lead(was));
    if was.epoch < is.epoch {
        return added.is_empty();
    }
    let is_awaited = |added| waits_for(before, leader, is, added);
    (was.epoch, was.leader) == (is.epoch, is.leader) && added.iter().all(is_awaited)
}

/// The registry on the controller's disk.
fn stored<'a>(view: &'a Moment<'_>) -> Option<&'a Registry> {
    match view.disk(view.protocol().controller()?).written.as_deref()? {
        Remembered::Controller(registry) => Some(registry),
        Remembered::Replica(_) | Remembered::InDoubt { .. } => None,
    }
}

fn may_lead(registry: &Registry) -> ReplicaSet {
    registry.in_sync.union(registry.eligible)
}

/// Whether the registry's `leader` has taken office, and waits for `follower` if it still leads.
fn waits_for(view: &Moment<'_>, leader: ReplicaId, of: &Registry, follower: ReplicaId) -> bool {
    let has_led = |durable: &Durable| durable.epoch == of.epoch && has_led(durable);
    let office = replica_of(view, leader).and_then(office);
    durable_of(view, leader).is_some_and(has_led)
        && office.is_none_or(|office| office.in_sync.contains(follower))
}

/// Whether the leader of a replica's epoch has taken office, as far as its log tells. The first leader appends nothing then.
fn has_led(durable: &Durable) -> bool {
    durable.epoch == FIRST_EPOCH || durable.log.last_mark().epoch == durable.epoch
}

fn office(replica: &Replica) -> Option<&Leader> {
    match &replica.role {
        Role::Leader(leader) => Some(leader),
        Role::Follower | Role::Candidate(_) => None,
    }
}

impl Step<'_, '_> {
    /// "take office": once, in an epoch in which the registry appointed it.
    pub(super) fn is_appointed(&self) -> bool {
        if !self.takes_office() {
            return true;
        }
        let epoch = self.is.durable.epoch;
        let is_appointed =
            |of: &Registry| of.epoch > epoch || (of.epoch, of.leader) == (epoch, Some(self.id));
        (self.joins() || !has_led(&self.was.durable))
            && stored(self.before).is_some_and(is_appointed)
    }

    /// "wait" and "drop": a leader waits for the registered set, and for another replica once that has caught up.
    pub(super) fn waits_as_proved(&self) -> bool {
        let (Some(is), Some(registry)) = (office(self.is), stored(self.before)) else {
            return true;
        };
        let Durable { epoch, log, .. } = &self.is.durable;
        if registry.epoch == *epoch && !registry.in_sync.difference(is.in_sync).is_empty() {
            return false;
        }
        let Some(was) = office(self.was).filter(|_| !self.joins()) else { return true };
        let first = log.iter().find(|(_, entry)| entry.epoch == *epoch && *epoch > FIRST_EPOCH);
        let first = first.map_or(LogPosition::ZERO, |(position, _)| position);
        let position = self.was.commit_position.max(first);
        let has_caught_up =
            |of: &Durable| of.epoch > *epoch || of.log.epoch_at(position) == log.epoch_at(position);
        let added = is.in_sync.difference(was.in_sync);
        added.iter().all(|id| durable_of(self.before, id).is_some_and(has_caught_up))
    }

    /// "commit": every replica that the leader waits for, or that may lead, holds the entry.
    pub(super) fn all_in_sync_hold(&self, entry: LogMark) -> bool {
        let awaited = office(self.is).map(|leader| leader.in_sync).unwrap_or_default();
        let all = awaited.union(stored(self.before).map(may_lead).unwrap_or_default());
        self.with(all, |of| of.log.agrees_with(entry) == Some(true)) == all
    }
}
