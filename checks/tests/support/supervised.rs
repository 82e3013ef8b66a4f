//! Searches with generous limits: one that exceeds them fails its test.

use std::sync::Arc;
use std::time::Duration;

use holdfast_check::catalog::{find, protocols};
use holdfast_check::explore::{
    AnyCluster, End, Engine, Exploration, Reductions, SearchOptions, Sought,
};
use holdfast_check::explore::{SearchHandle, Supervisor};
use holdfast_check::verdict::{Judgement, Statement, Status};
use holdfast_cluster::{Client, Cluster, Environment, Narrate, Property, Scenario};
use holdfast_contract::protocol::Protocol;

const MEMORY: u64 = 8 << 30;
const TIME: Duration = Duration::from_mins(5);

/// A cluster that belongs to no scenario.
pub(crate) fn cluster_of<P: Protocol>(
    protocol: P,
    environment: Environment,
    clients: &'static [Client],
    properties: Vec<Property<P>>,
) -> Cluster<P> {
    Cluster { protocol, environment, clients, properties, stop: Arc::default() }
}

/// `cluster` in the form that searches take.
pub(crate) fn erased<P: Narrate>(cluster: &Cluster<P>) -> AnyCluster {
    AnyCluster(cluster.erased())
}

/// The result of `explore` under a supervisor that lives until it ends.
pub(crate) fn supervised<T>(explore: impl FnOnce(&Arc<SearchHandle>) -> T) -> T {
    supervised_for(TIME, explore)
}

/// Like [`supervised`], but with the time limit `time`.
pub(crate) fn supervised_for<T>(
    time: Duration,
    explore: impl FnOnce(&Arc<SearchHandle>) -> T,
) -> T {
    let supervisor = Supervisor::new(MEMORY);
    explore(&supervisor.watch(time))
}

/// The result of a search of all states.
pub(crate) fn searched(cluster: &AnyCluster, options: SearchOptions<'_>) -> Exploration {
    supervised(|handle| cluster.explore(&Sought::Everything, options, handle))
}

/// The result of a search that ends at the nearest violation or witness of `property`.
pub(crate) fn nearest(cluster: &AnyCluster, property: usize) -> Exploration {
    let sought = Sought::Nearest(vec![property]);
    supervised(|handle| cluster.explore(&sought, SearchOptions::default(), handle))
}

/// A complete search that counts the same states as Stateright. `explore` may leave out losses.
pub(crate) fn counting(cluster: &AnyCluster, threads: usize) -> Exploration {
    searched(cluster, SearchOptions::with(Reductions::Symmetry).threads(threads))
}

/// Asserts that a search of `scenario` finds what it claims.
pub(crate) fn assert_as_claimed<P: Narrate>(scenario: &Scenario<P>) {
    let scenario = scenario.erased();
    let explored = searched(&AnyCluster(Cluster::new(&scenario)), SearchOptions::default());
    let claims = scenario.verdicts.iter();
    let claims = claims.map(|(property, claimed)| (Statement::of(property), Some(*claimed)));
    assert_eq!(Judgement::new(explored, claims).status(), Status::Fine);
}

/// Asserts that the engine finds the states and traces of Stateright's own checker in the scenario
/// `name`, with one thread and with two.
pub(crate) fn assert_agrees_with_stateright(name: &str) {
    let protocols = protocols();
    let scenario = find(&protocols, name).expect("it is a world");
    let reference = searched(&scenario.cluster, SearchOptions::by(Engine::Stateright));
    assert!(reference.states > 10, "{name}: {}", reference.states);
    for threads in [1, 2] {
        let found = counting(&scenario.cluster, threads);
        assert!(matches!(found.end, End::Exhausted), "{name}: {:?}", found.end);
        assert_eq!((found.states, &found.traces), (reference.states, &reference.traces), "{name}");
    }
}
