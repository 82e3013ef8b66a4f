//! Defines `Cell`, which holds the data of one key, and passes each update on to the key's data
//! type.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::event::{Change, Event};
use super::set::Memory;
use crate::{Convergent, Counter, Element, Register, RegisterRule, Set, Text, Version};
use holdfast_contract::vocabulary::{Context, Dot, Outcome, Value};

/// The data stored at one key: a register, a counter, a set or a text. A cell can hold several of
/// these if replicas concurrently used the key for different types. A reader with a causal context
/// then sees all of them as siblings. Other readers see only one type: a counter takes precedence
/// over a text, a text over a set, and a set over a register.
///
/// [`Kind`] lists the types from the lowest precedence to the highest.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Cell {
    /// The key's plain value, with any concurrent versions of it. Empty if no plain value was ever
    /// written.
    pub register: Register,
    /// The key's data as a counter; empty if nothing was ever added to it.
    pub counter: Counter,
    /// The key's data as a set; empty if it has no elements.
    pub set: Set,
    /// The key's data as a text; empty if nothing was ever inserted. It keeps erased elements.
    pub text: Text,
}

/// The type of data at a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Kind {
    /// A register, whose value is overwritten as a whole.
    Register,
    /// A set of elements.
    Set,
    /// A text: a sequence of elements, such as characters.
    Text,
    /// A counter, which can be incremented and decremented.
    Counter,
}

impl Cell {
    /// The type of data that readers see at this key, or `None` if the key holds no data.
    #[must_use]
    pub fn kind(&self) -> Option<Kind> {
        self.kinds().next()
    }

    /// Whether the key holds data of several types.
    #[must_use]
    pub fn is_mixed(&self) -> bool {
        self.kinds().nth(1).is_some()
    }

    /// The types of data at this key, from the highest precedence to the lowest.
    fn kinds(&self) -> impl Iterator<Item = Kind> {
        let used = [
            (self.counter.is_used(), Kind::Counter),
            (self.text.is_used(), Kind::Text),
            (self.set.is_used(), Kind::Set),
            (self.register.is_used(), Kind::Register),
        ];
        used.into_iter().filter(|(is_used, _)| *is_used).map(|(_, kind)| kind)
    }

    /// The value that readers see if the key is a register or a counter. Sets and texts have no
    /// single value.
    #[must_use]
    pub fn value(&self) -> Option<Value> {
        match self.kind() {
            Some(Kind::Counter) => Some(Value::from(self.counter.value())),
            Some(Kind::Register) => self.register.value().cloned(),
            Some(Kind::Set | Kind::Text) | None => None,
        }
    }

    /// The outcome of a read by a client that sends no causal context.
    #[must_use]
    pub fn shown(&self) -> Outcome {
        match self.kind() {
            Some(Kind::Set) => Outcome::Elements(self.set.elements().cloned().collect()),
            Some(Kind::Text) => Outcome::Elements(self.text.values().cloned().collect()),
            Some(Kind::Counter | Kind::Register) | None => Outcome::Found(self.value()),
        }
    }

    /// The outcome of a read by a client that tracks its causal context, and the client's new
    /// context.
    ///
    /// Unlike `shown`, this returns all concurrent versions (siblings) of a value. The new context
    /// is the set of updates that the replica has applied (`delivered`). It is empty for a counter,
    /// a set, or a register that keeps only one version, because their updates use no context.
    #[must_use]
    pub fn shown_whole(&self, policy: &Convergent, delivered: &Context) -> (Outcome, Context) {
        match self.kind() {
            Some(_) if self.is_mixed() => {
                let keeps_all = policy.register == RegisterRule::KeepAll;
                let known = if keeps_all { delivered.clone() } else { Context::default() };
                (Outcome::Siblings(self.values()), known)
            }
            Some(Kind::Register) | None if policy.register == RegisterRule::KeepAll => {
                (self.register.shown(), delivered.clone())
            }
            Some(Kind::Text) => (self.shown(), delivered.clone()),
            // An editor needs the context of a text even after erasing all of it.
            None if self.text.elements().next().is_some() => (self.shown(), delivered.clone()),
            Some(Kind::Register | Kind::Set | Kind::Counter) | None => {
                (self.shown(), Context::default())
            }
        }
    }

    /// The data of all types, in ascending order: the register's siblings, the counter's total, the
    /// elements of the set, and the text as one value.
    fn values(&self) -> Vec<Value> {
        let total = self.counter.is_used().then(|| Value::from(self.counter.value()));
        let text = Vec::from_iter(self.text.values().flat_map(Value::as_bytes).copied());
        let text = self.text.is_used().then(|| Value::from(text.as_slice()));
        let versions = self.register.versions().iter().filter_map(|it| it.value.clone());
        let all = versions.chain(total).chain(self.set.elements().cloned()).chain(text);
        Vec::from_iter(BTreeSet::from_iter(all))
    }

    /// Applies an update to this key.
    pub(crate) fn apply(&mut self, policy: &Convergent, event: &Event, memory: Memory<'_>) {
        match &event.change {
            Change::Write(value) => {
                self.write(policy, event, value, &BTreeSet::new());
            }
            Change::Replace { value, beside } => self.write(policy, event, value, beside),
            Change::Add(amount) => self.counter.add(event.dot.replica, *amount),
            Change::Bring(sum) => self.counter.bring(event.dot.replica, *sum),
            Change::Give { to, rights } => self.counter.give(event.dot.replica, *to, *rights),
            Change::Include(element) => {
                if policy.replaces_additions() {
                    self.set.forget(element, |dot| event.past.contains(dot));
                }
                self.set.include(element, event.dot, memory);
            }
            Change::Clear { value, sums, beside } => {
                let is_cleared = |dot| event.past.contains(dot) && !beside.contains(&dot);
                self.counter.clear(sums);
                self.set.clear(is_cleared);
                self.text.clear(policy, is_cleared, event);
                self.write(policy, event, value, beside);
            }
            Change::Exclude { element, additions } => {
                self.set.exclude(policy.set, element, additions);
                // An earlier release kept replaced additions, so its events may not list them all.
                if policy.replaces_additions() {
                    self.set.forget(element, |dot| event.past.contains(dot));
                }
            }
            Change::Insert { between, element } => {
                let value = Some(element.clone());
                let Event { dot, stamp: name, .. } = *event;
                let erased_by = BTreeSet::new();
                let element = Element { name, dot, between: *between, value, erased_by };
                self.text.insert(policy, element);
            }
            Change::Erase(name) => self.text.erase(policy, *name, event.dot),
        }
    }

    fn write(
        &mut self,
        policy: &Convergent,
        by: &Event,
        value: &Option<Value>,
        beside: &BTreeSet<Dot>,
    ) {
        let Event { dot, past, stamp, author, .. } = by.clone();
        let (beside, value) = (beside.clone(), value.clone());
        self.register.apply(policy.register, Version { dot, past, beside, stamp, author, value });
    }

    /// Merges another replica's cell for the same key into this cell.
    pub fn merge(
        &mut self,
        policy: &Convergent,
        mine: Memory<'_>,
        other: &Self,
        theirs: Memory<'_>,
    ) {
        for version in other.register.versions() {
            self.register.apply(policy.register, version.clone());
        }
        self.counter.merge(policy.counter, &other.counter);
        self.set.merge(policy.set, mine, &other.set, theirs);
        self.text.merge(policy, &other.text);
    }
}
