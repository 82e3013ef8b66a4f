//! Decides linearizability without a search, for registers in which each value is written only once
//! (Gibbons and Korach 1997).
//!
//! In any valid order, a write and the reads of its value form one contiguous block. So value A
//! must come before value B if some operation on A returned before some operation on B was called.
//! If two values must each come before the other, no valid order exists. Otherwise, sorting the
//! values gives a valid order.

use rustc_hash::FxHashMap;

use super::{Call, Step};
use crate::order::by_key;

/// The operations on one value, with the earliest return and the latest call.
#[derive(Clone, Debug, Default)]
struct Zone {
    is_initial: bool,
    calls: Vec<usize>,
    write: Option<usize>,
    first_end: (u64, Option<usize>),
    last_begin: (u64, Option<usize>),
}

/// Returns a valid order, or calls that contradict each other. `None` if a value is written twice,
/// or there is a compare-and-set.
pub(super) fn order(calls: &[Call], initial: u32) -> Option<Result<Vec<usize>, Vec<usize>>> {
    let mut indices: FxHashMap<u32, usize> = FxHashMap::default();
    let mut zones: Vec<Zone> = Vec::new();
    for (index, call) in calls.iter().enumerate() {
        let (value, writes) = match call.step {
            // A read without an answer has no observation.
            Step::Read(_) if call.end.is_none() => continue,
            Step::Read(value) => (value, false),
            Step::Write(value) if value != initial => (value, true),
            _ => return None,
        };
        let position = *indices.entry(value).or_insert(zones.len());
        if position == zones.len() {
            zones.push(Zone { is_initial: value == initial, ..Zone::default() });
        }
        let zone = &mut zones[position];
        if writes && zone.write.replace(index).is_some() {
            return None;
        }
        zone.calls.push(index);
    }
    // A write without a return and without reads need not have taken effect.
    zones.retain(|zone| zone.calls.iter().any(|call| calls[*call].end.is_some()));
    let measured = zones.iter_mut().try_for_each(|zone| measure(zone, calls));
    Some(measured.and_then(|()| sort(&mut zones, calls)))
}

/// Computes the bounds of a zone. A value that is read before its write was called is an error.
fn measure(zone: &mut Zone, calls: &[Call]) -> Result<(), Vec<usize>> {
    // The initial value was written before all operations.
    let earliest = if zone.is_initial { 0 } else { u64::MAX };
    zone.first_end = (earliest, None);
    for index in zone.calls.iter().copied() {
        // Times begin at 1, after the initial value.
        let begin = calls[index].begin.saturating_add(1);
        let end = calls[index].end.map_or(u64::MAX, |end| end.saturating_add(1)).max(begin);
        if end < zone.first_end.0 || zone.first_end.0 == u64::MAX {
            zone.first_end = (end, Some(index));
        }
        if begin > zone.last_begin.0 {
            zone.last_begin = (begin, Some(index));
        }
    }
    let written = zone.write.map_or(earliest, |write| calls[write].begin.saturating_add(1));
    if zone.first_end.0 < written {
        return Err(zone.first_end.1.into_iter().chain(zone.write).collect());
    }
    Ok(())
}

fn sort(zones: &mut [Zone], calls: &[Call]) -> Result<Vec<usize>, Vec<usize>> {
    let is_forward = |zone: &Zone| zone.first_end.0 < zone.last_begin.0;
    let mut indices: Vec<usize> = (0..zones.len()).collect();
    by_key(&mut indices, &|zone| {
        let zone = &zones[zone];
        (zone.first_end.0.min(zone.last_begin.0), is_forward(zone).into())
    });
    // The last forward zone so far.
    let mut before: Option<&Zone> = None;
    for zone in indices.iter().map(|zone| &zones[*zone]) {
        let conflict = before.filter(|before| {
            before.first_end.0 < zone.last_begin.0 && zone.first_end.0 < before.last_begin.0
        });
        if let Some(before) = conflict {
            let ends = [before, zone].map(|zone| [zone.first_end.1, zone.last_begin.1, zone.write]);
            let mut core: Vec<usize> = ends.into_iter().flatten().flatten().collect();
            core.sort_unstable();
            core.dedup();
            return Err(core);
        }
        if is_forward(zone) {
            before = Some(zone);
        }
    }
    let mut order = Vec::with_capacity(calls.len());
    for zone in indices {
        let zone = &mut zones[zone];
        by_key(&mut zone.calls, &|call| ((zone.write != Some(call)).into(), calls[call].begin));
        order.append(&mut zone.calls);
    }
    Ok(order)
}
