//! A test harness that runs one replica, and helpers that build its inputs.

use holdfast_contract::bench;
pub(super) use holdfast_contract::bench::receivers;
use holdfast_contract::vocabulary::{
    Author, ClientId, Key, Operation, Outcome, ReplicaId, Reply, Request, RequestId,
    RequestOptions, Value, Version,
};
use holdfast_leaderless::{Cell, Homes, Leaderless, Register, Tag, Versions, WriteBack};

pub(super) type Bench = bench::Bench<Leaderless>;
pub(super) type Effects = holdfast_contract::protocol::Effects<Leaderless>;

/// The register at `x`.
pub(super) fn held(bench: &Bench) -> Option<&Register> {
    bench.durable.registers.get(&x())
}

pub(super) fn x() -> Key {
    Key::from("x")
}

pub(super) fn read() -> Operation {
    Operation::Read { key: x() }
}

pub(super) fn write(value: &str) -> Operation {
    Operation::Write { key: x(), value: Value::from(value) }
}

pub(super) fn delete() -> Operation {
    Operation::Delete { key: x() }
}

/// A client's request on these terms.
pub(super) fn on(terms: RequestOptions, request: u64, operation: Operation) -> Request {
    Request { terms, ..Request::new(RequestId(request), operation) }
}

pub(super) fn author(client: u64, request: u64) -> Author {
    Author { client: ClientId(client), request: RequestId(request) }
}

pub(super) fn tag(client: u64, request: u64) -> Tag {
    Tag { author: author(client, request), incarnation: 0, homes: Homes::default() }
}

/// The version that replica `origin` issues for the first request of `client`.
pub(super) fn version(time: u64, client: u64, origin: u8) -> Version {
    Version { time, tick: 0, author: author(client, 1), origin: ReplicaId(origin) }
}

/// A register with one content.
pub(super) fn register(version: Version, value: &str) -> Register {
    Register::of(Cell { version, value: Some(Value::from(value)) })
}

/// The replies among the effects: to whom, and what.
pub(super) fn replies(effects: &Effects) -> Vec<(u64, Outcome)> {
    let told = |(to, reply): &(ClientId, Reply)| (to.0, reply.outcome.clone());
    effects.reply.iter().map(told).collect()
}

/// One writer, w of n and r of n, reads that repair nothing.
pub(super) const fn quorums(w: u8, r: u8, n: u8) -> Leaderless {
    Leaderless {
        write_quorum: w,
        read_quorum: r,
        versions: Versions::SingleWriter,
        write_back: WriteBack::Nobody,
        ..Leaderless::majority(n)
    }
}
