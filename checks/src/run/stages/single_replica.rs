//! Runs the single-replica check, which tests one replica against simulated peers. If it finds a
//! violation, this module looks for a run of a whole cluster with the same violation.

use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::time::Duration;

use crate::progress::counting;
use holdfast_cluster::{Tier, Verdict};
use holdfast_space::explore::Reductions;

use crate::catalog::{AnyProtocol, AnyScenario};
use crate::explore::on_threads;
use crate::explore::{Exploration, SearchOptions, Sought, Supervisor, Trace};
use crate::outcome::Outcome;
use crate::outcome::differences::{Difference, Gravity, has_harm};
use crate::partition::Partition;
use crate::resources::{Limits, Tiers};
use crate::run::exploring::Exploring;
use crate::run::gaps::Deliverer;
use crate::run::plan::Plan;
use crate::run::stages::too_large::{harm_of, take};
use crate::verdict::{Judgement, Statement, Status};
use crate::walks::{EVERYWHERE, Gait, walk};

/// The results of one protocol's single-replica check, which stops when a scenario has a serious
/// failure or ends early.
#[derive(Clone, Debug, Default)]
pub(crate) struct SingleReplicaResult {
    pub(crate) protocol: &'static str,
    pub(crate) scenarios: usize,
    /// The scenarios that were explored completely and passed.
    pub(crate) passed: Vec<&'static str>,
    pub(crate) states: usize,
    pub(crate) time: Duration,
    /// The number of scenarios that were explored.
    pub(crate) explored: usize,
    /// The number of steps of random runs through the scenarios that are too large to exhaust.
    pub(crate) random_steps: usize,
    /// The scenarios that did not pass, and their relaxed versions if these did not pass either.
    pub(crate) failed: Vec<Outcome<'static>>,
    /// The attempt to reproduce the most serious failure in a whole cluster, if it is a violation
    /// or a panic.
    pub(crate) whole: Option<WholeRun>,
}

/// The search for a run of a whole cluster with the same violation.
#[derive(Clone, Debug)]
pub(crate) struct WholeRun {
    /// The name of the single-replica scenario that failed.
    pub(crate) failed: &'static str,
    pub(crate) walks: u64,
    /// The name of the scenario and the trace, if the violation was reproduced.
    pub(crate) found: Option<(&'static str, Trace)>,
}

impl SingleReplicaResult {
    pub(crate) fn status(&self) -> Status {
        crate::outcome::status(&self.failed)
    }
}

/// The number of random steps in each scenario that is too large to exhaust: in the quick tier, and
/// in the thorough one.
const RANDOM_STEPS: [(Tier, u64); 2] = [(Tier::Quick, 6_000), (Tier::Thorough, 300_000)];

/// How long walks look for a run of a whole cluster, and the most steps of one.
const WALKING: Duration = Duration::from_secs(5);
const LONGEST_WALK: usize = 600;
/// The number of runs that the walks look for. The shortest is kept.
const RUNS: u64 = 6;
/// How long an exhaustive search then looks for a shorter one.
const SHORTENING: Duration = Duration::from_secs(3);

/// Checks each protocol of the plan.
pub(crate) fn run(plan: &Plan<'_>) -> Vec<SingleReplicaResult> {
    let (exploring, mut all) = (plan.exploring(), Vec::<SingleReplicaResult>::new());
    for protocol in plan.edited_first(&plan.isolating) {
        let Some(mut result) =
            explore(protocol, plan.options.tiers, plan.options.partition, &exploring)
        else {
            continue;
        };
        if let Some(gravest) = plan.announce(&result.failed) {
            result.whole = Some(in_a_whole_cluster(protocol, &gravest, exploring.limits));
        }
        let is_over = exploring.is_over(&result.failed);
        all.push(result);
        if is_over {
            break;
        }
    }
    all.sort_by_key(|it| plan.position(it.protocol));
    all
}

/// Runs the single-replica scenarios of `protocol` in order, until one has a serious failure or
/// ends early. `None` if `tiers` has none.
fn explore(
    protocol: &AnyProtocol,
    tiers: Tiers,
    partition: Option<Partition>,
    Exploring { limits, deliveries, .. }: &Exploring<'_>,
) -> Option<SingleReplicaResult> {
    let mut scenarios = protocol.single_replica_cases();
    scenarios.retain(|it| tiers.include(it.tier) && partition.is_none_or(|part| part.has(it.name)));
    let resources = limits.resources(scenarios.iter().map(|scenario| scenario.tier), false);
    let (supervisor, last) = (Supervisor::new(resources.memory), AtomicUsize::new(usize::MAX));
    let traffic = deliveries.traffic(protocol.name, Deliverer::SingleReplica);
    let search = |scenario: &AnyScenario| {
        let holding =
            (0..scenario.claims.len()).filter(|it| scenario.claims[*it].1 == Verdict::Holds);
        let (sought, handle) =
            (Sought::Any(holding.collect()), supervisor.watch(limits.time(scenario.tier)));
        let traffic = traffic.filter(|_| scenario.tier == Tier::Quick);
        scenario.judgement(scenario.cluster.explore(
            &sought,
            SearchOptions::with(Reductions::SymmetryAndLosses).recording(traffic),
            &handle,
        ))
    };
    let numbered: Vec<_> = scenarios.iter().enumerate().collect();
    let advance = counting(protocol.name, scenarios.len());
    let explored = on_threads(&numbered, resources.threads, |(at, scenario)| {
        advance();
        (*at < last.load(Relaxed)).then(|| {
            let explored = explore_one(scenario, search);
            if explored.iter().any(|(scenario, it)| ends_the_check(scenario, it)) {
                last.fetch_min(*at, Relaxed);
            }
            explored
        })
    });
    let mut isolated = SingleReplicaResult {
        protocol: protocol.name,
        scenarios: scenarios.len(),
        ..Default::default()
    };
    // Ignore the scenarios that other threads have explored after the one that ended the stage.
    for explored in explored.into_iter().take(last.into_inner().saturating_add(1)).flatten() {
        isolated.explored += 1;
        if explored.iter().all(|(_, it)| it.status() == Status::Fine) {
            isolated.passed.push(explored[0].0.name);
        }
        for (scenario, judgement) in explored {
            isolated.states += judgement.exploration.states;
            isolated.time += judgement.exploration.time;
            if judgement.status() != Status::Fine {
                // The leak is bounded, because the process ends after its report.
                isolated.failed.push(Outcome { entry: Box::leak(Box::new(scenario)), judgement });
            }
        }
    }
    if !isolated.failed.iter().any(|it| ends_the_check(it.entry, &it.judgement)) {
        let steps = RANDOM_STEPS
            .iter()
            .filter(|(tier, _)| tiers.include(*tier))
            .map(|(_, steps)| *steps)
            .max();
        let mut large = protocol.random_single_replica_cases();
        large.retain(|it| partition.is_none_or(|part| part.has(it.name)));
        try_at_random(
            &large,
            steps.unwrap_or_default(),
            (&supervisor, resources.threads),
            &mut isolated,
        );
    }
    (isolated.scenarios > 0 || isolated.random_steps > 0).then_some(isolated)
}

fn ends_the_check(scenario: &AnyScenario, judgement: &Judgement) -> bool {
    judgement.truncated().is_some() || has_harm(scenario, judgement)
}

/// Takes `steps` random steps in each of `scenarios`, and adds the results to `isolated`. The runs
/// can fail, but they verify nothing.
fn try_at_random(
    scenarios: &[AnyScenario],
    steps: u64,
    (supervisor, threads): (&Supervisor, usize),
    isolated: &mut SingleReplicaResult,
) {
    let run = |scenario: &AnyScenario| {
        let handle = supervisor.watch(Duration::MAX);
        let walked = scenario.cluster.walk_guided(steps, &handle);
        let (generated, time) = (Some(walked.steps as usize), handle.elapsed());
        let nothing = Exploration::partial(vec![None; scenario.claims.len()]);
        let mut judgement = scenario.judgement(Exploration { generated, time, ..nothing });
        harm_of(walked).for_each(|harm| take(&mut judgement, harm));
        judgement
    };
    for (scenario, judgement) in
        on_threads(scenarios, threads, |scenario| explore_one(scenario, run)).into_iter().flatten()
    {
        isolated.random_steps += judgement.exploration.generated.unwrap_or_default();
        isolated.time += judgement.exploration.time;
        if judgement.status() > Status::Truncated {
            isolated.failed.push(Outcome { entry: Box::leak(Box::new(scenario)), judgement });
        }
    }
}

/// Explores `scenario`. A search ends at its first violation, so if that is only a postcondition,
/// [`AnyScenario::relaxed`] is explored too.
fn explore_one(
    scenario: &AnyScenario,
    search: impl Fn(&AnyScenario) -> Judgement,
) -> Vec<(AnyScenario, Judgement)> {
    let judgement = search(scenario);
    let gravity = Difference::gravest(scenario, &judgement).map(|it| it.gravity);
    let relaxed = (gravity == Some(Gravity::Check)).then(|| scenario.relaxed()).flatten();
    let relaxed = relaxed.map(|relaxed| {
        let judgement = search(&relaxed);
        (relaxed, judgement)
    });
    [(scenario.clone(), judgement)].into_iter().chain(relaxed).collect()
}

/// Looks for a short run of a whole cluster in which the property of `difference` fails, or in
/// which a handler panics.
fn in_a_whole_cluster(
    protocol: &AnyProtocol,
    difference: &Difference<'_>,
    limits: &Limits,
) -> WholeRun {
    // To find a panic, search for any property.
    let property =
        difference.judged.map_or(difference.entry.claims[0].0.name, |it| it.statement.name);
    let holds = |entry: &AnyScenario| {
        entry.claims.iter().any(|(what, claim)| (what.name, *claim) == (property, Verdict::Holds))
    };
    let long = protocol.generated().map(|it| it.walked_judging(property)).unwrap_or_default();
    // Skip postconditions, whose failure would not confirm that a step leaves the proof.
    let to_walk = |entry: &AnyScenario| match difference.gravity {
        Gravity::Proof => entry.relaxed(),
        _ => Some(entry.clone()),
    };
    let cases: Vec<_> =
        long.iter().chain(protocol.entries()).filter(|it| holds(it)).filter_map(to_walk).collect();
    let resources = limits.of_a_question();
    let supervisor = Supervisor::new(resources.memory);
    let (handle, mut count, mut runs) = (supervisor.watch(WALKING), 0, Vec::new());
    for round in (0..RUNS).take_while(|_| !handle.is_stopped()) {
        let gait =
            Gait { steps: LONGEST_WALK, seed: round << 32, threads: resources.threads as u64 };
        let mut walks =
            walk(&cases, gait, |it: &Statement| it.name == property, EVERYWHERE, &handle);
        count += walks.count;
        runs.extend(match difference.judged {
            Some(_) => {
                walks.found.remove(property).map(|it| (it.place, Some(it.property), it.trace))
            }
            None => walks.panicked.map(|(place, _, trace)| (place, None, trace)),
        });
    }
    let found =
        runs.into_iter().min_by_key(|(.., trace)| trace.steps()).map(|(at, property, trace)| {
            let shorter = property.and_then(|it| shortest(&cases[at], it, &trace, &supervisor));
            (cases[at].name, shorter.filter(|it| it.steps() < trace.steps()).unwrap_or(trace))
        });
    WholeRun { failed: difference.entry.name, walks: count, found }
}

/// The shortest trace to a violation of `property` with only the requests and faults that `trace`
/// uses, if it is found in time.
fn shortest(
    place: &AnyScenario,
    property: usize,
    trace: &Trace,
    supervisor: &Supervisor,
) -> Option<Trace> {
    let shrunk = place.cluster.shrunk(&trace.path)?;
    let (sought, handle) = (Sought::Nearest(vec![property]), supervisor.watch(SHORTENING));
    shrunk.explore(&sought, SearchOptions::default(), &handle).traces.swap_remove(property)
}
