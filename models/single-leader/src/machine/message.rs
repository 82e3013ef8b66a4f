//! Defines the messages between replicas, and between replicas and the controller.
//!
//! ```text
//! replication  leader     --Append-->           follower    new entries; also sent on each heartbeat
//!              follower   --Appended-->         leader      the logs match up to this position
//!              follower   --NotAppended-->      leader      they do not match: resend from here, or send a snapshot
//!              leader     --Snapshot-->         follower    the snapshot and the whole log; answered by Appended
//! recovery     follower   --AppendedInDoubt-->  leader      the logs match, but the follower is recovering
//!              leader     --Remind-->           follower    the follower has acknowledged more than it has
//!              leader     --Readmit-->          follower    outside Raft, ends the follower's recovery
//! election     candidate  --RequestVote-->      member      asks for a vote
//!              member     --Vote-->             candidate   answers that request
//!              follower   --PreVote-->          member      asks whether the member would vote for the follower
//!              member     --PreVoted-->         follower    the member would
//!              leader     --TakeOver-->         follower    asks the follower to start an election at once
//!              replica    --NewerEpoch-->       replica     spreads an epoch that the receiver may have missed
//! reads        leader     --Confirm-->          member      asks whether the sender is still the leader
//!              member     --Confirmed-->        leader      the member knows of no later epoch
//! registry     leader     --Propose-->          controller  proposes a new in-sync set
//!              replica    --Register-->         controller  reports a restart
//!              controller --Announce-->         replica     the current leader and in-sync set
//! ```
//!
//! The first field of every message between replicas is the sender's epoch. A message of a later
//! epoch makes its receiver a follower in that epoch. There are two main exceptions: a replica
//! ignores a sender that was removed from the members, and it ignores candidates for a fixed time
//! after it has confirmed a leader's lease.
//!
//! A message of an earlier epoch is dropped without an answer. Raft answers such a message, so that
//! its sender steps down sooner (§5.1). Here the sender instead hears from the new leader, or from
//! a replica whose election timeout fires. The benefit is that a stale message has no effect, even
//! if it arrives a week late.

use serde::{Deserialize, Serialize};

use crate::Registry;
use holdfast_contract::vocabulary::{
    Epoch, LogEntry, LogId, LogPosition, ReplicaSet, Sequence, StateMachine, Timestamp,
};

/// A message between replicas, or between a replica and the controller.
#[derive(holdfast_contract::protocol::Kinds)]
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::renaming::Rename))]
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Message {
    /// The leader sends a follower the `entries` that come after `previous`, and its commit index
    /// (Raft's `AppendEntries`). Without entries, the message is a heartbeat.
    #[doc(alias("AppendEntries"))]
    Append {
        /// The leader's epoch.
        epoch: Epoch,
        /// The log id of the entry just before `entries` (Raft's `prevLogTerm` and `prevLogIndex`).
        previous: LogId,
        /// The entries to append.
        entries: Vec<LogEntry>,
        /// The position up to which the follower may apply the log, normally the leader's commit
        /// index.
        commit: LogPosition,
        /// The leader's incarnation, by which a follower recognises a message from before the
        /// leader lost its disk.
        incarnation: u64,
    },
    /// A follower acknowledges that its log matches the leader's up to `position`.
    /// [`crate::AckMeans`] decides whether the follower has synced those entries by then.
    Appended {
        /// The leader's epoch.
        epoch: Epoch,
        /// The position up to which the two logs match.
        position: LogPosition,
        /// A counter that grows whenever the follower may have lost entries. The leader discards
        /// acknowledgements that carry an older value.
        incarnation: u64,
    },
    /// A follower rejects an `Append` that does not continue its log, and asks for the entries
    /// after `resume`.
    NotAppended {
        /// The leader's epoch.
        epoch: Epoch,
        /// The position after which the leader should resend entries. `None` asks for a snapshot.
        resume: Option<LogPosition>,
        /// The follower's incarnation, a counter that grows whenever the follower may have lost
        /// entries.
        incarnation: u64,
    },
    /// The leader sends a follower its snapshot and all entries after it (Raft's
    /// `InstallSnapshot`).
    #[doc(alias("InstallSnapshot"))]
    Snapshot {
        /// The leader's epoch.
        epoch: Epoch,
        /// The leader's snapshot, which is the key-value state that results from all compacted
        /// entries.
        snapshot: StateMachine,
        /// All entries of the leader's log after the snapshot.
        entries: Sequence<LogEntry>,
        /// The position up to which the follower may apply the log, normally the leader's commit
        /// index.
        commit: LogPosition,
        /// The leader's incarnation, by which a follower recognises a message from before the
        /// leader lost its disk.
        incarnation: u64,
    },
    /// A candidate asks a member for its vote, and gives its last log id in `last`.
    RequestVote {
        /// The epoch in which the candidate wants to become leader.
        epoch: Epoch,
        /// The epoch and position of the candidate's last log entry.
        last: LogId,
        /// The candidate's incarnation. A candidate that has lost its disk may start a second
        /// election in one epoch, and this number distinguishes the two.
        incarnation: u64,
    },
    /// A member answers a candidate's request for a vote. If elections need only a majority, a
    /// refusal is not sent.
    Vote {
        /// The epoch of the election.
        epoch: Epoch,
        /// Whether the member votes for the candidate.
        granted: bool,
        /// The incarnation in the `RequestVote` that this message answers.
        incarnation: u64,
    },
    /// Before it answers reads, the leader asks a member to confirm that no later leader exists
    /// (Raft's read index).
    Confirm {
        /// The leader's epoch.
        epoch: Epoch,
        /// The sequence number of this leadership check. The leader sends the same number to all
        /// members, and their answers repeat it.
        round: u64,
        /// The leader's clock when it sent this message, or 0 without leases. The answer repeats
        /// it, and a lease is counted from this time.
        asked_at: Timestamp,
    },
    /// A member confirms that it knows of no later epoch than the leader's.
    Confirmed {
        /// The leader's epoch.
        epoch: Epoch,
        /// The sequence number of the leadership check (`Confirm`) that this message answers.
        round: u64,
        /// The time at which the leader sent the `Confirm` that this message answers, by the
        /// leader's clock.
        asked_at: Timestamp,
    },
    /// The leader asks the controller to replace the in-sync set.
    Propose {
        /// The version of the controller's state that the proposal is based on. Appointing a leader
        /// raises the version, so a deposed leader's proposal has an old version and is rejected.
        version: u64,
        /// The proposed in-sync set.
        in_sync: ReplicaSet,
    },
    /// A replica reports to the controller that it has restarted.
    Register {
        /// The replica's incarnation, which counts its restarts.
        incarnation: u64,
        /// Whether the replica may have lost entries that it had acknowledged.
        unclean: bool,
    },
    /// The controller sends a replica its registry, which names the current epoch, leader and
    /// in-sync set.
    Announce(Registry),
    /// A recovering follower reports that its log matches up to `position`. The report does not
    /// count as an acknowledgement.
    AppendedInDoubt {
        /// The leader's epoch.
        epoch: Epoch,
        /// The position up to which the two logs match.
        position: LogPosition,
        /// The follower's incarnation, a counter that grows whenever the follower may have lost
        /// entries.
        incarnation: u64,
        /// The number that identifies the follower's recovery from data loss. The leader has to
        /// write this number to the log.
        nonce: u64,
    },
    /// A follower whose election timeout has fired asks a member whether it would vote for that
    /// follower.
    PreVote {
        /// The sender's current epoch. A pre-vote does not increment it.
        epoch: Epoch,
        /// The epoch and position of the sender's last log entry.
        last: LogId,
    },
    /// A member answers that it would vote for the follower. The answer does not bind the member.
    PreVoted {
        /// The epoch of the `PreVote` that this message answers.
        epoch: Epoch,
    },
    /// A leader that is about to shut down asks a follower to start an election at once (Raft's
    /// `TimeoutNow`).
    TakeOver {
        /// The leader's epoch.
        epoch: Epoch,
        /// The epoch and position of the leader's last log entry. A follower whose log is less up
        /// to date ignores the message, and waits for its election timeout.
        last: LogId,
    },
    /// A replica tells another one its epoch, so that a leader or candidate of an earlier epoch
    /// stops waiting for it.
    NewerEpoch {
        /// The sender's epoch.
        epoch: Epoch,
    },
    /// The leader reminds a follower of what it has acknowledged. A follower whose log is shorter
    /// learns from this that its disk has lost data.
    Remind {
        /// The leader's epoch.
        epoch: Epoch,
        /// The position that the follower has acknowledged.
        position: LogPosition,
        /// The follower's incarnation in that acknowledgement.
        incarnation: u64,
    },
    /// The leader ends a follower's recovery, where the commit index cannot show that it is over.
    Readmit {
        /// The leader's epoch.
        epoch: Epoch,
        /// The position up to which the follower has reported that the two logs match.
        position: LogPosition,
        /// The follower's incarnation in that report.
        incarnation: u64,
    },
}
