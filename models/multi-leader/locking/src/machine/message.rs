//! Messages between replicas, and from a coordinator to itself.
//!
//! ```text
//! coordinator --Lock-->     all           I want this key
//! all         --Granted-->  coordinator   it is yours, by this grant
//! coordinator --Prepare-->  all           this is what it will change to
//! all         --Prepared--> coordinator   I will apply it if you say so, and nothing else before
//! all         --Refused-->  coordinator   another transaction has it
//! coordinator --Decided-->  all           apply it; or forget it
//! all         --Applied-->  coordinator   I have applied it, or had before
//! all         --Inquire-->  coordinator   on a timer: what has become of this?
//!
//! one    --Disregard-->    others   my disk may have forgotten what I promised: do not count on it
//! others --Disregarded-->  one
//! one    --Recover-->      others   what do you have?
//! others --Recovered-->    one
//! ```

use serde::{Deserialize, Serialize};

use crate::{Change, Told, Transaction};
use holdfast_contract::protocol::Kinds;
use holdfast_contract::vocabulary::Key;

/// A message between replicas.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Kinds)]
pub enum Message {
    /// Coordinator: lock this key for me.
    Lock(Transaction, Key),
    /// Replica: the key is locked for you.
    Granted {
        /// The transaction that holds the lock.
        transaction: Transaction,
        /// Fencing token: the number of the grant.
        grant: u64,
    },
    /// Coordinator: be prepared for this change.
    Prepare {
        /// The transaction.
        transaction: Transaction,
        /// The key.
        key: Key,
        /// Fencing token: the grant by which you have locked the key.
        grant: u64,
        /// The change.
        change: Change,
    },
    /// Replica: I am prepared.
    Prepared(Transaction),
    /// Replica: I will not lock the key for you, or it is no longer locked for you.
    Refused(Transaction),
    /// Coordinator: this is the decision.
    Decided {
        /// The transaction.
        transaction: Transaction,
        /// The key.
        key: Key,
        /// Whether it commits.
        commit: bool,
    },
    /// Replica: I have applied it.
    Applied(Transaction),
    /// Replica: what is the decision about this transaction?
    Inquire(Transaction, Key),
    /// Replica in doubt: do not count on my earlier votes. With the nonce of its recovery.
    Disregard(u64),
    /// Replica: I do not.
    Disregarded(u64),
    /// Replica in doubt, once no other counts on its earlier votes: what do you have?
    Recover(u64),
    /// Replica: this.
    Recovered(u64, Told),
}
