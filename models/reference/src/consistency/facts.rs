//! Reduces a history of clients' requests and replies to the *facts* that the consistency checks
//! need. A fact says what one operation read from one register (a key with its value), and how the
//! operation changed that register.
//!
//! Three kinds of operation are omitted, because no guarantee depends on them: operations that
//! involve no register, reads that got no reply, and refused operations. A refused operation has no
//! effect, and the refusal reveals nothing about the register.
//!
//! Clearing the store counts as a deletion of each register, and a transaction counts as one
//! operation on each of its registers. Only the module `transaction` checks that those parts happen
//! atomically.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_contract::vocabulary::{Edit, Key, Operation, Outcome, Value};

use super::history::{History, OperationId, Phase, Record};
use super::register::{Content, Effect, Found};

/// One operation on a register, as its client saw it.
#[derive(Clone, Copy, Debug)]
pub(super) struct Fact<'h> {
    /// The operation.
    pub(super) id: OperationId,
    /// Its key.
    pub(super) key: &'h Key,
    /// Its register, numbered from 0 in the order of keys.
    pub(super) register: usize,
    /// The content that it found. If it is unanswered: what it must have found to have its effect.
    pub(super) found: Found<'h>,
    /// Its effect. If it is unanswered: what it may have done, may yet do, or never will.
    pub(super) effect: Effect<'h>,
    /// When it was invoked.
    pub(super) invoked: Phase,
    /// When it returned; `None` if it is unanswered.
    pub(super) returned: Option<Phase>,
    /// Whether its session went on without an answer. Session order does not put it before what
    /// the session did next: it may take effect later.
    pub(super) abandoned: bool,
}

impl<'h> Fact<'h> {
    /// Whether it changes its register.
    pub(super) const fn is_update(&self) -> bool {
        !matches!(self.effect, Effect::None)
    }

    /// Whether its client was told that it took effect.
    pub(super) const fn is_settled(&self) -> bool {
        self.returned.is_some()
    }

    /// Whether its client learned something of what it found.
    pub(super) const fn is_observation(&self) -> bool {
        !matches!(self.found, Found::Untold) && self.is_settled()
    }

    /// Whether it returned before `other` was invoked.
    pub(super) fn precedes(&self, other: &Self) -> bool {
        self.returned.is_some_and(|returned| returned < other.invoked)
    }

    /// The content after the operation on `content`; `None` if the operation cannot have met it.
    pub(super) fn on(&self, content: Content<'h>) -> Option<Content<'h>> {
        if self.found.allows(content) { self.effect.on(content) } else { None }
    }

    /// The content of the register after it, as far as this operation alone tells.
    pub(super) fn result(&self) -> Option<Content<'h>> {
        match (self.effect, self.found) {
            (Effect::Put(content), _) => Some(content),
            (Effect::Add(amount), Found::Counted(number)) => {
                number.checked_add(amount).map(Content::Number)
            }
            (Effect::None | Effect::Add(_), _) => None,
        }
    }
}

/// The facts of a history, by register, then by session, in session order.
///
/// `None` if an outcome does not answer its operation, as `Done` does not answer a read: a history
/// that says so is no history of a store, and satisfies nothing. Nor does one with an invented
/// sibling or element.
pub(super) fn facts_of(history: &History) -> Option<Vec<Fact<'_>>> {
    let operations = history.sessions().iter().map(Vec::len).sum();
    let mut facts = Vec::with_capacity(operations);
    for (session, records) in history.sessions().iter().enumerate() {
        for (index, record) in records.iter().enumerate() {
            if record.is_refused() || !record.operation.concerns_data() {
                continue;
            }
            let told = observations(history, record).filter(|_| !invents(history, record))?;
            let returned = record.returned.as_ref().map(|returned| returned.at);
            let went_on = records.get(index + 1).map(|next| next.invoked);
            let answered_in_time =
                returned.is_some_and(|returned| went_on.is_none_or(|went_on| returned < went_on));
            let is_fact = |(_, _, effect): &Told<'_>| returned.is_some() || *effect != Effect::None;
            facts.extend(told.into_iter().filter(is_fact).map(|(key, found, effect)| Fact {
                id: OperationId { session, index },
                key,
                register: 0,
                found,
                effect,
                invoked: record.invoked,
                returned,
                abandoned: !answered_in_time,
            }));
        }
    }
    facts.sort_by(|one, other| one.key.cmp(other.key));
    for next in 1..facts.len() {
        let previous = facts[next - 1];
        facts[next].register = previous.register + usize::from(facts[next].key != previous.key);
    }
    Some(facts)
}

/// Whether `read` shows a sibling or an element that no request can have added by then.
fn invents(history: &History, read: &Record) -> bool {
    let Some(Outcome::Siblings(values) | Outcome::Elements(values)) = read.outcome() else {
        return false;
    };
    let adds = |update: &Record, value: &Value| match &update.operation {
        Operation::Write { value: added, .. }
        | Operation::CompareAndSet { value: added, .. }
        | Operation::Edit {
            edit: Edit::Include(added) | Edit::Insert { element: added, .. },
            ..
        } => added == value && update.operation.key() == read.operation.key(),
        Operation::Transact { writes, .. } => writes
            .iter()
            .any(|(key, added)| added.as_ref() == Some(value) && Some(key) == read.operation.key()),
        Operation::Add { .. } => update.operation.key() == read.operation.key(),
        Operation::Custom(_) | Operation::Timed(_) => true,
        Operation::Read { .. }
        | Operation::Delete { .. }
        | Operation::Take { .. }
        | Operation::Clear
        | Operation::Edit { .. }
        | Operation::AddReplica(_)
        | Operation::RemoveReplica(_)
        | Operation::Certify(_) => false,
    };
    let updates = || history.operations().filter(|(_, it)| !it.is_refused() && !read.precedes(it));
    values.iter().any(|value| !updates().any(|(_, update)| adds(update, value)))
}

/// Observation and effect of an operation at one register.
type Told<'h> = (&'h Key, Found<'h>, Effect<'h>);

/// What an operation tells of each register that it concerns. Of one that concerns all, these are
/// those that the history names.
fn observations<'h>(history: &'h History, record: &'h Record) -> Option<Vec<Told<'h>>> {
    if let Operation::Transact { reads, writes, .. } = &record.operation {
        return transacted(reads, writes, record.outcome());
    }
    let (found, effect) = match record.outcome() {
        None => unanswered(&record.operation),
        Some(outcome) => answered(&record.operation, outcome)?,
    };
    let keys = match record.operation.key() {
        Some(key) => vec![key],
        None => {
            let named = history.operations().flat_map(|(_, record)| record.operation.keys());
            named.collect::<BTreeSet<_>>().into_iter().collect()
        }
    };
    Some(keys.into_iter().map(|key| (key, found, effect)).collect())
}

/// A transaction tells of each register once: it finds one content there, and leaves what it writes
/// last.
fn transacted<'h>(
    reads: &'h [Key],
    writes: &'h [(Key, Option<Value>)],
    outcome: Option<&'h Outcome>,
) -> Option<Vec<Told<'h>>> {
    let mut told: BTreeMap<&Key, (Found<'_>, Effect<'_>)> = BTreeMap::new();
    if let Some(outcome) = outcome {
        let Outcome::Transacted(found) = outcome else { return None };
        if found.len() != reads.len() {
            return None;
        }
        for (key, value) in reads.iter().zip(found) {
            let found = Found::Exactly(Content::of_option(value.as_ref()));
            let (first, _) = *told.entry(key).or_insert((found, Effect::None));
            if first != found {
                return None;
            }
        }
    }
    for (key, value) in writes {
        let (_, effect) = told.entry(key).or_insert((Found::Untold, Effect::None));
        *effect = Effect::Put(Content::of_option(value.as_ref()));
    }
    Some(told.into_iter().map(|(key, (found, effect))| (key, found, effect)).collect())
}

/// The facts of one register after the other.
pub(super) fn registers<'f, 'h>(facts: &'f [Fact<'h>]) -> impl Iterator<Item = &'f [Fact<'h>]> {
    facts.chunk_by(|one, next| one.register == next.register)
}

/// An unanswered compare-and-set can only have had its effect where it found the value that it
/// expected.
pub(super) fn unanswered(operation: &Operation) -> (Found<'_>, Effect<'_>) {
    match operation {
        Operation::Write { value, .. } => (Found::Untold, Effect::Put(Content::of(value))),
        Operation::Delete { .. } | Operation::Take { .. } | Operation::Clear => {
            (Found::Untold, Effect::Put(Content::Nothing))
        }
        Operation::Add { amount, .. } => (Found::Untold, Effect::Add(*amount)),
        Operation::CompareAndSet { expected, value, .. } => {
            let expected = Content::of_option(expected.as_ref());
            (Found::Exactly(expected), Effect::Put(Content::of(value)))
        }
        Operation::Read { .. }
        | Operation::AddReplica(_)
        | Operation::RemoveReplica(_)
        | Operation::Edit { .. }
        | Operation::Transact { .. }
        | Operation::Certify(_)
        | Operation::Custom(_)
        | Operation::Timed(_) => (Found::Untold, Effect::None),
    }
}

fn answered<'h>(operation: &'h Operation, outcome: &'h Outcome) -> Option<(Found<'h>, Effect<'h>)> {
    match operation {
        // A set or a text is no register.
        Operation::Read { .. } if matches!(outcome, Outcome::Elements(_)) => {
            Some(unanswered(operation))
        }
        Operation::Read { .. } | Operation::Take { .. } => {
            if let Outcome::Siblings(values) = outcome {
                return Some((Found::AnyOf(values), unanswered(operation).1));
            }
            let Outcome::Found(value) = outcome else { return None };
            let takes = operation.is_update() && value.is_some();
            let effect = if takes { Effect::Put(Content::Nothing) } else { Effect::None };
            Some((Found::Exactly(Content::of_option(value.as_ref())), effect))
        }
        Operation::Add { amount, .. } => {
            let Outcome::Counted(sum) = outcome else { return None };
            Some((Found::Counted(sum.checked_sub(*amount)?), Effect::Add(*amount)))
        }
        Operation::CompareAndSet { expected, .. } => {
            let Outcome::Swapped(swapped) = outcome else { return None };
            let expected = Content::of_option(expected.as_ref());
            Some(if *swapped {
                unanswered(operation)
            } else {
                (Found::Other(expected), Effect::None)
            })
        }
        Operation::Write { .. }
        | Operation::Delete { .. }
        | Operation::Clear
        | Operation::AddReplica(_)
        | Operation::RemoveReplica(_) => (*outcome == Outcome::Done).then(|| unanswered(operation)),
        Operation::Edit { .. } => Some(unanswered(operation)),
        // It tells of several registers.
        Operation::Transact { .. }
        | Operation::Certify(_)
        | Operation::Custom(_)
        | Operation::Timed(_) => None,
    }
}
