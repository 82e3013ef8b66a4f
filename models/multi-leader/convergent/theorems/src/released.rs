//! Holds a deprecated type that the convergence proof does not use. The type remains because it is
//! part of a released API.

#![allow(deprecated)]

use holdfast_prove::state;

use super::{Replica, Update};

state! {
    /// The relations of an earlier version of the theorem.
    #[deprecated(note = "no theorem uses it")]
    pub struct Copies {
        /// {replica} has received {update}
        received(replica: Replica, update: Update),
        /// the register at {replica} shows {update}
        shows(replica: Replica, update: Update),
        /// the set at {replica} contains the element of {update}
        contains(replica: Replica, update: Update),
        /// {replica} remembers that {update} is removed
        removed(replica: Replica, update: Update),
    }
}
