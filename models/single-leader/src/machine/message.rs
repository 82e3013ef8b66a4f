//! Messages between replicas, and between replicas and the controller.
//!
//! ```text
//! replication   leader    --Append-->        follower   on every update, and again on a timer
//!               follower  --Appended-->      leader     the log agrees up to here
//!               follower  --AppendedInDoubt--> leader  it does, and I may have forgotten what I said before
//!               follower  --NotAppended-->   leader     it does not: go back to here, or send it all
//!               leader    --AppendedInDoubt--> follower  a reminder: you have acknowledged more
//!               leader    --Snapshot-->      follower   it all; answered by Appended
//! election      candidate --RequestVote-->   member     on suspicion
//!               member    --Vote-->          candidate
//!               follower  --PreVote-->      member     I miss the leader: do you, too?
//!               member    --PreVoted-->     follower   I do
//!               leader    --TakeOver-->     follower   I am leaving: stand at once
//! reads         leader    --Confirm-->       member     do I still lead?
//!               member    --Confirmed-->     leader
//! registry      leader    --Propose-->       controller these are in sync
//!               replica   --Register-->      controller I have restarted
//!               controller --Announce-->     replica    who leads, and who is in sync
//! ```
//!
//! Messages between replicas carry their epoch first. A message of an older epoch is ignored, without an
//! answer. A message of a newer epoch makes its receiver a follower, unless the election rule lets candidates
//! ask without binding voters, or a lease promise still binds the receiver. *Deviation:* Raft answers stale
//! messages so that their sender steps down sooner (§5.1). Here the sender hears from the new leader, or is
//! suspected. A silent rule cannot be abused by a message that is a week late.

use serde::{Deserialize, Serialize};

use crate::Registry;
use holdfast_contract::vocabulary::{
    Epoch, LogEntry, LogMark, LogPosition, ReplicaSet, Sequence, StateMachine, Timestamp,
};

/// A message between replicas, or between a replica and the controller.
#[derive(holdfast_contract::protocol::Kinds)]
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::renaming::Rename))]
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Message {
    /// Leader to follower: these entries follow that mark. Without entries, a heartbeat.
    #[doc(alias("AppendEntries"))]
    Append {
        /// The leader's epoch.
        epoch: Epoch,
        /// The mark before the first entry.
        previous: LogMark,
        /// The entries.
        entries: Vec<LogEntry>,
        /// The highest position that the follower may show to readers.
        commit: LogPosition,
    },
    /// Follower to leader: my log agrees with yours up to `position`. [`crate::AckMeans`] says how safely.
    Appended {
        /// The leader's epoch.
        epoch: Epoch,
        /// The position.
        position: LogPosition,
        /// How often the follower has restarted: what it held before may be gone.
        incarnation: u64,
    },
    /// Follower to leader: I cannot continue there.
    NotAppended {
        /// The leader's epoch.
        epoch: Epoch,
        /// Continue after this position; `None` asks for a snapshot.
        resume: Option<LogPosition>,
        /// How often the follower has restarted.
        incarnation: u64,
    },
    /// Leader to follower: everything I have.
    #[doc(alias("InstallSnapshot"))]
    Snapshot {
        /// The leader's epoch.
        epoch: Epoch,
        /// The store at the base of the log.
        snapshot: StateMachine,
        /// The entries after it.
        entries: Sequence<LogEntry>,
        /// The highest position that the follower may show to readers.
        commit: LogPosition,
    },
    /// Candidate to member: let me lead.
    RequestVote {
        /// The epoch to lead in.
        epoch: Epoch,
        /// Where the candidate's log ends.
        last: LogMark,
    },
    /// Member to candidate. A refusal is sent only where every member must agree.
    Vote {
        /// The candidate's epoch.
        epoch: Epoch,
        /// Whether the voter agrees.
        granted: bool,
    },
    /// Leader to member: do I still lead?
    Confirm {
        /// The leader's epoch.
        epoch: Epoch,
        /// Which question this is.
        round: u64,
        /// The leader's clock, echoed by the answer. A lease starts here.
        asked_at: Timestamp,
    },
    /// Member to leader: as far as I know, you do.
    Confirmed {
        /// The leader's epoch.
        epoch: Epoch,
        /// Which question is answered.
        round: u64,
        /// When it was asked, by the leader's clock.
        asked_at: Timestamp,
    },
    /// Leader to controller: let these be in sync.
    Propose {
        /// The version of the registry that this would replace. It grows with every appointment, so
        /// that it tells the leader's epoch too.
        version: u64,
        /// The new set.
        in_sync: ReplicaSet,
    },
    /// Replica to controller: I have restarted.
    Register {
        /// How often it has.
        incarnation: u64,
        /// Whether it may have lost what it had acknowledged.
        unclean: bool,
    },
    /// Controller to replica: what the registry holds now.
    Announce(Registry),
    /// Follower to leader: as `Appended`, but it counts for nothing, since my disk may have forgotten part of what was
    /// synced.
    ///
    /// With the nonce 0, leader to follower, a reminder: you have acknowledged `position` in `incarnation`.
    AppendedInDoubt {
        /// The leader's epoch.
        epoch: Epoch,
        /// The position.
        position: LogPosition,
        /// How often the follower has restarted.
        incarnation: u64,
        /// Tells its return from all others: the log has to say it.
        nonce: u64,
    },
    /// Follower to member: would you vote for me? I miss the leader.
    PreVote {
        /// The epoch that both are in, or the sender alone.
        epoch: Epoch,
        /// Where the sender's log ends.
        last: LogMark,
    },
    /// Member to follower: I would. This is no promise.
    PreVoted {
        /// The epoch of the question.
        epoch: Epoch,
    },
    /// Leader to follower: stand for election at once, since I am leaving.
    TakeOver {
        /// The leader's epoch.
        epoch: Epoch,
        /// Where the leader's log ends. A follower that lacks something waits for its election timeout.
        last: LogMark,
    },
}
