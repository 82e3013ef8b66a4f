//! Tests whether the requests and faults of a known counterexample also violate the same property
//! in another configuration.
//!
//! A handwritten scenario that violates a property shows one *way* to violate it. The way consists
//! of the scenario's clients, network and faults, reduced to those that the shortest trace uses.
//! The reduced scenario is small, so it can be explored completely with any configuration.
//!
//! If a protocol's replicas do not recognise duplicate requests, a client that retries a write at
//! another replica writes twice. Such retries are explored only if the user asks for them, because
//! otherwise every quorum configuration would be reported as returning stale reads.

use holdfast_cluster::consistency::Guarantee;
use holdfast_cluster::definition::AnyDefinition;
use holdfast_cluster::erased::Erased;
use holdfast_cluster::invariants::CONVERGENCE;
use holdfast_cluster::{
    Ask, At, Client, Environment, FaultBudget, Judge, Property, Session, Step, Subject, Symmetry,
    Workload, preparation,
};
use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::{Request, RequestId};

use crate::ask::limits::{Limits, among};
use crate::ask::{Attempt, FaultModel, Guarantees, Question, modifies};
use crate::error::Failure;
use crate::explore::AnyCluster;

/// A known way to violate a property.
#[derive(Clone, Copy, Debug)]
pub struct Way {
    /// The name of the scenario with the counterexample.
    pub scenario: &'static str,
    /// The property to check.
    pub property: &'static str,
    /// Only the requests and faults that the counterexample needs.
    pub workload: Workload,
}

/// An environment and clients that one or more ways share.
struct Tried {
    scenarios: Vec<&'static str>,
    environment: Environment,
    clients: Vec<Client>,
    judged: Vec<Property<Erased>>,
}

/// The workloads that try `ways` on `question`, within the limits of `fault_model`. Equal workloads
/// are merged.
///
/// # Errors
/// If a limit names a replica that does not exist.
pub(crate) fn tried(
    fault_model: &FaultModel,
    question: &Question,
    ways: &[Way],
) -> Result<Vec<Attempt>, Failure> {
    let mut properties = properties(question.definition);
    properties.extend(question.shared_invariants(fault_model));
    let may_repeat = question.recognises_requests || fault_model.is_given("retries");
    let is_tried = |way: &&Way| {
        let retries = way.workload.environment.faults.retries;
        may_repeat
            || way.property == Guarantee::ExactlyOnce.name()
            || !(1..FaultBudget::UNLIMITED).contains(&retries)
    };
    tried_among(
        fault_model,
        question,
        &Vec::from_iter(ways.iter().filter(is_tried).copied()),
        &properties,
    )
}

/// Like [`tried`], but also with retries, and for the ways whose property is among `properties`.
pub(super) fn tried_among(
    fault_model: &FaultModel,
    question: &Question,
    ways: &[Way],
    properties: &[Property<Erased>],
) -> Result<Vec<Attempt>, Failure> {
    let limits = Limits::of(fault_model, question)?;
    let is_supported = |ask: Ask| {
        let request = Request::new(RequestId(1), ask.operation());
        (question.definition.supports)(&question.protocol, &request)
    };
    let mut found: Vec<Tried> = Vec::new();
    for way in ways {
        let clients = adapted(way.workload.clients, question);
        let there = among(question.replicas, way.workload.environment);
        let spared = there.spared.union(question.spared);
        let mut environment =
            Environment { symmetry: Symmetry::NONE, spared, ..limits.within(there) };
        let property = properties.iter().find(|property| property.name == way.property);
        let is_asked = |property: &&Property<Erased>| {
            question.applies(property.name) && is_fair(property, &environment, question)
        };
        // Removing a replica that does not exist is refused, so trying such a way would test
        // nothing.
        let is_absent = |ask| matches!(ask, Ask::RemoveReplica(id) if id >= question.replicas);
        let can_change = (!question.members.is_empty() || !changes_members(&clients))
            && !clients.iter().flat_map(Client::asks).any(is_absent);
        let Some(property) = property.filter(is_asked).filter(|_| can_change) else { continue };
        let is_refused = property.is_shared_invariant()
            && !fault_model.is_given("data")
            && clients.iter().flat_map(Client::asks).any(|ask| !is_supported(ask));
        if !limits.allow_requests(&clients)
            || is_refused
            || !can_prepare(way, environment, &limits, question)
        {
            continue;
        }
        if property.is_shared_invariant() && property.name == CONVERGENCE.0 {
            // The fault-free period retransmits, so the search need not.
            for budget in [&mut environment.faults.repeats, &mut environment.faults.retries] {
                if *budget == FaultBudget::UNLIMITED {
                    *budget = 0;
                }
            }
        }
        let is_same = |of: &Tried| {
            // An invariant would slow down the search for the other properties.
            let is_alike = of.judged[0].is_shared_invariant() == property.is_shared_invariant();
            is_alike && of.environment == environment && of.clients == clients
        };
        let index = found.iter().position(is_same).unwrap_or(found.len());
        if index == found.len() {
            found.push(Tried { scenarios: Vec::new(), environment, clients, judged: Vec::new() });
        }
        found[index].learn(way.scenario, property);
    }
    Ok(found.into_iter().map(|tried| tried.attempt(question)).collect())
}

/// Whether `way` has no preparation, or one that `question` completes with the faults of its flags.
fn can_prepare(
    way: &Way,
    environment: Environment,
    limits: &Limits<'_>,
    question: &Question,
) -> bool {
    let mut scenarios = question.definition.scenarios();
    let workload = Workload { environment, ..way.workload };
    preparation(way.workload.clients).is_empty()
        // Stages name replicas by their numbers.
        || scenarios.any(|it| it.name == way.scenario && it.protocol.replicas() == question.protocol.replicas())
            && limits.cover(workload)
            && AnyCluster(question.cluster(workload)).prepared_state().is_some()
}

/// Whether an operator among `clients` adds or removes replicas.
pub(super) fn changes_members(clients: &[Client]) -> bool {
    let mut asked = clients.iter().flat_map(Client::asks);
    asked.any(|ask| matches!(ask, Ask::AddReplica(_) | Ask::RemoveReplica(_)))
}

/// Adapts the scripts to the question's number of replicas. Clients send session tokens if the
/// question says so.
fn adapted(clients: &[Client], question: &Question) -> Vec<Client> {
    let last = question.replicas - 1;
    let whom = |step: &Step| match step {
        Step::Ask(ask, At::Replica(at)) => Step::Ask(*ask, At::Replica((*at).min(last))),
        Step::OneOf(asks, At::Replica(at)) => Step::OneOf(asks, At::Replica((*at).min(last))),
        Step::Ask(_, At::Any)
        | Step::OneOf(_, At::Any)
        | Step::Next(..)
        | Step::Tell(_)
        | Step::HearFrom(_) => *step,
    };
    let adapt = |client: &Client| {
        let is_there = client.script.iter().all(|step| *step == whom(step));
        let script = if is_there {
            client.script
        } else {
            // The leak is bounded, because there is one question in a process.
            Box::leak(client.script.iter().map(whom).collect())
        };
        let session = match client.session {
            Session::WithContext => Session::WithContext,
            Session::Plain | Session::WithToken | Session::ReadQuorum(_) => question.session,
        };
        Client { session, script }
    };
    clients.iter().map(adapt).collect()
}

/// All properties of a protocol, with the guarantees of clients.
fn properties(definition: &AnyDefinition) -> Vec<Property<Erased>> {
    let guarantees = Guarantee::ALL.iter().chain(Guarantee::OF_TRANSACTIONS);
    let of_clients = guarantees.copied().map(Property::guarantee);
    let all = definition.properties.iter().copied().chain(of_clients);
    all.chain([Property::EVERY_REQUEST_IS_ANSWERED]).collect()
}

impl Tried {
    fn learn(&mut self, scenario: &'static str, property: &Property<Erased>) {
        if !self.scenarios.contains(&scenario) {
            self.scenarios.push(scenario);
        }
        if self.judged.iter().all(|known| known.name != property.name) {
            self.judged.push(*property);
        }
    }

    fn attempt(mut self, question: &Question) -> Attempt {
        // Properties of steps come first, since fewer bits are reserved for them.
        self.judged.sort_by_key(|property| !matches!(property.judge, Judge::Transition(_)));
        let breaks = self.judged.iter().map(|property| property.name).collect();
        // The leak is bounded, because a configuration is asked about a few times in the life of a
        // process.
        let workload = Workload { environment: self.environment, clients: self.clients.leak() };
        let witnesses = vec![question.witnesses.acknowledged];
        let guarantees = vec![Guarantees { properties: self.judged, witnesses }];
        let name = self.scenarios.first().copied().unwrap_or_default();
        let mut attempt =
            Attempt::new(question, name, workload, guarantees).known_to_break(breaks, true);
        attempt.modifies = question.modifies_in_steps && modifies(workload.clients);
        attempt.ways = self.scenarios;
        attempt
    }
}

/// Whether it is fair to check `property` in `environment`. Convergence and liveness need messages
/// that are repeated until they arrive, and a leader that is never suspected wrongly. A lost
/// request is repeated by its client only.
fn is_fair(property: &Property<Erased>, environment: &Environment, question: &Question) -> bool {
    let Environment { faults, cut, .. } = environment;
    let heals =
        faults.repeats == FaultBudget::UNLIMITED && faults.partitions == 0 && cut.is_empty();
    let leader_stays = faults.suspicions == 0;
    let is_asked_again = faults.losses == 0 || faults.retries == FaultBudget::UNLIMITED;
    if property.is_liveness() {
        heals && leader_stays && (is_asked_again || property.subject() != Subject::Progress)
    } else {
        property.subject() != Subject::Rest
            || heals && (leader_stays || question.rests_though_suspected)
    }
}
