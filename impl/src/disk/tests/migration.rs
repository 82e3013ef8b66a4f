//! Tests that a folder of a former format survives a power failure at any point of its migration.

use std::process::Command;

use holdfast_models::multi_leader::{convergent, home_region, locking};
use holdfast_models::{leaderless, single_leader};

use crate::disk::files::{FORMAT, IDENTITY, read_head};
use crate::disk::{CrashDamage, Disk, FaultyDisk, Injected, Journal, Store, Writing, inspect};
use crate::random::Random;

const RELEASE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/frozen/0.7.0-4bb8b8ba.tar.gz");

/// A disk with the frozen `folder` of release 0.7.0.
fn frozen(folder: &str) -> FaultyDisk {
    let tar = |mode, path: &str| {
        let output = Command::new("tar").args([mode, RELEASE, path]).output();
        output.expect("tar is installed").stdout
    };
    let disk = FaultyDisk::default();
    for path in String::from_utf8(tar("-tzf", folder)).expect("the names are text").lines() {
        if let Some((_, name)) = path.rsplit_once('/').filter(|(_, name)| !name.is_empty()) {
            disk.append(name, &tar("-xzOf", path))
                .and_then(|()| disk.sync(name))
                .expect("it is in memory");
        }
    }
    disk.sync_names().expect("it is in memory");
    disk
}

fn state<J: Journal>(disk: &FaultyDisk) -> Option<J> {
    let identity = inspect(disk).ok()?.identity?;
    Store::<_, J>::open(disk.clone(), identity, u64::MAX, Writing::AtOnce).ok()?.durable().cloned()
}

fn format_of(disk: &FaultyDisk, name: &str) -> u32 {
    read_head(&disk.read(name).expect("it is listed"), name).expect("it has a head").0.format
}

/// Returns the migrated state of `folder`, which has to be the same after any power failure.
fn migrated<J: Journal>(folder: &str) -> J {
    let old = frozen(folder);
    let whole = old.copy();
    let expected: J = state(&whole).expect("the folder opens");
    assert!(format_of(&old, IDENTITY) < FORMAT && format_of(&whole, IDENTITY) == FORMAT);
    for operation in old.operations() + 1..=whole.operations() + 1 {
        for damage in CrashDamage::ALL {
            let disk = old.copy();
            disk.inject(operation, Injected::Failed);
            drop(state::<J>(&disk));
            disk.crash(*damage, &mut Random::new(operation));
            let logs = disk.list().expect("it is in memory");
            let logs = logs.iter().filter(|it| it.starts_with("log-") && !it.contains('.'));
            let newest = logs.map(|it| format_of(&disk, it)).max();
            assert!(
                newest <= Some(format_of(&disk, IDENTITY).max(4)),
                "an older release would read on"
            );
            disk.inject(u64::MAX, Injected::Failed);
            assert_eq!(state(&disk).as_ref(), Some(&expected), "{folder}, {operation}, {damage:?}");
        }
    }
    expected
}

#[test]
fn a_power_failure_during_a_migration_changes_no_state() {
    migrated::<single_leader::PersistentState>("single-leader/replica-0");
    migrated::<leaderless::Durable>("leaderless/replica-0");
    migrated::<convergent::Durable>("convergent/replica-0");
    migrated::<home_region::Durable>("home-region/replica-0");
    migrated::<locking::Durable>("locking/replica-0");
}

#[test]
fn generations_move_into_their_fields() {
    let merging: convergent::Durable = migrated("convergent-recovered/replica-0");
    let generation = merging.generations.current;
    assert!(generation > 1 << 40 && generation == merging.generations.proposed);
    assert!(merging.removed.is_empty());
    let incarnations = merging.incarnations.iter().map(|it| (it.replica.0, it.generation));
    assert_eq!(Vec::from_iter(incarnations), [(2, generation)]);

    let region: home_region::Durable = migrated("home-region-recovered/replica-0");
    assert!(region.generations.current > 1 << 40);
    assert!(region.answered.iter().all(|(client, _)| client.0 < u64::MAX - 1));
}

#[test]
fn a_recovery_goes_on_after_a_migration() {
    assert!(
        migrated::<convergent::Durable>("convergent-recovering/replica-2").recovering.is_some()
    );
    assert!(
        migrated::<home_region::Durable>("home-region-recovering/replica-2").recovering.is_some()
    );
    let leaderless: leaderless::Durable = migrated("leaderless-recovering/replica-2");
    assert_eq!(leaderless.recovering, Some(leaderless.dot_base));
}
