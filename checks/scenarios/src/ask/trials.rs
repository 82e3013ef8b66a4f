//! Gives the trials of the table of designs to a configuration that has no written claims.

use holdfast_cluster::definition::AnyDefinition;
use holdfast_cluster::designs::{A_LOSS_UNTIL_CALM, FRESH, Trial};
use holdfast_cluster::erased::Erased;
use holdfast_cluster::invariants::CONVERGENCE;
use holdfast_cluster::{Cluster, Environment, Narrate, Property, Scenario, Verdict, Workload};

use super::workloads::of_the_table;
use super::{Attempt, FaultModel, Question};
use crate::error::Failure;
use crate::guaranteed::of_columns;

/// The cluster in which the configuration of `question` faces `trial`. The written scenarios of the
/// design `origin` supply its properties.
pub(crate) fn of_a_row(question: &Question, origin: &str, trial: &Trial) -> Cluster<Erased> {
    let (environment, checked) = of_trial(question.definition, origin, trial);
    let mut witnesses = vec![Property::EVERY_UPDATE_IS_ACKNOWLEDGED];
    witnesses.extend(trial.properties.contains(&FRESH).then_some(Property::A_READ_IS_ANSWERED));
    let mut more = common_witnesses(question.definition, trial);
    more.retain(|it| witnesses.iter().all(|known| known.name != it.name));
    let environment = question.protocol.patient(environment, trial.workload.clients);
    let cluster = question.cluster(Workload { environment, ..trial.workload });
    Cluster { properties: [witnesses, more, checked].concat(), ..cluster }
}

/// The witnesses that every written row of the protocol reaches in `trial`, such as a failover.
/// Those of single rows, such as a kept hint, depend on settings that a user may have changed.
fn common_witnesses(definition: &AnyDefinition, trial: &Trial) -> Vec<Property<Erased>> {
    let reached = definition.designs.iter().filter_map(|design| {
        let claims = written(definition, design.name, trial)?.verdicts.iter();
        Some(Vec::from_iter(claims.filter(|it| it.1 == Verdict::Reached).map(|it| it.0)))
    });
    let common = reached.reduce(|mut common, own| {
        common.retain(|it| own.iter().any(|other| other.name == it.name));
        common
    });
    common.unwrap_or_default()
}

fn written<'a>(
    definition: &'a AnyDefinition,
    design: &str,
    trial: &Trial,
) -> Option<&'a Scenario<Erased>> {
    let name = format!("design-{design}-{}", trial.name);
    definition.scenarios().find(|it| it.name == name)
}

/// The workloads of `trials` for a question, as they are in the protocol's first row.
pub(crate) fn trials<'a>(
    fault_model: &FaultModel,
    question: &Question,
    trials: impl Iterator<Item = &'a Trial>,
) -> Result<Vec<Attempt>, Failure> {
    let grown = fault_model.grown(question.triggers, |name| fault_model.is_given(name));
    of_the_table(grown.as_ref().unwrap_or(fault_model), question, trials, |trial| {
        let first = question.definition.designs.first().map(|it| it.name);
        of_trial(question.definition, first.unwrap_or_default(), trial)
    })
}

/// The faults and properties of `trial`, as the written row of `origin` has them. Without such a
/// row, convergence is checked in the fault-free period, because that search always ends.
fn of_trial(
    definition: &AnyDefinition,
    origin: &str,
    trial: &Trial,
) -> (Environment, Vec<Property<Erased>>) {
    let written = written(definition, origin, trial);
    let environment = match written {
        Some(scenario) => scenario.environment,
        None if trial.properties == [CONVERGENCE.0] => A_LOSS_UNTIL_CALM,
        None => trial.workload.environment,
    };
    let claimed = written.into_iter().flat_map(|it| it.verdicts).map(|(property, _)| *property);
    let known = Vec::from_iter(claimed.chain(of_columns(definition)));
    let named = |name: &&str| known.iter().find(|it| it.name == *name).copied();
    (environment, trial.properties.iter().filter_map(named).collect())
}
