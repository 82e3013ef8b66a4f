//! Defines the configuration, with one setting (a *policy*) for each design decision. Policies are
//! plain values, which makes it easy to compare two configurations that differ in a single
//! decision.

use crate::{Safeguard, Safeguards};
use holdfast_contract::protocol::Choices;
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};
use serde::Serialize;

/// The first leader.
pub const FIRST_LEADER: ReplicaId = ReplicaId(0);

/// The configuration of a replicated log with one leader at a time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct SingleLeader {
    /// The number of replicas, including those that are not members yet. The controller, if there
    /// is one, is not counted.
    pub replicas: u8,
    /// The initial members.
    pub members: ReplicaSet,
    /// Which replicas must acknowledge an update before it is committed.
    pub ack: AckRule,
    /// What a follower has done with an entry when it acknowledges the entry.
    pub ack_means: AckMeans,
    /// What the leader does when acknowledgements time out.
    pub ack_timeout: AckTimeout,
    /// When followers learn that an entry is committed.
    pub notice: Notice,
    /// Which updates a read may see.
    pub visibility: Visibility,
    /// Which replicas answer reads, and what they check first.
    pub read: ReadRule,
    /// How a new leader is elected.
    pub election: Election,
    /// How a follower that stops answering is removed from the in-sync set.
    pub eviction: Eviction,
    /// What a follower does with entries that the leader does not have.
    pub truncation: Truncation,
    /// Which state a replica saves to disk, and when it syncs that state.
    pub persistence: Persistence,
    /// When a restarted replica assumes that its disk has lost data, and recovers before it takes
    /// part.
    pub rejoin: Rejoin,
    /// Whether members change one at a time, or by joint consensus.
    pub changing: Changing,
    /// Whether a new replica catches up as a learner before it becomes a member.
    pub joining: Joining,
    /// Whether a leader transfers leadership before it shuts down.
    pub leaving: Leaving,
    /// The members that vote and acknowledge, but store only the epoch and position of the latest
    /// entry, and no data.
    pub witnesses: ReplicaSet,
    /// The members that only vote. They store no data and acknowledge nothing, so they vote for a
    /// candidate whatever its log is.
    pub arbiters: ReplicaSet,
    /// How many participants watch the leader and can appoint a new one.
    pub monitors: Monitors,
    /// Whether a leader needs a valid lease to accept updates.
    pub accepting: Accepting,
    /// The lag of a follower, in entries, at which the leader starts to refuse updates. `None` sets
    /// no limit.
    pub lag_limit: Option<u64>,
    /// The largest number of entries in one message.
    pub batch: u16,
    /// The number of applied entries after which a replica takes a snapshot to compact its log.
    /// `None` means never.
    pub compact_after: Option<u64>,
    /// The number of applied entries that compaction leaves in the log, so that a follower that
    /// lags a little needs no snapshot.
    pub compact_keeping: u64,
    /// The safeguards that are switched on. Nodes always run with all of them.
    pub safeguards: Safeguards,
}

impl SingleLeader {
    /// Basic Raft, which is linearizable: a majority commits entries, elects the leader and
    /// confirms reads, and all state is synced before any message is sent. Scenarios are described
    /// by how they differ from this configuration.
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

    /// The id of the controller, if leaders are appointed rather than elected.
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

    /// Whether a candidate needs the votes of a majority, in a new epoch for each election.
    #[must_use]
    pub const fn elects_by_majority(&self) -> bool {
        matches!(self.election, Election::Majority | Election::PreVote)
    }

    /// Whether a leader that shuts down asks a follower to take over.
    #[must_use]
    pub const fn hands_over(&self) -> bool {
        matches!(self.leaving, Leaving::HandsOver) && self.elects_by_majority()
    }

    /// Whether members change by joint consensus. That setting takes effect only if both commits
    /// and elections use majorities.
    #[must_use]
    pub(crate) const fn changes_jointly(&self) -> bool {
        !matches!(self.changing, Changing::OneByOne)
            && self.commits_by_majority()
            && self.elects_by_majority()
    }

    /// Whether every commit needs a majority. A leader that has degraded commits alone.
    pub(crate) const fn commits_by_majority(&self) -> bool {
        matches!(self.ack, AckRule::Majority) && !matches!(self.ack_timeout, AckTimeout::Degrade)
    }

    /// Whether a leader may safely send entries before its own disk has synced them. A crash can
    /// then remove entries from the leader that followers already have. That is safe only if the
    /// leader cannot resume its epoch, and write different entries at the same positions.
    #[must_use]
    pub(crate) const fn can_send_first(&self) -> bool {
        matches!(self.ack, AckRule::Majority) && self.elects_by_majority()
    }

    /// Whether a leader sends entries before they are on its own disk.
    #[must_use]
    pub const fn sends_first(&self) -> bool {
        matches!(self.persistence, Persistence::WhileSending | Persistence::InParallel)
    }

    /// Whether a leader counts its own copy of an entry only after its disk has reported the sync,
    /// as it does for a follower's copy.
    #[must_use]
    pub(crate) const fn awaits_own_disk(&self) -> bool {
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

    /// The ids of the replicas, without the controller.
    pub fn replica_ids(&self) -> impl Iterator<Item = ReplicaId> + use<> {
        (0..self.replicas).map(ReplicaId)
    }

    /// Whether these settings allow a restart to lose entries that the replica has acknowledged.
    #[must_use]
    pub(crate) const fn may_forget(&self) -> bool {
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

/// The acknowledgement rule: which replicas must acknowledge an update before it is committed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum AckRule {
    /// The leader waits for no follower.
    Asynchronous,
    /// The leader waits for any this many followers (semi-synchronous replication).
    Followers(u8),
    /// The leader waits for every member that has not been evicted.
    All,
    /// The leader waits for every replica in the in-sync set, and that set must have at least
    /// `at_least` replicas, the leader included.
    InSync {
        /// The minimum size of the in-sync set. While the set is smaller, the leader refuses
        /// updates.
        at_least: u8,
    },
    /// The leader waits until a majority of the members, itself included, has the update.
    Majority,
}

/// What a follower has done with an entry when it acknowledges the entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum AckMeans {
    /// The follower has passed the entry to its operating system, but may not have synced it.
    Received,
    /// The follower has synced the entry to disk.
    Flushed,
    /// The follower has synced the entry to disk and applied it, so reads at that follower see it.
    Applied,
}

/// What the leader does when acknowledgements do not arrive in time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum AckTimeout {
    /// The leader keeps waiting.
    Block,
    /// The leader falls back to [`AckRule::Asynchronous`] until its followers have caught up.
    Degrade,
    /// The leader replies that the outcome is unknown. Reads do not see the update until it is
    /// committed.
    Indeterminate,
    /// The leader replies that the outcome is unknown, and lets reads see the update. A leader that
    /// restarts lets reads see its whole log.
    Expose,
}

/// When followers learn that an entry is committed. Reads at a follower see the entry only after
/// that.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Notice {
    /// The leader sends its commit index with the next entries, or with the next heartbeat.
    WithNextEntries,
    /// The leader sends its commit index at once, in an extra message.
    AtOnce,
}

/// Which updates a read may see.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Visibility {
    /// Reads see every update in the replica's log, committed or not.
    Appended,
    /// Reads see the updates that have the acknowledgements that the acknowledgement rule requires.
    Acknowledged,
    /// Reads see the updates that have those acknowledgements, and that a majority of the members
    /// has stored.
    Committed,
}

/// The read rule: which replicas answer reads, and what they check first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum ReadRule {
    /// The leader answers without checking that it is still the leader.
    LeaderLocal,
    /// The leader answers while it holds a lease, which means that a majority has promised not to
    /// elect another leader.
    Lease {
        /// How long the lease lasts, in ticks from the moment when the leader asked for it.
        duration: u64,
        /// How long a follower refuses to vote, in ticks from the moment when it granted the lease.
        promise: u64,
    },
    /// The leader answers once a majority has confirmed, after the read arrived, that it is still
    /// the leader (Ongaro, *Consensus*, 2014, §6.4).
    ReadIndex,
    /// Any replica answers at once, from its own applied state.
    FollowerLocal,
    /// Any replica answers if it has applied everything that the client's session has already seen.
    FollowerWithToken,
}

/// How a new leader is elected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Election {
    /// There is no failover: the first leader is never replaced.
    Never,
    /// A follower that times out becomes leader without an election.
    Anyone,
    /// The candidate asks the other members, and becomes leader unless one that answers has a more
    /// up-to-date log. Answering does not stop a member from following the old leader or supporting
    /// another candidate.
    BestReachable,
    /// The candidate needs the vote of every member except the leader that it has timed out on. A
    /// member that has voted no longer follows an earlier leader.
    Fenced,
    /// The candidate needs the votes of a majority, as in Raft.
    Majority,
    /// A controller appoints one of the replicas that its registry lists as in sync, as in Kafka.
    Appointed {
        /// Whether the controller may also appoint a replica that is not in sync, which can lose
        /// committed entries.
        unclean: bool,
    },
    /// Like [`Self::Majority`], with pre-vote and check-quorum. A replica starts an election only
    /// if a majority has lost contact with the leader, and a leader steps down if no majority
    /// answers it.
    PreVote,
}

/// How a follower that stops answering is removed from the in-sync set, which [`AckRule::All`] and
/// [`AckRule::InSync`] wait for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Eviction {
    /// No follower is ever removed from the set.
    Never,
    /// A new leader does not wait for its predecessor. It does not save which replica that was, so
    /// after a restart it waits for every member again, until one is removed from the members.
    Deposed,
    /// The leader removes the follower by itself, without informing any other replica.
    Local,
    /// The leader proposes the removal to the controller. It takes effect once the controller has
    /// recorded it in the registry.
    Registered,
}

/// What a follower does with entries that the leader does not have.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Truncation {
    /// The follower keeps those entries.
    Never,
    /// After a restart, the follower removes all entries that it does not know to be committed
    /// (Kafka before KIP-101).
    HighWatermark,
    /// The follower removes its entries from the first position at which its epoch differs from the
    /// leader's, as in Raft.
    #[choice("epoch")]
    EpochAndPosition,
    /// The follower replaces its whole log by a copy of the leader's.
    Snapshot,
}

/// When a restarted replica assumes that its disk has lost data. It is then recovering: it neither
/// leads, votes nor answers reads until an entry is committed that was appended after the restart.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Rejoin {
    /// The replica never recovers. It assumes that its disk holds everything that was ever synced.
    Trusted,
    /// The replica recovers if synced data is found to be missing.
    InDoubt,
    /// The replica recovers after every restart, even if no data is found to be missing.
    AlwaysInDoubt,
}

/// Which state a replica saves to disk, and when it syncs that state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Persistence {
    /// All durable state is synced before any message or reply is sent.
    BeforeAck,
    /// All durable state is synced first, except that a leader sends its new entries while it syncs
    /// them (Ongaro, *Consensus*, 2014, §10.2.1).
    WhileSending,
    /// A leader sends its new entries while it syncs them, and counts its own disk like a
    /// follower's. A majority of followers can therefore commit an entry before the leader has
    /// synced it.
    InParallel,
    /// All durable state is written, but the operating system decides when to sync it.
    Lazy,
    /// Only the epoch, the vote and the number of restarts are synced. A crash loses the log.
    EpochOnly,
    /// The log is synced, but a crash loses the epoch and the vote.
    LogOnly,
    /// Nothing is saved, so a crash loses all state.
    Nothing,
}

/// Whether members change one at a time, or by joint consensus. Joint consensus requires that both
/// commits and elections use majorities.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Changing {
    /// One member changes at a time. The next change waits until the previous one is committed.
    OneByOne,
    /// Any number of members change by joint consensus. Until the change is committed, every
    /// decision also needs a majority of the old members.
    Jointly,
    /// Members change by joint consensus, but a replica uses a change only once it knows that the
    /// change is committed.
    JointlyOnceCommitted,
}

/// How a new replica becomes a member.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Joining {
    /// The replica counts towards quorums as soon as the entry that adds it is appended, even if
    /// its log is empty.
    AtOnce,
    /// The replica first copies the log as a learner, which does not count towards quorums, and the
    /// leader refuses to add it until it has caught up. The leader also refuses any membership
    /// change unless a majority of the resulting members has answered recently.
    AsLearner,
}

/// What a leader does before it shuts down.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Leaving {
    /// The leader just stops, and the other replicas detect that after an election timeout.
    Silently,
    /// The leader steps down, and asks the follower with the longest log to start an election at
    /// once. This needs elections by a majority.
    HandsOver,
}

/// How many participants watch the leader and can appoint a new one, if leaders are appointed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Monitors {
    /// Only the controller, which keeps the registry, appoints leaders.
    One,
    /// A second monitor also appoints leaders, based on a copy of the registry that may be out of
    /// date.
    Two,
}

/// When a leader accepts updates.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Accepting {
    /// The leader accepts updates whether or not it holds a lease.
    Always,
    /// The leader accepts updates only while its lease is valid, like Patroni's leader key with a
    /// TTL. This needs [`crate::ReadRule::Lease`].
    WhileLeased,
}
