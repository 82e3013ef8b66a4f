//! Measures staleness, which is the number of acknowledged writes that a read misses.

use super::access::{Access, access};
use super::initial::Initial;
use crate::history::{History, Operation};
use crate::judgement::Evidence;
use crate::value::Value;

/// The read that misses the most acknowledged writes of its key, with their number, if one misses
/// any.
///
/// A read may return a write if no acknowledged write followed it before the read began
/// (multi-writer regularity, Shao et al. 2011).
pub(super) fn stale(history: &History, initial: &Initial) -> Option<(usize, Evidence)> {
    let mut worst: Option<(usize, usize, &Value, Option<usize>)> = None;
    for operations in history.by_key() {
        let all: Vec<(usize, Access<'_>)> = operations
            .iter()
            .filter_map(|index| Some((*index, access(history, &history.operations[*index])?)))
            .collect();
        let name = history.operations[operations[0]].key.as_ref();
        let key = Key::new(history, &all, initial.of(name));
        for (index, found) in &all {
            let read = &history.operations[*index];
            let shown = match found {
                Access::Read(value) | Access::Swap(value, _) if read.returned.is_some() => *value,
                _ => continue,
            };
            let Some(stale) = key.stale(read, shown) else { continue };
            let most = worst.as_ref().map(|(most, ..)| *most);
            // An upper bound, without looking at each write.
            if most.is_some_and(|most| stale.between.len() <= most) {
                continue;
            }
            // A write is missed if it was called after the returned one had ended.
            let is_missed = |call: u64| stale.ended.is_none_or(|ended| call > ended);
            let missed = stale.between.iter().filter(|(_, call, _)| is_missed(*call)).count();
            if most.is_none_or(|most| missed > most) {
                worst = Some((missed, *index, shown, stale.latest));
            }
        }
    }
    let (missed, read, shown, latest) = worst?;
    Some((missed, evidence(history, read, shown, missed, latest)))
}

/// A stale read.
struct Stale<'k> {
    /// The end of the latest write that it can have returned, if there is one.
    ended: Option<u64>,
    /// The latest write that was acknowledged before the read began.
    latest: Option<usize>,
    /// The writes that returned after `ended`, and before the read began.
    between: &'k [(u64, u64, usize)],
}

struct Key<'h> {
    /// For each write by value, its call, and the latest return so far for that value.
    by_value: Vec<(&'h Value, u64, u64)>,
    /// The return, call and operation of each write that returned, sorted.
    returned: Vec<(u64, u64, usize)>,
    /// For each of these, the latest call among the writes up to it, with its operation.
    latest: Vec<(u64, usize)>,
    initial: &'h Value,
}

impl<'h> Key<'h> {
    fn new(history: &'h History, all: &[(usize, Access<'h>)], initial: &'h Value) -> Self {
        let mut by_value = Vec::new();
        let mut returned = Vec::new();
        for (index, found) in all {
            let Some(value) = found.written() else { continue };
            let write = &history.operations[*index];
            by_value.push((value, write.call, write.returned.unwrap_or(u64::MAX)));
            returned.extend(write.returned.map(|returned| (returned, write.call, *index)));
        }
        by_value.sort_unstable();
        for at in 1..by_value.len() {
            if by_value[at].0 == by_value[at - 1].0 {
                by_value[at].2 = by_value[at].2.max(by_value[at - 1].2);
            }
        }
        returned.sort_unstable();
        let mut latest: Vec<(u64, usize)> = Vec::new();
        for &(_, call, write) in &returned {
            let later = latest.last().copied().filter(|(known, _)| *known > call);
            latest.push(later.unwrap_or((call, write)));
        }
        Self { by_value, returned, latest, initial }
    }

    /// Whether the read is stale, or returns an unknown value.
    fn stale(&self, read: &Operation, shown: &Value) -> Option<Stale<'_>> {
        let end = read.returned.unwrap_or(u64::MAX);
        let count =
            self.by_value.partition_point(|(value, call, _)| (*value, *call) <= (shown, end));
        let last = count.checked_sub(1).map(|last| self.by_value[last]);
        let ended = last.filter(|(value, ..)| *value == shown).map(|(.., ended)| ended);
        let before = self.returned.partition_point(|(end, ..)| *end < read.call);
        let latest = self.latest[..before].last().copied();
        let is_fresh = match (ended, latest) {
            (Some(ended), Some((began, _))) => ended >= began,
            (Some(_), None) => true,
            (None, latest) => shown == self.initial && latest.is_none(),
        };
        if is_fresh {
            return None;
        }
        let old = |ended| self.returned[..before].partition_point(|(end, ..)| *end <= ended);
        let between = &self.returned[ended.map_or(0, old)..before];
        Some(Stale { ended, between, latest: latest.map(|(_, latest)| latest) })
    }
}

fn evidence(
    history: &History,
    read: usize,
    shown: &Value,
    missed: usize,
    latest: Option<usize>,
) -> Evidence {
    let all = &history.operations;
    let Some(latest) = latest.filter(|_| missed > 0) else {
        return super::facts::unexplained(history, read, shown);
    };
    let writes = if missed == 1 { "write" } else { "writes" };
    // The returned write, if there is one, shows the age of the value.
    let old = all.iter().position(|one| {
        one.key == all[read].key && access(history, one).and_then(Access::written) == Some(shown)
    });
    let operations = old.into_iter().chain([latest, read]).collect();
    let reason = format!("`{}` misses {missed} acknowledged {writes} of its key.", all[read]);
    let mut evidence = Evidence::new("stale read", operations, reason).at(all[read].key.as_ref());
    evidence.reasons.push(format!("`{}` returned before the read was called.", all[latest]));
    evidence
}
