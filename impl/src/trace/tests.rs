use std::io::Write;
use std::sync::{Arc, Mutex};

use holdfast_models::protocol::Protocol;
use holdfast_models::single_leader::{Participant, SingleLeader, Timer};
use holdfast_models::vocabulary::{
    Key, LogPosition, Operation, Outcome, Reply, RequestId, RequestOptions, Token, Value,
};

use super::*;
use crate::disk::{Found, find_record, write_record};

const CONFIGURATION: u64 = 5;

/// A trace in memory.
#[derive(Clone, Default)]
pub(crate) struct Memory(pub(crate) Arc<Mutex<Vec<u8>>>);

impl Write for Memory {
    fn write(&mut self, bytes: &[u8]) -> std::io::Result<usize> {
        self.0.lock().expect("there is one thread").extend_from_slice(bytes);
        Ok(bytes.len())
    }

    fn flush(&mut self) -> std::io::Result<()> {
        Ok(())
    }
}

fn policy() -> SingleLeader {
    SingleLeader { compact_after: Some(4), ..SingleLeader::majority(3) }
}

fn write(request: u64, value: &str) -> Input<SingleLeader> {
    let operation = Operation::Write { key: Key::from("x"), value: Value::from(value) };
    let request = Request {
        id: RequestId(request),
        token: Token::default(),
        operation,
        terms: RequestOptions::default(),
    };
    Input::Request { from: ClientId(1), request }
}

/// The trace of a leader with twenty updates. Every `state_every` steps it has a digest of the
/// state.
fn trace(state_every: u64) -> Vec<u8> {
    trace_that_ends_with(|_, _| (), state_every)
}

type Alter = fn(&mut Participant, &mut Effects<SingleLeader>);

/// Like [`trace`], but alters the last step.
fn trace_that_ends_with(alter: Alter, state_every: u64) -> Vec<u8> {
    let memory = Memory::default();
    let mut tracer = Tracer::new(Box::new(memory.clone()), CONFIGURATION, state_every);
    let me = ReplicaId(0);
    let mut effects = Effects::none();
    let mut replica = policy().start(me, None, Timestamp(0), &mut effects);
    tracer.started(me, None, Timestamp(0), &replica, &effects);
    for step in 0..40 {
        let input = if step % 2 == 0 {
            write(step / 2 + 1, &format!("value {step}"))
        } else {
            Input::Timeout(Timer::Heartbeat)
        };
        let mut effects = Effects::none();
        policy().step(me, &mut replica, Timestamp(step), input.clone(), &mut effects);
        if step == 39 {
            alter(&mut replica, &mut effects);
        }
        tracer.stepped((Timestamp(step), Pace::Usual), &input, &replica, &effects);
    }
    tracer.flush();
    let bytes = memory.0.lock().expect("there is one thread");
    bytes.clone()
}

fn payloads(trace: &[u8]) -> Vec<Vec<u8>> {
    let (mut offset, mut payloads) = (0, Vec::new());
    while let Found::Record { payload, end, .. } = find_record(trace, offset) {
        payloads.push(payload);
        offset = end;
    }
    payloads
}

fn written(payloads: &[Vec<u8>]) -> Vec<u8> {
    let mut trace = Vec::new();
    for (step, payload) in payloads.iter().enumerate() {
        write_record(&mut trace, step as u64, 0, payload);
    }
    trace
}

fn diverges_at(trace: &[u8]) -> u64 {
    replay(&policy(), CONFIGURATION, trace).expect_err("it was doctored").step
}

#[test]
fn a_trace_replays_with_equal_digests() {
    let expected = Replayed { starts: 1, steps: 40, states: 41 };
    assert_eq!(replay(&policy(), CONFIGURATION, &trace(1)), Ok(expected));
    let expected = Replayed { starts: 1, steps: 40, states: 5 };
    assert_eq!(replay(&policy(), CONFIGURATION, &trace(10)), Ok(expected));
}

#[test]
fn a_trace_is_rejected_at_its_first_altered_step() {
    let original = payloads(&trace(100));
    for step in 1..original.len() {
        let mut doctored = original.clone();
        let Ok(Entry::Stepped::<SingleLeader> { now, pace, input, digests }) =
            postcard::from_bytes(&original[step])
        else {
            panic!("step {step} is a step")
        };
        let input = match input {
            Given::Request { .. } => Given::of(&write(99, "something else")),
            Given::Timeout(_) => Given::Timeout(Timer::Suspect),
            Given::Message { .. } => panic!("there are no messages"),
        };
        let entry = Entry::<SingleLeader>::Stepped { now, pace, input, digests };
        doctored[step] = postcard::to_stdvec(&entry).expect("it is plain data");
        assert_eq!(diverges_at(&written(&doctored)), step as u64);
    }
}

#[test]
fn different_messages_replies_and_states_are_detected() {
    let alterations: [Alter; 4] = [
        |_, effects| effects.send.clear(),
        |_, effects| effects.arm.push(Timer::Suspect),
        |_, effects| {
            let (request, outcome) = (RequestId(1), Outcome::Found(Some(Value::from("never"))));
            let reply = Reply { request, outcome, token: Token::default(), context: None };
            effects.reply.push((ClientId(1), reply));
        },
        |participant, _| {
            let Participant::Replica(replica) = participant else { panic!("it leads") };
            replica.commit_position = LogPosition(1);
        },
    ];
    for (index, alter) in alterations.into_iter().enumerate() {
        let replayed = replay(&policy(), CONFIGURATION, &trace_that_ends_with(alter, 1));
        assert_eq!(replayed.map_err(|found| found.step), Err(40), "alteration {index}");
    }
}

#[test]
fn a_removed_step_is_detected() {
    let original = payloads(&trace(1));
    // Steps with updates. A heartbeat may change nothing.
    for step in [1, 3, 21] {
        let mut doctored = original.clone();
        doctored.remove(step);
        assert_eq!(diverges_at(&written(&doctored)), step as u64);
    }
    let (mut bytes, mut ends) = (trace(1), Vec::new());
    while let Found::Record { end, .. } = find_record(&bytes, ends.last().copied().unwrap_or(0)) {
        ends.push(end);
    }
    bytes.drain(ends[19]..ends[20]);
    assert_eq!(diverges_at(&bytes), 20, "although it was a heartbeat: records are numbered");
    let without_start = written(&original[1..]);
    assert_eq!(diverges_at(&without_start), 0);
}

#[test]
fn a_changed_byte_is_detected_at_its_record() {
    let original = trace(1);
    let ends: Vec<_> = {
        let mut ends = vec![0];
        while let Found::Record { end, .. } = find_record(&original, *ends.last().expect("one")) {
            ends.push(end);
        }
        ends
    };
    for step in [0, 1, 17, 40] {
        let mut doctored = original.clone();
        doctored[ends[step] + 40] ^= 4;
        assert_eq!(diverges_at(&doctored), step as u64);
    }
}

#[test]
fn a_trace_of_another_configuration_is_rejected_at_once() {
    let divergence = replay(&policy(), CONFIGURATION + 1, &trace(1)).expect_err("it is another's");
    assert_eq!(divergence.step, 0);
}

#[test]
fn a_truncated_trace_replays_up_to_its_end() {
    let original = trace(1);
    let cut = &original[..original.len() - 5];
    let replayed = replay(&policy(), CONFIGURATION, cut).expect("the rest is right");
    assert_eq!(replayed.steps, 39);
}
