//! Splits a snapshot into pieces, and reassembles it. The pieces carry first the registers (keys
//! with their values) in key order, then the log entries, and then the rest of the message.
//!
//! Neither the sender nor the receiver ever holds the whole encoded snapshot. The sender encodes
//! each piece directly from its persistent (copy-on-write) map. The receiver applies the pieces to
//! a clone of its own map, so it needs extra memory only for the registers that differ.

use holdfast_models::vocabulary::{Content, Key, LogEntry, Map, Sequence, StateMachine};
use serde::Serialize;

use super::envelope::{Cargo, Holds, Malformed, Need, append, decode, encode, items};
use super::stream::{Added, Source, Target};
use crate::driver::views::Divisible;
use crate::hosted::Contents;

/// The sender's state while it splits a snapshot into pieces.
pub(super) struct Cutting<M> {
    registers: Map<Key, Content>,
    /// The key of the last register in a piece.
    last: Option<Key>,
    /// The entries that have not been put into a piece yet.
    entries: Sequence<LogEntry>,
    rest: M,
}

impl<M: Clone> Cutting<M> {
    /// Takes a message apart, if it is a snapshot.
    pub(super) fn of<P: Divisible<Message = M>>(message: &mut M) -> Option<Self> {
        let (store, entries) = P::snapshot_in(message)?;
        let (registers, entries) =
            (store.replace_registers(Map::default()), std::mem::take(entries));
        Some(Self { registers, last: None, entries, rest: message.clone() })
    }
}

impl<M: Serialize + Send> Source for Cutting<M> {
    /// A piece ends with the register or entry that makes it `length` bytes long.
    fn next(&mut self, _: &Need, length: usize) -> (Cargo, Vec<u8>) {
        let mut bytes = Vec::new();
        let last = fill(&mut bytes, length, self.registers.after(self.last.as_ref()));
        if let Some((_, (key, _))) = last {
            self.last = Some(key.clone());
            return (Cargo::Snapshot(Holds::Registers), bytes);
        }
        if let Some((index, _)) = fill(&mut bytes, length, self.entries.iter()) {
            self.entries.drop_first(index + 1);
            return (Cargo::Snapshot(Holds::Entries), bytes);
        }
        (Cargo::Snapshot(Holds::Rest), encode(&self.rest))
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

/// The receiver's state while it reassembles a snapshot.
pub(super) struct Joining {
    /// The sender's registers up to `last`, and the receiver's after it.
    registers: Map<Key, Content>,
    last: Option<Key>,
    entries: Sequence<LogEntry>,
}

impl<P: Divisible> Target<P> for Joining {
    fn add(&mut self, cargo: Cargo, bytes: &[u8]) -> Result<Added<P::Message>, Malformed> {
        let Cargo::Snapshot(holds) = cargo else { return Err(Malformed) };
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
                let mut message = decode(bytes)?;
                let (store, entries) = P::snapshot_in(&mut message).ok_or(Malformed)?;
                self.remove_before(None);
                store.replace_registers(std::mem::take(&mut self.registers));
                *entries = std::mem::take(&mut self.entries);
                return Ok(Added::Complete(message));
            }
        }
        Ok(Added::Needs(Need::Snapshot))
    }
}

impl Joining {
    pub(super) fn onto(own: Contents) -> Self {
        let registers = store_of(own).replace_registers(Map::default());
        Self { registers, last: None, entries: Sequence::default() }
    }

    /// Removes the receiver's registers between the last one of the sender and its `next`, if it
    /// has another.
    fn remove_before(&mut self, next: Option<&Key>) {
        let own = self.registers.after(self.last.as_ref()).map(|(key, _)| key);
        let gone: Vec<_> =
            own.take_while(|key| next.is_none_or(|next| *key < next)).cloned().collect();
        gone.iter().for_each(|key| self.registers.remove(key));
    }
}

pub(super) fn store_of(contents: Contents) -> StateMachine {
    if let Contents::Log(store) = contents { store } else { StateMachine::default() }
}

#[cfg(test)]
mod tests {
    use holdfast_models::single_leader::{Message, SingleLeader};
    use holdfast_models::vocabulary::{
        ClientId, Command, Epoch, LogPosition, Operation, RequestId, Value,
    };
    use proptest::prelude::*;

    use super::*;

    /// A write of a value that is too long to be stored inline, or a deletion.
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
            let sent = Message::Snapshot { epoch: Epoch(1), snapshot, entries, commit: LogPosition(3), incarnation: 0 };
            let joining: &mut dyn Target<SingleLeader> = &mut Joining::onto(Contents::Log(own.clone()));
            let own = own.replace_registers(Map::default());
            let mut cutting = Cutting::of::<SingleLeader>(&mut sent.clone()).expect("it is a snapshot");
            let received = loop {
                let (cargo, bytes) = cutting.next(&Need::Snapshot, length);
                prop_assert!(bytes.len() < length + 60);
                if let Added::Complete(message) = joining.add(cargo.clone(), &bytes).expect("it was cut") {
                    break message;
                }
                if cargo == Cargo::Snapshot(Holds::Registers) {
                    prop_assert_eq!(joining.add(cargo, &bytes), Err(Malformed));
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
