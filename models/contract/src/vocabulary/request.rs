//! The requests that clients send, and the replies that they receive.

use serde::{Deserialize, Serialize};

use super::{Context, LogPosition, Operation, Outcome, RequestId};

/// A session token, which records how recent a state the session has seen, so that replicas do not
/// serve an older one. Every request and reply carries a token, and a client passes its token on
/// when it notifies another client.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub struct Token(pub LogPosition);

/// A client's request. A retry has the same id.
#[cfg_attr(feature = "model-checking", derive(holdfast_derive::Rename))]
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Request {
    /// Which of the client's requests this is.
    pub id: RequestId,
    /// The session's token.
    pub token: Token,
    /// The operation to execute.
    pub operation: Operation,
    /// The request's quorums and causal context. A protocol ignores options that it does not
    /// support.
    pub terms: RequestOptions,
}

impl Request {
    /// A request with the default options and no session token.
    #[must_use]
    pub fn new(id: RequestId, operation: Operation) -> Self {
        Self { id, token: Token::default(), operation, terms: RequestOptions::default() }
    }
}

/// The options with which one request overrides the configuration.
#[cfg_attr(feature = "model-checking", derive(holdfast_derive::Rename))]
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct RequestOptions {
    /// How many replicas of the key must store an update before it is acknowledged.
    pub write_quorum: Option<u8>,
    /// How many replicas of the key must answer a read.
    pub read_quorum: Option<u8>,
    /// Causal context: the updates of the register that the client has seen. With `None`, its
    /// coordinator tracks what it has shown the client.
    pub context: Option<Context>,
    /// Whether the leader begins this removal of a member even if too few members answer. The usual
    /// commit rule still applies.
    #[serde(default)]
    pub forced: bool,
}

impl RequestOptions {
    /// Whether the request chooses no quorum, names no update in a context, and is not forced.
    #[must_use]
    pub fn are_default(&self) -> bool {
        self.write_quorum.is_none()
            && self.read_quorum.is_none()
            && !self.have_context()
            && !self.forced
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
}

/// The answer to one request.
#[cfg_attr(feature = "model-checking", derive(holdfast_derive::Rename))]
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Reply {
    /// The id of the request that this reply answers.
    pub request: RequestId,
    /// The result of the operation.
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
