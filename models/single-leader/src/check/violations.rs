//! Violations in words: what was lost or undone, and why.

use super::predicates::{authorities, holds, is_anywhere, leaders, leads, replica_of};
use super::properties::{NO_ACKNOWLEDGED_UPDATE_IS_LOST, NO_READ_IS_UNDONE, ONE_LEADER_PER_EPOCH};
use crate::machine::state::{FIRST_EPOCH, FIRST_LEADER};
use crate::{Replica, SingleLeader};
use holdfast_cluster::{View, Violation, named};
use holdfast_contract::consistency::{OperationId, writers_of};
use holdfast_contract::vocabulary::ReplicaId;

/// The violation of `property` in a state.
pub(crate) fn told(property: &str, view: &View<'_, SingleLeader>) -> Option<Violation> {
    if property == NO_ACKNOWLEDGED_UPDATE_IS_LOST.name {
        lost(view)
    } else if property == NO_READ_IS_UNDONE.name {
        undone(view)
    } else if property == ONE_LEADER_PER_EPOCH.name {
        let mut epochs: Vec<_> = leaders(view).map(|(_, of, _)| of.durable.epoch).collect();
        epochs.sort_unstable();
        let twice = epochs.windows(2).find(|two| two[0] == two[1])?[0];
        Some(Violation { what: format!("Split brain: two replicas lead in {twice}"), why: None })
    } else {
        holdfast_cluster::calm::violation(property, view)
    }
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
    let nowhere = ("no replica has it any more", "every replica that had them loses them");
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
