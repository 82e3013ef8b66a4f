//! Infers the version order of keys that hold lists. A read returns all elements that were appended
//! so far, so it reveals the order of those appends.

use rustc_hash::{FxHashMap, FxHashSet};

use super::observed::{Action, Direct, End, Observed, Transaction, Version, Versions};
use crate::guarantee::Guarantee;
use crate::value::Value;

/// One key with all operations on it.
#[derive(Debug)]
struct Key<'t> {
    name: &'t Value,
    /// The appends with their transactions, in the order of the history.
    appends: Vec<(u32, &'t Value)>,
    writers: FxHashMap<&'t Value, u32>,
    /// The values that transactions read, without their own appends.
    reads: Vec<(u32, &'t [Value])>,
    /// The values that transactions read, including their own appends, which reveals the position
    /// of those appends.
    shown: Vec<(u32, &'t [Value])>,
    /// Every value that was read, also against the steps of its own transaction.
    answers: Vec<(u32, &'t [Value])>,
}

/// Determines the versions of each key.
#[must_use]
pub fn observe(transactions: Vec<Transaction>) -> Observed {
    let mut observed = Observed::new(transactions);
    let transactions = &observed.transactions;
    let mut numbers: FxHashMap<&Value, usize> = FxHashMap::default();
    let mut keys: Vec<Key<'_>> = Vec::new();
    for (index, transaction) in (0..).zip(transactions) {
        for step in &transaction.steps {
            let name = &step.key;
            let number = *numbers.entry(name).or_insert(keys.len());
            if number == keys.len() {
                keys.push(Key::new(name));
            }
            if let Action::Append(element) = &step.action {
                keys[number].appends.push((index, element));
                // After a failed append, another one of the same element may have succeeded.
                let failed = |writer: u32| transactions[writer as usize].end == End::Aborted;
                let known = keys[number].writers.get(element).copied();
                if known.is_none_or(failed) {
                    keys[number].writers.insert(element, index);
                } else if !failed(index) {
                    let reason = format!("{element} is appended to {name} more than once");
                    observed.ambiguous = Some(reason);
                }
            }
        }
        read_steps(index, transaction, &numbers, &mut keys, &mut observed.direct);
    }
    let mut longest = Vec::with_capacity(keys.len());
    for key in &keys {
        let list = key.longest(&mut observed.direct);
        key.check_elements(list, transactions, &mut observed.direct);
        key.check_last(&mut observed.direct);
        for writer in list.iter().filter_map(|element| key.writers.get(element)) {
            observed.effective[*writer as usize] |=
                transactions[*writer as usize].end == End::Unknown;
        }
        longest.push(list);
    }
    let versions = keys.iter().zip(longest).map(|(key, list)| key.versions(list, &observed));
    observed.keys = versions.collect();
    if observed.ambiguous.is_some() {
        // An element may occur twice, and the last one of a transaction may be another's.
        let uncertain = ["duplicate element", "G1b, intermediate read", "future read"];
        observed.direct.retain(|direct| !uncertain.contains(&direct.anomaly));
    }
    observed
}

/// Collects the reads of other transactions' writes, and compares reads with the transaction's own
/// writes.
fn read_steps<'t>(
    index: u32,
    transaction: &'t Transaction,
    numbers: &FxHashMap<&Value, usize>,
    keys: &mut [Key<'t>],
    direct: &mut Vec<Direct>,
) {
    /// For each key, the first value that was read, and the own appends since.
    type Known<'t> = (Option<&'t [Value]>, Vec<&'t Value>);
    let mut known: FxHashMap<&Value, Known<'_>> = FxHashMap::default();
    for (position, step) in transaction.steps.iter().enumerate() {
        let name = &step.key;
        let (before, own) = known.entry(name).or_default();
        let list = match &step.action {
            Action::Append(element) => {
                own.push(element);
                continue;
            }
            Action::Read(Some(list)) => list.elements().unwrap_or_default(),
            _ => continue,
        };
        keys[numbers[name]].answers.push((index, list));
        let later = transaction.steps[position + 1..].iter().filter(|later| later.key == step.key);
        let early = later.filter_map(|later| match &later.action {
            Action::Append(element) => list.contains(element).then_some(element),
            _ => None,
        });
        for element in early {
            let reason =
                format!("{element} is read in {name} before the same transaction appends it");
            direct.push(Direct::new("future read", Guarantee::ReadCommitted, &[index], reason));
        }
        let split = list.len().checked_sub(own.len());
        let split = split.filter(|split| list[*split..].iter().eq(own.iter().copied()));
        let is_same = |split: &usize| before.is_none_or(|before| before == &list[..*split]);
        if split.filter(is_same).is_none() {
            let shown = Value::List(list.to_vec());
            let reason = format!("it reads {name} = {shown} against its own steps");
            direct.push(Direct::new("internal", Guarantee::ReadAtomic, &[index], reason));
        }
        let others = &list[..split.unwrap_or(0)];
        if split.is_some() && !own.is_empty() {
            keys[numbers[name]].shown.push((index, list));
        }
        if split.is_some() && *before != Some(others) {
            *before = before.or(Some(others));
            keys[numbers[name]].reads.push((index, others));
        }
    }
}

impl<'t> Key<'t> {
    fn new(name: &'t Value) -> Self {
        let (appends, writers, reads, shown, answers) = Default::default();
        Self { name, appends, writers, reads, shown, answers }
    }

    /// The longest list that was read. All others have to be prefixes of it.
    fn longest(&self, direct: &mut Vec<Direct>) -> &'t [Value] {
        let all = || self.reads.iter().chain(&self.shown);
        let longest = all().max_by_key(|(_, list)| list.len());
        let Some((reader, longest)) = longest else { return &[] };
        let other = all().find(|(_, list)| !longest.starts_with(list));
        if let Some((other, list)) = other {
            let [list, longest] = [list, longest].map(|list| Value::List(list.to_vec()));
            let name = self.name;
            let reason =
                format!("{name} is read as {list} and as {longest}: neither begins the other");
            let breaks = Guarantee::ReadUncommitted;
            direct.push(Direct::new("incompatible order", breaks, &[*other, *reader], reason));
        }
        longest
    }

    /// Reports elements that were never appended, were aborted, or appear twice.
    fn check_elements(
        &self,
        longest: &[Value],
        transactions: &[Transaction],
        direct: &mut Vec<Direct>,
    ) {
        let mut checked: FxHashSet<&Value> = FxHashSet::default();
        let name = self.name;
        let mut checked_prefix = 0;
        for (reader, list) in &self.answers {
            if longest.starts_with(list) {
                if list.len() <= checked_prefix {
                    continue;
                }
                checked_prefix = list.len();
            }
            let mut own: FxHashSet<&Value> = FxHashSet::default();
            for element in *list {
                if !own.insert(element) {
                    let reason = format!("{name} contains {element} twice");
                    let breaks = Guarantee::ReadUncommitted;
                    direct.push(Direct::new("duplicate element", breaks, &[*reader], reason));
                }
                if !checked.insert(element) {
                    continue;
                }
                let Some(writer) = self.writers.get(element) else {
                    let reason =
                        format!("{element} is read in {name}, and no transaction appends it");
                    let breaks = Guarantee::NoUnwrittenReads;
                    direct.push(Direct::new("unwritten read", breaks, &[*reader], reason));
                    continue;
                };
                if transactions[*writer as usize].end == End::Aborted {
                    let reason = format!("{element} is read in {name}, and its append failed");
                    let (breaks, both) = (Guarantee::ReadCommitted, [*writer, *reader]);
                    direct.push(Direct::new("G1a, aborted read", breaks, &both, reason));
                }
            }
        }
    }

    /// Reports reads that end in the middle of another transaction.
    fn check_last(&self, direct: &mut Vec<Direct>) {
        let last: FxHashMap<u32, &Value> = self.appends.iter().copied().collect();
        for (reader, list) in &self.reads {
            let Some(element) = list.last() else { continue };
            let Some(writer) = self.writers.get(element) else { continue };
            if writer != reader && last[writer] != element {
                let reason = format!(
                    "{} is read up to {element}, and the same transaction appends {} later",
                    self.name, last[writer]
                );
                let (breaks, both) = (Guarantee::ReadCommitted, [*writer, *reader]);
                direct.push(Direct::new("G1b, intermediate read", breaks, &both, reason));
            }
        }
    }

    /// The elements in the order of the longest list, and then those that were never read.
    fn versions(&self, longest: &[Value], observed: &Observed) -> Versions {
        let writer = |element| self.writers.get(element).copied();
        let mut all = vec![Version::default()];
        all.extend(
            longest.iter().map(|element| Version { writer: writer(element), readers: vec![] }),
        );
        for (reader, list) in self.reads.iter().filter(|(_, list)| longest.starts_with(list)) {
            all[list.len()].readers.push(*reader);
        }
        let ordered = all.len();
        let shown: FxHashSet<&Value> = longest.iter().collect();
        for (writer, element) in &self.appends {
            let is_known = all[ordered..].last().is_some_and(|last| last.writer == Some(*writer));
            if observed.effective[*writer as usize] && !shown.contains(element) && !is_known {
                all.push(Version { writer: Some(*writer), readers: vec![] });
            }
        }
        Versions { key: self.name.clone(), all, ordered }
    }
}
