//! Lets a transaction run many commands on a large collection without copying it for each.
//!
//! Most commands concern only the entries that they name. Such a command runs on a small collection
//! of just those entries, which are taken from an index and put back. The view keeps the old value
//! until the index is closed, and so commands such as `TYPE` and `EXPIRE` work as usual.

use std::collections::BTreeMap;

use holdfast_models::vocabulary::{Key, Value};

use super::entries::{decode, encode};
use super::{OnHash, OnSortedSet, Typed, entries_at, fits, sorted_set};
use crate::redis::codec::Response;
use crate::redis::command::edit::length;
use crate::redis::command::tag::Type;
use crate::redis::command::view::View;

/// A collection of this many bytes gets an index after this many such commands in a row.
const WORTHWHILE: (usize, usize) = (1 << 10, 3);

/// This bounds the memory of one transaction's indexes.
const MOST_INDEXES: usize = 16;

#[derive(Clone, Debug, Default)]
pub(crate) struct Indexes {
    uses: BTreeMap<Key, usize>,
    open: BTreeMap<Key, Index>,
}

#[derive(Clone, Debug)]
struct Index {
    kind: Type,
    /// The value in the view. If the view has another one, a command has replaced the collection.
    stands_for: Value,
    /// The value of each name, after a number that gives the order of insertion.
    entries: BTreeMap<Vec<u8>, (usize, Vec<u8>)>,
    inserted: usize,
    /// The length of the encoded entries.
    bytes: usize,
    is_changed: bool,
}

impl Indexes {
    /// Like [`Typed::on`].
    pub(in crate::redis::command) fn execute(
        &mut self,
        command: Typed,
        keys: &[Key],
        words: &[Vec<u8>],
        view: &mut View,
    ) -> Result<Response, Response> {
        let Some(kind) = by_name(command) else {
            keys.iter().for_each(|key| self.close(key, view));
            return command.on(keys, words, view);
        };
        let key = &keys[0];
        let Some(index) = self.index(key, kind, view) else { return command.on(keys, words, view) };
        let named = index.named(words);
        let ran = match command {
            Typed::Hash(OnHash::Len) | Typed::SortedSet(OnSortedSet::Card) => {
                Ok((Response::Integer(length(index.entries.len())), None))
            }
            Typed::Hash(command) => command.run(&named, words),
            Typed::SortedSet(command) => command.run(&named, words),
            Typed::Store(_) | Typed::Rename | Typed::RenameNx => {
                unreachable!("it names no entries")
            }
        };
        let (response, changed) = ran.unwrap_or_else(|error| (error, None));
        if let Some(changed) = changed {
            index.replace(&named, &changed);
            fits(index.bytes)?;
            if index.entries.is_empty() {
                view.replace(key, None);
            } else {
                view.change(key, index.stands_for.clone());
            }
        }
        Ok(response)
    }

    fn index(&mut self, key: &Key, kind: Type, view: &mut View) -> Option<&mut Index> {
        if self
            .open
            .get(key)
            .is_some_and(|it| it.kind != kind || view.at(key) != Some(&it.stands_for))
        {
            self.close(key, view);
        }
        if !self.open.contains_key(key) && self.open.len() < MOST_INDEXES {
            let stands_for = view.at(key).filter(|it| it.as_bytes().len() >= WORTHWHILE.0)?.clone();
            let uses = self.uses.entry(key.clone()).and_modify(|it| *it += 1).or_default();
            let stored = (*uses >= WORTHWHILE.1).then(|| entries_at(key, kind, view))??;
            let entries = decode(stored)
                .enumerate()
                .map(|(at, (name, value))| (name.to_vec(), (at, value.to_vec())));
            let (entries, bytes) = (BTreeMap::from_iter(entries), stored.len());
            let index = Index {
                kind,
                stands_for,
                inserted: entries.len(),
                entries,
                bytes,
                is_changed: false,
            };
            self.open.insert(key.clone(), index);
        }
        self.open.get_mut(key)
    }

    /// Writes all changes to the view.
    pub(in crate::redis::command) fn close_all(&mut self, view: &mut View) {
        std::mem::take(&mut self.uses).keys().for_each(|key| self.close(key, view));
    }

    fn close(&mut self, key: &Key, view: &mut View) {
        self.uses.remove(key);
        let is_due = |it: &Index| it.is_changed && view.at(key) == Some(&it.stands_for);
        let Some(Index { kind, entries, .. }) = self.open.remove(key).filter(is_due) else {
            return;
        };
        let mut ordered = Vec::from_iter(&entries);
        ordered.sort_unstable_by_key(|(_, (at, _))| *at);
        let mut stored = encode(ordered.into_iter().map(|(name, (_, value))| (&name[..], value)));
        if kind == Type::SortedSet {
            stored = sorted_set::entries(sorted_set::members(&stored));
        }
        let value = view.tagged(key, kind, &stored);
        view.change(key, value);
    }
}

impl Index {
    /// The encoded entries whose names are among `words`. It does no harm if a word is not meant as
    /// a name.
    fn named(&self, words: &[Vec<u8>]) -> Vec<u8> {
        let found = words.iter().filter_map(|name| Some((&name[..], &self.entries.get(name)?.1)));
        encode(BTreeMap::from_iter(found).into_iter())
    }

    fn replace(&mut self, old: &[u8], new: &[u8]) {
        let indices = BTreeMap::from_iter(
            decode(old).filter_map(|(name, _)| Some((name, self.entries.remove(name)?.0))),
        );
        for (name, value) in decode(new) {
            self.inserted += 1;
            let at = indices.get(name).copied().unwrap_or(self.inserted);
            self.entries.insert(name.to_vec(), (at, value.to_vec()));
        }
        (self.bytes, self.is_changed) = (self.bytes - old.len() + new.len(), true);
    }
}

/// The type of the command's collection, if it needs only the named entries or the number of all.
fn by_name(command: Typed) -> Option<Type> {
    use {OnHash as H, OnSortedSet as Z};
    match command {
        Typed::Hash(it) => matches!(
            it,
            H::Del
                | H::Exists
                | H::Get
                | H::IncrBy
                | H::IncrByFloat
                | H::Len
                | H::MGet
                | H::MSet
                | H::Set
                | H::SetNx
                | H::StrLen
        )
        .then_some(Type::Hash),
        Typed::SortedSet(it) => {
            matches!(it, Z::Add | Z::Card | Z::IncrBy | Z::MScore | Z::Rem | Z::Score)
                .then_some(Type::SortedSet)
        }
        Typed::Store(_) | Typed::Rename | Typed::RenameNx => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::random::Random;

    #[test]
    fn the_work_of_a_transaction_grows_no_faster_than_its_commands() {
        for (command, place_of_name) in
            [(Typed::Hash(OnHash::IncrBy), 0), (Typed::SortedSet(OnSortedSet::IncrBy), 1)]
        {
            let [less, more] = [300, 3_000].map(|count| {
                let (mut indexes, mut view) = (Indexes::default(), View::of(std::iter::empty()));
                let work = allocation_counter::measure(|| {
                    for name in 0..count {
                        let mut words = [b"1".to_vec(), b"1".to_vec()];
                        words[place_of_name] = format!("k{name}").into_bytes();
                        let response = indexes.execute(command, &["a".into()], &words, &mut view);
                        assert!(response.is_ok_and(|it| !matches!(it, Response::Error(_))));
                    }
                    indexes.close_all(&mut view);
                });
                work.bytes_total
            });
            assert!(more <= 15 * less, "{less} bytes, and {more} for ten times as many");
        }
    }

    #[test]
    fn indexes_change_no_response_and_no_write() {
        let hash =
            [OnHash::Set, OnHash::Set, OnHash::Del, OnHash::IncrBy, OnHash::MGet, OnHash::Len]
                .map(Typed::Hash);
        let sorted = [
            OnSortedSet::Add,
            OnSortedSet::Add,
            OnSortedSet::Rem,
            OnSortedSet::IncrBy,
            OnSortedSet::MScore,
            OnSortedSet::Card,
        ]
        .map(Typed::SortedSet);
        let (keys, mut random, mut indexed) = (["a", "b"].map(Key::from), Random::new(0), 0);
        let mut below = |count: usize| random.next() as usize % count;
        for commands in [hash, sorted].repeat(20) {
            let (mut indexes, mut plain) = (Indexes::default(), View::of(std::iter::empty()));
            plain.tagged(&keys[0], Type::Hash, &[]);
            let mut view = plain.clone();
            for _ in 0..200 {
                let mut words =
                    [format!("{:0400}", below(8)), below(3).to_string()].map(String::into_bytes);
                words.rotate_left((commands == sorted).into());
                let rare = [Typed::Rename, Typed::Hash(OnHash::GetAll), Typed::Hash(OnHash::Get)];
                let command = *rare.get(below(80)).unwrap_or(&commands[below(6)]);
                if below(80) == 0 {
                    [&mut plain, &mut view].into_iter().for_each(|it| it.replace(&keys[0], None));
                }
                assert_eq!(
                    indexes.execute(command, &keys, &words, &mut view),
                    command.on(&keys, &words, &mut plain)
                );
                indexed += indexes.open.len();
            }
            indexes.close_all(&mut view);
            assert_eq!(view.into_written(&[].into()), plain.into_written(&[].into()));
        }
        assert!(indexed > 1_000, "{indexed}");
    }
}
