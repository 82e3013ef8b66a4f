//! Defines the errors that a native client and its operations can return.

use std::{fmt, io};

use holdfast_models::vocabulary::Refusal;

/// Why an operation has no outcome. All but [`Self::Indeterminate`] mean that the update has no
/// effect, now or later.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Failure {
    /// The update took effect, or will, or never will: the client cannot know.
    Indeterminate,
    /// The replica or the log has refused it for good.
    Refused(Refusal),
    /// No leader was known before the deadline.
    NoLeader,
    /// The node has no room for the request.
    Busy,
    /// A read was not answered before the deadline.
    Unanswered,
    /// No node has issued a client id before the deadline.
    Unreachable,
    /// The key or the value exceeds its limit.
    TooLong,
    /// The result of the read exceeds the limit of an answer.
    AnswerTooLong,
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Indeterminate => {
                write!(f, "indeterminate: the update took effect, or will, or never will")
            }
            Self::Refused(refusal) => write!(f, "refused, nothing was changed: {refusal}"),
            Self::NoLeader => write!(f, "no leader until the deadline, nothing was changed"),
            Self::Busy => write!(f, "the node has no room for more requests, nothing was changed"),
            Self::Unanswered => write!(f, "not answered until the deadline"),
            Self::Unreachable => {
                write!(f, "no node answered until the deadline, nothing was asked")
            }
            Self::TooLong => write!(
                f,
                "nothing was changed: a key has at most {} bytes, a value at most {}",
                super::MAX_KEY,
                super::MAX_VALUE,
            ),
            Self::AnswerTooLong => write!(
                f,
                "nothing was changed: what is read has at most {} bytes together",
                super::MAX_OUTCOME,
            ),
        }
    }
}

impl std::error::Error for Failure {}

/// Why a client cannot be created.
#[derive(Debug)]
pub enum ClientError {
    /// No addresses, or more than a cluster can have.
    Addresses(usize),
    /// IPv4 and IPv6 addresses are mixed: the client has one socket.
    Families,
    /// No socket can be opened.
    Socket(io::Error),
}

impl fmt::Display for ClientError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Addresses(count) => {
                write!(f, "{count} addresses were given, where a cluster has 1 to 16 replicas")
            }
            Self::Families => write!(f, "the addresses have to be all IPv4, or all IPv6"),
            Self::Socket(error) => write!(f, "no UDP socket: {error}"),
        }
    }
}

impl std::error::Error for ClientError {}
