//! Tests that results do not depend on the storage of states.

use std::time::Duration;

use holdfast_check::catalog::{AnyScenario, entries, find, protocols};
use holdfast_check::explore::{
    Cause, End, Exploration, SearchOptions, Sought, Storage, Supervisor,
};
use holdfast_check::verdict::Kind;

use crate::support::quick::{ONE_IN, of_size};
use crate::support::sample::least;

const TIME: Duration = Duration::from_mins(5);
const MEMORY: u64 = 8 << 30;
/// Larger scenarios are left out, and most small ones, too: storage does not depend on the
/// protocol.
const LARGE: usize = 20_000;
const EACH: usize = 6;

fn explored(entry: &AnyScenario, threads: usize, storage: Storage) -> Exploration {
    let handle = Supervisor::new(MEMORY).storing(storage).watch(TIME);
    entry.cluster.explore(&Sought::Everything, SearchOptions::default().threads(threads), &handle)
}

fn assert_same(entry: &AnyScenario, found: &Exploration, expected: &Exploration) {
    let name = entry.name;
    assert_eq!(format!("{:?}", found.end), format!("{:?}", expected.end), "{name}");
    assert_eq!(found.states, expected.states, "states of {name}");
    assert_eq!(found.depth, expected.depth, "depth of {name}");
    assert_eq!(found.generated, expected.generated, "steps of {name}");
    assert_eq!(found.coverage, expected.coverage, "coverage of {name}");
    assert_eq!(found.traces, expected.traces, "traces of {name}");
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn compressed_searches_have_the_same_results() {
    let mut compared = 0;
    for (index, (entry, expected)) in of_size(0..LARGE).step_by(EACH).enumerate() {
        let compressed = Storage { compressed: true, ..Storage::PLAIN };
        let found = explored(entry, 1 + index % 3, compressed);
        assert!(found.kept.compressed && !expected.kept.compressed);
        assert_same(entry, &found, &expected);
        compared += 1;
    }
    assert!(compared > least(70, ONE_IN), "only {compared} scenarios are small");
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn searches_on_disk_have_the_same_results() {
    let mut compared = 0;
    for (index, (entry, expected)) in of_size(0..LARGE).skip(EACH / 2).step_by(EACH).enumerate() {
        // Liveness is checked in memory.
        let judged_in_memory = entry.claims.iter().any(|(what, _)| what.kind == Kind::Liveness);
        if judged_in_memory {
            continue;
        }
        // From nearly none, with a comparison in every round, to a whole level.
        let room = [1, 200_000, 400_000, usize::MAX][index % 4];
        let storage = Storage { room: Some(room), ..Storage::PLAIN };
        let found = explored(entry, 1 + index % 3, storage);
        assert!(found.kept.on_disk > 0, "{} was not on disk", entry.name);
        assert_same(entry, &found, &expected);
        compared += 1;
    }
    assert!(compared > least(60, ONE_IN), "only {compared} scenarios are small");
}

#[test]
fn liveness_of_states_on_disk_is_reported_as_undecided() {
    let protocols = protocols();
    let is_about_the_end =
        |entry: &&AnyScenario| entry.claims.iter().any(|(what, _)| what.kind == Kind::Liveness);
    let entry = entries(&protocols).find(is_about_the_end).expect("some claim is about the end");
    let found = explored(entry, 1, Storage { room: Some(1), ..Storage::PLAIN });
    assert!(matches!(found.end, End::Truncated(Cause::OnDisk)), "{:?}", found.end);
}

#[test]
fn a_failing_disk_truncates_the_search_and_is_reported() {
    let protocols = protocols();
    let entry = find(&protocols, "asynchronous-failover").expect("the table has it");
    let nowhere = std::env::temp_dir().join("holdfast-does-not-exist-folder");
    let storage = Storage { room: Some(1), folder: Some(nowhere.clone()), ..Storage::PLAIN };
    let found = explored(entry, 1, storage);
    let End::Truncated(cause) = &found.end else { panic!("{:?}", found.end) };
    assert!(cause.to_string().contains(&*nowhere.to_string_lossy()), "{cause}");
}
