//! Copies a store to a replica that has a similar one, by comparing the digests of key ranges.
//!
//! Each piece lists some ranges with their digests. The receiver computes the digests of the same
//! ranges in a clone of its own store, and names those that differ. The next piece carries
//! [patches](super::delta) for them, or their whole contents if the receiver has none. The finished
//! copy shares all unchanged values with the receiver's store, so merging the two takes time only
//! for the differences.

use holdfast_models::vocabulary::{Key, Map};
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::delta::{self, digest};
use super::envelope::{
    Cargo, KeyRange, Malformed, Need, Signature, append, decode, encode, items, take,
};
use super::stream::{Added, Source, Target};
use crate::driver::views::Divisible;
use crate::hosted::Contents;

/// The minimum length of a range's keys and values, in bytes. It costs about 30 bytes to list a
/// range.
const RANGE: usize = 16 << 10;

/// The minimum ratio of a range's length to the length of its last key, so that long keys do not
/// inflate the list.
const KEY_RATIO: usize = 256;

/// Both ends of a range. A missing end is open.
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
pub(super) struct Listing<M> {
    store: Contents,
    /// The message without its store.
    rest: M,
    cursor: Cursor,
    /// The encoded keys and values of each range in the last piece.
    listed: Vec<Vec<u8>>,
}

impl<M> Listing<M> {
    pub(super) fn new(store: Contents, rest: M) -> Self {
        Self { store, rest, cursor: Cursor::default(), listed: Vec::new() }
    }
}

impl<M: Serialize + Send> Source for Listing<M> {
    /// The new ranges cover about `length` bytes, which bounds the payload of the following piece.
    fn next(&mut self, need: &Need, length: usize) -> (Cargo, Vec<u8>) {
        let mut payload = Vec::new();
        for (pairs, index) in self.listed.drain(..).zip(0..) {
            match need {
                Need::Ranges(differing) if differing.contains(&index) => payload.extend(pairs),
                Need::Patches(differing) => {
                    if let Some((_, signature)) = differing.iter().find(|(it, _)| *it == index) {
                        append(&mut payload, &signature.patch(&pairs));
                    }
                }
                Need::Ranges(_) | Need::Snapshot => {}
            }
        }
        let (mut ranges, mut covered) = (Vec::new(), 0);
        while !self.cursor.is_at_end
            && covered < length
            && let Some(table) = table(&mut self.store)
        {
            let (last, pairs) = table.range_after(self.cursor.after.as_ref());
            self.cursor = Cursor { after: last.clone(), is_at_end: last.is_none() };
            ranges.push(KeyRange { last, digest: digest(&pairs) });
            covered += pairs.len();
            self.listed.push(pairs);
        }
        if ranges.is_empty() && *need == Need::Ranges(Vec::new()) {
            return (Cargo::Rest, encode(&self.rest));
        }
        (Cargo::Ranges(ranges), payload)
    }
}

/// The receiver's side.
pub(super) struct Matching {
    /// The sender's keys in the ranges that are done, and the receiver's in the others.
    store: Contents,
    cursor: Cursor,
    /// The base of signatures.
    base: u64,
    /// The maximum length of a patched range.
    limit: usize,
    /// The ranges whose keys the next piece brings.
    wanted: Vec<Bounds>,
    /// The sender's digests of these ranges, if they come as patches.
    patched: Vec<[u8; 16]>,
}

impl Matching {
    pub(super) fn new(store: Contents, base: u64, limit: usize) -> Self {
        let (cursor, wanted, patched) = Default::default();
        Self { store, cursor, base, limit, wanted, patched }
    }

    /// Replaces the wanted ranges. A collision of hashes fails the transfer, and the next one has
    /// another base.
    fn fill(&mut self, mut payload: &[u8]) -> Result<(), Malformed> {
        let table = table(&mut self.store).ok_or(Malformed)?;
        let wanted = std::mem::take(&mut self.wanted);
        if self.patched.is_empty() {
            return table.replace(&wanted, payload);
        }
        for (bounds, expected) in wanted.into_iter().zip(self.patched.drain(..)) {
            let (own, patch) = (table.encode(&bounds), take(&mut payload)?);
            let pairs = delta::apply(&own, patch, expected, self.limit).ok_or(Malformed)?;
            table.replace(&[bounds], &pairs)?;
        }
        Ok(())
    }

    fn compare(&mut self, ranges: Vec<KeyRange>) -> Result<Need, Malformed> {
        let table = table(&mut self.store).ok_or(Malformed)?;
        let (mut differing, mut signatures, mut has_data) = (Vec::new(), Vec::new(), false);
        for (range, index) in ranges.into_iter().zip(0..) {
            let bounds = self.cursor.advance(range.last)?;
            let own = table.encode(&bounds);
            if digest(&own) != range.digest {
                differing.push((index, range.digest));
                signatures.push((index, Signature::of(&own, self.base)));
                has_data |= !own.is_empty();
                self.wanted.push(bounds);
            }
        }
        // A replica that has lost its disk has nothing to patch.
        if !has_data {
            return Ok(Need::Ranges(differing.iter().map(|(index, _)| *index).collect()));
        }
        self.patched = differing.iter().map(|(_, digest)| *digest).collect();
        Ok(Need::Patches(signatures))
    }

    /// The sender's store, if all its ranges have arrived.
    fn finish(&mut self) -> Option<Contents> {
        let is_complete = self.cursor.is_at_end && self.wanted.is_empty();
        is_complete.then(|| std::mem::replace(&mut self.store, Contents::Own))
    }
}

impl<P: Divisible> Target<P> for Matching {
    fn add(&mut self, cargo: Cargo, payload: &[u8]) -> Result<Added<P::Message>, Malformed> {
        match cargo {
            Cargo::Ranges(ranges) => {
                self.fill(payload)?;
                self.compare(ranges).map(Added::Needs)
            }
            Cargo::Rest => {
                let store = self.finish().ok_or(Malformed)?;
                P::with_store(decode(payload)?, store).map(Added::Complete).ok_or(Malformed)
            }
            Cargo::Snapshot(_) => Err(Malformed),
        }
    }
}

/// A map from keys to values of any type.
trait Table {
    /// The last key of the next range unless that reaches to the end, and its encoded keys and
    /// values.
    fn range_after(&self, after: Option<&Key>) -> (Option<Key>, Vec<u8>);

    /// The encoded keys and values of a range.
    fn encode(&self, bounds: &Bounds) -> Vec<u8>;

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

    fn encode(&self, bounds: &Bounds) -> Vec<u8> {
        let mut bytes = Vec::new();
        within(self, bounds).for_each(|pair| append(&mut bytes, &pair));
        bytes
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

    const BASE: u64 = 1 << 40 | 7;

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
        base: u64,
    ) -> (Map<Key, Cell>, usize) {
        let mut source = Listing::new(Contents::Locked(sent.clone()), ());
        let mut target = Matching::new(Contents::Locked(own), base, 1 << 20);
        let (mut need, mut bytes) = (Need::Ranges(Vec::new()), 0);
        while let (Cargo::Ranges(ranges), payload) = source.next(&need, length) {
            bytes += encode(&ranges).len() + payload.len();
            target.fill(&payload).expect("the source has made the payload");
            need = target.compare(ranges).expect("the source has listed the ranges");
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
            base in any::<u64>(),
        ) {
            let with = |more: BTreeMap<u16, u8>, count| {
                cells(&common.clone().into_iter().chain(more.into_iter().take(count)).collect())
            };
            let sent = with(only_sent, sent_differs);
            prop_assert!(copied(&sent, with(only_own, own_differs), length, base).0 == sent);
        }
    }

    #[test]
    fn the_bytes_follow_the_differences() {
        let mut values: BTreeMap<_, _> = (0..1_000).map(|key| (key, 0)).collect();
        let own = cells(&values);
        assert!(copied(&own, own.clone(), 1 << 20, BASE).1 < 3_000_000 / 500);
        values.insert(500, 1);

        assert!(copied(&cells(&values), own, 1 << 20, BASE).1 < 3_000_000 / 500 + 4_000);
    }

    #[test]
    fn pages_that_no_sender_makes_are_refused() {
        let target = || Matching::new(Contents::Locked(Map::default()), BASE, 1 << 20);
        let range = |last: Option<&str>| KeyRange { last: last.map(Key::from), digest: [0; 16] };
        assert_eq!(target().compare(vec![range(Some("b")), range(Some("a"))]), Err(Malformed));
        assert_eq!(target().compare(vec![range(None), range(None)]), Err(Malformed));
        let (mut unasked, mut pairs) = (target(), Vec::new());
        append(&mut pairs, &(Key::from("c"), Cell::default()));
        assert_eq!(unasked.compare(vec![range(Some("b"))]), Ok(Need::Ranges(vec![0])));
        assert_eq!(unasked.fill(&pairs), Err(Malformed));
        assert!(unasked.finish().is_none(), "the last range is missing");
    }
}
