//! Lists the cases in which one replica is checked in isolation: each role of the replica, combined
//! with each cluster size and each setting.

use holdfast_cluster::requests::on_data;
use holdfast_cluster::{Alone, Ask, Property, Scripts, properties};
use holdfast_contract::vocabulary::{ClientId, ReplicaId};

use super::STEPS_ARE_RIGHT;
use super::peers::{Cast, KEY, transaction};
use crate::check::properties::{GRANTS_ONLY_GROW, ONLY_THE_OLDER_WAIT, PARTS_FIT_TOGETHER};
use crate::check::witnesses::A_DOUBT_ENDS;
use crate::{LockLife, Locking, Prepared, Replica};

type Case = Alone<Locking>;

const ME: u8 = 1;

/// The properties that speak of one replica.
const OF_ONE: &[Property<Locking>] =
    &[STEPS_ARE_RIGHT, PARTS_FIT_TOGETHER, ONLY_THE_OLDER_WAIT, GRANTS_ONLY_GROW];

properties! { for Locking;
    /// The replica applies a transaction.
    pub const IT_APPLIES = witness("it-applies", |view| view.running().any(|(_, it)| !it.durable.answered.is_empty()));

    /// The replica commits a transaction as its coordinator.
    pub const IT_COMMITS = witness("it-commits", |view| view.running().any(|(_, it)| !it.durable.decided.is_empty()));
}

/// All scenarios. `settings` has the configurations of three nodes that differ from the usual one,
/// with their names.
#[must_use]
pub fn cases(settings: Vec<(String, Locking)>) -> Vec<Case> {
    let (three, none) = (Locking::wait_die(3), Scripts::default);
    let asking =
        |asks: &[Ask]| none().and(&asks.iter().map(|it| it.operation()).collect::<Vec<_>>());
    let write = asking(&[Ask::Write(KEY, "0")]);
    let mut all = roles("", three);
    for (name, last) in [
        ("another", transaction(1, 0, 3)),
        ("its-own", transaction(2, ME, 3)),
        ("its-deletion", transaction(2, ME, 2)),
    ] {
        let recovers = cast(three, &[last], write.clone(), 2);
        all.push(
            case(format!("recovers-{name}"), recovers, A_DOUBT_ENDS)
                .undisturbed()
                .with_faults(|it| it.with_older_copies(2)),
        );
    }
    let updates = [
        ("adds", [Ask::Add(KEY, 2), Ask::Add(KEY, 2)]),
        ("swaps", [Ask::CompareAndSet(KEY, None, "1"), Ask::CompareAndSet(KEY, Some("1"), "2")]),
        ("takes", [Ask::Take(KEY), Ask::Delete(KEY)]),
        ("refuses", [Ask::Write(KEY, "a"), Ask::Add(KEY, 1)]),
    ];
    for (name, updates) in updates {
        let clients =
            asking(&updates)
                .and(&[Ask::Clear.operation()])
                .and(&[Ask::Transact(&[KEY], &[]).operation()]);
        all.push(
            case(name, cast(Locking::wait_die(2), &[transaction(1, 0, 3)], clients, 3), IT_COMMITS)
                .undisturbed(),
        );
    }
    for policy in (2..=7).map(Locking::wait_die) {
        let size = policy.replicas;
        all.push(case(
            format!("commits-among-{size}"),
            cast(policy, &[], write.clone(), 1),
            IT_COMMITS,
        ));
        let recovers = cast(policy, &[transaction(1, ME, 3)], none(), 1);
        all.push(
            case(format!("recovers-among-{size}"), recovers, A_DOUBT_ENDS)
                .with_faults(|it| it.with_older_copies(1)),
        );
    }
    all.extend(settings.into_iter().flat_map(|(name, policy)| roles(&format!("+{name}"), policy)));
    all.extend(with_any_requests());
    all
}

/// Generated requests: each pair at an only replica, each one beside another coordinator's
/// transaction, and longer random runs.
fn with_any_requests() -> Vec<Case> {
    let asking = |name, cast: Cast, witness, most| {
        let operations = on_data(|it| cast.policy.supports(it));
        case(name, cast, witness).asking_any(operations, most, has_taken_up)
    };
    let only = Cast { me: ReplicaId(0), ..cast(Locking::wait_die(1), &[], Scripts::default(), 2) };
    let beside = |replicas, latest| {
        cast(Locking::wait_die(replicas), &[transaction(1, 0, 3)], Scripts::default(), latest)
    };
    vec![
        asking("takes-any-two-requests", only, IT_APPLIES, 2).undisturbed(),
        asking("coordinates-any-request", beside(2, 2), IT_COMMITS, 1).undisturbed(),
        asking("coordinates-at-random", beside(3, 9), IT_COMMITS, 6).at_random(),
    ]
}

fn has_taken_up(replica: &Replica, client: ClientId) -> bool {
    replica.pending.values().any(|it| it.client == client)
        || replica.durable.answered.get(&client).is_some()
}

fn cast(policy: Locking, past: &[Prepared], clients: Scripts, latest: u64) -> Cast {
    Cast { policy, me: ReplicaId(ME), past: past.to_vec(), clients, latest }
}

fn case(name: impl Into<String>, cast: Cast, witness: Property<Locking>) -> Case {
    let ticks = if cast.policy.life == LockLife::UntilReleased { 0 } else { 1 };
    let properties = [OF_ONE, &[witness]].concat();
    Alone::new(name, cast.past(), (cast.policy, cast.me), cast, &properties)
        .with_faults(|it| it.with_ticks(ticks))
}

/// A participant in three transactions, and a coordinator whose client also asks another one.
fn roles(setting: &str, policy: Locking) -> Vec<Case> {
    let (write, read) = (Ask::Write(KEY, "0").operation(), Ask::Read(KEY).operation());
    let three = [transaction(1, 0, 1), transaction(1, 2, 2), transaction(2, 0, 3)];
    let participates = cast(policy, &three, Scripts::default().and(&[read]), 2);
    let coordinates = cast(policy, &[transaction(2, 2, 0)], Scripts::default().and(&[write]), 3);
    vec![
        case(format!("participates{setting}"), participates, IT_APPLIES),
        case(format!("coordinates{setting}"), coordinates, IT_COMMITS),
    ]
}
