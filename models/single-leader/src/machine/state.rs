//! State of the participants: what they know, and what they persist.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::Replayed;
use holdfast_contract::vocabulary::{
    ClientId, Epoch, Log, LogPosition, Operation, ReplicaId, ReplicaSet, Reply, RequestId,
    StateMachine, Timestamp,
};

/// The epoch of the first leader, replica 0, which leads without an election.
pub const FIRST_EPOCH: Epoch = Epoch(1);

/// The first leader.
pub const FIRST_LEADER: ReplicaId = ReplicaId(0);

/// State of one participant.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::renaming::Rename))]
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Participant {
    /// A replica of the log.
    Replica(Box<Replica>),
    /// The controller, which keeps the registry.
    Controller(Controller),
    /// A member that keeps no data. Its log is empty, and begins after the last entry that it acknowledged.
    Witness(Box<Replica>),
    /// A second monitor of the leader, beside the controller.
    Monitor(Monitor),
}

/// Durable state of one participant.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::renaming::Rename))]
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Remembered {
    /// A replica of the log.
    Replica(Durable),
    /// The controller, which keeps the registry.
    Controller(Registry),
    /// A replica of the log that may have forgotten part of what it had synced.
    InDoubt {
        /// The durable state that is left.
        durable: Durable,
        /// Tells this return from all others.
        nonce: u64,
    },
}

impl Remembered {
    /// The durable state of a replica, in doubt or not.
    #[must_use]
    pub const fn durable(&self) -> Option<&Durable> {
        match self {
            Self::Replica(durable) | Self::InDoubt { durable, .. } => Some(durable),
            Self::Controller(_) => None,
        }
    }

    /// The nonce of the return since which a replica is in doubt, if it is.
    #[must_use]
    pub const fn doubt(&self) -> Option<u64> {
        match self {
            Self::InDoubt { nonce, .. } => Some(*nonce),
            Self::Replica(_) | Self::Controller(_) => None,
        }
    }
}

/// Durable state of a replica.
///
/// `snapshot.applied` is the base of `log`.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::renaming::Rename))]
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Durable {
    /// The highest epoch that the replica has taken part in. Never decreases.
    pub epoch: Epoch,
    /// The candidate that it voted for in that epoch.
    pub vote: Option<ReplicaId>,
    /// The store at the base of the log.
    pub snapshot: StateMachine,
    /// The log after the base.
    pub log: Log,
    /// The commit index when it last persisted. Kept for [`crate::Truncation::HighWatermark`] alone.
    pub checkpoint: LogPosition,
    /// How often it has returned in doubt, or a higher number. It counts every restart where leaders are appointed, or
    /// where a restart may lose what was acknowledged.
    pub incarnation: u64,
}

impl Durable {
    /// The members as of the last entry of the log.
    #[must_use]
    pub fn members(&self) -> ReplicaSet {
        let commands = self.log.iter().map(|(_, entry)| &entry.command);
        commands.fold(self.snapshot.members, |members, command| command.members_after(members))
    }
}

/// State of a replica.
///
/// `log base <= compacts_to.applied <= exposed.applied <= last position` and `commit_position <= last
/// position`. `exposed.applied <= commit_position` does not always hold: with
/// [`crate::Visibility::Appended`], readers see entries before they are acknowledged.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::renaming::Rename))]
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Replica {
    /// Its durable state.
    pub durable: Durable,
    /// The members as of the last entry of the log.
    pub members: ReplicaSet,
    /// Commit index: the highest position known to be committed.
    #[doc(alias("commit_index", "commitIndex", "high watermark"))]
    pub commit_position: LogPosition,
    /// The store as reads see it.
    pub exposed: StateMachine,
    /// The log that it had when it restarted, replayed; and when it saw the last timestamp in its log.
    pub replayed: Replayed,
    /// The store that the log is compacted to once enough entries follow it.
    pub compacts_to: Option<StateMachine>,
    /// The replica that it last recognised as the leader. Another one may have replaced it since.
    pub leader: Option<ReplicaId>,
    /// Whether it has `Heard` or `Missed` the leader of its epoch. Kept for [`crate::Election::PreVote`] alone.
    pub contact: Contact,
    /// When it last promised the leader to elect no other. Kept for leases alone.
    pub promised_at: Timestamp,
    /// Set while its disk may have forgotten part of what was synced: the nonce of its return.
    pub doubt: Option<u64>,
    /// Follower, candidate or leader.
    pub role: Role,
}

/// What a follower hears of the leader of its epoch.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::renaming::Rename))]
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Contact {
    /// Nothing in this epoch.
    #[default]
    None,
    /// It has heard from the leader since its last election timeout.
    Heard,
    /// It misses the leader. So do these members, itself included: its pre-votes.
    Missed(ReplicaSet),
}

/// Role of a replica, with the state that only this role has.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::renaming::Rename))]
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    /// It copies the leader's log.
    Follower,
    /// It asks to lead.
    Candidate(Candidate),
    /// It orders updates.
    Leader(Box<Leader>),
}

/// Votes for a candidate.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::renaming::Rename))]
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Candidate {
    /// The members that must agree, the candidate included.
    pub electorate: ReplicaSet,
    /// The members that have agreed, the candidate included.
    pub granted: ReplicaSet,
}

/// State that only a leader has.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::renaming::Rename))]
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Leader {
    /// The position of its first entry. If it has led its epoch before, that of the last entry from then. Once that is
    /// acknowledged, the leader knows every entry that was acknowledged earlier.
    pub epoch_start: LogPosition,
    /// The store after the last entry of the log: the results of updates before they are acknowledged.
    pub tip: StateMachine,
    /// The position up to which its own disk has synced the log. Kept for [`crate::Persistence::InParallel`] alone.
    pub synced: LogPosition,
    /// The progress of each follower.
    pub followers: BTreeMap<ReplicaId, Progress>,
    /// The replicas that [`crate::AckRule::All`] and [`crate::AckRule::InSync`] wait for, the leader
    /// included. While a proposal is under way, the registered set and the proposed one.
    #[doc(alias("ISR"))]
    pub in_sync: ReplicaSet,
    /// Updates whose clients wait, in the order of the log.
    pub pending: Vec<PendingUpdate>,
    /// The followers that have answered since the last check of the quorum. Without [`crate::Election::PreVote`], since
    /// the last heartbeat with [`crate::Joining::AsLearner`], and else empty.
    pub heard: ReplicaSet,
    /// Learners: replicas that copy the log before they become members. The next leader knows none of them.
    pub learners: ReplicaSet,
    /// Whether it has stopped waiting for acknowledgements.
    pub degraded: bool,
    /// Reads that wait for a confirmation.
    pub reads: Vec<PendingRead>,
    /// The last read of each client that it has answered after a confirmation, and how: a client
    /// that lost the answer may ask once more.
    pub served: BTreeMap<ClientId, Reply>,
    /// The last confirmation it has asked for.
    pub round: u64,
    /// The registry's version, and the in-sync set it has proposed to replace it.
    pub registry: RegistryView,
}

impl Leader {
    /// How much of the log `follower` has acknowledged.
    #[must_use]
    pub fn matched(&self, follower: ReplicaId) -> LogPosition {
        self.followers.get(&follower).map_or(LogPosition::ZERO, |of| of.matched)
    }

    /// The replicas that are certainly in sync. A replica that is only proposed is waited for and does
    /// not count: the registry may never accept it, and appoint another leader meanwhile (Kafka,
    /// KIP-966).
    #[must_use]
    pub const fn surely_in_sync(&self) -> ReplicaSet {
        match self.registry.proposed {
            Some(_) => self.registry.in_sync,
            None => self.in_sync,
        }
    }
}

/// The leader's view of the registry.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::renaming::Rename))]
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct RegistryView {
    /// The version it knows.
    pub version: u64,
    /// The in-sync set of that version.
    pub in_sync: ReplicaSet,
    /// The in-sync set that it has proposed against that version, while unanswered.
    pub proposed: Option<ReplicaSet>,
}

/// Replication progress of one follower.
///
/// `matched < next <= last position + 1`.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::renaming::Rename))]
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Progress {
    /// The follower has acknowledged the log up to here.
    #[doc(alias("match_index", "matchIndex"))]
    pub matched: LogPosition,
    /// The follower needs no entries up to here, which is no acknowledgement: it held them in doubt, or keeps no data.
    pub held: LogPosition,
    /// The first position not yet sent.
    #[doc(alias("next_index", "nextIndex"))]
    pub next: LogPosition,
    /// How often the follower has restarted, as far as the leader knows.
    pub incarnation: u64,
    /// The last confirmation it has given.
    pub round: u64,
    /// When that was asked for, by the leader's clock.
    pub asked_at: Timestamp,
}

/// An update whose client waits.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::renaming::Rename))]
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct PendingUpdate {
    /// Where the update is in the log.
    pub position: LogPosition,
    /// The client that waits.
    pub client: ClientId,
    /// Its request.
    pub request: RequestId,
}

/// A read that waits for the leader to be confirmed.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::renaming::Rename))]
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct PendingRead {
    /// The client that waits.
    pub client: ClientId,
    /// Its request.
    pub request: RequestId,
    /// The read operation.
    pub operation: Operation,
    /// The confirmation that it waits for.
    pub round: u64,
}

/// The controller, which keeps the registry.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::renaming::Rename))]
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Controller {
    /// All it knows, and all of it durable.
    pub registry: Registry,
}

/// A monitor that does not keep the registry itself.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::renaming::Rename))]
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Monitor {
    /// The latest registry that it has seen.
    pub seen: Registry,
}

/// Registry: one replicated record of the leader and its possible successors, as in a coordination service.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::renaming::Rename))]
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Registry {
    /// The epoch of the latest appointment.
    pub epoch: Epoch,
    /// Counts every change.
    pub version: u64,
    /// The current leader, if there is one.
    pub leader: Option<ReplicaId>,
    /// In-sync set: the replicas that hold every acknowledged entry, and must hold the next ones.
    pub in_sync: ReplicaSet,
    /// Replicas that left the in-sync set and still hold every acknowledged entry, because none could be
    /// acknowledged since (KIP-966's eligible leader replicas).
    pub eligible: ReplicaSet,
    /// How often each replica has restarted, as far as it has registered.
    pub incarnations: BTreeMap<ReplicaId, u64>,
}

/// Timers of replicas and of the controller.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::protocol::Kinds))]
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::renaming::Rename))]
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Timer {
    /// A leader repeats what followers have not acknowledged, the controller what it announced.
    Heartbeat,
    /// A follower has heard nothing from its leader, a candidate nothing from its electorate.
    Suspect,
    /// A candidate has waited long enough for answers.
    Decide,
    /// A leader has waited long enough for acknowledgements.
    AckTimeout,
    /// A leader has heard nothing from this follower.
    Evict(ReplicaId),
    /// The controller has heard nothing from the leader, and this replica is its choice.
    Appoint(ReplicaId),
    /// A leader counts the followers that have answered since the last time.
    CheckQuorum,
    /// A leader is about to stop, and this replica is its choice.
    HandOver(ReplicaId),
}
