//! Infers the versions of registers in which each value is written only once, so that the value of
//! a read identifies its writer.

use rustc_hash::FxHashMap;

use super::observed::{Action, Direct, End, Observed, Transaction, Version, Versions};
use crate::guarantee::Guarantee;
use crate::value::Value;

/// A write of a value.
#[derive(Clone, Copy, Debug)]
struct Written {
    writer: u32,
    /// Whether it is the transaction's last write to the key.
    is_final: bool,
    version: usize,
}

#[derive(Debug)]
struct Key<'t> {
    name: &'t Value,
    writes: FxHashMap<&'t Value, Written>,
    versions: Vec<Version>,
}

/// Determines the versions of each key. `initial` is the initial value of a key.
#[must_use]
pub fn observe<'i>(
    transactions: Vec<Transaction>,
    initial: &dyn Fn(&Value) -> &'i Value,
) -> Observed {
    let mut observed = Observed::new(transactions);
    let transactions = &observed.transactions;
    let mut numbers: FxHashMap<&Value, usize> = FxHashMap::default();
    let mut keys: Vec<Key<'_>> = Vec::new();
    for (index, transaction) in (0..).zip(transactions) {
        for (position, step) in transaction.steps.iter().enumerate() {
            let number = *numbers.entry(&step.key).or_insert(keys.len());
            if number == keys.len() {
                let versions = vec![Version::default()];
                keys.push(Key { name: &step.key, writes: FxHashMap::default(), versions });
            }
            let Action::Write(value) = &step.action else { continue };
            let later = &transaction.steps[position + 1..];
            let is_final = !later
                .iter()
                .any(|later| later.key == step.key && matches!(later.action, Action::Write(_)));
            let written = Written { writer: index, is_final, version: usize::MAX };
            let key = &mut keys[number];
            // After a failed write, another one of the same value may have succeeded.
            let failed = |writer: u32| transactions[writer as usize].end == End::Aborted;
            let known = key.writes.get(value).map(|known| known.writer);
            if known.is_none_or(failed) {
                key.writes.insert(value, written);
            }
            let is_repeated =
                known.is_some_and(|known| !failed(known)) || value == initial(&step.key);
            if is_repeated && !failed(index) {
                observed.ambiguous = Some(format!("{value} is written to {} twice", step.key));
            }
        }
    }
    let mut reads = Vec::new();
    for (index, transaction) in (0..).zip(transactions) {
        if transaction.end == End::Committed {
            read_steps(index, transaction, &numbers, &mut reads, &mut observed.direct);
        }
    }
    for (_, key, value) in &reads {
        if let Some(written) = keys[*key].writes.get(value) {
            let writer = written.writer as usize;
            observed.effective[writer] |= transactions[writer].end == End::Unknown;
        }
    }
    for key in &mut keys {
        key.number(&observed.effective);
    }
    for (reader, key, value) in reads {
        let is_initial = value == initial(keys[key].name);
        observed.direct.extend(keys[key].read(reader, value, is_initial, transactions));
    }
    if observed.ambiguous.is_some() {
        // The value may be another transaction's.
        let uncertain = ["G1b, intermediate read", "future read"];
        observed.direct.retain(|direct| !uncertain.contains(&direct.anomaly));
    }
    observed.keys = keys
        .into_iter()
        .map(|key| Versions { key: key.name.clone(), all: key.versions, ordered: 1 })
        .collect();
    observed
}

/// Collects the reads of other transactions' writes, and compares reads with the transaction's own
/// writes.
fn read_steps<'t>(
    index: u32,
    transaction: &'t Transaction,
    numbers: &FxHashMap<&Value, usize>,
    reads: &mut Vec<(u32, usize, &'t Value)>,
    direct: &mut Vec<Direct>,
) {
    let mut known: FxHashMap<&Value, &Value> = FxHashMap::default();
    for step in &transaction.steps {
        match &step.action {
            Action::Write(value) => {
                known.insert(&step.key, value);
            }
            Action::Read(Some(value)) => match known.insert(&step.key, value) {
                None => reads.push((index, numbers[&step.key], value)),
                Some(before) if before != value => {
                    let reason = format!("it reads {} = {value} after {before}", step.key);
                    direct.push(Direct::new("internal", Guarantee::ReadAtomic, &[index], reason));
                }
                Some(_) => {}
            },
            _ => {}
        }
    }
}

impl Key<'_> {
    /// Numbers the final writes that took effect, in the order of the history.
    fn number(&mut self, effective: &[bool]) {
        let mut writes: Vec<&mut Written> = self.writes.values_mut().collect();
        writes.sort_by_key(|written| written.writer);
        for written in writes {
            if written.is_final && effective[written.writer as usize] {
                written.version = self.versions.len();
                self.versions.push(Version { writer: Some(written.writer), readers: vec![] });
            }
        }
    }

    /// Adds a reader to the version that it read, or returns why there is none.
    fn read(
        &mut self,
        reader: u32,
        value: &Value,
        is_initial: bool,
        all: &[Transaction],
    ) -> Option<Direct> {
        let name = self.name;
        let Some(written) = self.writes.get(value) else {
            if is_initial {
                self.versions[0].readers.push(reader);
                return None;
            }
            let reason = format!("{name} = {value} is read, and no transaction writes it");
            let breaks = Guarantee::NoUnwrittenReads;
            return Some(Direct::new("unwritten read", breaks, &[reader], reason));
        };
        let (anomaly, fault) = if all[written.writer as usize].end == End::Aborted {
            ("G1a, aborted read", "is read, and the write failed")
        } else if written.writer == reader {
            ("future read", "is read before the same transaction writes it")
        } else if !written.is_final {
            ("G1b, intermediate read", "is read, and the same transaction overwrites it")
        } else {
            self.versions[written.version].readers.push(reader);
            return None;
        };
        let reason = format!("{name} = {value} {fault}");
        Some(Direct::new(anomaly, Guarantee::ReadCommitted, &[written.writer, reader], reason))
    }
}
