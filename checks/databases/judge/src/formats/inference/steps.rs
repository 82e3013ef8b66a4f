//! Assembles transactions from logs that have one entry for each statement, which is common in
//! tests of SQL stores.

use std::rc::Rc;

use rustc_hash::FxHashMap;

use super::whole::unpack_answers;
use crate::formats::words::endings::End;
use crate::formats::words::operations::asks;
use crate::history::{History, Operation, Outcome};
use crate::input::Unusable;
use crate::value::Value;

/// A transaction that is being joined.
struct Joined {
    operation: Operation,
    steps: Vec<Value>,
    end: End,
    has_committed: bool,
}

/// Whether an operation begins or ends a transaction.
fn is_frame(function: &str) -> bool {
    matches!(function, "begin" | "commit" | "rollback")
}

/// Groups statements into transactions, if the history consists of statements. `numbers` has any
/// logged transaction ids.
pub(crate) fn join_statements(history: &mut History, numbers: Vec<Value>) -> Result<(), Unusable> {
    if !are_statements(&history.operations, &numbers) {
        return Ok(());
    }
    unpack_answers(history)?;
    history.first_reads = first_reads(&history.operations);
    let numbers = numbers.into_iter().chain(std::iter::repeat(Value::Nil));
    history.operations = join(std::mem::take(&mut history.operations), numbers)?;
    Ok(())
}

/// By key, what was read before any statement wrote.
fn first_reads(statements: &[Operation]) -> Vec<(Value, Value)> {
    let mut written: FxHashMap<&Option<Value>, u64> = FxHashMap::default();
    let is_write = |one: &&Operation| !(asks(&one.function) || is_frame(&one.function));
    for write in statements.iter().filter(is_write) {
        let first = written.entry(&write.key).or_insert(write.call);
        *first = write.call.min(*first);
    }
    let mut found: FxHashMap<&Option<Value>, &Value> = FxHashMap::default();
    for read in statements.iter().filter(|one| asks(&one.function)) {
        let is_first = read.returned < Some(written.get(&read.key).copied().unwrap_or(u64::MAX));
        if let Some(value) = read.answer().filter(|_| is_first) {
            found.entry(&read.key).or_insert(value);
        }
    }
    let found = found.into_iter();
    found.map(|(key, value)| (key.clone().unwrap_or_default(), value.clone())).collect()
}

/// Whether some operations are statements of transactions: they have numbers, or stand between
/// `begin` and `commit`.
fn are_statements(operations: &[Operation], numbers: &[Value]) -> bool {
    numbers.iter().any(|number| !number.is_nil())
        || operations.iter().any(|operation| is_frame(&operation.function))
}

/// Joins the statements of each transaction. One without a number is a transaction itself.
fn join(
    operations: Vec<Operation>,
    numbers: impl Iterator<Item = Value>,
) -> Result<Vec<Operation>, Unusable> {
    let has_commits = operations.iter().any(|operation| &*operation.function == "commit");
    let mut joined: Vec<Joined> = Vec::new();
    let mut indices: FxHashMap<(Rc<str>, Value), usize> = FxHashMap::default();
    // A `begin` without a transaction id opens a transaction for the client's following statements.
    let mut open: FxHashMap<Rc<str>, Value> = FxHashMap::default();
    for (at, (operation, number)) in operations.into_iter().zip(numbers).enumerate() {
        let process = Rc::clone(&operation.process);
        if number.is_nil() && &*operation.function == "begin" {
            open.insert(Rc::clone(&process), Value::text(&format!("begin {at}")));
        }
        let number = if number.is_nil() { open.get(&process).cloned() } else { Some(number) };
        // A statement outside a transaction commits by itself.
        let is_open = has_commits && number.is_some();
        let ends = matches!(&*operation.function, "commit" | "rollback");
        let new = joined.len();
        let index = number
            .map_or(new, |number| *indices.entry((Rc::clone(&process), number)).or_insert(new));
        if index == new {
            joined.push(Joined::new(&operation, is_open));
        }
        joined[index].add(&operation)?;
        if ends {
            open.remove(&process);
        }
    }
    Ok(joined.into_iter().filter(|one| !one.steps.is_empty()).map(Joined::finish).collect())
}

impl Joined {
    fn new(first: &Operation, is_open: bool) -> Self {
        let has_committed = !is_open;
        let operation = Operation { key: None, function: "txn".into(), ..first.clone() };
        Self { operation, steps: Vec::new(), end: End::Ok, has_committed }
    }

    fn add(&mut self, statement: &Operation) -> Result<(), Unusable> {
        let whole = &mut self.operation;
        whole.call = whole.call.min(statement.call);
        whole.returned = statement.returned.max(whole.returned);
        if statement.lines.0 != whole.lines.0 {
            whole.lines.1 = Some(statement.lines.0);
        }
        let end = match &statement.outcome {
            Outcome::Ok(_) => End::Ok,
            // Whether a failed statement aborts its transaction depends on the store.
            Outcome::Failed(_) if &*statement.function != "commit" => End::Unknown,
            Outcome::Failed(_) => End::Failed,
            Outcome::Unknown => End::Unknown,
        };
        self.end = self.end.max(end);
        let key = statement.key.clone().unwrap_or_default();
        let step = match &*statement.function {
            "begin" => return Ok(()),
            "commit" => {
                self.has_committed = true;
                return Ok(());
            }
            "rollback" => {
                (self.has_committed, self.end) = (true, End::Failed);
                return Ok(());
            }
            "read" | "get" => ("r", statement.answer().cloned().unwrap_or_default()),
            "write" | "put" | "set" | "insert" => ("w", statement.input.clone()),
            "delete" => ("w", Value::Nil),
            "append" => ("append", statement.input.clone()),
            other => {
                let reason = format!(
                    "`{other}` in a transaction is not known; there are read, write and append"
                );
                return Err(Unusable::at(statement.lines.0, reason));
            }
        };
        self.steps.push(Value::List(vec![Value::text(step.0), key, step.1]));
        Ok(())
    }

    fn finish(self) -> Operation {
        let Self { mut operation, steps, end, has_committed } = self;
        let steps = Value::List(steps);
        operation.input = steps.clone();
        operation.outcome = match end {
            End::Ok if has_committed => Outcome::Ok(steps),
            End::Failed => Outcome::Failed(Value::Nil),
            End::Ok | End::Unknown => Outcome::Unknown,
        };
        if operation.outcome == Outcome::Unknown {
            operation.returned = None;
        }
        operation
    }
}
