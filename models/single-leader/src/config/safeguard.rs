//! Safeguards: mechanisms that models can switch off, to show what each is for.

holdfast_contract::safeguards! {
    /// Messages of an older epoch are rejected.
    StaleEpochsRejected,
    /// A replica votes for one candidate in an epoch.
    OneVoteAnEpoch,
    /// A voter refuses a candidate whose log is behind its own.
    BehindLogsRefused,
    /// Logs compare by the epoch of their last entry before their length.
    EpochsComparedFirst,
    /// Entries of older epochs count as acknowledged only with one of the leader's own epoch after
    /// them (Ongaro & Ousterhout 2014, §5.4.2).
    OwnEpochCommits,
    /// A follower takes entries only where they continue its log.
    PrefixChecked,
    /// A repeated request is answered and not repeated.
    DuplicatesRecognised,
    /// A new leader knows which requests the log already holds.
    ClientTableInherited,
    /// A follower that needs purged entries gets a snapshot.
    SnapshotForPurged,
    /// Members change one at a time.
    OneChangeAtATime,
    /// A new leader changes members, or ends a joint change, only after it has committed an entry of its own epoch.
    ChangesAfterOwnCommit,
    /// Joint consensus: the outgoing members count until the change is committed.
    JointUntilCommitted,
    /// Joint consensus: the new members count as soon as the change is in the log.
    IncomingMembersCount,
    /// Joint consensus: the old and the new members need a majority each, not one together.
    MajoritiesCountedApart,
    /// A new leader answers reads only after it has committed an entry of its own epoch.
    ReadsAfterOwnCommit,
    /// A read waits for a round of confirmations that begins after it has arrived.
    ReadsAwaitNextRound,
    /// A follower that promised a lease votes for no candidate until it has run out.
    LeaseHonoured,
    /// The registry takes proposals only from the leader it appointed, against the version it holds.
    ProposalsFenced,
    /// A replica that may have lost what it had not synced leaves the in-sync set.
    UncleanLeavesInSync,
    /// An acknowledgement from before a follower's restart counts for nothing (KIP-903).
    StaleAcksRejected,
    /// Replicas are eligible without being in sync only while nothing can be acknowledged
    /// without them (KIP-966).
    EligibleCleared,
    /// A follower is in sync only once it holds everything up to the start of the leader's epoch.
    CaughtUpBeforeInSync,
    /// A replica in doubt neither votes nor stands for election.
    NoVoteInDoubt,
    /// A replica in doubt acknowledges nothing.
    NoAckInDoubt,
    /// A replica in doubt does not confirm that a leader still leads.
    NoConfirmationInDoubt,
    /// Doubt ends only with an entry that was appended after the replica's return.
    FreshEntryAwaited,
    /// The log is dropped after the snapshot that replaces it is saved.
    SnapshotBeforeLog,
    /// The applied position is not saved before the data.
    PositionNotAhead,
    /// The applied position is not saved after the data.
    PositionNotBehind,
    /// Pre-vote: a replica that hears the leader supports no other candidate. No replica hears one that has left.
    HeardLeaderKept,
    /// Check-quorum: a leader that no majority answers steps down.
    UnheardLeaderLeaves,
    /// The acknowledgement of a learner counts for nothing.
    LearnersUncounted,
    /// A leader that hands over steps down first.
    HandOverEndsLeadership,
    /// Expiry follows the log, and not each replica's own clock: a leader logs the cluster time with each TTL, and the deletion of an
    /// expired key before it answers.
    ExpiryLogged,
    /// A leader decides by the latest deadline in its log, committed or not.
    LatestDeadlineCounts,
    /// After a crash, the log is kept only if it has the last entry of the snapshot.
    SnapshotContinued,
    /// The epoch is not saved after the log.
    EpochNotBehind,
    /// A witness keeps the mark of the latest entry that it acknowledged, and votes by it.
    WitnessRemembers,
    /// A member that is to leave may stand for election until its removal is committed.
    LeavingMembersStand,
    /// Joint consensus once committed: a change counts at each replica that holds its end.
    EndProvesCommit,
    /// The registry takes an appointment only from a monitor that has seen the version it holds.
    MonitorsFenced,
    /// A leader acknowledges its own entries only once they are on its disk.
    OwnDiskAwaited,
}
