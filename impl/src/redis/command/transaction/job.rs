//! A transaction as its connection hands it to a lane, and as the lane hands it back.

use std::time::Instant;

use holdfast_models::vocabulary::Token;

use super::Transaction;
use crate::redis::codec::Response;
use crate::redis::command::wait::Updated;

/// A transaction that has started.
#[derive(Clone, Debug)]
pub(crate) struct Job {
    pub(crate) job_id: JobId,
    pub(crate) transaction: Box<Transaction>,
    /// The session token of its connection.
    pub(crate) seen: Token,
    pub(crate) deadline: Instant,
    pub(crate) room: Room,
}

/// Identifies a job.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct JobId {
    pub(crate) connection: u64,
    /// The number of the command within its connection.
    pub(crate) command: u64,
}

/// How a transaction may be batched. It only moves to later variants, as a lane learns more about
/// the transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Manner {
    /// In a batch with others, also behind unfinished transactions of its connection.
    Pipelined,
    /// In a batch with others, once its connection has answered all earlier commands.
    Batched,
    /// In a lane of its own.
    Alone,
    /// In a lane of its own, and on a thread of its own.
    Slow,
}

/// The length that the values in a job's response may have, in bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Room {
    /// The response is the next one to be sent. The limit applies to the length that is known
    /// before the transaction runs, so that a script need not run twice.
    Next(usize),
    /// The response waits behind others.
    Behind(usize),
}

/// How a job leaves its lane.
#[derive(Clone, Debug)]
pub(crate) enum Ended {
    /// The job has finished, with its response, its session token and its update.
    Answered(Response, Token, Option<Updated>),
    /// Nothing was changed. Its connection starts it again when its manner allows, with this
    /// deadline or else a new one.
    Returned(Box<Transaction>, Option<Instant>),
    /// Nothing was changed. Its connection starts it again when there is room for a response of
    /// this length.
    Postponed(Box<Transaction>, usize),
}
