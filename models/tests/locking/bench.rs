//! The test bench that runs one replica, and helper functions that build its messages.

use holdfast_contract::bench;
pub(super) use holdfast_contract::bench::outcomes;
use holdfast_contract::vocabulary::{
    Author, ClientId, Key, Operation, Outcome, ReplicaId, RequestId, Value,
};
use holdfast_locking::{Change, Locking, Message, Replica, Transaction};

pub(super) type Bench = bench::Bench<Locking>;
pub(super) type Effects = holdfast_contract::protocol::Effects<Locking>;

/// Shorthands for the parts of a state that tests look at.
pub(super) trait Inspect {
    fn number(&self) -> Option<i64>;

    fn is_prepared(&self) -> bool;
}

impl Inspect for Replica {
    fn number(&self) -> Option<i64> {
        self.durable.cell(&key()).value.and_then(|value| value.as_number())
    }

    fn is_prepared(&self) -> bool {
        self.durable.prepared.get(&key()).is_some()
    }
}

pub(super) fn key() -> Key {
    Key::from("n")
}

pub(super) fn add(amount: i64) -> Operation {
    Operation::Add { key: key(), amount }
}

pub(super) const fn transaction(time: u64, coordinator: u8) -> Transaction {
    Transaction { time, coordinator: ReplicaId(coordinator) }
}

pub(super) fn lock(of: Transaction) -> Message {
    Message::Lock(of.into(), key())
}

pub(super) const fn granted(transaction: Transaction, grant: u64) -> Message {
    Message::Granted { transaction, grant }
}

/// A request to prepare the value `number`, for request 1 of client 9.
pub(super) fn prepare(transaction: Transaction, grant: u64, number: i64) -> Message {
    let change = Change {
        value: Some(Value::from(number)),
        author: Author { client: ClientId(9), request: RequestId(1) },
        outcome: Outcome::Counted(number),
    };
    Message::Prepare { transaction, key: key(), grant, change }
}

pub(super) fn decided(transaction: Transaction, commit: bool) -> Message {
    Message::Decided { transaction, key: key(), commit }
}

/// The messages of a step, with their receivers.
pub(super) fn sent(effects: &Effects) -> Vec<(u8, Message)> {
    effects.send.iter().map(|(to, message)| (to.0, message.clone())).collect()
}
