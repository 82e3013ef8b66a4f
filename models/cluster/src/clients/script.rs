//! Short constructors for the steps of clients' scripts, such as `write` and `read`, which keep the
//! tables of scenarios readable.

use std::fmt;

use crate::{Ask, At, Client, Custom, CustomRequest, Session, Step};
use holdfast_contract::vocabulary::{Key, Only, Operation, Request, Timed, Token, Until, Value};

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

/// One of `requests`, at a replica. The search tries each.
pub const fn one_of(requests: &'static [Ask], replica: u8) -> Step {
    Step::OneOf(requests, At::Replica(replica))
}

/// A request of the protocol's own type, at a replica.
pub const fn call(request: &'static dyn CustomRequest, replica: u8) -> Step {
    Step::Ask(Ask::Custom(Custom(request)), At::Replica(replica))
}

/// The [preparation](crate::Directive::Prepare) with these stages. It has to be the first step of
/// the first client.
///
/// ```text
/// client(&[prepare![Stage::Copy(0), Stage::Crash(0, Crash::Forgetful)], read("x", 0)])
/// ```
#[macro_export]
macro_rules! prepare {
    ($($stages:tt)+) => {
        $crate::script::call(&$crate::Directive::Prepare(&[$($stages)+]), 0)
    };
}

/// The requests that follow from the answers so far, at a replica or, without one, at any. The
/// function gets what the client has [heard](crate::Heard). It is asked again after each answer,
/// until it returns no request.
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

/// A [`Timed`] update with all its options, for [`call`]. Its `Debug` text is the expression that
/// constructs it.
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

/// A transaction with all its options, for [`call`]. Its `Debug` text is the expression that
/// constructs it.
#[derive(Clone, Copy)]
pub struct Transaction {
    reads: &'static [&'static str],
    writes: &'static [(&'static str, Option<&'static str>)],
    watched: &'static [&'static str],
}

impl Transaction {
    /// A write of `None` deletes its key. The transaction commits only if the `watched` keys are
    /// unchanged since the client's last answer. For a client without session tokens, they must
    /// never have been written. If the preparation [starts the clocks](crate::Stage::StartClocks),
    /// a key is watched from the client's last answer about that key, as with `WATCH`.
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

    fn in_session(&self, token: Token) -> Operation {
        self.after(token, &|_| None)
    }

    fn after(&self, token: Token, last_seen: &dyn Fn(&Key) -> Option<Token>) -> Operation {
        let watch = |key: Key| (key.clone(), last_seen(&key).unwrap_or(token).0);
        Operation::Transact {
            reads: self.reads.iter().copied().map(Key::from).collect(),
            writes: self
                .writes
                .iter()
                .map(|(key, value)| (Key::from(*key), value.map(Value::from)))
                .collect(),
            unchanged: self.watched.iter().map(|key| watch(Key::from(*key))).collect(),
        }
    }
}

impl fmt::Debug for Transaction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Transaction::new(&{:?}, &{:?}, &{:?})", self.reads, self.writes, self.watched)
    }
}

/// A request with a token or terms of its own, for [`call`]. Its `Debug` text is the expression
/// that constructs it.
///
/// ```text
/// call(&Amended::new(Ask::Read("x")).quorums(None, Some(1)), 0)
/// ```
#[derive(Clone, Copy)]
pub struct Amended {
    ask: Ask,
    token: Option<u64>,
    quorums: Option<(Option<u8>, Option<u8>)>,
    has_context: Option<bool>,
    is_forced: bool,
}

impl Amended {
    /// The request as its client's session would send it.
    #[must_use]
    pub const fn new(ask: Ask) -> Self {
        Self { ask, token: None, quorums: None, has_context: None, is_forced: false }
    }

    /// Raises the session token to this position, as if another client had passed it on.
    #[must_use]
    pub const fn token(self, position: u64) -> Self {
        Self { token: Some(position), ..self }
    }

    /// Chooses the write quorum and the read quorum.
    #[must_use]
    pub const fn quorums(self, write: Option<u8>, read: Option<u8>) -> Self {
        Self { quorums: Some((write, read)), ..self }
    }

    /// Forces the removal of a member.
    #[must_use]
    pub const fn forced(self) -> Self {
        Self { is_forced: true, ..self }
    }

    /// Sends a causal context, which is empty if the session has none, or else sends none at all.
    #[must_use]
    pub const fn context(self, has_context: bool) -> Self {
        Self { has_context: Some(has_context), ..self }
    }
}

impl CustomRequest for Amended {
    fn operation(&self) -> Operation {
        self.ask.operation()
    }

    fn in_session(&self, token: Token) -> Operation {
        self.after(token, &|_| None)
    }

    fn after(&self, token: Token, last_seen: &dyn Fn(&Key) -> Option<Token>) -> Operation {
        self.ask.after(token, last_seen)
    }

    fn amend(&self, Request { token, terms, .. }: &mut Request) {
        token.0.0 = token.0.0.max(self.token.unwrap_or_default());
        terms.forced |= self.is_forced;
        if let Some(quorums) = self.quorums {
            (terms.write_quorum, terms.read_quorum) = quorums;
        }
        if let Some(has_context) = self.has_context {
            terms.context = has_context.then(|| terms.context.take().unwrap_or_default());
        }
    }
}

impl fmt::Debug for Amended {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Amended::new({})", self.ask.source())?;
        self.token.iter().try_for_each(|it| write!(f, ".token({it})"))?;
        self.quorums.iter().try_for_each(|it| write!(f, ".quorums{it:?}"))?;
        f.write_str(if self.is_forced { ".forced()" } else { "" })?;
        self.has_context.iter().try_for_each(|it| write!(f, ".context({it})"))
    }
}
