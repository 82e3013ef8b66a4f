//! Checks histories from etcd's robustness tests, in which each reply carries a revision number.
//! The revision gives the position of the operation in the total order, so no search is needed.

use std::collections::BTreeMap;

use super::Case;
use crate::guarantee::Guarantee;
use crate::history::{History, Operation, Outcome};
use crate::judgement::{Evidence, Verdict};
use crate::order::{Moment, by_key, contradiction};
use crate::value::Value;

/// The changes of one revision: keys with their new values or deletions.
type Changes<'h> = Vec<(&'h Value, Option<&'h Value>)>;

/// The keys at one revision, each with its value and the revision of its last change.
type State<'h> = BTreeMap<&'h Value, (&'h Value, i64)>;

pub(super) fn judge(case: &mut Case<'_>) {
    let history = case.history;
    if !history.operations.iter().any(|operation| operation.answer().is_some()) {
        return case.nothing("no operation was answered");
    }
    case.assumed.push("Answers name revisions, and these are the order.".to_owned());
    case.decide(Guarantee::Linearizable, &|_| Log::new(history).judge());
}

struct Log<'h> {
    history: &'h History,
    changes: BTreeMap<i64, Changes<'h>>,
    /// The operation that was acknowledged with each new revision.
    makers: BTreeMap<i64, usize>,
}

fn list<'v>(value: &'v Value, path: &[&str]) -> &'v [Value] {
    let found = path.iter().try_fold(value, |value, name| value.field(name));
    found.and_then(Value::elements).unwrap_or_default()
}

fn number(value: &Value, path: &[&str]) -> Option<i64> {
    path.iter().try_fold(value, |value, name| value.field(name))?.number()
}

/// The writes of a transaction, in the branch that `failure` selects.
fn writes(input: &Value, failure: bool) -> Changes<'_> {
    let branch = if failure { "OperationsOnFailure" } else { "OperationsOnSuccess" };
    let steps = list(input, &["Txn", branch]).iter();
    steps
        .filter_map(|step| match step.field("Type")?.word()? {
            "put-operation" => {
                let put = step.field("Put")?;
                Some((put.field("Key")?, Some(put.field("Value")?)))
            }
            "delete-operation" => Some((step.field("Delete")?.field("Key")?, None)),
            _ => None,
        })
        .collect()
}

/// Whether the transaction took the branch for failed conditions.
fn took_failure(output: &Value) -> bool {
    output.field("Txn").and_then(|txn| txn.field("Failure")) == Some(&Value::Bool(true))
}

/// Whether an acknowledged operation created a revision.
fn changes_something(operation: &Operation, output: &Value) -> bool {
    let made = writes(&operation.input, took_failure(output));
    let results = list(output, &["Txn", "Results"]);
    let deleted = results.iter().any(|result| number(result, &["Deleted"]) > Some(0));
    made.iter().any(|(_, value)| value.is_some()) || !made.is_empty() && deleted
}

/// The position of an answer in the order: a revision is created before it is read.
fn place(operation: &Operation, output: &Value, revision: i64) -> u64 {
    2 * revision.max(0).cast_unsigned() + u64::from(!changes_something(operation, output))
}

/// The operations that were answered with a revision, each with its answer and that revision.
fn acknowledged(history: &History) -> impl Iterator<Item = (usize, &Operation, &Value, i64)> {
    history.operations.iter().enumerate().filter_map(|(index, operation)| {
        let output = operation.answer()?;
        Some((index, operation, output, number(output, &["Revision"])?))
    })
}

impl<'h> Log<'h> {
    fn new(history: &'h History) -> Self {
        let mut changes: BTreeMap<i64, Changes<'h>> = BTreeMap::new();
        for revision in &history.revisions {
            let change = (&revision.key, revision.value.as_ref());
            changes.entry(revision.number).or_default().push(change);
        }
        let mut makers = BTreeMap::new();
        for (index, operation, output, revision) in acknowledged(history) {
            if changes_something(operation, output) {
                makers.insert(revision, index);
                changes
                    .entry(revision)
                    .or_insert_with(|| writes(&operation.input, took_failure(output)));
            }
        }
        Self { history, changes, makers }
    }

    fn judge(&self) -> Verdict {
        if let Some(evidence) = self.duplicate().or_else(|| self.against_time()) {
            return evidence.into();
        }
        let known = acknowledged(self.history).map(|(.., revision)| revision);
        let last = known.chain(self.changes.keys().copied()).max().unwrap_or(1);
        if let Some(gap) = (2..=last).find(|revision| !self.changes.contains_key(revision)) {
            let reason = format!("revision {gap} is unknown: give the folder with `watch.json`");
            return Verdict::Undecided(reason);
        }
        self.contents().map_or(Verdict::Kept, Verdict::from)
    }

    /// Two operations that were acknowledged with the same new revision.
    fn duplicate(&self) -> Option<Evidence> {
        acknowledged(self.history).find_map(|(index, operation, output, revision)| {
            let maker = *self.makers.get(&revision)?;
            let is_second = maker != index && changes_something(operation, output);
            is_second.then(|| {
                let reason = format!("Both made revision {revision}.");
                Evidence::new("duplicate revision", vec![maker, index], reason)
            })
        })
    }

    /// Evidence against real time: revisions never decrease, and a new one is higher than all known
    /// ones. A revision without an acknowledged operation needs one without an answer that can have
    /// created it. Of several with the same effect, the one that was called first counts.
    fn against_time(&self) -> Option<Evidence> {
        let all = &self.history.operations;
        let is_open = |index: &usize| all[*index].outcome == Outcome::Unknown;
        let mut open: Vec<usize> = (0..all.len()).filter(is_open).collect();
        let has_leases = all.iter().any(|operation| operation.function.starts_with("lease"));
        let mut moments = Vec::new();
        for (revision, changes) in &self.changes {
            // A lease that runs out deletes its keys.
            let is_expiry = has_leases && changes.iter().all(|(_, value)| value.is_none());
            if self.makers.contains_key(revision) || is_expiry {
                continue;
            }
            let can_make = |index: &usize| {
                let input = &all[*index].input;
                same(&writes(input, false), changes) || same(&writes(input, true), changes)
            };
            let Some(maker) = open.iter().position(can_make).map(|at| open.remove(at)) else {
                let key = changes.first().map(|(key, _)| key.to_string()).unwrap_or_default();
                let reason = format!("Revision {revision} changes {key}, and no client did that.");
                return Some(Evidence::new("unwritten change", Vec::new(), reason));
            };
            // An operation without an answer was called before its revision was known.
            let place = 2 * revision.max(&0).cast_unsigned();
            moments.extend(Moment::both((all[maker].call, None), place, maker));
        }
        for (index, operation, output, revision) in acknowledged(self.history) {
            let place = place(operation, output, revision);
            moments.extend(Moment::both((operation.call, operation.returned), place, index));
        }
        let (first, second) = contradiction(moments)?;
        let reason = format!(
            "Revision {} was known before an operation began that answered with {}.",
            first.rank / 2,
            second.rank / 2
        );
        Some(Evidence::new("stale read", vec![first.operation, second.operation], reason))
    }

    /// Checks that each read returns the state of its revision, and each condition was evaluated on
    /// it.
    fn contents(&self) -> Option<Evidence> {
        let all: Vec<_> = acknowledged(self.history).collect();
        let mut answers: Vec<usize> = (0..all.len()).collect();
        by_key(&mut answers, &|answer| {
            let (_, operation, output, revision) = all[answer];
            (place(operation, output, revision), 0)
        });
        let mut state = State::new();
        let mut changes = self.changes.iter().peekable();
        for (index, operation, output, revision) in answers.into_iter().map(|one| all[one]) {
            let makes = changes_something(operation, output);
            // Conditions are evaluated before the operation creates its revision.
            let until = if makes { revision - 1 } else { revision };
            while let Some((at, changes)) = changes.next_if(|(at, _)| **at <= until) {
                for (key, value) in changes {
                    match value {
                        Some(value) => state.insert(key, (value, *at)),
                        None => state.remove(key),
                    };
                }
            }
            let revision_read = number(&operation.input, &["Range", "Revision"]).unwrap_or(0);
            let wrong =
                if revision_read == 0 { wrong_range(operation, output, &state) } else { None };
            let wrong = wrong.or_else(|| wrong_condition(operation, output, &state));
            if let Some(reason) = wrong {
                let reason = format!("At revision {revision}: {reason}");
                return Some(Evidence::new("wrong answer", vec![index], reason));
            }
        }
        None
    }
}

fn same(one: &Changes<'_>, other: &Changes<'_>) -> bool {
    one.len() == other.len() && one.iter().all(|change| other.contains(change))
}

fn wrong_range(operation: &Operation, output: &Value, state: &State<'_>) -> Option<String> {
    let range = operation.input.field("Range").filter(|range| !range.is_nil())?;
    let answer = output.field("Range").filter(|answer| !answer.is_nil())?;
    let start = range.field("Start")?;
    let end = range.field("End").and_then(Value::word).unwrap_or_default();
    let inside = |key: &&Value| match end {
        "" => *key == start,
        _ => *key >= start && key.word().is_some_and(|key| key < end),
    };
    let all: Vec<_> = state.iter().filter(|(key, _)| inside(key)).collect();
    let limit = number(range, &["Limit"]).filter(|limit| *limit > 0);
    let limit = limit.and_then(|limit| usize::try_from(limit).ok()).unwrap_or(usize::MAX);
    if number(answer, &["Count"]) != Some(all.len() as i64) {
        return Some(format!("{} keys are in the range, and the answer counts others.", all.len()));
    }
    let shown = list(answer, &["KVs"]);
    let differs = all.iter().take(limit).zip(shown).find(|((key, (value, revision)), shown)| {
        shown.field("Key") != Some(key)
            || shown.field("Value") != Some(value)
            || number(shown, &["ModRevision"]) != Some(*revision)
    });
    let missing = all.len().min(limit) != shown.len();
    let wrong = differs.map(|((key, (value, _)), _)| {
        let value = value.field("Value").unwrap_or(value);
        format!("{key} is {value}, and the answer shows another entry.")
    });
    wrong.or_else(|| missing.then(|| "the answer lacks keys.".to_owned()))
}

fn wrong_condition(operation: &Operation, output: &Value, state: &State<'_>) -> Option<String> {
    output.field("Txn").filter(|txn| !txn.is_nil())?;
    let conditions = list(&operation.input, &["Txn", "Conditions"]);
    let holds = conditions.iter().all(|condition| {
        let known = condition.field("Key").and_then(|key| state.get(key));
        let revision = known.map_or(0, |(_, revision)| *revision);
        number(condition, &["ExpectedRevision"]).is_none_or(|expected| expected == revision)
    });
    (holds == took_failure(output)).then(|| {
        let holds = if holds { "hold" } else { "do not hold" };
        format!("the conditions {holds}, and the transaction took the other branch.")
    })
}
