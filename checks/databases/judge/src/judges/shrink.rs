//! Shrinks a history that is not linearizable to a minimal set of operations that still have no
//! valid order.

use crate::budget::Budget;
use crate::linear::{Call, Effect, Found, Object, search};
use crate::order::by_key;

/// The calls that have no common order, given that `stuck` does not fit after the others.
///
/// Every other call is relaxed: its observation is ignored, and its change may take effect at any
/// time or never. Every order of the whole history is also one of the relaxed history. So the
/// remaining calls prove the violation by themselves.
pub(super) fn smallest(
    object: &dyn Object,
    calls: &[Call],
    (stuck, core): (usize, Option<Vec<usize>>),
    budget: &Budget,
) -> Vec<usize> {
    let end = calls[stuck].end;
    // Later calls, and those that had not returned, are irrelevant.
    let counts = |call: &Call| call.end.is_some_and(|returned| Some(returned) <= end);
    let all = core.unwrap_or_else(|| (0..calls.len()).collect());
    let mut kept: Vec<usize> = all.into_iter().filter(|at| counts(&calls[*at])).collect();
    // Reads are removed first, since writes before the failed call explain more.
    let observes = |call: usize| object.effect(calls[call].step) == Effect::Observes;
    by_key(&mut kept, &|call| ((!observes(call) || call == stuck).into(), 0));
    let mut size = kept.len().div_ceil(2);
    while size > 0 {
        let mut from = 0;
        while from < kept.len() {
            let to = (from + size).min(kept.len());
            let mut fewer = kept.clone();
            fewer.drain(from..to);
            if budget.is_spent() {
                return kept;
            }
            let relaxed = relaxed(object, calls, &fewer, end);
            if let Found::Nothing { .. } = search(object, &relaxed, budget) {
                kept = fewer;
            } else {
                from = to;
            }
        }
        size = if size == 1 { 0 } else { size.div_ceil(2) };
    }
    kept
}

/// The calls up to the time `end`, all relaxed except those in `kept`.
fn relaxed(object: &dyn Object, calls: &[Call], kept: &[usize], end: Option<u64>) -> Vec<Call> {
    let mut strict = vec![false; calls.len()];
    kept.iter().for_each(|call| strict[*call] = true);
    let relaxed = calls.iter().zip(&strict).filter_map(|(call, strict)| {
        if *strict {
            return Some(*call);
        }
        let observes = object.effect(call.step) == Effect::Observes;
        let is_later = Some(call.begin) > end;
        let change = Call { step: call.step.unobserved(), begin: 0, end: None };
        (!observes && !is_later).then_some(change)
    });
    relaxed.collect()
}
