//! Defines the records with which the single-leader protocol writes changes of its durable state to
//! disk.

use holdfast_models::single_leader::{Durable, PersistentState, Registry};
use holdfast_models::vocabulary::{
    Command, Epoch, Log, LogDifference, LogEntry, LogPosition, Operation, ReplicaId,
    StoreDifference,
};
use serde::{Deserialize, Serialize};

use super::Journal;

/// The difference between two durable states of a participant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum PersistentChange {
    /// A change of a replica's state.
    Replica(DurableChange),
    /// The controller, whose registry is small.
    Controller(Registry),
    /// The participant has another role now.
    Other(PersistentState),
    /// A change of a recovering replica, with the nonce that identifies its restart.
    Recovering(DurableChange, u64),
    /// A replica whose log was compacted. Its snapshot is the result of the dropped entries, which
    /// the disk has already.
    Compacted(DurableChange),
}

/// The difference between two durable states of a replica.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DurableChange {
    epoch: Epoch,
    vote: Option<ReplicaId>,
    checkpoint: LogPosition,
    incarnation: u64,
    log: Option<LogDifference>,
    snapshot: Option<StoreDifference>,
}

impl Journal for PersistentState {
    type Change = PersistentChange;

    fn change(&self, later: &Self) -> PersistentChange {
        match (self.durable(), later) {
            (Some(before), Self::Replica(after)) if is_compacted(&before.log, &after.log) => {
                PersistentChange::Compacted(change_without_snapshot(before, after))
            }
            (Some(before), Self::Replica(after)) => {
                PersistentChange::Replica(durable_change(before, after))
            }
            (Some(before), Self::Recovering { durable, nonce }) => {
                PersistentChange::Recovering(durable_change(before, durable), *nonce)
            }
            (None, Self::Controller(after)) => PersistentChange::Controller(after.clone()),
            (Some(_), Self::Controller(_)) | (None, Self::Replica(_) | Self::Recovering { .. }) => {
                PersistentChange::Other(later.clone())
            }
        }
    }

    fn changed(self, change: PersistentChange) -> Result<Self, String> {
        match (self, change) {
            (
                Self::Replica(before) | Self::Recovering { durable: before, .. },
                PersistentChange::Replica(change),
            ) => durable_changed(before, change).map(Self::Replica),
            (
                Self::Replica(before) | Self::Recovering { durable: before, .. },
                PersistentChange::Recovering(change, nonce),
            ) => {
                let durable = durable_changed(before, change)?;
                Ok(Self::Recovering { durable, nonce })
            }
            (
                Self::Replica(mut before) | Self::Recovering { durable: mut before, .. },
                PersistentChange::Compacted(change),
            ) => {
                let dropped = change.log.as_ref().map_or(0, |log| log.dropped as usize);
                for (_, entry) in before.log.iter().take(dropped) {
                    before.snapshot.apply(entry);
                }
                durable_changed(before, change).map(Self::Replica)
            }
            (_, PersistentChange::Controller(registry)) => Ok(Self::Controller(registry)),
            (_, PersistentChange::Other(whole)) => Ok(whole),
            (
                Self::Controller(_),
                PersistentChange::Replica(_)
                | PersistentChange::Recovering(..)
                | PersistentChange::Compacted(_),
            ) => Err("a change of a log, where there is none".to_owned()),
        }
    }
}

/// Whether `after` is `before` without its first entries, perhaps with more at the end. A copy of
/// another replica's log shares no memory with this one, and its snapshot may differ from the
/// result of the entries here.
fn is_compacted(before: &Log, after: &Log) -> bool {
    let (first, last) = (after.base().position.next(), before.last_position());
    let share_memory = |position| {
        before.get(position).zip(after.get(position)).is_some_and(|(own, other)| {
            let values = written(own).zip(written(other));
            // Short parts of a log are copied, but not their long values.
            std::ptr::eq(own, other) || values.is_some_and(|(own, other)| std::ptr::eq(own, other))
        })
    };
    before.base().position < after.base().position
        && (first.0..=last.0).rev().any(|position| share_memory(LogPosition(position)))
}

/// The value that an entry writes, if that is all it does.
fn written(entry: &LogEntry) -> Option<&[u8]> {
    match &entry.command {
        Command::Update { operation: Operation::Write { value, .. }, .. } => Some(value.as_bytes()),
        Command::Update { .. } | Command::NewEpoch => None,
    }
}

fn durable_change(before: &Durable, after: &Durable) -> DurableChange {
    // Snapshots at the same log position may differ if one was installed from another replica. So
    // they are compared; shared parts cost nothing.
    let snapshot = before.snapshot.difference(&after.snapshot);
    let is_snapshot_same = snapshot.applied == before.snapshot.applied
        && snapshot.members == before.snapshot.members
        && snapshot.deleted == before.snapshot.deleted
        && snapshot.registers.is_empty()
        && snapshot.clients.is_empty();
    let snapshot = (!is_snapshot_same).then_some(snapshot);
    DurableChange { snapshot, ..change_without_snapshot(before, after) }
}

fn change_without_snapshot(before: &Durable, after: &Durable) -> DurableChange {
    let log = before.log.difference(&after.log);
    let is_log_same = log.appended.is_empty()
        && log.dropped == 0
        && log.kept == before.log.entries().len() as u64
        && log.base == before.log.base();
    DurableChange {
        epoch: after.epoch,
        vote: after.vote,
        checkpoint: after.checkpoint,
        incarnation: after.incarnation,
        log: (!is_log_same).then_some(log),
        snapshot: None,
    }
}

fn durable_changed(before: Durable, change: DurableChange) -> Result<Durable, String> {
    let DurableChange { epoch, vote, checkpoint, incarnation, log, snapshot } = change;
    if let Some(LogDifference { dropped, kept, .. }) = &log {
        let held = before.log.entries().len() as u64;
        if dropped.checked_add(*kept).is_none_or(|of| of > held) {
            return Err(format!("a change of {dropped} and {kept} entries, where {held} are"));
        }
    }
    Ok(Durable {
        epoch,
        vote,
        checkpoint,
        incarnation,
        log: match log {
            Some(difference) => before.log.after_difference(difference),
            None => before.log,
        },
        snapshot: match snapshot {
            Some(difference) => before.snapshot.after_difference(difference),
            None => before.snapshot,
        },
    })
}

#[cfg(test)]
mod tests {
    use holdfast_models::vocabulary::{ClientId, Key, ReplicaSet, RequestId, StateMachine, Value};

    use super::*;

    /// The state of a replica before and after a compaction.
    fn compacted() -> (Durable, Durable) {
        let mut before = Durable {
            epoch: Epoch(1),
            vote: None,
            snapshot: StateMachine::new(ReplicaSet::first(3)),
            log: Log::default(),
            checkpoint: LogPosition::ZERO,
            incarnation: 0,
        };
        for request in 1..=100 {
            let value = Value::from("v".repeat(100).as_str());
            let operation = Operation::Write { key: Key::from("key"), value };
            let (client, request) = (ClientId(request % 7), RequestId(request));
            let command = Command::Update { client, request, operation };
            before.log.append(LogEntry { epoch: Epoch(1), command });
        }
        let mut after = before.clone();
        after.log.iter().take(90).for_each(|(_, entry)| after.snapshot.apply(entry));
        after.log.compact_to(LogPosition(90));
        (before, after)
    }

    #[test]
    fn a_compaction_writes_no_value_again() {
        let (before, after) = compacted();
        let (before, after) = (PersistentState::Replica(before), PersistentState::Replica(after));
        let change = before.change(&after);
        assert!(matches!(change, PersistentChange::Compacted(_)), "{change:?}");
        let length = postcard::to_stdvec(&change).expect("plain data").len();
        assert!(length < 50, "{length} bytes");
        assert_eq!(before.changed(change), Ok(after));
    }

    /// Earlier releases include the changed registers in the record of a compaction.
    #[test]
    fn compactions_of_earlier_releases_are_read() {
        let (before, after) = compacted();
        let change = PersistentChange::Replica(durable_change(&before, &after));
        assert_eq!(
            PersistentState::Replica(before).changed(change),
            Ok(PersistentState::Replica(after))
        );
    }

    /// The snapshot of a copied log may differ from the result of applying the local entries.
    #[test]
    fn a_copied_log_comes_with_its_snapshot() {
        let (before, after) = compacted();
        let copy = postcard::to_stdvec(&after).expect("plain data");
        let mut copy: Durable = postcard::from_bytes(&copy).expect("it was just written");
        copy.snapshot = copy.snapshot.without_clients();
        let (before, copy) = (PersistentState::Replica(before), PersistentState::Replica(copy));
        assert_eq!(before.clone().changed(before.change(&copy)), Ok(copy));
    }
}
