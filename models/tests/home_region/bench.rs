//! A test harness that runs a single region, with helpers that build its inputs.

use holdfast_contract::bench;
pub(super) use holdfast_contract::bench::outcome;
use holdfast_contract::vocabulary::{
    ClientId, Epoch, Key, LogPosition, Operation, Outcome, ReplicaId, Request, RequestId, Token,
    Value,
};
use holdfast_home_region::{Entry, HomeRegion, Message, Record};

pub(super) type Bench = bench::Bench<HomeRegion>;
pub(super) type Effects = holdfast_contract::protocol::Effects<HomeRegion>;

/// The entries that a region has made and that some other region may lack.
pub(super) fn made(region: &Bench) -> Vec<Entry> {
    region.durable.entries.iter().map(|(_, entry)| entry.clone()).collect()
}

pub(super) fn record(region: &Bench, key: &str) -> Record {
    region.durable.record(&region.protocol, &Key::from(key))
}

pub(super) fn number(region: &Bench, key: &str) -> Option<i64> {
    record(region, key).value().and_then(Value::as_number)
}

pub(super) fn add(key: &str, amount: i64) -> Operation {
    Operation::Add { key: Key::from(key), amount }
}

/// The first request of a client that has seen everything up to `time`.
pub(super) fn asked_after(time: u64, operation: Operation) -> Request {
    Request { token: Token(LogPosition(time)), ..Request::new(RequestId(1), operation) }
}

/// The value that a client reads that has seen everything up to `time`.
pub(super) fn read(region: &mut Bench, key: &str, time: u64) -> Outcome {
    outcome(&region.request(9, asked_after(time, Operation::Read { key: Key::from(key) })))
}

/// The request of a client of region `by`, which forwards it.
pub(super) fn forwarded(by: u8, epoch: u64, operation: Operation) -> Message {
    let request = Request::new(RequestId(1), operation);
    Message::Forward { client: ClientId(7), request, by: ReplicaId(by), epoch: Epoch(epoch) }
}

pub(super) fn replicated(entries: &[Entry]) -> Message {
    Message::Entries(entries.to_vec())
}

/// The reply of a step to a client of another region.
pub(super) fn passed_on(effects: &Effects) -> Outcome {
    let answers = effects.send.iter().filter_map(|(_, message)| match message {
        Message::Answer { reply, .. } => Some(reply.outcome.clone()),
        Message::Entries(_)
        | Message::Have { .. }
        | Message::Forward { .. }
        | Message::Recovery(_)
        | Message::Relay(_)
        | Message::AskRelay { .. } => None,
    });
    let answers: Vec<_> = answers.collect();
    let [answer] = &answers[..] else { panic!("one answer: {effects:?}") };
    answer.clone()
}
