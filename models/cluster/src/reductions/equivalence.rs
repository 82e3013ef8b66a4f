//! Test helpers which check that the state-space reductions change no verdict.
//!
//! They explore small scenarios twice, with and without a reduction, and compare the results. These
//! explorations use a plain search that visits one whole state at a time.

use std::collections::BTreeMap;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};

use crate::{Cluster, CrashPoints, Property, Scenario, State};
use holdfast_contract::protocol::Protocol;

/// Limit of states in full, relative to the reduced exploration.
const FULL: usize = 8;

/// The number of states, and whether each property was violated or reached. Nothing if there are
/// too many states.
fn findings<P: Protocol>(cluster: &Cluster<P>, limit: usize) -> Option<(usize, Vec<bool>)> {
    let states = explore_from(cluster, cluster.initial_state(), limit)?;
    let found = |(index, property): (usize, &Property<P>)| {
        // A bad state at rest refutes liveness.
        states.iter().any(|state| {
            cluster.judge(index, state) == property.is_witness()
                && (!property.is_liveness() || cluster.is_quiescent(state))
        })
    };
    Some((states.len(), cluster.properties.iter().enumerate().map(found).collect()))
}

/// Compares scenarios of up to `small` states with and without obsolete messages. Returns how many
/// could be compared, and how many states were saved.
pub fn compare_forgetting<P: Protocol>(
    scenarios: impl Iterator<Item = &'static Scenario<P>>,
    small: usize,
) -> (usize, usize) {
    let (mut compared, mut saved) = (0, 0);
    for scenario in scenarios {
        let mut cluster = Cluster::new(scenario);
        cluster.environment.forgets = true;
        let Some((states, found)) = findings(&cluster, small) else { continue };
        cluster.environment.forgets = false;
        let Some((all_states, all_found)) = findings(&cluster, FULL * small) else { continue };
        assert_eq!(found, all_found, "{}", scenario.name);
        compared += 1;
        saved += all_states - states;
    }
    (compared, saved)
}

/// Compares scenarios of up to `small` states with and without crashes inside a step. Returns how
/// many could be compared.
pub fn compare_crashes_inside_steps<P: Protocol>(
    scenarios: impl Iterator<Item = &'static Scenario<P>>,
    small: usize,
) -> usize {
    let mut compared = 0;
    for scenario in scenarios {
        let mut cluster = Cluster::new(scenario);
        if !cluster.environment.faults.allows_crashes() {
            continue;
        }
        let Some((_, found)) = findings(&cluster, small) else { continue };
        cluster.environment.crash_points = CrashPoints::BetweenEffects;
        let Some((_, found_between)) = findings(&cluster, FULL * small) else { continue };
        assert_eq!(found, found_between, "{}", scenario.name);
        compared += 1;
    }
    compared
}

/// Every reachable state, nearest first. Stops beyond `limit` states.
pub(crate) fn explore_from<P: Protocol>(
    cluster: &Cluster<P>,
    first: State<P>,
    limit: usize,
) -> Option<Vec<State<P>>> {
    let hash = BuildHasherDefault::<DefaultHasher>::new();
    let mut seen: BTreeMap<u64, Vec<usize>> = BTreeMap::new();
    let mut states: Vec<State<P>> = Vec::new();
    let mut found = vec![first];
    for expanded in 0.. {
        for state in found {
            let alike = seen.entry(hash.hash_one(&state)).or_default();
            if alike.iter().all(|index| states[*index] != state) {
                alike.push(states.len());
                states.push(state);
            }
        }
        if states.len() > limit {
            return None;
        }
        let Some(state) = states.get(expanded) else { break };
        let mut actions = Vec::new();
        cluster.actions(state, &mut actions);
        found = actions.iter().filter_map(|action| cluster.next_state(state, action)).collect();
    }
    Some(states)
}
