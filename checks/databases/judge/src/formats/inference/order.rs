//! Puts the entries of a client log in order. Normally this is the order of the lines. If the logs
//! of several clients were concatenated, it is the order of the entries' times.

use rustc_hash::FxHashMap;

use super::pairs::Entry;
use super::schema::Schema;
use crate::formats::Options;
use crate::history::{Clock, History, Operation};
use crate::input::Unusable;
use crate::value::Value;

/// Maps a signed time to an unsigned one, preserving the order.
pub(crate) const fn moment(time: i64) -> u64 {
    time.wrapping_sub(i64::MIN) as u64
}

/// Orders entries by time if the lines do not. Returns whether it did.
///
/// # Errors
///
/// If the time of a client goes back, which leaves the order unknown.
pub(crate) fn by_time(
    entries: &mut [Entry],
    options: &Options,
    clock: Clock,
) -> Result<bool, Unusable> {
    let is_timed = entries.iter().all(|entry| entry.time.is_some());
    if !is_timed || entries.is_sorted_by_key(|entry| entry.time) && !options.by_time {
        return Ok(false);
    }
    let mut last: FxHashMap<&Value, (i64, u32)> = FxHashMap::default();
    for entry in entries.iter() {
        let time = entry.time.unwrap_or_default();
        let (before, line) = last.insert(&entry.process, (time, entry.line)).unwrap_or((time, 0));
        if time >= before {
            continue;
        }
        if options.trusts_lines {
            return Ok(false);
        }
        let (before, time) = (clock.written(before), clock.written(time));
        let reason = format!(
            "the time of client {} goes back, from {before} in line {line} to {time}. If the lines are in \
             order, say `--columns ignore=` with the name of that field",
            entry.process
        );
        return Err(Unusable::at(entry.line, reason));
    }
    // Jepsen takes the time shortly before it writes the line, so a few entries may have changed
    // places. In joined logs, each client has its own part.
    let changes = entries.windows(2).filter(|pair| pair[0].process != pair[1].process).count();
    if options.trusts_lines && changes >= last.len() {
        return Ok(false);
    }
    for entry in entries {
        entry.at = moment(entry.time.unwrap_or_default());
    }
    Ok(true)
}

/// Rejects times that contradict each other.
///
/// # Errors
///
/// If a client's clock was set back, or durations have another unit than times.
pub(crate) fn check(history: &History, schema: &Schema) -> Result<(), Unusable> {
    check_clocks(history, schema.clock)?;
    schema.unitless_duration().map_or(Ok(()), |name| check_lengths(history, name))
}

/// Rejects a client whose clock was set back: an operation began and ended before the one in the
/// line before it. If that is so again and again, the lines are in another order.
fn check_clocks(history: &History, clock: Clock) -> Result<(), Unusable> {
    let mut last: FxHashMap<&str, &Operation> = FxHashMap::default();
    let mut back: Vec<(&Operation, &Operation)> = Vec::new();
    for operation in &history.operations {
        let before = last.insert(&operation.process, operation);
        let is_earlier = |before: &&Operation| {
            operation.call < before.call && operation.returned < before.returned
        };
        let before = before.filter(|_| operation.returned.is_some()).filter(is_earlier);
        back.extend(before.map(|before| (before, operation)));
    }
    let Some((before, first)) = back.first() else { return Ok(()) };
    if back.len() > 1 && back.len() * 5 >= history.operations.len() || &*first.process == "-" {
        return Ok(());
    }
    let [from, to] = [before, first].map(|one| clock.written(one.time.unwrap_or_default()));
    let reason = format!(
        "the clock of client {} goes back, from {from} in line {} to {to}, so the order of its operations is \
         not known. If only the lines are in another order, sort them by time",
        first.process, before.lines.0
    );
    Err(Unusable::at(first.lines.0, reason))
}

/// Rejects durations that seem to have another unit than the times: a client would have had two
/// operations at once.
fn check_lengths(history: &History, name: &str) -> Result<(), Unusable> {
    let mut last: FxHashMap<&str, u64> = FxHashMap::default();
    let wrong = history.operations.iter().find(|operation| {
        let end = operation.returned.unwrap_or(operation.call);
        let before = last.insert(&operation.process, end);
        &*operation.process != "-" && before.is_some_and(|before| operation.call < before)
    });
    wrong.map_or(Ok(()), |operation| {
        let reason = format!(
            "client {} begins an operation before its last one has ended, so `{name}` seems to have another unit \
             than the times. Say it, for example \
             `--columns duration_ms={name}`",
            operation.process
        );
        Err(Unusable::at(operation.lines.0, reason))
    })
}
