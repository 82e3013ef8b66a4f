//! Lists the cases in which one replica is checked in isolation: the replica as a follower and as
//! the leader, combined with each cluster size and each setting.

use holdfast_cluster::requests::on_data;
use holdfast_cluster::{Alone, Ask, Property, Scripts, properties};
use holdfast_contract::settings::Deployment;
use holdfast_contract::vocabulary::{ClientId, Executed, LogPosition, Operation, ReplicaId, Token};
use holdfast_single_leader::single_replica::{self as log, Appends, AssumedHistory, Part};
use holdfast_single_leader::{FIRST_LEADER, Persistence, SingleLeader};

use super::STEPS_ARE_RIGHT;
use super::peers::{Cast, blind_write};
use crate::check::properties::{FIRST_COMMITTER_WINS, PARTS_FIT_TOGETHER};
use crate::{Certification, Replica, SnapshotRule};

type Case = Alone<Certification>;

const FOLLOWER: ReplicaId = ReplicaId(1);

properties! { for Certification;
    /// The replica certifies a transaction of its first client.
    pub const IT_CERTIFIES = witness("it-certifies", |view| {
        view.running().filter_map(|(_, it)| it.copy()).any(|copy| copy.exposed.answered(ClientId(0)).is_some())
    });

    /// The replica applies a transaction that sets a TTL.
    pub const IT_SETS_A_TTL = witness("it-sets-a-ttl", |view| {
        view.running().filter_map(|(_, it)| it.copy()).any(|copy| copy.exposed.deadline(&"x".into()).is_some())
    });
}

/// The properties that speak of one replica.
const OF_ONE: &[Property<Certification>] =
    &[STEPS_ARE_RIGHT, PARTS_FIT_TOGETHER, FIRST_COMMITTER_WINS, IT_CERTIFIES];

/// All scenarios. `settings` has the configurations of three nodes that differ from the usual one,
/// with their names.
#[must_use]
pub fn cases(settings: Vec<(String, Certification)>) -> Vec<Case> {
    let (three, read) = (nodes(3), [Ask::Read("x").operation()]);
    let script = |asks: &[Ask]| {
        Scripts::default().and(&asks.iter().map(|it| it.operation()).collect::<Vec<_>>())
    };
    let adds = script(&[Ask::Add("x", 1)]);
    let reading = adds.clone().and_with(&read, |request| request.token = Token(LogPosition(1)));
    let barrier = Certification { snapshot: SnapshotRule::Barrier, ..three };
    let transacts = script(&[Ask::Transact(&["x"], &[("y", "1")])]);
    let rival = [blind_write("x", 4)];
    let watches = Executed {
        compared: Vec::new(),
        unchanged: vec![("x".into(), LogPosition::ZERO)],
        writes: Vec::new(),
        ..blind_write("x", 4)
    };
    let deletes = Executed { writes: vec![("x".into(), None)], ..blind_write("x", 4) };
    let mut all = vec![
        leader("leads-two-rivals", three, adds.clone(), &[watches, deletes]).undisturbed(),
        follower("follows", three, reading.clone(), &[Part::Replication]),
        follower("follows-behind-a-barrier", barrier, reading.clone(), &[]),
        leader("leads", three, reading, &rival).with_faults(|it| it.with_suspicions(1)),
        leader("leads-behind-a-barrier", barrier, script(&[Ask::Write("x", "1")]), &rival)
            .undisturbed(),
    ];
    let others = [
        (
            "swaps",
            script(&[Ask::CompareAndSet("x", Some("1"), "3"), Ask::Take("x")])
                .and(&[Ask::Clear.operation()]),
        ),
        ("deletes", script(&[Ask::Delete("x"), Ask::TransactUnlessWritten(&["x"], &[("y", "1")])])),
    ];
    all.extend(others.map(|(name, clients)| follower(name, three, clients, &[]).undisturbed()));
    all.extend((2..=7).map(|size| {
        leader(&format!("leads-among-{size}"), nodes(size), adds.clone(), &[]).undisturbed()
    }));
    for (name, policy) in settings {
        all.push(
            follower(&format!("follows+{name}"), policy, transacts.clone(), &[]).undisturbed(),
        );
        all.push(leader(&format!("leads+{name}"), policy, transacts.clone(), &[]).undisturbed());
    }
    all.extend(with_any_requests());
    all
}

/// Generated requests: each pair at an only member, each one at a follower, and longer random runs.
fn with_any_requests() -> Vec<Case> {
    let (three, none) = (nodes(3), Scripts::default);
    let asking =
        |case: Case, most| case.asking_any(on_data(|it| three.supports(it)), most, has_taken_up);
    let quiet = |case: Case| {
        let mut case = case.undisturbed().with_faults(|it| it.with_repeats(0));
        case.properties.retain(|it| !it.is_witness());
        case.properties.push(IT_SETS_A_TTL);
        case
    };
    let log = SingleLeader { persistence: Persistence::BeforeAck, ..nodes(1).log };
    let only_member =
        leader("takes-any-two-requests", Certification { log, ..nodes(1) }, none(), &[]);
    let random = [
        leader("leads-at-random", three, none(), &[blind_write("x", 4)]),
        follower("follows-at-random", three, none(), &[]),
    ];
    let mut all = vec![
        asking(quiet(only_member), 2).with_faults(|it| it.with_ticks(1)),
        asking(quiet(follower("submits-any-request", three, none(), &[])), 1),
    ];
    all.extend(random.map(|case| asking(case, 6).with_faults(|it| it.with_ticks(3)).at_random()));
    all
}

fn has_taken_up(replica: &Replica, client: ClientId) -> bool {
    replica.asked.keys().chain(replica.pending.keys()).any(|it| it.client == client)
        || replica.copy().is_some_and(|copy| copy.exposed.answered(client).is_some())
}

fn nodes(replicas: u8) -> Certification {
    Deployment::<Certification>::of().model(replicas, &[]).expect("nodes have defaults")
}

/// A follower of a leader whose second transaction is beaten by its first.
fn follower(name: &str, policy: Certification, clients: Scripts, parts: &[Part]) -> Case {
    let writes =
        [1, 2].map(|value| Appends::Update(Operation::Certify(Box::new(blind_write("x", value)))));
    let past = AssumedHistory::first(&writes, writes.len());
    let (told, log) = (past.to_string(), log::Cast::new((policy.log, FOLLOWER), past, parts));
    let cast = Cast {
        policy,
        me: FOLLOWER,
        log,
        length: Some(writes.len() as u64),
        clients,
        rivals: vec![blind_write("x", 4)],
    };
    Alone::new(name, told, (policy, FOLLOWER), cast, OF_ONE).with_faults(|it| it.with_suspicions(0))
}

fn leader(name: &str, policy: Certification, clients: Scripts, rivals: &[Executed]) -> Case {
    let log =
        log::Cast::new((policy.log, FIRST_LEADER), AssumedHistory::default(), &[Part::Followers]);
    let cast =
        Cast { policy, me: FIRST_LEADER, log, length: None, clients, rivals: rivals.to_vec() };
    Alone::new(name, AssumedHistory::default().to_string(), (policy, FIRST_LEADER), cast, OF_ONE)
}
