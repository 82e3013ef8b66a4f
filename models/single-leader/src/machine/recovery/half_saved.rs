//! What a start finds after a crash between two parts of saving a durable state.

use crate::{Durable, Part, Remembered, SAVING_ORDER, Safeguard, SingleLeader};
use holdfast_contract::vocabulary::{Log, LogMark, LogPosition, Sequence, StateMachine};

/// See [`holdfast_contract::protocol::Protocol::half_saved`].
pub(crate) fn half_saved(
    policy: &SingleLeader,
    earlier: &Remembered,
    later: &Remembered,
) -> Option<Remembered> {
    let (was, is) = (earlier.durable()?, later.durable()?);
    let durable = if was.snapshot == is.snapshot {
        half_appended(policy, was, is)?
    } else {
        half_replaced(policy, was, is)
    };
    Some(match later.doubt() {
        Some(nonce) => Remembered::InDoubt { durable, nonce },
        None => Remembered::Replica(durable),
    })
}

/// A log that grows is saved with the epoch. Without a safeguard, a file of its own holds epoch and vote, and is
/// written last.
fn half_appended(policy: &SingleLeader, was: &Durable, is: &Durable) -> Option<Durable> {
    if policy.has(Safeguard::EpochNotBehind) || was.epoch == is.epoch || was.log == is.log {
        return None;
    }
    Some(Durable { epoch: was.epoch, vote: was.vote, ..is.clone() })
}

/// A snapshot and the log that it replaces are saved one after the other.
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

/// The new snapshot. Without a safeguard, a file of its own holds the applied position, and only one of the two
/// files is new.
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

/// The entries that continue a snapshot. A log that ends before it, begins later, or had another entry there
/// does not. Without a safeguard, the entry there is not compared.
fn continued(policy: &SingleLeader, log: &Log, applied: LogMark) -> Log {
    let is_same = |epoch| epoch == applied.epoch || !policy.has(Safeguard::SnapshotContinued);
    if !log.epoch_at(applied.position).is_some_and(is_same) {
        return Log::new(applied, Sequence::default());
    }
    let mut log = log.clone();
    log.compact_to(applied.position);
    Log::new(applied, log.entries().clone())
}

/// Whether a disk holds what no complete save leaves there: data that is newer than its position, entries of a
/// newer epoch than the replica's, or a snapshot without the entries that replicas keep after one.
pub(crate) fn is_half_saved(policy: &SingleLeader, durable: &Durable) -> bool {
    let Durable { epoch, snapshot, log, .. } = durable;
    let applied = snapshot.applied.position;
    let is_data_newer = snapshot.registers().any(|(key, _)| snapshot.written(key) > applied);
    let is_alone = applied > LogPosition::ZERO && log.entries().is_empty();
    is_data_newer || log.last_mark().epoch > *epoch || is_alone && policy.compact_keeping > 0
}
