//! Tests of the space that a store takes on disk.

use holdfast_models::leaderless::{Cell, Durable, Register};
use holdfast_models::vocabulary::{Author, ClientId, Key, ReplicaId, RequestId, Value, Version};

use super::faults::US;
use crate::disk::files::Head;
use crate::disk::recovery::remove_before;
use crate::disk::snapshot::{LENGTHS, write};
use crate::disk::{Disk, FaultyDisk, Injected, Operation, Store, Writing};

const LIMIT: u64 = 100_000;

fn with(mut durable: Durable, key: u64, value: Option<usize>) -> Durable {
    let author = Author { client: ClientId(1), request: RequestId(key) };
    let version = Version { time: key, tick: 0, author, origin: ReplicaId(0) };
    let value = value.map(|length| Value::from("v".repeat(length).as_str()));
    let key = Key::from(key.to_string().as_str());
    durable.registers.insert(key, Register::of(Cell { version, value }));
    durable
}

/// The store's size decides whether more writes are accepted. So it has to shrink right after
/// deletions, and must not grow when one key is overwritten many times.
#[test]
fn the_size_follows_what_is_stored() {
    let disk = FaultyDisk::default();
    let store = Store::open(disk.clone(), US, 1 << 20, Writing::AtOnce).expect("it is empty");
    let (mut store, mut durable) = (store.limited(LIMIT), Durable::default());
    let mut write = |durable: &Durable| {
        store.write(durable).and_then(|()| store.maintain()).expect("nothing fails");
        store.size()
    };
    for _ in 0..1_000 {
        durable = with(durable, 1, Some(1_000));
        assert!(write(&durable) < LIMIT);
    }
    let mut keys = 1;
    while write(&durable) < LIMIT {
        keys += 1;
        durable = with(durable, keys, Some(1_000));
    }
    assert!(keys > 80, "{keys} keys of a thousand bytes");
    for key in 1..=keys {
        durable = with(durable, key, None);
    }
    assert!(write(&durable) < LIMIT / 2);
    disk.record();
    (0..9).for_each(|_| store.maintain().expect("nothing fails"));
    assert_eq!(disk.record(), [], "nothing has changed");
}

#[test]
fn after_an_interrupted_snapshot_the_size_counts_every_file_and_the_snapshot_is_repeated() {
    let open = |disk: &FaultyDisk| {
        Store::open(disk.clone(), US, 4_000, Writing::AtOnce).expect("it is ours")
    };
    let durable = with(Durable::default(), 1, Some(5_000));
    for operation in 1.. {
        let disk = FaultyDisk::default();
        let mut store = open(&disk);
        store.write(&durable).and_then(|()| store.sync()).expect("nothing fails");
        disk.inject(disk.operations() + operation, Injected::Failed);
        if store.maintain().is_ok() {
            return assert!(operation > 3, "a snapshot takes several operations");
        }
        let mut store: Store<_, Durable> = open(&disk);
        assert!(store.size() > 5_000, "{} bytes after operation {operation}", store.size());
        store.maintain().expect("nothing fails");
        let names = disk.list().expect("nothing fails");
        assert!(names.iter().any(|it| it.starts_with("snapshot-")), "{names:?}");
    }
}

/// The driver goes on while a thread writes the snapshot.
#[test]
fn a_snapshot_removes_no_file_that_is_being_written() {
    let disk = FaultyDisk::default();
    let being_written = "log-0000000000000003.unfinished";
    disk.append(being_written, b"head").expect("there is room");
    disk.record();
    write(&disk, (Head::new(US, 2), 1), &(), LENGTHS).expect("nothing fails");
    remove_before(&disk, 2).expect("nothing fails");
    let removed = disk.record().into_iter().find(|(done, _)| *done == Operation::Remove);
    assert_eq!(removed, None);
    assert!(disk.read(being_written).is_ok());
}
