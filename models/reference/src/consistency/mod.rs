//! Consistency models. This module records the history of the clients' requests and replies, and
//! checks whether that history satisfies a guarantee such as linearizability. It does not depend on
//! any protocol.
//!
//! ```text
//!                           linearizable
//!          ┌──────────────────────┼─────────────────────┐
//!     sequential      causal across notification     regular
//!      │      └───────┐           │               ┌─────┴─────┐
//!  consistent         └── causal ─┘             safe   bounded staleness 0
//!    prefix      ┌───────────┬────┴──────┬──────────┐         │
//!      │     read your   monotonic   monotonic   writes   bounded staleness 1
//!      │      writes       reads      writes   follow reads   ⋮
//!      └─────────┴───────────┴────┬──────┴──────────┘
//!                           exactly once
//! ```
//!
//! Each line leads from a guarantee down to a weaker one that it implies, and implications are
//! transitive. The diagram is complete: if no downward path leads from one guarantee to another,
//! some history satisfies the first and violates the second. The only exception is that bounded
//! staleness 0 and regular are equivalent.
//!
//! All guarantees interpret a history in the same way:
//!
//! - An operation that got no reply may take effect at any time after it was invoked, or never. It
//!   need not take effect before the session's later operations. A read that got no reply is
//!   ignored.
//! - A refused operation has no effect, and the refusal reveals nothing about the key's value.
//! - A register that was never written, or was deleted, has no value. An addition treats that as 0.
//! - A successful compare-and-set has read the value that it expected. A failed one counts as a
//!   read of some other value. An addition (an increment) has read the sum that it returned, minus
//!   its own amount.
//! - A read that returns siblings counts as a read of one of them, whichever satisfies the
//!   guarantee. It violates the guarantees of a single copy: linearizability, sequential
//!   consistency, serializability and snapshot isolation.
//! - A set or a text is no register, so the guarantees do not say which elements a read has to
//!   show. But a sibling or an element that no request has added violates every guarantee.
//! - Operations that add or remove replicas involve no register, and are ignored.
//! - For the guarantees in the diagram, a transaction counts as one operation on each of its
//!   registers, in no particular order. Atomicity is checked by three further guarantees:
//!   serializability implies snapshot isolation, which implies parallel snapshot isolation, which
//!   implies exactly once.
//!
//! To read the code, begin with [`History`], which is the input of every check, and with
//! [`Guarantee`], which selects the check. Then continue in this order:
//!
//! 1. `facts` reduces a history to what each operation read from and wrote to a register.
//!    `register` defines the possible contents and effects.
//! 2. `order` searches for a single order of all operations. `total_order` uses that search.
//! 3. `explanation` finds the updates that could have produced the value that an operation read.
//!    `causality`, `sessions` and `freshness` use it.
//! 4. `transaction` searches for orders of whole transactions.
//!
//! [`no_dirty_read`] and the related functions also inspect the store, to check properties that
//! clients cannot observe. With a [`Specification`], you can check a data type that your own
//! protocol defines.

mod causality;
mod explanation;
mod facts;
mod freshness;
mod guarantee;
mod history;
mod knowledge;
mod order;
mod register;
mod relation;
mod sessions;
mod set;
mod specification;
mod survival;
mod total_order;
mod transaction;

#[cfg(test)]
mod tests;

pub use guarantee::{Guarantee, UnknownGuarantee};
pub use history::{AnswerDetails, Details, History, OperationId, Phase, Record, Returned};
pub use knowledge::has_seen;
pub use specification::{Specification, is_linearizable_by, is_sequential_by};
pub use survival::{no_dirty_read, no_lost_acknowledged_write, writers_of};
pub use transaction::Anomaly;
