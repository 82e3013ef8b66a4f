//! Explains a violated property in words: which update was lost or undone, and why.

use super::describe::content;
use super::predicates::{
    agree_up_to, is_complete, is_on_disk, logs_match, promised_disks, replicas, state_at,
};
use super::predicates::{authorities, holds, is_anywhere, leaders, leads, replica_of};
use super::properties::{
    ACKNOWLEDGED_LOGS_AGREE, ACKNOWLEDGED_UPDATES_ARE_ON_DISK, LEADERS_ARE_COMPLETE, LOGS_MATCH,
    NO_ACKNOWLEDGED_UPDATE_IS_LOST, NO_READ_IS_UNDONE, ONE_LEADER_PER_EPOCH,
};
use crate::FIRST_LEADER;
use crate::machine::state::FIRST_EPOCH;
use crate::{Replica, Role, SingleLeader};
use holdfast_cluster::consistency::{OperationId, writers_of};
use holdfast_cluster::{Description, Past, Property, View, Violation, named};
use holdfast_contract::vocabulary::{LogPosition, ReplicaId};

/// The violation of `property` in a state.
pub(crate) fn told(property: &str, view: &View<'_, SingleLeader>) -> Option<Violation> {
    if property == NO_ACKNOWLEDGED_UPDATE_IS_LOST.name {
        lost(view)
    } else if property == NO_READ_IS_UNDONE.name {
        undone(view)
    } else if property == ACKNOWLEDGED_UPDATES_ARE_ON_DISK.name {
        let disks = |id| view.ids().filter(|replica| is_on_disk(view, *replica, id)).count();
        let mut updates = view.history().acknowledged_updates();
        let (id, record) = updates.find(|(id, _)| disks(*id) < promised_disks(view))?;
        let (update, promised) = (named(&record.operation), promised_disks(view));
        let what = format!(
            "At risk: {update} was acknowledged, and is synced on {} of the {promised} disks that the acknowledgement guarantees",
            disks(id)
        );
        Some(Violation { what, why: None })
    } else if property == ONE_LEADER_PER_EPOCH.name {
        let mut epochs: Vec<_> = leaders(view).map(|(_, of, _)| of.durable.epoch).collect();
        epochs.sort_unstable();
        let twice = epochs.windows(2).find(|two| two[0] == two[1])?[0];
        Some(Violation { what: format!("Split brain: two replicas lead in {twice}"), why: None })
    } else if property == Property::<SingleLeader>::EVERY_REQUEST_IS_ANSWERED.name {
        split_vote(view)
    } else {
        holdfast_cluster::fault_free::violation(property, view)
    }
}

/// Several candidates in the latest epoch, and no leader.
fn split_vote(view: &View<'_, SingleLeader>) -> Option<Violation> {
    let latest = replicas(view).map(|(_, it)| it.durable.epoch).max()?;
    let stands =
        |it: &Replica| it.durable.epoch == latest && matches!(it.role, Role::Candidate(..));
    let candidates = replicas(view).filter(|(_, it)| stands(it)).count();
    let why = format!("the vote in {latest} is split");
    (candidates > 1 && leaders(view).next().is_none())
        .then(|| Violation { what: "No leader is elected".to_owned(), why: Some(why) })
}

/// The violation of a property that compares two logs.
pub(crate) fn of_logs(property: &str, past: &Past<'_, SingleLeader>) -> Option<Violation> {
    let view = past.now();
    let mut pairs = replicas(view).flat_map(|one| replicas(view).map(move |other| (one, other)));
    let what = pairs.find_map(|((id, one), (other_id, other))| {
        let position = (1..=one.durable.log.last_position().0).map(LogPosition).find(|at| !agree_up_to(one, other, *at))?;
        let (own, theirs) = (entry(one, other, position), entry(other, one, position));
        let has_committed = |view: &View<'_, _>| replica_of(view, id).is_some_and(|it| it.commit_position >= position);
        let committed = || format!("{id} committed {own} in step {}", past.since(has_committed));
        if property == LEADERS_ARE_COMPLETE.name && !is_complete(other, one) {
            Some(format!("Lost: {}; {other_id} leads {} without it", committed(), other.durable.epoch))
        } else if property == ACKNOWLEDGED_LOGS_AGREE.name && position <= one.commit_position.min(other.commit_position) {
            Some(format!("Diverged: {}; {other_id} has committed {theirs} in its place", committed()))
        } else if property == LOGS_MATCH.name && !logs_match(one, other) {
            Some(format!("Diverged: at position {position}, {id} has {own} and {other_id} has {theirs}, although an entry from there on has the same epoch in both"))
        } else {
            None
        }
    })?;
    Some(Violation { what, why: None })
}

/// What `replica` has at `position`. Of a snapshot, that is the first part in which the `other`
/// replica's store differs.
fn entry(replica: &Replica, other: &Replica, position: LogPosition) -> String {
    if let Some(entry) = replica.durable.log.get(position) {
        return format!("{} of {}", content(&entry.command), entry.epoch);
    } else if position > replica.durable.log.last_position() {
        return "nothing".to_owned();
    }
    let at =
        position.max(replica.durable.log.base().position).max(other.durable.log.base().position);
    let [own, theirs] =
        [replica, other].map(|it| Description::of_debug(&state_at(&it.durable, at)));
    let first = own.fields().find(|(name, field)| theirs.get(name) != Some(field));
    let first = first.map(|(name, field)| format!(" with {name} {field}")).unwrap_or_default();
    format!("a snapshot up to entry {at}{first}")
}

fn lost(view: &View<'_, SingleLeader>) -> Option<Violation> {
    let told = |is_kept: &dyn Fn(OperationId) -> bool, (without, why): (&str, &str)| {
        let mut updates = view.history().acknowledged_updates().filter(|(id, record)| {
            record.operation.concerns_data() && !record.changed_nothing() && !is_kept(*id)
        });
        let update = named(&updates.next()?.1.operation);
        let what = format!("Lost: {update} was acknowledged, and {without}");
        Some(Violation { what, why: Some(why.to_owned()) })
    };
    let nowhere = ("no replica has it any more", "every replica loses its copy of them");
    authorities(view)
        .find_map(|leader| told(&|id| holds(leader, id), missing(leader)))
        .or_else(|| told(&|id| is_anywhere(view, id), nowhere))
}

fn undone(view: &View<'_, SingleLeader>) -> Option<Violation> {
    let history = view.history();
    authorities(view).find_map(|leader| {
        let is_gone = |id: OperationId| {
            let writers = writers_of(history, id);
            let writer = *writers.first()?;
            writers.iter().all(|writer| !holds(leader, *writer)).then_some((id, writer))
        };
        let (read, writer) = history.operations().find_map(|(id, _)| is_gone(id))?;
        let update = named(&history.get(writer)?.operation);
        let (without, why) = missing(leader);
        let what = format!("Undone: client {} read {update}, and {without}", read.session);
        Some(Violation { what, why: Some(why.to_owned()) })
    })
}

/// Where an update is missing, and why.
fn missing(leader: &Replica) -> (&'static str, &'static str) {
    // In the second epoch, the first leader leads again, without another leader in between.
    let leads_again = leader.leader == Some(FIRST_LEADER)
        && leader.durable.epoch <= FIRST_EPOCH.next()
        || leader.members.len() == 1;
    if leads_again {
        ("the leader no longer has it", "the leader restarts without them")
    } else {
        ("the new leader does not have it", "a replica that lacks them becomes leader")
    }
}

/// Why `replica` answered a read with old data.
pub(crate) fn staleness(view: &View<'_, SingleLeader>, replica: ReplicaId) -> String {
    let is_leader = replica_of(view, replica).is_some_and(leads);
    let is_current = authorities(view).any(|leader| leader.leader == Some(replica));
    match (is_leader, is_current) {
        (true, false) => "a leader that was replaced still answers reads",
        (true, true) => "the leader answers without a write that was acknowledged",
        (false, _) => "a replica answers before it has the latest write",
    }
    .to_owned()
}
