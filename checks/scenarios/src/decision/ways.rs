//! Keeps the known *ways* to violate each property (the requests and faults of counterexamples), so
//! that `check ask` can try them on the user's configuration.
//!
//! Each scenario that violates the property contributes one way, which consists of the faults and
//! requests in its shortest counterexample.
//!
//! Searching for the known counterexamples would use up the time limit of `check ask`, so they are
//! stored in a table. If a stored trace does not lead to the violation any more, it is searched for
//! again. The table also says which scenarios violate an invariant along with one of its lemmas.
//!
//! The command `check ask ways` regenerates the table of known traces, `ways.tsv`.

use std::collections::BTreeMap;
use std::io::{self, Write};
use std::str::FromStr;
use std::sync::LazyLock;
use std::time::Duration;

use holdfast_cluster::consistency::Guarantee;
use holdfast_cluster::designs::DESIGNS;
use holdfast_cluster::{
    Address, Environment, FaultBudget, NetworkKind, Subject, Verdict, Workload, preparation,
};
use holdfast_contract::vocabulary::ReplicaSet;

use super::stale::StaleRead;
use crate::ask::Way;
use crate::catalog::{AnyProtocol, AnyScenario, Setting, entries};
use crate::explore::{SearchOptions, Sought, Supervisor, Trace};
use crate::invariants::{INVARIANTS, Invariant, NO_ACKNOWLEDGED_WRITE_IS_LOST, QUORUMS_INTERSECT};
use crate::verdict::Kind;

/// The most requests in a way that shows a weaker guarantee violated, and is tried for a stronger
/// one, too. Longer ones take longest to explore, and a stronger guarantee has shorter ways.
const MOST_REQUESTS: usize = 3;

/// The section with the counterexamples of limits.
pub(super) const LIMITS: &str = "Limits";

/// The time limit for a trace that the table lacks.
const TIME: Duration = Duration::from_secs(10);
/// The memory limit for finding a trace that the table lacks.
const MEMORY: u64 = 2 << 30;

/// For each scenario and property, the shortest trace to the violation. Written by
/// `check ask ways`.
static TRACES: LazyLock<BTreeMap<(&str, &str), Vec<usize>>> = LazyLock::new(|| {
    let rows = include_str!("ways.tsv").lines().filter_map(|row| {
        let mut fields = row.split('\t');
        let place = (fields.next()?, fields.next()?);
        let steps = fields.next()?.split(' ').map(usize::from_str).collect::<Result<_, _>>();
        Some((place, steps.ok()?))
    });
    rows.collect()
});

/// The known ways to violate `properties`, the shortest first. Those that need no copies of
/// messages come again at the end, on a network that makes copies: which of the two has fewer
/// states depends on the configuration.
pub fn ways(protocol: &AnyProtocol, properties: &[&'static str]) -> Vec<Way> {
    // The table of designs only repeats violations that other scenarios show. The counterexamples
    // of limits are tried where their limits apply. Most preparations suit one configuration.
    let entries = protocol.entries().filter(|entry| ![DESIGNS, LIMITS].contains(&entry.section));
    let entries = entries.filter(|entry| preparation(entry.clients).is_empty());
    let mut found: Vec<_> = entries.flat_map(|entry| steps_of(entry, properties)).collect();
    found.sort_by_key(|(steps, _)| *steps);
    let ways: Vec<_> = found.into_iter().map(|(_, way)| way).collect();
    let once =
        ways.iter().filter(|way| way.workload.environment.network == NetworkKind::AtMostOnce);
    let twins = once.map(|way| {
        let environment =
            Environment { network: NetworkKind::Datagram, ..way.workload.environment };
        Way { workload: Workload { environment, ..way.workload }, ..*way }
    });
    ways.iter().copied().chain(twins).collect()
}

/// The ways that one scenario shows.
pub(super) fn ways_of(entry: &AnyScenario, properties: &[&'static str]) -> Vec<Way> {
    steps_of(entry, properties).into_iter().map(|(_, way)| way).collect()
}

/// The ways that one scenario shows, each with its number of steps.
fn steps_of(entry: &AnyScenario, properties: &[&'static str]) -> Vec<(u16, Way)> {
    let guarantees: Vec<_> = properties.iter().filter_map(|name| Guarantee::called(name)).collect();
    // Where a lemma itself is asked about, it is the quicker check.
    let is_asked = violated(entry).any(|(at, _)| properties.contains(&entry.claims[at].0.name));
    let invariants = properties.iter().filter(|_| !is_asked);
    let mut found = Vec::from_iter(invariants.filter_map(|name| to_invariant(entry, name)));
    let shown: Vec<_> = found.iter().map(|(_, way)| way.property).collect();
    for (index, steps) in violated(entry) {
        let (statement, _) = entry.claims[index];
        let wanted = properties.iter().filter(|wanted| {
            implies(wanted, statement.name)
                || !properties.contains(&statement.name)
                    && !shown.contains(wanted)
                    && endangers(statement.name, wanted, entry.protocol)
        });
        let wanted: Vec<_> = wanted.copied().collect();
        let may_be_stale = statement.name == Guarantee::Linearizable.name();
        let weaker = if may_be_stale { &guarantees[..] } else { &[] };
        if wanted.is_empty() && weaker.is_empty() {
            continue;
        }
        let Some(workload) = smallest(entry, index) else { continue };
        let requests = workload.clients.iter().map(|client| client.script.len()).sum::<usize>();
        let is_short = requests <= MOST_REQUESTS;
        let way = |property| Way { scenario: entry.name, property, workload };
        let wanted = wanted.into_iter().filter(|name| is_short || *name == statement.name);
        found.extend(wanted.map(|property| (steps, way(property))));
        let Some(stale) = StaleRead::of(workload.clients) else { continue };
        for guarantee in weaker {
            let way = |clients| {
                (steps, Way { workload: Workload { clients, ..workload }, ..way(guarantee.name()) })
            };
            found.extend(stale.against(*guarantee).map(way));
        }
    }
    found
}

/// The way in which `entry` violates an invariant that it makes no claim about, if the table has
/// one. It can take more requests than the way to the lemma that fails first.
fn to_invariant(entry: &AnyScenario, property: &'static str) -> Option<(u16, Way)> {
    let steps = u16::try_from(TRACES.get(&(entry.name, property))?.len()).ok()?;
    let workload = shrunk(&entry.with_invariant(property, false)?, 0)?;
    Some((steps, Way { scenario: entry.name, property, workload }))
}

/// The properties that `entry` violates, each with the number of steps.
pub fn violated(entry: &AnyScenario) -> impl Iterator<Item = (usize, u16)> {
    entry.claims.iter().enumerate().filter_map(|(index, (_, verdict))| match verdict {
        Verdict::Violated { steps } => Some((index, *steps)),
        Verdict::Holds | Verdict::Reached | Verdict::Unreachable => None,
    })
}

/// Whether `wanted` is violated wherever `violated` is.
fn implies(wanted: &str, violated: &str) -> bool {
    let both = Guarantee::called(wanted).zip(Guarantee::called(violated));
    wanted == violated || both.is_some_and(|(wanted, violated)| wanted.implies(violated))
}

/// Whether the violation of `lemma` is worth trying on the invariant `name`.
fn endangers(lemma: &str, name: &str, protocol: &str) -> bool {
    // Most writes are lost after a quorum has lacked them.
    let durability = (name == QUORUMS_INTERSECT.name).then_some(&NO_ACKNOWLEDGED_WRITE_IS_LOST);
    Invariant::named(name)
        .into_iter()
        .chain(durability)
        .flat_map(|it| it.lemmas(protocol))
        .any(|it| it == lemma)
}

/// The smallest scenario in which `entry` violates its property `index`.
fn smallest(entry: &AnyScenario, index: usize) -> Option<Workload> {
    let (statement, _) = entry.claims[index];
    // What comes true in the end depends on faults and repetitions that its trace does not show.
    if statement.kind == Kind::Liveness || entry.properties[index].subject() == Subject::Rest {
        return Some(Workload {
            environment: spared(entry, entry.environment),
            ..entry.workload()
        });
    }
    shrunk(entry, index)
}

/// The requests and faults with which `entry` violates its property `index`.
fn shrunk(entry: &AnyScenario, index: usize) -> Option<Workload> {
    let trace =
        known(entry, index).or_else(|| entry.cluster.retrace(&searched(entry, index)?, index))?;
    let Workload { mut environment, clients } = entry.cluster.shrunk(&trace.path)?.workload();
    // Copies of messages multiply the states, and most violations need none.
    let is_repeated = environment.faults.repeats == FaultBudget::UNLIMITED || has_copies(&trace);
    if environment.network == NetworkKind::Datagram && !is_repeated {
        environment.network = NetworkKind::AtMostOnce;
    }
    // A controller has another number beside more replicas, so where it acts, any participant may.
    let (acting, replicas) = (acting(&trace), Setting::replicas(entry.settings()));
    let is_by_replicas = acting.iter().all(|id| replicas.is_none_or(|count| id.0 < count));
    if environment.faults.suspicions > 0 {
        environment.suspecting = if is_by_replicas {
            environment.suspecting.intersection(acting)
        } else {
            Environment::CALM.suspecting
        };
    }
    Some(Workload { environment: spared(entry, environment), clients })
}

/// The replicas that take a step without a message, for example to suspect a peer.
fn acting(trace: &Trace) -> ReplicaSet {
    let alone = trace.story.searched().iter().filter(|moment| moment.arrow.is_none());
    let places = alone.filter_map(|moment| match moment.place? {
        Address::Replica(replica) => Some(replica),
        Address::Client(_) => None,
    });
    places.collect()
}

/// Whether a message arrives twice.
fn has_copies(trace: &Trace) -> bool {
    let mut arrived = trace.story.searched().iter().filter_map(|moment| moment.arrow.as_ref());
    let mut known = Vec::new();
    arrived.any(|arrow| {
        let is_known = known.contains(&arrow);
        known.push(arrow);
        is_known
    })
}

/// `environment` without spared participants that are no replicas, such as a controller: another
/// configuration has replicas with their numbers.
fn spared(entry: &AnyScenario, environment: Environment) -> Environment {
    let Some(count) = Setting::replicas(entry.settings()) else { return environment };
    let spared = environment.spared.iter().filter(|id| id.0 < count).collect();
    Environment { spared, ..environment }
}

/// The trace in the table, if it still leads to the violation of property `index`.
fn known(case: &AnyScenario, index: usize) -> Option<Trace> {
    case.cluster.retrace(TRACES.get(&(case.name, case.claims[index].0.name))?, index)
}

/// The shortest trace to the violation of property `index`.
fn searched(case: &AnyScenario, index: usize) -> Option<Vec<usize>> {
    let supervisor = Supervisor::new(MEMORY);
    let found = case.cluster.explore(
        &Sought::Nearest(vec![index]),
        SearchOptions::default(),
        &supervisor.watch(TIME),
    );
    found.traces.into_iter().nth(index).flatten().map(|trace| trace.path)
}

/// Writes the table.
pub fn write(protocols: &[AnyProtocol], out: &mut dyn Write) -> io::Result<()> {
    for entry in entries(protocols) {
        let is_endangered = |name: &&str| {
            entry.section != DESIGNS
                && violated(entry)
                    .any(|(at, _)| endangers(entry.claims[at].0.name, name, entry.protocol))
        };
        let invariants = INVARIANTS.into_iter().map(|it| it.name).filter(is_endangered);
        let invariants =
            invariants.filter_map(|name| Some((entry.with_invariant(name, false)?, 0)));
        for (case, index) in violated(entry).map(|(at, _)| (entry.clone(), at)).chain(invariants) {
            let property = case.claims[index].0.name;
            let known = known(&case, index).map(|trace| trace.path);
            let Some(path) = known.or_else(|| searched(&case, index)) else { continue };
            let steps: Vec<_> = path.iter().map(ToString::to_string).collect();
            writeln!(out, "{}\t{property}\t{}", entry.name, steps.join(" "))?;
        }
    }
    Ok(())
}
