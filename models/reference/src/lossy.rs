//! Specifies what clients may see if updates can be lost or undone: no value is invented, and a
//! refused request has no effect.

use holdfast_contract::consistency::History;
use holdfast_contract::vocabulary::{Key, Operation, Outcome, Timed, Value};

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
            if can_show(history, answer, demand) {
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
