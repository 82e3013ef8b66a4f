//! The long random runs of a protocol. For the built-in protocols that nodes run, the scenario of
//! each run is drawn from its seed. For other protocols, the runs extend the handwritten scenarios.

use holdfast_cluster::{Environment, FaultBudget, NetworkKind, Verdict};
use holdfast_space::random::LongRun;

use super::{AnyProtocol, AnyScenario, find_protocol};
use crate::explore::Trace;
use crate::generated::random::{Options, Run, seed};
use crate::generated::{Generated, RANDOM_RUNS, SEED, SEPARATOR};
use crate::verdict::Kind;

/// The number of runs that `check` takes for a protocol that nodes run.
const DRAWN: u64 = 640;

/// The minimum number of runs that extend handwritten scenarios: in total, and for each scenario.
const EXTENDED: (usize, usize) = (16, 2);

/// The source of a protocol's random runs. Each seed determines one run.
pub enum RandomRuns {
    /// Each seed draws settings, faults and requests.
    Drawn(Generated),
    /// The seeds extend these scenarios in turn. Each has the indices of the properties to check.
    Extended(Vec<(AnyScenario, Vec<usize>)>),
}

impl RandomRuns {
    /// The runs of `protocol`, unless they would check nothing.
    #[must_use]
    pub fn of(protocol: &AnyProtocol) -> Option<Self> {
        protocol.generated().map(Self::Drawn).or_else(|| {
            let extensible = protocol.entries().filter(|it| !protocol.bounded.contains(&it.name));
            let each = extensible.map(|it| (it.clone(), unrefuted(protocol, it)));
            let scenarios: Vec<_> = each.filter(|(_, properties)| !properties.is_empty()).collect();
            (!scenarios.is_empty()).then_some(Self::Extended(scenarios))
        })
    }

    /// The runs that extend one scenario.
    #[must_use]
    pub fn extending(scenario: AnyScenario) -> Self {
        let guaranteed = scenario.guaranteed();
        Self::Extended(vec![(scenario, guaranteed)])
    }

    /// Parses a name such as `single-leader:seed=17` into protocol, runs and seed. A scenario's
    /// name may replace the protocol's.
    #[must_use]
    pub fn named<'a>(
        protocols: &'a [AnyProtocol],
        name: &str,
    ) -> Option<(&'a AnyProtocol, Self, u64)> {
        let (name, rest) = name.rsplit_once(SEPARATOR)?;
        let seed = seed(rest)?.ok()?;
        let of_scenario = protocols.iter().find_map(|protocol| {
            let scenario =
                protocol.entries().find(|it| it.name == name && protocol.generated().is_none())?;
            Some((protocol, Self::extending(scenario.clone()), seed))
        });
        of_scenario.or_else(|| {
            find_protocol(protocols, name).ok().and_then(|it| Some((it, Self::of(it)?, seed)))
        })
    }

    /// The number of runs that `check` takes.
    #[must_use]
    pub fn usual_count(&self) -> u64 {
        match self {
            Self::Drawn(_) => DRAWN,
            Self::Extended(scenarios) => EXTENDED.0.max(EXTENDED.1 * scenarios.len()) as u64,
        }
    }

    /// Whether `property` can be checked in at least one run.
    #[must_use]
    pub fn checks(&self, property: &str) -> bool {
        match self {
            Self::Drawn(generated) => (0..DRAWN).any(|seed| generated.checks(seed, property)),
            Self::Extended(scenarios) => scenarios
                .iter()
                .any(|(it, checked)| it.property(property).is_ok_and(|at| checked.contains(&at))),
        }
    }

    /// Takes the run of `seed`.
    #[must_use]
    pub fn run(&self, seed: u64, options: Options<'_>) -> Run {
        match self {
            Self::Drawn(generated) => generated.run(seed, options),
            Self::Extended(scenarios) => long_run(scenarios, seed, options).1.take(options.steps),
        }
    }

    /// See [`Generated::counterexample`].
    #[must_use]
    pub fn counterexample(
        &self,
        seed: u64,
        options: Options<'_>,
    ) -> Option<(AnyScenario, (Option<usize>, Trace))> {
        let (scenario, mut run) = match self {
            Self::Drawn(generated) => return generated.counterexample(seed, options),
            Self::Extended(scenarios) => long_run(scenarios, seed, options),
        };
        let found = run.counterexample(options.steps)?;
        (run.cluster.0.environment, run.cluster.0.clients) = (found.environment, found.clients);
        Some((entry(scenario, run, seed), (found.property, found.trace)))
    }

    /// The scenario of the run of `seed`, if it extends one.
    pub(crate) fn extended_scenario(&self, seed: u64) -> Option<AnyScenario> {
        let Self::Extended(scenarios) = self else { return None };
        let (scenario, run) = long_run(scenarios, seed, Options::USUAL);
        Some(entry(scenario, run, seed))
    }
}

fn long_run<'a>(
    scenarios: &'a [(AnyScenario, Vec<usize>)],
    seed: u64,
    options: Options<'_>,
) -> (&'a AnyScenario, LongRun) {
    let (scenario, checked) = &scenarios[(seed % scenarios.len() as u64) as usize];
    let mut checked = checked.clone();
    checked.retain(|at| {
        options.properties.is_empty()
            || options.properties.iter().any(|it| scenario.property(it).is_ok_and(|it| it == *at))
    });
    checked.extend(scenario.claims.iter().position(|(it, _)| it.kind == Kind::Foundation));
    (scenario, LongRun::new(&scenario.cluster, &checked, seed))
}

fn entry(
    scenario: &AnyScenario,
    LongRun { cluster, properties, .. }: LongRun,
    seed: u64,
) -> AnyScenario {
    let name = format!("{}{SEPARATOR}{SEED}{seed}", scenario.name);
    let question = "Do the scenario's claims also hold with more requests and timeouts?";
    scenario.keeping(&name, &properties, cluster).listed(RANDOM_RUNS, question)
}

/// The properties that `scenario` claims to hold, except those with a known counterexample that a
/// long run could repeat.
fn unrefuted(protocol: &AnyProtocol, scenario: &AnyScenario) -> Vec<usize> {
    let within = protocol.entries().filter(|it| {
        it.settings() == scenario.settings() && can_have(scenario.environment, it.environment)
    });
    let violated: Vec<_> = within
        .flat_map(|it| &it.claims)
        .filter(|it| matches!(it.1, Verdict::Violated { .. }))
        .collect();
    let mut guaranteed = scenario.guaranteed();
    guaranteed.retain(|at| violated.iter().all(|(it, _)| it.name != scenario.claims[*at].0.name));
    guaranteed
}

/// Whether the long runs of `scenario` can have the faults of `other`.
fn can_have(scenario: Environment, other: Environment) -> bool {
    let FaultBudget { suspicions, ticks, repeats, retries, .. } = other.faults.at_most(1);
    let losses = if scenario.network == NetworkKind::Fifo { other.faults.losses } else { 0 };
    scenario.faults.covers(FaultBudget {
        suspicions,
        ticks,
        repeats,
        retries,
        losses,
        give_ups: 0,
        ..other.faults
    }) && (scenario.network == NetworkKind::Datagram
        || [scenario.network, NetworkKind::Fifo].contains(&other.network))
}
