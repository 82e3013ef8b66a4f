//! The messages between replicas. A coordinator is also a participant in its own transactions, so
//! it sends these messages to itself, too.
//!
//! ```text
//! coordinator --Lock-->     participant   lock this key for the transaction
//! participant --Granted-->  coordinator   the key is locked, with this grant number
//! coordinator --Prepare-->  participant   prepare to write this value
//! participant --Prepared--> coordinator   vote to commit: the key stays reserved until the decision
//! participant --Refused-->  coordinator   the transaction cannot have the key
//! coordinator --Decided-->  participant   commit, or abort
//! participant --Applied-->  coordinator   the commit is applied here
//! participant --Inquire-->  coordinator   on a timer: what is the decision?
//!
//! recovering  --Disregard-->    others       my disk has lost data, so do not rely on my earlier votes
//! others      --Disregarded-->  recovering   I have aborted my undecided transactions
//! recovering  --Recover-->      others       send me your state
//! others      --Recovered-->    recovering   here is my state
//! ```

use serde::{Deserialize, Serialize};

use crate::{Change, Claim, Told, Transaction};
use holdfast_contract::protocol::Kinds;
use holdfast_contract::vocabulary::Key;

/// A message between replicas.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Kinds)]
pub enum Message {
    /// The coordinator asks a participant to lock the key for the transaction.
    Lock(Claim, Key),
    /// A participant reports to the coordinator that it has locked the key for the transaction.
    Granted {
        /// The transaction that holds the lock.
        transaction: Transaction,
        /// The grant number, which counts how often the sender has granted this key. It serves as a
        /// fencing token.
        grant: u64,
    },
    /// The coordinator asks a participant to prepare the change, which is the first phase of
    /// two-phase commit.
    Prepare {
        /// The transaction.
        transaction: Transaction,
        /// The key that the transaction updates.
        key: Key,
        /// The grant number that the receiver sent in `Granted`. The receiver prepares only if it
        /// still has that lock.
        grant: u64,
        /// The new value and the outcome that take effect if the transaction commits.
        change: Change,
    },
    /// A participant votes to commit, after it has saved the change on its disk.
    Prepared(Transaction),
    /// A participant refuses to lock the key, or refuses to prepare because the transaction no
    /// longer holds the lock.
    Refused(Transaction),
    /// The coordinator announces whether the transaction commits or aborts, which is the second
    /// phase of two-phase commit.
    Decided {
        /// The transaction.
        transaction: Transaction,
        /// The key that the transaction updates.
        key: Key,
        /// True if the transaction commits, and false if it aborts.
        commit: bool,
    },
    /// A participant confirms that it has applied a committed transaction.
    Applied(Transaction),
    /// A participant asks the coordinator for its decision about the transaction.
    Inquire(Transaction, Key),
    /// A recovering replica asks the others not to rely on its earlier votes, which its disk may
    /// have lost. The number is the nonce of the recovery, which all four recovery messages carry.
    Disregard(u64),
    /// A replica answers `Disregard`, after it has aborted all its pending transactions.
    Disregarded(u64),
    /// A recovering replica asks for another replica's state, after all replicas have answered
    /// `Disregard`.
    Recover(u64),
    /// A replica answers `Recover` with its state.
    Recovered(u64, Told),
}
