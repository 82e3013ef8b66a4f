//! Tests that the state machine meets the general requirements of the `Protocol` trait, for any
//! configuration and any inputs. Obsolete messages are not tested here, because only the log's
//! protocol declares any.

use holdfast_laws::Laws;
use holdfast_laws::generate::{authors, choice, executed, numbers, operations, positions};
use proptest::collection::vec;
use proptest::option;
use proptest::prelude::*;
use proptest::sample::select;

use super::bench::{Bench, after};
use holdfast_certification::{Certification, Message, Timer};
use holdfast_contract::vocabulary::Operation;
use holdfast_single_leader::{self as single_leader, Election, SingleLeader};

fn laws() -> Laws<Certification> {
    Laws::new(configurations(), messages(), timers())
}

fn configurations() -> impl Strategy<Value = Certification> {
    let elections =
        vec![Election::Never, Election::Majority, Election::Appointed { unclean: false }];
    let rules = (choice(), choice(), select(elections));
    (1..4_u8, rules, option::of(1..3_u64)).prop_map(|(replicas, rules, compact_after)| {
        let (certificate, snapshot, election) = rules;
        let log = SingleLeader { election, compact_after, ..SingleLeader::majority(replicas) };
        Certification { certificate, snapshot, ..Certification::over(log) }
    })
}

fn messages() -> impl Strategy<Value = Message> {
    prop_oneof![
        (authors(), executed()).prop_map(|(author, executed)| Message::Submit(author, executed)),
        authors().prop_map(Message::End),
        (authors(), positions()).prop_map(|(author, at)| Message::EndsAt(author, at)),
    ]
}

fn timers() -> impl Strategy<Value = Timer> {
    select(vec![
        Timer::Repeat,
        Timer::Log(single_leader::Timer::Heartbeat),
        Timer::Log(single_leader::Timer::Suspect),
    ])
}

#[test]
fn every_input_is_legal_in_every_state() {
    laws().every_input_is_legal();
}

#[test]
fn the_same_inputs_lead_to_the_same_state() {
    laws().steps_are_deterministic();
}

/// An event among several replicas.
#[derive(Clone, Debug)]
enum Act {
    Ask(u64, u8, u64, u64, Operation),
    Receive(u8, u8, Message),
    Fire(u8, Timer),
    Restart(u8),
    Deliver,
    Lose,
}

fn acts() -> impl Strategy<Value = Act> {
    prop_oneof![
        4 => (numbers(), 0..4_u8, 0..3_u64, numbers(), operations())
            .prop_map(|(seen, me, client, id, what)| Act::Ask(seen, me, client, id, what)),
        4 => (0..5_u8, 0..4_u8, messages())
            .prop_map(|(from, to, message)| Act::Receive(from, to, message)),
        4 => (0..4_u8, timers()).prop_map(|(me, timer)| Act::Fire(me, timer)),
        1 => (0..4_u8).prop_map(Act::Restart),
        4 => Just(Act::Deliver),
        1 => Just(Act::Lose),
    ]
}

proptest! {
    /// Messages of the log are those that the replicas send each other.
    #[test]
    fn anything_may_arrive_at_replicas_that_share_a_log(
        policy in configurations(),
        acts in vec(acts(), 0..40),
    ) {
        let mut bench = Bench::start(policy);
        let all = bench.replicas.len() as u8;
        for act in acts {
            match act {
                Act::Ask(seen, me, client, request, operation) => {
                    bench.at(me % all, |it| it.request(client, after(seen, request, operation)));
                }
                Act::Receive(from, to, message) => bench.at(to % all, |it| it.receive(from, message)),
                Act::Fire(me, timer) => bench.fire(me % all, timer),
                Act::Restart(me) => bench.at(me % all, |it| it.restart()),
                Act::Deliver => bench.deliver(),
                Act::Lose => bench.in_flight.clear(),
            }
        }
        bench.deliver();
    }
}
