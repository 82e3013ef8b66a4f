//! Lists the cases in which one replica is checked in isolation: each role of the replica, combined
//! with each cluster size and each setting.

use std::slice;

use holdfast_cluster::requests::{KEYS, on_data};
use holdfast_cluster::{Alone, Ask, Property, properties};
use holdfast_contract::settings::Deployment;
use holdfast_contract::vocabulary::{ClientId, Key, Outcome, ReplicaId, ReplicaSet};

use super::STEPS_ARE_RIGHT;
use super::peers::Cast;
use super::peers::Part::{Coordinators, Helpers, Homes, Recovering};
use crate::check::properties::{
    CLOCKS_NEVER_GO_BACK, DISKS_HOLD_WHAT_WAS_ANSWERED, PROMISES_NEVER_DECREASE,
    REGISTERS_ARE_WELL_FORMED, WHOEVER_WAITS_IS_WOKEN_AGAIN,
};
use crate::check::witnesses::A_HINT_IS_KEPT;
use crate::{Agreement, AntiEntropy, Deletion, Fallback, Leaderless, Replica, Versions};

type Case = Alone<Leaderless>;

/// The properties that speak of one replica.
const OF_ONE: &[Property<Leaderless>] = &[
    STEPS_ARE_RIGHT,
    REGISTERS_ARE_WELL_FORMED,
    DISKS_HOLD_WHAT_WAS_ANSWERED,
    WHOEVER_WAITS_IS_WOKEN_AGAIN,
    PROMISES_NEVER_DECREASE,
    CLOCKS_NEVER_GO_BACK,
];

properties! { for Leaderless;
    /// The replica holds a register.
    pub const IT_STORES = witness("it-stores", |view| view.running().any(|(_, it)| !it.durable.registers.is_empty()));

    /// The replica answers a request with a result.
    pub const IT_ANSWERS = witness("it-answers", |view| {
        let mut outcomes = view.running().flat_map(|(_, it)| it.answered.values()).map(|reply| &reply.outcome);
        outcomes.any(|outcome| !matches!(outcome, Outcome::Refused(_) | Outcome::Indeterminate))
    });

    /// The replica ends a recovery.
    pub const IT_RECOVERS = witness("it-recovers", |view| {
        view.running().any(|(id, it)| view.doubts(id) > 0 && it.durable.recovering.is_none())
    });
}

/// All scenarios. `settings` has the configurations of three nodes that differ from the usual one,
/// with their names.
#[must_use]
pub fn cases(settings: Vec<(String, Leaderless)>) -> Vec<Case> {
    let three = nodes(3);
    let (write, read) = (Ask::Write("x", "1").operation(), Ask::Read("x").operation());
    let both = Cast::new(home(three), 1, &[Homes, Coordinators])
        .asking(slice::from_ref(&write))
        .asking(slice::from_ref(&read));
    let mut all = roles("", three);
    all.push(case("coordinates-two-clients", both, IT_ANSWERS).undisturbed());
    let updates = [
        ("deletes", Ask::Delete("x")),
        ("adds", Ask::Add("x", 1)),
        ("swaps", Ask::CompareAndSet("x", Some("1"), "2")),
        ("takes", Ask::Take("x")),
    ];
    let agreeing = Leaderless { agreement: Agreement::Everything, ..three };
    for (name, update) in updates {
        for (how, policy) in [("", three), ("-by-agreement", agreeing)] {
            let cast = Cast::new(home(policy), 3, &[Homes]).asking(&[update.operation()]);
            all.push(case(format!("{name}{how}"), cast, IT_ANSWERS));
        }
    }
    for (name, fallback) in [("keeps", Fallback::KeepsHints), ("counts", Fallback::CountsForWrites)]
    {
        let sloppy = Leaderless { copies: 2, write_quorum: 2, read_quorum: 1, fallback, ..three };
        let cast = Cast::new(home(sloppy), 1, &[Homes]).asking(slice::from_ref(&write));
        all.push(case(format!("{name}-hints"), cast, IT_ANSWERS));
    }
    for replicas in 2..=7 {
        let cast = Cast::new(home(nodes(replicas)), 1, &[Homes, Recovering])
            .asking(&[write.clone(), read.clone()]);
        all.push(case(format!("coordinates-among-{replicas}"), cast, IT_ANSWERS).undisturbed());
        let cast = Cast::new(home(nodes(replicas)), 1, &[Helpers]);
        all.push(
            case(format!("recovers-among-{replicas}"), cast, IT_RECOVERS)
                .undisturbed()
                .with_faults(|it| it.with_older_copies(1)),
        );
    }
    let comparing = Leaderless { anti_entropy: AntiEntropy::Ranges, ..three };
    all.extend(roles("+anti-entropy=ranges", comparing));
    for (name, policy) in settings {
        // Only anti-entropy makes use of small batches.
        let policy = if policy.batch < three.batch { policy } else { without_ranges(policy) };
        all.extend(roles(&format!("+{name}"), policy));
    }
    all.extend(with_any_requests());
    all
}

/// Generated requests: each pair at an only replica, each one among three, and longer random runs.
/// Also a recovery of all their keys.
fn with_any_requests() -> Vec<Case> {
    let recovers = Cast::new(home(nodes(3)), 2, &[Helpers]).at(&KEYS);
    let mut all = vec![
        case("recovers-four-keys", recovers, IT_RECOVERS)
            .undisturbed()
            .with_faults(|it| it.with_older_copies(1)),
    ];
    for (how, agreement) in [("", Agreement::Nothing), ("-by-agreement", Agreement::Everything)] {
        let asking = |name, (replicas, anti_entropy), parts: &[_], most| {
            let policy = Leaderless { agreement, anti_entropy, ..nodes(replicas) };
            let cast = Cast::new(home(policy), if replicas > 1 { 3 } else { 0 }, parts).at(&KEYS);
            case(format!("{name}{how}"), cast, IT_ANSWERS).asking_any(
                on_data(|it| policy.supports(it)),
                most,
                has_taken_up,
            )
        };
        let everyone = [Homes, Coordinators, Recovering, Helpers];
        all.extend([
            asking("takes-any-two-requests", (1, AntiEntropy::Off), &[], 2).undisturbed(),
            asking("coordinates-any-request", (3, AntiEntropy::Off), &[Homes], 1).undisturbed(),
            asking("serves-at-random", (3, AntiEntropy::Ranges), &everyone, 6)
                .with_faults(|it| it.with_older_copies(1))
                .at_random(),
        ]);
    }
    all
}

fn has_taken_up(replica: &Replica, client: ClientId) -> bool {
    replica.answered.contains_key(&client) || replica.pending.keys().any(|it| it.client == client)
}

fn nodes(replicas: u8) -> Leaderless {
    without_ranges(Deployment::of().model(replicas, &[]).expect("nodes have defaults"))
}

/// Comparing ranges takes three keys, which leave room for only two versions. So anti-entropy has
/// cases of its own.
fn without_ranges(policy: Leaderless) -> Leaderless {
    Leaderless { anti_entropy: AntiEntropy::Off, ..policy }
}

/// `policy` with a home of the key.
fn home(policy: Leaderless) -> (Leaderless, ReplicaId) {
    (policy, policy.homes(&Key::from("x")).iter().next().expect("a key has a home"))
}

fn case(name: impl Into<String>, cast: Cast, witness: Property<Leaderless>) -> Case {
    Alone::new(name, cast.past(), (cast.policy, cast.me), cast, &[OF_ONE, &[witness]].concat())
}

/// A home, a coordinator, a recovering replica, and one that is no home if there is one.
fn roles(setting: &str, policy: Leaderless) -> Vec<Case> {
    let (is_usual, has_clocks) =
        (setting.is_empty(), !matches!(policy.versions, Versions::Query | Versions::Siblings));
    let requests =
        [Ask::Write("x", "1"), Ask::Read("x"), Ask::Delete("x")].map(|ask| ask.operation());
    let has_ranges = is_usual || policy.anti_entropy == AntiEntropy::Ranges;
    let (keys, writes): (&[_], _) = if has_ranges { (&["", "x", "y"], 2) } else { (&["x"], 4) };
    let stores = Cast::new(home(policy), writes, &[Coordinators, Recovering]).at(keys);
    let last = if policy.deletion == Deletion::Tombstone { 2 } else { 3 };
    let coordinates = |me| {
        Cast::new((policy, me), 1 + usize::from(is_usual), &[Homes, Recovering])
            .asking(&requests[..last])
    };
    let ticks = if has_clocks { 2 } else { 0 };
    let mut all = vec![
        case(format!("stores{setting}"), stores, IT_STORES),
        case(format!("coordinates{setting}"), coordinates(home(policy).1), IT_ANSWERS).with_faults(
            |it| if is_usual { it } else { it.with_unclean_crashes(0).with_ticks(ticks) },
        ),
    ];
    if is_usual
        || policy.agreement != Agreement::Nothing
        || policy.copies < policy.replicas
        || policy.keeps_siblings()
    {
        let recovers =
            Cast::new(home(policy), 3, &[Helpers]).at(&["x", "y"]).asking(&requests[..1]);
        all.push(
            case(format!("recovers{setting}"), recovers, IT_RECOVERS)
                .undisturbed()
                .with_faults(|it| it.with_older_copies(1 + u8::from(is_usual))),
        );
    }
    if is_usual {
        let doubts = Cast::new(home(policy), 4, &[Helpers, Coordinators]);
        all.push(
            case("stores-in-doubt", doubts, IT_RECOVERS).with_faults(|it| it.with_older_copies(1)),
        );
    }
    for me in ReplicaSet::first(policy.replicas).difference(policy.homes(&Key::from("x"))).iter() {
        all.push(
            case(format!("forwards{setting}"), coordinates(me), IT_ANSWERS)
                .with_faults(|it| it.with_unclean_crashes(0)),
        );
        if policy.fallback != Fallback::Nobody {
            all.push(case(
                format!("stands-in{setting}"),
                Cast::new((policy, me), 3, &[Coordinators]),
                A_HINT_IS_KEPT,
            ));
        }
    }
    all
}
