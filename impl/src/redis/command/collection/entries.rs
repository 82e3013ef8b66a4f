//! The stored form of a collection after its tag: names and values in turn, each after its length
//! in three bytes, lowest first.
//!
//! The fields of a hash are in the order in which they were added. The members of a sorted set are
//! in ascending order, and their values are their scores in IEEE 754.

use std::collections::BTreeMap;

pub(super) fn decode(mut bytes: &[u8]) -> impl Iterator<Item = (&[u8], &[u8])> {
    let mut part = move || {
        let &[low, middle, high] = bytes.split_off(..3)? else { return None };
        bytes.split_off(..u32::from_le_bytes([low, middle, high, 0]) as usize)
    };
    std::iter::from_fn(move || Some((part()?, part()?)))
}

pub(super) fn encode<'a>(entries: impl Iterator<Item = (&'a [u8], impl AsRef<[u8]>)>) -> Vec<u8> {
    let mut bytes = Vec::new();
    for (name, value) in entries {
        for part in [name, value.as_ref()] {
            bytes.extend_from_slice(&part.len().to_le_bytes()[..3]);
            bytes.extend_from_slice(part);
        }
    }
    bytes
}

/// The index of each `wanted` name that is among the entries. One pass serves a command with many
/// names.
pub(super) fn locate<'a, V>(
    entries: &[(&'a [u8], V)],
    wanted: impl IntoIterator<Item = &'a Vec<u8>>,
) -> BTreeMap<&'a [u8], usize> {
    let mut wanted: Vec<_> = wanted.into_iter().map(Vec::as_slice).collect();
    wanted.sort_unstable();
    entries
        .iter()
        .map(|(name, _)| *name)
        .zip(0..)
        .filter(|(name, _)| wanted.binary_search(name).is_ok())
        .collect()
}

/// Removes the entries with these names. Returns their number.
pub(super) fn remove<'a, V>(entries: &mut Vec<(&'a [u8], V)>, names: &'a [Vec<u8>]) -> usize {
    let found = locate(entries, names);
    entries.retain(|(name, _)| !found.contains_key(name));
    found.len()
}
