//! Rounds of faults in each protocol, with the nodes' own settings. Clients write every key once,
//! also long values. In the end each replica has every acknowledged value, none that was refused,
//! and none that no client wrote.
//!
//! ```console
//! $ ROUNDS=50 cargo test -p holdfast-node --test tests -- --ignored many_rounds_in_each_protocol --nocapture
//! ```

use std::collections::BTreeMap;
use std::fs;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use holdfast_node::config::ProtocolSettings;
use holdfast_node::random::Random;

use crate::processes::cluster::{Processes, ask};
use crate::processes::forgetful_disk::{copy_files, cut_log};

/// The replicas in the file of a single leader. Those after the first three replace members.
const LISTED: usize = 7;

/// The limit of a store that is not full.
const ROOMY: &str = "store = 1000000000";

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Fault {
    Kill,
    Pause,
    KillAll,
    /// The files of an older copy are written over those of the folder.
    SetBack,
    /// The log loses its second half.
    CutLog,
    /// The limit of the store is reached.
    Full,
    /// A member is lost, and a new one takes its place.
    Replace,
}

impl Fault {
    const ALL: [Self; 7] = [
        Self::Kill,
        Self::Pause,
        Self::KillAll,
        Self::SetBack,
        Self::CutLog,
        Self::Full,
        Self::Replace,
    ];
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Outcome {
    Acknowledged,
    Refused,
    Unknown,
}

struct Write {
    key: String,
    length: usize,
    outcome: Outcome,
}

impl Write {
    /// The value to write. It repeats the key, so that no part of it can be mistaken for another
    /// write.
    fn value(&self) -> String {
        self.key.chars().cycle().take(self.length).collect()
    }

    fn send(key: String, address: SocketAddr, random: &mut Random) -> Self {
        let length = [20, 20, 20, 20, 20, 2_000, 2_000, 100_000][random.below(8) as usize];
        let write = Self { key, length, outcome: Outcome::Unknown };
        let outcome = match ask(address, &["SET", &write.key, &write.value()]).as_deref() {
            Ok("+OK") => Outcome::Acknowledged,
            Ok(error) if error.starts_with('-') && !error.starts_with("-INDETERMINATE") => {
                Outcome::Refused
            }
            Ok(_) | Err(_) => Outcome::Unknown,
        };
        Self { outcome, ..write }
    }
}

struct ProtocolUnderFaults {
    processes: Processes,
    random: Random,
    members: [usize; 3],
    writes: Vec<Write>,
    /// The number of writes that all members were seen to have.
    judged: usize,
    faults: BTreeMap<Fault, u64>,
}

impl ProtocolUnderFaults {
    fn new(protocol: &str, seed: u64) -> Self {
        let (listed, members) =
            if protocol == "single-leader" { (LISTED, "members = [0, 1, 2]") } else { (3, "") };
        let policies = format!("{members}\n[limits]\n{ROOMY}");
        let mut processes = Processes::of(protocol, "rounds", listed as u8, &policies);
        processes.is_traced = false;
        (0..3).for_each(|replica| processes.start(replica));
        let (writes, judged, faults) = Default::default();
        Self { processes, random: Random::new(seed), members: [0, 1, 2], writes, judged, faults }
    }

    fn round(&mut self, fault: Fault) {
        let place = self.random.below(3) as usize;
        let victim = self.members[place];
        let new = self.members.iter().max().expect("there are three") + 1;
        match fault {
            Fault::Kill => self.crash(&[victim]),
            Fault::KillAll => self.crash(&self.members.clone()),
            Fault::Pause => self.under_load(|run| {
                run.processes.signal(victim, "STOP");
                run.sleep(1_500);
                run.processes.signal(victim, "CONT");
            }),
            Fault::SetBack | Fault::CutLog => self.forget(victim, fault),
            Fault::Full => self.fill(),
            Fault::Replace if new == self.processes.cluster.members.len() => return,
            Fault::Replace => self.under_load(|run| {
                run.processes.kill(victim);
                run.processes.start(new);
                run.members[place] = new;
                let replace = ["replace", &victim.to_string(), &new.to_string()];
                run.processes.wait("it is replaced", |of| of.kv(&replace).0 == Some(0));
            }),
        }
        *self.faults.entry(fault).or_default() += 1;
    }

    fn crash(&mut self, victims: &[usize]) {
        self.under_load(|run| {
            victims.iter().for_each(|victim| run.processes.kill(*victim));
            run.sleep(900);
            victims.iter().for_each(|victim| run.processes.start(*victim));
        });
    }

    /// Makes the disk of `victim` lose writes that the other replicas also have.
    fn forget(&mut self, victim: usize, fault: Fault) {
        let (folder, copy) = (self.processes.data(victim), self.processes.folder.join("copy"));
        self.processes.signal(victim, "STOP");
        copy_files(&folder, &copy);
        self.processes.signal(victim, "CONT");
        self.under_load(|_| ());
        self.judge(self.judged);
        self.judged = self.writes.len();
        self.processes.kill(victim);
        if fault == Fault::CutLog {
            cut_log(&folder);
        } else {
            let files = fs::read_dir(&folder).expect("it is ours").flatten();
            let newer = files.filter(|file| !copy.join(file.file_name()).exists());
            newer.for_each(|file| fs::remove_file(file.path()).expect("it is ours"));
            copy_files(&copy, &folder);
        }
        fs::remove_dir_all(copy).expect("it is ours");
        self.under_load(|run| run.processes.start(victim));
    }

    fn fill(&mut self) {
        let size = self.processes.counted(self.members[0], "holdfast_store_bytes ");
        let tight = format!("store = {}", (size + 200_000).max(1 << 20));
        self.processes.edit(ROOMY, &tight);
        self.crash(&self.members.clone());
        self.processes.edit(&tight, ROOMY);
        let refused = |run: &Self| run.count(Outcome::Refused);
        let (before, first) = (refused(self), self.writes.len());
        while refused(self) == before {
            assert!(self.writes.len() < first + 2_000, "it never fills");
            self.under_load(|_| ());
        }
        self.crash(&self.members.clone());
    }

    /// Lets a client write to each member while `trouble` happens, and until all are ready again.
    fn under_load(&mut self, trouble: impl FnOnce(&mut Self)) {
        let (is_over, first) = (&AtomicBool::new(false), self.writes.len());
        std::thread::scope(|scope| {
            let clients = self.members.map(|member| {
                let address = self.processes.cluster.members[member].resp().expect("it has one");
                let mut random = Random::new(self.random.next());
                scope.spawn(move || {
                    let counts = (0..).take_while(|n| *n == 0 || !is_over.load(Ordering::Acquire));
                    let write = |count: u64| {
                        std::thread::sleep(Duration::from_millis(random.below(60)));
                        Write::send(format!("{first}.{member}.{count}-"), address, &mut random)
                    };
                    counts.map(write).collect::<Vec<_>>()
                })
            });
            let ending = Ending(is_over);
            self.sleep(400);
            trouble(self);
            let is_ready = |of: &Processes, id: &usize| of.readiness(*id).0.contains(" 200 ");
            self.processes
                .wait("all are ready", |of| self.members.iter().all(|id| is_ready(of, id)));
            drop(ending);
            self.writes.extend(clients.into_iter().flat_map(|it| it.join().expect("it ends")));
        });
    }

    fn sleep(&mut self, at_most: u64) {
        std::thread::sleep(Duration::from_millis(self.random.below(at_most)));
    }

    fn count(&self, outcome: Outcome) -> usize {
        self.writes.iter().filter(|write| write.outcome == outcome).count()
    }

    /// Reads the writes from the `first` on at every member.
    fn judge(&self, first: usize) {
        for (write, member) in
            self.writes[first..].iter().flat_map(|it| self.members.map(|id| (it, id)))
        {
            let Write { key, outcome, .. } = write;
            self.processes.wait(&format!("replica {member} has {key}"), |of| {
                let found = of.ask_again(member, &["GET", key]);
                let is_absent = found == "$-1";
                let is_written = found == write.value() && *outcome != Outcome::Refused;
                assert!(is_absent || is_written, "{key} at {member}, {outcome:?}: {found:.80}");
                is_written || *outcome != Outcome::Acknowledged
            });
        }
    }
}

/// Stops the clients, also if the test fails.
struct Ending<'a>(&'a AtomicBool);

impl Drop for Ending<'_> {
    fn drop(&mut self) {
        self.0.store(true, Ordering::Release);
    }
}

#[test]
#[ignore = "minutes: see above"]
fn many_rounds_in_each_protocol() {
    let number = |name: &str| std::env::var(name).ok().and_then(|text| text.parse().ok());
    let (rounds, seed) = (number("ROUNDS").unwrap_or(7), number("SEED").unwrap_or(1));
    for protocol in ProtocolSettings::NAMES {
        let mut run = ProtocolUnderFaults::new(protocol, seed);
        run.under_load(|_| ());
        let mut faults = Fault::ALL.into_iter().cycle();
        while run.faults.values().sum::<u64>() < rounds {
            run.round(faults.next().expect("it has no end"));
        }
        run.judge(0);
        let counts = [Outcome::Acknowledged, Outcome::Refused, Outcome::Unknown];
        println!("{protocol}: {:?}, {:?}", run.faults, counts.map(|it| (it, run.count(it))));
        assert!(run.count(Outcome::Acknowledged) > 0 && run.count(Outcome::Refused) > 0);
    }
}
