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

use holdfast_cluster::Ask;
use holdfast_cluster::invariants::CONVERGENCE;
use holdfast_cluster::{
    Client, Environment, FaultBudget, Judge, Property, Subject, Symmetry, preparation,
};
use holdfast_contract::consistency::Guarantee;
use holdfast_contract::vocabulary::{Request, RequestId, Terms, Token};

use super::{adapted, changes_members, limits};
use crate::ask::limits::{Limits, among};
use crate::ask::{Promises, Question, Workload, World, modifies};
use crate::error::Failure;
use crate::explore::AnyCluster;
use crate::family::Protocols;
use crate::order::sort_few;

/// A known way to violate a property.
#[derive(Clone, Debug)]
pub struct Way {
    /// The name of the scenario with the counterexample.
    pub scenario: &'static str,
    /// The property to check.
    pub property: &'static str,
    /// The environment, with only the faults that the counterexample needs.
    pub environment: Environment,
    /// The clients, with only the requests that the counterexample needs.
    pub clients: &'static [Client],
}

/// An environment and clients that one or more ways share.
struct Tried<P: Protocols> {
    scenarios: Vec<&'static str>,
    environment: Environment,
    clients: Vec<Client>,
    judged: Vec<Property<P>>,
}

/// The workloads that try `ways` on `question`, within the limits of `world`. Equal workloads are
/// merged.
///
/// # Errors
/// If a limit names a replica that does not exist.
pub(crate) fn tried<P: Protocols>(
    world: &World,
    question: &Question<P>,
    ways: &[Way],
) -> Result<Vec<Workload>, Failure> {
    let limits = limits(world, question)?;
    let mut properties = properties::<P>();
    properties.extend(question.shared_invariants(world));
    let repertoire = P::repertoire();
    let is_supported = |ask: Ask| {
        let (id, token, terms) = (RequestId(1), Token::default(), Terms::default());
        let request = Request { id, token, operation: ask.operation(), terms };
        repertoire.as_ref().is_none_or(|it| (it.supports)(&question.protocol, &request))
    };
    let mut found: Vec<Tried<P>> = Vec::new();
    for way in ways {
        let clients = adapted(way.clients, question);
        let there = among(question.replicas, way.environment);
        let spared = there.spared.union(question.spared);
        let mut environment =
            Environment { symmetry: Symmetry::NONE, spared, ..limits.within(there) };
        let is_repeated = (1..FaultBudget::UNLIMITED).contains(&there.faults.retries);
        let may_repeat = question.protocol.recognises_requests()
            || world.is_given("retries")
            || way.property == Guarantee::ExactlyOnce.name();
        if is_repeated && !may_repeat {
            continue;
        }
        let property = properties.iter().find(|property| property.name == way.property);
        let is_asked = |property: &&Property<P>| {
            question.protocol.can_be_judged_by(property.name)
                && is_fair(property, &environment, question)
        };
        // Removing a replica that does not exist is refused, so trying such a way would test
        // nothing.
        let is_absent = |ask| matches!(ask, Ask::RemoveReplica(id) if id >= question.replicas);
        let can_change = (!question.members.is_empty() || !changes_members(&clients))
            && !clients.iter().flat_map(super::asks).any(is_absent);
        let Some(property) = property.filter(is_asked).filter(|_| can_change) else { continue };
        let is_refused = property.is_shared_invariant()
            && !world.is_given("data")
            && clients.iter().flat_map(super::asks).any(|ask| !is_supported(ask));
        if !limits.allow_requests(&clients)
            || is_refused
            || !can_prepare(way, environment, &limits, question)
        {
            continue;
        }
        if property.is_shared_invariant() && property.name == CONVERGENCE.0 {
            // The calm period retransmits, so the search need not.
            for budget in [&mut environment.faults.repeats, &mut environment.faults.retries] {
                if *budget == FaultBudget::UNLIMITED {
                    *budget = 0;
                }
            }
        }
        let is_same = |of: &Tried<P>| {
            // An invariant would slow down the search for the other properties.
            let is_alike = of.judged[0].is_shared_invariant() == property.is_shared_invariant();
            is_alike && of.environment == environment && of.clients == clients
        };
        let place = found.iter().position(is_same).unwrap_or(found.len());
        if place == found.len() {
            found.push(Tried { scenarios: Vec::new(), environment, clients, judged: Vec::new() });
        }
        found[place].learn(way.scenario, property);
    }
    Ok(found.into_iter().map(|tried| tried.workload(question)).collect())
}

/// Whether `way` has no preparation, or one that `question` completes with the faults of its flags.
fn can_prepare<P: Protocols>(
    way: &Way,
    environment: Environment,
    limits: &Limits<'_>,
    question: &Question<P>,
) -> bool {
    let mut scenarios = P::sections().iter().flat_map(|section| section.scenarios);
    preparation(way.clients).is_empty()
        // Stages name replicas by their numbers.
        || scenarios.any(|it| it.name == way.scenario && it.protocol.replicas() == question.protocol.replicas())
            && limits.cover(environment, way.clients)
            && AnyCluster(question.cluster(environment, way.clients).erased()).prepared_state().is_some()
}

/// All properties of a protocol, with the guarantees of clients.
fn properties<P: Protocols>() -> Vec<Property<P>> {
    let guarantees = Guarantee::ALL.iter().chain(Guarantee::OF_TRANSACTIONS);
    let of_clients = guarantees.copied().map(Property::guarantee);
    let all = P::properties().into_iter().chain(of_clients);
    all.chain([Property::EVERY_REQUEST_IS_ANSWERED]).collect()
}

impl<P: Protocols> Tried<P> {
    fn learn(&mut self, scenario: &'static str, property: &Property<P>) {
        if !self.scenarios.contains(&scenario) {
            self.scenarios.push(scenario);
        }
        if self.judged.iter().all(|known| known.name != property.name) {
            self.judged.push(*property);
        }
    }

    fn workload(mut self, question: &Question<P>) -> Workload {
        // Properties of steps come first, since fewer bits are reserved for them.
        sort_few(&mut self.judged, |property| !matches!(property.judge, Judge::Transition(_)));
        let breaks = self.judged.iter().map(|property| property.name).collect();
        // The leak is bounded, because a configuration is asked about a few times in the life of a
        // process.
        let cluster = question.cluster(self.environment, self.clients.leak());
        let witnesses = vec![question.witnesses.acknowledged];
        let promises = vec![Promises { properties: self.judged, witnesses }];
        let name = self.scenarios.first().copied().unwrap_or_default();
        let mut workload = Workload::new(name, cluster, promises).known_to_break(breaks, true);
        workload.modifies = question.protocol.modifies_in_steps() && modifies(workload.clients);
        workload.ways = self.scenarios;
        workload
    }
}

/// Whether it is fair to check `property` in `environment`. Convergence and liveness need messages
/// that are repeated until they arrive, and a leader that is never suspected wrongly. A lost
/// request is repeated by its client only.
fn is_fair<P: Protocols>(
    property: &Property<P>,
    environment: &Environment,
    question: &Question<P>,
) -> bool {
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
