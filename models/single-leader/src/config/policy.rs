//! The configuration: one policy for each decision. Policies are values, so that two configurations can
//! differ in a single policy.

use crate::{Safeguard, Safeguards};
use holdfast_contract::protocol::Choices;
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};
use serde::Serialize;

/// A replicated log with one leader at a time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct SingleLeader {
    /// How many replicas there are, members or not. The controller, if there is one, comes on top.
    pub replicas: u8,
    /// The initial members.
    pub members: ReplicaSet,
    /// Acknowledgement rule: which acknowledgements an update waits for.
    pub ack: AckRule,
    /// Meaning of a follower's acknowledgement.
    pub ack_means: AckMeans,
    /// What the leader does when acknowledgements time out.
    pub ack_timeout: AckTimeout,
    /// When followers learn that an entry is acknowledged.
    pub notice: Notice,
    /// Which updates a read may see.
    pub visibility: Visibility,
    /// Read rule: which replica answers a read, and what it checks first.
    pub read: ReadRule,
    /// How a new leader is elected.
    pub election: Election,
    /// How a silent follower leaves the set that acknowledgements wait for.
    pub eviction: Eviction,
    /// What a follower does with entries that the leader does not have.
    pub truncation: Truncation,
    /// Durability: what is persisted, and whether it is synced.
    pub persistence: Persistence,
    /// How far a restarted replica trusts its disk.
    pub rejoin: Rejoin,
    /// How many members change at once.
    pub changing: Changing,
    /// How a replica joins the members.
    pub joining: Joining,
    /// What a leader does before it stops.
    pub leaving: Leaving,
    /// Members that vote and acknowledge by epoch and position, and keep no data.
    pub witnesses: ReplicaSet,
    /// Members that vote for any candidate, and neither acknowledge nor keep data.
    pub arbiters: ReplicaSet,
    /// How many participants appoint leaders.
    pub monitors: Monitors,
    /// When a leader accepts updates.
    pub accepting: Accepting,
    /// How many entries a follower may lag before updates are refused.
    pub lag_limit: Option<u64>,
    /// How many entries one message carries at most.
    pub batch: u16,
    /// After how many applied entries the log is compacted into a snapshot.
    pub compact_after: Option<u64>,
    /// How many applied entries the log keeps all the same, for followers that are a little behind.
    pub compact_keeping: u64,
    /// The safeguards that are on. A node has all of them.
    pub safeguards: Safeguards,
}

impl SingleLeader {
    /// Majority acknowledgement and election, reads confirmed by a majority, everything synced first:
    /// linearizable. Scenarios say how they differ from it.
    #[must_use]
    pub const fn majority(replicas: u8) -> Self {
        Self {
            replicas,
            members: ReplicaSet::first(replicas),
            ack: AckRule::Majority,
            ack_means: AckMeans::Flushed,
            ack_timeout: AckTimeout::Block,
            notice: Notice::WithNextEntries,
            visibility: Visibility::Acknowledged,
            read: ReadRule::ReadIndex,
            election: Election::Majority,
            eviction: Eviction::Never,
            truncation: Truncation::EpochAndPosition,
            persistence: Persistence::BeforeAck,
            rejoin: Rejoin::Trusted,
            changing: Changing::OneByOne,
            joining: Joining::AtOnce,
            leaving: Leaving::Silently,
            witnesses: ReplicaSet::EMPTY,
            arbiters: ReplicaSet::EMPTY,
            monitors: Monitors::One,
            accepting: Accepting::Always,
            lag_limit: None,
            batch: 64,
            compact_after: None,
            compact_keeping: 0,
            safeguards: Safeguards::ALL,
        }
    }

    /// The participant that keeps the registry, where leaders are appointed.
    #[must_use]
    pub const fn controller(&self) -> Option<ReplicaId> {
        match self.election {
            Election::Appointed { .. } => Some(ReplicaId(self.replicas)),
            Election::Never
            | Election::Anyone
            | Election::BestReachable
            | Election::Fenced
            | Election::Majority
            | Election::PreVote => None,
        }
    }

    /// Whether a majority of votes elects, in a newer epoch each time.
    #[must_use]
    pub const fn elects_by_majority(&self) -> bool {
        matches!(self.election, Election::Majority | Election::PreVote)
    }

    /// Whether a leader that stops asks a follower to take over.
    #[must_use]
    pub const fn hands_over(&self) -> bool {
        matches!(self.leaving, Leaving::HandsOver) && self.elects_by_majority()
    }

    /// Whether members change by joint consensus, which is made of majorities.
    #[must_use]
    pub const fn changes_jointly(&self) -> bool {
        !matches!(self.changing, Changing::OneByOne)
            && matches!(self.ack, AckRule::Majority)
            && self.elects_by_majority()
    }

    /// Whether a leader may safely send entries before they are on its own disk. If a crash takes them from it, only a
    /// leader of a newer epoch may fill their positions.
    #[must_use]
    pub const fn can_send_first(&self) -> bool {
        matches!(self.ack, AckRule::Majority) && self.elects_by_majority()
    }

    /// Whether a leader sends entries before they are on its own disk.
    #[must_use]
    pub const fn sends_first(&self) -> bool {
        matches!(self.persistence, Persistence::WhileSending | Persistence::InParallel)
    }

    /// Whether a leader waits for its own disk as for a follower.
    #[must_use]
    pub const fn awaits_own_disk(&self) -> bool {
        matches!(self.persistence, Persistence::InParallel)
    }

    /// Whether every replica answers reads from its own store.
    #[must_use]
    pub const fn reads_anywhere(&self) -> bool {
        match self.read {
            ReadRule::FollowerLocal | ReadRule::FollowerWithToken => true,
            ReadRule::LeaderLocal | ReadRule::Lease { .. } | ReadRule::ReadIndex => false,
        }
    }

    /// The replicas of the log, without the controller.
    pub fn replica_ids(&self) -> impl Iterator<Item = ReplicaId> + use<> {
        (0..self.replicas).map(ReplicaId)
    }

    /// Whether a replica that restarts may have lost what it had acknowledged.
    #[must_use]
    pub const fn may_forget(&self) -> bool {
        matches!(self.persistence, Persistence::Lazy | Persistence::EpochOnly)
            || matches!(self.ack_means, AckMeans::Received)
            || matches!(self.truncation, Truncation::HighWatermark)
    }

    /// Whether `safeguard` is on.
    #[must_use]
    pub const fn has(&self, safeguard: Safeguard) -> bool {
        self.safeguards.contain(safeguard)
    }
}

/// Acknowledgement rule: which acknowledgements an update waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum AckRule {
    /// The leader's alone.
    Asynchronous,
    /// That of any so many followers (semi-synchronous).
    Followers(u8),
    /// That of every member that has not been evicted.
    All,
    /// That of every replica in sync, and of no fewer replicas than `at_least`, the leader included.
    InSync {
        /// Below this many, updates are refused.
        at_least: u8,
    },
    /// That of a majority of the members, the leader included.
    Majority,
}

/// Meaning of a follower's acknowledgement.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum AckMeans {
    /// It has the entry, and its operating system has been told to keep it.
    Received,
    /// The entry is on stable storage.
    Flushed,
    /// The entry is on stable storage, and the follower's own readers see it.
    Applied,
}

/// Reaction of the leader when acknowledgements time out.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum AckTimeout {
    /// It waits.
    Block,
    /// It goes on alone, as if the rule were [`AckRule::Asynchronous`], until its followers have
    /// caught up.
    Degrade,
    /// It tells the client that the outcome is indeterminate, and does not show the update to readers
    /// yet.
    Indeterminate,
    /// It tells the client that the outcome is indeterminate, and shows the update to readers. A leader that restarts
    /// shows its whole log.
    Expose,
}

/// When followers learn that an entry is acknowledged. Reads at followers wait for that.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Notice {
    /// With the next entries, or the next heartbeat.
    WithNextEntries,
    /// At once, in a message of its own.
    AtOnce,
}

/// Which updates a read may see.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Visibility {
    /// The updates in the log.
    Appended,
    /// The updates that satisfy the acknowledgement rule.
    Acknowledged,
    /// The updates that a majority of the members holds, independent of the acknowledgement rule.
    Committed,
}

/// Read rule: which replica answers a read, and what it checks first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum ReadRule {
    /// The leader, without asking whether it still leads.
    LeaderLocal,
    /// The leader, while a majority has promised to elect no other leader. Both in ticks.
    Lease {
        /// How long the leader relies on a promise, from when it asked for it.
        duration: u64,
        /// How long a follower keeps its promise, from when it gave it.
        promise: u64,
    },
    /// The leader, once a majority has confirmed after the read arrived that it still leads
    /// (Ongaro, *Consensus*, 2014, §6.4).
    ReadIndex,
    /// Any replica, at once.
    FollowerLocal,
    /// Any replica that has applied what the session has seen.
    FollowerWithToken,
}

/// How a new leader is elected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Election {
    /// Never: the first leader stays.
    Never,
    /// A follower that times out becomes leader without an election.
    Anyone,
    /// The candidate asks all members, and becomes leader unless a member that answers has a longer log.
    /// Its request binds no voter.
    BestReachable,
    /// The candidate needs a promise from every member but the leader it suspects. A member that promises
    /// follows no older leader.
    Fenced,
    /// The candidate needs a promise from a majority.
    Majority,
    /// A controller appoints one of the replicas that its registry knows to be in sync.
    Appointed {
        /// Whether it may appoint one that is not.
        unclean: bool,
    },
    /// As [`Self::Majority`], with pre-vote and check-quorum: a replica stands once a majority misses the leader,
    /// and a leader that no majority answers steps down.
    PreVote,
}

/// How a silent follower leaves the set that [`AckRule::All`] and [`AckRule::InSync`] wait for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Eviction {
    /// It does not.
    Never,
    /// A new leader does not wait for the one it replaced. It does not persist which one that was: after
    /// a restart it waits for every member until one is removed.
    Deposed,
    /// The leader drops a silent follower, without telling any other replica.
    Local,
    /// The leader proposes to drop a silent follower. This takes effect in the controller's registry.
    Registered,
}

/// Truncation: the treatment of entries that the leader does not have.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Truncation {
    /// It keeps them.
    Never,
    /// After a restart it drops all that it does not know to be committed (Kafka before KIP-101).
    HighWatermark,
    /// It drops what follows the first entry whose epoch differs from the leader's at that position.
    #[choice("epoch")]
    EpochAndPosition,
    /// It drops its whole log for a copy of the leader's.
    Snapshot,
}

/// How far a restarted replica trusts its disk. In doubt it neither votes nor acknowledges, until an entry
/// that was appended after its return is committed without it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Rejoin {
    /// It trusts the disk to hold all that was ever synced.
    Trusted,
    /// It trusts the disk, unless something is found to be missing.
    InDoubt,
    /// It is in doubt after every restart, even if nothing is found to be missing.
    AlwaysInDoubt,
}

/// Durability: what is persisted, and whether it is synced.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Persistence {
    /// Everything, on stable storage, before any message or reply is sent.
    BeforeAck,
    /// The same, except that a leader syncs its own entries while it sends them (Ongaro, *Consensus*, 2014, §10.2.1).
    WhileSending,
    /// The same, and the leader counts its own disk as that of a follower: a majority of other disks is enough.
    InParallel,
    /// Everything, but the operating system decides when.
    Lazy,
    /// The epoch, the vote and the number of restarts, on stable storage. The log is lost.
    EpochOnly,
    /// The log, on stable storage. The epoch and the vote are lost.
    LogOnly,
    /// Nothing.
    Nothing,
}

/// How many members change at once. Joint consensus needs majorities that acknowledge and elect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Changing {
    /// One: the next change waits until the last one is committed.
    OneByOne,
    /// Any number, by joint consensus: until a change is committed, a majority of the members before it agrees, too.
    Jointly,
    /// Jointly, but a change counts only at replicas that know that it is committed.
    JointlyOnceCommitted,
}

/// How a replica joins the members.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Joining {
    /// It counts from the moment its addition is appended, even with an empty log.
    AtOnce,
    /// It copies the log as a learner, which counts for nothing. Its addition is refused until it has caught up. Any
    /// change is refused unless a majority of the new members has answered lately.
    AsLearner,
}

/// What a leader does before it stops.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Leaving {
    /// Nothing: the others miss it after an election timeout.
    Silently,
    /// It steps down, and asks the follower with the longest log to stand at once, where majorities elect.
    HandsOver,
}

/// How many participants appoint leaders, where a registry names them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Monitors {
    /// The controller, which keeps the registry.
    One,
    /// The controller, and a monitor that may have seen an older registry.
    Two,
}

/// When a leader accepts updates.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Accepting {
    /// Always.
    Always,
    /// While its lease runs: a key with an end, as in Patroni. Needs [`crate::ReadRule::Lease`].
    WhileLeased,
}
