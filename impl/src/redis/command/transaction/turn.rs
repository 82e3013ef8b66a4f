//! Lets the lanes of different nodes take turns on a key.
//!
//! Their batches conflict, and the node nearest to the leader would always win. So a lane that has
//! lost two conflicts claims the *turn* of the contended key, by writing a reserved key with a
//! short TTL. Other lanes then do not write until that lane has committed. Turns are only about
//! fairness: the conditions of a commit keep it atomic with or without them.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use holdfast_models::vocabulary::{Key, Only, Operation, Reserved, Timed, Until, Value};

use super::{Job, Snapshot};
use crate::digest::digest;

/// The number of conflicts in a row after which a lane claims a turn.
const PATIENCE: u32 = 2;

/// The TTL of a turn, in milliseconds. The other lanes wait this long if its holder's node fails.
const TTL: u64 = 1_000;

/// The maximum number of keys whose turns a batch reads.
const MOST_KEYS: usize = 4;

#[derive(Clone, Debug, Default)]
pub(super) struct Turns {
    /// The name of the lane. Without one, it neither claims turns nor waits for them.
    me: Option<Value>,
    /// The keys that most jobs of the batch read, each with the register of its turn.
    popular: Vec<(Key, Key)>,
    /// The values of the popular keys in the last snapshot.
    values: BTreeMap<Key, Option<Value>>,
    /// The key that delays the batch, if that is known: another lane has its turn, or it differs
    /// between the last two snapshots.
    blamed: Option<(Key, Key)>,
    /// The register that the lane has claimed.
    held: Option<Key>,
    conflicts: u32,
}

impl Turns {
    pub(super) fn new(me: Option<Value>) -> Self {
        Self { me, ..Self::default() }
    }

    /// The registers that the snapshot of `batch` needs.
    pub(super) fn registers(&mut self, batch: &[Job]) -> impl Iterator<Item = Key> {
        let mut readers = BTreeMap::<_, usize>::new();
        for job in batch.iter().filter(|job| self.me.is_some() && job.transaction.is_repeatable()) {
            job.transaction.reads.iter().for_each(|key| *readers.entry(key).or_default() += 1);
        }
        let mut keys = Vec::from_iter(readers);
        keys.sort_by_key(|(_, readers)| Reverse(*readers));
        let turn = |key: &Key| Reserved::Turn(digest(b"holdfast turn", key.as_bytes())).key();
        self.popular =
            keys.into_iter().take(MOST_KEYS).map(|(key, _)| (key.clone(), turn(key))).collect();
        self.popular.iter().map(|(_, turn)| turn).chain(&self.held).cloned()
    }

    /// Takes a new snapshot into account. Returns whether the batch has to wait for another lane
    /// before it writes.
    pub(super) fn see(&mut self, snapshot: &Snapshot) -> bool {
        let values = self.popular.iter().map(|(key, _)| (key.clone(), snapshot.at(key).cloned()));
        let before = std::mem::replace(&mut self.values, values.collect());
        let has_changed = |key: &Key| before.get(key).is_some_and(|it| *it != self.values[key]);
        let is_of_another =
            |turn: &Key| snapshot.at(turn).is_some_and(|it| Some(it) != self.me.as_ref());
        let taken = self.popular.iter().find(|(_, turn)| is_of_another(turn));
        self.blamed =
            taken.or_else(|| self.popular.iter().find(|(key, _)| has_changed(key))).cloned();
        self.held.take_if(|turn| is_of_another(turn));
        // A holder never waits, so two holders never wait for each other.
        self.held.is_none() && taken.is_some()
    }

    pub(super) fn blamed(&self) -> Option<&Key> {
        self.blamed.as_ref().map(|(key, _)| key)
    }

    pub(super) const fn forget_conflicts(&mut self) {
        self.conflicts = 0;
    }

    pub(super) const fn on_conflict(&mut self) {
        self.conflicts += 1;
    }

    /// The operation that claims a turn, if it is time for that.
    pub(super) fn claim(&self) -> Option<Operation> {
        let key = self.wanted().filter(|_| self.conflicts >= PATIENCE)?;
        let (value, until, only) = (self.me.clone(), Until::After(TTL), Only::IfAbsent);
        Some(Timed { key, value, until, only, tells: true }.operation())
    }

    fn wanted(&self) -> Option<Key> {
        let contended = self.blamed.as_ref().or(self.popular.first()).map(|(_, turn)| turn);
        self.held.as_ref().or(contended).cloned()
    }

    /// Handles the answer to a claim. A claim that has failed may have taken effect, so it counts
    /// like one that found no holder.
    pub(super) fn on_claimed(&mut self, holder: Option<&Value>) {
        let is_mine = holder.is_none() || holder == self.me.as_ref();
        self.held = self.wanted().filter(|_| is_mine);
        if is_mine {
            self.conflicts = 0;
        }
    }

    /// The writes that end the lane's turn.
    pub(super) fn release(&self) -> Vec<(Key, Option<Value>)> {
        self.held.iter().flat_map(|turn| [(turn.clone(), None), (turn.deadline(), None)]).collect()
    }

    /// Notes that a batch was committed, with the [release](Self::release).
    pub(super) fn on_committed(&mut self) {
        self.held = None;
    }
}
