//! Lets TTLs keep running while their keys are in a backup.
//!
//! Cluster time stands still in a backup, so a restored key that has long expired would be valid again. `node backup` therefore records
//! the time of day that belongs to the last timestamp, and `node restore` converts all deadlines to times of day. It reads no clock for
//! that, so every machine restores the same state.

use std::fs;
use std::io::{self, Write};
use std::path::Path;
use std::time::{SystemTime, UNIX_EPOCH};

use holdfast_models::single_leader::Durable;
use holdfast_models::vocabulary::{StateMachine, Timestamp};

use crate::private;

/// A file with two numbers of milliseconds: a cluster time, and the time of day at which the log with that timestamp was last written.
const FILE: &str = "cluster-time";

/// The store after the whole log.
pub(super) fn latest(durable: &Durable) -> StateMachine {
    let mut store = durable.snapshot.clone();
    durable.log.iter().for_each(|(_, entry)| store.apply(entry));
    store
}

/// Records the times in a `backup`, unless it has them from an earlier backup of the same state.
pub(super) fn record(backup: &Path, durable: &Durable, written: SystemTime) -> io::Result<()> {
    let Some((_, stamp)) = latest(durable).timestamp() else { return Ok(()) };
    if recorded(backup, stamp).is_some() {
        return Ok(());
    }
    // Ignored: usually there is none.
    let _ = fs::remove_file(backup.join(FILE));
    let mut file = private::new_file().open(backup.join(FILE))?;
    writeln!(
        file,
        "{} {}",
        stamp.0,
        written.duration_since(UNIX_EPOCH).unwrap_or_default().as_millis()
    )?;
    file.sync_all()
}

/// How far the timestamp `stamp` was behind the time of day.
fn recorded(backup: &Path, stamp: Timestamp) -> Option<i64> {
    let text = fs::read_to_string(backup.join(FILE)).ok()?;
    let time_of_day: u64 = text.strip_prefix(&format!("{} ", stamp.0))?.trim().parse().ok()?;
    time_of_day.checked_signed_diff(stamp.0)
}

/// Converts the deadlines of a state that was read from `backup`. Returns false if that had to assume a lag of 0.
pub(super) fn make_up(backup: &Path, durable: &mut Durable) -> bool {
    let mut store = latest(durable);
    let Some((_, stamp)) = store.timestamp().filter(|_| store.has_deadlines()) else { return true };
    let lag = recorded(backup, stamp);
    store.reset_cluster_time(lag.unwrap_or(0));
    durable.log.compact_to(store.applied.position);
    durable.snapshot = store;
    lag.is_some()
}
