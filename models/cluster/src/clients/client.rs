//! The clients of a scenario. Each client follows a script of requests, and its state records how
//! far it has come in that script.

use std::collections::BTreeMap;
use std::fmt::Debug;
use std::hash::{Hash, Hasher};

use holdfast_contract::renaming::Rename;
use holdfast_contract::vocabulary::{
    Context, Edit, Key, LogPosition, Operation, Place, ReplicaId, Request, RequestId,
    RequestOptions, Token, Value,
};
use serde::Serialize;

use crate::{Directive, Next};

/// One client of a scenario and its script.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    /// The session information that the client sends with its requests.
    pub session: Session,
    /// Its requests, in order. Each is sent once the one before it is answered.
    pub script: &'static [Step],
}

impl Client {
    /// The requests that its script names, in order, with all that it may choose from. Those that
    /// follow from answers are not among them.
    pub fn asks(&self) -> impl Iterator<Item = Ask> + use<> {
        self.script.iter().flat_map(Step::asks).copied()
    }

    /// The request that the client sends for `operation` in the `state` that it has reached.
    pub(crate) fn request(
        &self,
        state: &ClientState,
        id: RequestId,
        operation: Operation,
    ) -> Request {
        let terms = match self.session {
            Session::Plain | Session::WithToken => RequestOptions::default(),
            Session::WithContext => {
                let known = operation.key().and_then(|key| state.contexts.get(key));
                RequestOptions::knowing(known.cloned().unwrap_or_default())
            }
            Session::ReadQuorum(count) => {
                RequestOptions { read_quorum: Some(count), ..RequestOptions::default() }
            }
        };
        let mut request = Request { id, token: state.token, operation, terms };
        if let Some(Step::Ask(Ask::Custom(custom), _)) = self.script.get(state.next) {
            custom.0.amend(&mut request);
        }
        request
    }

    /// The terms of its requests, with an empty causal context in place of any other.
    #[doc(hidden)]
    pub fn terms(&self) -> impl Iterator<Item = RequestOptions> {
        self.blank_requests().map(|(_, request)| request.terms)
    }

    /// Its steps that send a request. Each comes with the request that a new session would send,
    /// but without its operation.
    pub(crate) fn blank_requests(&self) -> impl Iterator<Item = (&Step, Request)> {
        let sends = |(_, step): &(usize, &Step)| {
            step.at().is_some() && !matches!(step.directive(), Some(Directive::Prepare(_)))
        };
        self.script.iter().enumerate().filter(sends).map(|(next, step)| {
            let state = ClientState { next, ..ClientState::default() };
            (step, self.request(&state, RequestId(1), Operation::Clear))
        })
    }
}

/// Information that a session passes on from one replica to the next.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Session {
    /// Nothing.
    Plain,
    /// The latest token from a reply or a notice.
    WithToken,
    /// The causal context of the key, as far as the client was told.
    WithContext,
    /// Nothing, but each request names this read quorum instead of the configured one.
    ReadQuorum(u8),
}

/// One step of a client's script.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Step {
    /// Send a request to a replica.
    Ask(Ask, At),
    /// Send one of these requests to a replica. The search tries each.
    OneOf(&'static [Ask], At),
    /// Send the requests that follow from the answers so far, one after the other, to a replica.
    Next(Next, At),
    /// Tell another client, outside the store, that the last request was answered.
    Tell(u8),
    /// Wait to be told by another client.
    HearFrom(u8),
}

impl Step {
    /// The requests that the step names.
    #[must_use]
    pub const fn asks(&self) -> &[Ask] {
        match self {
            Self::Ask(ask, _) => std::slice::from_ref(ask),
            Self::OneOf(asks, _) => asks,
            Self::Next(..) | Self::Tell(_) | Self::HearFrom(_) => &[],
        }
    }

    /// Where its requests go, if it sends any.
    #[must_use]
    pub const fn at(&self) -> Option<At> {
        match self {
            Self::Ask(_, at) | Self::OneOf(_, at) | Self::Next(_, at) => Some(*at),
            Self::Tell(_) | Self::HearFrom(_) => None,
        }
    }
}

/// The replica that a request is sent to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum At {
    /// Always this one: a pinned client.
    Replica(u8),
    /// Any one: a client that moves, or does not know which replica to ask.
    Any,
}

/// A request: an [`Operation`] that a constant can hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Ask {
    /// [`Operation::Read`]
    Read(&'static str),
    /// [`Operation::Write`]
    Write(&'static str, &'static str),
    /// [`Operation::Delete`]
    Delete(&'static str),
    /// [`Operation::Add`]
    Add(&'static str, i64),
    /// [`Operation::CompareAndSet`]
    CompareAndSet(&'static str, Option<&'static str>, &'static str),
    /// [`Operation::AddReplica`]
    AddReplica(u8),
    /// [`Operation::RemoveReplica`]
    RemoveReplica(u8),
    /// [`Operation::Take`]
    Take(&'static str),
    /// [`Operation::Clear`]
    Clear,
    /// [`Edit::Include`]
    Include(&'static str, &'static str),
    /// [`Edit::Exclude`]
    Exclude(&'static str, &'static str),
    /// [`Edit::Insert`]
    Insert(&'static str, u32, &'static str),
    /// [`Edit::Erase`]
    Erase(&'static str, u32),
    /// [`Operation::Transact`]: what is read, and what is written
    Transact(&'static [&'static str], &'static [(&'static str, &'static str)]),
    /// [`Operation::Transact`]: keys that must never have been written, and the writes
    TransactUnlessWritten(&'static [&'static str], &'static [(&'static str, &'static str)]),
    /// [`Operation::Transact`]: what is deleted, and what is written
    TransactDeleting(&'static [&'static str], &'static [(&'static str, &'static str)]),
    /// [`Operation::Custom`]
    Custom(Custom),
}

/// A request of a protocol's own type, in the script of a client.
#[derive(Clone, Copy, Debug)]
pub struct Custom(pub &'static dyn CustomRequest);

/// A request of a protocol's own type, for scripts: any type that can be serialized.
pub trait CustomRequest: Debug + Send + Sync {
    /// The request as an operation.
    fn operation(&self) -> Operation;

    /// The operation that a client with this session `token` sends.
    fn in_session(&self, token: Token) -> Operation {
        let _ = token;
        self.operation()
    }

    /// The same, for a client that knows the token with which it has `last_seen` each key.
    #[doc(hidden)]
    fn after(&self, token: Token, last_seen: &dyn Fn(&Key) -> Option<Token>) -> Operation {
        let _ = last_seen;
        self.in_session(token)
    }

    /// Sets the token or the terms of `request`, in place of those of the client's session.
    fn amend(&self, request: &mut Request) {
        let _ = request;
    }

    /// The directive that it is. Other requests are none.
    fn directive(&self) -> Option<Directive> {
        None
    }
}

impl<T: Serialize + Debug + Send + Sync> CustomRequest for T {
    fn operation(&self) -> Operation {
        Operation::custom(self)
    }
}

impl PartialEq for Custom {
    fn eq(&self, other: &Self) -> bool {
        self.0.operation() == other.0.operation()
    }
}

impl Eq for Custom {}

impl Hash for Custom {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.0.operation().hash(state);
    }
}

impl Ask {
    /// See [`CustomRequest::after`].
    pub(crate) fn after(
        self,
        token: Token,
        last_seen: &dyn Fn(&Key) -> Option<Token>,
    ) -> Operation {
        if let Self::Custom(request) = self {
            request.0.after(token, last_seen)
        } else {
            self.operation()
        }
    }

    /// The Rust expression that constructs the request. Every `[` begins a slice, because keys and
    /// values in scripts have no brackets.
    #[doc(hidden)]
    #[must_use]
    pub fn source(self) -> String {
        match self {
            Self::Custom(request) => format!("Ask::Custom(Custom(&{:?}))", request.0),
            ask => format!("Ask::{ask:?}").replace('[', "&["),
        }
    }

    /// The operation that is asked for.
    #[must_use]
    pub fn operation(self) -> Operation {
        match self {
            Self::Read(key) => Operation::Read { key: Key::from(key) },
            Self::Write(key, value) => {
                Operation::Write { key: Key::from(key), value: Value::from(value) }
            }
            Self::Delete(key) => Operation::Delete { key: Key::from(key) },
            Self::Add(key, amount) => Operation::Add { key: Key::from(key), amount },
            Self::CompareAndSet(key, expected, value) => Operation::CompareAndSet {
                key: Key::from(key),
                expected: expected.map(Value::from),
                value: Value::from(value),
            },
            Self::AddReplica(replica) => Operation::AddReplica(ReplicaId(replica)),
            Self::RemoveReplica(replica) => Operation::RemoveReplica(ReplicaId(replica)),
            Self::Take(key) => Operation::Take { key: Key::from(key) },
            Self::Clear => Operation::Clear,
            Self::Include(key, element) => edit(key, Edit::Include(Value::from(element))),
            Self::Exclude(key, element) => edit(key, Edit::Exclude(Value::from(element))),
            Self::Insert(key, place, element) => {
                edit(key, Edit::Insert { place: Place(place), element: Value::from(element) })
            }
            Self::Erase(key, place) => edit(key, Edit::Erase { place: Place(place) }),
            Self::Transact(reads, writes) => Operation::Transact {
                reads: reads.iter().copied().map(Key::from).collect(),
                writes: written(writes),
                unchanged: Vec::new(),
            },
            Self::TransactUnlessWritten(keys, writes) => Operation::Transact {
                reads: Vec::new(),
                writes: written(writes),
                unchanged: keys.iter().map(|key| (Key::from(*key), LogPosition::ZERO)).collect(),
            },
            Self::TransactDeleting(keys, writes) => {
                let deleted = keys.iter().map(|key| (Key::from(*key), None));
                let writes = deleted.chain(written(writes)).collect();
                Operation::Transact { reads: Vec::new(), writes, unchanged: Vec::new() }
            }
            Self::Custom(request) => request.0.operation(),
        }
    }
}

fn written(writes: &[(&str, &str)]) -> Vec<(Key, Option<Value>)> {
    writes.iter().map(|(key, value)| (Key::from(*key), Some(Value::from(*value)))).collect()
}

fn edit(key: &str, edit: Edit) -> Operation {
    Operation::Edit { key: Key::from(key), edit }
}

/// The state of a client.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct ClientState {
    /// Index of its next step, or of the one that it waits in.
    pub next: usize,
    /// The request it waits for.
    pub waiting: Option<Waiting>,
    /// The token of its session. Stays at the default but for [`Session::WithToken`].
    pub token: Token,
    /// Its causal context of each key. Stays empty but for [`Session::WithContext`].
    pub contexts: BTreeMap<Key, Context>,
    /// The clients that have told it something, one bit each.
    pub heard_from: u16,
}

/// A request that is not answered yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Rename)]
pub struct Waiting {
    /// Its number.
    pub request: RequestId,
    /// Whether it was sent more than once. Then a refusal by one replica is not final: another one
    /// may have accepted it.
    pub sent_again: bool,
}

impl ClientState {
    /// Whether `client` has told this one something.
    #[must_use]
    pub const fn has_heard_from(&self, client: u8) -> bool {
        self.heard_from & (1 << client) != 0
    }
}
