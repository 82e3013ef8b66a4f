//! Budgets for the recovery of scattered changes, and for long values that a follower forwards.

use holdfast_node::disk::mark_as_copy;
use holdfast_node::redis::Response;

use super::drills::METADATA;
use super::*;
use crate::simulation::budgets::{Meter, Outcome};
use crate::simulation::commands::{Words, words};

/// The bytes of all values in a store that is too large to travel whole.
const STORE: usize = 1_500_000;

/// A cluster with default policies and unlimited links, in which one replica is a `distance` away.
fn cluster<P: Subject>(distance: Duration, length: usize) -> DrilledCluster<P> {
    let policy: P = deployed(3, &[]);
    let link = Capacity { bytes_a_second: u64::MAX, queue: Duration::ZERO };
    let (simulation, members) =
        (Simulation::new(&fault_free(0, policy, distance)), policy.members());
    DrilledCluster { simulation, link, length, outlives_one: true, members }
}

/// Writes of random values, in which a patch finds nothing to reuse.
fn sets(keys: impl Iterator<Item = usize>, length: usize, random: &mut Random) -> Vec<Words> {
    let mut value =
        || (0..length).map(|_| char::from(b'a' + random.below(26) as u8)).collect::<String>();
    keys.map(|key| words(&format!("set key-{key} {}", value()))).collect()
}

/// Restores a replica from a backup, since which one key in a hundred has changed.
fn restore<P: Subject>(length: usize) -> Outcome {
    let (mut run, random) = (cluster::<P>(Duration::ZERO, length), &mut Random::new(1));
    let write = |run: &mut DrilledCluster<P>, sets: &[Words]| {
        sets.chunks(50).try_for_each(|sets| run.insist(0, sets).map(drop))?;
        run.simulation.settle(Duration::from_secs(3));
        run.converge()
    };
    write(&mut run, &sets(0..STORE / length, length, random))?;
    let backup = run.simulation.copy(FAR);
    mark_as_copy(&backup.0).expect("the copy does not fail");
    let changes = sets((0..STORE / length).step_by(100), length, random);
    write(&mut run, &changes)?;
    run.simulation.lose_disk(FAR, backup);
    let meter = Meter::start(&run.simulation);
    run.simulation.bring_up(FAR);
    run.converge()?;
    // Beside three times the missing bytes, the manual allows this much for digests.
    let batches = STORE / length / usize::from(deployed::<Leaderless>(3, &[]).batch);
    let digests = if P::PROTOCOL == Leaderless::PROTOCOL { 500 * batches } else { STORE / 100 };
    let lacked = changes.len() * (length + METADATA) + digests / 3;
    (0..=FAR).try_for_each(|site| meter.bytes_follow_work(&run.simulation, site, lacked as u64))
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn the_bytes_of_a_recovery_follow_scattered_changes() {
    let lengths = if cfg!(feature = "long-tests") { &[200, 1_000][..] } else { &[1_000] };
    let restores =
        [restore::<Convergent>, restore::<HomeRegion>, restore::<Locking>, restore::<Leaderless>];
    for length in lengths {
        let outcomes = restores.map(|restore| restore(*length));
        assert!(outcomes.iter().all(Result::is_ok), "values of {length} bytes: {outcomes:?}");
    }
}

/// A new window needs four round trips to grow to these bytes, however many messages they are.
#[test]
fn a_distant_follower_forwards_a_pipeline_in_a_few_round_trips() {
    const ROUND_TRIP: Duration = Duration::from_millis(100);
    for length in [1_000, 1_300, 3_000] {
        let mut run = cluster::<SingleLeader>(ROUND_TRIP / 2, length);
        // The first long messages show each node that the other understands pieces.
        assert_eq!(run.write(FAR, "first", 1, length), Ok(()));
        let value = "v".repeat(length / 2);
        let others = [
            "get key-#",
            "set key-# $ px 9000",
            "append key-# 1",
            "hset hash-# field $",
            "hget hash-# field",
        ];
        let each = |line: &str| {
            (0..120)
                .map(|key| words(&line.replace('#', &key.to_string()).replace('$', &value)))
                .collect()
        };
        for commands in
            [sets(0..120, length, &mut Random::new(1))].into_iter().chain(others.map(each))
        {
            run.simulation.settle(Duration::from_secs(1));
            let since = run.simulation.now;
            let responses = run.simulation.ask(FAR, &commands).expect("the follower runs");
            assert!(!responses.iter().any(|it| matches!(it, Response::Error(_) | Response::Nil)));
            let (name, took) = (&commands[0][0], run.simulation.now - since);
            assert!(took <= ROUND_TRIP * 8, "`{name}` of {length} bytes takes {took:?}");
        }
    }
}
