//! Checks transactions that write the same value to a key more than once. A read then does not
//! identify the transaction that it read from, so the checker has to search for a valid order.

use super::initial::Initial;
use super::objects::{Part, linearizable};
use crate::budget::Budget;
use crate::history::History;
use crate::judgement::Verdict;
use crate::linear::{Access, Step, Store};
use crate::transactions::{Action, End, Transaction};
use crate::value::Numbers;

/// Searches for one order of all transactions that keeps real time.
pub(super) fn strict_serializable(
    history: &History,
    transactions: &[Transaction],
    initial: &Initial,
    budget: &Budget,
) -> Verdict {
    let (mut keys, mut numbers) = (Numbers::default(), Numbers::default());
    let mut start = Vec::new();
    let mut accesses = Vec::with_capacity(transactions.len());
    for transaction in transactions {
        let mut access = Access::default();
        let mut known: Vec<u32> = Vec::new();
        for step in &transaction.steps {
            let key = keys.of(&step.key);
            if key as usize == start.len() {
                start.push(numbers.of(initial.of(Some(&step.key))));
            }
            match &step.action {
                Action::Write(value) | Action::Append(value) => {
                    access.writes.retain(|(written, _)| *written != key);
                    access.writes.push((key, numbers.of(value)));
                    known.push(key);
                }
                // Later reads of the key return the same value, or the transaction's own write.
                Action::Read(Some(value)) if !known.contains(&key) => {
                    access.reads.push((key, numbers.of(value)));
                    known.push(key);
                }
                Action::Read(_) => {}
            }
        }
        accesses.push(access);
    }
    let mut part = Part::new(Store::new(start, accesses));
    for (index, transaction) in (0..).zip(transactions) {
        if transaction.end != End::Aborted {
            let operation = &history.operations[transaction.operation];
            part.add(transaction.operation, operation, Step::Transaction(index));
        }
    }
    linearizable(history, budget, &mut std::iter::once(part), &mut Vec::new())
}
