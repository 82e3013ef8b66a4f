//! Versions of each key, with the transactions that wrote and read them.

use crate::guarantee::Guarantee;
use crate::history::{History, Operation, Outcome};
use crate::input::Unusable;
use crate::value::Value;

/// One step of a transaction.
#[derive(Clone, Debug)]
pub struct Step {
    /// The key that the step accesses.
    pub key: Value,
    /// What the step does with the key.
    pub action: Action,
}

/// The action of a step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    /// A read with its result, or `None` if the result is unknown.
    Read(Option<Value>),
    /// A write that replaces the value.
    Write(Value),
    /// An append of an element to a list.
    Append(Value),
}

/// An operation of the history, parsed into reads, writes and appends.
#[derive(Clone, Debug)]
pub struct Transaction {
    /// The index of the operation in the history.
    pub operation: usize,
    /// The steps, in program order.
    pub steps: Vec<Step>,
    /// Whether the transaction committed.
    pub end: End,
}

/// The outcome of a transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// The transaction took effect.
    Committed,
    /// The transaction had no effect.
    Aborted,
    /// The client did not learn the outcome.
    Unknown,
}

/// One version of one key.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Version {
    /// The transaction that wrote the version. `None` for the initial version.
    pub writer: Option<u32>,
    /// The transactions that read it.
    pub readers: Vec<u32>,
}

/// The versions of a key.
#[derive(Clone, Debug, Default)]
pub struct Versions {
    /// The key to which the versions belong.
    pub key: Value,
    /// The versions. The first is the initial one.
    pub all: Vec<Version>,
    /// The number of versions in a known order. The others follow in an unknown order.
    pub ordered: usize,
}

/// A violation that is visible without a graph.
#[derive(Clone, Debug)]
pub struct Direct {
    /// The anomaly's name.
    pub anomaly: &'static str,
    /// The weakest guarantee that it violates.
    pub breaks: Guarantee,
    /// The explanation for the report.
    pub reason: String,
    /// The indices of the transactions involved.
    pub transactions: Vec<u32>,
}

impl Direct {
    pub(super) fn new(
        anomaly: &'static str,
        breaks: Guarantee,
        all: &[u32],
        reason: String,
    ) -> Self {
        Self { anomaly, breaks, reason, transactions: all.to_vec() }
    }
}

/// All observations of transactions.
#[derive(Clone, Debug, Default)]
pub struct Observed {
    /// All transactions. The other fields refer to them by index.
    pub transactions: Vec<Transaction>,
    /// For each transaction, whether it certainly took effect.
    pub effective: Vec<bool>,
    /// The versions of each key.
    pub keys: Vec<Versions>,
    /// Violations that are visible without a graph.
    pub direct: Vec<Direct>,
    /// Why versions cannot be distinguished, if so.
    pub ambiguous: Option<String>,
}

impl Observed {
    /// No observations yet. Committed transactions took effect.
    pub(super) fn new(transactions: Vec<Transaction>) -> Self {
        let effective = transactions.iter().map(|one| one.end == End::Committed).collect();
        Self { transactions, effective, ..Self::default() }
    }

    /// The index of a transaction's operation in the history.
    pub(crate) fn operation(&self, transaction: u32) -> usize {
        self.transactions[transaction as usize].operation
    }
}

/// Whether a value is a list of steps such as `[:r :x 1]`.
#[must_use]
pub(crate) fn is_transaction(value: &Value) -> bool {
    let Value::List(steps) = value else { return false };
    !steps.is_empty() && steps.iter().all(|step| parse_step(step, false).is_some())
}

fn parse_step(step: &Value, answered: bool) -> Option<Step> {
    let Value::List(parts) = step else { return None };
    let (name, key, value) = match parts.as_slice() {
        [name, key] => (name, key, None),
        [name, key, value] => (name, key, Some(value)),
        _ => return None,
    };
    let action = match (name.word()?, value) {
        ("r" | "read", value) => Action::Read(answered.then(|| value.cloned().unwrap_or_default())),
        ("w" | "write", Some(value)) => Action::Write(value.clone()),
        ("append", Some(value)) => Action::Append(value.clone()),
        _ => return None,
    };
    Some(Step { key: key.clone(), action })
}

/// Extracts the transactions of a history.
///
/// # Errors
///
/// If a value is not a list of reads, writes and appends.
pub fn transactions(history: &History) -> Result<Vec<Transaction>, Unusable> {
    let all = history.operations.iter().enumerate();
    all.map(|(index, operation)| transaction(index, operation)).collect()
}

fn transaction(index: usize, operation: &Operation) -> Result<Transaction, Unusable> {
    let (value, end) = match &operation.outcome {
        Outcome::Ok(answer) => (answer, End::Committed),
        Outcome::Failed(_) => (&operation.input, End::Aborted),
        Outcome::Unknown => (&operation.input, End::Unknown),
    };
    let value = if value.is_nil() { &operation.input } else { value };
    let steps = value.elements().and_then(|steps| {
        steps.iter().map(|step| parse_step(step, end == End::Committed)).collect()
    });
    let Some(steps) = steps else {
        let what = "a transaction such as [[:r :x nil] [:append :x 1]]";
        return Err(Unusable::expected(operation.lines.0, what, &value.to_string()));
    };
    Ok(Transaction { operation: index, steps, end })
}
