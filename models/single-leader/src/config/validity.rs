//! Validation of configurations, for callers that read them from outside.

use std::fmt;

use crate::{AckRule, SingleLeader};
use holdfast_contract::vocabulary::{ReplicaSet, majority};

/// No update would ever be acknowledged: the rule waits for more replicas than there are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NeverAcknowledged {
    /// It waits for more followers than there are among so many members.
    TooFewFollowers {
        /// How many members there are, the leader included.
        members: usize,
    },
    /// It waits for more members than there are.
    TooFewMembers {
        /// How many there are, the leader included.
        members: usize,
    },
    /// Too few members keep data: none to lead, or no majority to acknowledge.
    TooFewWithData {
        /// How many members there are.
        members: usize,
    },
}

impl SingleLeader {
    /// Whether there are as many members as an acknowledgement needs.
    ///
    /// # Errors
    /// If there are too few.
    pub fn validate(&self) -> Result<(), NeverAcknowledged> {
        self.validate_with(self.members)
    }

    /// The same with these members.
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
