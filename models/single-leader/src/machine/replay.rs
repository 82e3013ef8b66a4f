//! Replays the log when a replica restarts, before the replica takes part in the cluster. Otherwise
//! it would have to replay the log in its first step as leader. With a long log, that could take
//! longer than the election timeout of the other replicas.

use std::hash::{Hash, Hasher};

use holdfast_contract::vocabulary::{Command, Log, LogEntry, LogPosition, StateMachine, Timestamp};

/// Values that a replica has derived from its log since it started. They are not saved to disk.
#[derive(Clone, Debug, Default)]
pub struct Replayed {
    /// The key-value state that resulted from replaying the log at the restart. It is kept until
    /// the applied state has caught up with it. It is only a cache, so comparing and hashing states
    /// ignores it.
    store: Option<StateMachine>,
    /// The offset between the replica's clock and the cluster's shared clock for TTLs.
    pub(crate) anchor: Option<Anchor>,
    /// The time by the replica's own clock since which its log has held all its timestamps.
    pub(crate) stamped_by: Option<Timestamp>,
}

/// The offset between a replica's own clock and the cluster time, and the log entry from which it
/// was computed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Anchor {
    /// The position of the log entry with the latest timestamp that the replica has seen. Leaders
    /// log timestamps to keep TTLs in step.
    pub(crate) position: LogPosition,
    /// The replica's own clock minus the latest timestamp in the log, in milliseconds, measured
    /// when the replica first saw the timestamp.
    pub(crate) offset: i64,
}

impl PartialEq for Replayed {
    fn eq(&self, other: &Self) -> bool {
        (self.anchor, self.stamped_by) == (other.anchor, other.stamped_by)
    }
}

impl Eq for Replayed {}

impl Hash for Replayed {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.anchor.iter().for_each(|anchor| anchor.hash(hasher));
        self.stamped_by.iter().for_each(|time| time.hash(hasher));
    }
}

#[cfg(feature = "model-checking")]
impl holdfast_contract::renaming::Rename for Replayed {
    fn renamed(&self, _: &holdfast_contract::renaming::Renaming) -> Self {
        Self { store: None, ..*self }
    }
}

#[cfg(feature = "model-checking")]
impl Replayed {
    /// Whether the replica knows an offset to the cluster time. Only tests ask.
    pub const fn has_anchor(&self) -> bool {
        self.anchor.is_some()
    }
}

impl Replayed {
    /// Replays the whole log after `snapshot`, if the replica keeps data.
    pub(crate) fn of(snapshot: &StateMachine, log: &Log, now: Timestamp) -> Self {
        if snapshot.applied != log.base() {
            return Self::default();
        }
        let mut store = snapshot.clone();
        apply_to(&mut store, log, log.last_position());
        Self { stamped_by: store.timestamp().map(|_| now), store: Some(store), anchor: None }
    }

    pub(crate) fn note_arrival(&mut self, entry: &LogEntry, now: Timestamp) {
        if matches!(&entry.command, Command::Update { operation, .. } if operation.is_stamped()) {
            self.stamped_by = Some(now);
        }
    }

    /// The key-value state that was replayed at the restart, if its position is after `from` and at
    /// most `target`. The caller can then start from it instead of applying those entries again.
    pub fn between(&self, from: LogPosition, target: LogPosition) -> Option<&StateMachine> {
        let store = self.store.as_ref();
        store.filter(|store| from < store.applied.position && store.applied.position <= target)
    }

    /// Discards the values that depend on entries after `position`, because those entries are being
    /// truncated.
    pub(crate) fn truncate_after(&mut self, position: LogPosition) {
        self.store.take_if(|store| store.applied.position > position);
        self.anchor.take_if(|anchor| anchor.position > position);
    }

    /// Discards the key-value state that was replayed at the restart, once the applied state
    /// (`exposed`) has caught up with it.
    pub(crate) fn drop_store(&mut self) {
        self.store = None;
    }
}

/// Applies the entries of `log` to `machine`, up to `target`.
pub(crate) fn apply_to(machine: &mut StateMachine, log: &Log, target: LogPosition) {
    while machine.applied.position < target {
        let next = machine.applied.position.next();
        let entry = log.get(next).expect("an entry that is to be applied is in the log");
        machine.apply(entry);
    }
}
