//! The interface of simulated protocols.

use std::time::Duration;

use holdfast_models::leaderless::{Agreement, AntiEntropy, Leaderless, Register};
use holdfast_models::multi_leader::certification::Certification;
use holdfast_models::multi_leader::convergent::{Convergent, Propagation, Topology};
use holdfast_models::multi_leader::home_region::{Durable, HomeRegion};
use holdfast_models::multi_leader::locking::{self, Locking};
use holdfast_models::protocol::Protocol;
use holdfast_models::settings::limits::{Faults, PROGRESS};
use holdfast_models::settings::{Deployed, Deployment};
use holdfast_models::single_leader::{AckRule, Election, Participant, Rejoin, Role, SingleLeader};
use holdfast_models::vocabulary::{Key, Map, Operation, ReplicaId, ReplicaSet, Value, is_majority};
use holdfast_node::config::{Chosen, ProtocolSettings};
use holdfast_node::hosted::Hosted;
use holdfast_node::node::restoring::{blank_in_recovery, successor};
use holdfast_node::random::Random;
use holdfast_reference::consistency::{Guarantee, History};
use holdfast_reference::{Consistency, Freshness, Overwrites, Reference};

use crate::simulation::plan::{self, Asked, Plan};
use crate::simulation::{convergent, terms};

/// A protocol under simulation.
pub(crate) trait Subject: Hosted + Deployed + Copy {
    /// Whether reads at any node are linearizable with the defaults of nodes. Otherwise those of
    /// one connection are in order.
    const IS_LINEARIZABLE: bool = true;

    /// Whether a write is acknowledged that only one disk has.
    const ACKNOWLEDGES_ALONE: bool = false;

    /// Whether a linearizable read asks no peer, so that it is stale on an undetected old copy.
    const READS_ALONE: bool = false;

    /// The policies with which costs are measured. The first are the defaults.
    const POLICIES: &[Policies];

    fn protocol(self) -> ProtocolSettings;

    /// The default configuration for `replicas` nodes.
    fn by_default(replicas: u8, _: &mut Random) -> Self {
        deployed(replicas, &[])
    }

    /// The first members.
    fn members(&self) -> ReplicaSet {
        self.protocol().first_members(self.replicas())
    }

    /// Whether writes succeed while only `core` is connected.
    fn serves(&self, core: ReplicaSet, members: ReplicaSet) -> bool {
        self.outlives(members.difference(core).len())
    }

    /// Whether the settings keep what the defaults guarantee about answers and data.
    fn is_as_safe_as_usual(&self) -> bool {
        // Replicas that differ only while too few of them run give no wrong answer.
        self.gives_up()
            .iter()
            .all(|it| it.property == PROGRESS || it.scenario == "survivors-cannot-commit")
    }

    /// What the manual promises to the connections of Redis clients, if the settings are
    /// [as safe as usual](Self::is_as_safe_as_usual).
    fn reference(&self) -> Reference {
        Reference::new(Consistency::LINEARIZABLE).with_one_log()
    }

    /// Whether, without faults, a value stays until a client that has seen it replaces it.
    fn keeps_unseen_values(&self) -> bool {
        false
    }

    /// Whether a timeout has made the replica go on without another one.
    fn has_timed_out(_: &Self::Replica) -> bool {
        false
    }

    /// Whether the cluster makes progress although a replica can send but not receive.
    fn tolerates_a_deaf_replica(&self) -> bool {
        true
    }

    /// Whether a replica is neither a witness nor an arbiter.
    fn keeps_data(&self, _: ReplicaId) -> bool {
        true
    }

    /// The policy with `rejoin = "trusted"`, if this one can need that after ordinary crashes.
    fn trusting(self) -> Option<Self> {
        None
    }

    /// Whether a connected `core` that accepts writes also serves this key.
    fn serves_key(&self, _: &Key, _core: ReplicaSet) -> bool {
        true
    }

    /// The keys whose acknowledged writes may be gone with a `lost` disk, or nothing if that may be
    /// any key.
    fn keys_at_stake(
        &self,
        _lost: &Self::Durable,
        _survivors: &[Self::Durable],
    ) -> Option<Vec<Key>> {
        (!Self::ACKNOWLEDGES_ALONE).then(Vec::new)
    }

    /// Whether replicas send nothing but heartbeats once they have converged.
    fn is_quiet_when_idle(&self) -> bool {
        self.is_as_safe_as_usual()
    }

    /// Whether a replica can recover from its peers after its disk has lost synced data.
    fn doubts(&self) -> bool {
        self.replicas() >= 3
    }

    /// Whether replicas converge without reads.
    fn converges(&self) -> bool {
        true
    }

    /// What `node restore` writes for a lost replica, given the disks of all others, if it can now.
    fn restored(&self, lost: ReplicaId, _: Vec<Self::Durable>) -> Option<(Self::Durable, u64)> {
        Some((blank_in_recovery(self, lost)?, 0))
    }

    /// Whether a new connection to a replica certainly finds the write of this value.
    fn shows(_: &Self::Replica, _key: &str, _value: &str) -> bool {
        false
    }

    /// Whether two replicas have converged.
    fn agree(&self, one: Of<'_, Self>, other: Of<'_, Self>) -> bool;

    /// A random operation of a client.
    fn operation(client: u64, index: u64, random: &mut Random) -> Operation {
        plan::of_registers(client, index, random)
    }

    /// The operations of a client, in order.
    fn script(client: u64, random: &mut Random) -> Vec<Operation> {
        plan::operations::<Self>(client, random)
    }

    /// An operation with random request terms, where the protocol supports them.
    fn asked(&self, operation: Operation, _: &mut Random) -> Asked {
        Asked::plainly(operation)
    }

    /// What an operator asks for meanwhile, if members can change.
    fn changes(&self) -> Option<[Operation; 2]> {
        None
    }

    /// Whether each client starts with another replica.
    const ALL_ARE_ASKED: bool = false;

    /// The pause of a client between two operations.
    const REST: Duration = Duration::ZERO;

    /// Whether clients are answered while `down` replicas are down for good.
    fn outlives(&self, down: usize) -> bool {
        down * 2 < usize::from(self.replicas())
    }

    /// The histories to judge, with their guarantees.
    fn judged(_: &Plan<Self>, history: &History, guaranteed: &[Guarantee]) -> Vec<Judged> {
        vec![(history.clone(), guaranteed.to_vec())]
    }

    /// An acknowledged update that is missing in the end, after the replicas have converged and
    /// `refused` have failed disks.
    fn forgotten(
        _plan: &Plan<Self>,
        _history: &History,
        _replicas: &[&Self::Replica],
        _refused: usize,
    ) -> Option<String> {
        None
    }
}

/// What `nodes` run with the `chosen` settings in their file.
pub(crate) fn deployed<P: Deployed>(nodes: u8, chosen: &[(&str, &str)]) -> P {
    Deployment::of().read(nodes, chosen).expect("nodes run that")
}

/// Lines under `[policies]` in a cluster file.
pub(crate) type Policies = &'static [(&'static str, &'static str)];

/// A history with the guarantees that it has to satisfy.
pub(crate) type Judged = (History, Vec<Guarantee>);

/// A replica with its id.
pub(crate) type Of<'a, P> = (ReplicaId, &'a <P as Protocol>::Replica);

/// Whether the replicas of a `core` can elect a leader and commit an entry.
fn log_commits(log: &SingleLeader, core: ReplicaSet, members: ReplicaSet) -> bool {
    let is_usual = log.ack == AckRule::Majority && log.elects_by_majority();
    let keep_data = log.witnesses.union(log.arbiters).is_empty();
    // A replica that always recovers after a restart needs a majority of the others.
    let all_vote = log.rejoin != Rejoin::AlwaysInDoubt && log.lag_limit.is_none();
    members.is_subset(core) || is_usual && keep_data && all_vote && is_majority(core, members)
}

impl Subject for SingleLeader {
    const POLICIES: &[Policies] = &[
        &[],
        &[("ack", "all")],
        &[("ack", "in-sync=2")],
        &[("ack", "in-sync=2"), ("eviction", "local")],
        &[("ack", "k=1")],
        &[("read", "lease=100/300")],
    ];

    fn protocol(self) -> ProtocolSettings {
        ProtocolSettings::SingleLeader(self)
    }

    /// Some of the replicas wait to join.
    fn by_default(replicas: u8, random: &mut Random) -> Self {
        let waiting = random.below(3) as u8;
        let members: Vec<_> =
            (0..replicas.saturating_sub(waiting).max(1)).map(|id| id.to_string()).collect();
        deployed(replicas, &[("members", &members.join(","))])
    }

    fn serves(&self, core: ReplicaSet, members: ReplicaSet) -> bool {
        log_commits(self, core, members)
    }

    fn tolerates_a_deaf_replica(&self) -> bool {
        self.election == Election::PreVote
    }

    fn has_timed_out(participant: &Participant) -> bool {
        let Participant::Replica(replica) = participant else { return false };
        let Role::Leader(leader) = &replica.role else { return false };
        leader.degraded || !replica.members.is_subset(leader.surely_in_sync())
    }

    fn keeps_data(&self, replica: ReplicaId) -> bool {
        !self.without_data().contains(replica)
    }

    fn trusting(self) -> Option<Self> {
        (self.rejoin == Rejoin::AlwaysInDoubt).then_some(Self { rejoin: Rejoin::Trusted, ..self })
    }

    fn doubts(&self) -> bool {
        self.rejoin != Rejoin::Trusted && self.members.len() >= 3
    }

    fn changes(&self) -> Option<[Operation; 2]> {
        let new = ReplicaSet::first(self.replicas).iter().find(|id| !self.members.contains(*id))?;
        Some([Operation::AddReplica(new), Operation::RemoveReplica(ReplicaId(0))])
    }

    fn outlives(&self, down: usize) -> bool {
        down * 2 < self.members.len()
    }

    fn agree(&self, (me, one): Of<'_, Self>, (you, other): Of<'_, Self>) -> bool {
        match (one, other) {
            (Participant::Replica(one), Participant::Replica(other)) => {
                let are_members = one.members.contains(you) && other.members.contains(me);
                one.exposed == other.exposed || !are_members
            }
            // Others keep no log.
            (Participant::Controller(_) | Participant::Witness(_) | Participant::Monitor(_), _)
            | (_, Participant::Controller(_) | Participant::Witness(_) | Participant::Monitor(_)) => {
                true
            }
        }
    }
}

impl Subject for Leaderless {
    const POLICIES: &[Policies] = &[&[], &[("versions", "siblings")]];

    fn protocol(self) -> ProtocolSettings {
        ProtocolSettings::Leaderless(self)
    }

    /// Half of the clusters have switched anti-entropy off.
    fn by_default(replicas: u8, random: &mut Random) -> Self {
        deployed(replicas, &[("anti-entropy", "off")][random.below(2) as usize..])
    }

    fn converges(&self) -> bool {
        self.anti_entropy == AntiEntropy::Ranges
    }

    fn reference(&self) -> Reference {
        let linearizable = Reference::new(Consistency::LINEARIZABLE).with_one_log();
        let has_paxos = self.agreement != Agreement::Nothing;
        if has_paxos { linearizable } else { linearizable.with_takes_in_two_steps() }
    }

    fn keeps_unseen_values(&self) -> bool {
        self.keeps_siblings()
    }

    fn has_timed_out(replica: &Self::Replica) -> bool {
        !replica.durable.hints.is_empty()
    }

    /// Whichever replicas a key has, enough of them are left.
    fn serves(&self, core: ReplicaSet, members: ReplicaSet) -> bool {
        let needed = self.write_quorum.max(self.read_quorum).max(self.copies / 2 + 1);
        members.difference(core).len() <= usize::from(self.copies - needed)
    }

    fn agree(&self, (me, one): Of<'_, Self>, (you, other): Of<'_, Self>) -> bool {
        let (one, other) = (&one.durable.registers, &other.durable.registers);
        let keys = one.iter().chain(other.iter()).map(|(key, _)| key);
        let are_shared = |homes: ReplicaSet| homes.contains(me) && homes.contains(you);
        // Compares visible values, not their metadata.
        let cells =
            |of: &Map<Key, Register>, key: &Key| of.get(key).map(|register| register.cells.clone());
        keys.filter(|key| are_shared(self.homes(key)))
            .all(|key| cells(one, key) == cells(other, key))
    }

    fn asked(&self, operation: Operation, random: &mut Random) -> Asked {
        terms::asked(self, operation, random)
    }

    fn judged(plan: &Plan<Self>, history: &History, guaranteed: &[Guarantee]) -> Vec<Judged> {
        terms::judged(plan, history, guaranteed)
    }

    fn forgotten(
        plan: &Plan<Self>,
        history: &History,
        replicas: &[&Self::Replica],
        refused: usize,
    ) -> Option<String> {
        let keeps_all = plan.policy.keeps_siblings();
        keeps_all.then(|| terms::forgotten(plan, history, replicas, refused)).flatten()
    }
}

impl Subject for Convergent {
    const POLICIES: &[Policies] = &[&[], &[("register", "hybrid-clock")], &[("topology", "star")]];

    const IS_LINEARIZABLE: bool = false;

    const ACKNOWLEDGES_ALONE: bool = true;

    fn protocol(self) -> ProtocolSettings {
        ProtocolSettings::Convergent(self)
    }

    fn reference(&self) -> Reference {
        Reference::new(Consistency::Convergent(Overwrites::Applied))
    }

    fn serves(&self, core: ReplicaSet, _: ReplicaSet) -> bool {
        !core.is_empty()
    }

    fn doubts(&self) -> bool {
        self.replicas >= 3 && self.can_recover()
    }

    fn converges(&self) -> bool {
        self.guarantees(holdfast_models::settings::limits::CONVERGENCE, &Faults::default())
    }

    fn shows(replica: &Self::Replica, key: &str, value: &str) -> bool {
        replica
            .durable
            .cells
            .get(&key.into())
            .is_some_and(|cell| cell.value() == Some(value.into()))
    }

    /// The keys whose content is on no other disk. Without events, a replica on an old copy cannot
    /// save its removals from sets.
    fn keys_at_stake(&self, lost: &Self::Durable, survivors: &[Self::Durable]) -> Option<Vec<Key>> {
        let is_copied =
            |key: &Key, cell| survivors.iter().any(|it| it.cells.get(key) == Some(cell));
        let cells = lost.cells.iter().filter(|(key, cell)| !is_copied(key, *cell));
        (self.propagation == Propagation::Events)
            .then(|| cells.map(|(key, _)| key.clone()).collect())
    }

    fn is_quiet_when_idle(&self) -> bool {
        self.propagation == Propagation::Events && self.converges()
    }

    /// Restores from a peer's copy once all peers have the same updates. That may never happen if
    /// the lost replica relayed updates between them.
    fn restored(
        &self,
        lost: ReplicaId,
        others: Vec<Self::Durable>,
    ) -> Option<(Self::Durable, u64)> {
        if self.topology != Topology::AllToAll {
            return Some((blank_in_recovery(self, lost)?, 0));
        }
        let first = others
            .first()
            .filter(|first| others.iter().all(|other| other.delivered == first.delivered))?;
        successor(self, lost, first.clone())
    }

    fn agree(&self, (_, one): Of<'_, Self>, (_, other): Of<'_, Self>) -> bool {
        one.durable.delivered == other.durable.delivered && one.durable.cells == other.durable.cells
    }

    fn operation(client: u64, index: u64, random: &mut Random) -> Operation {
        convergent::operation(client, index, random)
    }

    fn forgotten(
        _: &Plan<Self>,
        history: &History,
        replicas: &[&Self::Replica],
        refused: usize,
    ) -> Option<String> {
        let replica = replicas.first().filter(|_| refused == 0)?;
        convergent::missing(history, &replica.durable.cells)
    }
}

impl Subject for Certification {
    const POLICIES: &[Policies] = &[&[], &[("snapshot", "barrier")]];

    const IS_LINEARIZABLE: bool = false;

    fn protocol(self) -> ProtocolSettings {
        ProtocolSettings::Certification(self)
    }

    fn reference(&self) -> Reference {
        let consistency = Consistency::SnapshotIsolation(Freshness::Session);
        Reference::new(consistency).with_one_log().with_atomic_updates()
    }

    fn has_timed_out(replica: &Self::Replica) -> bool {
        SingleLeader::has_timed_out(&replica.log)
    }

    fn serves(&self, core: ReplicaSet, members: ReplicaSet) -> bool {
        log_commits(&self.log, core, members)
    }

    fn tolerates_a_deaf_replica(&self) -> bool {
        self.log.tolerates_a_deaf_replica()
    }

    fn trusting(self) -> Option<Self> {
        self.log.trusting().map(|log| Self { log, ..self })
    }

    fn doubts(&self) -> bool {
        self.log.doubts()
    }

    fn agree(&self, (me, one): Of<'_, Self>, (you, other): Of<'_, Self>) -> bool {
        self.log.agree((me, &one.log), (you, &other.log))
    }

    /// Few operations: the search for a serial order takes exponential time.
    fn script(client: u64, random: &mut Random) -> Vec<Operation> {
        let one = |random: &mut Random| Key::from(["x", "y"][random.below(2) as usize]);
        let operation = |index: u64| {
            let padding = "-".repeat([0, 40, 2_500][random.below(3) as usize]);
            let value = Value::from(format!("{client}.{index}{padding}").as_str());
            let both = vec![Key::from("x"), Key::from("y")];
            let (reads, unchanged) = (both, Vec::new());
            match random.below(8) {
                0..2 => Operation::Transact { reads, writes: Vec::new(), unchanged },
                2..5 => {
                    let writes = vec![(one(random), Some(value))];
                    Operation::Transact { reads, writes, unchanged }
                }
                5 => Operation::Write { key: one(random), value },
                6 => Operation::CompareAndSet { key: one(random), expected: None, value },
                _ => Operation::Add { key: Key::from("n"), amount: 1 << (3 * client + index) },
            }
        };
        (0..4).map(operation).collect()
    }

    const ALL_ARE_ASKED: bool = true;

    /// A pause, so that faults also happen between operations.
    const REST: Duration = Duration::from_millis(1_500);
}

impl Subject for HomeRegion {
    const POLICIES: &[Policies] = &[&[], &[("read", "snapshot")]];

    const IS_LINEARIZABLE: bool = false;

    const ACKNOWLEDGES_ALONE: bool = true;

    fn protocol(self) -> ProtocolSettings {
        ProtocolSettings::HomeRegion(self)
    }

    fn reference(&self) -> Reference {
        Reference::new(Consistency::Serializable(Freshness::Session))
    }

    fn has_timed_out(replica: &Self::Replica) -> bool {
        !replica.suspected.is_empty()
    }

    fn serves(&self, core: ReplicaSet, _: ReplicaSet) -> bool {
        !core.is_empty()
    }

    fn serves_key(&self, key: &Key, core: ReplicaSet) -> bool {
        core.contains(self.first_home(key))
    }

    /// A snapshot shows a write once all regions have closed its time.
    fn shows(replica: &Self::Replica, key: &str, value: &str) -> bool {
        let (durable, value) = (&replica.durable, Some(Value::from(value)));
        let latest =
            durable.records.get(&key.into()).and_then(|record| record.versions.last_key_value());
        latest.is_some_and(|(stamp, held)| {
            *held == value && durable.closed.values().all(|time| stamp.time <= *time)
        })
    }

    /// Compares visible values and home regions.
    fn agree(&self, (_, one): Of<'_, Self>, (_, other): Of<'_, Self>) -> bool {
        let (one, other) = (&one.durable, &other.durable);
        let keys = one.records.iter().chain(other.records.iter()).map(|(key, _)| key);
        let shown = |durable: &Durable, key: &Key| {
            let record = durable.record(self, key);
            (record.home, record.epoch, record.value().cloned())
        };
        keys.into_iter().all(|key| shown(one, key) == shown(other, key))
    }

    const ALL_ARE_ASKED: bool = true;

    /// Keys take no updates while their home is down.
    fn outlives(&self, down: usize) -> bool {
        down == 0
    }
}

impl Subject for Locking {
    const POLICIES: &[Policies] = &[&[], &[("conflict", "die")]];

    const READS_ALONE: bool = true;

    fn protocol(self) -> ProtocolSettings {
        ProtocolSettings::Locking(self)
    }

    fn agree(&self, (_, one): Of<'_, Self>, (_, other): Of<'_, Self>) -> bool {
        let shown = |replica: &locking::Replica| {
            let cells = replica.durable.cells.iter();
            let values = cells.filter_map(|(key, cell)| Some((key.clone(), cell.value.clone()?)));
            values.collect::<Vec<_>>()
        };
        shown(one) == shown(other)
    }

    const ALL_ARE_ASKED: bool = true;

    /// Every update needs all replicas.
    fn outlives(&self, down: usize) -> bool {
        down == 0
    }
}
