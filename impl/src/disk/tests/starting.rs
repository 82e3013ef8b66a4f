use holdfast_models::single_leader::{PersistentState, SingleLeader};

use super::faults::{US, open};
use super::run::runs;
use crate::disk::{Directory, Disk, DiskError, DiskIdentity, FaultyDisk, Store, Writing, inspect};
use crate::folder::Folder;

fn some_states() -> Vec<PersistentState> {
    runs(SingleLeader::majority(1), 1, 50).remove(0).into_iter().map(|(state, _)| state).collect()
}

#[test]
fn starts_are_counted_and_the_last_state_is_recovered() {
    let disk = FaultyDisk::default();
    for (index, state) in some_states().iter().take(5).enumerate() {
        let mut store = open(&disk).expect("it is our disk");
        assert_eq!(store.boot(), index as u64 + 1);
        store.write(state).expect("nothing fails");
        store.close().expect("nothing fails");
        assert_eq!(open(&disk.copy()).expect("it is our disk").durable(), Some(state));
    }
}

#[test]
fn the_disk_of_another_replica_or_cluster_is_refused() {
    let disk = FaultyDisk::default();
    open(&disk).expect("it is empty");
    let others = [
        (DiskIdentity { replica: 1, ..US }, "replica 0"),
        (DiskIdentity { cluster: 2, ..US }, "another cluster"),
    ];
    for (other, reason) in others {
        let refused =
            Store::<_, PersistentState>::open(disk.clone(), other, 1 << 20, Writing::AtOnce);
        let error = refused.err().expect("it is not theirs");
        assert!(matches!(error, DiskError::Foreign { .. }));
        assert!(error.to_string().contains(reason), "{error}");
    }
}

#[test]
fn a_disk_that_lacks_a_file_or_its_content_is_refused() {
    let states = some_states();
    // With one segment, and with later ones after a snapshot.
    for (count, files) in [(1, 3), (400, 4)] {
        let disk = FaultyDisk::default();
        let mut store = open(&disk).expect("it is empty");
        for state in states.iter().cycle().take(count) {
            store.write(state).expect("nothing fails");
            store.maintain().expect("nothing fails");
        }
        store.close().expect("nothing fails");
        let names = disk.list().expect("it is in memory");
        assert!(names.len() >= files, "{names:?}");
        // Folders of earlier releases lack this file: see `evidence.rs`.
        for name in names.into_iter().filter(|name| name != "synced") {
            let lacking = disk.copy();
            lacking.remove(&name).expect("it is there");
            assert!(open(&lacking).is_err(), "started without {name}");
            let emptied = disk.copy();
            emptied.truncate(&name, 0).expect("it is there");
            let error = open(&emptied).err().unwrap_or_else(|| panic!("started with no {name}"));
            assert!(error.to_string().contains(&name), "{name}: {error}");
        }
    }
}

/// A sector of zeros looks like a lost unsynced write, but later records state that it was synced.
#[test]
fn a_disk_that_has_lost_a_synced_sector_is_refused() {
    let (states, disk) = (some_states(), FaultyDisk::default());
    let mut store = open(&disk).expect("it is empty");
    for state in states.iter().rev().take(10) {
        store.write(state).and_then(|()| store.sync()).expect("nothing fails");
    }
    store.mark().expect("nothing fails");
    let name =
        disk.list().expect("it is in memory").into_iter().find(|name| name.starts_with("log"));
    let name = name.expect("it was written to");
    let content = disk.read(&name).expect("it is there");
    let sectors = content.len() / 512;
    assert!(sectors > 3, "{} bytes", content.len());
    for sector in 0..sectors {
        let lacking = disk.copy();
        lacking.overwrite(&name, sector as u64 * 512, &[0; 512]).expect("it is as long as that");
        assert!(open(&lacking).is_err(), "started without sector {sector} of {sectors}");
    }
}

#[test]
fn a_replica_with_a_full_disk_starts_after_an_unfinished_snapshot_is_removed() {
    let (states, disk) = (some_states(), FaultyDisk::default());
    let mut store = open(&disk).expect("it is empty");
    disk.limit(7_000);
    let mut keep = |state| store.write(state).and_then(|()| store.maintain());
    let last = states.iter().cycle().find(|state| keep(state).is_err());
    let names = disk.list().expect("it is in memory");
    assert!(names.iter().any(|name| name.starts_with("snapshot")), "{names:?}");
    assert!(names.iter().any(|name| name.ends_with("unfinished")), "{names:?}");
    assert_eq!(open(&disk).expect("there is room again").durable(), last);
}

#[test]
fn a_folder_is_locked_by_one_process_and_keeps_its_data() {
    let folder = Folder::new("disk");
    let states = some_states();
    {
        let directory = Directory::open(&folder.0).expect("it can be made");
        assert!(matches!(Directory::open(&folder.0), Err(DiskError::InUse)));
        let mut store =
            Store::open(directory, US, 4_000, Writing::Aside).expect("the folder is empty");
        for state in &states {
            store.write(state).expect("there is room");
            store.sync().expect("there is room");
            store.maintain().expect("there is room");
        }
        store.close().expect("there is room");
    }
    let directory = Directory::open(&folder.0).expect("no other process uses it");
    let seen = inspect(&directory).expect("it can be read");
    assert_eq!(seen.identity, Some(US));
    assert!(seen.to_string().contains("readable to the end"), "{seen}");
    let store = Store::<_, PersistentState>::open(directory, US, 4_000, Writing::Aside);
    assert_eq!(store.expect("it is ours").durable(), states.last());
}
