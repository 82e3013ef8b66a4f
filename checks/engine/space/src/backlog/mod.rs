//! Runs with the nodes' real sizes, in which thousands of requests pile up behind one replica.
//!
//! Models scale the known limits down, but a constant that an author has just added is only crossed
//! by a long backlog. The cluster model hashes every state, which is too slow at this size, so
//! these runs step the replicas in place.

mod clients;
mod replicas;
mod transactions;

use std::fmt;

use holdfast_cluster::erased::Erased;
use holdfast_contract::protocol::Purpose;
use holdfast_contract::vocabulary::ReplicaId;
use holdfast_search::silence::caught;

use clients::Clients;
use replicas::Replicas;
use transactions::Transactions;

/// The first leader, if the protocol has one, and the replica that falls behind.
const FIRST: ReplicaId = ReplicaId(0);
const LAGGING: ReplicaId = ReplicaId(2);

/// In each round, every message travels one hop. Timers fire at this interval of rounds.
const TIMER_ROUNDS: usize = 8;

/// The intervals of timers without a successful request, after which a phase has stalled.
const PATIENCE: usize = 40;

/// What holds a replica back.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Fault {
    Slow,
    CutOff,
    /// It hears only from replica 1, whose updates may depend on those of replica 0.
    HalfCutOff,
    Crashed,
    /// Replica 0 receives no messages, so that one late acknowledgement covers many updates.
    Deaf,
}

/// What happens while it catches up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Ending {
    Heal,
    FailOver,
    HandOver,
    RestartAll,
}

/// One run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Backlog {
    fault: Fault,
    ending: Ending,
    /// The number of updates during the fault.
    updates: usize,
    clients: usize,
    keys_per_client: usize,
}

/// What clients may rely on.
#[derive(Clone, Copy, Debug)]
pub struct Expected {
    /// Whether a read has to show all that was acknowledged before it.
    pub reads_are_fresh: bool,
    /// Whether an addition counts once, however often it is sent. Otherwise clients only write.
    pub adds_once: bool,
    /// Whether a client may retry at another replica.
    pub may_move: bool,
}

/// A run that went wrong.
#[derive(Clone, Debug)]
pub struct BacklogFailure {
    /// The smallest such run that was found.
    pub backlog: Backlog,
    /// Its phases, each followed by a line for all similar steps of a replica.
    pub trace: Vec<String>,
    /// What went wrong, as a sentence without its full stop.
    pub what: String,
    /// Whether a handler has panicked.
    pub is_panic: bool,
}

impl Backlog {
    /// The runs of `check`.
    pub const ALL: [Self; 4] = [
        Self::of(Fault::Slow, Ending::HandOver, 1_500),
        Self::of(Fault::CutOff, Ending::FailOver, 2_500),
        Self::of(Fault::HalfCutOff, Ending::Heal, 5_000),
        Self::of(Fault::Crashed, Ending::RestartAll, 2_500),
    ];

    const fn of(fault: Fault, ending: Ending, updates: usize) -> Self {
        Self { fault, ending, updates, clients: 300, keys_per_client: 8 }
    }

    /// Takes the run with three replicas of `protocol`. Returns the number of successful requests.
    ///
    /// # Errors
    /// If an answer is wrong, or the cluster does not recover.
    pub fn run(self, protocol: &Erased, expected: Expected) -> Result<usize, BacklogFailure> {
        let smaller = |failure: &BacklogFailure| {
            failure.backlog.halves().find_map(|it| it.take(protocol, expected).err())
        };
        self.take(protocol, expected).map_err(|mut failure| {
            while let Some(next) = smaller(&failure) {
                failure = next;
            }
            failure
        })
    }

    fn halves(self) -> impl Iterator<Item = Self> {
        let halves = [
            Self { updates: self.updates.div_ceil(2), ..self },
            Self { clients: self.clients.div_ceil(2), ..self },
            Self { keys_per_client: self.keys_per_client.div_ceil(2), ..self },
        ];
        halves.into_iter().filter(move |it| *it != self)
    }

    fn take(self, protocol: &Erased, expected: Expected) -> Result<usize, BacklogFailure> {
        let clients = Clients::new(self.clients, self.keys_per_client, expected);
        let mut run = Run { replicas: Replicas::new(protocol), clients, trace: Vec::new() };
        let (what, is_panic) = match caught(|| run.phases(self)) {
            Ok(Ok(())) => return Ok(run.clients.answers),
            Ok(Err(what)) => (what, false),
            Err(message) => (format!("Panic: {message}"), true),
        };
        run.trace.extend(run.replicas.take_steps());
        Err(BacklogFailure { backlog: self, trace: run.trace, what, is_panic })
    }
}

impl fmt::Display for Backlog {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let counted = |count, noun| format!("{count} {noun}{}", if count == 1 { "" } else { "s" });
        let (updates, clients) = (counted(self.updates, "update"), counted(self.clients, "client"));
        let keys = counted(self.clients * self.keys_per_client, "key");
        write!(f, "{updates} from {clients} on {keys}")
    }
}

struct Run {
    replicas: Replicas,
    clients: Clients,
    trace: Vec<String>,
}

impl Run {
    fn phases(
        &mut self,
        Backlog { fault, ending, updates, clients, .. }: Backlog,
    ) -> Result<(), String> {
        self.replicas.restart();
        self.inflict(fault);
        // Some protocols rightly stall while a replica is missing.
        self.serve(updates, 2, false)?;
        self.replicas.set_fault(None);
        self.replicas.restart();
        self.end_fault(ending, clients)?;
        let updates = updates.max(self.clients.updates + 2 * clients);
        if !self.serve(updates, PATIENCE, true)? {
            return Err("No progress: the faults have ended, and no request succeeds".to_owned());
        }
        self.inflict(Fault::Deaf);
        self.serve(self.clients.updates + 2 * clients, 1, false)?;
        self.replicas.set_fault(None);
        self.begin(
            "The fault ends. The clients finish their requests, and read their last updates.",
        );
        self.clients.stop();
        let keys = self.clients.keys();
        if !self.until(PATIENCE, true, &|it| {
            it.clients.are_done() && it.replicas.have_converged(&keys)
        })? {
            let what = if self.clients.are_done() {
                "the replicas still differ"
            } else {
                "a request never succeeds"
            };
            return Err(format!("No recovery: the faults have ended, and {what}"));
        }
        if self.clients.expected.reads_are_fresh {
            self.end_fault(Ending::RestartAll, clients)?;
        }
        self.begin("Every key is read.");
        self.clients.read_all();
        if !self.until(PATIENCE, true, &|it| it.clients.are_done())? {
            return Err("No progress: a read is never answered".to_owned());
        }
        if ending == Ending::Heal { self.transact(updates) } else { Ok(()) }
    }

    fn transact(&mut self, keys: usize) -> Result<(), String> {
        self.begin("Large transactions conflict on one key.");
        let last_client = self.clients.count() as u64;
        let mut transactions = Transactions { replicas: &mut self.replicas, last_client };
        if transactions.are_supported()? { transactions.check(keys) } else { Ok(()) }
    }

    fn inflict(&mut self, fault: Fault) {
        self.begin(match fault {
            Fault::Slow => "Replica 2 is slow.",
            Fault::CutOff => "Replica 2 is cut off.",
            Fault::HalfCutOff => "Replica 2 is cut off from replica 0.",
            Fault::Crashed => "Replica 2 is down.",
            Fault::Deaf => "Replica 0 hears no other replica.",
        });
        self.replicas.set_fault(Some(fault));
    }

    fn end_fault(&mut self, ending: Ending, clients: usize) -> Result<(), String> {
        match ending {
            Ending::Heal => self.begin("The fault ends."),
            Ending::FailOver => {
                self.begin("The fault ends, and replica 0 crashes.");
                self.replicas.crash(FIRST);
                self.serve(self.clients.updates + clients, PATIENCE / 4, true)?;
                self.begin("Replica 0 restarts.");
            }
            Ending::HandOver => {
                self.begin("The fault ends, and replica 0 times out. If it leads, it hands over.");
                self.replicas.fire(FIRST, Purpose::Suspicion);
            }
            Ending::RestartAll => {
                self.begin("The power fails at all replicas, and they restart.");
                (0..3).for_each(|id| self.replicas.crash(ReplicaId(id)));
            }
        }
        self.replicas.restart();
        Ok(())
    }

    fn begin(&mut self, phase: &str) {
        self.trace.extend(self.replicas.take_steps());
        self.trace.push(phase.to_owned());
    }

    /// Runs until clients have had `updates` acknowledged in total. Returns false after a stall.
    fn serve(&mut self, updates: usize, patience: usize, suspects: bool) -> Result<bool, String> {
        self.until(patience, suspects, &|it| it.clients.updates >= updates)
    }

    /// Runs until the goal `is_reached`, or no request has succeeded for `patience` intervals. If
    /// replicas may suspect each other, they take turns to do so while clients wait in vain.
    fn until(
        &mut self,
        patience: usize,
        suspects: bool,
        is_reached: &dyn Fn(&Self) -> bool,
    ) -> Result<bool, String> {
        let mut stalled = 0;
        while !is_reached(self) {
            let answers = self.clients.answers;
            self.clients.retry();
            for _ in 0..TIMER_ROUNDS {
                self.clients.send(&mut self.replicas);
                for (client, reply) in self.replicas.round()? {
                    self.clients.hear(client, &reply)?;
                }
            }
            (0..3).for_each(|id| self.replicas.fire(ReplicaId(id), Purpose::Progress));
            stalled = if self.clients.answers > answers { 0 } else { stalled + 1 };
            if stalled == patience {
                return Ok(false);
            } else if suspects && stalled % 2 == 1 && !self.clients.are_done() {
                self.replicas.fire(ReplicaId((2 - stalled / 2 % 3) as u8), Purpose::Suspicion);
            }
        }
        Ok(true)
    }
}
