//! Splits a snapshot into pieces, and reassembles it. The pieces carry first the registers (keys with their values) in key order,
//! then the log entries, and then the rest of the message.
//!
//! Neither the sender nor the receiver ever holds the whole encoded snapshot. The sender encodes each piece directly from its
//! persistent (copy-on-write) map. The receiver applies the pieces to a clone of its own map, so it needs extra memory only for the
//! registers that differ.

use holdfast_models::vocabulary::{Content, Key, LogEntry, Map, Sequence};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::hosted::Hosted;

/// What a piece holds, one after the other.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Holds {
    Registers,
    Entries,
    /// The message without these. It is the last piece.
    Rest,
}

/// A snapshot that is being cut.
pub(super) struct Cutting<P: Hosted> {
    registers: Map<Key, Content>,
    /// The key of the last register in a piece.
    last: Option<Key>,
    /// The entries that are in no piece yet.
    entries: Sequence<LogEntry>,
    rest: P::Message,
}

impl<P: Hosted> Cutting<P> {
    /// Takes a message apart, if it is a snapshot.
    pub(super) fn of(mut rest: P::Message) -> Option<Self> {
        let (store, entries) = P::snapshot_in(&mut rest)?;
        let (registers, entries) =
            (store.replace_registers(Map::default()), std::mem::take(entries));
        Some(Self { registers, last: None, entries, rest })
    }

    /// The next piece. It ends with the register or entry that makes it `length` bytes long.
    pub(super) fn next(&mut self, length: usize) -> (Holds, Vec<u8>) {
        let mut bytes = Vec::new();
        let last = fill(&mut bytes, length, self.registers.after(self.last.as_ref()));
        if let Some((_, (key, _))) = last {
            self.last = Some(key.clone());
            return (Holds::Registers, bytes);
        }
        if let Some((index, _)) = fill(&mut bytes, length, self.entries.iter()) {
            self.entries.drop_first(index + 1);
            return (Holds::Entries, bytes);
        }
        fill(&mut bytes, length, [&self.rest].into_iter());
        (Holds::Rest, bytes)
    }
}

/// Encodes items until there are `length` bytes. Returns the last with its index.
fn fill<T: Serialize>(
    bytes: &mut Vec<u8>,
    length: usize,
    items: impl Iterator<Item = T>,
) -> Option<(usize, T)> {
    let mut last = None;
    for (index, item) in items.enumerate() {
        append(bytes, &item);
        last = Some((index, item));
        if bytes.len() >= length {
            break;
        }
    }
    last
}

pub(super) fn append(bytes: &mut Vec<u8>, item: &impl Serialize) {
    *bytes = postcard::to_extend(item, std::mem::take(bytes)).expect("it is plain data");
}

/// A snapshot that is being put together.
pub(super) struct Joining {
    /// The sender's registers up to `last`, and the receiver's after it.
    registers: Map<Key, Content>,
    last: Option<Key>,
    entries: Sequence<LogEntry>,
}

/// A piece that no sender cuts.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Malformed;

impl Joining {
    pub(super) fn onto(registers: Map<Key, Content>) -> Self {
        Self { registers, last: None, entries: Sequence::default() }
    }

    /// Adds the next piece. After the last, returns the message.
    pub(super) fn add<P: Hosted>(
        &mut self,
        holds: Holds,
        bytes: &[u8],
    ) -> Result<Option<P::Message>, Malformed> {
        match holds {
            Holds::Registers => {
                for (key, content) in items::<(Key, Content)>(bytes)? {
                    if Some(&key) <= self.last.as_ref() {
                        return Err(Malformed);
                    }
                    self.remove_before(Some(&key));
                    if self.registers.get(&key) != Some(&content) {
                        self.registers.insert(key.clone(), content);
                    }
                    self.last = Some(key);
                }
            }
            Holds::Entries => items(bytes)?.into_iter().for_each(|entry| self.entries.push(entry)),
            Holds::Rest => {
                let mut message = postcard::from_bytes(bytes).map_err(|_| Malformed)?;
                let (store, entries) = P::snapshot_in(&mut message).ok_or(Malformed)?;
                self.remove_before(None);
                store.replace_registers(std::mem::take(&mut self.registers));
                *entries = std::mem::take(&mut self.entries);
                return Ok(Some(message));
            }
        }
        Ok(None)
    }

    /// Removes the receiver's registers between the last one of the sender and its `next`, if it has another.
    fn remove_before(&mut self, next: Option<&Key>) {
        let own = self.registers.after(self.last.as_ref()).map(|(key, _)| key);
        let gone: Vec<_> =
            own.take_while(|key| next.is_none_or(|next| *key < next)).cloned().collect();
        gone.iter().for_each(|key| self.registers.remove(key));
    }
}

pub(super) fn items<T: DeserializeOwned>(mut bytes: &[u8]) -> Result<Vec<T>, Malformed> {
    let mut items = Vec::new();
    while !bytes.is_empty() {
        let (item, rest) = postcard::take_from_bytes(bytes).map_err(|_| Malformed)?;
        items.push(item);
        bytes = rest;
    }
    Ok(items)
}

#[cfg(test)]
mod tests {
    use holdfast_models::single_leader::{Message, SingleLeader};
    use holdfast_models::vocabulary::{
        ClientId, Command, Epoch, LogPosition, Operation, RequestId, StateMachine, Value,
    };
    use proptest::prelude::*;

    use super::*;

    /// A write of a value that is too long to be in place, or a deletion.
    fn entry((key, value): &(u8, Option<u8>)) -> LogEntry {
        let key = Key::from(key.to_string().as_str());
        let operation = match value {
            Some(byte) => Operation::Write { key, value: Value::from(&[*byte; 40][..]) },
            None => Operation::Delete { key },
        };
        let command = Command::Update { client: ClientId(1), request: RequestId(1), operation };
        LogEntry { epoch: Epoch(1), command }
    }

    fn updates() -> impl Strategy<Value = Vec<LogEntry>> {
        prop::collection::vec((0..20_u8, prop::option::of(any::<u8>())), 0..20)
            .prop_map(|updates| updates.iter().map(entry).collect())
    }

    proptest! {
        #[test]
        fn pieces_give_the_snapshot_and_share_the_values_that_the_receiver_has(
            (common, missed, entries) in (updates(), updates(), updates()),
            length in 1..300_usize,
        ) {
            let mut own = StateMachine::default();
            common.iter().for_each(|entry| own.apply(entry));
            let mut snapshot = own.clone();
            missed.iter().for_each(|entry| snapshot.apply(entry));
            let entries = entries.into_iter().collect();
            let sent = Message::Snapshot { epoch: Epoch(1), snapshot, entries, commit: LogPosition(3) };
            let own = own.replace_registers(Map::default());
            let mut cutting = Cutting::<SingleLeader>::of(sent.clone()).expect("it is a snapshot");
            let mut joining = Joining::onto(own.clone());
            let received = loop {
                let (holds, bytes) = cutting.next(length);
                prop_assert!(bytes.len() < length + 60);
                if let Some(message) = joining.add::<SingleLeader>(holds, &bytes).expect("it was cut") {
                    break message;
                }
                if holds == Holds::Registers {
                    prop_assert_eq!(joining.add::<SingleLeader>(holds, &bytes), Err(Malformed));
                }
            };
            prop_assert_eq!(&received, &sent);
            let Message::Snapshot { snapshot, .. } = received else { unreachable!() };
            for (key, content) in own.iter().filter(|(key, of)| snapshot.written(key) == of.written) {
                let shares = |value: &Value| std::ptr::eq(value.as_bytes(), content.value.as_bytes());
                prop_assert!(snapshot.read(key).is_none_or(shares));
            }
        }
    }
}
