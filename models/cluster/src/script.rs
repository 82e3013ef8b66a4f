//! Short constructors for the steps of clients' scripts, such as `write` and `read`, which keep the tables of scenarios readable.

use std::fmt;

use super::{Ask, At, Client, Custom, CustomRequest, Session, Step};
use holdfast_contract::vocabulary::{Key, Only, Operation, Timed, Token, Until, Value};

/// A client that passes nothing on between its requests.
pub const fn client(script: &'static [Step]) -> Client {
    Client { session: Session::Plain, script }
}

/// A client whose requests carry the token of what its session has seen.
pub const fn client_with_token(script: &'static [Step]) -> Client {
    Client { session: Session::WithToken, script }
}

/// A client that tracks its causal context.
pub const fn client_with_context(script: &'static [Step]) -> Client {
    Client { session: Session::WithContext, script }
}

/// A write at a replica.
pub const fn write(key: &'static str, value: &'static str, replica: u8) -> Step {
    Step::Ask(Ask::Write(key, value), At::Replica(replica))
}

/// A write at any replica.
pub const fn write_anywhere(key: &'static str, value: &'static str) -> Step {
    Step::Ask(Ask::Write(key, value), At::Any)
}

/// A deletion at a replica.
pub const fn delete(key: &'static str, replica: u8) -> Step {
    Step::Ask(Ask::Delete(key), At::Replica(replica))
}

/// A deletion that returns the value, at a replica.
pub const fn take(key: &'static str, replica: u8) -> Step {
    Step::Ask(Ask::Take(key), At::Replica(replica))
}

/// A write at a replica, if the key holds `expected`.
pub const fn compare_and_set(
    key: &'static str,
    expected: Option<&'static str>,
    value: &'static str,
    replica: u8,
) -> Step {
    Step::Ask(Ask::CompareAndSet(key, expected, value), At::Replica(replica))
}

/// A transaction that reads and writes, at `replica`.
pub const fn transact(
    reads: &'static [&'static str],
    writes: &'static [(&'static str, &'static str)],
    replica: u8,
) -> Step {
    Step::Ask(Ask::Transact(reads, writes), At::Replica(replica))
}

/// An addition to a counter, at a replica.
pub const fn add(key: &'static str, amount: i64, replica: u8) -> Step {
    Step::Ask(Ask::Add(key, amount), At::Replica(replica))
}

/// An addition to a counter, at any replica.
pub const fn add_anywhere(key: &'static str, amount: i64) -> Step {
    Step::Ask(Ask::Add(key, amount), At::Any)
}

/// An element that is added to a set, at a replica.
pub const fn include(key: &'static str, element: &'static str, replica: u8) -> Step {
    Step::Ask(Ask::Include(key, element), At::Replica(replica))
}

/// An element that is removed from a set, at a replica.
pub const fn exclude(key: &'static str, element: &'static str, replica: u8) -> Step {
    Step::Ask(Ask::Exclude(key, element), At::Replica(replica))
}

/// An element that is inserted into a text at `place`, at a replica.
pub const fn insert(key: &'static str, place: u32, element: &'static str, replica: u8) -> Step {
    Step::Ask(Ask::Insert(key, place, element), At::Replica(replica))
}

/// The element at `place` of a text is removed, at a replica.
pub const fn erase(key: &'static str, place: u32, replica: u8) -> Step {
    Step::Ask(Ask::Erase(key, place), At::Replica(replica))
}

/// A read at a replica.
pub const fn read(key: &'static str, replica: u8) -> Step {
    Step::Ask(Ask::Read(key), At::Replica(replica))
}

/// A read at any replica.
pub const fn read_anywhere(key: &'static str) -> Step {
    Step::Ask(Ask::Read(key), At::Any)
}

/// A request of the protocol's own type, at a replica.
pub const fn call(request: &'static dyn CustomRequest, replica: u8) -> Step {
    Step::Ask(Ask::Custom(Custom(request)), At::Replica(replica))
}

/// The requests that follow from the answers so far, at a replica or, without one, at any. The function gets what the client
/// has [heard](crate::Heard). It is asked again after each answer, until it returns no request.
///
/// ```text
/// fn store(heard: Heard<'_>) -> Option<Operation> {
///     match heard.answer()? {
///         Answer::Granted { token } => Some(Operation::custom(&Call::Store { token })),
///         Answer::Stored | Answer::Stale => None,
///     }
/// }
///
/// client(&[call(&Call::Acquire, 0), then!(store, 1)])
/// ```
#[macro_export]
macro_rules! then {
    ($request:path $(, $replica:expr)?) => {
        $crate::Step::Next(
            $crate::Next { name: stringify!($request), request: $request },
            $crate::then!(@at $($replica)?),
        )
    };
    (@at) => { $crate::At::Any };
    (@at $replica:expr) => { $crate::At::Replica($replica) };
}

/// A write with a deadline, or an extension of the deadline: see [`call`].
#[derive(Debug)]
pub struct Limited {
    /// Which register.
    pub key: &'static str,
    /// Its new content. `None` changes only the deadline.
    pub value: Option<&'static str>,
    /// The time until the deadline.
    pub ticks: u64,
}

impl CustomRequest for Limited {
    fn operation(&self) -> Operation {
        let (key, value) = (Key::from(self.key), self.value.map(Value::from));
        let (until, only) = (Until::After(self.ticks), Only::Always);
        Timed { key, value, until, only, tells: false }.operation()
    }
}

/// A [`Timed`] update with all its options, for [`call`]. Its `Debug` text is the expression that constructs it.
#[derive(Clone, Copy)]
pub struct Expiring {
    key: &'static str,
    value: Option<&'static str>,
    until: Until,
    only: Only,
    tells: bool,
}

impl Expiring {
    /// The arguments are the fields of [`Timed`].
    #[must_use]
    pub const fn new(
        key: &'static str,
        value: Option<&'static str>,
        until: Until,
        only: Only,
        tells: bool,
    ) -> Self {
        Self { key, value, until, only, tells }
    }
}

impl CustomRequest for Expiring {
    fn operation(&self) -> Operation {
        let Self { key, value, until, only, tells } = *self;
        Timed { key: key.into(), value: value.map(Value::from), until, only, tells }.operation()
    }
}

impl fmt::Debug for Expiring {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { key, value, until, only, tells } = self;
        write!(f, "Expiring::new({key:?}, {value:?}, Until::{until:?}, Only::{only:?}, {tells})")
    }
}

/// A transaction with all its options, for [`call`]. Its `Debug` text is the expression that constructs it.
#[derive(Clone, Copy)]
pub struct Transaction {
    reads: &'static [&'static str],
    writes: &'static [(&'static str, Option<&'static str>)],
    watched: &'static [&'static str],
}

impl Transaction {
    /// A write of `None` deletes its key. The transaction commits only if the `watched` keys are unchanged since the client's last
    /// answer. For a client without session tokens, they must never have been written.
    #[must_use]
    pub const fn new(
        reads: &'static [&'static str],
        writes: &'static [(&'static str, Option<&'static str>)],
        watched: &'static [&'static str],
    ) -> Self {
        Self { reads, writes, watched }
    }
}

impl CustomRequest for Transaction {
    fn operation(&self) -> Operation {
        self.in_session(Token::default())
    }

    fn in_session(&self, Token(position): Token) -> Operation {
        Operation::Transact {
            reads: self.reads.iter().copied().map(Key::from).collect(),
            writes: self
                .writes
                .iter()
                .map(|(key, value)| (Key::from(*key), value.map(Value::from)))
                .collect(),
            unchanged: self.watched.iter().map(|key| (Key::from(*key), position)).collect(),
        }
    }
}

impl fmt::Debug for Transaction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Transaction::new(&{:?}, &{:?}, &{:?})", self.reads, self.writes, self.watched)
    }
}
