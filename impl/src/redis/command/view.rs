//! The view of a transaction: the values that it has read, and its own writes.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use holdfast_models::vocabulary::{
    Clocks, Deadline, Executed, Key, Operation, Outcome, Refusal, Reserved, StateMachine, Timed,
    Timestamp, Until, Value, added, deadline_in,
};

use super::deadline::clocks;
use super::step::Answered;
use super::tag::{Type, is_marked, new_salt, type_register};
use crate::native::Failure;

/// Read values, and writes of the transaction over them. Deadlines are registers, too.
#[derive(Clone, Debug)]
pub(super) struct View {
    found: Arc<BTreeMap<Key, Option<Value>>>,
    written: BTreeMap<Key, Option<Value>>,
    /// The length of the written values.
    written_bytes: usize,
    /// The deadlines that a command has given as a time from now.
    durations: BTreeSet<Key>,
    /// The clock readings, which stay the same throughout a transaction.
    clocks: Clocks,
}

impl View {
    /// A view of these values. Other keys do not exist in it.
    pub(super) fn of(found: impl Iterator<Item = (Key, Option<Value>)>) -> Self {
        let mut found: BTreeMap<_, _> = found.collect();
        let time = found.entry(Key::cluster_time()).or_default();
        let clocks = clocks(time.as_ref());
        *time = Some(clocks.after(0).value());
        let (written, durations) = Default::default();
        Self { found: Arc::new(found), written, written_bytes: 0, durations, clocks }
    }

    pub(super) const fn clocks(&self) -> Clocks {
        self.clocks
    }

    pub(super) fn set_time_of_day(&mut self, time: Timestamp) {
        self.clocks = Clocks::new(time, self.clocks.after(0).reading());
    }

    pub(super) fn deadline(&self, key: &Key) -> Option<Deadline> {
        Deadline::of(self.at(&key.deadline())?)
    }

    /// Deletes `key` if it has expired. A snapshot from a follower can have such keys.
    pub(super) fn expire(&mut self, key: &Key) {
        if self.deadline(key).is_some_and(|deadline| self.clocks.until(deadline) == 0) {
            self.replace(key, None);
        }
    }

    /// The type of the collection at `key`, if there is one.
    pub(super) fn type_at(&self, key: &Key) -> Option<Type> {
        let value = self.at(key).filter(|value| is_marked(value.as_bytes()))?;
        Type::of(key, value, self.at(&Reserved::Salt.key()))
    }

    /// The value of a collection at `key`. The first one also writes the salt.
    pub(super) fn tagged(&mut self, key: &Key, kind: Type, entries: &[u8]) -> Value {
        let register = Reserved::Salt.key();
        let salt = self.at(&register).cloned().unwrap_or_else(|| {
            let salt = new_salt();
            self.put(&register, Some(salt.clone()));
            salt
        });
        Value::from([&kind.tag(key, &salt), entries].concat().as_slice())
    }

    /// Writes a value, and keeps its deadline.
    pub(super) fn change(&mut self, key: &Key, value: Value) {
        self.put(key, Some(value));
        // A deadline only counts if it is written together with its key.
        if let Some(deadline) = self.deadline(key) {
            self.put(&key.deadline(), Some(deadline.value()));
        }
    }

    /// Deletes the key `from`, and gives the key `to` its deadline and this value.
    pub(super) fn rename(&mut self, from: &Key, to: &Key, value: Value) {
        self.replace(to, Some(value));
        if let Some(deadline) = self.deadline(from) {
            self.put(&to.deadline(), Some(deadline.value()));
        }
        if self.durations.contains(&from.deadline()) {
            self.durations.insert(to.deadline());
        }
        self.replace(from, None);
    }

    pub(super) fn has_found(&self, key: &Key) -> bool {
        self.found.contains_key(key)
    }

    pub(super) fn has_written(&self, key: &Key) -> bool {
        self.written.contains_key(key)
    }

    /// The number of written registers.
    pub(super) fn written(&self) -> usize {
        self.written.len()
    }

    pub(super) const fn written_bytes(&self) -> usize {
        self.written_bytes
    }

    /// The value at `key`.
    pub(super) fn at(&self, key: &Key) -> Option<&Value> {
        self.written.get(key).or_else(|| self.found.get(key)).and_then(Option::as_ref)
    }

    fn put(&mut self, key: &Key, value: Option<Value>) {
        let length = |value: &Option<Value>| value.as_ref().map_or(0, |it| it.as_bytes().len());
        self.written_bytes += length(&value);
        self.written_bytes -= length(&self.written.insert(key.clone(), value).flatten());
    }

    /// Replaces the value, or deletes it. Its deadline ends.
    pub(super) fn replace(&mut self, key: &Key, value: Option<Value>) {
        self.put(key, value);
        let deadline = key.deadline();
        if self.at(&deadline).is_some() {
            self.put(&deadline, None);
        }
    }

    /// All writes. A deadline that was given as a time from now stays one, so that it counts from
    /// the leader's time. The commit requires that the keys in `read` are unchanged.
    pub(super) fn into_written(self, read: &BTreeSet<Key>) -> Vec<(Key, Option<Value>)> {
        let Self { found, mut written, durations, clocks, .. } = self;
        let is_collection =
            |value: &Option<Value>| value.as_ref().is_some_and(|it| is_marked(it.as_bytes()));
        let new = written.iter().filter(|(key, value)| {
            is_collection(value)
                && !(read.contains(*key) && found.get(*key).is_some_and(is_collection))
        });
        let types = Vec::from_iter(new.map(|(key, _)| (type_register(key), None)));
        written.extend(types);
        let write = |(key, value): (Key, Option<Value>)| match value.as_ref().and_then(Deadline::of)
        {
            Some(deadline @ Deadline::Cluster(_)) if durations.contains(&key) => {
                (key, Some(deadline_in(clocks.until(deadline))))
            }
            Some(_) | None => (key, value),
        };
        written.into_iter().map(write).collect()
    }

    /// The result of an operation that sets or keeps a deadline.
    fn settled(&self, operation: &Operation) -> Option<Executed> {
        let key = Timed::of(operation)?.key;
        let names = [key.deadline(), key];
        let held = |name| {
            let value = self.at(&name).cloned();
            (name, value)
        };
        let (reads, writes, unchanged) = (Vec::new(), names.map(held).into(), Vec::new());
        let found = Operation::Transact { reads, writes, unchanged };
        let (store, _) = StateMachine::default().after(&found);
        store.settled_by(operation, self.clocks)
    }

    /// Executes an operation on the view. Its key must not have [expired](Self::expire).
    pub(super) fn apply(&mut self, operation: &Operation) -> Answered {
        if let Some(Executed { writes, outcome, .. }) = self.settled(operation) {
            let until = Timed::of(operation).map(|it| it.until);
            for (key, mut value) in writes {
                if let (Some(Until::After(ticks)), Some(_), Some(_)) = (until, key.timed(), &value)
                {
                    // Later commands of the transaction compare deadlines, not durations.
                    value = Some(self.clocks.after(ticks).value());
                    self.durations.insert(key.clone());
                }
                self.put(&key, value);
            }
            return match outcome {
                Outcome::Refused(refusal) => Err(Failure::Refused(refusal)),
                outcome => Ok(outcome),
            };
        }
        Ok(match operation {
            Operation::Read { key } => Outcome::Found(self.at(key).cloned()),
            Operation::Write { key, value } => {
                self.replace(key, Some(value.clone()));
                Outcome::Done
            }
            Operation::Delete { key } => {
                self.replace(key, None);
                Outcome::Done
            }
            Operation::Add { key, amount } => {
                let sum = added(self.at(key), *amount).map_err(Failure::Refused)?;
                self.change(key, Value::from(sum));
                Outcome::Counted(sum)
            }
            Operation::CompareAndSet { key, expected, value } => {
                let swaps = self.at(key) == expected.as_ref();
                if swaps {
                    self.change(key, value.clone());
                }
                Outcome::Swapped(swaps)
            }
            Operation::Take { key } => {
                let taken = self.at(key).cloned();
                if taken.is_some() {
                    self.replace(key, None);
                }
                Outcome::Found(taken)
            }
            // These are never queued in a transaction.
            Operation::AddReplica(_)
            | Operation::RemoveReplica(_)
            | Operation::Clear
            | Operation::Edit { .. }
            | Operation::Transact { .. }
            | Operation::Certify(_)
            | Operation::Custom(_)
            | Operation::Timed(_) => return Err(Failure::Refused(Refusal::Unsupported)),
        })
    }
}
