//! The sets of requests from which a client chooses.

use holdfast_cluster::Ask;
use holdfast_contract::vocabulary::{Request, RequestId};

use super::own;
use crate::guaranteed::Configured;
use Kind::{
    Add, Create, Delete, Erase, Exclude, Include, Insert, Read, Swap, Take, Transact, Write,
};
use holdfast_cluster::definition::Events;

/// The value of each request, by its number. No sum of increments turns one into another.
pub(super) const VALUES: [&str; 6] = ["100", "200", "300", "400", "500", "600"];

const KEY: &str = "z";
const OTHER_KEY: &str = "y";

/// A set has only this element, so that additions and removals conflict.
const ELEMENT: &str = "a";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    Read,
    Write,
    Delete,
    Take,
    Add,
    /// A compare-and-set that expects no value.
    Create,
    /// A compare-and-set that expects the value of the first request.
    Swap,
    Include,
    Exclude,
    Insert,
    Erase,
    /// A transaction that reads both keys, and writes one.
    Transact(&'static str),
}

/// The kinds of request that a client may choose from, as far as the protocol accepts them. A
/// protocol that refuses the first kind has no choice at all.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Menu {
    pub(super) name: &'static str,
    kinds: &'static [Kind],
}

pub(super) const READ: Menu = Menu { name: "read", kinds: &[Read] };
const WRITE: Menu = Menu { name: "write", kinds: &[Write] };
const DELETE: Menu = Menu { name: "delete", kinds: &[Delete] };
pub(super) const UPDATE: Menu = Menu { name: "update", kinds: &[Write, Delete] };
pub(super) const PLAIN: Menu = Menu { name: "plain", kinds: &[Write, Delete, Read] };
pub(super) const ANY: Menu =
    Menu { name: "any", kinds: &[Write, Delete, Read, Take, Add, Create, Swap] };
pub(super) const COUNTER: Menu = Menu { name: "counter", kinds: &[Add, Read] };
pub(super) const SET: Menu = Menu { name: "set", kinds: &[Include, Exclude, Read] };
pub(super) const TEXT: Menu = Menu { name: "text", kinds: &[Insert, Erase, Read] };
pub(super) const TRANSACTION: Menu =
    Menu { name: "transaction", kinds: &[Transact(KEY), Transact(OTHER_KEY), Write, Delete] };

impl Menu {
    pub(super) fn named(name: &str) -> Option<&'static Self> {
        const ALL: &[Menu] =
            &[READ, WRITE, DELETE, UPDATE, PLAIN, ANY, COUNTER, SET, TEXT, TRANSACTION];
        ALL.iter().find(|it| it.name == name)
    }

    /// The choices of the request with this `number` among those of all clients.
    pub(super) fn asks(&self, (definition, protocol): Configured<'_>, number: usize) -> Vec<Ask> {
        let is_accepted = |kind: &&Kind| {
            let request = Request::new(RequestId(1), kind.ask(number).operation());
            match &definition.repertoire {
                Some(it) => {
                    it.events.contains(&kind.needs()) && (definition.supports)(protocol, &request)
                }
                None => own::supports(protocol, &request),
            }
        };
        let kinds = if is_accepted(&&self.kinds[0]) { self.kinds } else { &[] };
        kinds.iter().filter(is_accepted).map(|kind| kind.ask(number)).collect()
    }
}

impl Kind {
    fn ask(self, number: usize) -> Ask {
        let value = VALUES[number];
        match self {
            Self::Read => Ask::Read(KEY),
            Self::Write => Ask::Write(KEY, value),
            Self::Delete => Ask::Delete(KEY),
            Self::Take => Ask::Take(KEY),
            Self::Add => Ask::Add(KEY, 1 << number),
            Self::Create => Ask::CompareAndSet(KEY, None, value),
            Self::Swap => Ask::CompareAndSet(KEY, Some(VALUES[0]), value),
            Self::Include => Ask::Include(KEY, ELEMENT),
            Self::Exclude => Ask::Exclude(KEY, ELEMENT),
            Self::Insert => Ask::Insert(KEY, 0, value),
            Self::Erase => Ask::Erase(KEY, 0),
            Self::Transact(key) => Ask::Transact(&[KEY, OTHER_KEY], vec![(key, value)].leak()),
        }
    }

    const fn needs(self) -> Events {
        match self {
            Self::Read
            | Self::Write
            | Self::Delete
            | Self::Take
            | Self::Add
            | Self::Create
            | Self::Swap => Events::Common,
            Self::Include | Self::Exclude | Self::Insert | Self::Erase => Events::Collections,
            Self::Transact(_) => Events::Transactions,
        }
    }
}
