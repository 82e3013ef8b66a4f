//! Defines the safeguards, which are the mechanisms of the protocol that a scenario can switch off,
//! to show why each one is needed.

holdfast_contract::safeguards! {
    /// A replica rejects messages of an earlier epoch.
    StaleEpochsRejected,
    /// A replica votes for at most one candidate in each epoch.
    OneVoteAnEpoch,
    /// A voter refuses a candidate whose log is less up to date than its own.
    BehindLogsRefused,
    /// A voter compares two logs first by the epoch of their last entry, and only then by their
    /// length.
    EpochsComparedFirst,
    /// A leader commits entries of earlier epochs only together with a later entry of its own epoch
    /// (Ongaro & Ousterhout 2014, §5.4.2).
    OwnEpochCommits,
    /// A follower accepts entries only if its log contains the entry that precedes them.
    PrefixChecked,
    /// A retried request gets the recorded reply, and is not executed a second time.
    DuplicatesRecognised,
    /// A new leader rebuilds the client table from its log, so it recognises retries of requests
    /// that earlier leaders appended.
    ClientTableInherited,
    /// A follower that needs entries which the leader has compacted gets a snapshot.
    SnapshotForPurged,
    /// A leader accepts a membership change only after the previous change is committed.
    OneChangeAtATime,
    /// A new leader changes members, or ends a joint change, only after it has committed an entry
    /// of its own epoch.
    ChangesAfterOwnCommit,
    /// In joint consensus, a majority of the old members is needed until the change is committed.
    JointUntilCommitted,
    /// In joint consensus, a majority of the new members is needed as soon as the change is in the
    /// log.
    IncomingMembersCount,
    /// In joint consensus, a quorum is a majority of the old members and a majority of the new
    /// members, not one majority of both together.
    MajoritiesCountedApart,
    /// A new leader answers reads only after it has committed an entry of its own epoch.
    ReadsAfterOwnCommit,
    /// A read waits for a round of confirmations that begins after the read has arrived.
    ReadsAwaitNextRound,
    /// A follower that has granted a lease votes for no candidate until its promise has expired.
    LeaseHonoured,
    /// The controller accepts a new in-sync set only from the leader that it appointed, and only if
    /// the proposal is based on the current version of the registry.
    ProposalsFenced,
    /// A replica that may have lost unsynced entries in a restart is removed from the in-sync set.
    UncleanLeavesInSync,
    /// The leader ignores an acknowledgement that a follower sent before its last restart
    /// (KIP-903).
    StaleAcksRejected,
    /// A replica outside the in-sync set stays eligible to become leader only while that set is too
    /// small to commit anything (KIP-966).
    EligibleCleared,
    /// A follower joins the in-sync set only once it has all entries up to the start of the
    /// leader's epoch.
    CaughtUpBeforeInSync,
    /// A recovering replica neither votes nor starts an election.
    NoVoteInDoubt,
    /// A candidate counts no vote from before its disk lost data.
    LostVotesUncounted,
    /// A recovering replica acknowledges no entries.
    NoAckInDoubt,
    /// A recovering replica does not confirm a leader for reads.
    NoConfirmationInDoubt,
    /// A recovery ends only when an entry is committed that was appended after the recovery began.
    FreshEntryAwaited,
    /// Log entries are dropped only after the snapshot that replaces them is saved.
    SnapshotBeforeLog,
    /// A snapshot's applied position is not saved before its data, or a crash could make the
    /// replica skip entries.
    PositionNotAhead,
    /// A snapshot's applied position is not saved after its data, or a crash could make the replica
    /// apply entries twice.
    PositionNotBehind,
    /// A replica that still hears from the leader grants no pre-vote. Replicas also ignore vote
    /// requests from a removed member.
    HeardLeaderKept,
    /// A leader steps down if no majority answers it (check-quorum).
    UnheardLeaderLeaves,
    /// A learner's acknowledgement does not count towards a commit.
    LearnersUncounted,
    /// A leader that transfers leadership steps down before its successor is elected.
    HandOverEndsLeadership,
    /// Keys expire through the log, and not by each replica's own clock. The leader logs the
    /// cluster time with each TTL, and logs the deletion of an expired key before it answers.
    ExpiryLogged,
    /// A leader decides whether a key has expired by the latest TTL in its log, even if that entry
    /// is not yet committed.
    LatestDeadlineCounts,
    /// After a crash, a replica keeps its log only if the log contains the last entry of its
    /// snapshot.
    SnapshotContinued,
    /// A replica saves a new epoch no later than the log entries of that epoch.
    EpochNotBehind,
    /// A witness saves the log id of the latest entry that it acknowledged, and refuses candidates
    /// whose logs end before it.
    WitnessRemembers,
    /// A member that is being removed may start an election until its removal is committed.
    LeavingMembersStand,
    /// With `changing jointly-once-committed`, a replica that has the entry which ends a change
    /// treats that change as committed.
    EndProvesCommit,
    /// The controller accepts a monitor's appointment only if it is based on the current version of
    /// the registry.
    MonitorsFenced,
    /// A leader counts its own copy of an entry towards a commit only after its disk has synced the
    /// entry.
    OwnDiskAwaited,
}
