//! Searches with generous limits: one that exceeds them fails its test.

use std::sync::Arc;
use std::time::Duration;

use holdfast_check::catalog::{families, find};
use holdfast_check::explore::{
    AnyCluster, End, Engine, Exploration, Reductions, SearchOptions, Sought,
};
use holdfast_check::explore::{Supervisor, Ticket};
use holdfast_cluster::{Cluster, Narrate};

const MEMORY: u64 = 8 << 30;
const TIME: Duration = Duration::from_mins(5);

/// `cluster` in the form that searches take.
pub(crate) fn erased<P: Narrate>(cluster: &Cluster<P>) -> AnyCluster {
    AnyCluster(cluster.erased())
}

/// The result of `explore` under a supervisor that lives until it ends.
pub(crate) fn supervised<T>(explore: impl FnOnce(&Arc<Ticket>) -> T) -> T {
    supervised_for(TIME, explore)
}

/// Like [`supervised`], but with the time limit `time`.
pub(crate) fn supervised_for<T>(time: Duration, explore: impl FnOnce(&Arc<Ticket>) -> T) -> T {
    let supervisor = Supervisor::new(MEMORY);
    explore(&supervisor.watch(time))
}

/// A complete search that counts the same states as Stateright. `explore` may leave out losses.
pub(crate) fn counting(cluster: &AnyCluster, threads: usize, ticket: &Arc<Ticket>) -> Exploration {
    cluster.explore(
        &Sought::Everything,
        SearchOptions::with(Reductions::Symmetry).threads(threads),
        ticket,
    )
}

/// Asserts that the engine finds the states and traces of Stateright's own checker in the scenario
/// `name`, with one thread and with two.
pub(crate) fn assert_agrees_with_stateright(name: &str) {
    let families = families();
    let (world, sought) = (find(&families, name).expect("it is a world"), Sought::Everything);
    let reference = supervised(|ticket| {
        world.cluster.explore(&sought, SearchOptions::by(Engine::Stateright), ticket)
    });
    assert!(reference.states > 10, "{name}: {}", reference.states);
    for threads in [1, 2] {
        let found = supervised(|ticket| counting(&world.cluster, threads, ticket));
        assert!(matches!(found.end, End::Exhausted), "{name}: {:?}", found.end);
        assert_eq!((found.states, &found.traces), (reference.states, &reference.traces), "{name}");
    }
}
