//! Describes the cluster's actions to the search: the result of each action, the part of the state
//! that it belongs to, the faults that it uses up, and its place in the order of actions.

use std::panic::{AssertUnwindSafe, catch_unwind};

pub(crate) use holdfast_cluster::possible;
use holdfast_cluster::{Address, Crash, FaultBudget, Shared, Stimulus};
use holdfast_contract::protocol::{Protocol, Purpose};
use holdfast_search::TICK;
use holdfast_search::silence::message;
use holdfast_search::tables::Conditions;

use crate::model::{Action, Cluster, Envelope, State};

/// The state after `action`, or `None` if nothing changes. A panic in the cluster model is caught,
/// and recorded in the returned state.
pub(crate) fn next_state(cluster: &Cluster, state: &State, action: &Action) -> Option<State> {
    catch_unwind(AssertUnwindSafe(|| cluster.next_state(state, action))).unwrap_or_else(|payload| {
        Some(State { panicked: Some(message(&*payload).into()), broken: 0, ..state.clone() })
    })
}

/// The actions of a state that has only one of its parts. Losses are left out, because they depend
/// on other parts.
pub(crate) fn of_part(cluster: &Cluster, part: &State) -> Vec<Action> {
    let mut actions = possible(cluster, part);
    actions.retain(|action| !matches!(action, Action::Lose(_) | Action::Tick { .. }));
    actions
}

/// The conditions that enable a step which uses up the faults in `price`. If `is_cut_off`, the
/// partition disables the step.
pub(crate) fn conditions_of(price: FaultBudget, action: &Action, is_cut_off: bool) -> Conditions {
    assert!(kinds_with(price, 2) == 0, "a step takes no more than one fault of a kind");
    let is_prepaid = matches!(action, Action::Crash { crash: Crash::Forgetful, .. });
    let unstable = if is_prepaid { UNSTABLE } else { 0 };
    Conditions(kinds_with(price, 1) | unstable | if is_cut_off { CONNECTED } else { 0 })
}

/// The conditions that a front satisfies.
pub(crate) const fn conditions_met(
    budget: FaultBudget,
    partitioned: bool,
    stable: bool,
) -> Conditions {
    let unstable = if stable { 0 } else { UNSTABLE };
    Conditions(kinds_with(budget, 1) | unstable | if partitioned { 0 } else { CONNECTED })
}

/// The bit for "no partition". Every other bit except `UNSTABLE` means that one kind of fault is
/// left in the budget.
const CONNECTED: u16 = 1 << 15;

/// The bit for "faults have not ended". The faults that were paid for earlier need it.
pub(crate) const UNSTABLE: u16 = 1 << 14;

/// The kinds of which there are at least `least` faults, as bits. This runs for every step, so it
/// avoids iterators, which are slow in debug builds.
const fn kinds_with(faults: FaultBudget, least: u8) -> u16 {
    let (counts, mut bits, mut kind) = (faults.each(), 0, 0);
    while kind < counts.len() {
        bits |= ((counts[kind] >= least) as u16) << kind;
        kind += 1;
    }
    bits
}

/// The message that an action consumes.
pub(crate) const fn envelope(action: &Action) -> Option<&Shared<Envelope>> {
    if let Action::Lose(envelope) = action { Some(envelope) } else { action.arriving() }
}

/// The replica whose node an action changes. A tick changes all nodes, and the other actions change
/// the front.
pub(crate) fn replica_of(action: &Action) -> Option<usize> {
    match envelope(action).map(|envelope| envelope.to).or(action.place())? {
        Address::Replica(replica) => Some(usize::from(replica.0)),
        Address::Client(_) => None,
    }
}

/// The faults that an action takes from the budget. The action is disabled if the budget lacks
/// them.
pub(crate) fn price_of(cluster: &Cluster, action: &Action) -> FaultBudget {
    let none = FaultBudget::NONE;
    match action {
        Action::Fire { timer, .. } => match cluster.protocol.purpose(*timer) {
            Purpose::Progress => FaultBudget { repeats: 1, ..none },
            Purpose::Suspicion => FaultBudget { suspicions: 1, ..none },
        },
        Action::CrashDuring { stimulus, crash, .. } => {
            let during = match stimulus {
                Stimulus::Deliver(_) => none,
                Stimulus::Fire { replica, timer } => {
                    price_of(cluster, &Action::Fire { replica: *replica, timer: *timer })
                }
            };
            let crash = price_of_crash(*crash);
            FaultBudget { repeats: during.repeats, suspicions: during.suspicions, ..crash }
        }
        Action::Crash { crash, .. } => price_of_crash(*crash),
        Action::Copy { .. } => FaultBudget { forgets: 1, ..none },
        Action::Lose(_) => FaultBudget { losses: 1, ..none },
        Action::Tick { .. } => FaultBudget { ticks: 1, ..none },
        Action::SetClock { .. } => FaultBudget { clock_jumps: 1, ..none },
        Action::Cut => FaultBudget { partitions: 1, ..none },
        Action::Retry { .. } => FaultBudget { retries: 1, ..none },
        Action::GiveUp { .. } => FaultBudget { give_ups: 1, ..none },
        Action::Ask { .. }
        | Action::Tell { .. }
        | Action::Deliver(_)
        | Action::Restart { .. }
        | Action::Flush { .. }
        | Action::Heal
        | Action::Stabilize => none,
    }
}

const fn price_of_crash(crash: Crash) -> FaultBudget {
    let mut price = FaultBudget::NONE;
    if let Some(kind) = crash.budget(&mut price) {
        *kind = 1;
    }
    price
}

/// The position of an action among the actions of a state, in the order of [`Cluster::actions`].
///
/// [`Cluster::actions`]: holdfast_cluster::Cluster::actions
pub(crate) fn order_of(action: &Action) -> u32 {
    let place = |address: &Address| match address {
        Address::Client(client) => client.0 as u32,
        Address::Replica(replica) => 32 + u32::from(replica.0),
    };
    let in_flight = |major, minor| {
        let (from, to) = envelope(action).map_or((0, 0), |it| (place(&it.from), place(&it.to)));
        order(major, minor, from, to)
    };
    let kind = |crash: &Crash| match crash {
        Crash::Clean => 0,
        Crash::Unclean => 3,
        Crash::Amnesia => 6,
        Crash::Permanent => 9,
        Crash::Forgetful => 12,
    };
    match action {
        Action::Ask { client, .. }
        | Action::Tell { client }
        | Action::Retry { client, .. }
        | Action::GiveUp { client } => order(1, 0, client.0 as u32, 0),
        Action::Deliver(_) => in_flight(2, 0),
        Action::Lose(_) => in_flight(3, 0),
        Action::Fire { replica, .. } => order(4, 0, u32::from(replica.0), 0),
        Action::Crash { replica, crash } => order(5, kind(crash), u32::from(replica.0), 0),
        Action::CrashDuring { stimulus: Stimulus::Deliver(_), crash, .. } => {
            in_flight(5, kind(crash) + 1)
        }
        Action::CrashDuring { stimulus: Stimulus::Fire { replica, .. }, crash, .. } => {
            order(5, kind(crash) + 2, u32::from(replica.0), 0)
        }
        Action::Restart { replica }
        | Action::Flush { replica }
        | Action::Copy { replica }
        | Action::SetClock { replica } => order(6, 0, u32::from(replica.0), 0),
        Action::Tick { .. } => TICK,
        Action::Cut | Action::Heal => order(8, 0, 0, 0),
        Action::Stabilize => order(9, 0, 0, 0),
    }
}

const fn order(major: u32, minor: u32, first: u32, second: u32) -> u32 {
    major << 20 | minor << 16 | first << 8 | second
}
