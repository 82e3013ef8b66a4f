//! The requests that clients send, and the replies that they receive.

use serde::{Deserialize, Serialize};

use super::{Context, LogPosition, Operation, Outcome, RequestId};

/// Session token: how much of the store a session has seen, and must not be shown less than. Returned with
/// every reply, sent with every request, and passed on when one client notifies another.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub struct Token(pub LogPosition);

/// One request of a client. Sent again, it keeps its id.
#[cfg_attr(feature = "model-checking", derive(holdfast_derive::Rename))]
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Request {
    /// Which of the client's requests this is.
    pub id: RequestId,
    /// The session's token.
    pub token: Token,
    /// The operation.
    pub operation: Operation,
    /// Its quorums and causal context. A protocol that does not support them ignores them.
    pub terms: Terms,
}

impl Request {
    /// A request without a token, on the configured terms.
    #[must_use]
    pub fn new(id: RequestId, operation: Operation) -> Self {
        Self { id, token: Token::default(), operation, terms: Terms::default() }
    }
}

/// Options of one request, where it differs from the configuration.
#[cfg_attr(feature = "model-checking", derive(holdfast_derive::Rename))]
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Terms {
    /// How many homes have to store an update before it is acknowledged.
    pub write_quorum: Option<u8>,
    /// How many homes have to answer before a read is.
    pub read_quorum: Option<u8>,
    /// Causal context: the updates of the register that the client has seen. With `None`, its coordinator
    /// tracks what it has shown the client.
    pub context: Option<Context>,
}

impl Terms {
    /// Whether the request chooses no quorum and names no update in a context.
    #[must_use]
    pub fn are_default(&self) -> bool {
        self.write_quorum.is_none() && self.read_quorum.is_none() && !self.have_context()
    }

    /// Whether the request has a context that names an update.
    #[must_use]
    pub fn have_context(&self) -> bool {
        self.context.as_ref().is_some_and(|context| !context.is_empty())
    }

    /// The configured options, for a client with this causal context.
    #[must_use]
    pub fn knowing(context: Context) -> Self {
        Self { context: Some(context), ..Self::default() }
    }

    /// The same for a change of members that the leader begins although no other member answers it. It is committed as any
    /// other.
    #[must_use]
    pub fn forced(self) -> Self {
        Self { read_quorum: Some(1), ..self }
    }

    /// Whether these are [such options](Self::forced).
    #[must_use]
    pub fn is_forced(&self) -> bool {
        self.read_quorum == Some(1)
    }
}

/// The answer to one request.
#[cfg_attr(feature = "model-checking", derive(holdfast_derive::Rename))]
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Reply {
    /// The request.
    pub request: RequestId,
    /// The outcome.
    pub outcome: Outcome,
    /// The session's token after this reply.
    pub token: Token,
    /// The client's causal context after this reply, if it tracks that itself.
    pub context: Option<Context>,
}

impl Reply {
    /// The reply to `request`, for sessions without tokens.
    #[must_use]
    pub fn new(request: RequestId, outcome: Outcome) -> Self {
        Self { request, outcome, token: Token::default(), context: None }
    }
}
