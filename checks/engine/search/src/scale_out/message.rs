//! The messages that the peers of a distributed search exchange, and the encoding
//! of states in them.

use serde::{Deserialize, Serialize};

use super::tally::Tally;
use crate::step::dictionary::DictionaryEntry;
use crate::store::bits::ones;

/// A message from one peer to another, on one level.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Message {
    pub(super) level: u64,
    pub(super) from: u32,
    pub(super) to: u32,
    pub(super) content: Content,
}

#[derive(Clone, Serialize, Deserialize)]
pub(super) enum Content {
    /// States of the next level.
    States(States),
    /// The sender's progress.
    Tally(Tally),
}

/// States in the sender's numbers, with the dictionary entries that explain them.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct States {
    /// Dictionary entries, which have to be learned first.
    pub(super) entries: Vec<DictionaryEntry>,
    /// For each state: its index among the successors of its parent, doubled, plus one if its
    /// parent differs from that of the state before; then the parent's path, as the length of the
    /// prefix shared with the one before, the length of the rest, and the rest; then the columns
    /// that differ from the state before, with their numbers. All in groups of seven bits.
    packed: Vec<u8>,
}

/// A packer of states for consecutive messages.
pub(super) struct Writer {
    states: States,
    /// The last state, and the path to its parent.
    row: Vec<u32>,
    parent: Vec<u16>,
}

impl Writer {
    pub(super) fn new(columns: usize) -> Self {
        Self { states: States::default(), row: vec![0; columns], parent: Vec::new() }
    }

    /// Adds a dictionary entry that explains later states.
    pub(super) fn add_entry(&mut self, entry: DictionaryEntry) {
        self.states.entries.push(entry);
    }

    /// Adds a state: the successor with index `ordinal` of the state at the end of `parent`.
    pub(super) fn add(&mut self, parent: &[u16], ordinal: u16, row: &[u32]) {
        let packed = &mut self.states.packed;
        let is_other = self.parent != parent;
        put(packed, u64::from(ordinal) << 1 | u64::from(is_other));
        if is_other {
            let pairs = self.parent.iter().zip(parent);
            let shared = pairs.take_while(|(before, now)| before == now).count();
            put(packed, shared as u64);
            put(packed, (parent.len() - shared) as u64);
            parent[shared..].iter().for_each(|ordinal| put(packed, u64::from(*ordinal)));
            self.parent.clear();
            self.parent.extend_from_slice(parent);
        }
        let pairs = self.row.iter().zip(row).enumerate();
        let differs = pairs
            .fold(0, |bits, (column, (before, now))| bits | u64::from(before != now) << column);
        put(packed, differs);
        for (before, now) in self.row.iter_mut().zip(row).filter(|(before, now)| before != now) {
            put(packed, u64::from(*now));
            *before = *now;
        }
    }

    /// The number of packed bytes.
    pub(super) const fn len(&self) -> usize {
        self.states.packed.len()
    }

    /// The packed states, if there are any.
    pub(super) fn take(&mut self) -> Option<States> {
        if self.states.packed.is_empty() {
            return None;
        }
        self.row.fill(0);
        self.parent.clear();
        Some(std::mem::take(&mut self.states))
    }
}

/// An unpacker of states.
pub(super) struct Reader<'a> {
    packed: &'a [u8],
    /// The last unpacked state.
    pub(super) row: Vec<u32>,
    /// The path to it.
    pub(super) path: Vec<u16>,
}

impl<'a> Reader<'a> {
    pub(super) fn new(states: &'a States, columns: usize) -> Self {
        Self { packed: &states.packed, row: vec![0; columns], path: Vec::new() }
    }

    /// Unpacks the next state. `None` if the data is invalid; `Some(false)` at the end.
    pub(super) fn read(&mut self) -> Option<bool> {
        if self.packed.is_empty() {
            return Some(false);
        }
        let head = self.take()?;
        self.path.pop();
        if head & 1 == 1 {
            let (shared, more) = (self.take()?, self.take()?);
            let shared =
                usize::try_from(shared).ok().filter(|shared| *shared <= self.path.len())?;
            self.path.truncate(shared);
            for _ in 0..more {
                let ordinal = self.take()?;
                self.path.push(u16::try_from(ordinal).ok()?);
            }
        }
        self.path.push(u16::try_from(head >> 1).ok()?);
        for column in ones(self.take()?) {
            let id = u32::try_from(self.take()?).ok()?;
            *self.row.get_mut(column)? = id;
        }
        Some(true)
    }

    fn take(&mut self) -> Option<u64> {
        let mut number = 0;
        for shift in (0..64).step_by(7) {
            let (byte, rest) = self.packed.split_first()?;
            self.packed = rest;
            number |= u64::from(byte & 0x7f) << shift;
            if byte & 0x80 == 0 {
                return Some(number);
            }
        }
        None
    }
}

fn put(packed: &mut Vec<u8>, mut number: u64) {
    while number >= 0x80 {
        packed.push(number as u8 | 0x80);
        number >>= 7;
    }
    packed.push(number as u8);
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::{Reader, States, Writer};

    proptest! {
        #[test]
        fn states_survive_packing(
            states in prop::collection::vec(
                (
                    prop::collection::vec(0..3_u16, 4),
                    any::<u16>(),
                    prop::collection::vec(prop_oneof![0..4_u32, any::<u32>()], 5),
                ),
                1..20,
            ),
        ) {
            let mut writer = Writer::new(5);
            for (parent, ordinal, row) in &states {
                writer.add(parent, *ordinal, row);
            }
            let message = writer.take().expect("something was written");
            prop_assert!(writer.take().is_none());
            let mut reader = Reader::new(&message, 5);
            for (parent, ordinal, row) in &states {
                prop_assert_eq!(reader.read(), Some(true));
                prop_assert_eq!(&reader.row, row);
                prop_assert_eq!(&reader.path, &[&parent[..], &[*ordinal]].concat());
            }
            prop_assert_eq!(reader.read(), Some(false));
        }

        #[test]
        fn arbitrary_data_is_unpacked_or_rejected(packed in prop::collection::vec(any::<u8>(), 0..40)) {
            let states = States { entries: Vec::new(), packed };
            let mut reader = Reader::new(&states, 3);
            while let Some(true) = reader.read() {}
        }
    }
}
