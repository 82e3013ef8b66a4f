//! Shrinks a scenario to fewer requests and faults. It either keeps only the requests and faults
//! that a given path uses, or removes them one at a time.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_cluster::{At, Client, Environment, FaultBudget, Links, Step, Symmetry};
use holdfast_contract::vocabulary::ReplicaId;

use crate::model::{Action, Cluster};
use crate::trace::{Path, follow};

/// Shrinks `cluster` to what `path` uses. `None` if it has no such path.
pub(crate) fn shrunk(cluster: &Cluster, path: &[usize]) -> Option<Cluster> {
    let path = follow(cluster, path)?;
    let (end, _) = path.last()?;
    // The budget is replaced once faults have ended, so use the last state before that.
    let left =
        path.iter().rfind(|(state, _)| !state.stable).map_or(end.budget, |(at, _)| at.budget);
    let environment = used(cluster.environment, left);
    let asked = asked(&path);
    let done = cluster.clients.iter().enumerate().map(|(number, client)| {
        let state = &end.clients[number];
        let last =
            asked.keys().rfind(|(client, _)| *client == number).map_or(0, |(_, step)| step + 1);
        let steps = last.max(state.next + usize::from(state.waiting.is_some()));
        let script = &client.script[..steps.min(client.script.len())];
        Client { script: pinned(script, |step| asked.get(&(number, step))), ..*client }
    });
    let mut clients: Vec<_> = done.collect();
    // Other steps refer to clients by index, so removing a client would break them.
    let is_alone = |step: &Step| matches!(step, Step::Ask(..));
    if clients.iter().flat_map(|client| client.script).all(is_alone) {
        clients.retain(|client| !client.script.is_empty());
    }
    // The leak is small, because a process shrinks only a few clusters.
    let clients: &'static [Client] = Box::leak(clients.into_boxed_slice());
    let mut cluster = Cluster { environment, clients, ..cluster.clone() };
    cluster.environment.symmetry = cluster.widest_symmetry();
    Some(cluster)
}

/// `cluster` with one fault less. Once no limited fault is left, the longest script loses its last
/// step instead. `None` if only one step is left.
pub(crate) fn smaller(cluster: &Cluster) -> Option<Cluster> {
    let environment = cluster.environment;
    if let Some(one) = environment.faults.one_of_the_most_frequent() {
        let environment = Environment { symmetry: environment.symmetry, ..used(environment, one) };
        return Some(Cluster { environment, ..cluster.clone() });
    }
    let mut clients = cluster.clients.to_vec();
    if clients.iter().map(|client| client.script.len()).sum::<usize>() <= 1 {
        return None;
    }
    let longest = clients.iter_mut().max_by_key(|client| client.script.len())?;
    longest.script = longest.script.split_last()?.1;
    // The scripts may have been what made replicas or clients interchangeable.
    let environment = Environment { symmetry: Symmetry::NONE, ..environment };
    Some(Cluster { environment, clients: Vec::leak(clients), ..cluster.clone() })
}

/// For each client and step of its script, the chosen request and the replicas that it asked.
type Asked = BTreeMap<(usize, usize), (u8, BTreeSet<ReplicaId>)>;

fn asked(path: &Path) -> Asked {
    let mut asked = Asked::new();
    for (state, action) in path {
        if let Some(Action::Ask { client, at, .. } | Action::Retry { client, at }) = action {
            let client = client.0 as usize;
            let (chosen, replicas) = asked.entry((client, state.clients[client].next)).or_default();
            replicas.insert(*at);
            if let Some(Action::Ask { choice, .. }) = action {
                *chosen = *choice;
            }
        }
    }
    asked
}

/// Returns `script` with the requests that the client actually chose, and the replicas that it
/// actually asked.
fn pinned<'a>(
    script: &'static [Step],
    asked: impl Fn(usize) -> Option<&'a (u8, BTreeSet<ReplicaId>)>,
) -> &'static [Step] {
    let pin = |(number, step): (usize, &Step)| match (step, asked(number)) {
        (Step::Ask(_, at) | Step::OneOf(_, at), Some((choice, replicas))) => {
            let only = replicas.first().filter(|_| replicas.len() == 1);
            Step::Ask(step.asks()[usize::from(*choice)], only.map_or(*at, |it| At::Replica(it.0)))
        }
        (
            Step::Ask(..) | Step::OneOf(..) | Step::Next(..) | Step::Tell(_) | Step::HearFrom(_),
            _,
        ) => *step,
    };
    let pinned: Vec<_> = script.iter().enumerate().map(pin).collect();
    if pinned == script { script } else { Box::leak(pinned.into_boxed_slice()) }
}

/// Returns `environment` with only the faults that were used. `left` is the unused budget.
pub(crate) fn used(environment: Environment, left: FaultBudget) -> Environment {
    let faults = environment.faults.less(left);
    let Environment { partition, clock_skew, unnoticed, stability, .. } = environment;
    Environment {
        faults,
        partition: if faults.partitions == 0 { Links::NONE } else { partition },
        clock_skew: if faults.ticks + stability.ticks == 0 { 0 } else { clock_skew },
        unnoticed: unnoticed && faults.forgets > 0,
        symmetry: Symmetry::NONE,
        ..environment
    }
}
