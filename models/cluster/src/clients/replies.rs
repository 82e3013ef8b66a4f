//! Lets a client compute its next request from the replies that it has received, for example to
//! pass on a fencing token, a version or a cursor.

use std::fmt;
use std::hash::{Hash, Hasher};

use holdfast_contract::vocabulary::{Operation, Outcome};
use holdfast_reference::consistency::Record;
use serde::de::DeserializeOwned;

/// What a client has asked and heard so far.
#[derive(Clone, Copy, Debug)]
pub struct Heard<'a>(&'a [Record]);

impl<'a> Heard<'a> {
    /// The requests of one client, in order, with their answers.
    #[must_use]
    pub const fn of(records: &'a [Record]) -> Self {
        Self(records)
    }

    /// The outcome of each request, in order. `None` if the client stopped waiting for it.
    pub fn outcomes(self) -> impl DoubleEndedIterator<Item = Option<&'a Outcome>> {
        self.0.iter().map(Record::outcome)
    }

    /// The latest outcome that was heard.
    #[must_use]
    pub fn last(self) -> Option<&'a Outcome> {
        self.outcomes().rev().flatten().next()
    }

    /// The latest outcome, if it is an answer of type `T`.
    #[must_use]
    pub fn answer<T: DeserializeOwned>(self) -> Option<T> {
        self.last()?.as_custom()
    }
}

/// A function from what a client has heard to its next request. Scripts name it with
/// [`then!`](crate::then).
#[derive(Clone, Copy)]
pub struct Next {
    /// Its name.
    pub name: &'static str,
    /// The next request. `None` if there is none: then the next step of the script follows.
    pub request: fn(Heard<'_>) -> Option<Operation>,
}

impl PartialEq for Next {
    fn eq(&self, other: &Self) -> bool {
        self.name == other.name && std::ptr::fn_addr_eq(self.request, other.request)
    }
}

impl Eq for Next {}

impl Hash for Next {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.name.hash(state);
    }
}

/// Its name: addresses of functions differ from build to build.
impl fmt::Debug for Next {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name)
    }
}
