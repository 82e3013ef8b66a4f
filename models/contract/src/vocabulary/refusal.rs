//! The reasons for which a replica can refuse an operation.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::ReplicaId;

/// Why an operation did not take effect.
#[cfg_attr(feature = "model-checking", derive(holdfast_derive::Rename))]
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Refusal {
    /// This replica is not the leader. `leader` names the leader, if it is known.
    NotLeader {
        /// Where to ask instead.
        leader: Option<ReplicaId>,
    },
    /// This replica has not yet seen what the session has seen.
    Behind,
    /// Too few replicas are in sync or answer, or one lags too far.
    Unavailable,
    /// The value at the key is not a number.
    NotANumber,
    /// Another change of members is under way.
    ChangeUnderWay,
    /// There is no such replica, no member would be left, or clients cannot change the members.
    ChangeImpossible,
    /// The sum is out of range.
    OutOfRange,
    /// No replica of this cluster supports the operation.
    Unsupported,
    /// The key holds a different data type.
    AnotherKind,
    /// The transaction conflicts with an earlier one that it had not seen.
    Conflict,
    /// Another update holds the lock on the key.
    Locked,
    /// The store has reached its limit, and the update could make it larger.
    Full,
    /// The read has met an expired key, whose deletion comes first. The client repeats the read.
    ReadAgain,
}

impl Refusal {
    /// Whether a duplicate of the request gets the same refusal at any time and at any replica.
    /// Other refusals apply to one delivery only: if the network duplicates the request, the
    /// duplicate may be accepted.
    #[must_use]
    pub const fn is_final(self) -> bool {
        match self {
            Self::NotANumber
            | Self::OutOfRange
            | Self::Unsupported
            | Self::AnotherKind
            | Self::Conflict => true,
            Self::NotLeader { .. }
            | Self::Behind
            | Self::Unavailable
            | Self::ChangeUnderWay
            | Self::ChangeImpossible
            | Self::Locked
            | Self::Full
            | Self::ReadAgain => false,
        }
    }
}

impl fmt::Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotLeader { leader: Some(leader) } => write!(f, "ask {leader}, the leader"),
            Self::NotLeader { leader: None } => write!(f, "not the leader"),
            Self::Behind => write!(f, "behind what this session has seen"),
            Self::Unavailable => write!(f, "too few replicas are in sync or answer"),
            Self::NotANumber => write!(f, "not a number"),
            Self::ChangeUnderWay => write!(f, "another membership change is under way"),
            Self::ChangeImpossible => write!(f, "this membership change is not possible"),
            Self::OutOfRange => write!(f, "the sum is out of range"),
            Self::Unsupported => write!(f, "this cluster's policies cannot do that"),
            Self::AnotherKind => write!(f, "data of another kind is at the key"),
            Self::Conflict => write!(f, "another transaction was earlier"),
            Self::Locked => write!(f, "another update has the key"),
            Self::ReadAgain => write!(f, "a key has expired, read again"),
            Self::Full => write!(f, "the store has reached its limit"),
        }
    }
}
