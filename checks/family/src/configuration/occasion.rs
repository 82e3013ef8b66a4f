//! Gives the trials of the table of designs to a configuration that has no written claims.

use holdfast_cluster::designs::{A_LOSS_UNTIL_CALM, FRESH, Trial};
use holdfast_cluster::invariants::CONVERGENCE;
use holdfast_cluster::{Client, Environment, Property, Scenario, Tier, Verdict};

use crate::ask::{Question, Workload, World, of_the_table};
use crate::entry::Entry;
use crate::error::Failure;
use crate::family::Protocols;
use crate::generated::design_run;
use crate::promised::of_columns;
use crate::workloads::Workloads;

/// The section of these scenarios. They claim that every property holds, which is only a
/// placeholder.
pub const VARIANTS: &str = "Rows without claims";

/// What distinguishes one scenario of a row from the others.
pub(crate) struct Occasion<'a> {
    pub(crate) name: &'static str,
    pub(crate) question: &'static str,
    /// The name of the design whose written scenarios supply the properties.
    pub(crate) origin: &'a str,
    pub(crate) kind: OccasionKind<'a>,
}

pub(crate) enum OccasionKind<'a> {
    Trial(&'static Trial),
    Workloads(&'a Workloads),
    /// The random run of a seed that checks a property, with other bounds than the drawn ones.
    Run(u64, &'a str, Option<(Environment, &'static [Client])>),
}

/// Builds the scenario of `occasion` for the configuration of `question`.
pub(crate) fn entry<P: Protocols>(question: &Question<P>, occasion: &Occasion<'_>) -> Entry {
    let protocol = question.protocol.clone();
    let (environment, clients, properties) = match occasion.kind {
        OccasionKind::Trial(trial) => {
            let (environment, checked) = of_trial(occasion.origin, trial);
            let read = trial.properties.contains(&FRESH).then_some(Property::A_READ_IS_ANSWERED);
            let mut witnesses = vec![Property::EVERY_UPDATE_IS_ACKNOWLEDGED];
            witnesses.extend(read);
            let mut more = common_witnesses(trial);
            more.retain(|it| witnesses.iter().all(|known| known.name != it.name));
            let environment = protocol.patient(environment, trial.clients);
            (environment, trial.clients, [witnesses, more, checked].concat())
        }
        OccasionKind::Workloads(workloads) => {
            let clients = workloads.clients(&protocol);
            let environment = protocol.patient(workloads.environment(&protocol), clients);
            (environment, clients, workloads.properties(&protocol, environment, clients))
        }
        OccasionKind::Run(seed, property, bounds) => {
            let (environment, clients) = bounds.unwrap_or_else(|| design_run(&protocol, seed));
            (environment, clients, Vec::from_iter(of_columns().find(|it| it.name == property)))
        }
    };
    // The scripts are written for a leader at replica 0, but a user's protocol may serve elsewhere.
    let follows_redirects = P::IS_OWN && !matches!(occasion.kind, OccasionKind::Run(..));
    let spared = environment.spared.union(question.spared);
    let environment = Environment { spared, follows_redirects, ..environment };
    let claim =
        |it: Property<P>| (it, if it.is_witness() { Verdict::Reached } else { Verdict::Holds });
    // The leak is bounded by the rows that a user opens.
    let verdicts = Vec::leak(properties.into_iter().map(claim).collect());
    let Occasion { name, question, .. } = *occasion;
    let (rows, tier) = (&[][..], Tier::Quick);
    let scenario =
        Scenario { name, rows, question, tier, protocol, environment, clients, verdicts };
    Entry::new(VARIANTS, &scenario, P::table().as_ref())
}

/// The witnesses that every written row of the protocol reaches in `trial`, such as a failover.
/// Those of single rows, such as a kept hint, depend on settings that a user may have changed.
fn common_witnesses<P: Protocols>(trial: &Trial) -> Vec<Property<P>> {
    let designs = P::deployment().into_iter().flat_map(|it| it.designs);
    let reached = designs.filter_map(|design| {
        let claims = written::<P>(design.name, trial)?.verdicts.iter();
        Some(Vec::from_iter(claims.filter(|it| it.1 == Verdict::Reached).map(|it| it.0)))
    });
    let common = reached.reduce(|mut common, own| {
        common.retain(|it| own.iter().any(|other| other.name == it.name));
        common
    });
    common.unwrap_or_default()
}

fn written<P: Protocols>(design: &str, trial: &Trial) -> Option<&'static Scenario<P>> {
    let name = format!("design-{design}-{}", trial.name);
    P::sections().iter().flat_map(|it| it.scenarios).find(|it| it.name == name)
}

/// The workloads of `trials` for a question, as they are in the protocol's first row.
pub(super) fn trials<'a, P: Protocols>(
    world: &World,
    question: &Question<P>,
    trials: impl Iterator<Item = &'a Trial>,
) -> Result<Vec<Workload>, Failure> {
    let grown = world.grown(question.protocol.triggers(), |name| world.is_given(name));
    of_the_table(grown.as_ref().unwrap_or(world), question, trials, |trial| {
        let first = P::deployment().and_then(|it| Some(it.designs.first()?.name));
        of_trial(first.unwrap_or_default(), trial)
    })
}

/// The faults and properties of `trial`, as the written row of `origin` has them. Without such a
/// row, convergence is checked in the calm period, because that search always ends.
fn of_trial<P: Protocols>(origin: &str, trial: &Trial) -> (Environment, Vec<Property<P>>) {
    let written = written::<P>(origin, trial);
    let environment = match written {
        Some(scenario) => scenario.environment,
        None if trial.properties == [CONVERGENCE.0] => A_LOSS_UNTIL_CALM,
        None => trial.environment,
    };
    let claimed = written.into_iter().flat_map(|it| it.verdicts).map(|(property, _)| *property);
    let known = Vec::from_iter(claimed.chain(of_columns()));
    let named = |name: &&str| known.iter().find(|it| it.name == *name).copied();
    (environment, trial.properties.iter().filter_map(named).collect())
}
