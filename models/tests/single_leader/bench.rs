//! A test bench that runs one participant in isolation, and the initial states that the tests use.

use super::messages::{appended, opened, to, write, written};
use holdfast_contract::bench;
use holdfast_contract::protocol::{Persist, SyncPolicy};
use holdfast_contract::vocabulary::{Epoch, Log, LogPosition, StateMachine};
use holdfast_single_leader::{
    AckRule, Controller, Durable, Election, Eviction, Leader, Message, Participant,
    PersistentState, Replica, Role, SingleLeader, Timer,
};

pub(super) type Bench = bench::Bench<SingleLeader>;
pub(super) type Effects = holdfast_contract::protocol::Effects<SingleLeader>;

pub(super) const MAJORITY: SingleLeader = SingleLeader::majority(3);

/// Three replicas and a controller, replica 3.
pub(super) const IN_SYNC: SingleLeader = SingleLeader {
    ack: AckRule::InSync { at_least: 1 },
    election: Election::Appointed { unclean: false },
    eviction: Eviction::Registered,
    ..MAJORITY
};

/// Replicas in their roles.
pub(super) trait Roles: Sized {
    /// Replica 1, a follower whose log holds one entry of each of `epochs`, and who is in the last
    /// of them. It knows of no leader.
    fn follower(policy: SingleLeader, epochs: &[u64]) -> Self;

    /// Replica 0, the first leader, with so many updates appended and none acknowledged.
    fn leader(policy: SingleLeader, updates: u64) -> Self;

    /// Replica 1, elected by all members; its log holds one entry of each of `epochs`, and its own
    /// epoch follows them.
    fn elected(policy: SingleLeader, epochs: &[u64]) -> Self;

    /// Client 1's request of this number writes this number.
    fn write(&mut self, request: u64) -> Effects;
}

impl Roles for Bench {
    fn follower(policy: SingleLeader, epochs: &[u64]) -> Self {
        Self::boot(policy, 1, Some(PersistentState::Replica(persistent(&policy, epochs))), 0).0
    }

    fn leader(policy: SingleLeader, updates: u64) -> Self {
        let mut bench = Self::start(policy, 0);
        for request in 1..=updates {
            bench.write(request);
        }
        bench
    }

    fn elected(policy: SingleLeader, epochs: &[u64]) -> Self {
        let mut bench = candidate(policy, epochs);
        let epoch = bench.replica().durable.epoch;
        for voter in bench.replica().members.without(bench.me).iter() {
            bench.receive(voter.0, Message::Vote { epoch, granted: true, incarnation: 0 });
        }
        assert!(matches!(bench.replica().role, Role::Leader(_)), "every member voted for it");
        bench
    }

    fn write(&mut self, request: u64) -> Effects {
        self.ask(1, request, write(request))
    }
}

/// Shorthands for the parts of a state that tests look at.
pub(super) trait Inspect {
    fn replica(&self) -> &Replica;

    fn leading(&self) -> &Leader;

    fn controller(&self) -> &Controller;

    /// The epochs of the entries that the log holds.
    fn epochs(&self) -> Vec<u64>;

    /// The commit index, and the position that readers see.
    fn positions(&self) -> (u64, u64);

    /// That everything the participant remembers by now is kept, so safely.
    fn kept(&self, sync: SyncPolicy) -> Option<Persist<PersistentState>>;

    /// That it is on stable storage.
    fn synced(&self) -> Option<Persist<PersistentState>>;
}

impl Inspect for Participant {
    fn replica(&self) -> &Replica {
        match self {
            Self::Replica(replica) | Self::Witness(replica) => replica,
            Self::Controller(_) | Self::Monitor(_) => panic!("it is no replica"),
        }
    }

    fn leading(&self) -> &Leader {
        match &self.replica().role {
            Role::Leader(leader) => leader,
            other @ (Role::Follower | Role::Candidate(_)) => panic!("no leader: {other:?}"),
        }
    }

    fn controller(&self) -> &Controller {
        match self {
            Self::Controller(controller) => controller,
            Self::Replica(_) | Self::Witness(_) | Self::Monitor(_) => {
                panic!("a replica is not the controller")
            }
        }
    }

    fn epochs(&self) -> Vec<u64> {
        self.replica().durable.log.iter().map(|(_, entry)| entry.epoch.0).collect()
    }

    fn positions(&self) -> (u64, u64) {
        let replica = self.replica();
        (replica.commit_position.0, replica.exposed.applied.position.0)
    }

    fn kept(&self, sync: SyncPolicy) -> Option<Persist<PersistentState>> {
        let durable = match self {
            Self::Replica(replica) | Self::Witness(replica) => match replica.recovering {
                Some(nonce) => {
                    PersistentState::Recovering { durable: replica.durable.clone(), nonce }
                }
                None => PersistentState::Replica(replica.durable.clone()),
            },
            Self::Controller(of) => PersistentState::Controller(of.registry.clone()),
            Self::Monitor(_) => return None,
        };
        Some(Persist { durable, sync })
    }

    fn synced(&self) -> Option<Persist<PersistentState>> {
        self.kept(SyncPolicy::BeforeRelease)
    }
}

/// What a replica remembers whose log holds one entry of each of `epochs`, the last of which it is
/// in.
pub(super) fn persistent(policy: &SingleLeader, epochs: &[u64]) -> Durable {
    Durable {
        epoch: Epoch(epochs.last().copied().unwrap_or(1)),
        vote: None,
        snapshot: StateMachine::new(policy.members),
        log: log(epochs),
        checkpoint: LogPosition::ZERO,
        incarnation: 0,
    }
}

/// A log with one entry of each of `epochs`: epoch 1 has no first entry, others begin with one, and
/// every other entry is the write of client 1 that is numbered by its position.
pub(super) fn log(epochs: &[u64]) -> Log {
    let mut log = Log::default();
    for epoch in epochs {
        let begins = log.last_id().epoch < Epoch(*epoch) && *epoch > 1;
        let next = log.last_position().next().0;
        log.append(if begins { opened(*epoch) } else { written(*epoch, next) });
    }
    log
}

/// The same log compacted up to `position`, and the store at its base.
pub(super) fn compacted(
    policy: &SingleLeader,
    epochs: &[u64],
    position: u64,
) -> (StateMachine, Log) {
    let mut log = log(epochs);
    let mut snapshot = StateMachine::new(policy.members);
    let before = log.iter().filter(|(place, _)| place.0 <= position);
    before.for_each(|(_, entry)| snapshot.apply(entry));
    log.compact_to(LogPosition(position));
    (snapshot, log)
}

/// A follower in `epoch`, whose log of one entry of each of `epochs` is compacted up to `base`.
pub(super) fn compacted_follower(
    policy: SingleLeader,
    epoch: u64,
    epochs: &[u64],
    base: u64,
) -> Bench {
    let (snapshot, log) = compacted(&policy, epochs, base);
    let durable = Durable { snapshot, log, ..persistent(&policy, &[epoch]) };
    Bench::boot(policy, 1, Some(PersistentState::Replica(durable)), 0).0
}

/// Effects of a follower that sends this message to the leader and changes nothing.
pub(super) fn says(message: Message) -> Effects {
    Effects { send: vec![to(0, message)], arm: vec![Timer::Suspect], ..Effects::none() }
}

/// Replica 0, the first leader, with one write that only replica 1 has answered.
pub(super) fn half_heard(policy: SingleLeader) -> Bench {
    let mut bench = Bench::leader(policy, 1);
    bench.receive(1, appended(1, 1));
    bench
}

/// A [follower](Roles::follower) after its election timeout.
pub(super) fn candidate(policy: SingleLeader, epochs: &[u64]) -> Bench {
    let mut bench = Bench::follower(policy, epochs);
    bench.fire(Timer::Suspect);
    bench
}
