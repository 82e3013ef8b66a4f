//! Lets TTLs keep running while their keys are in a backup.
//!
//! Cluster time stands still in a backup, so a restored key that has long expired would be valid
//! again. A node therefore records how far the cluster time is behind the time of day, and
//! `node restore` converts all deadlines to times of day. It reads no clock for that, so every
//! machine restores the same state.

use std::fs::{self, File};
use std::path::Path;
use std::time::{SystemTime, UNIX_EPOCH};

use holdfast_models::single_leader::Durable;
use holdfast_models::vocabulary::StateMachine;

use crate::disk::lag::{record, recorded};
use crate::disk::{Directory, DiskError};

/// The store after the whole log.
pub(super) fn latest(durable: &Durable) -> StateMachine {
    let mut store = durable.snapshot.clone();
    durable.log.iter().for_each(|(_, entry)| store.apply(entry));
    store
}

/// Gives a `backup` a lag if its node has recorded none, by assuming that the log was last
/// `written` at its last timestamp.
pub(super) fn estimate(
    backup: &Directory,
    durable: &Durable,
    written: SystemTime,
) -> Result<(), DiskError> {
    let stamp = recorded(backup).is_none().then(|| latest(durable).timestamp()).flatten();
    let written = written.duration_since(UNIX_EPOCH).unwrap_or_default().as_millis() as u64;
    stamp
        .and_then(|(_, stamp)| written.checked_signed_diff(stamp.0))
        .map_or(Ok(()), |lag| record(backup, lag))
}

/// Converts the deadlines of a state that was read from `backup`. Returns false if that had to
/// assume a lag of 0.
pub(super) fn make_up(backup: &Directory, durable: &mut Durable) -> bool {
    let mut store = latest(durable);
    if store.timestamp().is_none() || !store.has_deadlines() {
        return true;
    }
    let lag = recorded(backup);
    store.reset_cluster_time(lag.unwrap_or(0));
    durable.log.compact_to(store.applied.position);
    durable.snapshot = store;
    lag.is_some()
}

/// Runs `read`, and then restores the modification times of the files in `backup`. Opening a store
/// touches its log, and a later [`estimate`] would then revive keys that have expired.
pub(super) fn keeping_times<T>(backup: &Path, read: impl FnOnce() -> T) -> T {
    let files = fs::read_dir(backup).into_iter().flatten().flatten();
    let times: Vec<_> =
        files.filter_map(|it| Some((it.path(), it.metadata().ok()?.modified().ok()?))).collect();
    let result = read();
    for (path, time) in times {
        // Opening the store may have removed the file.
        let _ = File::open(path).and_then(|file| file.set_modified(time));
    }
    result
}
