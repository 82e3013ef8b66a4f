//! The key-value state machine to which replicas apply the log. It holds the registers (keys with
//! their values), the last request of each client, and the cluster's members.
//!
//! Each register stores the log position of its last write, at a cost of eight bytes. Checking a
//! transaction for conflicts needs that position, and needs it from the very first transaction, so
//! it is always recorded.

mod absence;
mod expiry;
mod flush;
mod timestamp;

use serde::{Deserialize, Serialize};

use super::{
    ClientId, Command, Executed, Key, LogEntry, LogId, LogPosition, Map, Operation, Outcome,
    Refusal, ReplicaSet, RequestId, StoreDifference, Token, Value, added,
};

/// Entry of the client table: a client's last update and its outcome, so that a duplicate is
/// answered and not repeated. Replicated with the store (Viewstamped Replication Revisited, §4.1).
#[cfg_attr(feature = "model-checking", derive(holdfast_derive::Rename))]
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Answered {
    /// The client's latest update.
    pub request: RequestId,
    /// The outcome with which a duplicate is answered.
    pub outcome: Outcome,
    /// The update's position in the log.
    pub token: Token,
}

/// A register's value and the position at which it was written.
#[cfg_attr(feature = "model-checking", derive(holdfast_derive::Rename))]
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Content {
    /// The value that a read returns.
    pub value: Value,
    /// The log position of its last write.
    pub written: LogPosition,
}

/// The key-value store that results from applying a prefix of the log. The same prefix always gives
/// the same store.
#[cfg_attr(feature = "model-checking", derive(holdfast_derive::Rename))]
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct StateMachine {
    /// The last entry applied.
    pub applied: LogId,
    /// The members, as of that entry.
    pub members: ReplicaSet,
    /// The position of the last deletion. The store keeps no tombstones, so every absent key counts
    /// as written at this position.
    pub deleted: LogPosition,
    registers: Map<Key, Content>,
    clients: Map<ClientId, Answered>,
}

impl StateMachine {
    /// An empty store for a cluster whose initial members are `members`.
    #[must_use]
    pub fn new(members: ReplicaSet) -> Self {
        Self { members, ..Self::default() }
    }

    /// The value at `key`.
    #[must_use]
    pub fn read(&self, key: &Key) -> Option<&Value> {
        self.registers.get(key).map(|content| &content.value)
    }

    /// The position of the last write to `key`. For an absent key, the result is an upper bound.
    #[must_use]
    pub fn written(&self, key: &Key) -> LogPosition {
        self.registers.get(key).map_or(self.deleted, |content| content.written)
    }

    /// The last update of `client`, if it made one.
    #[must_use]
    pub fn answered(&self, client: ClientId) -> Option<&Answered> {
        self.clients.get(&client)
    }

    /// Registers in the order of their keys.
    pub fn registers(&self) -> impl Iterator<Item = (&Key, &Value)> {
        self.registers.iter().map(|(key, content)| (key, &content.value))
    }

    /// The registers after `key` in key order, or all registers for `None`. Earlier keys are not
    /// scanned.
    pub fn registers_after<'a>(
        &'a self,
        key: Option<&Key>,
    ) -> impl Iterator<Item = (&'a Key, &'a Value)> + use<'a> {
        self.registers.after(key).map(|(key, content)| (key, &content.value))
    }

    /// Drops the client table, so that duplicates of earlier requests are no longer detected.
    #[must_use]
    pub fn without_clients(self) -> Self {
        Self { clients: Map::default(), ..self }
    }

    /// Exchanges all registers, so that a store can be taken apart, sent in pieces, and put
    /// together again.
    pub const fn replace_registers(&mut self, registers: Map<Key, Content>) -> Map<Key, Content> {
        std::mem::replace(&mut self.registers, registers)
    }

    /// The difference from this store to `later`.
    #[must_use]
    pub fn difference(&self, later: &Self) -> StoreDifference {
        let registers = self.registers.differences(&later.registers);
        let clients = self.clients.differences(&later.clients);
        StoreDifference {
            applied: later.applied,
            members: later.members,
            deleted: later.deleted,
            registers: registers.map(|(key, value)| (key.clone(), value.cloned())).collect(),
            clients: clients.map(|(client, last)| (*client, last.cloned())).collect(),
        }
    }

    /// Applies `difference`, and returns the later store.
    #[must_use]
    pub fn after_difference(mut self, difference: StoreDifference) -> Self {
        let StoreDifference { applied, members, deleted, registers, clients } = difference;
        registers.into_iter().for_each(|(key, value)| self.registers.set(key, value));
        clients.into_iter().for_each(|(client, last)| self.clients.set(client, last));
        Self { applied, members, deleted, ..self }
    }

    /// The store after `operation`, if it came next, and the reply to its client. The client table
    /// is left unchanged.
    #[must_use]
    pub fn after(&self, operation: &Operation) -> (Self, Outcome) {
        let mut store = self.clone();
        store.applied.position = store.applied.position.next();
        let outcome = store.update(operation);
        (store, outcome)
    }

    /// Applies the next entry of the log.
    pub fn apply(&mut self, entry: &LogEntry) {
        self.applied = LogId { epoch: entry.epoch, position: self.applied.position.next() };
        self.members = entry.command.members_after(self.members);
        match &entry.command {
            Command::NewEpoch => {}
            Command::Update { client, request, operation } => {
                let outcome = self.update(operation);
                let token = Token(self.applied.position);
                self.clients.insert(*client, Answered { request: *request, outcome, token });
            }
        }
    }

    fn update(&mut self, operation: &Operation) -> Outcome {
        match operation {
            Operation::Read { key } => Outcome::Found(self.read(key).cloned()),
            Operation::Write { key, value } => {
                self.put(key, Some(value.clone()));
                Outcome::Done
            }
            Operation::Delete { key } => {
                self.put(key, None);
                Outcome::Done
            }
            Operation::Add { key, amount } => self.add(key, *amount),
            Operation::CompareAndSet { key, expected, value } => {
                let swapped = self.read(key) == expected.as_ref();
                if swapped {
                    self.put(key, Some(value.clone()));
                }
                Outcome::Swapped(swapped)
            }
            Operation::Take { key } => {
                let taken = self.read(key).cloned();
                if taken.is_some() {
                    self.put(key, None);
                }
                Outcome::Found(taken)
            }
            Operation::Clear => {
                self.registers = Map::default();
                self.deleted = self.applied.position;
                Outcome::Done
            }
            Operation::AddReplica(_) | Operation::RemoveReplica(_) => Outcome::Done,
            Operation::Transact { reads, writes, unchanged } => {
                let found = reads.iter().map(|key| self.read(key).cloned()).collect();
                self.write_unless_changed(writes, unchanged, Outcome::Transacted(found))
            }
            Operation::Certify(executed) => {
                let Executed { snapshot, compared, unchanged, writes, outcome } = &**executed;
                if compared.iter().any(|key| self.written(key) > *snapshot) {
                    return Outcome::Refused(Refusal::Conflict);
                }
                self.write_unless_changed(writes, unchanged, outcome.clone())
            }
            // This store does not implement sets, texts or custom requests.
            Operation::Edit { .. } | Operation::Custom(_) | Operation::Timed(_) => {
                Outcome::Refused(Refusal::Unsupported)
            }
        }
    }

    /// Applies all `writes`, unless a register that must be unchanged was written after its given
    /// position.
    fn write_unless_changed(
        &mut self,
        writes: &[(Key, Option<Value>)],
        unchanged: &[(Key, LogPosition)],
        outcome: Outcome,
    ) -> Outcome {
        if unchanged.iter().any(|(key, at)| self.written(key) > *at) {
            return Outcome::Refused(Refusal::Conflict);
        }
        flush::flushed(writes).for_each(|database| self.flush(database));
        writes.iter().for_each(|(key, value)| self.put(key, value.clone()));
        outcome
    }

    fn put(&mut self, key: &Key, value: Option<Value>) {
        let written = self.applied.position;
        if value.is_none() {
            self.deleted = written;
        }
        self.registers.set(key.clone(), value.map(|value| Content { value, written }));
    }

    fn add(&mut self, key: &Key, amount: i64) -> Outcome {
        match added(self.read(key), amount) {
            Ok(sum) => {
                self.put(key, Some(Value::from(sum)));
                Outcome::Counted(sum)
            }
            Err(refusal) => Outcome::Refused(refusal),
        }
    }
}

pub use expiry::deadline_in;

#[cfg(test)]
mod tests;
