//! Lists the cases in which one region is checked in isolation: each role that a region can have
//! for a key, combined with each cluster size and each setting.

use holdfast_cluster::requests::on_data;
use holdfast_cluster::{Alone, Ask, Property, Scripts, properties};
use holdfast_contract::settings::Deployment;
use holdfast_contract::vocabulary::{LogPosition, ReplicaId, Request, Token};

use super::STEPS_ARE_RIGHT;
use super::peers::Did::{Delete, Keep, MoveTo, Write};
use super::peers::{Cast, KEY};
use crate::check::properties::{
    DISKS_HOLD_WHAT_IS_APPLIED, NOTHING_APPLIED_IS_FORGOTTEN, PARTS_FIT_TOGETHER,
};
use crate::check::witnesses::A_DOUBT_ENDS;
use crate::{HomeRegion, Replica};

type Case = Alone<HomeRegion>;

/// The properties that speak of one region.
const OF_ONE: &[Property<HomeRegion>] = &[
    STEPS_ARE_RIGHT,
    PARTS_FIT_TOGETHER,
    DISKS_HOLD_WHAT_IS_APPLIED,
    NOTHING_APPLIED_IS_FORGOTTEN,
];

properties! { for HomeRegion;
    /// The region decides an update as the home.
    pub const IT_DECIDES = witness("it-decides", |view| view.running().any(|(_, it)| !it.durable.entries.is_empty()));

    /// The region has entries of two others.
    pub const IT_COPIES = witness("it-copies", |view| {
        view.running().any(|(me, it)| it.durable.applied.keys().filter(|of| **of != me).count() >= 2)
    });
}

/// All scenarios. `settings` has the configurations of three nodes that differ from the usual one,
/// with their names.
#[must_use]
pub fn cases(settings: Vec<(String, HomeRegion)>) -> Vec<Case> {
    let mut all = roles("", nodes(3));
    let ([home, second, me], write) = (regions(nodes(3)), script(&[Ask::Write(KEY, "1")]));
    let recovers =
        Cast { clients: write.clone(), ..Cast::new((nodes(3), home), &[Write, MoveTo(me), Write]) };
    all.push(
        case("recovers", recovers, A_DOUBT_ENDS)
            .undisturbed()
            .with_faults(|it| it.with_older_copies(2)),
    );
    let copies = Cast::new((nodes(3), me), &[Write, Write]);
    all.push(
        case("copies-in-doubt", copies, A_DOUBT_ENDS)
            .undisturbed()
            .with_faults(|it| it.with_older_copies(1)),
    );
    let deleted = Cast {
        clients: write.clone(),
        ..Cast::new((nodes(3), me), &[MoveTo(second), Delete, MoveTo(me)])
    };
    all.push(case("inherits-a-deletion", deleted, IT_DECIDES));
    let updates = [
        ("adds", [Ask::Add(KEY, 2), Ask::Write(KEY, "a"), Ask::Add(KEY, 1)]),
        (
            "swaps",
            [
                Ask::CompareAndSet(KEY, Some("1"), "2"),
                Ask::CompareAndSet(KEY, None, "1"),
                Ask::Delete(KEY),
            ],
        ),
        ("takes", [Ask::Take(KEY), Ask::Write(KEY, "1"), Ask::Take(KEY)]),
    ];
    for (name, updates) in updates {
        let clients =
            script(&updates)
                .and(&[Ask::Clear.operation()])
                .and(&[Ask::Transact(&[KEY], &[]).operation()]);
        all.push(case(
            name,
            Cast { clients, forwards: true, ..Cast::new((nodes(2), regions(nodes(2))[0]), &[]) },
            IT_DECIDES,
        ));
    }
    for policy in (2..=7).map(nodes) {
        let (size, [home, ..]) = (policy.replicas, regions(policy));
        let decides = Cast { clients: write.clone(), ..Cast::new((policy, home), &[]) };
        all.push(
            case(format!("decides-among-{size}"), decides, IT_DECIDES)
                .with_faults(|it| it.with_unclean_crashes(0)),
        );
        let recovers = Cast::new((policy, home), &[Write]);
        all.push(
            case(format!("recovers-among-{size}"), recovers, A_DOUBT_ENDS)
                .with_faults(|it| it.with_older_copies(1)),
        );
    }
    all.extend(settings.into_iter().flat_map(|(name, policy)| roles(&format!("+{name}"), policy)));
    all.extend(with_any_requests());
    all
}

/// Generated requests: each pair at the key's home, each one while the key moves, and longer random
/// runs.
fn with_any_requests() -> Vec<Case> {
    let asking = |name, cast: Cast, most| {
        let has_taken_up =
            |replica: &Replica, client| replica.durable.answered.get(&client).is_some();
        let operations = on_data(|it| cast.policy.supports(it));
        case(name, cast, IT_DECIDES).asking_any(operations, most, has_taken_up)
    };
    let [_, second, me] = regions(nodes(3));
    let inherits = || Cast::new((nodes(3), me), &[Write, MoveTo(second), MoveTo(me)]);
    vec![
        asking("takes-any-two-requests", Cast::new((nodes(2), regions(nodes(2))[0]), &[]), 2)
            .undisturbed(),
        asking("inherits-beside-any-request", inherits(), 1).undisturbed(),
        asking("inherits-at-random", inherits(), 6).at_random(),
    ]
}

fn nodes(replicas: u8) -> HomeRegion {
    Deployment::<HomeRegion>::of().model(replicas, &[]).expect("nodes have defaults")
}

/// The first home of the key, and the next two regions.
fn regions(policy: HomeRegion) -> [ReplicaId; 3] {
    [0, 1, 2].map(|next| ReplicaId((policy.first_home(&KEY.into()).0 + next) % policy.replicas))
}

fn script(asks: &[Ask]) -> Scripts {
    Scripts::default().and(&asks.iter().map(|it| it.operation()).collect::<Vec<_>>())
}

fn case(name: impl Into<String>, cast: Cast, witness: Property<HomeRegion>) -> Case {
    Alone::new(name, cast.past(), (cast.policy, cast.me), cast, &[OF_ONE, &[witness]].concat())
}

/// A region that copies a key while that moves, and one to which it moves. Sessions have seen some
/// of the past.
fn roles(setting: &str, policy: HomeRegion) -> Vec<Case> {
    let ([_, second, me], read) = (regions(policy), [Ask::Read(KEY).operation()]);
    let having_seen = |time| move |request: &mut Request| request.token = Token(LogPosition(time));
    let readers = Scripts::default().and(&read).and_with(&read, having_seen(4));
    let copies = Cast::new((policy, me), &[Write, Keep, Write, MoveTo(second), Delete]);
    let clients = Scripts::default()
        .and_with(&[Ask::Add(KEY, 1).operation()], having_seen(9))
        .and_with(&read, having_seen(2));
    let inherits = Cast::new((policy, me), &[Write, MoveTo(second), MoveTo(me)]);
    let both = [
        case(
            format!("copies{setting}"),
            Cast { clients: readers, merges: true, ..copies },
            IT_COPIES,
        ),
        case(
            format!("inherits{setting}"),
            Cast { clients, forwards: true, ..inherits },
            IT_DECIDES,
        ),
    ];
    both.map(|it| {
        if setting.is_empty() {
            it
        } else {
            it.with_faults(|it| it.with_unclean_crashes(0).with_suspicions(1))
        }
    })
    .into()
}
