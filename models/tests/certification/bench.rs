//! A test bench that runs a few replicas together. Their messages are delivered in order, and only
//! when the test asks for it.

use holdfast_certification::Certification;
use holdfast_contract::bench;
use holdfast_contract::vocabulary::{
    Key, LogPosition, Operation, Request, RequestId, Token, Value,
};
use holdfast_single_leader::{self as single_leader, AckRule, Election, ReadRule, SingleLeader};

pub(super) type Bench = bench::Network<Certification>;

/// Over an asynchronous log whose first leader stays.
pub(super) const fn over_one_leader(replicas: u8) -> Certification {
    Certification::over(SingleLeader {
        ack: AckRule::Asynchronous,
        election: Election::Never,
        read: ReadRule::LeaderLocal,
        ..SingleLeader::majority(replicas)
    })
}

/// The log's copies at the replicas.
pub(super) trait Copies {
    fn copy(&self, me: u8) -> &single_leader::Replica;

    /// The value that readers of replica `me` see.
    fn value(&self, me: u8, key: &str) -> Option<Value> {
        self.copy(me).exposed.read(&Key::from(key)).cloned()
    }
}

impl Copies for Bench {
    fn copy(&self, me: u8) -> &single_leader::Replica {
        self.replicas[usize::from(me)].copy().expect("it keeps a log")
    }
}

/// The request of a client that has seen the log up to `seen`.
pub(super) fn after(seen: u64, request: u64, operation: Operation) -> Request {
    Request { token: Token(LogPosition(seen)), ..Request::new(RequestId(request), operation) }
}

pub(super) fn add(amount: i64) -> Operation {
    Operation::Add { key: Key::from("n"), amount }
}

pub(super) fn read(key: &str) -> Operation {
    Operation::Read { key: Key::from(key) }
}

pub(super) fn write(key: &str, value: &str) -> Operation {
    Operation::Write { key: Key::from(key), value: Value::from(value) }
}

pub(super) fn transact(reads: &[&str], writes: &[(&str, &str)]) -> Operation {
    transact_unless(reads, writes, &[])
}

/// The same, unless a register of `unchanged` was written after the given position.
pub(super) fn transact_unless(
    reads: &[&str],
    writes: &[(&str, &str)],
    unchanged: &[(&str, u64)],
) -> Operation {
    let written = |(key, value): &(&str, &str)| (Key::from(*key), Some(Value::from(*value)));
    Operation::Transact {
        reads: reads.iter().copied().map(Key::from).collect(),
        writes: writes.iter().map(written).collect(),
        unchanged: unchanged.iter().map(|(key, at)| (Key::from(*key), LogPosition(*at))).collect(),
    }
}

/// A client asks replica `me`, and all messages are delivered.
pub(super) fn run(bench: &mut Bench, me: u8, client: u64, request: u64, operation: Operation) {
    bench.ask(me, client, request, operation);
    bench.deliver();
}
