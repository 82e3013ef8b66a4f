//! A test harness that runs one shard, and helpers that build its messages. The key x is on shard
//! 0, and y is on shard 1.

use holdfast_contract::bench;
use holdfast_contract::vocabulary::{
    Author, ClientId, Key, Operation, RequestId, Timestamp, Value,
};
use holdfast_sharded::{Found, Message, Part, Read, Sharded, Stamp};

pub(super) type Bench = bench::Bench<Sharded>;
pub(super) type Effects = holdfast_contract::protocol::Effects<Sharded>;

pub(super) const fn author(client: u64) -> Author {
    Author { client: ClientId(client), request: RequestId(1) }
}

pub(super) const fn at(time: u64, count: u64) -> Stamp {
    Stamp { time: Timestamp(time), count }
}

/// What a read finds at one key.
pub(super) fn found(key: &str, value: Option<&str>) -> Found {
    [(Key::from(key), value.map(Value::from))].into()
}

fn one(value: &str) -> Option<Value> {
    Some(Value::from(value))
}

/// A transaction that writes `value` at both keys.
pub(super) fn write_both(value: &str) -> Operation {
    let writes = vec![(Key::from("x"), one(value)), (Key::from("y"), one(value))];
    Operation::Transact { reads: Vec::new(), writes, unchanged: Vec::new() }
}

/// A transaction that reads both keys.
pub(super) fn read_both() -> Operation {
    let reads = vec![Key::from("x"), Key::from("y")];
    Operation::Transact { reads, writes: Vec::new(), unchanged: Vec::new() }
}

/// A request of `client` to prepare a write.
pub(super) fn prepare(client: u64, key: &str, value: &str) -> Message {
    let part = Part { reads: Vec::new(), writes: vec![(Key::from(key), one(value))] };
    Message::Prepare(author(client), part)
}

pub(super) fn prepared(client: u64, stamp: Stamp) -> Message {
    Message::Prepared { author: author(client), stamp, found: Found::new() }
}

pub(super) fn read(client: u64, key: &str, at: Stamp, until: u64) -> Message {
    let (author, until) = (author(client), Timestamp(until));
    Message::Read(Read { author, keys: vec![Key::from(key)], at, until })
}

/// The messages of a step, with their receivers.
pub(super) fn sent(effects: &Effects) -> Vec<(u8, Message)> {
    effects.send.iter().map(|(to, message)| (to.0, message.clone())).collect()
}
