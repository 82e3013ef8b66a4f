//! Violations in words: what happened, not which rule says that it must not.

use super::{Action, Address, Cluster, Judge, Narrate, Property, State, View, Violation};
use holdfast_contract::consistency::{History, OperationId, Record};
use holdfast_contract::vocabulary::{Key, Operation, Outcome, ReplicaId, Value};

/// The violation of `property` at the end of `path`. `None` for witnesses and liveness, which no single state violates.
pub fn violation<P: Narrate>(
    cluster: &Cluster<P>,
    property: &Property<P>,
    path: &[(State<P>, Option<Action<P>>)],
) -> Option<Violation> {
    let view = View::new(cluster, &path.last()?.0);
    let told = match property.judge {
        Judge::Witness(_) | Judge::Eventually(_) | Judge::Recoverable(_) => return None,
        Judge::Guarantee(_) => observed(view.history()).map(|what| Violation {
            what,
            why: answering(path).map(|replica| P::staleness(&view, replica)),
        }),
        Judge::Invariant(_) | Judge::Transition(_) => P::violation(property.name, &view),
    };
    let rule = || format!("Broken rule: {}", property.sentence.trim_end_matches('.'));
    Some(told.unwrap_or_else(|| Violation { what: rule(), why: None }))
}

/// The replica whose answer is the last step.
fn answering<P: Narrate>(path: &[(State<P>, Option<Action<P>>)]) -> Option<ReplicaId> {
    let last = path.iter().rev().find_map(|(_, action)| action.as_ref())?;
    let Action::Deliver(envelope) = last else { return None };
    match (envelope.from, envelope.to) {
        (Address::Replica(replica), Address::Client(_)) => Some(replica),
        (Address::Replica(_) | Address::Client(_), _) => None,
    }
}

/// An update as its result: "x = 1".
#[must_use]
pub fn named(operation: &Operation) -> String {
    match operation {
        Operation::Write { key, value } => format!("{key} = {value}"),
        other => format!("\"{other}\""),
    }
}

/// A read that found a value.
struct Read<'a> {
    id: OperationId,
    record: &'a Record,
    key: &'a Key,
    found: Option<&'a Value>,
}

impl Read<'_> {
    fn told(&self) -> String {
        match self.found {
            Some(value) => format!("{} = {value}", self.key),
            None => format!("nothing at {}", self.key),
        }
    }
}

/// The first read that missed a write which was acknowledged or read before, as a sentence.
fn observed(history: &History) -> Option<String> {
    let reads = || history.operations().filter_map(|(id, record)| read(id, record));
    for late in reads() {
        let missed = |update: &Record| !explains(history, &late, update);
        let mut updates = history.acknowledged_updates().filter(|(_, update)| {
            matches!(
                &update.operation,
                Operation::Write { key, .. } | Operation::Add { key, .. } if key == late.key
            )
        });
        if let Some((id, update)) =
            updates.find(|(_, update)| update.precedes(late.record) && missed(update))
        {
            let (client, what, found) = (late.id.session, named(&update.operation), late.told());
            let is_a_write = matches!(update.operation, Operation::Write { .. });
            return Some(if id.session == client && is_a_write {
                format!("Stale: client {client} wrote {what}, and then read {found}")
            } else {
                format!("Stale: {what} was acknowledged, and then client {client} read {found}")
            });
        }
        for early in reads().filter(|early| early.record.precedes(late.record)) {
            let source = history.operations().find(|(_, update)| gives(update, &early));
            if early.key == late.key && source.is_some_and(|(_, update)| missed(update)) {
                let (first, second) = (early.id.session, late.id.session);
                let (before, after) = (early.told(), late.told());
                return Some(format!(
                    "Stale: client {first} read {before}, and then client {second} read {after}"
                ));
            }
        }
    }
    None
}

fn read(id: OperationId, record: &Record) -> Option<Read<'_>> {
    match (&record.operation, record.outcome()?) {
        (Operation::Read { key }, Outcome::Found(found)) => {
            Some(Read { id, record, key, found: found.as_ref() })
        }
        _ => None,
    }
}

/// Whether `update` may have led to what `read` found.
fn gives(update: &Record, read: &Read<'_>) -> bool {
    match &update.operation {
        Operation::Read { .. } | Operation::AddReplica(_) | Operation::RemoveReplica(_) => false,
        Operation::Write { key, value } => key == read.key && Some(value) == read.found,
        Operation::Delete { key } => key == read.key && read.found.is_none(),
        Operation::Add { key, .. } => key == read.key && read.found.is_some(),
        // These are not followed: any of them may have.
        Operation::CompareAndSet { .. }
        | Operation::Take { .. }
        | Operation::Clear
        | Operation::Edit { .. }
        | Operation::Transact { .. }
        | Operation::Certify(_)
        | Operation::Custom(_) => true,
    }
}

/// Whether `read` may have found what it did after `update` took effect.
fn explains(history: &History, read: &Read<'_>, update: &Record) -> bool {
    gives(update, read)
        || history.operations().any(|(_, other)| gives(other, read) && !other.precedes(update))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn key() -> Key {
        Key::from("x")
    }

    /// A history of writes and reads, one after the other: the client, what it writes, and what it finds.
    fn told(operations: &[(usize, Option<&str>, Option<&str>)]) -> Option<String> {
        let mut history = History::new(3);
        for (client, written, found) in operations {
            let (operation, outcome) = match written {
                Some(value) => {
                    (Operation::Write { key: key(), value: Value::from(*value) }, Outcome::Done)
                }
                None => (Operation::Read { key: key() }, Outcome::Found(found.map(Value::from))),
            };
            let id = history.invoke(*client, operation);
            history.complete(id, outcome);
        }
        observed(&history)
    }

    #[test]
    fn stale_reads_are_told_with_the_write_that_they_miss() {
        let write = |client, value| (client, Some(value), None);
        let read = |client, found| (client, None, found);
        assert_eq!(told(&[write(0, "1"), read(1, Some("1"))]), None);
        assert_eq!(told(&[write(0, "1"), write(0, "2"), read(1, Some("2"))]), None);
        assert_eq!(
            told(&[write(0, "1"), read(0, None)]).as_deref(),
            Some("Stale: client 0 wrote x = 1, and then read nothing at x")
        );
        assert_eq!(
            told(&[write(0, "1"), write(0, "2"), read(1, Some("1"))]).as_deref(),
            Some("Stale: x = 2 was acknowledged, and then client 1 read x = 1")
        );
    }

    #[test]
    fn a_read_that_finds_no_counter_is_told_with_the_addition_that_it_misses() {
        let mut history = History::new(2);
        let id = history.invoke(0, Operation::Add { key: key(), amount: 1 });
        history.complete(id, Outcome::Counted(1));
        let id = history.invoke(1, Operation::Read { key: key() });
        history.complete(id, Outcome::Found(None));
        assert_eq!(
            observed(&history).as_deref(),
            Some("Stale: \"add 1 to x\" was acknowledged, and then client 1 read nothing at x")
        );
    }

    #[test]
    fn a_value_that_vanishes_is_told_with_the_read_that_saw_it() {
        let mut history = History::new(3);
        let write = Operation::Write { key: key(), value: Value::from("1") };
        history.invoke(0, write);
        for (client, found) in [(1, Some("1")), (2, None)] {
            let id = history.invoke(client, Operation::Read { key: key() });
            history.complete(id, Outcome::Found(found.map(Value::from)));
        }
        assert_eq!(
            observed(&history).as_deref(),
            Some("Stale: client 1 read x = 1, and then client 2 read nothing at x")
        );
    }
}
