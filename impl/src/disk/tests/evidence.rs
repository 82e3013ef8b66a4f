//! Tests that a disk with lost writes is detected.

use std::path::Path;

use holdfast_models::single_leader::{PersistentState, SingleLeader};

use super::faults::{US, open};
use super::run::runs;
use crate::disk::files::{BOOT, decode};
use crate::disk::recovery::used;
use crate::disk::{Directory, Disk, Evidence, FaultyDisk, Store, Writing};
use crate::folder::Folder;

/// Writes `count` records to a disk, each synced, and returns their states.
fn written<D: Disk>(disk: D, count: usize) -> Vec<PersistentState> {
    let states = runs(SingleLeader::majority(1), 1, 50).remove(0).into_iter();
    let states: Vec<_> = states.map(|(state, _)| state).take(count).collect();
    let mut store = Store::open(disk, US, 1 << 20, Writing::AtOnce).expect("the folder is empty");
    for state in &states {
        store.write(state).and_then(|()| store.sync()).expect("nothing fails");
    }
    states
}

fn log_of(disk: &FaultyDisk) -> (String, u64) {
    let names = disk.list().expect("it is in memory");
    let name = names.into_iter().find(|name| name.starts_with("log")).expect("there is one");
    let length = used(&disk.read(&name).expect("it is there"));
    (name, length as u64)
}

#[test]
fn a_log_that_lacks_synced_records_is_reported_until_the_next_sync() {
    let disk = FaultyDisk::default();
    let states = written(disk.clone(), 5);
    assert_eq!(open(&disk.copy()).expect("it is ours").evidence(), None);
    let (log, length) = log_of(&disk);
    disk.truncate(&log, length - 1).expect("it is there");
    let one_is_missing = Some(Evidence::Short { records: 1 });
    assert_eq!(open(&disk).expect("the rest can be read").evidence(), one_is_missing);
    let mut store = open(&disk).expect("the rest can be read");
    assert_eq!(store.evidence(), one_is_missing, "it was not heeded yet");
    assert_eq!(store.durable(), states.get(3));
    store.write(&states[4]).and_then(|()| store.sync()).expect("nothing fails");
    assert_eq!(open(&disk).expect("it is ours").evidence(), None);
}

/// Folders of earlier releases have no `synced` file.
#[test]
fn a_folder_of_an_earlier_release_gets_a_synced_file() {
    let disk = FaultyDisk::default();
    let states = written(disk.clone(), 5);
    disk.remove("synced").expect("it is there");
    let mut store = open(&disk).expect("it is ours");
    assert_eq!((store.evidence(), store.durable()), (None, states.last()));
    store.write(&states[0]).and_then(|()| store.sync()).expect("nothing fails");
    let (log, length) = log_of(&disk);
    disk.truncate(&log, length - 1).expect("it is there");
    assert!(open(&disk).expect("the rest can be read").evidence().is_some());
}

#[test]
fn a_copy_of_a_folder_is_detected() {
    let (folder, other) = (Folder::new("original"), Folder::new("copy"));
    let evidence = |path: &Path| {
        let directory = Directory::open(path).expect("no other process uses it");
        let store = Store::<_, PersistentState>::open(directory, US, 1 << 20, Writing::AtOnce);
        store.expect("it is ours").evidence()
    };
    written(Directory::open(&folder.0).expect("it can be made"), 5);
    assert_eq!(evidence(&folder.0), None);
    for file in std::fs::read_dir(&folder.0).expect("it is ours") {
        let file = file.expect("it is ours");
        std::fs::copy(file.path(), other.0.join(file.file_name())).expect("there is room");
    }
    assert_eq!(evidence(&other.0), Some(Evidence::Copied));
    assert_eq!(evidence(&folder.0), None);
}

#[test]
fn a_disk_that_tells_higher_numbers_does_so_after_a_restart_and_its_copies_do_not() {
    const EARLIER: u64 = 1 << 50;
    let disk = FaultyDisk::default();
    written(disk.clone(), 5);
    let copy = disk.copy();
    open(&disk).expect("it is ours").enter_anew(7, EARLIER).expect("nothing fails");
    let evidence = |disk: &FaultyDisk, heard| {
        let mut store = open(disk).expect("it is ours");
        store.was_heard_at(heard);
        store.evidence()
    };
    assert_eq!(evidence(&disk, EARLIER + 5), None);
    assert_eq!(evidence(&disk, EARLIER + 7), Some(Evidence::Short { records: 2 }));
    assert_eq!(evidence(&copy, EARLIER + 5), Some(Evidence::Copied));
    // As earlier releases read it.
    let boot = disk.read(BOOT).expect("it is there");
    assert_eq!(decode::<u64>(&boot, BOOT, US).expect("it begins with the count"), 4);
}
