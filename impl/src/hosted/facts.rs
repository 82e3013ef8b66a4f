//! The observable state of a replica, for operators and clients.

use holdfast_models::leaderless::Register;
use holdfast_models::multi_leader::home_region::Record;
use holdfast_models::multi_leader::{convergent, locking};
use holdfast_models::vocabulary::{
    Epoch, Key, LogPosition, Map, ReplicaId, ReplicaSet, StateMachine,
};
use serde::Serialize;

use super::Printed;

/// The observable state of a replica.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Observation {
    /// The replica's role, such as "leader".
    pub role: &'static str,
    /// The protocol-specific part of the state.
    #[serde(flatten)]
    pub facts: Facts,
}

/// The observable state, by the kind of store.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(untagged)]
pub enum Facts {
    /// The state of a single-leader replica.
    Log(LogFacts),
    /// The state of a leaderless replica.
    Registers(RegisterFacts),
    /// The state of a convergent (CRDT) replica.
    Cells(CellFacts),
    /// The state of a replica under certification.
    Order(OrderFacts),
    /// The state of a replica with home regions.
    Regions(RegionFacts),
    /// The state of a replica with distributed locks.
    Locks(LockFacts),
    /// The state of a user-defined protocol.
    Own(Printed),
}

/// The state of a replica with a log.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct LogFacts {
    /// The leader that this replica knows, which may be the replica itself.
    pub leader: Option<ReplicaId>,
    /// The replica's epoch (Raft's term).
    pub epoch: Epoch,
    /// The position of the replica's last log entry.
    pub last: LogPosition,
    /// Commit index: the highest log position known to be committed.
    pub committed: LogPosition,
    /// The highest log position that readers see.
    pub applied: LogPosition,
    /// For a leader, the highest log position that each follower has acknowledged.
    pub matched: Vec<(ReplicaId, LogPosition)>,
    /// The voting members.
    pub members: Vec<ReplicaId>,
    /// The members that store data.
    #[serde(skip)]
    pub holders: ReplicaSet,
    /// The number of followers that hold every update which these members acknowledge.
    #[serde(skip)]
    pub guaranteed_followers: usize,
    /// Whether the replica is recovering, because its disk may have lost synced data. Meanwhile it
    /// neither leads, votes nor answers reads.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[serde(rename = "in_doubt")]
    pub in_recovery: bool,
}

/// The state of a leaderless replica.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct RegisterFacts {
    /// The number of registers, deleted ones included.
    pub registers: usize,
    /// The number of registers that hold only tombstones.
    pub tombstones: usize,
    /// A digest of all registers and their versions. Replicas of the same keys have equal digests
    /// once they have converged.
    pub digest: String,
    /// The number of hints that the replica keeps for other replicas.
    pub hints: usize,
    /// The number of requests that the replica coordinates.
    pub coordinated: usize,
    /// The number of registers that one round of anti-entropy compares.
    pub compared_at_once: usize,
    /// The last key that anti-entropy has compared, or `None` if no round has run.
    pub compared: Option<String>,
    /// The number of restarts on this disk. The replica includes it in its answers.
    pub incarnation: u64,
    /// Whether the replica is recovering, because its disk may have lost synced data. It serves no
    /// client until its peers have sent their data.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[serde(rename = "in_doubt")]
    pub in_recovery: bool,
}

/// The state of a replica of convergent data.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct CellFacts {
    /// The number of keys at which readers see a value.
    pub keys: usize,
    /// The number of keys that ever had a value.
    pub cells: usize,
    /// The number of erased elements of texts. They keep their places.
    pub erased: usize,
    /// The number of set additions that are remembered as removed.
    pub tombstones: usize,
    /// For each replica, the sequence number up to which all its updates are applied here.
    pub delivered: Vec<(ReplicaId, u64)>,
    /// Like [`Self::delivered`], but also counts the updates that an applied update had seen.
    pub seen: Vec<(ReplicaId, u64)>,
    /// The number of updates that wait for their causal predecessors.
    pub early: usize,
    /// The number of updates kept because another replica may lack them.
    pub untold: usize,
    /// A digest of all data. Replicas that have converged have equal digests.
    pub digest: String,
    /// Whether the replica is recovering, because its disk may have lost synced data. It serves no
    /// client until its peers have sent their data.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[serde(rename = "in_doubt")]
    pub in_recovery: bool,
}

/// The state of a replica that certifies transactions in log order.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct OrderFacts {
    /// The state of the log that orders the transactions.
    #[serde(flatten)]
    pub log: LogFacts,
    /// The number of requests that wait for the log to reach their snapshot.
    pub asked: usize,
    /// The number of executed transactions that wait for certification.
    pub handed_in: usize,
}

/// The state of a region, where each key has a home region. Regions that have applied the same
/// decisions hold the same data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct RegionFacts {
    /// The logical time of the latest decision that the region has made or applied.
    pub time: u64,
    /// The number of applied decisions of each region, its own among them.
    pub applied: Vec<(ReplicaId, u64)>,
    /// For each other region, the time up to which all its decisions are applied.
    pub closed: Vec<(ReplicaId, u64)>,
    /// The number of its own decisions that the region retains, because another region may lack
    /// them.
    pub kept: usize,
    /// The number of keys ever written or moved, deleted ones included.
    pub records: usize,
    /// The regions that the region suspects to be down.
    pub suspected: Vec<ReplicaId>,
    /// Whether the replica is recovering, because its disk may have lost synced data. It serves no
    /// client until its peers have sent their data.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[serde(rename = "in_doubt")]
    pub in_recovery: bool,
}

/// The state of a replica with distributed locks and two-phase commit.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct LockFacts {
    /// The number of undecided updates that the replica coordinates.
    pub pending: usize,
    /// The number of keys locked here by a transaction that is not prepared.
    pub locked: usize,
    /// The number of updates that wait here for a lock.
    #[serde(rename = "waiting_for_lock")]
    pub waiting: usize,
    /// The number of prepared keys. They cannot be read before the decision is known.
    pub prepared: usize,
    /// The number of decisions that the replica keeps, since another replica may not have applied
    /// them.
    pub decided: usize,
    /// The number of registers ever locked, deleted ones included.
    pub registers: usize,
    /// Whether the replica is recovering, because its disk may have lost synced data. It serves no
    /// client until its peers have sent their data.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[serde(rename = "in_doubt")]
    pub in_recovery: bool,
}

impl Facts {
    /// The state of the log, if the replica keeps one.
    #[must_use]
    pub const fn log(&self) -> Option<&LogFacts> {
        match self {
            Self::Log(facts) => Some(facts),
            Self::Order(facts) => Some(&facts.log),
            Self::Registers(_)
            | Self::Cells(_)
            | Self::Regions(_)
            | Self::Locks(_)
            | Self::Own(_) => None,
        }
    }

    /// Whether the replica is recovering, because its disk may have lost synced data.
    #[must_use]
    pub(crate) const fn in_recovery(&self) -> bool {
        match self {
            Self::Log(facts) => facts.in_recovery,
            Self::Order(facts) => facts.log.in_recovery,
            Self::Registers(facts) => facts.in_recovery,
            Self::Cells(facts) => facts.in_recovery,
            Self::Regions(facts) => facts.in_recovery,
            Self::Locks(facts) => facts.in_recovery,
            Self::Own(_) => false,
        }
    }

    /// The leader that the replica follows, if the protocol has a leader and the replica knows it.
    #[must_use]
    pub fn leader(&self) -> Option<ReplicaId> {
        self.log().and_then(|facts| facts.leader)
    }

    /// The replica's epoch, or the initial epoch if the protocol has no log.
    #[must_use]
    pub fn epoch(&self) -> Epoch {
        self.log().map(|facts| facts.epoch).unwrap_or_default()
    }
}

/// The store of a replica. Copying takes constant time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Contents {
    /// The state machine of a log.
    Log(StateMachine),
    /// The registers of a leaderless replica.
    Registers(Map<Key, Register>),
    /// The CRDTs of a convergent replica.
    Cells(Map<Key, convergent::Cell>),
    /// Keys with a home region each.
    Regions(Map<Key, Record>),
    /// Keys that are locked at all replicas before they change.
    Locked(Map<Key, locking::Cell>),
    /// A store whose keys cannot be listed, because the protocol is user-defined or the replica
    /// keeps no data.
    Own,
}

impl Contents {
    /// The number of keys with a value.
    #[must_use]
    pub fn keys(&self) -> usize {
        match self {
            Self::Log(store) => {
                let registers = store.registers();
                let registers = match registers.size_hint() {
                    (least, Some(most)) if least == most => least,
                    _ => registers.count(),
                };
                registers - store.reserved()
            }
            Self::Registers(registers) => {
                registers.iter().filter(|(_, register)| holds_something(register)).count()
            }
            Self::Cells(cells) => cells.iter().filter(|(_, cell)| cell.kind().is_some()).count(),
            Self::Regions(records) => {
                records.iter().filter(|(_, record)| record.value().is_some()).count()
            }
            Self::Locked(cells) => cells.iter().filter(|(_, cell)| cell.value.is_some()).count(),
            Self::Own => 0,
        }
    }

    /// Keys with a value after `key`, or all if there is none, in ascending order, with their Redis
    /// types. Takes no time for earlier keys.
    #[must_use]
    pub(crate) fn keys_after<'a>(
        &'a self,
        key: Option<&Key>,
    ) -> Box<dyn Iterator<Item = (&'a Key, &'static str)> + 'a> {
        let string = |key: &'a Key| (key, "string");
        match self {
            Self::Log(store) => Box::new(store.data_after(key).map(move |(key, _)| string(key))),
            Self::Registers(registers) => Box::new(
                registers
                    .after(key)
                    .filter(|(_, register)| holds_something(register))
                    .map(move |(key, _)| string(key)),
            ),
            Self::Cells(cells) => Box::new(
                cells.after(key).filter_map(|(key, cell)| Some((key, type_name(cell.kind()?)))),
            ),
            Self::Regions(records) => Box::new(
                records
                    .after(key)
                    .filter(|(_, record)| record.value().is_some())
                    .map(move |(key, _)| string(key)),
            ),
            Self::Locked(cells) => Box::new(
                cells
                    .after(key)
                    .filter(|(_, cell)| cell.value.is_some())
                    .map(move |(key, _)| string(key)),
            ),
            Self::Own => Box::new(std::iter::empty()),
        }
    }
}

/// The Redis name of a type.
const fn type_name(kind: convergent::Kind) -> &'static str {
    match kind {
        convergent::Kind::Register | convergent::Kind::Counter => "string",
        convergent::Kind::Set => "set",
        convergent::Kind::Text => "text",
    }
}

/// Whether a register holds more than tombstones.
pub(super) fn holds_something(register: &Register) -> bool {
    register.cells.iter().any(|cell| cell.value.is_some())
}
