//! Checks that a configuration can commit updates at all. Callers use it for configurations that
//! come from users.

use std::fmt;

use crate::{AckRule, SingleLeader};
use holdfast_contract::vocabulary::{ReplicaSet, majority};

/// The error for a configuration that could never commit an update, because its acknowledgement
/// rule needs more replicas than it has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NeverAcknowledged {
    /// The rule waits for more followers than the cluster has.
    TooFewFollowers {
        /// The number of members, the leader included.
        members: usize,
    },
    /// The minimum size of the in-sync set is greater than the number of members.
    TooFewMembers {
        /// The number of members, the leader included.
        members: usize,
    },
    /// Too many members are witnesses or arbiters: either no member can be the leader, or too few
    /// can acknowledge to form a majority.
    TooFewWithData {
        /// The number of members.
        members: usize,
    },
}

impl SingleLeader {
    /// Checks that there are enough initial members to satisfy the acknowledgement rule.
    ///
    /// # Errors
    /// If there are too few members.
    pub fn validate(&self) -> Result<(), NeverAcknowledged> {
        self.validate_with(self.members)
    }

    /// Checks that the members in `all` are enough to satisfy the acknowledgement rule.
    pub(crate) fn validate_with(&self, all: ReplicaSet) -> Result<(), NeverAcknowledged> {
        let members = all.len();
        match self.ack {
            AckRule::Followers(wanted) if usize::from(wanted) >= members => {
                Err(NeverAcknowledged::TooFewFollowers { members })
            }
            AckRule::InSync { at_least } if usize::from(at_least) > members => {
                Err(NeverAcknowledged::TooFewMembers { members })
            }
            AckRule::Majority
                if all.is_subset(self.without_data())
                    || all.difference(self.arbiters).len() < majority(members) =>
            {
                Err(NeverAcknowledged::TooFewWithData { members })
            }
            AckRule::Asynchronous
            | AckRule::Followers(_)
            | AckRule::All
            | AckRule::InSync { .. }
            | AckRule::Majority => Ok(()),
        }
    }
}

impl fmt::Display for NeverAcknowledged {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let counted = |count: usize, noun: &str| {
            if count == 1 { format!("1 {noun}") } else { format!("{count} {noun}s") }
        };
        let there_are = |count: usize, noun: &str| {
            format!("there {} {}", if count == 1 { "is" } else { "are" }, counted(count, noun))
        };
        match *self {
            Self::TooFewFollowers { members } => {
                let followers = there_are(members.saturating_sub(1), "follower");
                write!(f, "among {} {followers}", counted(members, "member"))?;
            }
            Self::TooFewMembers { members } => {
                write!(f, "{}, the leader included", there_are(members, "member"))?;
            }
            Self::TooFewWithData { members } => {
                write!(f, "among {} too few keep data", counted(members, "member"))?;
            }
        }
        write!(f, ", so no update would ever be acknowledged")
    }
}

impl std::error::Error for NeverAcknowledged {}
