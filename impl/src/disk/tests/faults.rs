//! Tests that inject a fault at each disk operation of a recorded run.

use holdfast_models::leaderless::{Durable, Leaderless, Versions};
use holdfast_models::multi_leader::convergent::{self, Convergent};
use holdfast_models::multi_leader::home_region::{self, HomeRegion, Homing};
use holdfast_models::multi_leader::locking::{self, Locking};
use holdfast_models::protocol::SyncPolicy;
use holdfast_models::single_leader::PersistentState;

use super::run::{States, compacting, runs};
use crate::disk::{
    CrashDamage, Disk, DiskError, DiskIdentity, FaultyDisk, Injected, Journal, Store, Writing,
};
use crate::random::Random;

pub(super) const US: DiskIdentity = DiskIdentity { cluster: 1, replica: 0 };

/// Short, so that a run has several segments and snapshots.
const LOG_LIMIT: u64 = 4_000;

pub(super) fn open(disk: &FaultyDisk) -> Result<Store<FaultyDisk, PersistentState>, DiskError> {
    open_as(disk)
}

fn open_as<J: Journal>(disk: &FaultyDisk) -> Result<Store<FaultyDisk, J>, DiskError> {
    Store::open(disk.clone(), US, LOG_LIMIT, Writing::AtOnce)
}

/// The states that a run had written and synced when the disk failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Told {
    written: usize,
    safe: usize,
}

/// Persists a run as a driver does, up to a failure or a number of operations.
fn keep<J: Journal>(disk: &FaultyDisk, run: &States<J>, operations: u64) -> Told {
    let mut told = Told { written: 0, safe: 0 };
    let _ = try_keep(disk, run, operations, &mut told);
    told
}

fn try_keep<J: Journal>(
    disk: &FaultyDisk,
    run: &States<J>,
    operations: u64,
    told: &mut Told,
) -> Result<(), DiskError> {
    let mut store = open_as(disk)?;
    for (index, (durable, sync)) in run.iter().enumerate() {
        if disk.operations() >= operations {
            break;
        }
        // Counted before the write: a failed write may still have reached the disk.
        told.written = index + 1;
        if index % 11 == 7 { store.replace(durable) } else { store.write(durable) }?;
        if *sync == SyncPolicy::BeforeRelease {
            store.sync()?;
            told.safe = index + 1;
        }
        if index % 5 == 0 {
            store.mark()?;
        }
        store.maintain()?;
    }
    Ok(())
}

/// A run of a leaderless replica, which syncs every state.
fn registers() -> States<Durable> {
    let policy = Leaderless { versions: Versions::Siblings, ..Leaderless::majority(3) };
    let run = runs(policy, 5, 400).remove(1);
    assert!(run.len() > 40, "only {} states", run.len());
    run.into_iter().take(120).collect()
}

/// A run of a region whose keys move to their writers.
fn regions() -> States<home_region::Durable> {
    let homing = Homing::FollowsWriters;
    let run = runs(HomeRegion { homing, ..HomeRegion::fixed(3) }, 5, 900).remove(1);
    assert!(run.len() > 40, "only {} states", run.len());
    run.into_iter().take(100).collect()
}

/// A run of a replica with distributed locks.
fn locks() -> States<locking::Durable> {
    let run = runs(Locking::wait_die(3), 5, 600).remove(1);
    assert!(run.len() > 40, "only {} states", run.len());
    run.into_iter().take(100).collect()
}

/// A run of a convergent replica.
fn cells() -> States<convergent::Durable> {
    let run = runs(Convergent::keeping_all(3), 5, 600).remove(1);
    assert!(run.len() > 40, "only {} states", run.len());
    run.into_iter().take(100).collect()
}

/// A run of replica 1, in which every third state is persisted without a sync.
fn recorded() -> States<PersistentState> {
    let mut run = runs(compacting(), 3, 700).remove(1);
    run.truncate(60);
    for (index, (_, sync)) in run.iter_mut().enumerate() {
        if index % 3 == 1 {
            *sync = SyncPolicy::Lazy;
        }
    }
    run
}

fn operations_of<J: Journal>(run: &States<J>) -> u64 {
    let disk = FaultyDisk::default();
    assert_eq!(keep(&disk, run, u64::MAX).written, run.len());
    assert!(disk.list().expect("it is in memory").iter().any(|name| name.starts_with("snapshot")));
    disk.operations()
}

/// Whether the disk recovers a state that is at least as new as the last synced one.
fn recovers<J: Journal>(disk: &FaultyDisk, run: &States<J>, told: Told) -> Result<bool, DiskError> {
    let store = open_as(disk)?;
    let state = |count: usize| count.checked_sub(1).map(|index| &run[index].0);
    Ok((told.safe..=told.written).any(|count| store.durable() == state(count)))
}

#[test]
fn a_crash_at_any_operation_loses_no_synced_state_and_prevents_no_start() {
    survives_crashes(&recorded());
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn journals_of_the_other_protocols_survive_a_crash_at_any_operation() {
    survives_crashes(&registers());
    survives_crashes(&regions());
    survives_crashes(&locks());
    survives_crashes(&cells());
}

fn survives_crashes<J: Journal>(run: &States<J>) {
    let all = operations_of(run);
    for operations in 0..=all {
        let kept = FaultyDisk::default();
        let told = keep(&kept, run, operations);
        for (seed, damage) in CrashDamage::ALL.iter().flat_map(|d| [(1, d), (2, d), (3, d)]) {
            let disk = kept.copy();
            disk.crash(*damage, &mut Random::new(operations * 31 + seed));
            match recovers(&disk, run, told) {
                Ok(found) => assert!(found, "{operations} {damage:?}: lost or invented"),
                Err(error) => panic!("{operations} {damage:?}: {error}"),
            }
        }
    }
}

#[test]
fn after_a_failed_operation_synced_states_are_recovered_or_the_start_is_refused() {
    survives_failures(&recorded());
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn journals_of_the_other_protocols_survive_a_failure_of_any_operation() {
    survives_failures(&registers());
    survives_failures(&regions());
    survives_failures(&locks());
    survives_failures(&cells());
}

fn survives_failures<J: Journal>(run: &States<J>) {
    let all = operations_of(run);
    let (mut recovered, mut refused) = (0, 0);
    for operation in 1..=all {
        for fault in [Injected::Failed, Injected::Full] {
            let failing = FaultyDisk::default();
            failing.inject(operation, fault);
            let told = keep(&failing, run, u64::MAX);
            for (seed, damage) in CrashDamage::ALL.iter().enumerate() {
                let disk = failing.copy();
                disk.crash(*damage, &mut Random::new(operation * 7 + seed as u64));
                match recovers(&disk, run, told) {
                    Ok(found) => assert!(found, "{operation} {fault:?} {damage:?}"),
                    Err(_) => refused += 1,
                }
                recovered += 1;
            }
        }
    }
    assert!(refused * 10 < recovered, "refused {refused} of {recovered}");
}

/// After a failed sync, lost data can still be read from the cache, and a restarted replica relies
/// on it.
#[test]
fn the_state_recovered_after_a_failed_sync_survives_the_next_crash() {
    let run = recorded();
    for operation in 1..=operations_of(&run) {
        let disk = FaultyDisk::default();
        disk.inject(operation, Injected::FailedAndKept);
        keep(&disk, &run, u64::MAX);
        let found = open(&disk).expect("the device works again").durable().cloned();
        disk.crash(CrashDamage::Lost, &mut Random::new(operation));
        let store = open(&disk).expect("all of it was synced");
        assert!(store.durable() == found.as_ref(), "{operation}: lost");
    }
}

#[test]
fn after_any_flipped_bit_synced_states_are_recovered_or_the_start_is_refused() {
    let run: States<_> = recorded().into_iter().take(25).collect();
    let kept = FaultyDisk::default();
    let told = keep(&kept, &run, u64::MAX);
    let (mut refused, mut tried) = (0, 0);
    for name in kept.list().expect("it is in memory") {
        let length = kept.read(&name).expect("it was listed").len();
        for offset in 0..length {
            let disk = kept.copy();
            tried += 1;
            disk.flip(&name, offset, (offset % 8) as u8);
            match recovers(&disk, &run, told) {
                Ok(found) => assert!(found, "{name} byte {offset}: lost or invented"),
                Err(error) => {
                    refused += 1;
                    assert!(error.to_string().contains(&name), "{name} byte {offset}: {error}");
                }
            }
        }
    }
    assert!(refused * 10 > tried * 9, "only {refused} of {tried} were noticed");
}
