//! Staleness: the number of acknowledged writes that a read misses.

use super::access::{Access, access};
use super::initial::Initial;
use crate::history::{History, Operation};
use crate::judgement::Evidence;
use crate::value::Value;

/// The read that misses the most acknowledged writes of its key, with their number, if one misses any.
///
/// A read may return a write if no acknowledged write followed it before the read began (multi-writer regularity,
/// Shao et al. 2011).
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
            if most.is_some_and(|most| key.at_most(read, &stale) <= most) {
                continue;
            }
            let missed = key.missed(read, &stale);
            if most.is_none_or(|most| missed > most) {
                worst = Some((missed, *index, shown, stale.latest));
            }
        }
    }
    let (missed, read, shown, latest) = worst?;
    Some((missed, evidence(history, read, shown, missed, latest)))
}

/// A stale read.
struct Stale {
    /// The end of the latest write that it can have returned, if there is one.
    ended: Option<u64>,
    /// The latest write that was acknowledged before the read began.
    latest: Option<usize>,
}

struct Key<'h> {
    /// For each write, the time of its return, and the latest call among the writes up to it, with its operation.
    latest: Vec<(u64, u64, usize)>,
    /// For each write by value, its call, and the latest return so far for that value.
    by_value: Vec<(&'h Value, u64, u64)>,
    /// The calls and returns of all writes.
    intervals: Vec<(u64, u64)>,
    ends: Vec<u64>,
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
        let intervals: Vec<(u64, u64)> =
            by_value.iter().map(|(_, call, end)| (*call, *end)).collect();
        let mut ends: Vec<u64> = intervals.iter().map(|(_, end)| *end).collect();
        ends.sort_unstable();
        by_value.sort_unstable();
        for at in 1..by_value.len() {
            if by_value[at].0 == by_value[at - 1].0 {
                by_value[at].2 = by_value[at].2.max(by_value[at - 1].2);
            }
        }
        returned.sort_unstable();
        for at in 1..returned.len() {
            if returned[at - 1].1 > returned[at].1 {
                (returned[at].1, returned[at].2) = (returned[at - 1].1, returned[at - 1].2);
            }
        }
        Self { latest: returned, by_value, intervals, ends, initial }
    }

    /// Whether the read is stale, or returns an unknown value.
    fn stale(&self, read: &Operation, shown: &Value) -> Option<Stale> {
        let end = read.returned.unwrap_or(u64::MAX);
        let count =
            self.by_value.partition_point(|(value, call, _)| (*value, *call) <= (shown, end));
        let last = count.checked_sub(1).map(|last| self.by_value[last]);
        let ended = last.filter(|(value, ..)| *value == shown).map(|(.., ended)| ended);
        let before = self.latest.partition_point(|(returned, ..)| *returned < read.call);
        let latest = before.checked_sub(1).map(|last| (self.latest[last].1, self.latest[last].2));
        let is_fresh = match (ended, latest) {
            (Some(ended), Some((began, _))) => ended >= began,
            (Some(_), None) => true,
            (None, latest) => shown == self.initial && latest.is_none(),
        };
        (!is_fresh).then(|| Stale { ended, latest: latest.map(|(_, latest)| latest) })
    }

    /// The number of writes that were called after the returned one had ended, and returned before the read began.
    fn missed(&self, read: &Operation, stale: &Stale) -> usize {
        let is_missed = |(call, end): &&(u64, u64)| {
            *end < read.call && stale.ended.is_none_or(|ended| *call > ended)
        };
        self.intervals.iter().filter(is_missed).count()
    }

    /// An upper bound of that number, without looking at each write.
    fn at_most(&self, read: &Operation, stale: &Stale) -> usize {
        let returned = self.ends.partition_point(|end| *end < read.call);
        let old = stale.ended.map_or(0, |ended| self.ends.partition_point(|end| *end <= ended));
        returned.saturating_sub(old)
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
