use holdfast_models::multi_leader::convergent::{
    Change, Delivery, Event, Limit, RegisterRule, Stamp, Told, Want,
};
use holdfast_models::protocol::{Effects, Input, Protocol};
use holdfast_models::vocabulary::{
    Author, ClientId, Dot, Edit, Key, Map, Operation, Place, RequestId, RequestOptions, Timestamp,
    Value,
};

use super::*;

const POLICY: Convergent = Convergent::keeping_all(3);

fn key() -> Key {
    Key::from("x")
}

fn asked(operation: Operation, terms: RequestOptions) -> Request {
    Request { id: RequestId(1), token: Default::default(), operation, terms }
}

fn write() -> Operation {
    Operation::Write { key: key(), value: Value::from("1") }
}

fn insert() -> Operation {
    let edit = Edit::Insert { place: Place(0), element: Value::from("a") };
    Operation::Edit { key: Key::from("t"), edit }
}

/// A replica after these operations, and the messages that it sent.
fn after(policy: &Convergent, operations: &[Operation]) -> (Replica, Vec<Message>) {
    let mut effects = Effects::none();
    let mut replica = policy.start(ReplicaId(0), None, Timestamp(0), &mut effects);
    for (id, operation) in (1..).zip(operations) {
        let request =
            Request { id: RequestId(id), ..asked(operation.clone(), RequestOptions::default()) };
        let input = Input::Request { from: ClientId(1), request };
        policy.step(ReplicaId(0), &mut replica, Timestamp(1), input, &mut effects);
    }
    (replica, effects.send.into_iter().map(|(_, message)| message).collect())
}

#[test]
fn operations_that_a_configuration_does_not_support_are_refused() {
    let knowing = || {
        RequestOptions::knowing([Dot { replica: ReplicaId(0), counter: 1 }].into_iter().collect())
    };
    let latest = Convergent { register: RegisterRule::LastArrived, ..POLICY };
    let unordered = Convergent { delivery: Delivery::Any, ..POLICY };
    let compare =
        || Operation::CompareAndSet { key: key(), expected: None, value: Value::from("1") };
    let unknown = [Dot { replica: ReplicaId(3), counter: 1 }].into_iter().collect();
    let refused = Err(Refusal::Unsupported);
    for (policy, request, expected) in [
        (POLICY, asked(write(), knowing()), Ok(())),
        (latest, asked(write(), knowing()), refused),
        (latest, asked(write(), RequestOptions::default()), Ok(())),
        (latest, asked(insert(), knowing()), Ok(())),
        (unordered, asked(insert(), RequestOptions::default()), refused),
        (POLICY, asked(compare(), RequestOptions::default()), refused),
        (POLICY, asked(Operation::Clear, RequestOptions::default()), refused),
        (POLICY, asked(write(), RequestOptions::knowing(unknown)), refused),
        (
            POLICY,
            asked(write(), RequestOptions { read_quorum: Some(1), ..RequestOptions::default() }),
            refused,
        ),
    ] {
        assert_eq!(policy.admits(&request), expected, "{request:?}");
    }
}

#[test]
fn messages_of_a_replica_are_plausible_and_altered_ones_are_not() {
    let add = |amount| Operation::Add { key: Key::from("n"), amount };
    let include = Operation::Edit { key: Key::from("s"), edit: Edit::Include(Value::from("1")) };
    let exclude = Operation::Edit { key: Key::from("s"), edit: Edit::Exclude(Value::from("1")) };
    let erase = Operation::Edit { key: Key::from("t"), edit: Edit::Erase { place: Place(0) } };
    let all = [write(), add(1), add(-2), include, exclude, insert(), erase];
    for policy in [POLICY, Convergent { propagation: Propagation::States, ..POLICY }] {
        let (_, said) = after(&policy, &all);
        assert!(said.len() >= all.len());
        assert!(said.iter().all(|message| policy.is_plausible(message)), "{said:#?}");
    }
    let (_, said) = after(&POLICY, &all[..1]);
    let Some(Message::Events(events)) = said.first() else { panic!("{said:?}") };
    type Alter = fn(&mut Event);
    let alterations: [Alter; 8] = [
        |event| event.dot.replica = ReplicaId(3),
        |event| event.dot.counter = 0,
        |event| event.dot.counter = 2,
        |event| event.past.insert(event.dot),
        |event| event.past.insert(Dot { replica: ReplicaId(1), counter: 1 << 50 }),
        |event| event.stamp = Stamp { time: u64::MAX, ..event.stamp },
        |event| event.stamp.replica = ReplicaId(1),
        |event| event.author = Author { client: ClientId(u64::MAX), ..event.author },
    ];
    for (index, alter) in alterations.into_iter().enumerate() {
        let mut event = events[0].clone();
        alter(&mut event);
        assert!(!POLICY.is_plausible(&Message::Events(vec![event])), "alteration {index}");
    }
    let changes = [
        Change::Add(1),
        Change::Exclude {
            element: Value::from("1"),
            additions: vec![Dot { replica: ReplicaId(1), counter: 1 }],
        },
        Change::Erase(Stamp { time: u64::MAX, replica: ReplicaId(0) }),
    ];
    for change in changes {
        let event = Event { change, ..events[0].clone() };
        assert!(!POLICY.is_plausible(&Message::Events(vec![event.clone()])), "{event:?}");
    }
    let many = vec![events[0].clone(); usize::from(POLICY.batch) + 1];
    assert!(!POLICY.is_plausible(&Message::Events(many)));
}

#[test]
fn a_state_that_names_unknown_replicas_is_not_plausible() {
    let policy = Convergent { propagation: Propagation::States, ..POLICY };
    let (replica, _) =
        after(&policy, &[write(), Operation::Add { key: Key::from("n"), amount: 1 }]);
    let told = |alter: &dyn Fn(&mut Told)| {
        let durable = &replica.durable;
        let mut told = Told { removed: Map::default(), ..durable.told() };
        alter(&mut told);
        policy.is_plausible(&Message::State(told))
    };
    let unknown = Dot { replica: ReplicaId(9), counter: 1 };
    assert!(told(&|_| ()));
    assert!(!told(&|told| told.time = u64::MAX));
    assert!(!told(&|told| told.delivered.insert(unknown)));
    assert!(!told(&|told| told.removed.insert(unknown, unknown)));
    // Updates of replica 2 are implausible in a cluster of two replicas.
    let mut effects = Effects::none();
    let mut third = policy.start(ReplicaId(2), None, Timestamp(0), &mut effects);
    let add = Operation::Add { key: key(), amount: 1 };
    for operation in [add, insert(), write()] {
        let request = asked(operation, RequestOptions::default());
        let input = Input::Request { from: ClientId(1), request };
        policy.step(ReplicaId(2), &mut third, Timestamp(1), input, &mut effects);
        let cells = third.durable.cells.clone();
        let two = Convergent { replicas: 2, ..policy };
        assert!(told(&|told| told.cells = cells.clone()));
        let stripped = Told { cells, ..Durable::default().told() };
        assert!(!two.is_plausible(&Message::State(stripped)));
    }
}

#[test]
fn rights_are_requested_and_transferred_only_with_escrow() {
    let escrow = Convergent { limit: Limit::Escrow, ..POLICY };
    let (_, said) = after(&POLICY, &[Operation::Add { key: key(), amount: 1 }]);
    let Some(Message::Events(events)) = said.first() else { panic!("{said:?}") };
    let author = events[0].author;
    let want = Message::Want(Want { key: key(), lacking: 1, given: 0, author });
    let given_to = |to| {
        let change = Change::Give { to: ReplicaId(to), rights: 1 };
        Message::Events(vec![Event { change, ..events[0].clone() }])
    };
    for (message, expected) in
        [(want, true), (given_to(1), true), (given_to(0), false), (given_to(3), false)]
    {
        assert_eq!(escrow.is_plausible(&message), expected, "{message:?}");
        assert!(!POLICY.is_plausible(&message), "{message:?}");
    }
}

#[test]
fn replicas_that_applied_the_same_updates_have_the_same_digest() {
    let (_, said) = after(&POLICY, &[write(), insert()]);
    let hear = |order: &[usize]| {
        let mut effects = Effects::none();
        let mut replica = POLICY.start(ReplicaId(1), None, Timestamp(0), &mut effects);
        for index in order {
            // Each message was sent to both other replicas.
            let input = Input::Message { from: ReplicaId(0), message: said[2 * index].clone() };
            POLICY.step(ReplicaId(1), &mut replica, Timestamp(2), input, &mut effects);
        }
        let Observation { facts, .. } = POLICY.observe(&replica, &mut CellObserver::default());
        let Facts::Cells(facts) = facts else { panic!("{facts:?}") };
        facts
    };
    let (one, other, half) = (hear(&[0, 1]), hear(&[1, 0]), hear(&[0]));
    assert_eq!(one, other);
    assert_ne!(one.digest, half.digest);
    assert_eq!((half.keys, hear(&[1]).early), (1, 1));
}

#[test]
fn every_kind_of_message_has_its_name() {
    let (_, said) = after(&POLICY, &[write()]);
    assert_eq!(Convergent::KINDS[Convergent::kind(&said[0])], "events");
    let have = Message::Have(Context::default());
    assert_eq!(Convergent::KINDS[Convergent::kind(&have)], "have");
}

#[test]
fn an_encoded_update_is_no_longer_than_bytes_of_predicts() {
    let add = |amount| Operation::Add { key: Key::from("n"), amount };
    let long = Operation::Write { key: key(), value: Value::from("v".repeat(20_000).as_str()) };
    let take = Operation::Take { key: key() };
    let include = Operation::Edit { key: Key::from("s"), edit: Edit::Include(Value::from("1")) };
    let exclude = Operation::Edit { key: Key::from("s"), edit: Edit::Exclude(Value::from("1")) };
    let all = [add(i64::MIN + 1), add(7), long, take, include.clone(), include, exclude, insert()];
    let (_, said) = after(&POLICY, &all);
    assert_eq!(said.len(), 2 * all.len());
    for message in said {
        let Message::Events(events) = &message else { panic!("{message:?}") };
        let bytes = postcard::to_stdvec(&message).expect("it is plain data").len();
        assert!(bytes <= bytes_of(events), "{bytes} of {}: {message:?}", bytes_of(events));
    }
}

#[test]
fn writes_that_earlier_releases_have_saved_are_repeated() {
    let (policy, me, key) = (Convergent::keeping_all(3), ReplicaId(1), Key::from("x"));
    let empty = policy.start(me, None, Timestamp(0), &mut Effects::none());
    let (mut copy, write) =
        (empty.clone(), Operation::Write { key: key.clone(), value: "a".into() });
    let input =
        Input::Request { from: ClientId(0), request: Request::new(RequestId(1), write.clone()) };
    policy.step(me, &mut copy, Timestamp(0), input, &mut Effects::none());
    let version = &copy.durable.cells.get(&key).expect("it was written").register.versions()[0];
    // An earlier write, a recent write, and an addition of 5 without a last request.
    for (kind, expected) in [
        (&[0][..], &write),
        (&[1], &write),
        (&[2, 0, 10, 0], &Operation::Add { key: key.clone(), amount: 5 }),
    ] {
        let file = [&postcard::to_stdvec(&vec![(&key, version)]).expect("it is plain data"), kind]
            .concat();
        let plan = policy.repeat(me, &empty, postcard::from_bytes(&file).expect("it is readable"));
        assert_eq!(Vec::from_iter(plan.requests.iter().map(|(_, it)| &it.operation)), [expected]);
    }
}
