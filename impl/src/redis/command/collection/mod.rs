//! Hashes and sorted sets. Each is one value of the store, which a transaction reads, changes and
//! writes back as a whole.

mod combination;
mod entries;
mod hash;
mod indexes;
mod range;
mod sorted_set;

use holdfast_models::vocabulary::{Key, Value};

pub(super) use combination::Combination;
pub(super) use hash::OnHash;
pub(super) use indexes::Indexes;
pub(super) use range::{By, Order};
pub(super) use sorted_set::OnSortedSet;

use super::edit::length;
use super::tag::{self, Type};
use super::view::View;
use crate::native::{MAX_OUTCOME, MAX_VALUE};
use crate::redis::codec::Response;

/// The most bytes of a collection's entries. This leaves room for other writes in the same
/// transaction.
const LARGEST: usize = MAX_VALUE / 2;

/// A command that has to know the types of its keys, and so always runs in a transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Typed {
    Hash(OnHash),
    SortedSet(OnSortedSet),
    Store(Combination),
    Rename,
    RenameNx,
}

pub(super) fn wrong_type() -> Response {
    Response::Error("WRONGTYPE Operation against a key holding the wrong kind of value".to_owned())
}

impl Typed {
    /// Executes the command. `words` are the arguments after the keys.
    ///
    /// # Errors
    /// If it exceeds a limit that Redis lacks. Then the whole transaction has to fail: a rate
    /// limiter that went on after a failed `ZADD` would admit a request without counting it.
    fn on(self, keys: &[Key], words: &[Vec<u8>], view: &mut View) -> Result<Response, Response> {
        match self {
            Self::Hash(command) => update(&keys[0], Type::Hash, view, |it| command.run(it, words)),
            Self::SortedSet(command) => {
                update(&keys[0], Type::SortedSet, view, |it| command.run(it, words))
            }
            Self::Store(combination) => store(combination, keys, words, view),
            Self::Rename | Self::RenameNx => self.rename(&keys[0], &keys[1], view),
        }
    }

    fn rename(self, from: &Key, to: &Key, view: &mut View) -> Result<Response, Response> {
        let Some(value) = view.at(from).cloned() else { return Ok(Response::error("no such key")) };
        if self == Self::RenameNx && view.at(to).is_some() {
            return Ok(Response::Integer(0));
        }
        if from != to {
            let kind = view.type_at(from);
            let value = kind
                .map_or(value.clone(), |it| view.tagged(to, it, &value.as_bytes()[tag::LENGTH..]));
            view.rename(from, to, value);
            if view.type_at(to) != kind {
                return Err(forged());
            }
        }
        Ok(if self == Self::Rename { Response::OK } else { Response::Integer(1) })
    }
}

/// The error for a string with a valid tag.
pub(super) fn forged() -> Response {
    Response::error(
        "this string is the stored form of a hash or sorted set at the same key, nothing was changed",
    )
}

/// The entries at a key, unless it has another type. An absent key is an empty collection.
fn entries_at<'a>(key: &Key, kind: Type, view: &'a View) -> Option<&'a [u8]> {
    let Some(value) = view.at(key) else { return Some(&[]) };
    (view.type_at(key) == Some(kind)).then(|| &value.as_bytes()[tag::LENGTH..])
}

/// The value with these entries. An empty collection has none.
fn value(
    key: &Key,
    kind: Type,
    entries: &[u8],
    view: &mut View,
) -> Result<Option<Value>, Response> {
    fits(entries.len())?;
    Ok((!entries.is_empty()).then(|| view.tagged(key, kind, entries)))
}

fn fits(bytes: usize) -> Result<(), Response> {
    if bytes > LARGEST {
        let text = format!("a hash or sorted set has at most {LARGEST} bytes, nothing was changed");
        return Err(Response::unknown("large collection", text));
    }
    Ok(())
}

fn update(
    key: &Key,
    kind: Type,
    view: &mut View,
    run: impl Fn(&[u8]) -> Result<(Response, Option<Vec<u8>>), Response>,
) -> Result<Response, Response> {
    // Redis reports a wrong argument before a wrong type.
    let Some(entries) = entries_at(key, kind, view) else {
        return Ok(run(&[]).err().unwrap_or_else(wrong_type));
    };
    let (response, changed) = run(entries).unwrap_or_else(|error| (error, None));
    if let Some(entries) = changed {
        match value(key, kind, &entries, view)? {
            Some(value) => view.change(key, value),
            None => view.replace(key, None),
        }
    }
    Ok(response)
}

/// Writes the combination of the other keys to the first.
fn store(
    combination: Combination,
    keys: &[Key],
    options: &[Vec<u8>],
    view: &mut View,
) -> Result<Response, Response> {
    let sets = keys[1..].iter().map(|key| entries_at(key, Type::SortedSet, view));
    let Some(sets) = sets.collect::<Option<Vec<_>>>() else { return Ok(wrong_type()) };
    if sets.iter().map(|set| set.len()).sum::<usize>() > MAX_OUTCOME {
        return Err(Response::error(format!(
            "a command combines at most {MAX_OUTCOME} bytes, nothing was changed"
        )));
    }
    let members = match combination.of(&sets, options) {
        Ok(members) => members,
        Err(error) => return Ok(error),
    };
    let response = Response::Integer(length(members.len()));
    let value = value(&keys[0], Type::SortedSet, &sorted_set::entries(members), view)?;
    if value.is_some() || view.at(&keys[0]).is_some() {
        view.replace(&keys[0], value);
    }
    Ok(response)
}
