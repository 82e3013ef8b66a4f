//! Tests of convergent replication: partitions with writes on both sides, crashes, and shared
//! texts.

mod editing;
mod texts;
pub(crate) mod workload;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use holdfast_node::random::Random;
use serde_json::Value as Json;

use crate::processes::cluster::{Processes, run};
use crate::processes::relay::{Relay, Trouble};
use workload::{Log, Writer, client_of, losses, shown};

const NO_TROUBLE: Trouble = Trouble { lost: 0, repeated: 0, held: 0 };
const TROUBLE: Trouble = Trouble { lost: 200, repeated: 100, held: 100 };

/// The number of clients at each node.
const CLIENTS: usize = 2;

/// Three nodes behind a relay. Digests of the whole state are rare, since they take time in
/// proportion to unsent updates.
fn behind_a_relay(name: &str, rules: &str, trouble: Trouble, seed: u64) -> (Processes, Relay) {
    let mut processes = Processes::of("multi-leader/convergent", name, 3, rules);
    processes.state_every = 256;
    let relay = Relay::start(&processes.peers(), trouble, seed);
    processes.reach_through(&relay.addresses);
    processes.start_all();
    processes.wait("all run", |of| (0..3).all(|id| of.state(id).is_some()));
    (processes, relay)
}

fn state(processes: &Processes, id: usize, what: &str) -> Json {
    processes.state(id).map(|state| state[what].clone()).unwrap_or_default()
}

/// Whether all nodes have exchanged all updates and hold the same data.
fn have_converged(processes: &Processes) -> bool {
    let same = |what| (1..3).all(|id| state(processes, id, what) == state(processes, 0, what));
    (0..3).all(|id| state(processes, id, "untold") == 0) && same("delivered") && same("digest")
}

/// Clients of all nodes, which run until they are stopped.
struct Clients {
    stop: Arc<AtomicBool>,
    /// The number of acknowledged updates at each node.
    acknowledged: Arc<[AtomicUsize; 3]>,
    threads: Vec<std::thread::JoinHandle<Log>>,
}

impl Clients {
    fn start(processes: &Processes, keeps_siblings: bool, pause: Duration, seed: u64) -> Self {
        let stop = Arc::new(AtomicBool::new(false));
        let acknowledged = Arc::<[AtomicUsize; 3]>::default();
        let mut random = Random::new(seed);
        let mut threads = Vec::new();
        for (replica, index) in (0..3).flat_map(|replica| (0..CLIENTS).map(move |i| (replica, i))) {
            let client = client_of(processes, replica);
            let name = format!("{replica}-{index}");
            let mut writer = Writer::new(client, name, keeps_siblings, random.next());
            let (stop, acknowledged) = (Arc::clone(&stop), Arc::clone(&acknowledged));
            threads.push(std::thread::spawn(move || {
                while !stop.load(Ordering::Acquire) {
                    let before = writer.log.acknowledged;
                    writer.act();
                    let done = writer.log.acknowledged - before;
                    acknowledged[replica].fetch_add(done, Ordering::AcqRel);
                    std::thread::sleep(pause);
                }
                writer.log
            }));
        }
        Self { stop, acknowledged, threads }
    }

    /// Waits until clients of each of these nodes have `updates` more acknowledged updates.
    fn go_on(&self, processes: &Processes, nodes: &[usize], updates: usize) {
        let done = |id: &usize| self.acknowledged[*id].load(Ordering::Acquire);
        let before: Vec<_> = nodes.iter().map(done).collect();
        processes.wait("updates are acknowledged", |_| {
            nodes.iter().zip(&before).all(|(id, before)| done(id) >= before + updates)
        });
    }

    fn stop(self) -> Vec<Log> {
        self.stop.store(true, Ordering::Release);
        self.threads.into_iter().map(|thread| thread.join().expect("no client panics")).collect()
    }
}

/// Isolates one of three nodes for at least `lasts`, while clients write at all of them. Returns
/// the clients' logs, once the nodes have converged.
fn partitioned(
    processes: &Processes,
    relay: &Relay,
    keeps_siblings: bool,
    lasts: Duration,
) -> Vec<Log> {
    let pause = if lasts > Duration::from_secs(10) { 10 } else { 1 };
    relay.isolate(2);
    let clients = Clients::start(processes, keeps_siblings, Duration::from_millis(pause), 7);
    std::thread::sleep(lasts);
    clients.go_on(processes, &[0, 1, 2], 20);
    let logs = clients.stop();
    let lacking = state(processes, 2, "untold").as_u64().expect("it says so");
    assert!(lacking > 0 && !have_converged(processes), "its updates have not arrived yet");
    relay.heal();
    let healed = Instant::now();
    processes.wait("all hold the same", have_converged);
    let updates: usize = logs.iter().map(|log| log.acknowledged).sum();
    println!(
        "{updates} updates acknowledged in {lasts:?} apart, {lacking} of them untold by replica 2; equal \
         digests {} after {:?}",
        state(processes, 0, "digest"),
        healed.elapsed()
    );
    logs
}

/// Checks that all replicas hold the same data, and no acknowledged update is missing.
fn assert_kept(processes: &Processes, logs: &[Log]) {
    let found = shown(&mut client_of(processes, 0));
    for id in 1..3 {
        assert_eq!(shown(&mut client_of(processes, id)), found, "replica {id}");
    }
    let lost = losses(logs, &found);
    assert!(lost.writes.is_empty() && lost.others.is_empty(), "{lost:#?}");
}

fn keeps_all_through_a_partition(name: &str, lasts: Duration) {
    let (mut processes, relay) = behind_a_relay(name, "", NO_TROUBLE, 1);
    let logs = partitioned(&processes, &relay, true, lasts);
    assert_kept(&processes, &logs);
    for id in 0..3 {
        assert!(processes.stop(id), "replica {id} ends with success");
    }
    replay_traces(&processes);
}

fn replay_traces(processes: &Processes) {
    processes.assert_one_run();
    let checked = run(&["check-config"], &processes.file());
    assert!(String::from_utf8_lossy(&checked.stdout).contains("register = \"keep-all\""));
}

/// The models predict this loss (`hybrid-clock`, `clock-behind-loses`): one of two concurrent
/// writes is dropped, although it was acknowledged. Other updates survive, and the replicas
/// converge.
fn loses_writes_through_a_partition(name: &str, lasts: Duration) {
    let (processes, relay) = behind_a_relay(name, "register = \"wall-clock\"", NO_TROUBLE, 1);
    let logs = partitioned(&processes, &relay, false, lasts);
    let found = shown(&mut client_of(&processes, 0));
    assert_eq!(shown(&mut client_of(&processes, 2)), found);
    let lost = losses(&logs, &found);
    println!("{} acknowledged writes are lost, by the rule of the latest clock", lost.writes.len());
    assert!(!lost.writes.is_empty(), "no two clients wrote at the same time");
    assert!(lost.others.is_empty(), "{lost:#?}");
}

#[test]
fn siblings_preserve_all_acknowledged_writes_through_a_partition() {
    keeps_all_through_a_partition("apart", Duration::from_secs(2));
}

#[test]
fn last_writer_wins_loses_writes_in_a_partition() {
    loses_writes_through_a_partition("apart-clocks", Duration::from_secs(2));
}

/// `cargo test --release -p holdfast-node --test tests -- --ignored --nocapture a_minute_apart`
#[test]
#[ignore = "minutes: two partitions of a minute each"]
fn a_minute_apart() {
    keeps_all_through_a_partition("minute", Duration::from_secs(60));
    loses_writes_through_a_partition("minute-clocks", Duration::from_secs(60));
}

fn killed_under_load(name: &str, rounds: u64, seed: u64) {
    println!("SEED={seed}");
    let (mut processes, _relay) = behind_a_relay(name, "", TROUBLE, seed);
    let mut random = Random::new(seed);
    let clients = Clients::start(&processes, true, Duration::from_millis(1), random.next());
    for _ in 0..rounds {
        let victim = random.below(3) as usize;
        std::thread::sleep(Duration::from_millis(random.below(400)));
        processes.kill(victim);
        std::thread::sleep(Duration::from_millis(random.below(400)));
        processes.start(victim);
        clients.go_on(&processes, &[victim], 5);
    }
    let logs = clients.stop();
    processes.wait("all hold the same", have_converged);
    assert_kept(&processes, &logs);
    let updates: usize = logs.iter().map(|log| log.acknowledged).sum();
    println!("{rounds} times kill -9: {updates} updates acknowledged, none lost");
}

#[test]
fn acknowledged_updates_survive_kill_9_and_heavy_packet_loss() {
    killed_under_load("killed", 6, 1);
}

/// `ROUNDS=200 cargo test --release -p holdfast-node --test tests -- --ignored --nocapture killed_often`
#[test]
#[ignore = "minutes: for many rounds, see above"]
fn killed_often() {
    let number = |name: &str| std::env::var(name).ok().and_then(|text| text.parse().ok());
    killed_under_load("often", number("ROUNDS").unwrap_or(50), number("SEED").unwrap_or(2));
}
