//! Maps updates and stored data to the *items* of the convergence theorem. An item is what an
//! update stores at its key, for example a version of a register.

use std::collections::BTreeSet;
use std::fmt;

use holdfast_contract::vocabulary::{Dot, Edit, Key, Operation, ReplicaId, Request, Value};

use crate::{Between, Cell, Change, Convergent, Event, Kind, RegisterRule, Stamp, Sum, Version};

/// An item with all its content, so that a replica cannot change one unnoticed.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Item<'a> {
    pub(super) key: &'a Key,
    content: Content<'a>,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Content<'a> {
    Version(Version),
    Member(Dot, &'a Value),
    Character(Dot, &'a Value, Stamp, Between),
    Sum(ReplicaId, Sum),
    /// Escrow rights, with their giver and receiver.
    Gift(ReplicaId, ReplicaId, u64),
}

/// A key's register, a replica's sum, or its gifts to another replica.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct Slot<'a>(&'a Key, Option<ReplicaId>, Option<ReplicaId>);

impl<'a> Slot<'a> {
    pub(super) const fn register(key: &'a Key) -> Self {
        Self(key, None, None)
    }
}

impl<'a> Item<'a> {
    /// The item that `event` leaves.
    pub(super) fn of(event: &'a Event) -> Option<Self> {
        let Event { dot, stamp, author, .. } = *event;
        let version = |value: &Option<Value>, beside| {
            let (past, value) = (event.past.clone(), value.clone());
            Content::Version(Version { dot, past, beside, stamp, author, value })
        };
        let content = match &event.change {
            Change::Write(value) => version(value, BTreeSet::new()),
            Change::Replace { value, beside } | Change::Clear { value, beside, .. } => {
                version(value, beside.clone())
            }
            Change::Include(element) => Content::Member(dot, element),
            Change::Insert { between, element } => {
                Content::Character(dot, element, stamp, *between)
            }
            Change::Bring(sum) => Content::Sum(dot.replica, *sum),
            Change::Give { to, rights } => Content::Gift(dot.replica, *to, *rights),
            Change::Add(_) | Change::Exclude { .. } | Change::Erase(_) => return None,
        };
        Some(Self { key: &event.key, content })
    }

    /// The items in `cell`.
    pub(super) fn all(key: &'a Key, cell: &'a Cell) -> impl Iterator<Item = Self> {
        let versions = cell.register.versions().iter().cloned().map(Content::Version);
        let members = cell.set.0.iter();
        let members =
            members.flat_map(|(it, dots)| dots.iter().map(move |dot| Content::Member(*dot, it)));
        let characters = cell.text.elements().filter_map(|it| {
            Some(Content::Character(it.dot, it.value.as_ref()?, it.name, it.between))
        });
        let sums = cell.counter.sums.iter().map(|(id, sum)| Content::Sum(*id, *sum));
        let gifts =
            cell.counter.given.iter().map(|((from, to), it)| Content::Gift(*from, *to, *it));
        let all = versions.chain(members).chain(characters).chain(sums).chain(gifts);
        all.map(move |content| Self { key, content })
    }

    /// Its slot, if it competes for one.
    pub(super) fn slot(&self, rule: RegisterRule) -> Option<Slot<'a>> {
        match self.content {
            Content::Version(_) => {
                (rule != RegisterRule::KeepAll).then_some(Slot::register(self.key))
            }
            Content::Sum(id, _) => Some(Slot(self.key, Some(id), None)),
            Content::Gift(from, to, _) => Some(Slot(self.key, Some(from), Some(to))),
            Content::Member(..) | Content::Character(..) => None,
        }
    }

    /// Its place in an order that is the same at every replica.
    pub(super) fn rank(&self, rule: RegisterRule) -> (Option<Stamp>, &Self) {
        let Content::Version(version) = &self.content else { return (None, self) };
        ((rule != RegisterRule::HighestReplica).then_some(version.stamp), self)
    }

    /// The name of its update. Counters keep none.
    pub(super) const fn origin(&self) -> Dot {
        match self.content {
            Content::Version(Version { dot, .. })
            | Content::Member(dot, _)
            | Content::Character(dot, ..) => dot,
            Content::Sum(replica, _) | Content::Gift(replica, ..) => Dot { replica, counter: 0 },
        }
    }

    pub(super) const fn kind(&self) -> Kind {
        match self.content {
            Content::Version(_) => Kind::Register,
            Content::Member(..) => Kind::Set,
            Content::Character(..) => Kind::Text,
            Content::Sum(..) | Content::Gift(..) => Kind::Counter,
        }
    }

    pub(super) const fn value(&self) -> Option<&Value> {
        match &self.content {
            Content::Version(version) => version.value.as_ref(),
            Content::Member(_, value) | Content::Character(_, value, ..) => Some(value),
            Content::Sum(..) | Content::Gift(..) => None,
        }
    }

    /// Whether `request` asks to take it away. The place of a character is not compared: `event`
    /// says which one it is.
    pub(super) fn is_meant_by(
        &self,
        request: &Request,
        event: &Event,
        policy: &Convergent,
    ) -> bool {
        let is_meant = match (&self.content, &request.operation) {
            (_, Operation::Write { .. } | Operation::Delete { .. })
                if matches!(event.change, Change::Clear { .. }) =>
            {
                let seen = request
                    .terms
                    .context
                    .as_ref()
                    .filter(|_| policy.register == RegisterRule::KeepAll);
                // Whether an empty context counts, or any for a set, depends on the other items.
                let is_in_set = matches!(self.content, Content::Member(..));
                let origin = self.origin();
                let is_spared = matches!(&event.change, Change::Clear { beside, .. }
                    if beside.contains(&origin));
                seen.is_none_or(|it| {
                    it.contains(origin) || (it.is_empty() || is_in_set) && !is_spared
                })
            }
            (Content::Version(old), Operation::Write { .. } | Operation::Delete { .. }) => {
                request.terms.context.as_ref().is_none_or(|seen| seen.contains(old.dot))
            }
            (Content::Version(_), Operation::CompareAndSet { .. } | Operation::Take { .. }) => true,
            (Content::Member(_, it), Operation::Edit { edit: Edit::Exclude(asked), .. }) => {
                *it == asked
            }
            (Content::Member(_, it), Operation::Edit { edit: Edit::Include(asked), .. }) => {
                *it == asked && policy.replaces_additions()
            }
            (Content::Character(_, _, name, _), _) => event.change == Change::Erase(*name),
            _ => false,
        };
        is_meant && request.operation.key() == Some(self.key)
    }

    /// Whether it is a sibling that `event` writes over, or an element that it erases or adds
    /// again.
    pub(super) fn is_replaced_by(&self, event: &Event, policy: &Convergent) -> bool {
        let rule = policy.register;
        let is_meant = match (&self.content, &event.change) {
            (Content::Version(_), Change::Write(_)) => rule == RegisterRule::KeepAll,
            (Content::Member(..) | Content::Character(..), Change::Clear { beside, .. }) => {
                !beside.contains(&self.origin())
            }
            (Content::Member(_, old), Change::Include(new)) => {
                *old == new && policy.replaces_additions()
            }
            (
                Content::Version(old),
                Change::Replace { beside, .. } | Change::Clear { beside, .. },
            ) => rule == RegisterRule::KeepAll && !beside.contains(&old.dot),
            (Content::Character(_, _, name, _), Change::Erase(erased)) => name == erased,
            _ => false,
        };
        is_meant && *self.key == event.key && event.past.contains(self.origin())
    }
}

impl fmt::Display for Item<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (key, origin) = (self.key, self.origin());
        match (&self.content, self.value()) {
            (Content::Sum(id, sum), _) => write!(f, "the sum {} of {id} in {key}", sum.total()),
            (Content::Gift(from, to, it), _) => {
                write!(f, "{it} escrow rights in {key} from {from} to {to}")
            }
            (_, Some(value)) => write!(f, "{value} in {key} by {origin}"),
            (_, None) => write!(f, "the deletion of {key} by {origin}"),
        }
    }
}

impl fmt::Display for Slot<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "a slot of {}", self.0)
    }
}
