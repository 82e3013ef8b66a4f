//! Generates requests that cover every variant of [`Operation`] with each of its options, on up to
//! four keys.
//!
//! Most requests use the key `x` and the values 1 and 2, so that any two of them are likely to
//! interact.

use holdfast_contract::vocabulary::{
    Edit, Executed, Key, LogPosition, Only, Operation, Outcome, Place, ReplicaId, Request,
    RequestId, Timed, Timestamp, Until, Value, deadline_in,
};

/// The keys of generated requests, in ascending order.
pub const KEYS: [&str; 4] = ["w", "x", "y", "z"];

/// The generated operations for a cluster of `replicas`, variant by variant. Changes of members
/// also name one replica that does not exist.
#[must_use]
pub fn operations(replicas: u8) -> Vec<Operation> {
    let variants = std::iter::successors(Some(reads()), |last| next_variant(&last[0], replicas));
    variants.flatten().collect()
}

/// Those of the generated [`operations`] that are about data, and that nodes pass on according to
/// `supports`.
#[must_use]
pub fn on_data(supports: impl Fn(&Request) -> bool) -> Vec<Operation> {
    let mut all = operations(0);
    all.retain(|it| {
        !matches!(it, Operation::AddReplica(_) | Operation::RemoveReplica(_))
            && supports(&Request::new(RequestId(1), it.clone()))
    });
    all
}

/// The operations of the variant after that of `operation`. A new variant does not compile until it
/// has its place here.
fn next_variant(operation: &Operation, replicas: u8) -> Option<Vec<Operation>> {
    let ids = (0..=replicas).map(ReplicaId);
    Some(match operation {
        Operation::Read { .. } => writes(),
        Operation::Write { .. } => {
            Vec::from(["x", "y"].map(|key| Operation::Delete { key: key.into() }))
        }
        Operation::Delete { .. } => {
            Vec::from([1, -1, i64::MAX].map(|amount| Operation::Add { key: x(), amount }))
        }
        Operation::Add { .. } => swaps(),
        Operation::CompareAndSet { .. } => ids.map(Operation::AddReplica).collect(),
        Operation::AddReplica(_) => ids.map(Operation::RemoveReplica).collect(),
        Operation::RemoveReplica(_) => vec![Operation::Take { key: x() }],
        Operation::Take { .. } => vec![Operation::Clear],
        Operation::Clear => edits(),
        Operation::Edit { .. } => transactions(),
        Operation::Transact { .. } => vec![certified()],
        Operation::Certify(_) => timed().map(Timed::operation).collect(),
        Operation::Timed(_) => vec![Operation::Custom("{}".into())],
        Operation::Custom(_) => return None,
    })
}

fn x() -> Key {
    "x".into()
}

fn reads() -> Vec<Operation> {
    Vec::from(["x", "y"].map(|key| Operation::Read { key: key.into() }))
}

/// One of the values is not a number.
fn writes() -> Vec<Operation> {
    let pairs = KEYS.map(|key| (key, "1")).into_iter().chain([("x", "2"), ("x", "a")]);
    pairs.map(|(key, value)| Operation::Write { key: key.into(), value: value.into() }).collect()
}

fn swaps() -> Vec<Operation> {
    let swap = |(expected, value): (Option<&str>, &str)| Operation::CompareAndSet {
        key: x(),
        expected: expected.map(Value::from),
        value: value.into(),
    };
    Vec::from([(None, "1"), (Some("1"), "2"), (Some("1"), "1"), (Some("2"), "1")].map(swap))
}

fn edits() -> Vec<Operation> {
    let edits = [
        Edit::Include("1".into()),
        Edit::Include("2".into()),
        Edit::Exclude("1".into()),
        Edit::Insert { place: Place(0), element: "1".into() },
        Edit::Insert { place: Place(1), element: "2".into() },
        Edit::Erase { place: Place(0) },
        Edit::Erase { place: Place(1) },
    ];
    Vec::from(edits.map(|edit| Operation::Edit { key: x(), edit }))
}

/// Each kind of write with each kind of condition. Those that write nothing or `y` also read `x`.
fn transactions() -> Vec<Operation> {
    let write = |key: &str, value: &str| (Key::from(key), Some(Value::from(value)));
    let bodies = [
        (vec![x()], Vec::new()),
        (vec![x()], vec![write("y", "2")]),
        (Vec::new(), vec![(x(), None)]),
        (Vec::new(), vec![write("x", "2"), (x().deadline(), Some(deadline_in(1)))]),
        (Vec::new(), KEYS.map(|key| write(key, "2")).into()),
    ];
    let conditions = [None, Some(("x", 0)), Some(("x", 1)), Some(("y", 0))];
    let with_each_condition = |(reads, writes): (Vec<Key>, Vec<_>)| {
        conditions.map(|condition| Operation::Transact {
            reads: reads.clone(),
            writes: writes.clone(),
            unchanged: Vec::from_iter(condition.map(|(key, at)| (key.into(), LogPosition(at)))),
        })
    };
    bodies.into_iter().flat_map(with_each_condition).collect()
}

fn certified() -> Operation {
    Operation::Certify(Box::new(Executed {
        snapshot: LogPosition::ZERO,
        compared: vec![x()],
        unchanged: Vec::new(),
        writes: vec![(x(), Some("1".into()))],
        outcome: Outcome::Done,
    }))
}

/// A write with a TTL of one tick, and the updates that differ from it in the deadline, the
/// condition or the answer.
fn timed() -> impl Iterator<Item = Timed> {
    use Only::{IfAbsent, IfEarlier, IfEndless, IfLater, IfLimited, IfPresent, IfShortened};
    let usual = || Timed {
        key: x(),
        value: Some("1".into()),
        until: Until::After(1),
        only: Only::Always,
        tells: false,
    };
    let deadlines = [Until::After(3), Until::Never, Until::Kept, Until::At(Timestamp(0))];
    let conditions = [IfPresent, IfEndless, IfLimited, IfLater, IfEarlier, IfShortened];
    [usual(), Timed { only: IfAbsent, ..usual() }, Timed { tells: true, ..usual() }]
        .into_iter()
        .chain(deadlines.map(|until| Timed { until, ..usual() }))
        .chain(conditions.map(|only| Timed {
            only,
            value: None,
            until: Until::After(2),
            ..usual()
        }))
}
