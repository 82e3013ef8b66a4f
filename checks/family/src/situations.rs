//! Applies the environments and clients of a protocol's handwritten scenarios to other
//! configurations.
//!
//! A scenario consists of a configuration and a *situation*, which is an environment and clients
//! with their scripts. If a scenario violates a property, its situation is known to put that
//! property at risk. So a new configuration is explored in the situations of all scenarios.

mod mixtures;
mod ways;

use std::collections::{BTreeMap, BTreeSet, HashMap};

use holdfast_cluster::{
    Ask, At, Client, Environment, FaultBudget, Judge, Property, Scenario, Session, Step, Subject,
    Symmetry, Tier, Verdict,
};
use holdfast_contract::consistency::Guarantee;

use crate::ask::limits::{Limits, among, asks, kind};
use crate::ask::{Data, Promises, Question, Workload, World, modifies, stake, workloads};
use crate::error::Failure;
use crate::family::{Protocols, SIZES, Setting};
use crate::order::sort_few;
pub(crate) use mixtures::mixtures;
pub use ways::Way;
pub(crate) use ways::tried;

/// The maximum number of properties of one search: each has a bit, and two are reserved.
const MOST_JUDGED: usize = 30;

/// An environment with clients, as in one or several scenarios.
struct Situation<P: Protocols> {
    /// The name of the first scenario with this situation.
    name: &'static str,
    environment: Environment,
    clients: &'static [Client],
    /// Whether one of its scenarios has as many replicas as the question.
    fits: bool,
    tier: Tier,
    /// The maximum number of settings that one of its scenarios shares with the question.
    kinship: usize,
    judged: Vec<Property<P>>,
    /// The maximum number of properties to check.
    most: usize,
    broken: BTreeSet<&'static str>,
}

/// The workloads for `question` in the situations of the handwritten scenarios, the most relevant
/// first. A situation that only the scenario `except` has is omitted.
///
/// # Errors
/// If the flags name a replica that does not exist.
pub(crate) fn situations<P: Protocols>(
    world: &World,
    question: &Question<P>,
    except: Option<&str>,
) -> Result<Vec<Workload>, Failure> {
    let limits = limits(world, question)?;
    let settings = question.protocol.settings();
    let scenarios = P::sections().iter().flat_map(|section| section.scenarios);
    let mut found: Vec<Situation<P>> = Vec::new();
    let mut places: HashMap<(Environment, Vec<Client>), usize> = HashMap::new();
    for scenario in scenarios.filter(|scenario| Some(scenario.name) != except) {
        let clients = adapted(scenario.clients, question);
        if !limits.allow(&clients) {
            continue;
        }
        let environment = limits.within(among(question.replicas, scenario.environment));
        let environment = Environment { symmetry: Symmetry::NONE, ..environment };
        let place = places.entry((environment, clients)).or_insert_with_key(|(_, clients)| {
            found.push(Situation::new(scenario.name, environment, clients));
            found.len() - 1
        });
        found[*place].learn(scenario, &settings, question);
    }
    sort_few(&mut found, |of| (!of.fits, of.tier, std::cmp::Reverse(of.kinship)));
    Ok(found.into_iter().map(|situation| situation.workload(question)).collect())
}

/// The default workloads with more faults, as many as the configuration's policies need to have an
/// effect.
///
/// # Errors
/// If a limit names a replica that does not exist.
pub(crate) fn grown<P: Protocols>(
    world: &World,
    question: &Question<P>,
) -> Result<Vec<Workload>, Failure> {
    let Some(world) = world.grown(question.protocol.triggers(), |name| world.is_given(name)) else {
        return Ok(Vec::new());
    };
    let mut grown = workloads(&world, question.clone())?;
    grown.retain(|workload| workload.environment.faults.repeats != FaultBudget::UNLIMITED);
    for workload in &mut grown {
        // The leak is bounded, because there is one question in a process.
        workload.case.name = format!("{}-with-more-faults", workload.name).leak();
    }
    Ok(grown)
}

/// The limits of `world` on the situations of `question`.
pub(crate) fn limits<'a, P: Protocols>(
    world: &'a World,
    question: &Question<P>,
) -> Result<Limits<'a>, Failure> {
    let said = world.environment(question.replicas, question.spared)?;
    Ok(Limits { world, said, power_failures: question.protocol.triggers().power_failures })
}

/// Whether an operator among `clients` adds or removes replicas.
fn changes_members(clients: &[Client]) -> bool {
    let mut asked = clients.iter().flat_map(asks);
    asked.any(|ask| matches!(ask, Ask::AddReplica(_) | Ask::RemoveReplica(_)))
}

/// Adapts the scripts to the question's number of replicas. Clients send session tokens if the
/// question says so.
fn adapted<P: Protocols>(clients: &[Client], question: &Question<P>) -> Vec<Client> {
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

impl<P: Protocols> Situation<P> {
    fn new(name: &'static str, environment: Environment, clients: &[Client]) -> Self {
        Self {
            name,
            environment,
            clients: clients.to_vec().leak(),
            fits: false,
            tier: Tier::Thorough,
            kinship: 0,
            judged: Vec::new(),
            most: MOST_JUDGED - 2,
            broken: BTreeSet::new(),
        }
    }

    /// Adds the properties that `scenario` shows in this situation.
    fn learn(&mut self, scenario: &Scenario<P>, asked: &[Setting], question: &Question<P>) {
        let kinship = kinship(&scenario.protocol.settings(), asked);
        self.kinship = self.kinship.max(kinship);
        self.fits |= scenario.protocol.replicas() == question.protocol.replicas();
        // A thorough scenario is only worth its time if it resembles the question.
        self.tier = self.tier.min(if kinship > 0 { Tier::Quick } else { scenario.tier });
        for (property, verdict) in scenario.verdicts {
            match verdict {
                Verdict::Violated { .. } => {
                    self.broken.insert(property.name);
                    self.broken.extend(stronger(property));
                }
                Verdict::Holds => {}
                Verdict::Reached | Verdict::Unreachable => continue,
            }
            if self.judged.iter().all(|other| other.name != property.name) {
                self.judged.push(*property);
            }
        }
    }

    /// The properties to check here: only those that the configuration can satisfy.
    fn promises(&self, question: &Question<P>) -> Vec<Promises<P>> {
        let Question { invariants, about_acknowledged, about_reads, witnesses, .. } = question;
        let operations = || self.clients.iter().flat_map(asks);
        let same_members = !changes_members(self.clients);
        // Most configurations refuse membership changes, however often they are requested.
        let may_change = same_members || self.kinship > 0;
        let mut judged = self.judged.clone();
        judged.retain(|one| self.is_fair_to(one, question) && (may_change || !one.is_liveness()));
        // Properties about acknowledged updates refer to the initial members.
        if same_members {
            judged.extend(about_acknowledged.iter().copied());
        }
        let is_read = operations().any(|ask| !ask.operation().is_update());
        // Properties of reads cannot interpret a protocol's custom requests.
        let is_plain = operations().all(|ask| {
            !matches!(ask, Ask::Custom(_)) && !matches!(kind(ask), Some(Data::Set | Data::Text))
        });
        if operations().any(|ask| matches!(ask, Ask::Transact(..))) {
            judged.extend(question.about_transactions.iter().copied());
        }
        if is_read && is_plain {
            judged.extend(about_reads.iter().copied());
            let at_stake = stake::not_at_stake(self.clients);
            let guarantees = Guarantee::ALL.iter().filter(|one| !at_stake.contains(&one.name()));
            judged.extend(guarantees.copied().map(Property::guarantee));
        }
        let mut told = BTreeSet::new();
        judged.retain(|one| question.protocol.can_be_judged_by(one.name) && told.insert(one.name));
        judged.truncate(self.most);
        // Properties of steps come first, since fewer bits are reserved for them.
        sort_few(&mut judged, |property| !matches!(property.judge, Judge::Transition(_)));
        let is_invariant =
            |one: &Property<P>| invariants.iter().any(|other| other.name == one.name);
        let (of_replicas, of_clients) = judged.into_iter().partition(is_invariant);
        vec![
            Promises { properties: of_clients, witnesses: vec![witnesses.acknowledged] },
            Promises { properties: of_replicas, witnesses: Vec::new() },
        ]
    }

    /// Whether it is fair to check `property` here. No configuration can converge or stay live if
    /// messages are lost for good or the leader is gone.
    fn is_fair_to(&self, property: &Property<P>, question: &Question<P>) -> bool {
        let Environment { faults, cut, down, .. } = self.environment;
        // Without heartbeats, a follower may never hear what is committed.
        let loses_nothing = faults.repeats == FaultBudget::UNLIMITED
            && faults.losses == 0
            && faults.partitions == 0
            && cut.is_empty()
            && down.is_empty();
        let leader_stays = faults.suspicions == 0 && !faults.allows_crashes();
        if property.is_liveness() {
            loses_nothing && leader_stays
        } else {
            property.subject() != Subject::Rest
                || loses_nothing && (leader_stays || question.rests_though_suspected)
        }
    }

    fn workload(self, question: &Question<P>) -> Workload {
        let cluster = question.cluster(self.environment, self.clients);
        let mut workload = Workload::new(self.name, cluster, self.promises(question));
        workload.modifies = question.protocol.modifies_in_steps() && modifies(self.clients);
        let is_needed = self.fits && self.tier == Tier::Quick;
        workload.known_to_break(self.broken.into_iter().collect(), is_needed)
    }
}

/// The guarantees that imply `property`, and so are violated with it.
fn stronger<P: Protocols>(property: &Property<P>) -> Vec<&'static str> {
    let Judge::Guarantee(weaker) = property.judge else { return Vec::new() };
    let all = Guarantee::ALL.iter().chain(Guarantee::OF_TRANSACTIONS);
    all.filter(|one| one.implies(weaker)).map(|guarantee| guarantee.name()).collect()
}

/// The number of settings that two configurations share, without sizes.
fn kinship(of: &[Setting], asked: &[Setting]) -> usize {
    let choices: BTreeMap<_, _> = of.iter().map(|one| (one.flag, &one.value)).collect();
    let is_alike = |setting: &&Setting| {
        !SIZES.contains(&setting.flag) && choices.get(setting.flag) == Some(&&setting.value)
    };
    asked.iter().filter(is_alike).count()
}
