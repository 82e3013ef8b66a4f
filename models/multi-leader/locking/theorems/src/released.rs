//! A deprecated type that no theorem uses. It is kept because it is part of the released API.
#![allow(deprecated)]

use holdfast_prove::prelude::*;

use super::theorem::{Replica, Transaction};

state! {
    /// Relations of locks and two-phase commit.
    #[deprecated = "no theorem uses it"]
    pub struct Locks {
        /// {replica} granted the key to {transaction}
        granted(replica: Replica, transaction: Transaction),
        /// {transaction} holds the lock at {replica}
        locked(replica: Replica, transaction: Transaction),
        /// the coordinator of {transaction} asks all replicas to prepare
        prepares(transaction: Transaction),
        /// {replica} is prepared for {transaction}
        prepared(replica: Replica, transaction: Transaction),
        /// {replica} voted for {transaction}
        voted(replica: Replica, transaction: Transaction),
        /// the coordinator committed {transaction}
        committed(transaction: Transaction),
        /// the coordinator aborted {transaction}
        aborted(transaction: Transaction),
        /// {replica} applied {transaction}
        applied(replica: Replica, transaction: Transaction),
        /// {replica} dropped {transaction}, for which it was prepared
        dropped(replica: Replica, transaction: Transaction),
        /// the key changed at {replica} after {transaction} had locked it
        outdated(replica: Replica, transaction: Transaction),
    }
}
