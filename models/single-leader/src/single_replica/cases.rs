//! Lists the scenarios in which one replica is checked in isolation. Each scenario combines the
//! replica's role, a cluster size, the settings, and an assumed history of earlier leaders and
//! their logs.

mod generated;

use holdfast_cluster::{Alone, Ask, Environment, Property, Tier, properties};
use holdfast_contract::settings::Deployment;
use holdfast_contract::vocabulary::{LogPosition, Operation, ReplicaId, ReplicaSet};

use super::Appends::{self, End, Return, Update, Write};
use super::Part::{AnyOrder, Followers, Reminders, Replication, Rivals, Straggler, Voters};
use super::{AssumedHistory, Cast, STEPS_ARE_RIGHT};
use crate::check::predicates::{leaders, registry, voter};
use crate::check::properties::{
    ACKNOWLEDGED_POSITIONS_NEVER_DECREASE, DISKS_CAN_KEEP_DIFFERENCES, DISKS_HOLD_WHAT_WAS_SAID,
    EPOCHS_NEVER_DECREASE, LEADERS_ARE_REMEMBERED, REPLICAS_ARE_WELL_FORMED,
    REQUESTS_ARE_APPENDED_ONCE, VERSIONS_DIFFER,
};
use crate::check::witnesses::{A_DOUBT_ENDS, A_FOLLOWER_HAS_A_SNAPSHOT, A_REPLICA_IS_IN_DOUBT};
use crate::{Changing, Election, FIRST_EPOCH, FIRST_LEADER, SingleLeader};

type Case = Alone<SingleLeader>;

/// The replica that is explored, unless it is the first leader, and the leader after the first.
const ME: ReplicaId = ReplicaId(2);
const SECOND: ReplicaId = ReplicaId(1);

/// The properties that speak of one replica.
const OF_ONE: &[Property<SingleLeader>] = &[
    STEPS_ARE_RIGHT,
    REPLICAS_ARE_WELL_FORMED,
    DISKS_HOLD_WHAT_WAS_SAID,
    DISKS_CAN_KEEP_DIFFERENCES,
    REQUESTS_ARE_APPENDED_ONCE,
    EPOCHS_NEVER_DECREASE,
    ACKNOWLEDGED_POSITIONS_NEVER_DECREASE,
    LEADERS_ARE_REMEMBERED,
    VERSIONS_DIFFER,
];

properties! { for SingleLeader;
    /// The replica has an entry of a later leader than the first, or acknowledges one without data.
    pub const IT_FOLLOWS_THE_NEXT_LEADER = witness("it-follows-the-next-leader", |view| {
        view.running().filter_map(|(_, it)| voter(it)).any(|it| it.durable.epoch > FIRST_EPOCH && it.leader == Some(SECOND))
    });

    /// The replica wins an election.
    pub const IT_IS_ELECTED = witness("it-is-elected", |view| {
        leaders(view).any(|(_, replica, _)| replica.durable.epoch > FIRST_EPOCH)
    });

    /// The replica commits an entry as the leader.
    pub const IT_COMMITS = witness("it-commits", |view| {
        leaders(view).any(|(_, it, leader)| it.commit_position >= leader.epoch_start.max(LogPosition(1)))
    });

    /// The replica commits its own removal.
    pub const IT_LEAVES = witness("it-leaves", |view| {
        view.running().any(|(me, it)| voter(it).is_some_and(|it| !it.exposed.members.contains(me)))
    });

    /// The replica answers a read as the leader.
    pub const IT_READS = witness("it-reads", |view| leaders(view).any(|(_, _, leader)| !leader.served.is_empty()));

    /// The controller appoints another leader.
    pub const IT_APPOINTS = witness("it-appoints", |view| registry(view).is_some_and(|it| it.epoch > FIRST_EPOCH));
}

/// All scenarios. `settings` has the configurations of three nodes that differ from the usual one,
/// with their names.
#[must_use]
pub fn cases(settings: Vec<(String, SingleLeader)>) -> Vec<Case> {
    let mut all = followers(Tier::Quick);
    all.extend(voters());
    all.extend(leaders_of_data());
    all.extend(leaders_of_changes());
    all.extend((2..=7).flat_map(of_size));
    all.extend(settings.into_iter().flat_map(|(name, policy)| with_setting(&name, policy)));
    all.extend(generated::cases());
    all.extend(followers(Tier::Thorough));
    all
}

/// What so many nodes run, of which the first `members` are members.
fn nodes(replicas: u8, members: u8) -> SingleLeader {
    let usual = Deployment::<SingleLeader>::of().model(replicas, &[]).expect("nodes have defaults");
    SingleLeader { members: ReplicaSet::first(members), ..usual }
}

fn jointly(policy: SingleLeader) -> SingleLeader {
    SingleLeader { changing: Changing::Jointly, ..policy }
}

fn case(name: impl Into<String>, cast: Cast, witness: Property<SingleLeader>) -> Case {
    let properties = [OF_ONE, &[witness]].concat();
    Alone::new(name, cast.history.to_string(), (cast.policy, cast.me), cast, &properties)
}

const fn never_suspecting(environment: Environment) -> Environment {
    environment.with_suspicions(0)
}

fn remove(replica: u8) -> Operation {
    Operation::RemoveReplica(ReplicaId(replica))
}

fn add(replica: u8) -> Operation {
    Operation::AddReplica(ReplicaId(replica))
}

fn write(value: &'static str) -> Operation {
    Ask::Write("x", value).operation()
}

fn read() -> Operation {
    Ask::Read("x").operation()
}

/// A follower of two leaders. The first has three entries, of which the second inherits some and
/// adds up to one: each a write, a change of members, or the record of a return. A name spells
/// these by `w`, `m` and `r`. The thorough tier has all such pasts.
fn followers(tier: Tier) -> Vec<Case> {
    const QUICK: [&str; 6] = ["wmw-1-w", "rww-2-r", "www-0-w", "www-3-", "mww-2-m", "wrw-1-"];
    let words = || ["w", "m", "r"].into_iter();
    let firsts =
        words().flat_map(|a| words().flat_map(move |b| words().map(move |c| [a, b, c].concat())));
    let names = firsts.flat_map(|first| {
        let seconds = (0..=3)
            .flat_map(|inherited| words().chain([""]).map(move |it| format!("{inherited}-{it}")));
        seconds.map(move |second| format!("{first}-{second}"))
    });
    let names: Vec<_> = match tier {
        Tier::Quick => QUICK.map(str::to_owned).into(),
        Tier::Thorough => names.filter(|name| !QUICK.contains(&&**name)).collect(),
    };
    let each = names.iter().filter_map(|name| {
        let mut case = follower(name)?;
        case.tier = tier;
        Some(case)
    });
    each.collect()
}

/// `None` if no theorem has that past: recovery is proved for fixed members, and a change waits for
/// the last.
fn follower(name: &str) -> Option<Case> {
    let [first, inherited, second] = name.split('-').collect::<Vec<_>>()[..] else { return None };
    let (inherited, mut removed, mut returns) = (inherited.parse().ok()?, 5, 0);
    let mut appends = |word: &str| -> Vec<Appends> {
        let entry = |letter| match letter {
            'm' => {
                removed -= 1;
                Update(remove(removed))
            }
            'r' => {
                returns += 1;
                Return(ME, returns)
            }
            _ => Write,
        };
        word.chars().map(entry).collect()
    };
    let history =
        AssumedHistory::first(&appends(first), inherited).then(SECOND, inherited, &appends(second));
    let uncommitted = first[inherited..].matches('m').count();
    if returns > 0 && removed < 5 || returns > 2 || removed < 3 || uncommitted > 1 {
        return None;
    }
    let cast = Cast::new((nodes(5, 5), ME), history, &[Replication]);
    let ends_recovery = second == "r" || first[..inherited].contains('r');
    let witness = if ends_recovery { A_DOUBT_ENDS } else { A_FOLLOWER_HAS_A_SNAPSHOT };
    let case = case(format!("follows-{name}"), cast, witness);
    Some(case.with_faults(|it| never_suspecting(it).with_older_copies(returns as u8)))
}

/// A replica that votes and stands: among fixed members, recovering, while members change, and
/// during a joint change.
fn voters() -> Vec<Case> {
    let rivals = |ids: &[u8]| Rivals(ReplicaSet::of(ids));
    let voter = |name: &str, policy, history, parts: &[_]| {
        case(name, Cast::new((policy, ME), history, parts), IT_IS_ELECTED)
    };
    let diverged = AssumedHistory::first(&[Write, Write], 0).then(SECOND, 0, &[]);
    let joint = AssumedHistory::first(&[Update(add(3)), Update(remove(0)), End], 2);
    let reminded = Cast::new(
        (nodes(3, 3), ME),
        AssumedHistory::first(&[Write, Return(ME, 1)], 2),
        &[Reminders],
    );
    vec![
        // Replica 3 may have joined in an entry that this one lacks.
        voter(
            "votes-for-a-newcomer",
            nodes(4, 3),
            AssumedHistory::first(&[Update(add(3)), Write], 1),
            &[rivals(&[3, 1]), Voters, AnyOrder],
        ),
        voter("votes-by-logs", nodes(3, 3), diverged, &[rivals(&[0, 1]), Voters]),
        voter(
            "votes-while-leaving",
            nodes(3, 3),
            AssumedHistory::first(&[Update(remove(ME.0))], 1),
            &[rivals(&[1]), Voters],
        ),
        voter(
            "votes-after-a-removal",
            nodes(4, 4),
            AssumedHistory::first(&[Update(remove(1)), Write], 1),
            &[rivals(&[1]), Voters, AnyOrder],
        ),
        voter(
            "votes-in-doubt",
            nodes(3, 3),
            AssumedHistory::first(&[Return(ME, 1)], 1),
            &[rivals(&[0, 1]), Voters],
        )
        .with_faults(|it| it.with_older_copies(1)),
        voter("votes-jointly", jointly(nodes(4, 3)), joint, &[Voters, AnyOrder])
            .with_faults(|it| it.with_unclean_crashes(0)),
        case("is-reminded", reminded, A_REPLICA_IS_IN_DOUBT).with_faults(never_suspecting),
    ]
}

fn first_leader(policy: SingleLeader, parts: &[super::Part]) -> Cast {
    Cast::new((policy, FIRST_LEADER), AssumedHistory::default(), &[&[Followers], parts].concat())
}

/// The leader after one that has left an uncommitted entry.
fn heir(policy: SingleLeader, inherited: Appends, parts: &[super::Part]) -> Cast {
    let me = if policy.without_data().contains(SECOND) { ME } else { SECOND };
    Cast::new(
        (policy, me),
        AssumedHistory::first(&[inherited], 0),
        &[&[Voters, Followers], parts].concat(),
    )
}

/// A leader that takes updates and reads.
fn leaders_of_data() -> Vec<Case> {
    let (three, counts) = (nodes(3, 3), Ask::Add("x", 1).operation());
    let swaps = Ask::CompareAndSet("x", Some("1"), "2").operation();
    let leader = |name: &str, cast| case(name, cast, IT_COMMITS);
    vec![
        leader(
            "leads-reads",
            first_leader(three, &[]).asking(&[write("1"), read()]).asking(&[read()]),
        )
        .undisturbed(),
        leader(
            "leads-updates",
            first_leader(three, &[]).asking(&[counts.clone(), counts]).asking(&[swaps]),
        )
        .undisturbed(),
        leader(
            "leads-a-straggler",
            first_leader(nodes(2, 2), &[Straggler]).asking(&[write("1"), write("1"), write("2")]),
        )
        .undisturbed(),
        leader("leads-one-in-doubt", first_leader(three, &[Straggler]).asking(&[write("1")]))
            .undisturbed(),
        leader("leads-after-another", heir(three, Write, &[]).asking(&[read()]))
            .with_faults(|it| it.with_unclean_crashes(0)),
        leader("leads-and-crashes", first_leader(three, &[Voters]).asking(&[write("1")])),
    ]
}

/// A leader that changes the members.
fn leaders_of_changes() -> Vec<Case> {
    let leader = |name: &str, cast| {
        case(name, cast, IT_COMMITS).undisturbed().with_faults(|it| it.with_repeats(0))
    };
    let replaces = [add(2), remove(1)];
    vec![
        leader("leads-a-replacement", first_leader(nodes(3, 2), &[AnyOrder]).asking(&replaces)),
        case(
            "leads-its-removal",
            first_leader(nodes(3, 3), &[AnyOrder]).asking(&[remove(0)]).asking(&[read()]),
            IT_LEAVES,
        )
        .undisturbed(),
        leader(
            "leads-idle-changes",
            first_leader(nodes(3, 2), &[])
                .asking(&[add(0), add(1)])
                .asking(&[remove(2)])
                .asking(&[add(5)]),
        ),
        leader(
            "leads-a-learner",
            first_leader(nodes(2, 1), &[AnyOrder]).asking(&[add(1), write("1"), add(1)]),
        )
        .with_faults(|it| it.with_repeats(1)),
        leader("leads-jointly", first_leader(jointly(nodes(3, 2)), &[AnyOrder]).asking(&replaces)),
        leader("leads-after-a-change", heir(nodes(3, 3), Write, &[]).asking(&[remove(2)]))
            .with_faults(|it| it.with_suspicions(2)),
    ]
}

/// Every use of a majority among so many members: pre-vote, vote, commit, confirmation and
/// check-quorum.
fn of_size(replicas: u8) -> Vec<Case> {
    let policy = nodes(replicas, replicas);
    let elected = Cast::new((policy, SECOND), AssumedHistory::first(&[], 0), &[Voters]);
    let leader =
        |name: &str, cast| case(format!("{name}-among-{replicas}"), cast, IT_COMMITS).undisturbed();
    let reads = first_leader(policy, &[]).asking(&[read()]);
    vec![
        case(format!("stands-among-{replicas}"), elected, IT_IS_ELECTED),
        leader("commits", first_leader(policy, &[]).asking(&[write("1")])),
        case(format!("reads-among-{replicas}"), reads, IT_READS)
            .with_faults(|it| it.with_unclean_crashes(0)),
    ]
}

/// Each role, in a short past.
fn with_setting(name: &str, policy: SingleLeader) -> Vec<Case> {
    let history = AssumedHistory::first(&[Write], 0).then(SECOND, 0, &[]);
    let follower = Cast::new((policy, ME), history, &[Replication]).asking(&[read()]);
    let leader = first_leader(policy, &[]).asking(&[write("1"), read()]);
    let has_leases = matches!(policy.read, crate::ReadRule::Lease { .. });
    let mut all = vec![
        case(format!("follows+{name}"), follower, IT_FOLLOWS_THE_NEXT_LEADER)
            .with_faults(never_suspecting),
        case(format!("leads+{name}"), leader, IT_COMMITS)
            .with_faults(|it| it.with_unclean_crashes(0).with_suspicions(1)),
    ];
    if policy.election != Election::Never {
        let rivals = Rivals(ReplicaSet::of(if policy.controller().is_some() { &[] } else { &[2] }));
        let voter =
            Cast::new((policy, SECOND), AssumedHistory::first(&[Write], 0), &[rivals, Voters]);
        let ticks = if has_leases { 2 } else { 0 };
        all.push(
            case(format!("votes+{name}"), voter, IT_IS_ELECTED)
                .with_faults(|it| it.with_ticks(ticks)),
        );
    }
    if let Some(controller) = policy.controller() {
        all.push(case(
            format!("appoints+{name}"),
            Cast::new((policy, controller), AssumedHistory::default(), &[]),
            IT_APPOINTS,
        ));
    }
    all
}
