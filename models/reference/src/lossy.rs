//! Specifies what clients may see if updates can be lost or undone: no value is invented, and a
//! refused request has no effect.

use crate::consistency::History;
use holdfast_contract::vocabulary::{Edit, Key, Operation, Outcome, Timed, Value};

use crate::call::Call;
use crate::durability::{Demand, can_show};
use crate::model::Verdict;
use crate::register::is_special;

/// Checks each value that `calls` have seen.
pub(crate) fn check(history: &History, calls: &[Call<'_>], demand: Demand) -> Verdict {
    for call in calls {
        let record = &history.sessions()[call.id.session][call.id.index];
        for (key, value) in seen(call).iter().filter(|(key, _)| !is_special(key)) {
            let answer = (record, key, value.as_ref());
            if can_show(history, answer, demand) || is_element(calls, call, value.as_ref()) {
                continue;
            }
            return call.is_wrong(match demand {
                Demand::Freshness if can_show(history, answer, Demand::Least) => {
                    format!("a later update of {key} had been acknowledged")
                }
                Demand::Freshness
                | Demand::NoInvention
                | Demand::Least
                | Demand::LeastWithLosses => {
                    format!("no accepted request can have written that to {key}")
                }
            });
        }
    }
    Verdict::Allowed
}

/// Whether `read` may show `value` as a sibling because its key is also a set or a text. A text is
/// one value there.
fn is_element(calls: &[Call<'_>], read: &Call<'_>, value: Option<&Value>) -> bool {
    let brings = |call: &Call<'_>| match call.operation {
        Operation::Edit { edit: Edit::Include(element), .. } => value == Some(element),
        Operation::Edit { edit: Edit::Insert { element, .. }, .. } => {
            value.is_some_and(|it| it.as_bytes().starts_with(element.as_bytes()))
        }
        _ => false,
    };
    let is_possible =
        |it: &&Call<'_>| it.operation.key() == read.operation.key() && !read.precedes(it);
    matches!(read.outcome, Some(Outcome::Siblings(_)))
        && calls.iter().filter(is_possible).any(brings)
}

/// The keys and values that the answer to `call` reveals.
fn seen(call: &Call<'_>) -> Vec<(Key, Option<Value>)> {
    let one = |key: &Key, value: Option<Value>| vec![(key.clone(), value)];
    match (call.operation, call.outcome) {
        (Operation::Read { key } | Operation::Take { key }, Some(Outcome::Found(value))) => {
            one(key, value.clone())
        }
        (Operation::Read { key } | Operation::Take { key }, Some(Outcome::Siblings(values))) => {
            values.iter().map(|it| (key.clone(), Some(it.clone()))).collect()
        }
        (Operation::Add { key, .. }, Some(Outcome::Counted(sum))) => one(key, Some((*sum).into())),
        (Operation::CompareAndSet { key, expected, .. }, Some(Outcome::Swapped(true))) => {
            one(key, expected.clone())
        }
        (Operation::Transact { reads, .. }, Some(Outcome::Transacted(values))) => {
            reads.iter().cloned().zip(values.iter().cloned()).collect()
        }
        (other, Some(Outcome::Transacted(values))) => {
            Timed::of(other).map(|it| it.key).into_iter().zip(values.iter().cloned()).collect()
        }
        (_, _) => Vec::new(),
    }
}
