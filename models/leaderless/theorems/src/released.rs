//! Keeps a public type that the proofs do not use, because an earlier release exported it.

#![allow(deprecated)]

use holdfast_prove::state;

use super::{Replica, Request, Version};

state! {
    /// The relations of earlier versions of the theorems.
    #[deprecated(note = "no theorem uses it")]
    pub struct Registers {
        /// {replica} holds {version} or a newer one
        holds(replica: Replica, version: Version),
        /// {version} was issued to a write
        issued(version: Version),
        /// a write quorum stored {version} or a newer one
        complete(version: Version),
        /// {request} asks replicas what they hold
        asks(request: Request),
        /// {request} began after {version} was complete
        expects(request: Request, version: Version),
        /// {replica} answered {request} with {version}
        answered(request: Request, replica: Replica, version: Version),
        /// {request} found {version}
        found(request: Request, version: Version),
        /// {request} writes {version}
        writes(request: Request, version: Version),
        /// {request} returned {version}
        returned(request: Request, version: Version),
    }
}
