//! The test bench that runs one replica, and helper functions that build its messages.

use crate::{Change, Durable, Locking, Message, Replica, Timer, Transaction};
pub(super) use holdfast_contract::bench::outcomes;
use holdfast_contract::bench::{self, Invariants};
use holdfast_contract::vocabulary::{
    Author, ClientId, Key, Operation, Outcome, ReplicaId, RequestId, Value,
};

pub(super) type Bench = bench::Bench<Locking>;
pub(super) type Effects = holdfast_contract::protocol::Effects<Locking>;

impl Invariants for Locking {
    /// Only the time may be ahead of the disk: a message that carries it is repeated.
    fn check(bench: &Bench, _: &Effects) {
        let disk = bench.disk.clone().map(|disk| Durable { time: 0, ..disk });
        let known = Durable { time: 0, ..bench.durable.clone() };
        assert_eq!(disk, Some(known), "the durable state is persisted");
        assert!(bench.armed.contains(&Timer::Repeat), "a replica always repeats its messages");
    }
}

impl Replica {
    pub(super) fn number(&self) -> Option<i64> {
        self.durable.cell(&key()).value.and_then(|value| value.as_number())
    }

    pub(super) fn is_prepared(&self) -> bool {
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
    Message::Lock(of, key())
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
