//! Builds the scenarios for the random walks of `check simulate`. Walks store no states, so their
//! scenarios may be too large for an exhaustive search, and may have any number of properties.

use holdfast_cluster::consistency::Guarantee;
use holdfast_cluster::erased::Erased;
use holdfast_cluster::{
    Ask, Client, Property, Scenario, Subject, Verdict, Workload, interned, preparation,
};

use super::limits::{Limits, kind};
use super::stake::not_at_stake;
use super::tried::{Way, changes_members, tried_among};
use super::{Attempt, Data, FaultModel, Guarantees, Question};
use crate::error::Failure;
use crate::generated::design_run;

/// The number of random runs whose workloads are walked.
const DRAWN: u64 = 16;

/// The workloads of the handwritten scenarios, within the limits of `fault_model`.
///
/// # Errors
/// If a limit names a replica that does not exist.
pub(crate) fn written(
    fault_model: &FaultModel,
    question: &Question,
) -> Result<Vec<Attempt>, Failure> {
    let (mut ways, mut properties) = (Vec::new(), Vec::new());
    // A preparation works only for the configuration that it was written for.
    for scenario in question.definition.scenarios().filter(|it| preparation(it.clients).is_empty())
    {
        let Scenario { name, environment, clients, verdicts, .. } = *scenario;
        let claimed =
            verdicts.iter().filter(|it| matches!(it.1, Verdict::Holds | Verdict::Violated { .. }));
        for property in claimed.map(|it| it.0).chain(at_stake(question, clients)) {
            ways.push(Way {
                scenario: name,
                property: property.name,
                workload: Workload { environment, clients },
            });
            if properties.iter().all(|it: &Property<Erased>| it.name != property.name) {
                properties.push(property);
            }
        }
    }
    tried_among(fault_model, question, &ways, &properties)
}

/// The workloads of some random runs, within the limits of `fault_model`.
///
/// # Errors
/// If a limit names a replica that does not exist.
pub(crate) fn drawn(
    fault_model: &FaultModel,
    question: &Question,
) -> Result<Vec<Attempt>, Failure> {
    let limits = Limits::of(fault_model, question)?;
    let runs = (0..DRAWN).filter_map(|seed| {
        let run = design_run(question.definition, &question.protocol, seed);
        // The preparation of a random run sets clocks apart, which the limits may not allow.
        let unprepared = |client: &Client| {
            let steps = client.script.iter().filter(|step| step.directive().is_none());
            Client { session: question.session, script: Vec::leak(steps.copied().collect()) }
        };
        let clients = &*Vec::leak(run.clients.iter().map(unprepared).collect());
        // A walk retransmits only a few times, so it may end before the cluster comes to rest.
        let own = question.definition.properties.iter().filter(|it| it.subject() != Subject::Rest);
        let mut properties = Vec::from_iter(own.copied().filter(|it| question.applies(it.name)));
        let guarantees = at_stake(question, clients).into_iter();
        properties.extend(Vec::from_iter(
            guarantees.filter(|it| properties.iter().all(|own| own.name != it.name)),
        ));
        let workload = Workload { environment: limits.within(run.environment), clients };
        let made = vec![Guarantees { properties, witnesses: Vec::new() }];
        let name = interned(&format!("random-{seed}"));
        limits.allow_requests(clients).then(|| Attempt::new(question, name, workload, made))
    });
    Ok(runs.collect())
}

/// The guarantees to clients that the requests of `clients` can test.
fn at_stake(question: &Question, clients: &[Client]) -> Vec<Property<Erased>> {
    let asks = || clients.iter().flat_map(Client::asks);
    let mut found = Vec::new();
    // Properties about acknowledged updates refer to the initial members.
    if !changes_members(clients) {
        found.extend(&question.about_acknowledged);
    }
    if asks().any(|ask| matches!(ask, Ask::Transact(..))) {
        found.extend(&question.about_transactions);
    }
    // Properties of reads cannot interpret a protocol's custom requests.
    let is_plain =
        |ask| !matches!(ask, Ask::Custom(_)) && kind(ask).is_none_or(Data::is_judged_by_readers);
    if asks().all(is_plain) && asks().any(|ask| !ask.operation().is_update()) {
        let safe = not_at_stake(clients);
        let guarantees = Guarantee::ALL.iter().filter(|it| !safe.contains(&it.name()));
        found.extend(&question.about_reads);
        found.extend(guarantees.copied().map(Property::guarantee));
    }
    found
}
