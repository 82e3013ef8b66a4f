//! Defines the state of replicas and of the controller, and the part of it that is saved to disk.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::Replayed;
use holdfast_contract::vocabulary::{
    ClientId, Epoch, Log, LogPosition, Operation, ReplicaId, ReplicaSet, Reply, RequestId,
    StateMachine, Timestamp,
};

/// The epoch of the first leader, replica 0, which leads without an election.
pub const FIRST_EPOCH: Epoch = Epoch(1);

/// The state of one participant, which is a replica, the controller or a monitor.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::renaming::Rename))]
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Participant {
    /// A replica that stores the log and the data.
    Replica(Box<Replica>),
    /// The controller, which appoints leaders and records the in-sync set.
    Controller(Controller),
    /// A member that stores no data. Its log has no entries, and records only the epoch and
    /// position of the last entry that the member acknowledged.
    Witness(Box<Replica>),
    /// A second participant, beside the controller, that watches the leader and can appoint a new
    /// one.
    Monitor(Monitor),
}

/// What a participant has on its disk, and starts from after a crash.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::renaming::Rename))]
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum PersistentState {
    /// The durable state of a replica.
    Replica(Durable),
    /// The durable state of the controller, which is its record of the leader and the in-sync set.
    Controller(Registry),
    /// The durable state of a recovering replica, whose disk may have lost synced data.
    #[serde(rename = "InDoubt")]
    Recovering {
        /// The state that is still on the disk.
        durable: Durable,
        /// The number that distinguishes this recovery from the replica's earlier ones.
        nonce: u64,
    },
}

impl PersistentState {
    /// The durable state of a replica, whether or not it is recovering. `None` for the controller.
    #[must_use]
    pub const fn durable(&self) -> Option<&Durable> {
        match self {
            Self::Replica(durable) | Self::Recovering { durable, .. } => Some(durable),
            Self::Controller(_) => None,
        }
    }

    /// The number that identifies the replica's current recovery from data loss, or `None` if it is
    /// not recovering.
    #[must_use]
    pub const fn recovering(&self) -> Option<u64> {
        match self {
            Self::Recovering { nonce, .. } => Some(*nonce),
            Self::Replica(_) | Self::Controller(_) => None,
        }
    }
}

/// The part of a replica's state that survives a crash.
///
/// The log begins where the snapshot ends: `snapshot.applied` is the base of `log`.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::renaming::Rename))]
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Durable {
    /// The latest epoch that the replica has seen (Raft's `currentTerm`). It never decreases.
    pub epoch: Epoch,
    /// The candidate that the replica voted for in `epoch` (Raft's `votedFor`).
    pub vote: Option<ReplicaId>,
    /// The store that results from all compacted entries. It is empty at first.
    pub snapshot: StateMachine,
    /// The log entries that follow the snapshot.
    pub log: Log,
    /// The commit index at the time of the last save. Only [`crate::Truncation::HighWatermark`]
    /// uses it.
    pub checkpoint: LogPosition,
    /// A number that grows each time the replica starts a recovery, so that a leader can discard
    /// older acknowledgements. It also grows with every restart if a controller appoints leaders,
    /// or if a restart can lose acknowledged entries.
    pub incarnation: u64,
}

impl Durable {
    /// The members that result from all membership changes in the log, committed or not.
    #[must_use]
    pub fn members(&self) -> ReplicaSet {
        let commands = self.log.iter().map(|(_, entry)| &entry.command);
        commands.fold(self.snapshot.members, |members, command| command.members_after(members))
    }
}

/// The whole state of a running replica.
///
/// These invariants hold: `log base <= compacts_to.applied <= exposed.applied <= last position`,
/// and `commit_position <= last position`. `exposed.applied <= commit_position` does not always
/// hold, because with [`crate::Visibility::Appended`] reads see entries before they are committed.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::renaming::Rename))]
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Replica {
    /// The part of the state that survives a crash.
    pub durable: Durable,
    /// The members that result from all membership changes in the log, committed or not.
    pub members: ReplicaSet,
    /// The highest position that the replica knows to be committed (Raft's `commitIndex`).
    #[doc(alias("commit_index", "commitIndex", "high watermark"))]
    pub commit_position: LogPosition,
    /// The store that results from the applied entries. Reads are answered from it.
    pub exposed: StateMachine,
    /// Two values derived from the log: the state that was replayed at the last restart, and the
    /// offset between this replica's clock and the cluster time.
    pub replayed: Replayed,
    /// A copy of the applied state that becomes the next `snapshot` once enough further entries
    /// have been applied.
    pub compacts_to: Option<StateMachine>,
    /// The last leader that the replica knows of, to which it redirects clients. That leader may
    /// have been replaced since.
    pub leader: Option<ReplicaId>,
    /// Whether the replica has heard from this epoch's leader (`Heard`), or has timed out and
    /// collects pre-votes (`Missed`). Only [`crate::Election::PreVote`] uses it.
    pub contact: Contact,
    /// The time at which the replica last confirmed the leader's lease, and so agreed not to vote
    /// for a while. Only leases use it.
    pub promised_at: Timestamp,
    /// The nonce of the current recovery, or none if the replica is not recovering.
    pub recovering: Option<u64>,
    /// Whether the replica is a follower, a candidate or the leader.
    pub role: Role,
}

/// Whether a follower is in contact with the leader of its epoch. Pre-vote depends on this.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::renaming::Rename))]
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Contact {
    /// The follower has not heard from a leader in this epoch.
    #[default]
    None,
    /// The follower has heard from the leader since its last election timeout.
    Heard,
    /// The follower's election timeout has fired. The set holds the members that have granted it a
    /// pre-vote, itself included.
    Missed(ReplicaSet),
}

/// The role of a replica, with the state that only this role has.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::renaming::Rename))]
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    /// The replica copies the leader's log.
    Follower,
    /// The replica has started an election and is collecting votes.
    Candidate(Candidate),
    /// The replica accepts updates and decides their order in the log.
    Leader(Box<Leader>),
}

/// The state of a candidate: whom it has asked for votes, and who has granted one.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::renaming::Rename))]
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Candidate {
    /// The members that take part in this election, the candidate included.
    pub electorate: ReplicaSet,
    /// The members that have granted their vote, the candidate included.
    pub granted: ReplicaSet,
}

/// State that only a leader has.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::renaming::Rename))]
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Leader {
    /// The position of the first entry that this leader appended in its epoch, or 0 for the
    /// cluster's first leader. A leader that resumes its epoch after a restart uses its last
    /// position instead. Once this position is committed, the leader's commit index covers
    /// everything that was committed earlier.
    pub epoch_start: LogPosition,
    /// The store with the whole log applied, including uncommitted entries. The leader uses it to
    /// compute the outcome of an update, and to recognise a retried request.
    pub tip: StateMachine,
    /// The position up to which the leader's own disk has synced the log. Only
    /// [`crate::Persistence::InParallel`] uses it.
    pub synced: LogPosition,
    /// The replication progress of each follower.
    pub followers: BTreeMap<ReplicaId, Progress>,
    /// The in-sync set: the replicas, the leader included, that must all acknowledge an entry under
    /// [`crate::AckRule::All`] and [`crate::AckRule::InSync`]. While the controller has not
    /// answered a proposed change, this is the union of the old set and the proposed set.
    #[doc(alias("ISR"))]
    pub in_sync: ReplicaSet,
    /// The updates whose clients are waiting for a reply, in log order.
    pub pending: Vec<PendingUpdate>,
    /// The followers that have answered since `CheckQuorum` last fired. Without
    /// [`crate::Election::PreVote`], that timer never fires. The set then covers the time since the
    /// last heartbeat if [`crate::Joining::AsLearner`] is set, and is empty otherwise.
    pub heard: ReplicaSet,
    /// The replicas that are copying the log before they become members, or before they return to
    /// the in-sync set. The set is not replicated, so a new leader starts without learners.
    pub learners: ReplicaSet,
    /// The commit index when `CatchUp` was last armed. A learner needs the log up to here to become
    /// a member.
    pub catch_up_to: LogPosition,
    /// Whether the leader has fallen back to asynchronous replication, because acknowledgements
    /// timed out.
    pub degraded: bool,
    /// The reads that are waiting for a majority to confirm that this replica is still the leader.
    pub reads: Vec<PendingRead>,
    /// The reply to each client's latest read, which the leader sends again if the client retries
    /// that read.
    pub served: BTreeMap<ClientId, Reply>,
    /// The latest round of `Confirm` messages that the leader has started.
    pub round: u64,
    /// The in-sync set as the controller last announced it, and the change to that set that the
    /// leader has proposed, if any.
    pub registry: RegistryView,
}

impl Leader {
    /// The position up to which `follower` has acknowledged the log, or 0 if the leader does not
    /// track that follower.
    #[must_use]
    pub fn matched(&self, follower: ReplicaId) -> LogPosition {
        self.followers.get(&follower).map_or(LogPosition::ZERO, |of| of.matched)
    }

    /// The in-sync set without the replicas whose addition is only proposed. The leader waits for a
    /// proposed replica, but must not count it towards the minimum size of the set: the controller
    /// may never accept the proposal, and may appoint another leader in the meantime (Kafka,
    /// KIP-966).
    #[must_use]
    pub const fn surely_in_sync(&self) -> ReplicaSet {
        match self.registry.proposed {
            Some(_) => self.registry.in_sync,
            None => self.in_sync,
        }
    }
}

/// The leader's copy of the in-sync set that the controller has recorded, and any change to it that
/// the leader has proposed.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::renaming::Rename))]
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct RegistryView {
    /// The version number of the latest announcement that the leader has received from the
    /// controller.
    pub version: u64,
    /// The in-sync set in the latest announcement that the leader has received from the controller.
    pub in_sync: ReplicaSet,
    /// The new in-sync set that the leader has proposed, until the controller announces a later
    /// version.
    pub proposed: Option<ReplicaSet>,
}

/// What the leader knows about one follower's log.
///
/// The invariant is `matched < next <= last position + 1`.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::renaming::Rename))]
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Progress {
    /// The position up to which the follower has acknowledged the log (Raft's `matchIndex`).
    #[doc(alias("match_index", "matchIndex"))]
    pub matched: LogPosition,
    /// The position up to which a recovering follower has copied the log. That copy does not count
    /// towards commits. For a witness or arbiter, which never stores entries, it is the last
    /// position of which it was told.
    pub held: LogPosition,
    /// The position of the next entry to send to the follower (Raft's `nextIndex`).
    #[doc(alias("next_index", "nextIndex"))]
    pub next: LogPosition,
    /// The highest incarnation that the follower has reported. That counter grows whenever the
    /// follower may have lost entries.
    pub incarnation: u64,
    /// The latest round of `Confirm` messages that the follower has answered.
    pub round: u64,
    /// The time, by the leader's clock, at which the leader sent the latest `Confirm` that the
    /// follower has answered.
    pub asked_at: Timestamp,
}

/// An update that is in the log, and whose client is waiting for it to be committed.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::renaming::Rename))]
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct PendingUpdate {
    /// The position of the update's entry.
    pub position: LogPosition,
    /// The client that is waiting for the reply.
    pub client: ClientId,
    /// The id of the client's request.
    pub request: RequestId,
}

/// A read that is waiting for a majority to confirm the leader.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::renaming::Rename))]
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct PendingRead {
    /// The client that is waiting for the reply.
    pub client: ClientId,
    /// The id of the client's request.
    pub request: RequestId,
    /// The read operation.
    pub operation: Operation,
    /// The number of the leadership check (a round of `Confirm` messages) that a majority must
    /// answer before this read is served.
    pub round: u64,
}

/// The state of the controller, which appoints leaders and records the in-sync set, as Kafka's
/// controller does.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::renaming::Rename))]
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Controller {
    /// The record of the epoch, the leader and the in-sync set. It is the controller's only state,
    /// and is saved to disk after every change.
    pub registry: Registry,
}

/// The state of a second monitor, which can appoint leaders but has only a copy of the controller's
/// record of the leader and the in-sync set.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::renaming::Rename))]
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Monitor {
    /// The controller's record of the leader and the in-sync set, as the monitor last received it.
    pub seen: Registry,
}

/// The controller's record of the leader and of the replicas that may succeed it. A real system
/// would keep it in a coordination service.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::renaming::Rename))]
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Registry {
    /// The epoch in which the controller last appointed or removed a leader.
    pub epoch: Epoch,
    /// A number that grows by 1 whenever the controller changes this record.
    pub version: u64,
    /// The current leader, if there is one.
    pub leader: Option<ReplicaId>,
    /// The in-sync set: the replicas that hold every committed entry, and must acknowledge each new
    /// entry before it is committed.
    pub in_sync: ReplicaSet,
    /// The replicas that have left the in-sync set but still hold every committed entry, because
    /// the set has been too small to commit anything since. KIP-966 calls them eligible leader
    /// replicas.
    pub eligible: ReplicaSet,
    /// The latest incarnation (number of restarts) that each replica has reported to the
    /// controller.
    pub incarnations: BTreeMap<ReplicaId, u64>,
}

/// The timers of replicas and of the controller.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::protocol::Kinds))]
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::renaming::Rename))]
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Timer {
    /// The heartbeat interval: a leader resends unacknowledged entries, and the controller
    /// announces the leader and the in-sync set again.
    Heartbeat,
    /// The election timeout: a follower has not heard from the leader, or a candidate has not
    /// received enough votes.
    Suspect,
    /// With `election best-reachable`, a candidate stops waiting for the members that have not
    /// answered.
    Decide,
    /// A leader has waited too long for the acknowledgements of an update.
    AckTimeout,
    /// A leader has not heard from this follower for too long, and may remove it from the in-sync
    /// set.
    Evict(ReplicaId),
    /// The controller has not heard from the leader for too long, and tries to appoint this replica
    /// instead.
    Appoint(ReplicaId),
    /// A leader checks that a majority has answered it since this timer last fired.
    CheckQuorum,
    /// A leader is about to shut down, and transfers leadership to this replica.
    HandOver(ReplicaId),
    /// Learners have had one election timeout to copy the entries that were committed before.
    CatchUp,
}
