//! A test harness that runs a single replica, with helpers that build its inputs.

use holdfast_contract::bench;
pub(super) use holdfast_contract::bench::receivers;
use holdfast_contract::vocabulary::{Dot, Edit, Key, Map, Operation, Outcome, Place, Value};
use holdfast_convergent::{Cell, Convergent, Event, Message, Replica};

pub(super) type Bench = bench::Bench<Convergent>;
pub(super) type Effects = holdfast_contract::protocol::Effects<Convergent>;

/// Updates that are made at one replica and received by another.
pub(super) trait Updates {
    /// A client writes, with the number of its request as the value.
    fn write(&mut self, client: u64, request: u64) -> Event;

    /// Another replica sends updates.
    fn hear(&mut self, from: u8, events: &[&Event]) -> Effects;
}

impl Updates for Bench {
    fn write(&mut self, client: u64, request: u64) -> Event {
        let value = Value::from(i64::try_from(request).expect("few requests"));
        made(&self.ask(client, request, Operation::Write { key: key(), value }))
    }

    fn hear(&mut self, from: u8, events: &[&Event]) -> Effects {
        let events = events.iter().map(|event| (*event).clone()).collect();
        self.receive(from, Message::Events(events))
    }
}

/// Shorthands for the parts of a state that tests look at.
pub(super) trait Inspect {
    /// Content of its keys, and how many updates it has accepted.
    fn data(&self) -> (u64, Map<Key, Cell>);

    /// Content of the test key.
    fn cell(&self) -> Cell;

    /// The number that readers see at the test key.
    fn value(&self) -> Option<i64>;

    /// What readers see of the test key, one element after the other.
    fn text(&self) -> String;

    /// The state that the replica sends to others.
    fn state(&self) -> Message;

    /// The names of all updates that it has applied and still stores.
    fn applied(&self) -> Vec<Dot>;
}

impl Inspect for Replica {
    fn data(&self) -> (u64, Map<Key, Cell>) {
        (self.durable.taken, self.durable.cells.clone())
    }

    fn cell(&self) -> Cell {
        self.durable.cells.get(&key()).cloned().unwrap_or_default()
    }

    fn value(&self) -> Option<i64> {
        self.cell().value().and_then(|value| value.as_number())
    }

    fn text(&self) -> String {
        match self.cell().shown() {
            Outcome::Elements(elements) => elements.iter().map(ToString::to_string).collect(),
            Outcome::Found(None) => String::new(),
            other => panic!("neither a set nor a text: {other:?}"),
        }
    }

    fn state(&self) -> Message {
        Message::State(self.durable.told())
    }

    fn applied(&self) -> Vec<Dot> {
        self.durable.events.iter().map(|(dot, _)| *dot).collect()
    }
}

pub(super) fn key() -> Key {
    Key::from("x")
}

pub(super) fn add(amount: i64) -> Operation {
    Operation::Add { key: key(), amount }
}

pub(super) fn edit(edit: Edit) -> Operation {
    Operation::Edit { key: key(), edit }
}

pub(super) fn include(element: &str) -> Operation {
    edit(Edit::Include(Value::from(element)))
}

pub(super) fn exclude(element: &str) -> Operation {
    edit(Edit::Exclude(Value::from(element)))
}

pub(super) fn insert(place: u32, element: &str) -> Operation {
    edit(Edit::Insert { place: Place(place), element: Value::from(element) })
}

pub(super) fn erase(place: u32) -> Operation {
    edit(Edit::Erase { place: Place(place) })
}

/// The update that a step has made and sent.
pub(super) fn made(effects: &Effects) -> Event {
    match effects.send.first() {
        Some((_, Message::Events(events))) => events[0].clone(),
        other => panic!("no update was told: {other:?}"),
    }
}

pub(super) fn write(value: &str) -> Operation {
    Operation::Write { key: key(), value: Value::from(value) }
}

pub(super) fn siblings(values: &[&str]) -> Outcome {
    Outcome::Siblings(values.iter().map(|value| Value::from(*value)).collect())
}

/// The first `N` replicas of `policy`, newly started.
pub(super) fn started<const N: usize>(policy: Convergent) -> [Bench; N] {
    std::array::from_fn(|me| Bench::start(policy, u8::try_from(me).expect("few replicas")))
}
