//! The view of a transaction: the values that it has read, and its own writes.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_models::vocabulary::{
    Executed, Key, Operation, Outcome, Refusal, StateMachine, Timed, Timestamp, Until, Value,
    added, deadline_in,
};

use super::deadline::present_time;
use super::step::Answered;
use crate::native::Failure;

/// Read values, and writes of the transaction over them. Deadlines are registers, too.
#[derive(Debug)]
pub(super) struct View {
    found: BTreeMap<Key, Option<Value>>,
    written: BTreeMap<Key, Option<Value>>,
    /// Deadlines that a command gives as a moment, and not as a time from now.
    moments: BTreeSet<Key>,
    now: Timestamp,
}

impl View {
    /// A view of these values. Other keys do not exist in it.
    pub(super) fn of(found: impl Iterator<Item = (Key, Option<Value>)>) -> Self {
        let (written, moments) = Default::default();
        Self { found: found.collect(), written, moments, now: present_time() }
    }

    /// The value at `key`.
    pub(super) fn at(&self, key: &Key) -> Option<&Value> {
        self.written.get(key).or_else(|| self.found.get(key)).and_then(Option::as_ref)
    }

    fn put(&mut self, key: &Key, value: Option<Value>) {
        self.written.insert(key.clone(), value);
    }

    /// Replaces the value, or deletes it. Its deadline ends.
    fn replace(&mut self, key: &Key, value: Option<Value>) {
        self.put(key, value);
        let deadline = key.deadline();
        if self.at(&deadline).is_some() {
            self.put(&deadline, None);
        }
    }

    /// All writes. The leader's clock decides about deadlines that are given as a time from now.
    pub(super) fn into_written(self) -> Vec<(Key, Option<Value>)> {
        let Self { found, written, moments, now } = self;
        let write = |(key, value): (Key, Option<Value>)| {
            let is_kept = found.get(&key) == Some(&value) || moments.contains(&key);
            let deadline = value.as_ref().filter(|_| !is_kept && key.timed().is_some());
            let at = deadline.and_then(Value::as_number).and_then(|at| u64::try_from(at).ok());
            let value = at.map(|at| deadline_in(at.saturating_sub(now.0))).or(value);
            (key, value)
        };
        written.into_iter().map(write).collect()
    }

    /// The result of an operation that sets or keeps a deadline.
    fn settled(&self, operation: &Operation) -> Option<Executed> {
        let timed = Timed::of(operation);
        let key = timed.as_ref().map(|timed| &timed.key).or_else(|| operation.key())?;
        let names = [key.clone(), key.deadline()];
        if timed.is_none() && self.at(&names[1]).is_none() {
            return None;
        }
        let held = |name| {
            let value = self.at(&name).cloned();
            (name, value)
        };
        let (reads, writes, unchanged) = (Vec::new(), names.map(held).into(), Vec::new());
        let found = Operation::Transact { reads, writes, unchanged };
        let (store, _) = StateMachine::default().after(&found);
        store.settled(operation, self.now)
    }

    /// Executes an operation on the view.
    pub(super) fn apply(&mut self, operation: &Operation) -> Answered {
        match Timed::of(operation) {
            Some(Timed { key, until: Until::At(_), .. }) => {
                self.moments.insert(key.deadline());
            }
            Some(Timed { key, until: Until::After(_), .. }) => {
                self.moments.remove(&key.deadline());
            }
            Some(_) | None => {}
        }
        if let Some(Executed { writes, outcome, .. }) = self.settled(operation) {
            writes.into_iter().for_each(|(key, value)| self.put(&key, value));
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
                self.put(key, Some(Value::from(sum)));
                Outcome::Counted(sum)
            }
            Operation::CompareAndSet { key, expected, value } => {
                let swaps = self.at(key) == expected.as_ref();
                if swaps {
                    self.put(key, Some(value.clone()));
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
            Operation::Transact { reads, writes, .. } if writes.is_empty() => {
                Outcome::Transacted(reads.iter().map(|key| self.at(key).cloned()).collect())
            }
            // These are never queued in a transaction.
            Operation::AddReplica(_)
            | Operation::RemoveReplica(_)
            | Operation::Clear
            | Operation::Edit { .. }
            | Operation::Transact { .. }
            | Operation::Certify(_)
            | Operation::Custom(_) => return Err(Failure::Refused(Refusal::Unsupported)),
        })
    }
}
