//! Rejects impossible single-leader messages. Authentication shows who sent a message, but that
//! sender may still be faulty.

use holdfast_models::single_leader::Message;
use holdfast_models::vocabulary::{Command, LogEntry, LogPosition, Operation, ReplicaSet};

/// A bound on log positions: at a billion entries a second it is reached after thirty years.
pub(in crate::hosted) const LONGEST_LOG: LogPosition = LogPosition(1 << 60);

/// Whether a message has only positions and ids that state machines have room for.
pub(super) fn is_plausible(message: &Message) -> bool {
    match message {
        Message::Append { previous, entries, commit, .. } => {
            previous.position < LONGEST_LOG
                && *commit < LONGEST_LOG
                && entries.iter().all(is_plausible_entry)
        }
        Message::Snapshot { snapshot, entries, commit, .. } => {
            snapshot.applied.position < LONGEST_LOG
                && *commit < LONGEST_LOG
                && entries.iter().all(is_plausible_entry)
        }
        Message::Appended { position, .. }
        | Message::AppendedInDoubt { position, .. }
        | Message::Remind { position, .. }
        | Message::Readmit { position, .. } => *position < LONGEST_LOG,
        Message::NotAppended { resume, .. } => resume.is_none_or(|position| position < LONGEST_LOG),
        Message::RequestVote { last, .. }
        | Message::PreVote { last, .. }
        | Message::TakeOver { last, .. } => last.position < LONGEST_LOG,
        Message::Announce(registry) => {
            registry.leader.is_none_or(|leader| leader.0 < ReplicaSet::CAPACITY)
        }
        Message::Vote { .. }
        | Message::NewerEpoch { .. }
        | Message::PreVoted { .. }
        | Message::Confirm { .. }
        | Message::Confirmed { .. }
        | Message::Propose { .. }
        | Message::Register { .. } => true,
    }
}

pub(super) fn is_plausible_entry(entry: &LogEntry) -> bool {
    match &entry.command {
        Command::Update { operation, .. } => names_possible_members(operation),
        Command::NewEpoch => true,
    }
}

/// Replica sets have no room for larger ids.
pub(super) const fn names_possible_members(operation: &Operation) -> bool {
    match operation {
        Operation::AddReplica(replica) | Operation::RemoveReplica(replica) => {
            replica.0 < ReplicaSet::CAPACITY
        }
        Operation::Read { .. }
        | Operation::Write { .. }
        | Operation::Delete { .. }
        | Operation::Add { .. }
        | Operation::CompareAndSet { .. }
        | Operation::Take { .. }
        | Operation::Clear
        | Operation::Edit { .. }
        | Operation::Transact { .. }
        | Operation::Certify(_)
        | Operation::Custom(_)
        | Operation::Timed(_) => true,
    }
}
