//! Tests that a disk saves in the order in which the models explore crashes.

use holdfast_models::single_leader::{Part, PersistentState, SAVING_ORDER};

use super::faults::open;
use super::run::{compacting, runs};
use crate::disk::{Disk, FaultyDisk, Injected, Operation};

/// Operations with their files.
type Recorded = Vec<(Operation, String)>;

/// Records the disk operations of a run with frequent compactions and snapshots. Returns the
/// operations that write each state, and all remaining operations.
fn recorded() -> (Vec<Recorded>, Recorded) {
    let disk = FaultyDisk::default();
    let mut store = open(&disk).expect("the disk is empty");
    let (mut writing, mut others) = (Vec::new(), Vec::new());
    for (durable, _) in runs(compacting(), 3, 700).remove(1) {
        others.extend(disk.record());
        store.write(&durable).expect("nothing fails");
        writing.push(disk.record());
        store.sync().and_then(|()| store.maintain()).expect("nothing fails");
    }
    others.extend(disk.record());
    (writing, others)
}

/// Epoch, vote, log, store and applied position change together: a crash finds all of them as
/// before, or none. A record may begin in the reserved part of the log and end behind it.
#[test]
fn a_state_is_written_as_one_record() {
    let (writing, _) = recorded();
    assert!(writing.len() > 40, "only {} states", writing.len());
    for operations in writing {
        let kinds: Vec<_> = operations.iter().map(|(operation, _)| *operation).collect();
        let is_one = matches!(
            &kinds[..],
            [Operation::Overwrite | Operation::Append] | [Operation::Overwrite, Operation::Append]
        );
        let is_in_log = operations.iter().all(|(_, name)| name.starts_with("log-"));
        assert!(is_one && is_in_log, "{operations:?}");
    }
}

/// A crash at any moment finds a snapshot with its position, and the log after it.
#[test]
fn the_log_is_removed_after_the_snapshot_is_durable_as_the_models_explore_it() {
    let (_, operations) = recorded();
    let mut replaced = Vec::new();
    let mut synced: Vec<&str> = Vec::new();
    let mut named = None;
    for (operation, name) in &operations {
        let content = name.trim_end_matches(".unfinished");
        match operation {
            Operation::Sync => synced.push(content),
            Operation::Rename if content.starts_with("snapshot-") => {
                assert!(synced.contains(&content), "{name} is not synced");
                named = Some(content);
            }
            Operation::SyncNames if named.take().is_some() => replaced.push(Part::Snapshot),
            Operation::Remove if content.starts_with("log-") => replaced.push(Part::Log),
            Operation::Append
            | Operation::Overwrite
            | Operation::Truncate
            | Operation::Rename
            | Operation::Remove
            | Operation::SyncNames => {}
        }
    }
    assert!(replaced.len() > 4, "{replaced:?}");
    assert!(replaced.chunks(2).all(|parts| parts == SAVING_ORDER), "{replaced:?}");
}

/// The number of synced records has a file of its own, which a power failure may keep while the log
/// loses its end.
#[test]
fn the_number_of_synced_records_is_written_after_the_log_is_synced() {
    let disk = FaultyDisk::default();
    let mut store = open(&disk).expect("the disk is empty");
    disk.record();
    for durable in states() {
        store.write(&durable).and_then(|()| store.sync()).expect("nothing fails");
        store.maintain().expect("nothing fails");
    }
    let (mut is_synced, mut counted) = (true, 0);
    for (operation, name) in disk.record() {
        match operation {
            Operation::Append | Operation::Overwrite if name.starts_with("log-") => {
                is_synced = false;
            }
            Operation::Sync if name.starts_with("log-") => is_synced = true,
            Operation::Overwrite if name == "synced" => {
                assert!(is_synced, "after {counted} times");
                counted += 1;
            }
            Operation::Append
            | Operation::Overwrite
            | Operation::Sync
            | Operation::Truncate
            | Operation::Rename
            | Operation::Remove
            | Operation::SyncNames => {}
        }
    }
    assert!(counted > 40, "only {counted} times");
}

/// The names of the snapshots on a disk.
fn snapshots(disk: &FaultyDisk) -> Vec<String> {
    let names = disk.list().expect("it is in memory").into_iter();
    names.filter(|name| name.starts_with("snapshot-") && !name.ends_with("unfinished")).collect()
}

/// The states of a run that compacts its log often.
fn states() -> Vec<PersistentState> {
    runs(compacting(), 3, 700).remove(1).into_iter().map(|(durable, _)| durable).collect()
}

/// A disk that failed at operation number `operation` while `states` were being written.
fn failed_at<'a>(
    operation: u64,
    mut states: impl Iterator<Item = &'a PersistentState>,
) -> FaultyDisk {
    let disk = FaultyDisk::default();
    disk.inject(operation, Injected::Failed);
    // Ignored: the failure is what the tests are about.
    let _ = open(&disk).and_then(|mut store| {
        states.try_for_each(|durable| {
            store.write(durable)?;
            store.sync()?;
            store.maintain()
        })
    });
    disk
}

/// The log begins at the latest snapshot. An older one, without the records in between, would be a
/// gap.
#[test]
fn an_unreadable_snapshot_is_not_replaced_by_an_older_one() {
    let states = states();
    let mut disks = (1..2_000).map(|operation| failed_at(operation, states.iter()));
    let disk = disks.find(|disk| snapshots(disk).len() > 1);
    let disk = disk.expect("a crash before the older one is removed leaves both");
    assert!(open(&disk.copy()).is_ok());
    let latest = snapshots(&disk).pop().expect("there are two");
    disk.flip(&latest, 100, 0);
    let error = open(&disk).err().expect("it is damaged");
    assert!(error.to_string().contains(&latest), "{error}");
}

/// The models drop a log that does not continue the snapshot. Here the log has the number of each
/// record.
#[test]
fn a_log_that_does_not_continue_the_snapshot_is_refused() {
    let states = states();
    let disk = failed_at(u64::MAX, states.iter());
    let other = failed_at(u64::MAX, states.iter().take(1).chain(&states));
    let latest = |disk: &FaultyDisk| {
        let mut names = disk.list().expect("it is in memory").into_iter();
        names.rfind(|name| name.starts_with("log-")).expect("there is one")
    };
    let name = latest(&disk);
    assert_eq!(name, latest(&other), "both have as many segments");
    assert!(open(&disk.copy()).is_ok());
    disk.remove(&name).expect("it is there");
    let content = other.read(&name).expect("it is there");
    disk.append(&name, &content).and_then(|()| disk.sync(&name)).expect("nothing fails");
    let error = open(&disk).err().expect("it is another log");
    assert!(error.to_string().contains("is where record"), "{error}");
}

/// The snapshot that replaces the old segments may have a name that is not durable yet.
#[test]
fn a_start_syncs_the_folder_before_it_removes_old_segments() {
    let disk = FaultyDisk::default();
    drop(open(&disk).expect("the disk is empty"));
    disk.append("log-0000000000000000", b"old").expect("nothing fails");
    disk.record();
    drop(open(&disk).expect("the disk is whole"));
    let operations: Vec<_> = disk.record().into_iter().map(|(operation, _)| operation).collect();
    let removal = operations.iter().position(|it| *it == Operation::Remove).expect("it is old");
    assert!(operations[..removal].contains(&Operation::SyncNames), "{operations:?}");
}
