//! Rounds of faults under load. Replicas are killed, paused, damaged on disk, and set back to an
//! older copy of their folder, never more at once than majorities survive. Meanwhile clients of the
//! Redis protocol write and read, and the judge of `check judge` looks for a lost or stale value in
//! their whole history.
//!
//! ```console
//! $ ROUNDS=500 cargo test -p holdfast-node --test tests -- --ignored many_rounds_of_faults --nocapture
//! ```
//!
//! `SEED` repeats the faults, as far as processes run alike.

mod clients;
mod disks;
mod protocols;

use std::collections::BTreeMap;
use std::fs::File;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use holdfast_node::random::Random;

use crate::processes::cluster::{Processes, node};
use clients::Load;

const REPLICAS: u8 = 5;

/// Frequent elections, compaction and snapshots.
const POLICIES: &str = "compact-after = 40\ncompact-keeping = 20\n[limits]\nlog = 65_536\n\
                        [timers]\nsuspect = \"500ms\"";

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Fault {
    /// `kill -9`.
    Kill,
    /// `kill -STOP`, longer than an election timeout or shorter.
    Pause,
    /// One byte of the log or the snapshot changes.
    Damage,
    /// The folder is replaced by a copy that was made while the replica ran.
    SetBack,
}

impl Fault {
    const ALL: [Self; 4] = [Self::Kill, Self::Pause, Self::Damage, Self::SetBack];
}

/// A cluster with its faults, and how often each has happened.
struct FaultyCluster {
    processes: Processes,
    random: Random,
    faults: BTreeMap<Fault, u64>,
    /// The numbers of refused boots and of boots into recovery, by reason.
    refusals: BTreeMap<&'static str, u64>,
    /// The number of copies of folders so far.
    copies: u64,
    /// Copies of folders from the beginning. Each is used once: see [`Self::set_back`].
    first_copies: BTreeMap<usize, PathBuf>,
}

impl FaultyCluster {
    fn new(name: &str, seed: u64) -> Self {
        let mut processes = Processes::new(name, REPLICAS, POLICIES);
        processes.is_traced = false;
        let (faults, refusals, copies, first_copies) = Default::default();
        let random = Random::new(seed);
        let mut run = Self { processes, random, faults, refusals, copies, first_copies };
        (0..usize::from(REPLICAS)).for_each(|replica| run.start(replica));
        run.recover();
        for replica in 0..usize::from(REPLICAS) {
            let copy = run.copied(replica);
            run.first_copies.insert(replica, copy);
        }
        run
    }

    /// Starts a replica, whose log goes to a file.
    fn start(&mut self, replica: usize) {
        let mut command = node();
        let log = File::create(self.log(replica)).expect("the folder is ours");
        command.stderr(log);
        self.processes.start_as(replica, command);
    }

    fn log(&self, replica: usize) -> PathBuf {
        self.processes.folder.join(format!("{replica}.log"))
    }

    /// One round: some replicas fail and return.
    fn round(&mut self, faults: &[(usize, Fault)]) {
        let copies: Vec<_> = faults
            .iter()
            .map(|(victim, fault)| (*fault == Fault::SetBack).then(|| self.copied(*victim)))
            .collect();
        self.sleep(50, 300);
        for (victim, fault) in faults {
            match fault {
                Fault::Pause => self.processes.signal(*victim, "STOP"),
                Fault::Kill | Fault::Damage | Fault::SetBack => self.processes.kill(*victim),
            }
        }
        self.sleep(0, 900);
        for ((victim, fault), copy) in faults.iter().zip(copies) {
            match (fault, copy) {
                (Fault::Pause, _) => self.processes.signal(*victim, "CONT"),
                (Fault::Damage, _) => {
                    self.refuse_damage(*victim);
                    self.start(*victim);
                }
                (Fault::SetBack, Some(copy)) => self.set_back(*victim, copy),
                (Fault::Kill | Fault::SetBack, _) => self.start(*victim),
            }
            *self.faults.entry(*fault).or_default() += 1;
        }
        self.recover();
    }

    fn sleep(&mut self, least: u64, most: u64) {
        std::thread::sleep(Duration::from_millis(least + self.random.below(most - least)));
    }

    /// Waits until all replicas follow one leader and none is recovering, so that the next faults
    /// are safe.
    fn recover(&self) {
        let all: Vec<_> = (0..usize::from(REPLICAS)).collect();
        self.processes.wait("all are back", |of| {
            let is_sure = |id: &usize| of.state(*id).is_some_and(|state| state["in_doubt"] != true);
            of.leader(&all).is_some() && all.iter().all(is_sure)
        });
    }

    /// Chooses the replicas that fail in a round. Four rounds have every kind of fault.
    fn faults(&mut self, round: u64) -> Vec<(usize, Fault)> {
        let first = self.random.below(REPLICAS.into()) as usize;
        let mut faults = vec![(first, Fault::ALL[round as usize % Fault::ALL.len()])];
        // A cluster of five tolerates two failures.
        if self.random.below(2) == 0 {
            let other = first + 1 + self.random.below(u64::from(REPLICAS) - 1) as usize;
            let fault = Fault::ALL[self.random.below(Fault::ALL.len() as u64) as usize];
            faults.push((other % usize::from(REPLICAS), fault));
        }
        faults
    }

    /// Without a majority, the others refuse requests and name the reason. Then all return.
    fn lose_majority(&mut self, load: &Load) {
        let down = 0..usize::from(REPLICAS) / 2 + 1;
        down.clone().for_each(|replica| self.processes.kill(replica));
        let before = load.refused();
        self.processes.wait("clients get errors", |_| load.refused() > before);
        down.for_each(|replica| self.start(replica));
        self.recover();
    }
}

impl Drop for FaultyCluster {
    /// Shows the nodes' logs if the test has failed.
    fn drop(&mut self) {
        if std::thread::panicking() {
            for replica in 0..usize::from(REPLICAS) {
                let log = std::fs::read_to_string(self.log(replica)).unwrap_or_default();
                println!("log of replica {replica}:\n{log}");
            }
        }
    }
}

fn faults(name: &str, rounds: u64, seed: u64) {
    println!("SEED={seed}");
    let started = Instant::now();
    let mut run = FaultyCluster::new(name, seed);
    let load = Load::start(&run.processes, run.random.next());
    for round in 0..rounds {
        load.enter(round);
        let faults = run.faults(round);
        run.round(&faults);
        if round % 25 == 24 {
            println!("{} rounds in {:.0?}: {:?}", round + 1, started.elapsed(), run.faults);
        }
    }
    run.lose_majority(&load);
    println!("{rounds} rounds in {:.0?}", started.elapsed());
    println!("faults: {:?}\nstarts: {:?}", run.faults, run.refusals);
    load.judge(rounds, seed);
    assert_eq!(run.faults.len(), Fault::ALL.len(), "each fault has happened");
    for reason in [disks::DAMAGED, disks::FORGOTTEN] {
        assert!(run.refusals.contains_key(reason), "{reason}: {:?}", run.refusals);
    }
}

#[test]
fn no_acknowledged_write_is_lost_by_kills_pauses_damage_and_older_copies() {
    faults("faults", 4, 1);
}

#[test]
#[ignore = "minutes: see above"]
fn many_rounds_of_faults() {
    let number = |name: &str| std::env::var(name).ok().and_then(|text| text.parse().ok());
    faults("many-faults", number("ROUNDS").unwrap_or(50), number("SEED").unwrap_or(2));
}
