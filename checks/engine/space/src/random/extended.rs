//! Extends a user's scenario to a long run, in which clients keep sending requests and timers keep
//! firing.
//!
//! The run has to stay within what the scenario assumes, or a correct protocol would fail. So it
//! has no timeouts if the scenario has none, and it keeps the limits on crashes, which often are
//! the number of faults that the protocol tolerates.

use holdfast_cluster::consistency::Guarantee;
use holdfast_cluster::{
    Ask, Client, Environment, FaultBudget, Narrate, NetworkKind, Stability, Step, Symmetry,
    interned,
};
use holdfast_search::walk::Random;

use crate::model::{Cluster, Property};

/// The requests of all clients together. Each takes at least three steps.
const REQUESTS: usize = 340;

/// New values of writes. They fit into a byte.
const VALUES: std::ops::Range<u8> = 10..250;

/// The cluster of the run of `seed`, and the indices of the `claimed` properties that still have to
/// hold in it.
pub(super) fn extended(scenario: &Cluster, claimed: &[usize], seed: u64) -> (Cluster, Vec<usize>) {
    let (mut random, mut kept) = (Random(seed), claimed.to_vec());
    let (mut environment, mut clients) =
        (environment(scenario.environment, &mut random), scenario.clients);
    let steps =
        || scenario.clients.iter().flat_map(|it| it.script).filter(|it| it.directive().is_none());
    let is_guarantee = |it: &Property| Guarantee::called(it.name).is_some();
    let is_plain = |it: &Ask| matches!(it, Ask::Read(_) | Ask::Write(..) | Ask::Delete(_));
    if steps().all(|it| !it.asks().is_empty() && it.asks().iter().all(is_plain)) {
        // Otherwise the first lost message would stop a client for good.
        (environment, clients) =
            (environment.with_give_ups(FaultBudget::UNLIMITED), repeated(clients));
    } else if steps().all(|it| it.at().is_some())
        && scenario.properties.iter().any(is_guarantee)
        && random.one_in(2)
    {
        // An invariant may rely on such requests being unique, as in "no job is handed out twice".
        kept.retain(|it| is_guarantee(&scenario.properties[*it]));
        clients = repeated(clients);
    }
    kept.retain(|it| !scenario.properties[*it].needs_calm_period());
    let properties = kept.iter().map(|it| scenario.properties[*it]).collect();
    (
        Cluster {
            protocol: scenario.protocol.in_place(),
            environment,
            clients,
            properties,
            ..scenario.clone()
        },
        kept,
    )
}

fn environment(scenario: Environment, random: &mut Random) -> Environment {
    let mut environment = Environment {
        forgets: false,
        symmetry: Symmetry::NONE,
        stability: Stability::NONE,
        ..scenario
    };
    let FaultBudget { suspicions, ticks, repeats, retries, .. } = &mut environment.faults;
    for limit in [suspicions, repeats, retries].into_iter().filter(|it| **it > 0) {
        *limit = FaultBudget::UNLIMITED;
    }
    // Properties read the time from what is left of this budget, so it has to be a number.
    if *ticks > 0 {
        *ticks = FaultBudget::UNLIMITED - 1;
    }
    // Only a run without further losses can check the invariants of a quiescent cluster.
    if scenario.network == NetworkKind::Fifo || random.one_in(5) {
        return environment;
    }
    // An unordered network need not deliver anything, and a datagram need not arrive twice.
    let network = if random.one_in(3) { scenario.network } else { NetworkKind::AtMostOnce };
    Environment { network, ..environment.with_losses(FaultBudget::UNLIMITED) }
}

/// Returns copies of `clients` that repeat their requests until the new values run out. The scripts
/// are leaked, and take about 20 kilobytes.
fn repeated(clients: &[Client]) -> &'static [Client] {
    let is_used = |value: &str| {
        clients
            .iter()
            .flat_map(Client::asks)
            .any(|it| matches!(it, Ask::Write(_, used) if used == value))
    };
    let is_repeatable = |it: &&Step| {
        it.directive().is_none()
            && !matches!(it, Step::Ask(Ask::AddReplica(_) | Ask::RemoveReplica(_), _))
    };
    let repeated = clients.iter().enumerate().map(|(number, client)| {
        let own = VALUES.skip(number).step_by(clients.len());
        let mut values = own.map(|it| interned(&it.to_string())).filter(|it| !is_used(it));
        let again =
            client.script.iter().filter(is_repeatable).cycle().take(REQUESTS / clients.len());
        let again = again.map_while(|step| {
            let mut renewed = |ask: &Ask| match *ask {
                Ask::Write(key, _) => Some(Ask::Write(key, values.next()?)),
                other => Some(other),
            };
            Some(match *step {
                Step::Ask(ask, at) => Step::Ask(renewed(&ask)?, at),
                Step::OneOf(asks, at) => {
                    Step::OneOf(Vec::leak(asks.iter().map(renewed).collect::<Option<_>>()?), at)
                }
                Step::Next(..) | Step::Tell(_) | Step::HearFrom(_) => *step,
            })
        });
        Client {
            script: Box::leak(client.script.iter().copied().chain(again).collect()),
            ..*client
        }
    });
    Vec::leak(repeated.collect())
}
