//! Finds the shortest counterexample that can be reproduced on the real servers of a database
//! product.

use std::time::{Duration, Instant};

use crate::products::{Chosen, ClientGuarantee, Product, Translation};
use holdfast_cluster::{Address, Verdict};

use super::actions::{ServerAction, deeds, with_partition};
use holdfast_scenarios::ask::Attempt;
use holdfast_scenarios::catalog::{AnyProtocol, find_protocol};
use holdfast_scenarios::decision::Decision;
use holdfast_scenarios::decision::ways::ways;
use holdfast_scenarios::error::Failure;
use holdfast_scenarios::explore::Resources;
use holdfast_scenarios::explore::interrupt;
use holdfast_scenarios::verdict::{Finding, Judged, Statement};

/// The protocol of products with a leader.
const SINGLE_LEADER: &str = "single-leader";

/// The protocol of products whose nodes accept writes alone, and replicate them later.
pub(super) const MULTI_LEADER: &str = "multi-leader";

/// The time limit for each guarantee.
const TIME: Duration = Duration::from_secs(20);

/// Where counterexamples are searched for, and with which limits.
#[derive(Clone, Copy)]
pub struct Search<'a> {
    /// The protocols whose models are searched.
    pub protocols: &'a [AnyProtocol],
    /// The limits of each search.
    pub resources: &'a Resources,
    /// The time limit for each guarantee, if it is not the default.
    pub time: Option<Duration>,
}

/// A violated guarantee, with the steps that real servers take to violate it.
#[derive(Debug)]
pub(super) struct Counterexample {
    pub(super) statement: Statement,
    pub(super) replicas: usize,
    pub(super) deeds: Vec<ServerAction>,
    /// The leader at the end of the trace.
    pub(super) leader: usize,
}

/// How many replicas a product has with these settings.
pub(super) fn replicas(product: &Product, chosen: &Chosen<'_>) -> Result<usize, Failure> {
    let translation = (product.translate)(chosen).map_err(Failure::Usage)?;
    let said = translation.pairs().find(|(name, _)| *name == "replicas");
    // Without a leader, three are enough to go on without one of them.
    let usual = if translation.protocol == SINGLE_LEADER { 1 } else { 3 };
    Ok(said.and_then(|(_, count)| count.parse().ok()).unwrap_or(usual))
}

/// The protocol's settings, adjusted for process crashes. Unlike a power failure, killing a process
/// loses no unsynced writes.
fn without_power_failures(translation: &Translation) -> impl Iterator<Item = (&'static str, &str)> {
    let is_lazy = translation.protocol == SINGLE_LEADER
        && translation.pairs().any(|pair| pair == ("persistence", "lazy"));
    let synced = is_lazy.then_some(("persistence", "before-ack"));
    translation.pairs().chain([("unclean-crashes", "0")]).chain(synced)
}

/// The shortest counterexample to `property`, or else to the first guarantee that is not kept. None
/// if all are kept.
///
/// # Errors
/// If servers cannot repeat any, with the reason, or if the search takes too long.
pub(super) fn find(
    product: &'static Product,
    chosen: &Chosen<'_>,
    property: Option<&str>,
    search: &Search<'_>,
) -> Result<Option<Counterexample>, Failure> {
    interrupt::listen();
    let translation = (product.translate)(chosen).map_err(Failure::Usage)?;
    let settings = without_power_failures(&translation);
    let protocol = find_protocol(search.protocols, translation.protocol)?;
    let configuration = protocol.configured(settings)?;
    let proved = configuration.proved();
    // Servers replace a leader that is alone, and it may not know.
    let is_replaced = |pair| [("election", "majority"), ("election", "appointed")].contains(&pair);
    let is_replaced = translation.pairs().any(is_replaced);
    let guarantees = ClientGuarantee::ALL.map(|guarantee| guarantee.property(translation.protocol));
    let wanted =
        guarantees.into_iter().filter(|name| property.is_none_or(|wanted| wanted == *name));
    let wanted = wanted.filter(|name| proved.iter().all(|(proved, _)| proved != name));
    let time = search.time.unwrap_or(TIME);
    let (mut reason, mut is_open) = (None, false);
    for name in wanted {
        let until = Instant::now() + time;
        let mut left = configuration.small_scenarios()?;
        left.extend(configuration.own_scenarios(&[name])?);
        left.extend(configuration.tried(&ways(protocol, &[name]))?);
        // A decision ends with its first violations. If servers can repeat none of them, the other
        // scenarios are asked.
        loop {
            let mut decision = Decision::of(left.clone(), &[name]);
            decision.run(until.saturating_duration_since(Instant::now()), search.resources);
            let broken = violations(&decision, name);
            if broken.is_empty() {
                is_open |= decision.is_open(name);
                break;
            }
            for (scenario, judged) in broken {
                match repeated(scenario, judged, translation.protocol, is_replaced) {
                    Some(Ok(found)) => return Ok(Some(found)),
                    Some(Err(cause)) => reason = reason.or(Some(cause)),
                    None => {}
                }
                left.retain(|other| other.workload() != scenario.workload());
            }
        }
    }
    let name = product.words.name;
    if is_open && reason.is_none() {
        return Err(Failure::Usage(format!(
            "no counterexample for {name} with these settings in {} seconds: give it more --time, or try failovers on \
             real servers with --rounds 100",
            time.as_secs()
        )));
    }
    let Some(reason) = reason else { return Ok(None) };
    Err(Failure::Usage(format!(
        "servers cannot repeat what {name} loses with these settings: {reason}"
    )))
}

/// The violations of `property` that were found, the shortest first.
fn violations<'a>(decision: &'a Decision, property: &str) -> Vec<(&'a Attempt, &'a Judged)> {
    let judged =
        decision.found().flat_map(|(scenario, of)| of.judged.iter().map(move |it| (scenario, it)));
    let mut broken: Vec<_> = judged
        .filter(|(_, judged)| judged.statement.name == property)
        .filter(|(_, judged)| matches!(judged.finding, Finding::Decided(Verdict::Violated { .. })))
        .collect();
    broken.sort_by_key(|(_, judged)| judged.trace.as_ref().map(|trace| trace.steps()));
    broken
}

/// Converts a violation into steps on real servers, or explains why that is impossible.
/// `is_replaced` says whether the servers replace an isolated leader.
fn repeated(
    scenario: &Attempt,
    judged: &Judged,
    protocol: &str,
    is_replaced: bool,
) -> Option<Result<Counterexample, String>> {
    let trace = judged.trace.as_ref()?;
    let is_replica = |one: &&(Address, String)| {
        matches!(one.0, Address::Replica(_)) && one.1.starts_with("Replica")
    };
    let replicas = trace.story.participants.iter().filter(is_replica).count();
    Some(deeds(&scenario.cluster.acts(&trace.path)?).map(|(mut deeds, leader)| {
        if ![SINGLE_LEADER, MULTI_LEADER].contains(&protocol) {
            // Before they acknowledge, equals send messages that are theirs alone.
            deeds.retain(|deed| !matches!(deed, ServerAction::Replicate { .. }));
        }
        let deeds = if is_replaced { with_partition(deeds) } else { deeds };
        Counterexample { statement: judged.statement, replicas, deeds, leader }
    }))
}
