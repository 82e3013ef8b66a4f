//! Test helpers which check that the state-space reductions change no verdict.
//!
//! They explore small scenarios twice, with and without a reduction, and compare the results. These
//! explorations use a plain search that visits one whole state at a time.

use std::collections::BTreeMap;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};

use crate::{Cluster, CrashPoints, Environment, NetworkKind, Property, Scenario, State};
use holdfast_contract::protocol::Protocol;

/// Limit of states in full, relative to the reduced exploration.
const FULL: usize = 8;

/// The number of states, and whether each property was violated or reached. Nothing if there are
/// too many states.
fn findings<P: Protocol>(cluster: &Cluster<P>, limit: usize) -> Option<(usize, Vec<bool>)> {
    findings_from(cluster, cluster.initial_state(), limit)
}

fn findings_from<P: Protocol>(
    cluster: &Cluster<P>,
    first: State<P>,
    limit: usize,
) -> Option<(usize, Vec<bool>)> {
    let states = explore_from(cluster, first, limit)?;
    let found = |(index, property): (usize, &Property<P>)| {
        !property.is_liveness()
            && states.iter().any(|state| cluster.judge(index, state) == property.is_witness())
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

/// Compares scenarios of up to `small` states with and without crashes inside a step, where
/// messages may be lost. Returns how many could be compared.
pub fn compare_crashes_inside_steps<P: Protocol>(
    scenarios: impl Iterator<Item = &'static Scenario<P>>,
    small: usize,
) -> usize {
    let mut compared = 0;
    for scenario in scenarios {
        let mut cluster = Cluster::new(scenario);
        let Environment { faults, network, .. } = cluster.environment;
        if !faults.allows_crashes() || network == NetworkKind::Fifo {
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

/// Compares scenarios of up to `small` states with and without disks that count as synced once no
/// machine can crash. Returns how many could be compared.
#[doc(hidden)]
pub fn compare_unsynced<P: Protocol>(
    scenarios: impl Iterator<Item = &'static Scenario<P>>,
    small: usize,
) -> usize {
    let compare = |scenario: &Scenario<P>| {
        let mut cluster = Cluster::new(scenario);
        // With failovers, too few are small.
        cluster.environment.faults.suspicions = 0;
        let (_, found) = findings(&cluster, small)?;
        let (plain, first) = (cluster.keeping_unsynced(), cluster.initial_state());
        assert_eq!(found, findings_from(&plain, first, FULL * small)?.1, "{}", scenario.name);
        Some(())
    };
    scenarios.filter(|it| it.environment.faults.unclean_crashes > 0).filter_map(compare).count()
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
