//! Implements registers (plain values that are overwritten as a whole), and resolves conflicts
//! between concurrent writes to them.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::event::Stamp;
use crate::{RegisterRule, Ties};
use holdfast_contract::vocabulary::{Author, Context, Dot, Outcome, Value};

/// A plain value. It holds the versions that no other write has replaced, sorted by dot. Only
/// [`RegisterRule::KeepAll`] keeps several versions (siblings); every other conflict resolution
/// rule keeps at most one.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Register(Vec<Version>);

/// A version of a register: the result of one write.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Version {
    /// The unique id of the write.
    pub dot: Dot,
    /// The causal past: the updates that the writing replica had seen.
    pub past: Context,
    /// The ids of the versions that the writing replica had seen, but the client had not. This
    /// write does not replace them.
    pub beside: BTreeSet<Dot>,
    /// The timestamp of the write.
    pub stamp: Stamp,
    /// The client and the request that caused the write.
    pub author: Author,
    /// The written value; `None` for a deletion.
    pub value: Option<Value>,
}

impl Version {
    /// Whether this version supersedes the version with the id `dot`, because the writer had seen
    /// that version.
    #[must_use]
    pub(crate) fn knows(&self, dot: Dot) -> bool {
        self.past.contains(dot) && !self.beside.contains(&dot)
    }
}

impl Register {
    /// The current versions, sorted by the ids of their writes.
    #[must_use]
    pub fn versions(&self) -> &[Version] {
        &self.0
    }

    /// Whether any version has a value. If all versions are deletions, the key is free to be used
    /// for another data type.
    #[must_use]
    pub(crate) fn is_used(&self) -> bool {
        self.0.iter().any(|version| version.value.is_some())
    }

    /// The outcome of a read that returns all concurrent versions: `Siblings` if they have
    /// different values, and `Found` otherwise.
    #[must_use]
    pub fn shown(&self) -> Outcome {
        let mut values: Vec<_> =
            self.0.iter().filter_map(|version| version.value.clone()).collect();
        values.sort_unstable();
        values.dedup();
        if values.len() > 1 { Outcome::Siblings(values) } else { Outcome::Found(values.pop()) }
    }

    /// The ids of the versions that a client with the causal context `known` has not seen.
    #[must_use]
    pub(crate) fn unknown_to(&self, known: &Context) -> BTreeSet<Dot> {
        self.0.iter().map(|version| version.dot).filter(|dot| !known.contains(*dot)).collect()
    }

    /// The value for readers that expect a single value. Among the concurrent versions (siblings)
    /// that are not deletions, the one with the highest dot (update id) wins. Replicas with the
    /// same siblings therefore return the same value, like CouchDB's deterministic winner.
    #[must_use]
    pub fn value(&self) -> Option<&Value> {
        self.0.iter().rev().find_map(|version| version.value.as_ref())
    }

    /// Applies a write, which may be a duplicate. Whole versions are compared, beginning with their
    /// ids, because a replica on an old copy of its disk can give two writes the same id.
    ///
    /// # Core rule 3.1: Registers
    /// 1. The operations `Write` and `Delete` have the outcome `Done`, and normally create the
    ///    change `Write`. But if the request's context shows that the client has not seen some of
    ///    the key's siblings, the change is `Replace`. Its field `beside` lists the dots of those
    ///    versions, so that they survive.
    /// 2. The operation `Take` reads and deletes the value. It creates the change `Write` without a
    ///    value, and has the outcome that a read would have. If the request has a context and the
    ///    read finds no value, nothing changes.
    /// 3. To apply `Write` or `Replace`, build a version with the event's dot, past, stamp and
    ///    author. A version *supersedes* the versions in its past, except those in its `beside`.
    /// 4. Skip the new version if it is already one of the register's siblings, or if a sibling
    ///    supersedes it. Otherwise remove the siblings that it supersedes, and add it. Keep the
    ///    siblings sorted by dot.
    ///
    /// # Other settings
    /// - `register wall-clock`, `register lamport-clock`, `register hybrid-clock`: the last writer
    ///   wins, so a register keeps only the version with the highest stamp. The higher dot breaks a
    ///   tie. A new stamp takes its time from the replica's physical clock with `wall-clock`, from
    ///   its logical clock (`time + 1`) with `lamport-clock`, and from the greater of the two with
    ///   `hybrid-clock`. With a Lamport or hybrid clock, applying any event sets
    ///   `time := max(time, stamp.time)`.
    /// - `register wall-clock-ties-by-arrival`, `register lamport-clock-ties-by-arrival`,
    ///   `register hybrid-clock-ties-by-arrival`: the last writer wins by the named clock, but of
    ///   two versions with the same time, a replica keeps the one that arrived later.
    /// - `register last-arrived`, `register highest-replica`: a register keeps only one version.
    ///   With `last-arrived` it is the version that arrived last, and with `highest-replica` the
    ///   version with the highest dot.
    /// - `register keep-winner`: a register keeps only one version. Of two versions, it keeps the
    ///   causally later one, which has the other in its `past`. If they are concurrent, it keeps
    ///   the one with the higher dot.
    pub(crate) fn apply(&mut self, rule: RegisterRule, new: Version) {
        if rule == RegisterRule::KeepAll {
            return self.keep_all(new);
        }
        match self.0.first_mut() {
            None => self.0.push(new),
            Some(old) if wins(rule, &new, old) => *old = new,
            Some(_) => {}
        }
    }

    fn keep_all(&mut self, new: Version) {
        if self.0.iter().any(|old| *old == new || old.knows(new.dot)) {
            return;
        }
        self.0.retain(|old| !new.knows(old.dot));
        let place = self.0.partition_point(|old| *old < new);
        self.0.insert(place, new);
    }
}

/// Whether version `new` replaces version `old`, under a conflict resolution rule that keeps only
/// one version.
fn wins(rule: RegisterRule, new: &Version, old: &Version) -> bool {
    match rule {
        RegisterRule::LastArrived => true,
        RegisterRule::LastWriter { ties: Ties::LaterArrival, .. } => {
            new.stamp.time >= old.stamp.time
        }
        RegisterRule::LastWriter { ties: Ties::HigherReplica, .. } => {
            (new.stamp, new) > (old.stamp, old)
        }
        RegisterRule::HighestReplica => new > old,
        RegisterRule::KeepWinner | RegisterRule::KeepAll => {
            new.past.contains(old.dot) || !old.past.contains(new.dot) && new.dot > old.dot
        }
    }
}
