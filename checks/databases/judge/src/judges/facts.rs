//! Computes which write each read has read from, for registers in which each value is written only
//! once.

use rustc_hash::FxHashMap;

use super::access::{Access, access};
use super::initial::Initial;
use crate::history::{History, Outcome};
use crate::judgement::{Evidence, Verdict};
use crate::value::Value;

/// The origin of a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Source {
    /// The initial value.
    Initial,
    /// A write by this fact.
    Write(usize),
}

/// An operation that certainly took effect.
#[derive(Clone, Copy, Debug)]
pub(super) struct Fact {
    /// The operation of the history.
    pub(super) operation: usize,
    pub(super) session: usize,
    /// The key, numbered from 0.
    pub(super) key: usize,
    /// The origin of the value that it read.
    pub(super) read: Option<Source>,
    /// Whether the operation wrote.
    pub(super) writes: bool,
}

/// Why session guarantees cannot be judged.
pub(super) enum Obstacle {
    /// A read returns a value that no operation can have written.
    Unexplained(Verdict),
    /// A value is written more than once, so a read does not identify its writer.
    Ambiguous(String),
}

/// The facts, grouped by session in order.
pub(super) fn facts(history: &History, initial: &Initial) -> Result<Vec<Fact>, Obstacle> {
    let mut keys: FxHashMap<Option<&Value>, usize> = FxHashMap::default();
    let mut writers: FxHashMap<(usize, &Value), usize> = FxHashMap::default();
    let mut known = Vec::new();
    for (index, operation) in history.operations.iter().enumerate() {
        let next = keys.len();
        let key = *keys.entry(operation.key.as_ref()).or_insert(next);
        let Some(access) = access(history, operation) else { continue };
        known.push((index, key, access));
        if let Some(value) = access.written()
            && (writers.insert((key, value), index).is_some()
                || value == initial.of(operation.key.as_ref()))
        {
            return Err(Obstacle::Ambiguous(format!("{value} is written more than once")));
        }
    }
    // An operation of unknown outcome took effect if its value was read, also by another such
    // compare-and-set.
    let mut effective = vec![false; history.operations.len()];
    let answered = known.iter().filter(|(index, _, access)| {
        history.operations[*index].outcome != Outcome::Unknown
            && !matches!(access, Access::ReadOther(_))
    });
    let mut open: Vec<_> = answered.copied().collect();
    open.iter().for_each(|(index, ..)| effective[*index] = true);
    while let Some((_, key, found)) = open.pop() {
        if let Access::Read(value) | Access::Swap(value, _) = found
            && let Some(&writer) = writers.get(&(key, value))
            && !std::mem::replace(&mut effective[writer], true)
        {
            open.extend(access(history, &history.operations[writer]).map(|it| (writer, key, it)));
        }
    }
    known.retain(|(index, ..)| effective[*index]);
    known.sort_by_key(|(index, ..)| (history.operations[*index].session, *index));
    let indices: FxHashMap<usize, usize> =
        known.iter().enumerate().map(|(position, (index, ..))| (*index, position)).collect();
    let facts = known.iter().map(|(index, key, access)| {
        let operation = &history.operations[*index];
        let read = match access {
            Access::Read(value) | Access::Swap(value, _) => {
                // A compare-and-set reads before it writes.
                Some(match writers.get(&(*key, value)).filter(|writer| *writer != index) {
                    Some(writer) => Source::Write(indices[writer]),
                    None if *value == initial.of(operation.key.as_ref()) => Source::Initial,
                    None => {
                        let evidence = unexplained(history, *index, value);
                        return Err(Obstacle::Unexplained(evidence.into()));
                    }
                })
            }
            _ => None,
        };
        let writes = access.written().is_some();
        Ok(Fact { operation: *index, session: operation.session, key: *key, read, writes })
    });
    facts.collect()
}

/// The evidence for a read of a value that no operation can have written yet.
pub(super) fn unexplained(history: &History, index: usize, value: &Value) -> Evidence {
    let reason = format!("{value} is read, and no write of it can have taken effect.");
    let key = history.operations[index].key.as_ref();
    Evidence::new("unexplained read", vec![index], reason).at(key)
}
