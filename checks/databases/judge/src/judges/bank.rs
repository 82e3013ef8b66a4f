//! Checks bank histories. Transfers do not change the total of all accounts, so every read of all
//! accounts must return the same total.

use super::Case;
use crate::guarantee::Guarantee;
use crate::judgement::{Evidence, Verdict};
use crate::value::Value;

/// The balances in a reply, of which some may be nil. `None` if the reply has another shape.
pub(super) fn balances(answer: &Value) -> Option<Vec<Option<i64>>> {
    let balance = |it: &Value| if it.is_nil() { Some(None) } else { it.number().map(Some) };
    match answer {
        Value::Map(accounts) => accounts.iter().map(|(_, it)| balance(it)).collect(),
        list => list.elements()?.iter().map(balance).collect(),
    }
}

pub(super) fn judge(case: &mut Case<'_>) {
    let history = case.history;
    let given = case.question.initial.as_ref().and_then(Value::number);
    let (mut first, mut wrong, mut negative) = (None, None, 0);
    for (index, operation) in history.operations.iter().enumerate() {
        let Some(answer) = operation.answer().filter(|_| &*operation.function == "read") else {
            continue;
        };
        let Some(balances) = balances(answer).into_iter().flatten().collect::<Option<Vec<_>>>()
        else {
            let reason = "The balance of an account is nil.".to_owned();
            wrong.get_or_insert_with(|| Evidence::new("missing balance", vec![index], reason));
            continue;
        };
        negative += usize::from(balances.iter().any(|balance| *balance < 0));
        let total = balances.iter().fold(0_i64, |sum, balance| sum.saturating_add(*balance));
        let (read, expected) = *first.get_or_insert((index, given.unwrap_or(total)));
        if total != expected && wrong.is_none() {
            let reason = format!("The accounts add up to {total}; before it was {expected}.");
            let reads = if given.is_some() { vec![index] } else { vec![read, index] };
            wrong = Some(Evidence::new("wrong total", reads, reason));
        }
    }
    match first {
        None if wrong.is_none() => return case.nothing("no read of all accounts"),
        Some((_, total)) if given.is_none() => {
            case.assumed.push(format!("The total is {total}, as in the first read."));
        }
        Some(_) | None => {}
    }
    if negative > 0 {
        case.measured
            .push(format!("Balances are below 0 in {negative} reads, which is not judged."));
    }
    let verdict = match (wrong, first) {
        (Some(evidence), _) => evidence.into(),
        (None, Some((read, total))) if given.is_none() && is_only_read(case, read) => {
            Verdict::Undecided(format!(
                "only one read shows the total: say `--initial {total}` if the accounts began with that"
            ))
        }
        (None, Some((_, total)))
            if given.is_none() && !case.question.begins_with_any && !is_read_at_first(case) =>
        {
            Verdict::Undecided(format!(
                "money may have been lost before the first read: say `--initial {total}` if the accounts began with that"
            ))
        }
        (None, _) => Verdict::Kept,
    };
    case.answer(&[Guarantee::ConstantTotal], &verdict);
}

/// Whether a read has returned before any transfer began, so that it shows the initial total.
fn is_read_at_first(case: &Case<'_>) -> bool {
    let (reads, transfers): (Vec<_>, Vec<_>) =
        case.history.operations.iter().partition(|it| &*it.function == "read");
    let mut ends = reads.iter().filter_map(|it| it.answer().and(it.returned));
    ends.any(|end| transfers.iter().all(|it| end < it.call))
}

/// Whether the first read of all accounts is also the last, so that it is compared with nothing.
fn is_only_read(case: &Case<'_>, first: usize) -> bool {
    let mut later = case.history.operations[first + 1..].iter();
    !later.any(|it| &*it.function == "read" && it.answer().is_some())
}
