//! Plans of simulated runs: the operations of clients, and the faults.

use std::time::Duration;

use holdfast_models::settings::limits::{CONVERGENCE, Faults};
use holdfast_models::vocabulary::{Key, Operation, ReplicaId, ReplicaSet, Value};
use holdfast_node::config::{Limits, Timers};
use holdfast_node::disk::{CrashDamage, Injected};
use holdfast_node::native::Procedure;
use holdfast_node::random::Random;

use super::commands::Habits;
use super::fault::Fault;
use super::link::Capacity;
use super::policies::Lines;
use super::subject::Subject;

/// A complete plan: the same plan gives the same run.
#[derive(Clone)]
pub(crate) struct Plan<P> {
    /// The seed of all other random choices.
    pub(crate) seed: u64,
    pub(crate) policy: P,
    /// The lines under `[policies]` that produced the policy, if they were drawn.
    pub(crate) lines: Lines,
    /// Lost datagrams in a thousand.
    pub(crate) lost: u64,
    pub(crate) duplicated: u64,
    /// The maximum delay of a datagram.
    pub(crate) slow: Duration,
    /// Syncs in a thousand that take much longer than a round trip.
    pub(crate) slow_syncs: u64,
    /// For each replica, what its place adds to the delay of datagrams from it, and to it.
    pub(crate) distances: Vec<(Duration, Duration)>,
    /// A replica behind a narrow link.
    pub(crate) narrow: Option<(ReplicaId, Capacity)>,
    /// The maximum distance between two clocks.
    pub(crate) skew: Duration,
    pub(crate) timers: Timers,
    /// The limits of the replicas. Small ones make them compact by bytes, send snapshots in pieces,
    /// or fill their store.
    pub(crate) limits: Limits,
    /// The operations of each native client, in order.
    pub(crate) clients: Vec<Vec<Asked>>,
    /// The Redis clients, in a plan without native ones.
    pub(crate) sessions: Vec<Habits>,
    /// The number of further Redis clients, which compete for locks.
    pub(crate) lockers: usize,
    /// The number of further Redis clients, which share their keys.
    pub(crate) sharers: usize,
    /// What the operator does, with the earliest time of each.
    pub(crate) procedures: Vec<(Duration, Procedure)>,
    /// A replica that a second operator lets join during the first procedure.
    pub(crate) joins_meanwhile: Option<ReplicaId>,
    /// Faults with their times.
    pub(crate) faults: Vec<(Duration, Fault)>,
}

/// An operation with its request terms.
#[derive(Clone)]
pub(crate) struct Asked {
    pub(crate) operation: Operation,
    /// The write and read quorum, if the client sets them.
    pub(crate) write_quorum: Option<u8>,
    pub(crate) read_quorum: Option<u8>,
    /// Whether the client sends its causal context.
    pub(crate) is_knowing: bool,
}

impl Asked {
    /// An operation with the configured terms.
    pub(crate) const fn plainly(operation: Operation) -> Self {
        Self { operation, write_quorum: None, read_quorum: None, is_knowing: false }
    }

    fn told(&self) -> String {
        let short: String = self.operation.to_string().chars().take(24).collect();
        let quorum = |name, quorum: Option<u8>| {
            quorum.map_or_else(String::new, |quorum| format!(" {name}={quorum}"))
        };
        let knowing = if self.is_knowing { " knowing" } else { "" };
        short + &quorum("w", self.write_quorum) + &quorum("r", self.read_quorum) + knowing
    }
}

/// All faults happen within this time.
pub(crate) const TROUBLE: Duration = Duration::from_secs(8);

impl<P: Subject> Plan<P> {
    /// A plan with few operations of native clients, so that their history can be judged by any
    /// guarantee.
    pub(crate) fn random(seed: u64, policy: P) -> Self {
        let mut random = Random::new(seed.wrapping_mul(0x2545_f491_4f6c_dd1d) ^ 1);
        let clients = (0..3).map(|client| {
            let operations = P::script(client, &mut random);
            operations.into_iter().map(|operation| policy.asked(operation, &mut random)).collect()
        });
        let mut clients: Vec<_> = clients.collect();
        clients.extend(policy.changes().map(|changes| changes.map(Asked::plainly).into()));
        let faults = (0..2 + random.below(9)).map(|_| fault(policy.replicas(), &mut random));
        let mut faults: Vec<_> = faults.collect();
        faults.sort_by_key(|(at, _)| *at);
        Self {
            seed,
            policy,
            lost: [0, 20, 200][random.below(3) as usize],
            duplicated: [0, 100][random.below(2) as usize],
            slow: Duration::from_millis([1, 5, 60][random.below(3) as usize]),
            limits: limits(&mut random),
            distances: vec![Default::default(); usize::from(policy.replicas())],
            slow_syncs: 30,
            timers: Timers::default(),
            clients,
            sessions: Vec::new(),
            lockers: 0,
            sharers: 0,
            procedures: Vec::new(),
            joins_meanwhile: None,
            lines: Lines::new(),
            narrow: None,
            skew: Duration::from_mins(1),
            faults,
        }
    }

    /// Whether no limit of the protocol withholds `guarantee` under the faults of this plan. The
    /// defaults of nodes get no such excuse.
    pub(crate) fn keeps(&self, guarantee: &str) -> bool {
        let mut faults = Faults::failovers(self.policy.members());
        let count =
            |is_it: fn(&Fault) -> bool| self.faults.iter().filter(|it| is_it(&it.1)).count();
        faults.power_failures = true;
        faults.restored_disks = count(|it| it.loses_synced_data());
        faults.undetected_losses = count(|it| matches!(it, Fault::WrittenOver { .. })) > 0;
        if !self.procedures.is_empty() {
            let all = ReplicaSet::first(self.policy.replicas());
            (faults.added, faults.removed) = (all, all);
        }
        self.policy.gives_up().is_empty() || self.policy.guarantees(guarantee, &faults)
    }

    /// Whether all copies have to become equal in the end.
    pub(crate) fn converges(&self) -> bool {
        self.policy.converges() && self.keeps(CONVERGENCE)
    }

    /// The longest round trip between two replicas, without random delays.
    pub(crate) fn round_trip(&self) -> Duration {
        let mut both_ways: Vec<_> = self.distances.iter().map(|(out, back)| *out + *back).collect();
        both_ways.sort_unstable();
        both_ways.iter().rev().take(2).sum()
    }

    /// The plan in words.
    pub(crate) fn told(&self) -> String {
        let Self {
            lost,
            duplicated,
            slow,
            slow_syncs,
            limits: Limits { log, message, store, .. },
            ..
        } = self;
        let mut lines = vec![
            self.describe_policy(),
            format!("limits in bytes: log {log}, message {message}, store {store}"),
            format!(
                "of a thousand datagrams {lost} are lost, {duplicated} sent twice, slowest {slow:?}; {slow_syncs} syncs are slow"
            ),
        ];
        let far =
            self.distances.iter().enumerate().filter(|(_, both)| **both != Default::default());
        lines.extend(far.map(|(id, (out, back))| {
            format!("datagrams from replica {id} take {out:?} more, those to it {back:?}")
        }));
        lines.extend(self.narrow.map(|(id, link)| format!("the link to {id} has {link:?}")));
        lines.extend(self.joins_meanwhile.map(|id| format!("a second operator lets {id} join")));
        for (id, asked) in self.clients.iter().enumerate() {
            let asked: Vec<_> = asked.iter().map(Asked::told).collect();
            lines.push(format!("client {id}: {}", asked.join("; ")));
        }
        lines.extend(self.sessions.iter().map(ToString::to_string));
        lines.extend(
            (self.lockers > 0).then(|| format!("{} clients compete for locks", self.lockers)),
        );
        lines.extend((self.sharers > 0).then(|| format!("{} clients share keys", self.sharers)));
        let mut events: Vec<_> =
            self.faults.iter().map(|(at, fault)| (at, fault.to_string())).collect();
        events.extend(self.procedures.iter().map(|(at, procedure)| (at, told(*procedure))));
        events.sort_by_key(|(at, _)| **at);
        lines.extend(events.into_iter().map(|(at, event)| format!("after {at:?}: {event}")));
        lines.join("\n")
    }

    fn describe_policy(&self) -> String {
        let (replicas, members) = (self.policy.replicas(), self.policy.members().len());
        if self.clients.is_empty() {
            let Self { lines, skew, .. } = self;
            format!(
                "{replicas} nodes, of which {members} begin as members, with {lines:?} and clocks {skew:?} apart"
            )
        } else {
            format!("{:?}", self.policy)
        }
    }

    /// The size of the plan, for shrinking.
    pub(crate) fn size(&self) -> usize {
        self.faults.len() + self.clients.iter().map(Vec::len).sum::<usize>()
    }
}

/// A procedure as it is typed.
pub(crate) fn told(procedure: Procedure) -> String {
    match procedure {
        Procedure::Join(new) => format!("kv join {}", new.0),
        Procedure::Leave { member, .. } => format!("kv leave {}", member.0),
        Procedure::Replace { lost, new } => format!("kv replace {} {}", lost.0, new.0),
    }
}

/// Random operations of a client.
pub(crate) fn operations<P: Subject>(client: u64, random: &mut Random) -> Vec<Operation> {
    let count = 8 + random.below(10);
    (0..count).map(|index| P::operation(client, index, random)).collect()
}

/// A random operation on registers.
pub(crate) fn of_registers(client: u64, index: u64, random: &mut Random) -> Operation {
    let key = Key::from(["x", "y"][random.below(2) as usize]);
    // Values are unique, so that a read shows which write it saw. Some need several datagrams.
    let padding = "-".repeat([0, 40, 2_500][random.below(3) as usize]);
    let value = Value::from(format!("{client}.{index}{padding}").as_str());
    match random.below(10) {
        0..4 => Operation::Read { key },
        4..8 => Operation::Write { key, value },
        8 => Operation::CompareAndSet { key, expected: None, value },
        _ => Operation::Add { key: Key::from("n"), amount: 1_i64 << (index % 20) },
    }
}

fn limits(random: &mut Random) -> Limits {
    let usual = Limits::default();
    match random.below(4) {
        0 => Limits { log: 2_000, message: 32_000, ..usual },
        1 => Limits { store: 4_000 + random.below(20_000), ..usual },
        _ => usual,
    }
}

pub(crate) fn fault(replicas: u8, random: &mut Random) -> (Duration, Fault) {
    let at = Duration::from_millis(random.below(TROUBLE.as_millis() as u64));
    let mut any = || ReplicaId(random.below(u64::from(replicas)) as u8);
    let (replica, other) = (any(), any());
    let lasts = Duration::from_millis(50 + random.below(2_500));
    let damage = CrashDamage::ALL[random.below(CrashDamage::ALL.len() as u64) as usize];
    let fault = match random.below(11) {
        0..4 => Fault::Crash { replica, damage, down: lasts },
        4 => {
            let fault = if random.per_mille(500) { Injected::Failed } else { Injected::Full };
            let operation = 1 + random.below(20);
            Fault::Disk { replica, operation, fault, damage, down: lasts }
        }
        5..7 => Fault::Cut { from: replica, to: other, both_ways: random.per_mille(500), lasts },
        7..9 => Fault::Isolate { replica, lasts },
        9 => Fault::CrashAll { damage, down: lasts },
        _ => Fault::Pause { replica, lasts },
    };
    (at, fault)
}
