//! Avoids false conflicts on keys that do not exist.
//!
//! A transaction can require that a key has not changed since some log position. The store keeps no
//! tombstones. So if the key is absent, and any key was deleted after that position, the store has
//! to assume a conflict.
//!
//! The leader can avoid such a false conflict while its log still has the entries since the
//! position that the transaction names. Those entries show whether the key has really changed. If
//! it has not, the leader relaxes the transaction's condition before it appends the transaction.

use std::collections::BTreeMap;

use super::StateMachine;
use super::flush::flushed;
use crate::vocabulary::{Command, Executed, Key, Log, LogPosition, Operation};

impl StateMachine {
    /// Like [`Self::discount_deletions`], but needs no snapshot, and so treats every `Clear` and
    /// every flush of the key's database as a conflict.
    pub fn discount_other_deletions(&self, log: &Log, operation: &mut Operation) {
        self.discount(log, operation, |_, _| true);
    }

    /// Relaxes the conditions of a transaction that only deletions of other registers would
    /// violate. `log` leads from `snapshot` to this store, and may go on after it. A `Clear` or a
    /// flush does not count for a register that was absent anyway.
    pub fn discount_deletions(&self, snapshot: &Self, log: &Log, operation: &mut Operation) {
        let mut earlier = BTreeMap::new();
        self.discount(log, operation, |key, since| {
            let replayed = || {
                let mut store = snapshot.clone();
                log.iter().take_while(|(at, _)| *at <= since).for_each(|(_, it)| store.apply(it));
                store
            };
            snapshot.applied != log.base()
                || earlier.entry(since).or_insert_with(replayed).read(key).is_some()
        });
    }

    /// Relaxes the conditions on absent keys. After a `Clear` or a flush, it calls
    /// `may_have_existed` to learn whether a key could have existed at a position.
    fn discount(
        &self,
        log: &Log,
        operation: &mut Operation,
        mut may_have_existed: impl FnMut(&Key, LogPosition) -> bool,
    ) {
        let mut is_spared = |key: &Key, since: LogPosition| {
            self.deleted > since
                && self.read(key).is_none()
                && self.is_untouched(log, key, since, || may_have_existed(key, since))
        };
        let unchanged = if let Operation::Transact { unchanged, .. } = operation {
            unchanged
        } else if let Operation::Certify(executed) = operation {
            let Executed { snapshot, compared, unchanged, .. } = &mut **executed;
            compared.retain(|key| !is_spared(key, *snapshot));
            unchanged
        } else {
            return;
        };
        for (_, since) in unchanged.iter_mut().filter(|(key, since)| is_spared(key, *since)) {
            *since = self.applied.position;
        }
    }

    /// Whether `log` has all entries of this store after `since`, and none of them may write `key`.
    fn is_untouched(
        &self,
        log: &Log,
        key: &Key,
        since: LogPosition,
        mut may_have_existed: impl FnMut() -> bool,
    ) -> bool {
        (since.0 + 1..=self.applied.position.0).all(|position| {
            log.get(LogPosition(position)).is_some_and(|entry| match &entry.command {
                Command::NewEpoch => true,
                Command::Update { operation, .. } => {
                    !(may_write(operation, key) || empties(operation, key) && may_have_existed())
                }
            })
        })
    }
}

/// Whether `operation` deletes `key`, if it exists, without naming it.
fn empties(operation: &Operation, key: &Key) -> bool {
    *operation == Operation::Clear
        || flushed(operation.writes()).any(|it| key.database() == Some(it))
}

fn may_write(operation: &Operation, key: &Key) -> bool {
    match operation {
        Operation::Write { key: written, .. }
        | Operation::Delete { key: written }
        | Operation::Add { key: written, .. }
        | Operation::CompareAndSet { key: written, .. }
        | Operation::Take { key: written } => written == key,
        Operation::Transact { .. } | Operation::Certify(_) => {
            operation.writes().iter().any(|(written, _)| written == key)
        }
        Operation::Read { .. }
        | Operation::Clear
        | Operation::AddReplica(_)
        | Operation::RemoveReplica(_)
        | Operation::Edit { .. }
        | Operation::Custom(_) => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::vocabulary::{ClientId, Epoch, LogEntry, Outcome, RequestId, Reserved};

    fn delete(key: &str) -> Operation {
        Operation::Delete { key: Key::from(key) }
    }

    /// Whether each kind of condition on `x` since position 1 is met after `operations`.
    fn commits(operations: &[Operation], compacted: u64) -> [bool; 2] {
        let (mut store, mut snapshot, mut log) = <(StateMachine, StateMachine, Log)>::default();
        for operation in operations.iter().cloned() {
            let command = Command::Update { client: ClientId(1), request: RequestId(1), operation };
            let entry = LogEntry { epoch: Epoch(1), command };
            store.apply(&entry);
            if log.append(entry) == LogPosition(compacted) {
                snapshot = store.clone();
            }
        }
        log.compact_to(LogPosition(compacted));
        let (x, since, (reads, writes)) = (Key::from("x"), LogPosition(1), Default::default());
        let watching = Operation::Transact { reads, writes, unchanged: vec![(x.clone(), since)] };
        let ((unchanged, writes), outcome) = (Default::default(), Outcome::Done);
        let executed = Executed { snapshot: since, compared: vec![x], unchanged, writes, outcome };
        [watching, Operation::Certify(Box::new(executed))].map(|mut operation| {
            store.discount_deletions(&snapshot, &log, &mut operation);
            !matches!(store.after(&operation).1, Outcome::Refused(_))
        })
    }

    #[test]
    fn only_a_deletion_of_the_register_itself_counts_while_the_log_has_all() {
        assert_eq!(commits(&[delete("x"), delete("y"), delete("z")], 1), [true; 2]);
        assert_eq!(commits(&[delete("x"), delete("y"), delete("z")], 2), [false; 2]);
        let (reads, unchanged) = Default::default();
        let deleting =
            Operation::Transact { reads, writes: vec![(Key::from("x"), None)], unchanged };
        for own in [delete("x"), deleting] {
            assert_eq!(commits(&[delete("y"), own.clone(), delete("y")], 0), [false; 2]);
            assert_eq!(commits(&[delete("y"), delete("y"), own], 0), [false; 2]);
        }
    }

    #[test]
    fn clearing_the_store_counts_only_for_a_register_that_it_removes() {
        let write = |key| Operation::Write { key: Key::from(key), value: "1".into() };
        let (reads, unchanged) = Default::default();
        let flush = Operation::Transact {
            reads,
            writes: vec![(Reserved::Flush(0).key(), None)],
            unchanged,
        };
        for (compacted, clear) in
            [(0, &Operation::Clear), (1, &Operation::Clear), (0, &flush), (1, &flush)]
        {
            assert_eq!(commits(&[write("y"), clear.clone()], compacted), [true; 2]);
            assert_eq!(commits(&[write("x"), clear.clone()], compacted), [false; 2]);
            assert_eq!(commits(&[write("y"), write("x"), clear.clone()], compacted), [false; 2]);
        }
    }
}
