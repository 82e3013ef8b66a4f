//! The log of a restarted replica, replayed before it takes part. Otherwise a new leader would replay it in its first step,
//! and a long log could take longer than the election timeout of the others.

use std::hash::{Hash, Hasher};

use holdfast_contract::vocabulary::{Log, LogPosition, StateMachine};

/// The store after some entries of the log, until readers see it. It follows from the log, so two states are equal
/// whether they have it or not.
#[derive(Clone, Debug, Default)]
pub struct Replayed(Option<StateMachine>);

impl PartialEq for Replayed {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for Replayed {}

impl Hash for Replayed {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

#[cfg(feature = "model-checking")]
impl holdfast_contract::renaming::Rename for Replayed {
    fn renamed(&self, _: &holdfast_contract::renaming::Renaming) -> Self {
        Self::default()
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
        Self(Some(store))
    }

    /// The store between `from` and `target`, if it is there.
    pub(crate) fn between(&self, from: LogPosition, target: LogPosition) -> Option<&StateMachine> {
        let store = self.0.as_ref();
        store.filter(|store| from < store.applied.position && store.applied.position <= target)
    }

    /// Entries after `position` are truncated.
    pub(crate) fn truncate_after(&mut self, position: LogPosition) {
        self.0.take_if(|store| store.applied.position > position);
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
