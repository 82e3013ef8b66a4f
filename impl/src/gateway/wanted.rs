//! Defines the operations that a Redis connection can ask its node to perform, and their results.

use std::time::Instant;

use holdfast_models::vocabulary::{Context, Key, Operation, Outcome, RequestOptions, Token};

use super::pipeline::CommandNumber;
use crate::hosted::Found;
use crate::native::Failure;
use crate::redis::command::{Answered, Updated};

/// The origin of an operation: its connection, command and index.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Owner {
    pub(super) connection: u64,
    pub(super) place: CommandNumber,
    pub(super) index: usize,
}

impl Owner {
    /// No connection has this number. The result is dropped.
    pub(super) const NONE: Self = Self { connection: 0, place: CommandNumber::NONE, index: 0 };

    /// The owner of the operations of the [sweep](super::sweep).
    pub(super) const SWEEP: Self = Self { index: 1, ..Self::NONE };

    /// The owner of the operations of a [lane](super::lanes). No connection has this number either.
    pub(super) const fn of_lane(index: usize) -> Self {
        Self { connection: u64::MAX, place: CommandNumber::NONE, index }
    }

    pub(super) const fn is_lane(self) -> bool {
        self.connection == u64::MAX
    }
}

/// A finished operation.
#[derive(Clone)]
pub(super) struct Finished {
    pub(super) owner: Owner,
    pub(super) answered: Answered,
    /// The session token after the operation.
    pub(super) seen: Token,
    /// The causal context that was read, if siblings are kept.
    pub(super) shown: Option<(Key, Context)>,
    /// The version that a read has found, if that is known.
    pub(super) found: Option<Found>,
    /// The update's position, for `WAIT`. It is `None` for other operations.
    pub(super) updated: Option<Updated>,
    /// The key that such an update has changed, if it names one.
    pub(super) written: Option<Key>,
}

impl Finished {
    /// An operation that has failed before it was sent.
    pub(super) fn failed(owner: Owner, failure: Failure) -> Self {
        let (answered, seen) = (Err(failure), Token::default());
        Self { owner, answered, seen, shown: None, found: None, updated: None, written: None }
    }
}

/// An operation to execute.
pub(super) struct Wanted {
    pub(super) owner: Owner,
    pub(super) operation: Operation,
    /// The session token of the connection.
    pub(super) seen: Token,
    /// The operation's quorums and causal context.
    pub(super) terms: RequestOptions,
    /// The deadline of its command, unless that begins now.
    pub(super) deadline: Option<Instant>,
}

impl Wanted {
    /// An operation of the gateway itself, whose result is dropped.
    pub(super) fn by_no_client(operation: Operation) -> Self {
        let (seen, terms) = Default::default();
        Self { owner: Owner::NONE, operation, seen, terms, deadline: None }
    }
}

/// Whether an update with this outcome has changed the store.
pub(super) const fn changes(outcome: &Outcome) -> bool {
    match outcome {
        Outcome::Done
        | Outcome::Found(Some(_))
        | Outcome::Siblings(_)
        | Outcome::Elements(_)
        | Outcome::Counted(_)
        | Outcome::Swapped(true)
        | Outcome::Transacted(_)
        | Outcome::Custom(_) => true,
        Outcome::Found(None)
        | Outcome::Swapped(false)
        | Outcome::Indeterminate
        | Outcome::Refused(_) => false,
    }
}
