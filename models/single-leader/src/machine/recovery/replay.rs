//! The log of a restarted replica, replayed before it takes part. Otherwise a new leader would replay it in its first step,
//! and a long log could take longer than the election timeout of the others.

use std::hash::{Hash, Hasher};

use crate::machine::cluster_time::Anchor;
use holdfast_contract::vocabulary::{Log, LogPosition, StateMachine};

/// What a replica has derived from its log since it started, and does not persist.
#[derive(Clone, Debug, Default)]
pub struct Replayed {
    /// The store after some entries of the log, until readers see it. It follows from the log, so two states are equal whether
    /// they have it or not.
    store: Option<StateMachine>,
    /// When the replica saw the last timestamp in its log.
    pub(crate) anchor: Option<Anchor>,
}

impl PartialEq for Replayed {
    fn eq(&self, other: &Self) -> bool {
        self.anchor == other.anchor
    }
}

impl Eq for Replayed {}

impl Hash for Replayed {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.anchor.iter().for_each(|anchor| anchor.hash(hasher));
    }
}

#[cfg(feature = "model-checking")]
impl holdfast_contract::renaming::Rename for Replayed {
    fn renamed(&self, _: &holdfast_contract::renaming::Renaming) -> Self {
        Self { store: None, anchor: self.anchor }
    }
}

impl Replayed {
    /// Replays the whole log after `snapshot`, if the replica keeps data.
    pub(crate) fn of(snapshot: &StateMachine, log: &Log) -> Self {
        if snapshot.applied != log.base() {
            return Self::default();
        }
        let mut store = snapshot.clone();
        apply_to(&mut store, log, log.last_position());
        Self { store: Some(store), anchor: None }
    }

    /// The store between `from` and `target`, if it is there.
    pub(crate) fn between(&self, from: LogPosition, target: LogPosition) -> Option<&StateMachine> {
        let store = self.store.as_ref();
        store.filter(|store| from < store.applied.position && store.applied.position <= target)
    }

    /// Entries after `position` are truncated.
    pub(crate) fn truncate_after(&mut self, position: LogPosition) {
        self.store.take_if(|store| store.applied.position > position);
        self.anchor.take_if(|anchor| anchor.position > position);
    }

    /// Readers see the store now.
    pub(crate) fn drop_store(&mut self) {
        self.store = None;
    }
}

/// Applies the entries of `log` to `machine`, up to `target`.
pub(crate) fn apply_to(machine: &mut StateMachine, log: &Log, target: LogPosition) {
    while machine.applied.position < target {
        let next = machine.applied.position.next();
        let entry = log.get(next).expect("what is to be exposed is in the log");
        machine.apply(entry);
    }
}
