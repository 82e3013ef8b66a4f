//! Avoids false conflicts on keys that do not exist.
//!
//! A transaction can require that a key has not changed since some log position. The store keeps no
//! tombstones. So if the key is absent, and any key was deleted after that position, the store has
//! to assume a conflict.
//!
//! The leader can avoid such a false conflict while its log still has the entries since the
//! position that the transaction names. Those entries show whether the key has really changed. If
//! it has not, the leader relaxes the transaction's condition before it appends the transaction.

use std::collections::{BTreeMap, BTreeSet};

use super::StateMachine;
use super::flush::flushed;
use crate::vocabulary::{Command, Executed, Key, Log, LogPosition, Operation};

impl StateMachine {
    /// Relaxes the conditions of a transaction that only deletions of other registers would
    /// violate. `log` leads from `snapshot` to this store, and may go on after it. A `Clear` or a
    /// flush does not count for a register that was absent anyway.
    pub fn discount_deletions(&self, snapshot: &Self, log: &Log, operation: &mut Operation) {
        let mut replayed = None;
        self.discount(log, operation, |key, since| {
            let store: &mut Self = replayed.get_or_insert_with(|| snapshot.clone());
            let positions = (store.applied.position.0 + 1..=since.0).map(LogPosition);
            positions.map_while(|at| log.get(at)).for_each(|it| store.apply(it));
            snapshot.applied != log.base() || store.read(key).is_some()
        });
    }

    /// Relaxes the conditions on absent keys. After a `Clear` or a flush, it calls
    /// `may_have_existed` with ascending positions, to learn whether a key could have existed
    /// there.
    fn discount(
        &self,
        log: &Log,
        operation: &mut Operation,
        may_have_existed: impl FnMut(&Key, LogPosition) -> bool,
    ) {
        let (snapshot, compared, unchanged) =
            if let Operation::Transact { unchanged, .. } = operation {
                (LogPosition::ZERO, &mut Vec::new(), unchanged)
            } else if let Operation::Certify(executed) = operation {
                let Executed { snapshot, compared, unchanged, .. } = &mut **executed;
                (*snapshot, compared, unchanged)
            } else {
                return;
            };
        let all = compared
            .iter()
            .map(|key| (snapshot, key))
            .chain(unchanged.iter().map(|(key, since)| (*since, key)));
        let doubted = all.filter(|(since, key)| {
            (log.base().position..self.deleted).contains(since) && self.read(key).is_none()
        });
        let spared = self.untouched(
            log,
            doubted.map(|(since, key)| (since, key.clone())).collect(),
            may_have_existed,
        );
        compared.retain(|key| !spared.contains(&(snapshot, key.clone())));
        for (_, since) in
            unchanged.iter_mut().filter(|(key, since)| spared.contains(&(*since, key.clone())))
        {
            *since = self.applied.position;
        }
    }

    /// Those `conditions` whose key no later entry of this store may write. One pass over the log
    /// serves all of them.
    fn untouched(
        &self,
        log: &Log,
        mut conditions: BTreeSet<(LogPosition, Key)>,
        mut may_have_existed: impl FnMut(&Key, LogPosition) -> bool,
    ) -> BTreeSet<(LogPosition, Key)> {
        let Some(&(first, _)) = conditions.first() else { return conditions };
        let mut written =
            BTreeMap::from_iter(conditions.iter().map(|(_, key)| (key.clone(), first)));
        let (mut cleared, mut emptied) = (first, BTreeMap::new());
        for at in (first.0 + 1..=self.applied.position.0).map(LogPosition) {
            let Some(entry) = log.get(at) else { return BTreeSet::new() };
            let Command::Update { operation, .. } = &entry.command else { continue };
            for key in written_keys(operation) {
                written.get_mut(key).into_iter().for_each(|last| *last = at);
            }
            emptied.extend(flushed(operation.writes()).map(|database| (Some(database), at)));
            if *operation == Operation::Clear {
                cleared = at;
            }
        }
        conditions.retain(|(since, key)| {
            let is_emptied = cleared > *since || emptied.get(&key.database()) > Some(since);
            written[key] <= *since && !(is_emptied && may_have_existed(key, *since))
        });
        conditions
    }
}

/// The keys that `operation` names and may write.
fn written_keys(operation: &Operation) -> impl Iterator<Item = &Key> {
    let single = match operation {
        Operation::Write { key, .. }
        | Operation::Delete { key }
        | Operation::Add { key, .. }
        | Operation::CompareAndSet { key, .. }
        | Operation::Take { key } => Some(key),
        Operation::Transact { .. }
        | Operation::Certify(_)
        | Operation::Read { .. }
        | Operation::Clear
        | Operation::AddReplica(_)
        | Operation::RemoveReplica(_)
        | Operation::Edit { .. }
        | Operation::Custom(_)
        | Operation::Timed(_) => None,
    };
    single.into_iter().chain(operation.writes().iter().map(|(key, _)| key))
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
