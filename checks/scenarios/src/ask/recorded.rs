//! Builds the scenario of a run that real nodes have recorded.

use holdfast_cluster::consistency::Guarantee;
use holdfast_cluster::{Client, Environment, NetworkKind, Property, Workload};

use crate::ask::{Attempt, FaultModel, Guarantees, Question};
use crate::error::Failure;

/// Builds the workload for a run that violated `guarantee`, with the fault budget of `fault_model`.
///
/// # Errors
/// If a limit names a replica that does not exist.
pub(crate) fn recorded(
    fault_model: &FaultModel,
    question: &Question,
    guarantee: Guarantee,
    clients: &[Client],
) -> Result<Attempt, Failure> {
    // Clocks advance in every run.
    let is_given = |name: &str| name != "ticks" && name != "clock-skew";
    let grown = fault_model.grown(question.triggers, is_given);
    let fault_model = grown.as_ref().unwrap_or(fault_model);
    let environment = Environment {
        network: NetworkKind::AtMostOnce,
        forgets: true,
        ..fault_model.environment(question.replicas, question.spared)?
    };
    let clients = clients.iter().map(|client| Client { session: question.session, ..*client });
    // The leak is bounded, because there is one run in the life of a process.
    let workload = Workload { environment, clients: Box::leak(clients.collect()) };
    // The first property is about lost updates, the usual cause.
    let properties = question.about_acknowledged.iter().take(1).copied();
    let properties = properties.chain([Property::guarantee(guarantee)]).collect();
    let guarantees = Guarantees { properties, witnesses: vec![question.witnesses.acknowledged] };
    Ok(Attempt::new(question, "recorded", workload, vec![guarantees]))
}
