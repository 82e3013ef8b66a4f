//! Crash tests: replicas are killed with `kill -9` at random times under load, and a relay loses a
//! fifth of their datagrams, and repeats and reorders others.
//!
//! ```console
//! $ ROUNDS=500 cargo test --release -p holdfast-node --test tests -- --ignored many_rounds_of_single --nocapture
//! ```

use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use holdfast_models::vocabulary::{Key, Operation, Outcome, Refusal, Value};
use holdfast_node::native::{Client, Failure};
use holdfast_node::random::Random;
use holdfast_reference::consistency::{Guarantee, History};

use crate::processes::cluster::Processes;
use crate::processes::convergent::workload::client_of;
use crate::processes::relay::{Relay, Trouble};

const CLIENTS: usize = 4;
const OPERATIONS: u64 = 8;
const PATIENCE: Duration = Duration::from_secs(20);
const TROUBLE: Trouble = Trouble { lost: 200, repeated: 100, held: 100 };

fn locked(history: &Mutex<History>) -> MutexGuard<'_, History> {
    history.lock().expect("no client panics")
}

/// Executes an operation and records it in the history.
fn perform(client: &mut Client, history: &Mutex<History>, session: usize, operation: Operation) {
    let id = locked(history).invoke(session, operation.clone());
    let outcome = match client.perform(operation, PATIENCE) {
        Ok(heard) => heard.outcome,
        // It is unknown whether the update took effect, so its record stays open.
        Err(Failure::Indeterminate | Failure::Unanswered) => return,
        Err(Failure::Refused(refusal)) => Outcome::Refused(refusal),
        Err(
            Failure::NoLeader
            | Failure::Busy
            | Failure::Unreachable
            | Failure::TooLong
            | Failure::AnswerTooLong,
        ) => Outcome::Refused(Refusal::Unavailable),
    };
    locked(history).complete(id, outcome);
}

fn operation(round: u64, session: usize, index: u64, random: &mut Random) -> Operation {
    let key = Key::from(format!("{round}.{}", ["x", "y"][random.below(2) as usize]).as_str());
    let padding = "-".repeat([0, 100, 3_000][random.below(3) as usize]);
    let value = Value::from(format!("{session}.{index}{padding}").as_str());
    match random.below(10) {
        0..4 => Operation::Read { key },
        4..8 => Operation::Write { key, value },
        8 => Operation::CompareAndSet { key, expected: None, value },
        _ => Operation::Add { key: Key::from(format!("{round}.n").as_str()), amount: 1 << index },
    }
}

/// One round: clients send operations, one replica is killed and restarted, and in the end all keys
/// are read.
fn round(processes: &mut Processes, round: u64, random: &mut Random) -> History {
    let history = Arc::new(Mutex::new(History::new(CLIENTS + 1)));
    let clients: Vec<_> = (0..CLIENTS)
        .map(|session| {
            let (mut client, history) = (processes.client(), Arc::clone(&history));
            let mut random = Random::new(random.next());
            std::thread::spawn(move || {
                for index in 0..OPERATIONS {
                    let operation = operation(round, session, index, &mut random);
                    perform(&mut client, &history, session, operation);
                }
            })
        })
        .collect();
    let victim = random.below(processes.cluster.members.len() as u64) as usize;
    std::thread::sleep(Duration::from_millis(random.below(250)));
    processes.kill(victim);
    std::thread::sleep(Duration::from_millis(random.below(900)));
    processes.start(victim);
    for client in clients {
        client.join().expect("no client panics");
    }
    let mut reader = processes.client();
    for register in ["x", "y", "n"] {
        let key = Key::from(format!("{round}.{register}").as_str());
        perform(&mut reader, &history, CLIENTS, Operation::Read { key });
    }
    locked(&history).clone()
}

/// Runs rounds behind a relay, and gives each history to `judge`. Most operations have to be
/// answered.
fn chaos(mut processes: Processes, rounds: u64, seed: u64, mut judge: impl FnMut(u64, &History)) {
    println!("SEED={seed}");
    // A trace has a digest of the whole store for each step, and here the store grows.
    processes.is_traced = false;
    let mut random = Random::new(seed);
    let relay = Relay::start(&processes.peers(), TROUBLE, random.next());
    processes.reach_through(&relay.addresses);
    processes.start_all();
    let mut answered = 0;
    for at in 0..rounds {
        let history = round(&mut processes, at, &mut random);
        judge(at, &history);
        answered += history.operations().filter(|(_, record)| record.is_acknowledged()).count();
    }
    let asked = rounds as usize * (CLIENTS * OPERATIONS as usize + 3);
    println!("{rounds} rounds: {answered} of {asked} operations answered");
    assert!(answered * 2 > asked, "{answered} of {asked} answered: nothing was put to the test");
}

fn kept(processes: Processes, guaranteed: Guarantee, rounds: u64, seed: u64) {
    chaos(processes, rounds, seed, |at, history| {
        assert!(guaranteed.holds(history), "round {at}: {history:#?}");
    });
}

#[test]
fn acknowledged_updates_survive_kill_9_and_heavy_packet_loss() {
    kept(log("chaos"), Guarantee::Linearizable, 3, 1);
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn quorums_keep_their_guarantees_through_kill_9_and_heavy_packet_loss() {
    kept(registers("quorum-chaos"), Guarantee::Linearizable, 3, 1);
    let unrepaired = "write-back = \"nobody\"";
    let processes = Processes::of("leaderless", "unrepaired-chaos", 3, unrepaired);
    kept(processes, Guarantee::Regular, 2, 3);
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn certified_updates_survive_kill_9_and_heavy_packet_loss() {
    kept(certified("certified-chaos"), Guarantee::Linearizable, 3, 1);
}

#[test]
fn decisions_of_home_regions_survive_kill_9_and_heavy_packet_loss() {
    kept(homes("homes-chaos"), Guarantee::Linearizable, 3, 1);
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn locked_updates_survive_kill_9_and_heavy_packet_loss() {
    kept(locks("locked-chaos"), Guarantee::Linearizable, 3, 1);
}

/// The models predict this loss (`asynchronous-failover`), and the judge of the tests above finds
/// it.
#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn updates_that_only_the_leader_has_are_lost_when_it_fails() {
    // A long election timeout: the leader stays although the machine is busy.
    let policies = "ack = \"async\"\n[timers]\nsuspect = \"3s\"";
    let mut processes = Processes::new("unawaited", 3, policies);
    let relay = Relay::start(&processes.peers(), Trouble::NONE, 1);
    processes.reach_through(&relay.addresses);
    processes.start_all();
    let leader = processes.elected(&[0, 1, 2]);
    let others: Vec<_> = (0..3).filter(|id| *id != leader).collect();
    let history = Mutex::new(History::new(1));
    // A client of the leader only: no other node may take the second write.
    let mut client = client_of(&processes, leader);
    let key = || Key::from("x");
    let mut write = |value| {
        let write = Operation::Write { key: key(), value: Value::from(value) };
        perform(&mut client, &history, 0, write);
    };
    write("1");
    processes.wait("they have the first write", |of| {
        let last = |replica| of.state(replica).map(|state| state["last"].clone());
        others.iter().all(|id| last(*id).is_some_and(|end| Some(end) == last(leader)))
    });
    relay.isolate(leader);
    write("2");
    assert!(Guarantee::Linearizable.holds(&locked(&history)));
    processes.kill(leader);
    relay.heal();
    processes.elected(&others);
    perform(&mut processes.client(), &history, 0, Operation::Read { key: key() });
    let history = locked(&history);
    let answers = history.operations().filter_map(|(_, record)| record.outcome());
    let first = Outcome::Found(Some(Value::from("1")));
    assert_eq!(answers.collect::<Vec<_>>(), [&Outcome::Done, &Outcome::Done, &first]);
    assert!(!Guarantee::Linearizable.holds(&history));
}

fn number(name: &str) -> Option<u64> {
    std::env::var(name).ok().and_then(|text| text.parse().ok())
}

/// The number of rounds, and the seed.
fn many() -> (u64, u64) {
    (number("ROUNDS").unwrap_or(50), number("SEED").unwrap_or(2))
}

#[test]
#[ignore = "minutes: for many rounds, see above"]
fn many_rounds_of_single_leader_replication() {
    let (rounds, seed) = many();
    kept(log("many"), Guarantee::Linearizable, rounds, seed);
}

#[test]
#[ignore = "minutes: for many rounds, see above"]
fn many_rounds_of_leaderless_replication() {
    let (rounds, seed) = many();
    kept(registers("many-quorums"), Guarantee::Linearizable, rounds, seed);
}

#[test]
#[ignore = "minutes: for many rounds, see above"]
fn many_rounds_of_certification() {
    let (rounds, seed) = many();
    kept(certified("many-certified"), Guarantee::Linearizable, rounds, seed);
}

#[test]
#[ignore = "minutes: for many rounds, see above"]
fn many_rounds_of_home_regions() {
    let (rounds, seed) = many();
    kept(homes("many-homes"), Guarantee::Linearizable, rounds, seed);
}

#[test]
#[ignore = "minutes: for many rounds, see above"]
fn many_rounds_of_locking() {
    let (rounds, seed) = many();
    kept(locks("many-locked"), Guarantee::Linearizable, rounds, seed);
}

#[test]
#[ignore = "minutes: for many rounds, see above"]
fn many_rounds_of_asynchronous_replication() {
    let ((rounds, seed), mut lost) = (many(), 0);
    // Only a few rounds in a hundred lose a write.
    let rounds = 6 * rounds;
    chaos(unawaited("many-unawaited"), rounds, seed, |_, history| {
        lost += u64::from(!Guarantee::Linearizable.holds(history));
    });
    println!("{lost} of {rounds} rounds lost what the leader alone had acknowledged");
    assert!(lost > 0, "the models predict a loss, and none came");
}

/// A short election timeout: another replica leads before a killed one is back.
const IMPATIENT: &str = "\n[timers]\nsuspect = \"300ms\"";

/// Multi-leader replication with distributed locks.
fn locks(name: &str) -> Processes {
    Processes::of("multi-leader/locking", name, 3, IMPATIENT)
}

/// Multi-leader replication with home regions that follow the writers.
fn homes(name: &str) -> Processes {
    let policies = "homing = \"follows-writers\"\nread = \"home\"";
    Processes::of("multi-leader/home-region", name, 3, policies)
}

/// Certification with barriers.
fn certified(name: &str) -> Processes {
    let policies = "certificate = \"reads-and-writes\"\nsnapshot = \"barrier\"";
    Processes::of("multi-leader/certification", name, 3, &[policies, IMPATIENT].concat())
}

/// Single-leader replication with frequent compaction.
fn log(name: &str) -> Processes {
    Processes::new(name, 3, &["compact-after = 20", IMPATIENT].concat())
}

/// Single-leader replication without acknowledgements of followers.
fn unawaited(name: &str) -> Processes {
    Processes::new(name, 3, &["ack = \"async\"", IMPATIENT].concat())
}

/// Leaderless replication with three replicas and quorums of two.
fn registers(name: &str) -> Processes {
    Processes::of("leaderless", name, 3, "")
}
