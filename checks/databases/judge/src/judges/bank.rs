//! Checks bank histories. Transfers do not change the total of all accounts, so every read of all
//! accounts must return the same total.

use super::Case;
use crate::guarantee::Guarantee;
use crate::judgement::Evidence;
use crate::value::Value;

pub(super) fn judge(case: &mut Case<'_>) {
    let history = case.history;
    let mut first: Option<(usize, i64)> = None;
    let mut wrong = None;
    let mut negative = 0;
    for (index, operation) in history.operations.iter().enumerate() {
        let Some(Value::Map(accounts)) = operation.answer() else { continue };
        if &*operation.function == "transfer" {
            continue;
        }
        let balances: Option<Vec<i64>> =
            accounts.iter().map(|(_, balance)| balance.number()).collect();
        let Some(balances) = balances else { continue };
        negative += usize::from(balances.iter().any(|balance| *balance < 0));
        let total = balances.iter().fold(0_i64, |sum, balance| sum.saturating_add(*balance));
        let (read, expected) = *first.get_or_insert((index, total));
        if total != expected && wrong.is_none() {
            let reason = format!("The accounts add up to {total}; before it was {expected}.");
            wrong = Some(Evidence::new("wrong total", vec![read, index], reason));
        }
    }
    let Some((_, total)) = first else { return case.nothing("no read of all accounts") };
    case.assumed.push(format!("The total is {total}, as in the first read."));
    if negative > 0 {
        case.measured
            .push(format!("Balances are below 0 in {negative} reads, which is not judged."));
    }
    case.broken_if(Guarantee::ConstantTotal, &|| wrong.clone());
}
