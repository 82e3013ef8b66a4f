//! Checks the guarantees that require a single order of all operations: linearizability, sequential
//! consistency and consistent prefixes.
//!
//! These three guarantees all require that every operation that got a reply appears in the order
//! exactly once, and that an operation without a reply appears at most once. Executing the
//! operations in that order must produce the replies that the clients received. The three
//! guarantees differ in which constraints the order has to respect, such as real time or the order
//! within each session.

use super::facts::{Fact, registers};
use super::order::{Precedence, legal_order_exists};

/// The order keeps real time (Herlihy & Wing 1990).
///
/// Each register is judged alone: linearizability is local (their theorem 1).
pub(super) fn is_linearizable(facts: &[Fact<'_>]) -> bool {
    registers(facts).all(|register| legal_order_exists(register, Precedence::RealTime))
}

/// The order keeps the order of each session (Lamport 1979). Not local: registers are judged
/// together.
pub(super) fn is_sequential(facts: &[Fact<'_>]) -> bool {
    legal_order_exists(facts, Precedence::Sessions)
}

/// The order keeps the updates of each session in their order; each read, alone, finds what some
/// prefix leads to. An addition finds what its own place leads to, and so does a compare-and-set
/// that changed the value.
///
/// Not local either: compare-and-sets can demand orders of two registers that no order of both
/// keeps.
pub(super) fn has_consistent_prefixes(facts: &[Fact<'_>]) -> bool {
    legal_order_exists(facts, Precedence::UpdatesOfSessions)
}
