//! Models a crash in the middle of a save. A save may write several files, and these functions
//! compute the state that a replica finds if only the first file was written.

use crate::{Durable, Part, PersistentState, SAVING_ORDER, Safeguard, SingleLeader};
use holdfast_contract::vocabulary::{Log, LogId, LogPosition, Sequence, StateMachine};

/// The state on disk after a crash between the two writes that replace `earlier` by `later`, or
/// `None` if that save is atomic. See [`holdfast_contract::protocol::Protocol::half_saved`].
pub(crate) fn half_saved(
    policy: &SingleLeader,
    earlier: &PersistentState,
    later: &PersistentState,
) -> Option<PersistentState> {
    let (was, is) = (earlier.durable()?, later.durable()?);
    let durable = if was.snapshot == is.snapshot {
        half_appended(policy, was, is)?
    } else {
        half_replaced(policy, was, is)
    };
    Some(match later.recovering() {
        Some(nonce) => PersistentState::Recovering { durable, nonce },
        None => PersistentState::Replica(durable),
    })
}

/// The state after a crash during a save that leaves the snapshot unchanged. Normally entries are
/// saved atomically with the epoch, so this returns `None`. If the model checker switches off the
/// safeguard `epoch-not-behind`, the epoch and the vote are instead in a separate file that is
/// written last.
fn half_appended(policy: &SingleLeader, was: &Durable, is: &Durable) -> Option<Durable> {
    if policy.has(Safeguard::EpochNotBehind) || was.epoch == is.epoch || was.log == is.log {
        return None;
    }
    Some(Durable { epoch: was.epoch, vote: was.vote, ..is.clone() })
}

/// The state after a crash during a save that replaces the snapshot. The snapshot and the log are
/// written one after the other, and only the first has reached the disk.
fn half_replaced(policy: &SingleLeader, was: &Durable, is: &Durable) -> Durable {
    let [first, second] = SAVING_ORDER;
    let saved = if policy.has(Safeguard::SnapshotBeforeLog) { first } else { second };
    let (snapshot, log) = match saved {
        Part::Snapshot => (snapshot(policy, &was.snapshot, &is.snapshot), &was.log),
        Part::Log => (was.snapshot.clone(), &is.log),
    };
    let log = continued(policy, log, snapshot.applied);
    Durable { snapshot, log, ..is.clone() }
}

/// The snapshot that is on disk after a crash in the middle of replacing `was` by `is`. Normally it
/// is `is`. The model checker can switch off one of the safeguards `position-not-ahead` and
/// `position-not-behind`. The snapshot's log position and its data are then in separate files, and
/// only one of the two has been replaced.
fn snapshot(policy: &SingleLeader, was: &StateMachine, is: &StateMachine) -> StateMachine {
    let (data, applied) = if !policy.has(Safeguard::PositionNotAhead) {
        (was, is.applied)
    } else if !policy.has(Safeguard::PositionNotBehind) {
        (is, was.applied)
    } else {
        (is, is.applied)
    };
    let mut snapshot = data.clone();
    snapshot.applied = applied;
    snapshot
}

/// The entries of `log` that follow a snapshot whose last entry is `applied`. There are none if the
/// log ends before that entry, begins after it, or has a different entry at that position. The
/// model checker can skip the last of these tests, by switching off the safeguard
/// `snapshot-continued`.
fn continued(policy: &SingleLeader, log: &Log, applied: LogId) -> Log {
    let is_same = |epoch| epoch == applied.epoch || !policy.has(Safeguard::SnapshotContinued);
    if !log.epoch_at(applied.position).is_some_and(is_same) {
        return Log::new(applied, Sequence::default());
    }
    let mut log = log.clone();
    log.compact_to(applied.position);
    Log::new(applied, log.entries().clone())
}

/// Whether `durable` can only result from an interrupted save. There are three signs of that. The
/// snapshot's data may be newer than its applied position. The log may have entries of a later
/// epoch than the replica's. Or the entries that compaction keeps after a snapshot may be missing.
pub(crate) fn is_half_saved(policy: &SingleLeader, durable: &Durable) -> bool {
    let Durable { epoch, snapshot, log, .. } = durable;
    let applied = snapshot.applied.position;
    let is_data_newer = snapshot.registers().any(|(key, _)| snapshot.written(key) > applied);
    let is_alone = applied > LogPosition::ZERO && log.entries().is_empty();
    is_data_newer || log.last_id().epoch > *epoch || is_alone && policy.compact_keeping > 0
}
