//! The operations that clients can request, and the outcomes that they can receive.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::{Edit, Executed, Key, LogPosition, Refusal, ReplicaId, Timed, Value, custom};

/// An operation that a client can request.
#[cfg_attr(feature = "model-checking", derive(holdfast_derive::Rename))]
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Operation {
    /// Read the value at `key`.
    Read {
        /// The key to read.
        key: Key,
    },
    /// Set `key` to `value`, replacing any earlier value.
    Write {
        /// The key to write.
        key: Key,
        /// The new value.
        value: Value,
    },
    /// Delete `key`.
    Delete {
        /// The key to delete.
        key: Key,
    },
    /// Add `amount` to the number at `key`. An absent key counts as 0. This operation is not
    /// idempotent.
    Add {
        /// The key of the counter.
        key: Key,
        /// The increment, which may be negative.
        amount: i64,
    },
    /// Set `key` to `value` if its current value is `expected`.
    CompareAndSet {
        /// The key to write.
        key: Key,
        /// The expected value, or `None` if the key must be absent.
        expected: Option<Value>,
        /// The new value.
        value: Value,
    },
    /// Add this replica to the members, at an operator's request.
    AddReplica(ReplicaId),
    /// Remove this replica from the members, at an operator's request.
    RemoveReplica(ReplicaId),
    /// Read the value at `key`, and delete it.
    Take {
        /// The key to read and delete.
        key: Key,
    },
    /// Delete all keys.
    Clear,
    /// Change one element of the set or text at `key`.
    Edit {
        /// The key of the set or text.
        key: Key,
        /// The change to make.
        edit: Edit,
    },
    /// Read the keys in `reads` and write the keys in `writes` as one transaction. Its isolation
    /// depends on the protocol.
    Transact {
        /// The registers to read.
        reads: Vec<Key>,
        /// The keys to write with their new values. `None` deletes a key.
        writes: Vec<(Key, Option<Value>)>,
        /// Registers, each with a position in the order of updates: if one was written after that,
        /// the whole transaction is refused.
        unchanged: Vec<(Key, LogPosition)>,
    },
    /// Commit this executed transaction unless it conflicts. Only replicas submit this operation.
    Certify(Box<Executed>),
    /// A request of a type that only the protocol knows, as JSON: see [`Self::custom`].
    Custom(Value),
    /// Set, keep or remove a key's TTL, and perhaps write the key.
    Timed(Box<Timed>),
}

impl Operation {
    /// Whether the operation can change what the store holds.
    #[must_use]
    pub const fn is_update(&self) -> bool {
        match self {
            Self::Read { .. } => false,
            Self::Transact { writes, .. } => !writes.is_empty(),
            Self::Write { .. }
            | Self::Delete { .. }
            | Self::Add { .. }
            | Self::CompareAndSet { .. }
            | Self::AddReplica(_)
            | Self::RemoveReplica(_)
            | Self::Take { .. }
            | Self::Clear
            | Self::Edit { .. }
            | Self::Certify(_)
            | Self::Custom(_)
            | Self::Timed(_) => true,
        }
    }

    /// Whether the operation can make the store larger.
    #[must_use]
    pub fn may_grow(&self) -> bool {
        match self {
            Self::Transact { writes, .. } => writes.iter().any(|(_, value)| value.is_some()),
            Self::Edit { edit, .. } => match edit {
                Edit::Include(_) | Edit::Insert { .. } => true,
                Edit::Exclude(_) | Edit::Erase { .. } => false,
            },
            Self::Write { .. }
            | Self::Add { .. }
            | Self::CompareAndSet { .. }
            | Self::Certify(_)
            | Self::Custom(_)
            | Self::Timed(_) => true,
            Self::Read { .. }
            | Self::Delete { .. }
            | Self::Take { .. }
            | Self::Clear
            | Self::AddReplica(_)
            | Self::RemoveReplica(_) => false,
        }
    }

    /// Whether the operation concerns data, and not the members.
    #[must_use]
    pub const fn concerns_data(&self) -> bool {
        match self {
            Self::Read { .. }
            | Self::Write { .. }
            | Self::Delete { .. }
            | Self::Add { .. }
            | Self::CompareAndSet { .. }
            | Self::Take { .. }
            | Self::Clear
            | Self::Edit { .. }
            | Self::Transact { .. }
            | Self::Certify(_) => true,
            Self::AddReplica(_) | Self::RemoveReplica(_) | Self::Custom(_) | Self::Timed(_) => {
                false
            }
        }
    }

    /// The key of an operation on a single register. Sets and texts are not registers.
    #[must_use]
    pub const fn register(&self) -> Option<&Key> {
        match self {
            Self::Edit { .. }
            | Self::Transact { .. }
            | Self::Certify(_)
            | Self::Custom(_)
            | Self::Timed(_) => None,
            Self::Read { .. }
            | Self::Write { .. }
            | Self::Delete { .. }
            | Self::Add { .. }
            | Self::CompareAndSet { .. }
            | Self::Take { .. }
            | Self::AddReplica(_)
            | Self::RemoveReplica(_)
            | Self::Clear => self.key(),
        }
    }

    /// The key of a single-key operation.
    #[must_use]
    pub const fn key(&self) -> Option<&Key> {
        match self {
            Self::Read { key }
            | Self::Write { key, .. }
            | Self::Delete { key }
            | Self::Add { key, .. }
            | Self::CompareAndSet { key, .. }
            | Self::Take { key }
            | Self::Edit { key, .. } => Some(key),
            Self::AddReplica(_)
            | Self::RemoveReplica(_)
            | Self::Clear
            | Self::Transact { .. }
            | Self::Certify(_)
            | Self::Custom(_)
            | Self::Timed(_) => None,
        }
    }

    /// The registers that the operation names: those that it reads, writes, or requires unchanged.
    pub fn keys(&self) -> impl Iterator<Item = &Key> {
        type Named<'a> = (&'a [Key], &'a [(Key, Option<Value>)], &'a [(Key, LogPosition)]);
        let (reads, writes, unchanged): Named<'_> = match self {
            Self::Transact { reads, writes, unchanged } => (reads, writes, unchanged),
            Self::Certify(executed) => (&executed.compared, &executed.writes, &executed.unchanged),
            Self::Read { .. }
            | Self::Write { .. }
            | Self::Delete { .. }
            | Self::Add { .. }
            | Self::CompareAndSet { .. }
            | Self::Take { .. }
            | Self::AddReplica(_)
            | Self::RemoveReplica(_)
            | Self::Clear
            | Self::Edit { .. }
            | Self::Custom(_)
            | Self::Timed(_) => (&[], &[], &[]),
        };
        let unchanged = unchanged.iter().map(|(key, _)| key);
        let written = writes.iter().map(|(key, _)| key);
        self.key().into_iter().chain(reads).chain(written).chain(unchanged)
    }
}

impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Read { key } => write!(f, "read {key:#}"),
            Self::Write { key, value } => write!(f, "write {key:#} = {value:#}"),
            Self::Delete { key } => write!(f, "delete {key:#}"),
            Self::Add { key, amount } => write!(f, "add {amount} to {key:#}"),
            Self::CompareAndSet { key, expected: Some(expected), value } => {
                write!(f, "change {key:#} from {expected:#} to {value:#}")
            }
            Self::CompareAndSet { key, expected: None, value } => {
                write!(f, "create {key:#} = {value:#}")
            }
            Self::AddReplica(replica) => write!(f, "add {replica}"),
            Self::RemoveReplica(replica) => write!(f, "remove {replica}"),
            Self::Take { key } => write!(f, "take {key:#}"),
            Self::Clear => write!(f, "clear"),
            Self::Edit { key, edit } => match edit {
                Edit::Include(element) => write!(f, "include {element:#} in {key:#}"),
                Edit::Exclude(element) => write!(f, "exclude {element:#} from {key:#}"),
                Edit::Insert { place, element } => {
                    write!(f, "insert {element:#} at {} of {key:#}", place.0)
                }
                Edit::Erase { place } => write!(f, "erase what is at {} of {key:#}", place.0),
            },
            Self::Transact { reads, writes, unchanged } => {
                let reads = reads.iter().map(|key| format!("read {}", key.in_words()));
                let parts: Vec<_> =
                    reads.chain(written(writes)).chain(unwritten(unchanged)).collect();
                write!(f, "{} in one transaction", parts.join(", "))
            }
            Self::Certify(executed) => {
                let Executed { snapshot, compared, unchanged, writes, outcome: _ } = &**executed;
                let compared: Vec<_> =
                    compared.iter().map(|key| (key.clone(), *snapshot)).collect();
                let parts: Vec<_> = written(writes)
                    .chain(unwritten(&compared))
                    .chain(unwritten(unchanged))
                    .collect();
                let parts =
                    if parts.is_empty() { "change nothing".into() } else { parts.join(", ") };
                write!(f, "certify: {parts}")
            }
            Self::Custom(request) => f.write_str(&custom::words(request)),
            Self::Timed(timed) => timed.fmt(f),
        }
    }
}

fn written(writes: &[(Key, Option<Value>)]) -> impl Iterator<Item = String> {
    writes.iter().map(|(key, value)| {
        let name = key.in_words();
        match value {
            Some(value) => format!("write {name} = {value:#}"),
            None => format!("delete {name}"),
        }
    })
}

fn unwritten(unchanged: &[(Key, LogPosition)]) -> impl Iterator<Item = String> {
    unchanged.iter().map(|(key, at)| format!("find {} unwritten since {at}", key.in_words()))
}

/// The reply to an operation.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Outcome {
    /// The update took effect.
    Done,
    /// The value that a read or a take found.
    Found(Option<Value>),
    /// The concurrent values that a read found, where siblings are kept: two or more, in ascending
    /// order.
    Siblings(Vec<Value>),
    /// The value of the counter after an addition.
    Counted(i64),
    /// Whether a compare-and-set changed the value.
    Swapped(bool),
    /// The replica stopped waiting. The update may have taken effect, may do so later, or may never
    /// do so.
    Indeterminate,
    /// The replica rejected this delivery of the request.
    Refused(Refusal),
    /// The elements that a read found in a set, in ascending order, or in a text, in its order.
    Elements(Vec<Value>),
    /// The transaction committed, and read these values.
    Transacted(Vec<Option<Value>>),
    /// The answer to [`Operation::Custom`], as JSON.
    Custom(Value),
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Done => write!(f, "done"),
            Self::Found(Some(value)) => write!(f, "{value:#}"),
            Self::Found(None) => write!(f, "nothing"),
            Self::Siblings(values) => write_list(f, values, " beside "),
            Self::Counted(number) => write!(f, "{number}"),
            Self::Swapped(true) => write!(f, "changed"),
            Self::Swapped(false) => write!(f, "not changed: another value is there"),
            Self::Indeterminate => write!(f, "indeterminate"),
            Self::Refused(refusal) => write!(f, "refused: {refusal}"),
            Self::Elements(values) if values.is_empty() => write!(f, "nothing"),
            Self::Elements(values) => write_list(f, values, " "),
            Self::Transacted(found) if found.is_empty() => write!(f, "done"),
            Self::Transacted(found) => {
                let found: Vec<_> = found.iter().cloned().map(Self::Found).collect();
                write_list(f, &found, " and ")
            }
            Self::Custom(answer) => f.write_str(&custom::words(answer)),
        }
    }
}

fn write_list(
    f: &mut fmt::Formatter<'_>,
    values: &[impl fmt::Display],
    between: &str,
) -> fmt::Result {
    for (index, value) in values.iter().enumerate() {
        write!(f, "{}{value:#}", if index == 0 { "" } else { between })?;
    }
    Ok(())
}
