//! Builds a scenario from a recorded run. The scenario has the same clients and requests as the
//! run, and allows the same number of faults.

use holdfast_cluster::{Client, Environment, NetworkKind, Property};
use holdfast_contract::consistency::Guarantee;

use crate::ask::{Promises, Question, Workload, World};
use crate::error::Failure;
use crate::family::Protocols;

/// Builds the workload for a run that violated `guarantee`, with the fault budget of `world`.
///
/// # Errors
/// If a limit names a replica that does not exist.
pub(crate) fn recorded<P: Protocols>(
    world: &World,
    question: &Question<P>,
    guarantee: Guarantee,
    clients: &[Client],
) -> Result<Workload, Failure> {
    // Clocks advance in every run.
    let is_given = |name: &str| name != "ticks" && name != "clock-skew";
    let grown = world.grown(question.protocol.triggers(), is_given);
    let world = grown.as_ref().unwrap_or(world);
    let environment = Environment {
        network: NetworkKind::AtMostOnce,
        forgets: true,
        ..world.environment(question.replicas, question.spared)?
    };
    let clients = clients.iter().map(|client| Client { session: question.session, ..*client });
    // The leak is bounded, because there is one run in the life of a process.
    let cluster = question.cluster(environment, Box::leak(clients.collect()));
    // The first property is about lost updates, the usual cause.
    let properties = question.about_acknowledged.iter().take(1).copied();
    let properties = properties.chain([Property::guarantee(guarantee)]).collect();
    let promises = Promises { properties, witnesses: vec![question.witnesses.acknowledged] };
    Ok(Workload::new("recorded", cluster, vec![promises]))
}
