//! Tests that reductions change no verdict: small scenarios are also explored without them.

use std::collections::HashMap;
use std::sync::LazyLock;

use holdfast_check::explore::{End, Exploration, SearchOptions};
use holdfast_models::cluster::{
    Cluster, CrashPoints, Narrate, Property, Scenario, Section, Symmetry,
};
use holdfast_models::multi_leader::{certification, convergent, home_region, locking};
use holdfast_models::{leaderless, sharded, single_leader};

use crate::support::quick::{ONE_IN, of_size};
use crate::support::sample::least;
use crate::support::supervised::{erased, searched};

/// Without reductions, larger scenarios have millions of states.
const SMALL: usize = 2_000;

/// With crashes inside steps, states multiply even more.
const VERY_SMALL: usize = 1_000;

static SMALL_ONES: LazyLock<HashMap<&str, Exploration>> =
    LazyLock::new(|| of_size(0..SMALL).map(|(entry, found)| (entry.name, found)).collect());

/// Statistics of the comparison.
#[derive(Default)]
struct Compared {
    scenarios: usize,
    /// The number of states that the reduction has saved.
    saved: usize,
}

/// Compares each scenario with fewer than `size` states with its unreduced version, which `in_full`
/// produces.
fn compare<P: Narrate>(
    sections: &'static [Section<P>],
    size: usize,
    in_full: fn(&mut Cluster<P>) -> bool,
    compared: &mut Compared,
) {
    let scenarios = sections.iter().flat_map(|section| section.scenarios);
    let known = |scenario: &'static Scenario<P>| {
        let reduced = SMALL_ONES.get(scenario.name).filter(|reduced| reduced.states < size)?;
        Some((scenario, reduced))
    };
    for (scenario, reduced) in scenarios.filter_map(known) {
        let mut cluster = Cluster::new(scenario);
        cluster.properties.push(Property::OBSOLETE_MESSAGES_ARE_IGNORED);
        if !in_full(&mut cluster) {
            continue;
        }
        let full = searched(&erased(&cluster), SearchOptions::default().threads(2));
        assert!(matches!(full.end, End::Exhausted), "{}: {:?}", scenario.name, full.end);
        for ((property, reduced), full) in
            cluster.properties.iter().zip(&reduced.traces).zip(&full.traces)
        {
            assert_eq!(reduced.is_some(), full.is_some(), "{}: {}", scenario.name, property.name);
        }
        compared.scenarios += 1;
        compared.saved += full.states.saturating_sub(reduced.states);
    }
}

macro_rules! compare_all {
    ($size:expr, $in_full:ident) => {{
        let mut compared = Compared::default();
        compare(single_leader::scenarios::SECTIONS, $size, $in_full, &mut compared);
        compare(leaderless::scenarios::SECTIONS, $size, $in_full, &mut compared);
        compare(convergent::scenarios::SECTIONS, $size, $in_full, &mut compared);
        compare(home_region::scenarios::SECTIONS, $size, $in_full, &mut compared);
        compare(locking::scenarios::SECTIONS, $size, $in_full, &mut compared);
        compare(certification::scenarios::SECTIONS, $size, $in_full, &mut compared);
        compare(sharded::scenarios::SECTIONS, $size, $in_full, &mut compared);
        compared
    }};
}

fn keeps_every_message<P: Narrate>(cluster: &mut Cluster<P>) -> bool {
    std::mem::replace(&mut cluster.environment.forgets, false)
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn dropping_messages_without_effect_changes_no_verdict() {
    let compared = compare_all!(SMALL, keeps_every_message);
    assert!(
        compared.scenarios > least(150, ONE_IN),
        "only {} scenarios were compared",
        compared.scenarios
    );
    assert!(compared.saved > 0, "no message was ever dropped");
}

/// Without these crash points, a lost message stands for a crash before it was sent.
fn crashes_inside_steps<P: Narrate>(cluster: &mut Cluster<P>) -> bool {
    let environment = &mut cluster.environment;
    environment.crash_points = CrashPoints::BetweenEffects;
    environment.symmetry = Symmetry::NONE;
    environment.faults.allows_crashes()
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn crashes_inside_a_step_change_no_verdict() {
    let compared = compare_all!(VERY_SMALL, crashes_inside_steps);
    assert!(
        compared.scenarios > least(30, ONE_IN),
        "only {} scenarios were compared",
        compared.scenarios
    );
}
