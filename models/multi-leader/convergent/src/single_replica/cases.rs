//! Lists the cases in which one replica is checked in isolation: each data type, combined with each
//! cluster size and each setting.

use holdfast_cluster::Ask::{
    self, Add, CompareAndSet, Delete, Erase, Exclude, Include, Insert, Read, Take, Write,
};
use holdfast_cluster::requests::on_data;
use holdfast_cluster::{Alone, Property, Scripts, properties};
use holdfast_contract::settings::Deployment;
use holdfast_contract::vocabulary::{Context, Dot, Operation, ReplicaId};

use super::STEPS_ARE_RIGHT;
use super::peers::Cause::{Asked, Blindly, Wanted};
use super::peers::{Cast, KEY, Made};
use crate::check::properties::{
    DISKS_HOLD_WHAT_IS_APPLIED, NO_INTERLEAVING_FORWARDS, NO_RESURRECTION,
    NOTHING_APPLIED_IS_FORGOTTEN, PARTS_FIT_TOGETHER,
};
use crate::check::witnesses::A_DOUBT_ENDS;
use crate::{Convergent, Kind, Limit, Replica};

type Case = Alone<Convergent>;

/// The hub of a star.
const ME: ReplicaId = ReplicaId(0);

/// The properties that speak of one replica.
const OF_ONE: &[Property<Convergent>] = &[
    STEPS_ARE_RIGHT,
    PARTS_FIT_TOGETHER,
    DISKS_HOLD_WHAT_IS_APPLIED,
    NOTHING_APPLIED_IS_FORGOTTEN,
    NO_RESURRECTION,
    NO_INTERLEAVING_FORWARDS,
];

properties! { for Convergent;
    /// The replica has an update of its own, and one of another replica.
    pub const IT_MERGES = witness("it-merges", |view| {
        view.running().any(|(_, it)| it.durable.taken > 0 && it.durable.delivered.replicas().count() >= 2)
    });

    /// The replica makes two updates.
    pub const IT_UPDATES_TWICE = witness("it-updates-twice", |view| view.running().any(|(_, it)| it.durable.taken >= 2));
}

/// For each type of data: its name, a past with concurrent updates and one that takes something
/// away, and what a client asks.
const fn of_kind(kind: Kind) -> (&'static str, &'static [Made], &'static [Ask]) {
    match kind {
        Kind::Register => (
            "writes",
            &[
                (1, &[], Asked(Write(KEY, "1"))),
                (2, &[], Asked(Write(KEY, "2"))),
                (2, &[0], Asked(Delete(KEY))),
            ],
            &[Write(KEY, "1")],
        ),
        Kind::Counter => (
            "counts",
            &[
                (1, &[], Asked(Add(KEY, 2))),
                (2, &[], Asked(Add(KEY, 1))),
                (1, &[], Asked(Add(KEY, -1))),
            ],
            &[Add(KEY, 2), Add(KEY, -3)],
        ),
        Kind::Set => (
            "collects",
            &[
                (1, &[], Asked(Include(KEY, "a"))),
                (2, &[0], Asked(Exclude(KEY, "a"))),
                (1, &[], Asked(Include(KEY, "a"))),
            ],
            &[Exclude(KEY, "a")],
        ),
        Kind::Text => (
            "types",
            &[
                (1, &[], Asked(Insert(KEY, 0, "a"))),
                (2, &[], Asked(Insert(KEY, 0, "b"))),
                (2, &[0], Asked(Erase(KEY, 0))),
            ],
            &[Insert(KEY, 1, "c")],
        ),
    }
}

/// All scenarios. `settings` has the configurations of three nodes that differ from the usual one,
/// with their names.
#[must_use]
pub fn cases(settings: Vec<(String, Convergent)>) -> Vec<Case> {
    let (three, kinds) = (nodes(3), [Kind::Register, Kind::Counter, Kind::Set, Kind::Text]);
    let mut all: Vec<_> = kinds.iter().map(|kind| with_data("", three, *kind)).collect();
    all.extend(clients());
    let given: &[Made] = &[(1, &[], Asked(Add(KEY, 2))), (1, &[], Wanted)];
    let (escrow, takes) =
        (Convergent { limit: Limit::Escrow, ..three }, script(&[Add(KEY, -1), Add(KEY, -1)]));
    all.push(case("uses-a-right".to_owned(), escrow, given, IT_MERGES, |cast| Cast {
        clients: takes,
        helps: true,
        ..cast
    }));
    all.push(with_mixed_types());
    let forgotten: &[Made] = &[
        (0, &[], Asked(Write(KEY, "1"))),
        (1, &[], Asked(Write(KEY, "2"))),
        (2, &[0], Asked(Write(KEY, "3"))),
    ];
    let recovers = |name: String, policy, past, clients| {
        case(name, policy, past, A_DOUBT_ENDS, |cast| Cast {
            clients,
            forgets: true,
            helps: true,
            ..cast
        })
    };
    all.push(
        recovers("recovers".to_owned(), three, forgotten, script(&[Delete(KEY)]))
            .undisturbed()
            .with_faults(|it| it.with_older_copies(2)),
    );
    for policy in (2..=7).map(nodes) {
        let (size, clients) = (policy.replicas, script(&[Write(KEY, "1")]));
        all.push(
            case(format!("writes-among-{size}"), policy, &forgotten[1..2], IT_MERGES, |cast| {
                Cast { clients, gossips: true, ..cast }
            })
            .undisturbed(),
        );
        all.push(
            recovers(format!("recovers-among-{size}"), policy, &forgotten[..1], Scripts::default())
                .with_faults(|it| it.with_older_copies(1)),
        );
    }
    for (name, policy) in settings {
        let is_concerned = |kind: &&Kind| match kind {
            Kind::Register => {
                (policy.counter, policy.limit, policy.set, policy.text)
                    == (three.counter, three.limit, three.set, three.text)
            }
            Kind::Counter => {
                (policy.counter, policy.limit, policy.propagation)
                    != (three.counter, three.limit, three.propagation)
            }
            Kind::Set => {
                (policy.set, policy.propagation, policy.delivery)
                    != (three.set, three.propagation, three.delivery)
            }
            Kind::Text => (policy.text, policy.propagation) != (three.text, three.propagation),
        };
        all.extend(
            kinds
                .iter()
                .filter(is_concerned)
                .map(|kind| with_data(&format!("+{name}"), policy, *kind).undisturbed()),
        );
    }
    all.extend(with_any_requests());
    all
}

/// A key that holds several types is overwritten, deleted and read.
fn with_mixed_types() -> Case {
    let mixed: &[Made] = &[
        (1, &[], Asked(Add(KEY, 2))),
        (2, &[], Asked(Include(KEY, "a"))),
        (2, &[], Asked(Delete(KEY))),
        (2, &[], Asked(Include(KEY, "b"))),
        (2, &[0], Blindly(Write(KEY, "2"))),
        (2, &[], Asked(Delete(KEY))),
    ];
    let clients = script(&[Write(KEY, "1")]).and(&operations(&[Delete(KEY), Read(KEY)]));
    case("clears".to_owned(), nodes(3), mixed, IT_MERGES, |cast| Cast {
        clients,
        helps: true,
        ..cast
    })
}

/// Generated requests: each pair at a new replica, and each one beside concurrent updates of every
/// type of data, also in longer random runs.
fn with_any_requests() -> Vec<Case> {
    let three = nodes(3);
    let asking = |name, past, witness, most| {
        let has_taken_up =
            |replica: &Replica, client| replica.durable.answered.get(&client).is_some();
        case(name, three, past, witness, |cast| cast).asking_any(
            on_data(|it| three.supports(it)),
            most,
            has_taken_up,
        )
    };
    let mut all =
        vec![asking("takes-any-two-requests".to_owned(), &[], IT_UPDATES_TWICE, 2).undisturbed()];
    for (name, past, _) in [Kind::Register, Kind::Counter, Kind::Set, Kind::Text].map(of_kind) {
        all.push(asking(format!("{name}-beside-any-request"), past, IT_MERGES, 1).undisturbed());
        all.push(asking(format!("{name}-at-random"), past, IT_MERGES, 6).at_random());
    }
    all
}

fn nodes(replicas: u8) -> Convergent {
    Deployment::<Convergent>::of().model(replicas, &[]).expect("nodes have defaults")
}

fn operations(asks: &[Ask]) -> Vec<Operation> {
    asks.iter().map(|ask| ask.operation()).collect()
}

fn script(asks: &[Ask]) -> Scripts {
    Scripts::default().and(&operations(asks))
}

fn case(
    name: String,
    policy: Convergent,
    past: &[Made],
    witness: Property<Convergent>,
    parts: impl FnOnce(Cast) -> Cast,
) -> Case {
    let cast = parts(Cast::new((policy, ME), past));
    Alone::new(name, Cast::past(past), (policy, ME), cast, &[OF_ONE, &[witness]].concat())
}

fn with_data(setting: &str, policy: Convergent, kind: Kind) -> Case {
    let (name, past, asks) = of_kind(kind);
    let clients = script(asks).and(&operations(&[Read(KEY)]));
    let exchange = |it: Convergent| (it.topology, it.delivery, it.batch, it.collection);
    let gossips =
        exchange(policy) != exchange(nodes(3)) || setting.is_empty() && kind == Kind::Register;
    case(format!("{name}{setting}"), policy, past, IT_MERGES, |cast| Cast {
        clients,
        helps: setting.is_empty() || policy.set != nodes(3).set,
        gossips,
        ..cast
    })
}

/// Clients that read first, that track their context, that mix types of data, and whose update a
/// peer writes over.
fn clients() -> Vec<Case> {
    let (siblings, text) = (&of_kind(Kind::Register).1[..2], &of_kind(Kind::Text).1[..2]);
    let first: Context = [Dot { replica: ReplicaId(1), counter: 1 }].into_iter().collect();
    let knowing = |asks: &[Ask]| {
        let scripts = [asks, &[Read(KEY)]].map(operations);
        scripts.iter().fold(Scripts::default(), |all, it| {
            all.and_with(it, |request| request.terms.context = Some(first.clone()))
        })
    };
    let overwritten: &[Made] =
        &[(0, &[], Asked(Write(KEY, "1"))), (1, &[0], Asked(Write(KEY, "2")))];
    let beside: &[Made] = &[
        (1, &[], Asked(Write(KEY, "1"))),
        (2, &[0], Blindly(Write(KEY, "2"))),
        (2, &[], Blindly(Delete(KEY))),
    ];
    let cleared_beside: &[Made] = &[
        (1, &[], Asked(Include(KEY, "a"))),
        (2, &[], Asked(Write(KEY, "1"))),
        (2, &[0], Blindly(Write(KEY, "2"))),
    ];
    let counted: &[Made] = &[(1, &[], Asked(Write(KEY, "1"))), (2, &[], Asked(Add(KEY, 2)))];
    let between: &[Made] = &[
        (1, &[], Asked(Insert(KEY, 0, "a"))),
        (1, &[], Asked(Insert(KEY, 0, "b"))),
        (2, &[0], Asked(Insert(KEY, 1, "d"))),
    ];
    let all = [
        ("keeps-siblings", beside, script(&[Write(KEY, "3")])),
        ("keeps-another-type", cleared_beside, script(&[Write(KEY, "3")])),
        ("clears-knowingly", counted, knowing(&[Write(KEY, "3"), Delete(KEY)])),
        ("types-between", between, script(&[Insert(KEY, 1, "c")])),
        ("swaps", siblings, script(&[CompareAndSet(KEY, Some("2"), "3"), Take(KEY)])),
        ("writes-knowingly", siblings, knowing(&[Write(KEY, "3"), Take(KEY)])),
        ("swaps-knowingly", siblings, knowing(&[CompareAndSet(KEY, Some("1"), "3"), Delete(KEY)])),
        ("erases-knowingly", text, knowing(&[Erase(KEY, 0), Insert(KEY, 1, "c")])),
        (
            "mixes-types",
            &siblings[..1],
            script(&[Add(KEY, 1), Include(KEY, "a"), Ask::Clear]).and(&operations(&[Read(KEY)])),
        ),
        ("is-overwritten", overwritten, script(&[Write(KEY, "1"), Delete(KEY)])),
    ];
    all.map(|(name, past, clients)| {
        case(name.to_owned(), nodes(3), past, IT_MERGES, |cast| Cast {
            clients,
            helps: true,
            ..cast
        })
        .undisturbed()
    })
    .into()
}
