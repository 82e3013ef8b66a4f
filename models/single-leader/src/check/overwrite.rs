//! Finds the step at which a replica replaces an entry that it had committed, as in figure 8 of the
//! Raft paper. Lemmas fail before that step, so only traces need this property.

use super::describe::content;
use super::predicates::{replica_of, replicas};
use crate::{Replica, SingleLeader};
use holdfast_cluster::{Past, Property, Subject, View, Violation};
use holdfast_contract::vocabulary::{LogEntry, LogPosition, ReplicaId};

pub(super) const COMMITTED_ENTRIES_STAY: Property<SingleLeader> =
    Property::<SingleLeader>::transition(
        "committed-entries-stay",
        "A replica never replaces an entry that it has committed.",
        |before, after| replaced(before, after).is_none(),
    )
    .with_subject(Subject::Loss);

/// A replica, a position that it had committed, and the old and the new entry there.
type Replaced<'a> = (ReplicaId, LogPosition, [&'a LogEntry; 2]);

fn replaced<'a>(
    before: &'a View<'_, SingleLeader>,
    after: &'a View<'_, SingleLeader>,
) -> Option<Replaced<'a>> {
    replicas(before).find_map(|(id, was)| {
        let is = replica_of(after, id)?;
        (1..=was.commit_position.0).map(LogPosition).find_map(|at| {
            let [old, new] = [was, is].map(|it: &'a Replica| it.durable.log.get(at));
            (old? != new?).then_some((id, at, [old?, new?]))
        })
    })
}

/// The overwrite in the last step, in words.
pub(super) fn told(past: &Past<'_, SingleLeader>) -> Option<Violation> {
    let (id, at, entries) = replaced(past.before()?, past.now())?;
    let [old, new] = entries.map(|it| format!("{} of {}", content(&it.command), it.epoch));
    let what = format!("Overwritten: {id} replaces its committed entry {at}, {old}, with {new}");
    Some(Violation { what, why: None })
}
