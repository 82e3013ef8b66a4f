//! Copies one replica's key-value data to a replica that has similar data. It compares digests of key ranges, as rsync does with
//! the blocks of a file.
//!
//! The sender lists its key ranges with their digests, one batch at a time. The receiver computes the digests of the same ranges in
//! a clone of its own data, and replies with the ranges that differ. The next batch carries the contents of those ranges. The
//! finished copy shares the memory of all other keys with the receiver's data, so merging the two takes time only for the
//! differences.

use holdfast_models::vocabulary::{Key, Map};
use ring::digest::{SHA256, digest};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::pieces::{Malformed, append, items};
use crate::hosted::Contents;

/// The least length of a range's keys and values, in bytes. It costs about 30 bytes to list a range.
const RANGE: usize = 16 << 10;

/// A range is also so many times as long as its last key, so that long keys do not make the list long.
const KEY_RATIO: usize = 256;

/// The keys after those of the range before.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct KeyRange {
    /// Its last key. The last range has none, and reaches to the end.
    last: Option<Key>,
    /// The first bytes of the SHA-256 of its encoded keys and values.
    digest: [u8; 16],
}

/// Both ends of a range. A missing end is open.
#[derive(Clone)]
struct Bounds {
    after: Option<Key>,
    last: Option<Key>,
}

impl Bounds {
    fn contains(&self, key: &Key) -> bool {
        self.after.as_ref() < Some(key) && self.last.as_ref().is_none_or(|last| key <= last)
    }
}

/// How far the ranges of a store are listed.
#[derive(Default)]
struct Cursor {
    after: Option<Key>,
    is_at_end: bool,
}

impl Cursor {
    /// Moves past a range that ends at `last`, and returns its bounds.
    fn advance(&mut self, last: Option<Key>) -> Result<Bounds, Malformed> {
        if self.is_at_end || last.is_some() && last <= self.after {
            return Err(Malformed);
        }
        self.is_at_end = last.is_none();
        Ok(Bounds { after: std::mem::replace(&mut self.after, last.clone()), last })
    }
}

/// The sender's side.
pub(super) struct Source {
    store: Contents,
    cursor: Cursor,
    /// The ranges of the last page.
    listed: Vec<Bounds>,
}

impl Source {
    pub(super) fn new(store: Contents) -> Self {
        Self { store, cursor: Cursor::default(), listed: Vec::new() }
    }

    /// The next page: ranges that cover about `length` bytes, and the keys and values of those ranges of the last page whose
    /// indices are `differing`. Returns nothing once the receiver has the whole store.
    pub(super) fn next(
        &mut self,
        differing: &[u32],
        length: usize,
    ) -> Option<(Vec<KeyRange>, Vec<u8>)> {
        let (table, mut pairs) = (table(&mut self.store)?, Vec::new());
        let last_page = std::mem::take(&mut self.listed).into_iter().zip(0..);
        for (bounds, _) in last_page.filter(|(_, index)| differing.contains(index)) {
            table.encode(&bounds, &mut pairs);
        }
        let (mut ranges, mut covered) = (Vec::new(), 0);
        while !self.cursor.is_at_end && covered < length {
            let (last, bytes) = table.range_after(self.cursor.after.as_ref());
            covered += bytes.len();
            self.listed.push(self.cursor.advance(last.clone()).ok()?);
            ranges.push(KeyRange { last, digest: short_digest(&bytes) });
        }
        (!ranges.is_empty() || !differing.is_empty()).then_some((ranges, pairs))
    }
}

/// The receiver's side.
pub(super) struct Target {
    /// The sender's keys in the ranges that are done, and the receiver's in the others.
    store: Contents,
    cursor: Cursor,
    /// The ranges whose keys the next page brings.
    wanted: Vec<Bounds>,
}

impl Target {
    pub(super) fn new(store: Contents) -> Self {
        Self { store, cursor: Cursor::default(), wanted: Vec::new() }
    }

    /// Takes the next page. Returns the indices of its ranges that differ.
    pub(super) fn add(
        &mut self,
        ranges: Vec<KeyRange>,
        pairs: &[u8],
    ) -> Result<Vec<u32>, Malformed> {
        let table = table(&mut self.store).ok_or(Malformed)?;
        table.replace(&std::mem::take(&mut self.wanted), pairs)?;
        let mut differing = Vec::new();
        for (KeyRange { last, digest }, index) in ranges.into_iter().zip(0..) {
            let (bounds, mut own) = (self.cursor.advance(last)?, Vec::new());
            table.encode(&bounds, &mut own);
            if short_digest(&own) != digest {
                differing.push(index);
                self.wanted.push(bounds);
            }
        }
        Ok(differing)
    }

    /// The sender's store, if all its pages have arrived.
    pub(super) fn finish(self) -> Option<Contents> {
        (self.cursor.is_at_end && self.wanted.is_empty()).then_some(self.store)
    }
}

pub(super) fn short_digest(bytes: &[u8]) -> [u8; 16] {
    *digest(&SHA256, bytes).as_ref().first_chunk().expect("SHA-256 has 32 bytes")
}

/// A map from keys to values of any type.
trait Table {
    /// The last key of the next range unless that reaches to the end, and its encoded keys and values.
    fn range_after(&self, after: Option<&Key>) -> (Option<Key>, Vec<u8>);

    /// Appends the encoded keys and values of a range to `bytes`.
    fn encode(&self, bounds: &Bounds, bytes: &mut Vec<u8>);

    /// Makes the encoded `pairs` the only content of the `ranges`.
    fn replace(&mut self, ranges: &[Bounds], pairs: &[u8]) -> Result<(), Malformed>;
}

fn table(store: &mut Contents) -> Option<&mut dyn Table> {
    match store {
        Contents::Cells(cells) => Some(cells),
        Contents::Regions(records) => Some(records),
        Contents::Locked(cells) => Some(cells),
        Contents::Log(_) | Contents::Registers(_) | Contents::Own => None,
    }
}

impl<V: Clone + PartialEq + Serialize + DeserializeOwned> Table for Map<Key, V> {
    fn range_after(&self, after: Option<&Key>) -> (Option<Key>, Vec<u8>) {
        let mut bytes = Vec::new();
        for pair @ (key, _) in self.after(after) {
            append(&mut bytes, &pair);
            if bytes.len() >= RANGE.max(KEY_RATIO * key.as_bytes().len()) {
                return (Some(key.clone()), bytes);
            }
        }
        (None, bytes)
    }

    fn encode(&self, bounds: &Bounds, bytes: &mut Vec<u8>) {
        within(self, bounds).for_each(|pair| append(bytes, &pair));
    }

    fn replace(&mut self, ranges: &[Bounds], pairs: &[u8]) -> Result<(), Malformed> {
        let pairs: Self = items(pairs)?.into_iter().collect();
        if !pairs.iter().all(|(key, _)| ranges.iter().any(|bounds| bounds.contains(key))) {
            return Err(Malformed);
        }
        let own = ranges.iter().flat_map(|bounds| within(self, bounds)).map(|(key, _)| key);
        let gone: Vec<_> = own.filter(|key| pairs.get(*key).is_none()).cloned().collect();
        gone.iter().for_each(|key| self.remove(key));
        for (key, value) in pairs.iter() {
            // An equal value stays shared with the receiver's store.
            if self.get(key) != Some(value) {
                self.insert(key.clone(), value.clone());
            }
        }
        Ok(())
    }
}

fn within<'a, V: Clone>(
    map: &'a Map<Key, V>,
    bounds: &'a Bounds,
) -> impl Iterator<Item = (&'a Key, &'a V)> {
    map.after(bounds.after.as_ref()).take_while(|(key, _)| bounds.contains(key))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use holdfast_models::multi_leader::locking::Cell;
    use holdfast_models::vocabulary::Value;
    use proptest::prelude::*;

    use super::*;

    /// Each value repeats its byte 3,000 times, so that a range has a few keys.
    fn cells(values: &BTreeMap<u16, u8>) -> Map<Key, Cell> {
        let cell =
            |byte: u8| Cell { value: Some(Value::from(&[byte; 3_000][..])), ..Cell::default() };
        values
            .iter()
            .map(|(key, byte)| (Key::from(key.to_string().as_str()), cell(*byte)))
            .collect()
    }

    /// The store that a receiver with `own` ends up with, and the bytes of all pages.
    fn copied(
        sent: &Map<Key, Cell>,
        own: Map<Key, Cell>,
        length: usize,
    ) -> (Map<Key, Cell>, usize) {
        let mut source = Source::new(Contents::Locked(sent.clone()));
        let (mut target, mut differing, mut bytes) =
            (Target::new(Contents::Locked(own)), Vec::new(), 0);
        while let Some((ranges, pairs)) = source.next(&differing, length) {
            bytes += postcard::to_stdvec(&ranges).expect("it is plain data").len() + pairs.len();
            differing = target.add(ranges, &pairs).expect("the source has made the page");
        }
        let Some(Contents::Locked(received)) = target.finish() else { panic!("pages are missing") };
        (received, bytes)
    }

    fn values() -> impl Strategy<Value = BTreeMap<u16, u8>> {
        prop::collection::btree_map(0..60_u16, 0..2_u8, 0..40)
    }

    proptest! {
        #[test]
        fn the_receiver_gets_the_senders_store_whatever_it_had(
            (common, only_sent, only_own) in (values(), values(), values()),
            (sent_differs, own_differs) in (0..40_usize, 0..40_usize),
            length in 1..60_000_usize,
        ) {
            let with = |more: BTreeMap<u16, u8>, count| {
                cells(&common.clone().into_iter().chain(more.into_iter().take(count)).collect())
            };
            let sent = with(only_sent, sent_differs);
            prop_assert!(copied(&sent, with(only_own, own_differs), length).0 == sent);
        }
    }

    #[test]
    fn the_bytes_follow_the_differences() {
        let mut values: BTreeMap<_, _> = (0..1_000).map(|key| (key, 0)).collect();
        let own = cells(&values);
        assert!(copied(&own, own.clone(), 1 << 20).1 < 3_000_000 / 500);
        values.insert(500, 1);
        assert!(copied(&cells(&values), own, 1 << 20).1 < 3_000_000 / 500 + 2 * RANGE);
    }

    #[test]
    fn pages_that_no_sender_makes_are_refused() {
        let target = || Target::new(Contents::Locked(Map::default()));
        let range = |last: Option<&str>| KeyRange { last: last.map(Key::from), digest: [0; 16] };
        assert_eq!(target().add(vec![range(Some("b")), range(Some("a"))], &[]), Err(Malformed));
        assert_eq!(target().add(vec![range(None), range(None)], &[]), Err(Malformed));
        let (mut unasked, mut pairs) = (target(), Vec::new());
        append(&mut pairs, &(Key::from("c"), Cell::default()));
        assert_eq!(unasked.add(vec![range(Some("b"))], &[]), Ok(vec![0]));
        assert_eq!(unasked.add(Vec::new(), &pairs), Err(Malformed));
        assert!(unasked.finish().is_none(), "the last range is missing");
    }
}
