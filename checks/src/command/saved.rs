//! Turns a violation that a command has found into the source code of a scenario. The result is an
//! entry (row) for the macro `scenarios!` that can be pasted among the protocol's handwritten
//! scenarios.

use std::time::Duration;

use holdfast_cluster::consistency::Guarantee;
use holdfast_cluster::{Client, Environment, FaultBudget, Verdict};
use holdfast_scenarios::generated::{SECTION, SEPARATOR};

use crate::ask::Attempt;
use crate::catalog::{self, AnyProtocol, AnyScenario, Configuration};
use crate::explore::{AnyCluster, Resources, Trace};
use crate::schedule::{self, Allowance, Schedule};
use crate::source;
use crate::verdict::{Finding, Judged, Kind, Statement};

/// The time limit for exploring a shrunk scenario.
const TIME: Duration = Duration::from_secs(20);

/// A scenario's name and configuration.
#[derive(Clone, Debug)]
pub(crate) struct Saved {
    name: String,
    configuration: Configuration,
}

impl Saved {
    pub(super) fn new(name: &str, configuration: &Configuration) -> Self {
        Self { name: name.to_owned(), configuration: configuration.clone() }
    }

    /// The scenario of a violation of `property`, with the requests and faults of `trace` only.
    /// `None` if it takes too long to explore.
    pub(super) fn smallest(
        &self,
        case: &AnyScenario,
        (property, trace): (&str, &Trace),
        resources: &Resources,
        is_told: impl Fn(&Statement) -> bool,
    ) -> Option<String> {
        let mut scenario = case.cluster.shrunk(&trace.path)?;
        loop {
            let time = &|_: &AnyScenario| Allowance::Own(TIME);
            let schedule = Schedule { resources: resources.clone(), time, ends_early: false };
            let shrunk = case.with_cluster(scenario.clone());
            let judgement = schedule::run(&[&shrunk], schedule, &(), &mut ()).pop()?;
            let violated =
                judgement.judged.iter().find(|judged| judged.statement.name == property)?;
            let nearest = violated.trace.as_ref()?;
            // The nearest violation may need less than the one that was found first.
            let smaller = scenario.shrunk(&nearest.path)?;
            if needs(&smaller) == needs(&scenario) {
                let judged = judgement.judged.iter().filter(|judged| is_told(&judged.statement));
                return Some(self.scenario(&scenario.environment, scenario.clients, judged));
            }
            scenario = smaller;
        }
    }

    /// `scenario` as it is, with the claims of a correct protocol.
    pub(super) fn whole(&self, scenario: &Attempt, is_told: impl Fn(&Statement) -> bool) -> String {
        let told = scenario.statements().filter(|statement| is_told(statement));
        let judged = told.map(|statement| {
            let is_witness = statement.kind == Kind::Witness;
            let verdict = if is_witness { Verdict::Reached } else { Verdict::Holds };
            let finding = Finding::Decided(verdict);
            Judged { statement: *statement, claimed: None, finding, trace: None }
        });
        self.scenario(&scenario.environment, scenario.clients, judged.collect::<Vec<_>>().iter())
    }

    /// The scenario with its findings as claims.
    pub(super) fn scenario<'a>(
        &self,
        environment: &Environment,
        clients: &[Client],
        judged: impl Iterator<Item = &'a Judged>,
    ) -> String {
        let (protocol, settings) =
            (self.configuration.protocol_name(), self.configuration.settings());
        let with: String =
            settings.iter().map(|one| format!(" --{} {}", one.flag, one.value)).collect();
        let question = format!("What does {protocol} replication keep with{with}?");
        let scenario = [
            self.configuration.source(),
            source::environment(environment),
            source::clients(clients),
        ];
        source::row(&self.name, &question, scenario, &judged.filter_map(claim).collect::<Vec<_>>())
    }
}

/// Shrinks the violation in a generated scenario, and returns it as Rust source. `None` if
/// `scenario` is not generated.
pub(super) fn of_generated(
    protocols: &[AnyProtocol],
    scenario: &AnyScenario,
    judged: &Judged,
    resources: &Resources,
) -> Option<String> {
    let (_, features) =
        scenario.name.split_once(SEPARATOR).filter(|_| scenario.section == SECTION)?;
    named(&features.replace(['+', '=', '/'], "-"), protocols, (scenario, judged), resources)
}

/// The violation `judged` of any scenario as a new one called `name`, with only the requests and
/// faults that it needs.
pub(super) fn named(
    name: &str,
    protocols: &[AnyProtocol],
    (scenario, judged): (&AnyScenario, &Judged),
    resources: &Resources,
) -> Option<String> {
    let trace = judged.trace.as_ref()?;
    let settings = scenario.settings().iter().map(|setting| (setting.flag, setting.value.as_str()));
    let configuration =
        catalog::find_protocol(protocols, scenario.protocol).ok()?.configured(settings).ok()?;
    let saved = Saved::new(name, &configuration);
    let is_it = |statement: &Statement| *statement == judged.statement;
    // A property of quiescent states may need the whole fault budget.
    let smallest = saved.smallest(scenario, (judged.statement.name, trace), resources, is_it);
    smallest.or_else(|| {
        Some(saved.scenario(&scenario.environment, scenario.clients, std::iter::once(judged)))
    })
}

/// The faults and requests of a scenario.
fn needs(scenario: &AnyCluster) -> (FaultBudget, &'static [Client]) {
    (scenario.environment.faults, scenario.clients)
}

/// The claim for a decided property: the expression for it, and the verdict.
fn claim(judged: &Judged) -> Option<(String, Verdict)> {
    let found = match judged.finding {
        Finding::Decided(verdict) => verdict,
        Finding::ReachedIn(_) => Verdict::Reached,
        Finding::Undecided => return None,
    };
    let name = judged.statement.name;
    let property = match judged.statement.kind {
        Kind::Foundation => return None,
        Kind::Guarantee => {
            format!("Property::guarantee(Guarantee::{:?})", Guarantee::called(name)?)
        }
        // A property's constant is its name in upper case.
        kind @ (Kind::Invariant | Kind::Witness | Kind::Liveness) => {
            let constant = name.to_uppercase().replace('-', "_");
            let is_common = kind == Kind::Witness || name == "every-request-is-answered";
            let is_elsewhere = catalog::is_own() && is_common;
            if is_elsewhere { format!("Property::{constant}") } else { constant }
        }
    };
    Some((property, found))
}
