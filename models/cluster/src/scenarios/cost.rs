//! Counts the message delays, messages and disk syncs of one request, when nothing fails and no
//! other request is in progress.

use holdfast_contract::vocabulary::Outcome;

use crate::{Action, Body, Cluster, Narrate, NetworkKind, State, possible};

/// A cluster that is not quiet after so many message delays, or with so many messages at once, has
/// no cost to tell.
const MOST: usize = 64;

/// The cost of one request.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Cost {
    /// Whether it is an update, and no read.
    pub is_update: bool,
    /// The messages between replicas, until the cluster is quiet again.
    pub messages: usize,
    /// The messages one after the other until the client has its answer, its request and the answer
    /// included.
    pub delays: usize,
    /// The syncs of all disks, until the cluster is quiet again.
    pub syncs: usize,
}

/// The costs of the first update and the first read that the clients get an answer to, in a run in
/// which each message arrives once, all take equally long, and no timer fires.
pub fn costs<P: Narrate>(cluster: &Cluster<P>) -> Vec<Cost> {
    let mut fault_free = Cluster { properties: Vec::new(), ..cluster.clone() };
    fault_free.environment.forgets = false;
    if fault_free.environment.network == NetworkKind::Datagram {
        fault_free.environment.network = NetworkKind::AtMostOnce;
    }
    let (mut costs, mut state) = (Vec::<Cost>::new(), fault_free.initial_state());
    let mut is_quiet = quieten(&fault_free, &mut state).is_some();
    while is_quiet && let Some(action) = next_of_a_client(&fault_free, &state) {
        let Some(asked) = fault_free.next_state(&state, &action) else { break };
        let request = asked.network.iter().find_map(|envelope| match &envelope.body {
            Body::Request(request) => Some(request.operation.is_update()),
            Body::Reply(_) | Body::Message(_) => None,
        });
        state = asked;
        let cost = quieten(&fault_free, &mut state);
        is_quiet = cost.is_some();
        if let (Some(is_update), Some(cost @ Cost { delays: 1.., .. })) = (request, cost)
            && costs.iter().all(|known| known.is_update != is_update)
        {
            costs.push(Cost { is_update, ..cost });
        }
        is_quiet &= state.history.operations().count() < MOST;
    }
    costs
}

fn next_of_a_client<P: Narrate>(cluster: &Cluster<P>, state: &State<P>) -> Option<Action<P>> {
    let is_it = |action: &Action<P>| matches!(action, Action::Ask { .. } | Action::Tell { .. });
    possible(cluster, state).into_iter().find(is_it)
}

/// Delivers messages, one delay after the other, until there are none. `delays` stays 0 without an
/// answer.
fn quieten<P: Narrate>(cluster: &Cluster<P>, state: &mut State<P>) -> Option<Cost> {
    let mut cost = Cost::default();
    for delay in 1..=MOST {
        let sent: Vec<_> = state.network.iter().cloned().collect();
        let mut has_arrived = false;
        for envelope in sent.into_iter().take(MOST) {
            let (action, body) = (Action::Deliver(envelope.clone()), &envelope.body);
            if !possible(cluster, state).contains(&action)
                || !take(cluster, state, &action, &mut cost)
            {
                continue;
            }
            has_arrived = true;
            match body {
                Body::Message(_) => cost.messages += 1,
                Body::Reply(reply)
                    if cost.delays == 0 && !matches!(reply.outcome, Outcome::Refused(_)) =>
                {
                    cost.delays = delay;
                }
                Body::Reply(_) | Body::Request(_) => {}
            }
        }
        if !has_arrived {
            return Some(cost);
        }
    }
    None
}

/// Takes a step, and counts its sync. Returns whether it has changed anything.
fn take<P: Narrate>(
    cluster: &Cluster<P>,
    state: &mut State<P>,
    action: &Action<P>,
    cost: &mut Cost,
) -> bool {
    let Some(after) = cluster.next_state(state, action) else { return false };
    let places = state.places.iter().zip(&after.places);
    cost.syncs += places.filter(|(was, is)| was.disk.synced != is.disk.synced).count();
    *state = after;
    true
}
