//! Tests of black boxes: against the native form of an example, and with programs that break the
//! rules.

#[expect(unreachable_pub, reason = "the example is a program")]
#[path = "../../examples/chain/src/protocol.rs"]
mod protocol;
#[expect(unreachable_pub, reason = "the example is a program")]
#[path = "../../examples/chain/src/scenarios.rs"]
mod scenarios;

use std::sync::atomic::{AtomicU8, AtomicUsize, Ordering};
use std::time::Duration;

use holdfast::cluster::{Directive, Judge, Stage, Verdict};
use holdfast::prelude::*;
use holdfast::program::{
    BlackBox, Checked, Event, Message, Output, Program, Timer, assert_scenarios, assert_sweep,
};
use holdfast_check::own::definition;
use holdfast_scenarios::catalog::runs::RandomRuns;
use holdfast_scenarios::catalog::{AnyProtocol, AnyScenario};
use holdfast_scenarios::explore::{End, SearchOptions, Sought, Supervisor};
use holdfast_scenarios::generated::random::Options;
use holdfast_scenarios::verdict::{Finding, Judgement, qualified};
use protocol::{Chain, Disk, Reads, Replica};
use serde::{Deserialize, Serialize};

impl Narrate for Chain {}

impl Own for Chain {
    const NAME: &'static str = "chain";

    fn sections() -> &'static [Section<Self>] {
        &[scenarios::READS, scenarios::REPETITION, scenarios::CRASHES]
    }
}

/// The chain replication example as a black box, with serialized messages and disks.
struct Wrapped(Chain, ReplicaId, Replica);

impl Program for Wrapped {
    type Config = Chain;
    type Facts = Replica;

    fn replicas(chain: &Chain) -> u8 {
        chain.replicas
    }

    fn start(chain: &Chain, me: ReplicaId, disk: Option<&[u8]>, _: &mut Output) -> Self {
        let saved = disk.map(|disk| postcard::from_bytes(disk).expect("it was saved"));
        Self(chain.clone(), me, saved.unwrap_or_default())
    }

    fn handle(&mut self, event: &Event, out: &mut Output) {
        let input = match event.clone() {
            Event::Request(from, request) => Input::Request { from, request },
            Event::Message(from, message) => Input::Message {
                from,
                message: postcard::from_bytes(message.bytes()).expect("it was sent"),
            },
            Event::Timeout(_) => unreachable!("it arms no timer"),
        };
        let mut effects = Effects::none();
        self.0.step(self.1, &mut self.2, out.now(), input, &mut effects);
        if let Some(Persist { durable, sync }) = effects.persist {
            out.save(&postcard::to_stdvec(&durable).expect("it is plain"), sync);
        }
        for (to, entry) in effects.send {
            out.send(to, Message::new("entry", &postcard::to_stdvec(&entry).expect("it is plain")));
        }
        effects.reply.into_iter().for_each(|(to, reply)| out.reply(to, reply));
    }

    fn describe(&self) -> Replica {
        self.2.clone()
    }

    fn digest(&self) -> Option<String> {
        Some(format!("{:?}", self.2))
    }
}

impl Checked for Wrapped {
    const NAME: &'static str = "wrapped";
    const USUAL: BlackBox<Self> =
        BlackBox::new(Chain { replicas: 2, reads: Reads::TailOnly, disk: Disk::Synced });
    const PROMISES: &'static [Property<BlackBox<Self>>] = &[];
}

fn explored<P: Own>(scenario: &Scenario<P>, threads: usize) -> Judgement {
    let entry = AnyScenario::of(definition::<P>(), "", &scenario.erased());
    let supervisor = Supervisor::new(u64::MAX);
    entry.judgement(entry.cluster.explore(
        &Sought::Everything,
        SearchOptions::default().threads(threads),
        &supervisor.watch(Duration::from_mins(5)),
    ))
}

fn scenario<P: Checked>(
    protocol: BlackBox<P>,
    environment: Environment,
    clients: &'static [Client],
    verdicts: Vec<(Property<BlackBox<P>>, Verdict)>,
) -> Scenario<BlackBox<P>> {
    let (name, question, verdicts) = ("test", "", verdicts.leak());
    Scenario {
        name,
        rows: &[],
        question,
        tier: Tier::Quick,
        protocol,
        environment,
        clients,
        verdicts,
    }
}

#[test]
fn a_wrapped_example_has_the_counts_and_traces_of_its_native_form() {
    let common = [
        Property::EVERY_CLIENT_IS_DONE,
        Property::A_READ_FINDS_A_VALUE,
        Property::EVERY_REQUEST_IS_ANSWERED,
    ];
    let translated = |(native, verdict): &(Property<Chain>, Verdict)| match native.judge {
        Judge::Guarantee(guarantee) => (Property::guarantee(guarantee), *verdict),
        _ => {
            (common.into_iter().find(|it| it.name == native.name).expect("it is common"), *verdict)
        }
    };
    let summary = |Judgement { exploration, judged }| {
        assert!(matches!(exploration.end, End::Exhausted), "{:?}", exploration.end);
        let findings: Vec<_> = judged.into_iter().map(|judged| judged.finding).collect();
        (exploration.states, exploration.generated, exploration.depth, findings)
    };
    for native in Chain::sections().iter().flat_map(|section| section.scenarios) {
        let (protocol, verdicts) =
            (BlackBox::new(native.protocol.clone()), native.verdicts.iter().map(translated));
        let wrapped =
            scenario::<Wrapped>(protocol, native.environment, native.clients, verdicts.collect());
        let expected = summary(explored(native, 1));
        // Two threads first, while the program's steps are unknown.
        for threads in [2, 1] {
            assert_eq!(summary(explored(&wrapped, threads)), expected, "{}", native.name);
        }
    }
}

/// Replica 0 sends one message for each timeout. Replica 1 counts them, and shows when it has two.
struct Counter {
    kind: Kind,
    count: u8,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
enum Kind {
    Right,
    CountNotInDigest,
    NoDigest,
    Random,
    Panics,
}

const TIMER: Timer = Timer::suspicion("timer");

impl Program for Counter {
    type Config = Kind;
    type Facts = bool;

    fn replicas(_: &Kind) -> u8 {
        2
    }

    fn start(kind: &Kind, me: ReplicaId, _: Option<&[u8]>, out: &mut Output) -> Self {
        if me.0 == 0 {
            out.arm(TIMER);
        }
        Self { kind: *kind, count: 0 }
    }

    fn handle(&mut self, event: &Event, out: &mut Output) {
        static CALLS: AtomicU8 = AtomicU8::new(0);
        match event {
            Event::Timeout(_) => {
                let byte = if self.kind == Kind::Random {
                    CALLS.fetch_add(1, Ordering::Relaxed)
                } else {
                    0
                };
                out.send(ReplicaId(1), Message::new(&format!("note {byte}"), &[byte]));
                out.arm(TIMER);
            }
            Event::Message(..) => self.count = (self.count + 1).min(2),
            Event::Request(client, request) => {
                assert!(self.kind != Kind::Panics, "no requests");
                out.cancel(TIMER);
                out.reply(*client, Reply::new(request.id, Outcome::Done));
            }
        }
    }

    fn describe(&self) -> bool {
        self.count == 2
    }

    fn digest(&self) -> Option<String> {
        match self.kind {
            Kind::NoDigest => None,
            Kind::CountNotInDigest => Some(self.describe().to_string()),
            Kind::Right | Kind::Random | Kind::Panics => Some(self.count.to_string()),
        }
    }
}

const FEWER_THAN_TWO: Property<BlackBox<Counter>> =
    Property::invariant("fewer-than-two", "Fewer than two messages arrive.", |view| {
        view.running().all(|(_, it)| !**it)
    });
const ONCE: Environment = Environment::CALM.at_most_once();
const TWICE: Environment = ONCE.with_suspicions(2);

impl Checked for Counter {
    const NAME: &'static str = "counter";
    const USUAL: BlackBox<Self> = BlackBox::new(Kind::Right);
    const PROMISES: &'static [Property<BlackBox<Self>>] = &[];

    fn sections() -> &'static [Section<BlackBox<Self>>] {
        const WRONG: Section<BlackBox<Counter>> = scenarios! { "Wrong";
            "two-timeouts" "Do fewer than two arrive?" Counter::USUAL, TWICE, &[];
                holds FEWER_THAN_TWO;
        };
        &[WRONG]
    }
}

fn counted(
    protocol: BlackBox<Counter>,
    environment: Environment,
    clients: &'static [Client],
) -> Judgement {
    explored(&scenario(protocol, environment, clients, vec![(FEWER_THAN_TWO, Holds)]), 1)
}

fn verdict(judgement: &Judgement) -> String {
    qualified(judgement.judged[0].finding, &judgement.exploration)
}

fn assert_refused(kind: Kind, environment: Environment, parts: &[&str]) {
    let judgement = counted(BlackBox::new(kind), environment, &[]);
    assert_eq!(judgement.judged[0].finding, Finding::Undecided);
    let End::Panicked { message, .. } = judgement.exploration.end else { panic!("{judgement:?}") };
    parts.iter().for_each(|part| assert!(message.contains(part), "{part} is not in {message}"));
}

#[test]
fn an_incomplete_digest_gives_no_verdict_and_shows_both_histories() {
    let second =
        "The second:\n   1. Replica 1 starts\n   2. Replica 1 receives from replica 0: note";
    assert_refused(
        Kind::CountNotInDigest,
        TWICE,
        &["digest is incomplete", second, "differ in the next step"],
    );
}

#[test]
fn a_program_that_is_not_deterministic_is_called_that() {
    assert_refused(Kind::Random, TWICE, &["not deterministic", "2. Replica 0 times out: timer"]);
}

#[test]
fn without_a_digest_only_worlds_that_end_are_explored() {
    assert_refused(Kind::NoDigest, Environment::CALM.with_suspicions(1), &["has no digest"]);
    assert_eq!(verdict(&counted(BlackBox::new(Kind::NoDigest), TWICE, &[])), "violated in 4 steps");
    assert_eq!(
        verdict(&counted(BlackBox::new(Kind::NoDigest), ONCE.with_suspicions(1), &[])),
        "holds"
    );
}

#[test]
fn each_replica_has_its_own_timeouts_and_duplicates() {
    let one_timeout = Counter::USUAL.with_timeouts_each(1);
    let holds = verdict(&counted(one_timeout.clone(), TWICE, &[]));
    assert!(holds.starts_with("holds, if the digest is complete: "), "{holds}");
    assert_eq!(
        verdict(&counted(one_timeout.with_duplicates_each(1), TWICE, &[])),
        "violated in 3 steps"
    );
}

#[test]
fn a_cancelled_timer_does_not_reach_the_program() {
    const CANCELLED: &[Client] =
        &[client(&[call(&Directive::Prepare(&[Stage::Send(Ask::Write("x", "1"), 0)]), 0)])];
    assert!(verdict(&counted(Counter::USUAL, TWICE, CANCELLED)).starts_with("holds"));
    assert!(verdict(&counted(Counter::USUAL, TWICE, &[])).starts_with("violated"));
}

#[test]
fn a_panic_of_the_program_has_a_trace() {
    const ASKS: &[Client] = &[client(&[write("x", "1", 0)])];
    let end = counted(BlackBox::new(Kind::Panics), ONCE, ASKS).exploration.end;
    let End::Panicked { message, trace: Some(trace) } = end else { panic!("{end:?}") };
    assert_eq!((message.as_str(), trace.steps()), ("no requests", 2));
}

#[test]
#[should_panic = "cargo run -- explore two-timeouts fewer-than-two"]
fn a_wrong_claim_fails_the_test_with_the_command_that_opens_it() {
    assert_scenarios::<Counter>();
}

/// A register without a digest, which ignores all writes after `LIMIT` ticks and `LIMIT` requests.
struct Tiring<const LIMIT: usize> {
    ticks: usize,
    requests: usize,
    value: Option<Value>,
}

/// The numbers of events handled by programs that reach their `LIMIT`, and by programs that never
/// do.
static HANDLED: [AtomicUsize; 2] = [const { AtomicUsize::new(0) }; 2];

impl<const LIMIT: usize> Program for Tiring<LIMIT> {
    type Config = ();
    type Facts = ();

    fn replicas((): &()) -> u8 {
        1
    }

    fn start((): &(), _: ReplicaId, disk: Option<&[u8]>, out: &mut Output) -> Self {
        out.arm(TIMER);
        Self {
            ticks: 0,
            requests: 0,
            value: disk.map(|it| postcard::from_bytes(it).expect("it was saved")),
        }
    }

    fn handle(&mut self, event: &Event, out: &mut Output) {
        HANDLED[usize::from(LIMIT == usize::MAX)].fetch_add(1, Ordering::Relaxed);
        let Event::Request(client, request) = event else {
            self.ticks += 1;
            return out.arm(TIMER);
        };
        self.requests += 1;
        let Operation::Write { value, .. } = &request.operation else {
            return out.reply(*client, Reply::new(request.id, Outcome::Found(self.value.clone())));
        };
        if self.ticks.min(self.requests) < LIMIT {
            self.value = Some(value.clone());
            out.save(&postcard::to_stdvec(value).expect("it is plain"), SyncPolicy::BeforeRelease);
        }
        out.reply(*client, Reply::new(request.id, Outcome::Done));
    }

    fn describe(&self) {}
}

impl<const LIMIT: usize> Checked for Tiring<LIMIT> {
    const NAME: &'static str = "tiring";
    const USUAL: BlackBox<Self> = BlackBox::new(());
    const PROMISES: &'static [Property<BlackBox<Self>>] =
        &[Property::guarantee(Guarantee::Linearizable)];
    const NETWORK: NetworkKind = NetworkKind::AtMostOnce;
    const BOUNDED: &'static [&'static str] = if LIMIT == 9 { &["short"] } else { &[] };

    fn sections() -> &'static [Section<BlackBox<Self>>] {
        const CLIENTS: &[Client] = &[client(&[write("x", "1", 0), read("x", 0)])];
        const {
            &[
                scenarios! { "Short"; "short" "Is it linearizable?" Self::USUAL, TWICE, CLIENTS; holds Property::guarantee(Guarantee::Linearizable); },
            ]
        }
    }
}

#[test]
#[should_panic = "a shortened random run"]
fn a_sweep_finds_a_bug_that_needs_many_ticks_and_requests() {
    assert_sweep::<Tiring<20>>(Duration::from_secs(2));
}

#[test]
fn a_sweep_raises_no_alarm_about_a_correct_program() {
    assert_sweep::<Tiring<5_000>>(Duration::from_secs(2));
}

#[test]
#[should_panic = "cargo run -- explore short:seed="]
fn a_scenario_that_holds_within_its_bounds_fails_in_a_long_run() {
    assert_scenarios::<Tiring<10>>();
}

#[test]
fn a_bounded_scenario_gets_no_long_run() {
    assert_scenarios::<Tiring<9>>();
}

#[test]
fn a_long_run_has_a_thousand_steps_and_repeats_no_event() {
    let runs = RandomRuns::of(&AnyProtocol::of(definition::<BlackBox<Tiring<{ usize::MAX }>>>()))
        .expect("it claims a guarantee");
    let run = runs.run(0, Options::USUAL);
    assert!(run.steps == 1_000 && run.answers > 100 && run.failure.is_none(), "{run:?}");
    assert!(HANDLED[1].load(Ordering::Relaxed) < run.steps);
}

#[test]
fn the_name_of_a_failed_run_leads_to_the_same_trace() {
    let protocols = [AnyProtocol::of(definition::<BlackBox<Tiring<10>>>())];
    let runs = RandomRuns::of(&protocols[0]).expect("it claims a guarantee");
    let (entry, (_, trace)) =
        (0..9).find_map(|seed| runs.counterexample(seed, Options::USUAL)).expect("a run fails");
    let (_, named, seed) = RandomRuns::named(&protocols, entry.name).expect("it is a run");
    let again =
        named.counterexample(seed, Options { properties: &["linearizable"], ..Options::USUAL });
    assert!(
        entry.cluster.retrace(&trace.path, 0).is_some() && trace.steps() < 60,
        "{}",
        trace.steps()
    );
    assert_eq!(again.map(|it| it.1.1), Some(trace));
}
