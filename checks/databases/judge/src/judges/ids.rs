//! Checks that no two requests for a unique id return the same id.

use rustc_hash::FxHashMap;

use super::Case;
use crate::guarantee::Guarantee;
use crate::judgement::Evidence;
use crate::value::Value;

pub(super) fn judge(case: &mut Case<'_>) {
    let mut known: FxHashMap<&Value, Vec<usize>> = FxHashMap::default();
    for (index, operation) in case.history.operations.iter().enumerate() {
        if let Some(id) = operation.answer() {
            known.entry(id).or_default().push(index);
        }
    }
    if known.is_empty() {
        return case.nothing("no id was handed out");
    }
    let twice = known.iter().filter(|(_, operations)| operations.len() > 1);
    let first = twice.min_by_key(|(_, operations)| operations[1]);
    let evidence = first.map(|(id, operations)| {
        let reason = format!("{id} was handed out {} times.", operations.len());
        Evidence::new("duplicate id", operations.clone(), reason)
    });
    case.broken_if(Guarantee::UniqueIds, &|| evidence.clone());
}
