//! Whether the machine that runs takes the steps of the [`proof`](crate::proof), and no others.

use super::predicates::Moment;
use crate::{Certification, Replica};
use holdfast_cluster::properties;
use holdfast_contract::vocabulary::{Command, LogPosition, Operation, ReplicaId, StateMachine};
use holdfast_single_leader as single_leader;

properties! { for Certification;

    /// Every step of a replica is a step of the proved protocol, or changes nothing that the proof speaks of.
    pub const STEPS_ARE_PROVED = transition("steps-are-proved", |before, after| {
        before.ids().all(|id| {
            copy(after, id).is_none_or(|is| certifies(copy(before, id), is))
        })
    });
}

fn copy<'a>(view: &Moment<'a>, id: ReplicaId) -> Option<&'a single_leader::Replica> {
    view.replica(id).and_then(Replica::copy)
}

/// "certify": the replica applies the log in its order. A transaction commits unless an earlier one, which it has not
/// seen, changed what it writes or watches.
fn certifies(was: Option<&single_leader::Replica>, is: &single_leader::Replica) -> bool {
    let end = is.exposed.applied.position;
    if was.is_some_and(|was| was.exposed == is.exposed)
        || end < is.durable.snapshot.applied.position
    {
        return true;
    }
    // A replica that restarts, or whose log was replaced, begins with its snapshot.
    let known = was.filter(|was| was.exposed.applied.position <= end).map(|was| &was.exposed);
    let since = |store: &&StateMachine| store.applied >= is.durable.snapshot.applied;
    let mut store = known.filter(since).unwrap_or(&is.durable.snapshot).clone();
    let begin = store.applied.position;
    let decides_rightly = is.durable.log.iter().all(|(position, entry)| {
        if position <= begin || position > end {
            return true;
        }
        let before = store.clone();
        store.apply(entry);
        match &entry.command {
            Command::Update { operation: Operation::Certify(executed), .. } => {
                let written = || executed.writes.iter().map(|(key, _)| key);
                let unseen = |at: LogPosition| at > executed.snapshot;
                let mut compared = written().chain(&executed.compared);
                let mut watched = executed.unchanged.iter();
                let is_beaten = compared.any(|key| unseen(before.written(key)))
                    || watched.any(|(key, at)| before.written(key) > *at);
                let commits = written().any(|key| store.written(key) == position);
                commits != is_beaten || executed.writes.is_empty()
            }
            Command::Update { .. } | Command::NewEpoch => true,
        }
    });
    decides_rightly && store == is.exposed
}
