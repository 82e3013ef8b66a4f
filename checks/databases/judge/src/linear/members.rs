//! The sequential specification of a set that supports both adding and removing elements.

use super::contents::Contents;
use super::{Effect, Object, State, Step};

/// What an operation does to an element, and what it found.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Member {
    /// Adds the element, whether or not it was present.
    Add,
    /// Adds the element, which was absent.
    AddNew,
    /// Removes the element, whether or not it was present.
    Remove,
    /// Removes the element, which was present.
    RemoveKnown,
    /// Observes that the element is present.
    Present,
    /// Observes that the element is absent.
    Absent,
}

/// The specification of a set. Its state is the id of its sorted, interned contents.
#[derive(Debug)]
pub struct Members {
    contents: Contents,
    /// The contents that were read.
    read: Vec<Box<[u32]>>,
}

impl Members {
    /// An empty set. `read` has the contents that were read, each sorted.
    #[must_use]
    pub fn new(read: Vec<Box<[u32]>>) -> Self {
        Self { contents: Contents::new(Box::default()), read }
    }
}

impl Object for Members {
    fn apply(&self, state: State, step: Step) -> Option<State> {
        self.contents.after(state, |set| match step {
            Step::Member(element, change) => {
                let index = set.binary_search(&element);
                match change {
                    Member::AddNew if index.is_ok() => None,
                    Member::RemoveKnown | Member::Present if index.is_err() => None,
                    Member::Absent if index.is_ok() => None,
                    Member::Present | Member::Absent => Some(set.into()),
                    Member::Add | Member::AddNew => {
                        let Err(index) = index else { return Some(set.into()) };
                        let (before, after) = set.split_at(index);
                        Some([before, &[element], after].concat().into())
                    }
                    Member::Remove | Member::RemoveKnown => {
                        Some(set.iter().copied().filter(|other| *other != element).collect())
                    }
                }
            }
            Step::Get(index) => {
                self.read.get(index as usize).filter(|read| ***read == *set).cloned()
            }
            _ => None,
        })
    }

    fn effect(&self, step: Step) -> Effect {
        match step {
            Step::Member(_, Member::Present | Member::Absent) | Step::Get(_) => Effect::Observes,
            _ => Effect::Changes,
        }
    }
}
