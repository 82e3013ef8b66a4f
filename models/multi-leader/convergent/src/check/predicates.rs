//! Defines predicates on the states of replicas. The model checker's properties and reachability
//! checks (witnesses) use them.

use crate::machine::event::{Change, Event};
use crate::machine::register::Version;
use crate::{Cell, Convergent, Durable, Replica};
use holdfast_cluster::View;
use holdfast_cluster::consistency::{OperationId, has_seen};
use holdfast_cluster::judging::{Converging, Remembering, durable_of, pairs};
use holdfast_contract::vocabulary::{
    Author, Context, Dot, Key, Operation, Outcome, ReplicaId, Value,
};

pub(crate) type Moment<'a> = View<'a, Convergent>;

impl Remembering for Convergent {
    fn durable(replica: &Replica) -> &Durable {
        &replica.durable
    }

    fn is_recovering(replica: &Replica) -> bool {
        replica.durable.recovering.is_some()
    }
}

/// The updates that a replica has applied and still stores.
pub(crate) fn events(replica: &Replica) -> impl Iterator<Item = &Event> {
    replica.durable.events.iter().map(|(_, event)| event)
}

/// The updates that `replica` has applied, and that any running replica still stores.
pub(crate) fn applied_events<'a>(
    view: &'a Moment<'_>,
    replica: &'a Replica,
) -> impl Iterator<Item = &'a Event> {
    let stored = view.running().flat_map(|(_, other)| events(other));
    stored.filter(|event| replica.durable.delivered.contains(event.dot))
}

/// The content of each key at a replica.
pub(crate) fn cells(replica: &Replica) -> impl Iterator<Item = &Cell> {
    replica.durable.cells.iter().map(|(_, cell)| cell)
}

/// The content of each key at each running replica.
pub(crate) fn all_cells<'a>(view: &'a Moment<'_>) -> impl Iterator<Item = &'a Cell> {
    view.running().flat_map(|(_, replica)| cells(replica))
}

/// The writes that `replica` has applied, as far as they can be told: from its updates, from the
/// versions that it keeps, or from the replies to clients. Complete states contain no updates.
pub(crate) fn applied_writes<'a>(
    view: &'a Moment<'_>,
    replica: &'a Replica,
) -> impl Iterator<Item = (Dot, &'a Key)> {
    let told = events(replica).filter(|event| is_write(event)).map(|event| (event.dot, &event.key));
    let kept = view.running().flat_map(|(_, other)| {
        other.durable.cells.iter().flat_map(|(key, cell)| {
            cell.register.versions().iter().map(move |version| (version.dot, key))
        })
    });
    let answered = replica.durable.answered.iter().filter_map(|(client, answered)| {
        let asked = view.history().get(OperationId::of(*client, answered.request))?;
        Some((answered.dot?, register_of(&asked.operation)?))
    });
    let named = told.chain(kept).chain(answered);
    named.filter(|(dot, _)| replica.durable.delivered.contains(*dot))
}

/// Whether an update writes a register.
const fn is_write(event: &Event) -> bool {
    match event.change {
        Change::Write(_) | Change::Replace { .. } | Change::Clear { .. } => true,
        Change::Add(_)
        | Change::Bring(_)
        | Change::Include(_)
        | Change::Exclude { .. }
        | Change::Insert { .. }
        | Change::Erase(_)
        | Change::Give { .. } => false,
    }
}

/// The register that an operation writes.
const fn register_of(operation: &Operation) -> Option<&Key> {
    match operation {
        Operation::Write { key, .. }
        | Operation::Delete { key }
        | Operation::Take { key }
        | Operation::CompareAndSet { key, .. } => Some(key),
        Operation::Read { .. }
        | Operation::Add { .. }
        | Operation::AddReplica(_)
        | Operation::RemoveReplica(_)
        | Operation::Clear
        | Operation::Edit { .. }
        | Operation::Transact { .. }
        | Operation::Certify(_)
        | Operation::Custom(_)
        | Operation::Timed(_) => None,
    }
}

/// Whether `later` replaces the version that `dot` wrote.
pub(crate) fn writes_over(later: &Event, dot: Dot) -> bool {
    let stands_beside =
        matches!(&later.change, Change::Replace { beside, .. } if beside.contains(&dot));
    later.past.contains(dot) && !stands_beside
}

/// Whether the version that `dot` wrote is at `key`, or was replaced by a write that had seen it.
pub(crate) fn gives_way_knowingly(replica: &Replica, dot: Dot, key: &Key) -> bool {
    replica.durable.cells.get(key).is_some_and(|cell| {
        let mut versions = cell.register.versions().iter();
        versions.any(|kept| kept.dot == dot || kept.knows(dot))
    })
}

/// Whether an applied write is still there, or was replaced by one whose client had seen it. A
/// client that has not been told yet what it took or compared also counts.
pub(crate) fn gives_way_shown(view: &Moment<'_>, replica: &Replica, event: &Event) -> bool {
    let is_kept = || {
        let cell = replica.durable.cells.get(&event.key);
        cell.is_some_and(|cell| cell.register.versions().iter().any(|kept| kept.dot == event.dot))
    };
    let gave_way_to = |later: &Event| {
        let taker = maker(later.author);
        later.key == event.key
            && (is_untold(view, taker) || has_seen(view.history(), taker, maker(event.author)))
    };
    !is_write(event) || is_kept() || events(replica).any(gave_way_to)
}

/// Whether a write that a replica has accepted between `was` and `now` replaces only values that
/// its client has read or written.
pub(crate) fn replaces_only_shown(view: &Moment<'_>, was: &Replica, now: &Replica) -> bool {
    let is_new = |it: &&Version| !was.durable.delivered.contains(it.dot);
    let changed = was.durable.cells.differences(&now.durable.cells);
    changed.filter_map(|(key, cell)| Some((key, was.durable.cells.get(key)?, cell?))).all(
        |(key, old, cell)| {
            let kept = cell.register.versions();
            let Some(write) = kept.iter().find(is_new) else { return true };
            let OperationId { session, index } = maker(write.author);
            let earlier = || view.history().sessions()[session].iter().take(index + 1);
            let is_shown = |value: &Value| {
                earlier().filter(|it| it.operation.key() == Some(key)).any(|it| {
                    match (&it.operation, it.outcome()) {
                        (Operation::Write { value: written, .. }, _) => written == value,
                        (Operation::Take { .. } | Operation::CompareAndSet { .. }, _) => true,
                        (_, Some(Outcome::Siblings(values))) => values.contains(value),
                        (_, outcome) => outcome == Some(&Outcome::Found(Some(value.clone()))),
                    }
                })
            };
            let replaced = old.register.versions().iter().filter(|it| !kept.contains(it));
            replaced.filter_map(|it| it.value.as_ref()).all(is_shown)
        },
    )
}

/// Whether `id` takes or compares the value of a key, and its client has not been told that value.
fn is_untold(view: &Moment<'_>, id: OperationId) -> bool {
    let asked = view.history().get(id);
    asked.is_some_and(|record| {
        matches!(record.operation, Operation::Take { .. } | Operation::CompareAndSet { .. })
            && record.returned.is_none()
    })
}

/// Whether a client wrote this after it had been shown siblings.
pub(crate) fn is_merge(view: &Moment<'_>, author: Author) -> bool {
    let OperationId { session, index } = maker(author);
    let earlier = view.history().sessions()[session].iter().take(index);
    earlier.into_iter().any(|record| matches!(record.outcome(), Some(Outcome::Siblings(_))))
}

/// Whether none of these versions was written by a client that had seen another of them.
pub(crate) fn are_concurrent(view: &Moment<'_>, versions: &[Version]) -> bool {
    let history = view.history();
    versions.iter().all(|one| {
        versions.iter().all(|other| !has_seen(history, maker(one.author), maker(other.author)))
    })
}

const fn maker(author: Author) -> OperationId {
    OperationId::of(author.client, author.request)
}

/// Whether `replica` shows two registers, each written by a client that had last found the other
/// empty.
pub(crate) fn shows_two_exceptions(view: &Moment<'_>, replica: &Replica) -> bool {
    let written = || {
        replica.durable.cells.iter().flat_map(|(key, cell)| {
            cell.register.versions().iter().map(move |version| (key, maker(version.author)))
        })
    };
    written().any(|(one, writer)| {
        written().any(|(other, rival)| {
            one < other && found_nothing(view, writer, other) && found_nothing(view, rival, one)
        })
    })
}

/// Whether the client of `id` had read `key` before, and found it empty the last time.
fn found_nothing(view: &Moment<'_>, id: OperationId, key: &Key) -> bool {
    let mut earlier = view.history().sessions()[id.session].iter().take(id.index).rev();
    let read = Operation::Read { key: key.clone() };
    let last = earlier.find(|record| record.operation == read);
    last.is_some_and(|record| record.outcome() == Some(&Outcome::Found(None)))
}

/// The successful compare-and-sets that clients were told of, with their keys.
pub(crate) fn swapped<'a>(
    view: &'a Moment<'_>,
) -> impl Iterator<Item = (&'a Key, &'a Option<Value>)> {
    view.history().acknowledged_updates().filter_map(|(_, record)| {
        let Operation::CompareAndSet { key, expected, .. } = &record.operation else { return None };
        (record.outcome() == Some(&Outcome::Swapped(true))).then_some((key, expected))
    })
}

/// The updates that `id` has applied, also while it is down.
pub(crate) fn delivered(view: &Moment<'_>, id: ReplicaId) -> Context {
    durable_of(view, id).map(|durable| durable.delivered.clone()).unwrap_or_default()
}

/// How much clients were told to have taken at `key`.
pub(crate) fn given_out(view: &Moment<'_>, key: &Key) -> i128 {
    let taken = view.history().acknowledged_updates().filter_map(|(_, record)| {
        let Operation::Add { key: other, amount } = &record.operation else { return None };
        (other == key && *amount < 0).then(|| -i128::from(*amount))
    });
    taken.sum()
}

/// The number that `replica` shows at `key`.
pub(crate) fn total_of(replica: &Replica, key: &Key) -> i128 {
    replica.durable.cells.get(key).map_or(0, |cell| cell.counter.total())
}

impl Converging for Convergent {
    /// Whether all running replicas hold the same and have applied the same updates.
    fn has_converged(view: &Moment<'_>) -> bool {
        pairs(view).all(|(left, right)| {
            left.durable.delivered == right.durable.delivered
                && left.durable.cells == right.durable.cells
        })
    }
}
