//! Registers: conflict resolution between writes.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::event::Stamp;
use crate::{RegisterRule, Ties};
use holdfast_contract::vocabulary::{Author, Context, Dot, Outcome, Value};

/// The versions of a key that no other write has replaced. One at most, unless the rule is
/// [`RegisterRule::KeepAll`]; in the order of their dots.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Register(Vec<Version>);

/// A version of a register: the result of one write.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Version {
    /// The name of the write.
    pub dot: Dot,
    /// Causal context: the updates that its replica had seen.
    pub past: Context,
    /// Of those, the versions that its client had not seen.
    pub beside: BTreeSet<Dot>,
    /// When it was made.
    pub stamp: Stamp,
    /// The client's request.
    pub author: Author,
    /// The written value; `None` for a deletion.
    pub value: Option<Value>,
}

impl Version {
    /// Whether this write had seen the version that `dot` wrote, and replaced it.
    #[must_use]
    pub fn knows(&self, dot: Dot) -> bool {
        self.past.contains(dot) && !self.beside.contains(&dot)
    }
}

impl Register {
    /// The versions that are kept.
    #[must_use]
    pub fn versions(&self) -> &[Version] {
        &self.0
    }

    /// Whether it holds a value. A deleted register may become data of another type.
    #[must_use]
    pub fn is_used(&self) -> bool {
        self.0.iter().any(|version| version.value.is_some())
    }

    /// All siblings, as a reply.
    #[must_use]
    pub fn shown(&self) -> Outcome {
        let mut values: Vec<_> =
            self.0.iter().filter_map(|version| version.value.clone()).collect();
        values.sort_unstable();
        values.dedup();
        if values.len() > 1 { Outcome::Siblings(values) } else { Outcome::Found(values.pop()) }
    }

    /// The versions that a client with the context `known` has not seen.
    #[must_use]
    pub fn unknown_to(&self, known: &Context) -> BTreeSet<Dot> {
        self.0.iter().map(|version| version.dot).filter(|dot| !known.contains(*dot)).collect()
    }

    /// The value that readers see. Among siblings that are no deletions, the one with the last dot, the
    /// same at every replica (CouchDB's deterministic winner).
    #[must_use]
    pub fn value(&self) -> Option<&Value> {
        self.0.iter().rev().find_map(|version| version.value.as_ref())
    }

    /// Applies a write, perhaps a duplicate.
    ///
    /// # Rule 3.1: Registers
    /// 1. `Write` and `Delete` make the change `Write`, with the outcome `Done`. They make `Replace` instead if the
    ///    request has a context that lacks siblings: the dots of those siblings are `beside`.
    /// 2. `Take` makes the change `Write` without a value, and has the outcome of a read. If it has a context and finds
    ///    no value, it changes nothing.
    /// 3. A version has the dot, past, stamp and author of its event. It knows the dots in its past that are not in
    ///    `beside`. To apply one: skip it if a sibling is it or knows it. Otherwise drop the siblings that it knows,
    ///    and add it. Siblings are kept in the order of their dots.
    ///
    /// On the first page.
    ///
    /// # Other settings
    /// - `register wall-clock`, `register lamport-clock`, `register hybrid-clock`: one version is kept, that with the
    ///   highest (stamp, dot). An event's time is the clock, `time` + 1, or the greater of the two; with the last two,
    ///   every event raises `time`.
    /// - `register wall-clock-ties-by-arrival`, `register lamport-clock-ties-by-arrival`,
    ///   `register hybrid-clock-ties-by-arrival`: as with that clock, but of equal times the later arrival is kept.
    /// - `register last-arrived`, `register highest-replica`: one version is kept: the last to arrive, or that with the
    ///   highest dot.
    /// - `register keep-winner`: one version is kept: that which has the other in its past, or else that with the
    ///   higher dot.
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
        if self.0.iter().any(|old| old.dot == new.dot || old.knows(new.dot)) {
            return;
        }
        self.0.retain(|old| !new.knows(old.dot));
        let place = self.0.partition_point(|old| old.dot < new.dot);
        self.0.insert(place, new);
    }
}

/// Whether `new` replaces `old`.
fn wins(rule: RegisterRule, new: &Version, old: &Version) -> bool {
    match rule {
        RegisterRule::LastArrived => true,
        RegisterRule::LastWriter { ties: Ties::LaterArrival, .. } => {
            new.stamp.time >= old.stamp.time
        }
        RegisterRule::LastWriter { ties: Ties::HigherReplica, .. } => {
            (new.stamp, new.dot) > (old.stamp, old.dot)
        }
        RegisterRule::HighestReplica => new.dot > old.dot,
        RegisterRule::KeepWinner | RegisterRule::KeepAll => {
            new.past.contains(old.dot) || !old.past.contains(new.dot) && new.dot > old.dot
        }
    }
}
