//! Determines the initial value of each key. The user may give it. Otherwise it is inferred from a
//! read that cannot have seen any write. That is a guess, unless the value stands for a missing
//! key.

use std::collections::{BTreeMap, BTreeSet};

use rustc_hash::{FxHashMap, FxHashSet};

use super::Case;
use super::access::{Access, access, attempted, shown};
use crate::history::{History, Operation};
use crate::transactions::{Action, Transaction};
use crate::value::Value;

/// The initial values.
#[derive(Clone, Debug, Default)]
pub(super) struct Initial {
    /// The initial value of every key that has none of its own.
    common: Value,
    keys: FxHashMap<Value, Value>,
}

impl Initial {
    /// The initial value of a key.
    pub(super) fn of(&self, key: Option<&Value>) -> &Value {
        if self.keys.is_empty() {
            return &self.common;
        }
        self.keys.get(key.unwrap_or(&Value::Nil)).unwrap_or(&self.common)
    }

    /// Infers initial values from the first read of each key. Unread keys get the value that all
    /// those reads share, or else nil. `is_written` says whether a client writes a value to any
    /// key.
    fn new(
        case: &mut Case<'_>,
        first: Vec<(Value, Value)>,
        is_certain: bool,
        is_written: &dyn Fn(&Value) -> bool,
    ) -> Self {
        // Formats without times define 0 as the initial value. Elsewhere it may be real data.
        let stands_for_nothing = |value: &&Value| {
            let may_be_data = matches!(value, Value::Int(_) | Value::Bool(_));
            is_empty(value) && !(may_be_data && case.history.has_time) && !is_written(value)
        };
        let distinct = BTreeSet::from_iter(first.iter().map(|(_, value)| value));
        case.guess =
            distinct.into_iter().find(|it| !it.is_nil() && !stands_for_nothing(it)).cloned();
        let mut values = first.iter().map(|(_, value)| value);
        let shared = values.next().filter(|first| values.all(|value| value == *first));
        let (common, keys) = match shared {
            Some(shared) => (shared.clone(), FxHashMap::default()),
            None => (Value::Nil, first.into_iter().collect::<FxHashMap<_, _>>()),
        };
        case.assumed.push(if keys.is_empty() {
            let why = if is_certain { ", as read before the first write" } else { "" };
            format!("The initial value is {common}{why}.")
        } else {
            "The initial value of each key is the one that was read first.".to_owned()
        });
        Self { common, keys }
    }

    /// The initial values of registers.
    pub(super) fn of_registers(case: &mut Case<'_>) -> Self {
        if let Some(initial) = &case.question.initial {
            return Self { common: initial.clone(), keys: FxHashMap::default() };
        }
        let history = case.history;
        let mut is_certain = false;
        let mut first = Vec::new();
        for operations in history.by_key() {
            let early = early(history, &operations);
            is_certain |= early.is_some();
            let unwritten = || first_unwritten(history, &operations);
            if let Some(value) = early.or_else(|| empty(history, &operations)).or_else(unwritten) {
                let key = history.operations[operations[0]].key.clone().unwrap_or_default();
                first.push((key, value.clone()));
            }
        }
        let is_written =
            |value: &Value| history.operations.iter().any(|it| attempted(it) == Some(value));
        Self::new(case, first, is_certain, &is_written)
    }

    /// The initial values of registers in transactions: those that were read, and that no
    /// transaction wrote.
    pub(super) fn of_transactions(case: &mut Case<'_>, transactions: &[Transaction]) -> Self {
        if let Some(initial) = &case.question.initial {
            return Self { common: initial.clone(), keys: FxHashMap::default() };
        }
        let operations = &case.history.operations;
        // The first return of a writer for each key, and the first call for each value of it.
        let mut written: FxHashMap<&Value, [(u64, usize); 2]> = FxHashMap::default();
        let mut values: FxHashMap<(&Value, &Value), u64> = FxHashMap::default();
        for transaction in transactions {
            for step in &transaction.steps {
                if let Action::Write(value) = &step.action {
                    let call = operations[transaction.operation].call;
                    let first = values.entry((&step.key, value)).or_insert(call);
                    *first = call.min(*first);
                    // The first two writers, of which a reader may be one.
                    let returned = operations[transaction.operation].returned.unwrap_or(u64::MAX);
                    let writer = (returned, transaction.operation);
                    let first =
                        written.entry(&step.key).or_insert([writer, (u64::MAX, usize::MAX)]);
                    if first[0].1 != writer.1 {
                        let mut all = [first[0], first[1], writer];
                        all.sort_unstable();
                        *first = [all[0], all[1]];
                    }
                }
            }
        }
        let mut known: FxHashMap<&Value, &Value> =
            case.history.first_reads.iter().map(|(key, value)| (key, value)).collect();
        for transaction in transactions {
            let call = operations[transaction.operation].call;
            let returned = operations[transaction.operation].returned.unwrap_or(u64::MAX);
            for step in &transaction.steps {
                let Action::Read(Some(value)) = &step.action else { continue };
                let is_before = |first: Option<&u64>| {
                    first.is_none_or(|first| case.history.has_time && returned < *first)
                };
                let writer = values.get(&(&step.key, value));
                if !is_before(writer) {
                    continue;
                }
                // The transaction may have read before any other transaction wrote.
                let is_early = || {
                    case.history.has_time
                        && written.get(&step.key).is_none_or(|first| {
                            let is_own = first[0].1 == transaction.operation;
                            call <= if is_own { first[1].0 } else { first[0].0 }
                        })
                };
                if is_empty(value) {
                    // Prefer an empty initial value to some other value that was never written.
                    let first = known.entry(&step.key).or_insert(value);
                    if !is_empty(first) {
                        *first = value;
                    }
                } else if is_early() {
                    known.entry(&step.key).or_insert(value);
                }
            }
        }
        let mut first: Vec<(Value, Value)> =
            known.into_iter().map(|(key, value)| (key.clone(), value.clone())).collect();
        first.sort_unstable();
        Self::new(case, first, false, &|value| values.keys().any(|(_, written)| *written == value))
    }
}

/// Removes the elements that every read of a list begins with, and that no transaction appends, if
/// one was read before another transaction appended to the list. Returns them by key.
pub(super) fn take_first_elements(
    history: &History,
    transactions: &mut [Transaction],
) -> Vec<(Value, Value)> {
    let mut appended: FxHashSet<(&Value, &Value)> = FxHashSet::default();
    let mut calls: FxHashMap<&Value, Vec<(u64, usize)>> = FxHashMap::default();
    for one in transactions.iter() {
        for step in &one.steps {
            if let Action::Append(element) = &step.action {
                appended.insert((&step.key, element));
                let call = history.operations[one.operation].call;
                calls.entry(&step.key).or_default().push((call, one.operation));
            }
        }
    }
    let mut first: BTreeMap<Value, Vec<Value>> = BTreeMap::new();
    let mut early: FxHashSet<Value> = FxHashSet::default();
    for one in transactions.iter() {
        let returned = history.operations[one.operation].returned;
        for step in &one.steps {
            let Action::Read(Some(list)) = &step.action else { continue };
            let list = list.elements().unwrap_or_default();
            let is_first = |element: &&Value| !appended.contains(&(&step.key, *element));
            let known = first
                .entry(step.key.clone())
                .or_insert_with(|| list.iter().take_while(is_first).cloned().collect());
            let common = known.iter().zip(list).take_while(|(known, shown)| known == shown).count();
            known.truncate(common);
            let is_later =
                |(call, other): &(u64, usize)| *other == one.operation || returned < Some(*call);
            let others = calls.get(&step.key).filter(|_| returned.is_some() && history.has_time);
            if others.is_some_and(|others| others.iter().all(is_later)) {
                early.insert(step.key.clone());
            }
        }
    }
    first.retain(|key, elements| !elements.is_empty() && early.contains(key));
    for step in transactions.iter_mut().flat_map(|one| &mut one.steps) {
        if let (Action::Read(Some(Value::List(list))), Some(known)) =
            (&mut step.action, first.get(&step.key))
        {
            list.drain(..known.len());
        }
    }
    first.into_iter().map(|(key, elements)| (key, Value::List(elements))).collect()
}

/// Whether clients or stores use `value` for a missing key.
fn is_empty(value: &Value) -> bool {
    match value {
        Value::Nil | Value::Int(0) | Value::Bool(false) => true,
        Value::Text(text) => text.is_empty(),
        Value::List(all) | Value::Set(all) => all.is_empty(),
        _ => false,
    }
}

fn writes(operation: &Operation) -> bool {
    !matches!(&*operation.function, "read" | "get" | "exists")
}

/// The value that was read before any write was called. A failed write may have been visible, too.
fn early<'h>(history: &'h History, operations: &[usize]) -> Option<&'h Value> {
    let all = || history.pick(operations);
    let first = all().filter(|one| writes(one)).map(|write| write.call).min().unwrap_or(u64::MAX);
    let mut early = all().filter(|read| read.returned.is_some_and(|returned| returned < first));
    early.find_map(|read| shown(history, read))
}

/// A value that no client ever wrote, and that may have been read before the first write took
/// effect.
fn first_unwritten<'h>(history: &'h History, operations: &[usize]) -> Option<&'h Value> {
    let all = || history.pick(operations);
    let writes = || all().filter(|one| writes(one));
    let first = writes().map(|write| write.returned.unwrap_or(u64::MAX)).min()?;
    let names = |write: &Operation, value: &Value| {
        write.input == *value || write.input.elements().is_some_and(|all| all.contains(value))
    };
    let mut early = all().filter(|read| read.call <= first).filter_map(|read| shown(history, read));
    early.find(|value| !value.is_nil() && !writes().any(|write| names(write, value)))
}

/// A value that was there before any client tried to write it: an empty one that was read, or one
/// that a compare-and-set replaced.
fn empty<'h>(history: &'h History, operations: &[usize]) -> Option<&'h Value> {
    let all = || history.pick(operations);
    let found = |one: &'h Operation| match access(history, one)? {
        Access::Read(value) if is_empty(value) => Some(value),
        Access::Swap(value, _) if one.answer().is_some() => Some(value),
        _ => None,
    };
    all().find_map(|read| {
        let value = found(read)?;
        let writes = |one| attempted(one) == Some(value);
        let is_written = all().any(|one| Some(one.call) < read.returned && writes(one));
        (!is_written).then_some(value)
    })
}
