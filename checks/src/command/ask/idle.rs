//! Finds settings that had no effect on an answer. Such a setting is called idle: its other values
//! lead to the same reachable states.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use holdfast_cluster::Environment;
use holdfast_cluster::Workload;
use holdfast_cluster::designs::READ_BACK;

use crate::ask::Attempt;
use crate::catalog::Setting;
use crate::catalog::{AnyProtocol, AnyScenario, Configuration, program};
use crate::explore::{End, Exploration, SearchOptions, Sought, Supervisor};
use holdfast_scenarios::decision::Decision;
use holdfast_scenarios::decision::ways::violated;

/// Time limit of the comparison for one setting.
const TIME: Duration = Duration::from_millis(500);

/// Settings that define the size of a configuration. They have no other value to compare with.
const SIZES: [&str; 5] = ["replicas", "members", "n", "w", "r"];

/// A fault flag, and the change to an environment that removes the fault.
type Fault = (&'static str, fn(&mut Environment));

const FAULTS: &[Fault] = &[
    ("suspicions", |environment| environment.faults.suspicions = 0),
    ("crashes", |environment| environment.faults.crashes = 0),
    ("unclean-crashes", |environment| environment.faults.unclean_crashes = 0),
    ("amnesias", |environment| environment.faults.amnesias = 0),
    ("forgets", |environment| environment.faults.forgets = 0),
    ("permanent-crashes", |environment| environment.faults.permanent_crashes = 0),
    ("retries", |environment| environment.faults.retries = 0),
    ("give-ups", |environment| environment.faults.give_ups = 0),
    ("repeats", |environment| environment.faults.repeats = 0),
    ("losses", |environment| environment.faults.losses = 0),
    ("ticks", |environment| environment.faults.ticks = 0),
    ("clock-jumps", |environment| environment.faults.clock_jumps = 0),
    ("clock-skew", |environment| environment.clock_skew = 0),
];

/// The settings and faults that were chosen and made no difference in any scenario, each with a
/// scenario where it does.
pub(super) fn told(
    protocol: &AnyProtocol,
    configuration: &Configuration,
    decision: &Decision,
    memory: u64,
) -> Vec<(Setting, Option<String>)> {
    let settings = idle_settings(protocol, configuration, decision, memory).into_iter();
    let idle = settings.chain(idle_faults(configuration, decision, memory));
    idle.map(|setting| (setting.clone(), elsewhere(protocol, configuration, &setting))).collect()
}

/// The clock faults that were asked for, if the replicas serve a write and a read in the same way
/// whatever their clocks show. This needs no search, so it also accompanies a proof.
pub(super) fn clock_faults(configuration: &Configuration) -> Vec<Setting> {
    const MOST_STEPS: usize = 1_000;
    let is_of_clocks =
        |it: &&Setting| ["clock-skew", "clock-jumps"].contains(&it.flag) && it.value != "0";
    let run = |ahead: u64| {
        let cluster = configuration
            .facing(Workload { environment: Environment::CALM.at_most_once(), clients: READ_BACK });
        let mut start = cluster.prepared_state()?;
        (1..).zip(&mut start.places).for_each(|(id, it)| it.clock = it.clock.plus(id * ahead));
        let states = std::iter::successors(Some(start), |state| {
            cluster.possible(state).iter().find_map(|it| cluster.next_state(state, it))
        });
        Some(Vec::from_iter(states.take(MOST_STEPS).flat_map(|it| it.places).map(|it| it.process)))
    };
    let is_ignored = || run(0).is_some_and(|it| Some(it) == run(100));
    configuration.limits().iter().filter(is_of_clocks).filter(|_| is_ignored()).cloned().collect()
}

/// The scenario with `setting` that is most like `configuration` and violates something.
fn elsewhere(
    protocol: &AnyProtocol,
    configuration: &Configuration,
    setting: &Setting,
) -> Option<String> {
    let chosen = configuration.settings();
    let differences = |entry: &AnyScenario| -> Vec<_> {
        entry.settings().iter().filter(|setting| !chosen.contains(setting)).cloned().collect()
    };
    let violates = |entry: &&AnyScenario| violated(entry).next().is_some();
    let scenarios = protocol.entries().filter(|entry| entry.settings().contains(setting));
    let nearest = scenarios.filter(violates).min_by_key(|entry| differences(entry).len())?;
    let with: Vec<_> = differences(nearest).iter().flat_map(Setting::words).collect();
    let with = if with.is_empty() { String::new() } else { format!(" with {}", with.join(" ")) };
    Some(format!("It matters{with}: {} explain {}", program(), nearest.name))
}

/// The faults that were asked for but that change no exhausted scenario of `decision`, such as
/// clock skew where no replica reads a clock.
fn idle_faults(configuration: &Configuration, decision: &Decision, memory: u64) -> Vec<Setting> {
    let supervisor = Supervisor::new(memory);
    let idle = FAULTS.iter().filter_map(|(name, remove)| {
        let mut asked = configuration.limits().iter();
        let fault = asked.find(|limit| limit.flag == *name && limit.value != "0")?;
        let acts = in_any_scenario(decision, &|workload, left| {
            let mut without = workload.environment;
            remove(&mut without);
            let reached =
                |environment| reached(configuration, workload, environment, &supervisor, left);
            without != workload.environment && reached(without) != reached(workload.environment)
        });
        (!acts).then(|| fault.clone())
    });
    idle.collect()
}

/// Whether a change `differs` in any of the scenarios that were searched to their end, the smallest
/// first. Each comparison is given the time that is left.
fn in_any_scenario(decision: &Decision, differs: &dyn Fn(&Attempt, Duration) -> bool) -> bool {
    let mut environments: Vec<_> = decision.found().collect();
    environments.retain(|(_, judgement)| matches!(judgement.exploration.end, End::Exhausted));
    environments.sort_by_key(|(_, judgement)| judgement.exploration.states);
    let begun = Instant::now();
    environments.iter().any(|(workload, _)| {
        let left = TIME.saturating_sub(begun.elapsed());
        !left.is_zero() && differs(workload, left)
    })
}

/// The settings whose other values change no exhausted scenario of `decision`. The other values are
/// the default and those that the table's scenarios use.
fn idle_settings(
    protocol: &AnyProtocol,
    configuration: &Configuration,
    decision: &Decision,
    memory: u64,
) -> Vec<Setting> {
    let supervisor = Supervisor::new(memory);
    let acts = |others: &[Configuration]| {
        others.is_empty()
            || in_any_scenario(decision, &|workload, left| {
                let reached = |of| reached(of, workload, workload.environment, &supervisor, left);
                let usual = reached(configuration);
                others.iter().any(|other| reached(other) != usual)
            })
    };
    let mut idle = configuration.settings();
    idle.retain(|one| {
        !SIZES.contains(&one.flag) && !acts(&alternatives(protocol, configuration, one))
    });
    idle
}

/// The configurations with another value of `setting`. Those that are invalid together with the
/// other settings are left out.
fn alternatives(
    protocol: &AnyProtocol,
    configuration: &Configuration,
    setting: &Setting,
) -> Vec<Configuration> {
    let known = protocol.entries().flat_map(|entry| entry.settings());
    let values = known.filter(|known| known.flag == setting.flag).map(|known| &known.value);
    let values: BTreeSet<_> = values.filter(|value| **value != setting.value).collect();
    // A removed safeguard is compared with the intact protocol, not with another removed safeguard.
    if setting.flag.ends_with("without") {
        let settings = configuration.settings();
        let rest = settings.iter().filter(|other| other.flag == setting.flag && *other != setting);
        let rest: Vec<_> = rest.map(|other| other.value.as_str()).collect();
        return configuration.with(setting.flag, &rest.join(",")).into_iter().collect();
    }
    let others = values.into_iter().map(|value| configuration.with(setting.flag, value));
    std::iter::once(configuration.with_usual(setting.flag)).chain(others).flatten().collect()
}

/// The numbers of reachable states and steps of a configuration in `environment` with the clients
/// of `workload`.
fn reached(
    configuration: &Configuration,
    workload: &Attempt,
    environment: Environment,
    supervisor: &Supervisor,
    time: Duration,
) -> (usize, Option<usize>) {
    let cluster = configuration.facing(Workload { environment, clients: workload.clients });
    let handle = supervisor.watch(time);
    let Exploration { states, generated, .. } =
        cluster.explore(&Sought::Everything, SearchOptions::default(), &handle);
    (states, generated)
}
