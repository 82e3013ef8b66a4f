//! Defines the state of the abstract protocol: the logical predicates (relations) that its actions
//! change.

use holdfast_prove::prelude::*;

use super::{Replica, Request, Version, until};

sorts! {
    /// A value, or none.
    Value,
}

/// The relations that belong to one replica. All others stay true once they hold.
pub const OWN: &[&str] = &["holds", "spent", "asking"];

state! {
    /// One register, and the requests for it.
    pub struct Quorums {
        /// the disk of {replica} holds {version} or a newer one
        holds(replica: Replica, version: Version),
        /// {replica} will not begin {request} any more
        spent(replica: Replica, request: Request),
        /// {replica} waits for answers to {request}
        asking(replica: Replica, request: Request),
        /// {version} was issued
        issued(version: Version),
        /// {version} has {value}
        carries(version: Version, value: Value),
        /// {replica} has stored {version} or a newer one
        stored(replica: Replica, version: Version),
        /// a write quorum has stored {version} or a newer one
        complete(version: Version),
        /// {request} has begun
        asks(request: Request),
        /// {request} began after {version} was complete
        expects(request: Request, version: Version),
        /// {replica} answered {request} with {version}
        answered(request: Request, replica: Replica, version: Version),
        /// {request} found {version}
        found(request: Request, version: Version),
        /// {request} writes {version}
        writes(request: Request, version: Version),
        /// {request} was acknowledged with {version}
        acknowledged(request: Request, version: Version),
        /// the client was told that {request} has no effect
        refused(request: Request),
        /// {request} returned {value} of {version}
        returned(request: Request, version: Version, value: Value),
    }
}

impl Quorums {
    /// `version` is the one on the disk of `replica`.
    pub(crate) fn is_newest(&self, replica: Replica, version: Version) -> Formula {
        self.holds(replica, version)
            & forall(|other| implies(self.holds(replica, other), until(other, version)))
    }
}
