//! Builds small variations of the existing scenarios: with one more kind of fault, one more write
//! or one more replica, or with two successive leaders.
//!
//! A bug often shows only with one fault that the relevant scenario lacks, such as a duplicated
//! message. Most bugs in elections show only with two leaders whose logs differ.

use std::collections::BTreeMap;

use holdfast_cluster::Workload;
use holdfast_cluster::script::client;
use holdfast_cluster::{
    Ask, At, Client, Environment, FaultBudget, Links, NetworkKind, Stability, Step, Verdict,
};

use super::scripts::{anywhere, twice};
use crate::ask::Attempt;
use crate::ask::Way;
use crate::catalog::Setting;
use crate::catalog::{AnyProtocol, AnyScenario, Configuration};
use crate::command::Limits;
use crate::command::saved::Saved;
use crate::error::Failure;
use crate::explore::{End, SearchOptions, Sought, Supervisor, Trace};
use crate::mutation::bounded::{Work, within};
use crate::verdict::{Kind, Statement};

/// The limit for the search of one variation.
const LIMIT: Work = Work { states: 5_000_000, calls: 20_000_000 };
/// The number of variations that may reach the limit before their configuration is abandoned.
const MOST_UNFINISHED: usize = 6;

/// The liveness property that is checked for every protocol.
const ANSWERED: &str = "every-request-is-answered";

/// A variation: the name of the original scenario, an environment and clients.
type Variation = (&'static str, Environment, &'static [Client]);

type Count = fn(&mut FaultBudget) -> &mut u8;

/// The kinds of faults that break invariants. Lost messages and dead replicas look like late
/// messages.
const KINDS: [Count; 10] = [
    |faults| &mut faults.repeats,
    |faults| &mut faults.suspicions,
    |faults| &mut faults.retries,
    |faults| &mut faults.crashes,
    |faults| &mut faults.unclean_crashes,
    |faults| &mut faults.amnesias,
    |faults| &mut faults.forgets,
    |faults| &mut faults.give_ups,
    |faults| &mut faults.ticks,
    |faults| &mut faults.clock_jumps,
];

/// The faults that `ask` allows only on request, each with its flag.
const ASKED_FOR: [(&str, Count); 5] = [
    ("retries", |faults| &mut faults.retries),
    ("unclean-crashes", |faults| &mut faults.unclean_crashes),
    ("amnesias", |faults| &mut faults.amnesias),
    ("forgets", |faults| &mut faults.forgets),
    ("clock-jumps", |faults| &mut faults.clock_jumps),
];

/// The variations of the scenarios that share one configuration.
pub(super) struct Nearby {
    configuration: Configuration,
    scenarios: Vec<Attempt>,
}

/// A property that a variation violates, or that a panic leaves undecided.
pub(super) struct Broken {
    /// The index of the variation.
    pub scenario: usize,
    pub property: &'static str,
    /// The counterexample, or `None` if a handler panics.
    trace: Option<Trace>,
}

impl Nearby {
    /// Builds the variations for each configuration that a scenario uses.
    pub(super) fn each(protocols: &[AnyProtocol]) -> Result<Vec<Self>, Failure> {
        let (mut found, mut larger) = (Vec::new(), Vec::new());
        for protocol in protocols {
            let mut alike: BTreeMap<Vec<String>, Vec<&AnyScenario>> = BTreeMap::new();
            for entry in protocol.entries() {
                let words = entry.settings().iter().flat_map(Setting::words).collect();
                alike.entry(words).or_default().push(entry);
            }
            for entries in alike.values() {
                let nearby = Self::new(protocol, entries)?;
                larger.extend(nearby.with_one_more_replica(entries));
                found.push(nearby);
            }
        }
        found.extend(larger);
        Ok(found)
    }

    /// Builds the variations of `entries`, which share a configuration.
    fn new(protocol: &AnyProtocol, entries: &[&AnyScenario]) -> Result<Self, Failure> {
        // Whatever a scenario is about, timers repeat messages and machines crash.
        let usual = FaultBudget { repeats: 1, unclean_crashes: 1, ..FaultBudget::NONE };
        let mut faults =
            entries.iter().fold(usual, |all, entry| all.or(entry.environment.faults.at_most(1)));
        let settings = entries.iter().take(1).flat_map(|entry| entry.settings());
        let settings = settings.map(|Setting { flag, value }| (*flag, value.clone()));
        let allowed = ASKED_FOR.map(|(flag, count)| (flag, count(&mut faults).to_string()));
        let configuration = protocol.configured(settings.chain(allowed))?;
        let mut scenarios = configuration.tried(&ways(entries, near(entries, faults)))?;
        let lossy = configuration.with("retries", &FaultBudget::UNLIMITED.to_string());
        scenarios.extend(lossy.and_then(|lossy| lossy.tried(&losses(entries))).unwrap_or_default());
        Ok(Self { configuration, scenarios })
    }

    /// The scenarios of `entries` with one more replica, if that is a setting.
    fn with_one_more_replica(&self, entries: &[&AnyScenario]) -> Option<Self> {
        let replicas = Setting::replicas(&self.configuration.settings())?;
        let configuration =
            self.configuration.with("replicas", &(replicas + 1).to_string()).ok()?;
        let same =
            entries.iter().map(|entry| (entry.name, finite(entry.environment), entry.clients));
        let scenarios = configuration.tried(&ways(entries, same.collect())).ok()?;
        Some(Self { configuration, scenarios })
    }

    /// The first violation of a property that is not among `known`, within the limits.
    pub(super) fn broken(&self, known: &[(usize, String)]) -> Option<Broken> {
        let mut unfinished = 0;
        let is_new = |scenario: usize, property: &str| {
            known.iter().all(|(other, name)| (*other, name.as_str()) != (scenario, property))
        };
        (0..self.scenarios.len()).find_map(|scenario| {
            (unfinished < MOST_UNFINISHED).then_some(())?;
            self.explored(scenario, LIMIT, &mut unfinished, |property| is_new(scenario, property))
        })
    }

    /// Whether `scenario` violates `property`, within the limits.
    pub(super) fn violates(&self, scenario: usize, property: &str) -> bool {
        let limit = Work { states: 2 * LIMIT.states, ..LIMIT };
        self.explored(scenario, limit, &mut 0, |name| name == property).is_some()
    }

    fn explored(
        &self,
        scenario: usize,
        limit: Work,
        unfinished: &mut usize,
        is_sought: impl Fn(&str) -> bool,
    ) -> Option<Broken> {
        let case = &self.scenarios.get(scenario)?.scenario;
        let judged = case.statements().enumerate();
        let sought = judged.filter(|(_, one)| {
            (one.kind.is_safety() || one.name == ANSWERED) && is_sought(one.name)
        });
        let sought: Vec<_> = sought.map(|(index, _)| index).collect();
        if sought.is_empty() {
            return None;
        }
        let supervisor = Supervisor::new(Limits::default().of_a_question().memory);
        let (found, _) = within(limit, &supervisor, |handle| {
            case.cluster.explore(&Sought::Any(sought.clone()), SearchOptions::default(), handle)
        });
        *unfinished += usize::from(matches!(found.end, End::Truncated(_)));
        let panics = matches!(found.end, End::Panicked { .. });
        sought.into_iter().find_map(|index| {
            let trace = if panics { None } else { Some(found.traces.get(index)?.clone()?) };
            Some(Broken { scenario, property: case.claims[index].0.name, trace })
        })
    }

    /// The scenario called `name` that shows a violation, with nothing that it does not need.
    pub(super) fn scenario(&self, name: &str, broken: &Broken) -> Option<String> {
        let saved = Saved::new(name, &self.configuration);
        let resources = Limits::default().of_a_question();
        let scenario = &self.scenarios[broken.scenario];
        let is_told = |one: &Statement| one.kind == Kind::Witness || one.name == broken.property;
        match &broken.trace {
            Some(trace) if broken.property != ANSWERED => {
                saved.smallest(&scenario.scenario, (broken.property, trace), &resources, is_told)
            }
            // Do not shrink: a correct protocol needs the retransmissions that this trace does not
            // use.
            Some(_) | None => Some(saved.whole(scenario, is_told)),
        }
    }
}

/// The variations of `entries`, those with the fewest requests first. `faults` has the kinds that
/// may be added.
fn near(entries: &[&AnyScenario], mut faults: FaultBudget) -> Vec<Variation> {
    let mut scenarios: Vec<Variation> = Vec::new();
    for entry in entries {
        let there = finite(entry.environment);
        for count in KINDS {
            let mut more = there.faults;
            if *count(&mut faults) > 0 && *count(&mut more) == 0 {
                *count(&mut more) = 1;
                scenarios.push((entry.name, Environment { faults: more, ..there }, entry.clients));
            }
        }
        scenarios.extend([anywhere, twice].map(|edit| (entry.name, there, edit(entry.clients))));
    }
    let requests = |clients: &[Client]| clients.iter().map(|client| client.script.len()).sum();
    scenarios.sort_by_key(|(_, environment, clients)| -> (usize, u32) {
        (requests(clients), environment.faults.each().into_iter().map(u32::from).sum())
    });
    if faults.suspicions > 0 {
        scenarios.splice(..0, two_leaders(entries));
    }
    scenarios
}

/// Pairs each of `scenarios` with each safety property that holds in one of `entries`.
fn ways(entries: &[&AnyScenario], scenarios: Vec<Variation>) -> Vec<Way> {
    let claims = entries.iter().flat_map(|entry| &entry.claims);
    let kept = claims.filter(|(one, verdict)| one.kind.is_safety() && *verdict == Verdict::Holds);
    let mut kept: Vec<_> = kept.map(|(one, _)| one.name).collect();
    kept.sort_unstable();
    kept.dedup();
    let of_generated = |(scenario, environment, clients)| {
        kept.iter().map(move |property| Way {
            scenario,
            property,
            workload: Workload { environment, clients },
        })
    };
    scenarios.into_iter().flat_map(of_generated).collect()
}

/// Liveness variations of `entries`, with one lost message and unlimited retransmissions and
/// retries. Each also has a version in which clients may ask any replica.
fn losses(entries: &[&AnyScenario]) -> Vec<Way> {
    let faults = FaultBudget { losses: 1, ..FaultBudget::NONE };
    let environment = Environment { faults, ..Environment::CALM }.repeating().retrying();
    let ways = entries.iter().flat_map(|entry| {
        let (scenario, property) = (entry.name, ANSWERED);
        let clients = [entry.clients, anywhere(entry.clients)];
        clients.map(|clients| Way {
            scenario,
            property,
            workload: Workload { environment, clients },
        })
    });
    ways.collect()
}

/// Reduces each unlimited fault budget to 1.
fn finite(environment: Environment) -> Environment {
    let mut faults = environment.faults;
    for count in KINDS {
        if *count(&mut faults) == FaultBudget::UNLIMITED {
            *count(&mut faults) = 1;
        }
    }
    let network = NetworkKind::AtMostOnce;
    Environment { faults, network, stability: Stability::NONE, ..environment }
}

/// A scenario with two successive leaders that cannot reach each other. The first has two
/// uncommitted updates, and the second has one. A third replica then has to choose between their
/// logs.
fn two_leaders(entries: &[&AnyScenario]) -> Option<Variation> {
    let steps = entries.iter().flat_map(|entry| entry.clients).flat_map(|client| client.script);
    let mut updates = Vec::new();
    for step in steps {
        if let Step::Ask(ask, _) = step
            && ask.operation().is_update()
            && !updates.contains(ask)
        {
            updates.push(*ask);
        }
    }
    let first = *updates.first()?;
    // The leak is bounded, because there is one for each configuration.
    let writer = |number: usize, replica| {
        let ask = match first {
            Ask::Write(key, _) => Ask::Write(key, ["1", "2", "3"][number]),
            _ => updates.get(number).copied().unwrap_or(first),
        };
        client(Box::leak(Box::new([Step::Ask(ask, At::Replica(replica))])))
    };
    let clients = Box::leak(Box::new([writer(0, 0), writer(1, 0), writer(2, 1)]));
    let environment = Environment {
        faults: FaultBudget { suspicions: 2, ..FaultBudget::NONE },
        cut: Links::of(&[(0, 1), (1, 0)]),
        ..Environment::CALM.at_most_once()
    };
    Some(("two-leaders", environment.suspected_by(&[1, 2]), clients))
}

#[cfg(test)]
mod tests {
    use super::*;
    use holdfast_contract::vocabulary::ReplicaId;

    use crate::catalog::protocols;

    #[test]
    fn each_world_has_one_more_kind_of_fault_than_a_scenario_or_other_clients() {
        let protocols = protocols();
        let entries: Vec<_> = protocols.iter().take(1).flat_map(AnyProtocol::entries).collect();
        let known = entries
            .iter()
            .fold(FaultBudget::NONE, |all, entry| all.or(entry.environment.faults.at_most(1)));
        let ways = ways(&entries, near(&entries, known));
        let kinds = |faults: FaultBudget| faults.each().into_iter().filter(|one| *one > 0).count();
        let (leaders, others): (Vec<&Way>, Vec<_>) =
            ways.iter().partition(|way| way.scenario == "two-leaders");
        assert!(!leaders.is_empty() && !others.is_empty(), "{ways:?}");
        for way in others {
            let near = entries.iter().find(|entry| entry.name == way.scenario);
            let near = near.expect("each has the name of its scenario");
            if way.workload.environment == finite(near.environment) {
                let edited = [anywhere, twice].map(|edit| edit(near.clients));
                assert!(edited.contains(&way.workload.clients), "{way:?}");
            } else {
                let expected = kinds(near.environment.faults) + 1;
                assert_eq!(kinds(way.workload.environment.faults), expected, "{way:?}");
            }
            assert!(
                !way.workload.environment.faults.each().contains(&FaultBudget::UNLIMITED),
                "{way:?}"
            );
        }
    }

    #[test]
    fn two_leaders_in_turn_have_updates_and_cannot_hear_each_other() {
        let protocols = protocols();
        let entries: Vec<_> = protocols.iter().take(1).flat_map(AnyProtocol::entries).collect();
        let (_, environment, clients) = two_leaders(&entries).expect("clients write");
        assert!(environment.cut.contain(ReplicaId(0), ReplicaId(1)));
        assert_eq!(clients.len(), 3);
        let asks = clients.iter().flat_map(|client| client.script);
        let of_the_second = asks.filter(|step| matches!(step, Step::Ask(_, At::Replica(1))));
        assert_eq!(of_the_second.count(), 1);
    }
}
