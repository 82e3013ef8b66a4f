//! Searches for a single order of all operations that explains the reply that each client received.
//!
//! Checking linearizability is NP-complete (Gibbons & Korach 1997). Both searches in this module
//! therefore try orders by backtracking (Wing & Gong 1993), and remember the search states that
//! have failed (Lowe 2017). A search state consists of the operations that are already placed in
//! the order, and the resulting values of the registers.
//!
//! One rule makes the searches fast on the histories of real stores: an operation that changes
//! nothing, such as a read, is placed as soon as its reply matches the registers. Placing it later
//! could never help, because it does not affect any other operation.

mod few;
mod many;

use super::facts::Fact;

/// Which operations must keep their order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Precedence {
    /// One that returned before another was invoked.
    RealTime,
    /// The same, within each session.
    Sessions,
    /// The same, among the updates of each session. Operations without effect go anywhere.
    UpdatesOfSessions,
}

impl Precedence {
    /// Whether `first` must come before `second`.
    fn puts(self, first: &Fact<'_>, second: &Fact<'_>) -> bool {
        let related = match self {
            Self::RealTime => true,
            Self::Sessions => first.id.session == second.id.session,
            Self::UpdatesOfSessions => {
                first.id.session == second.id.session && first.is_update() && second.is_update()
            }
        };
        related && first.precedes(second)
    }
}

/// Whether there is an order of the operations that keeps `precedence`, in which every settled
/// operation, and any of the others, takes effect once, and every outcome is that of its place.
///
/// The facts are in the order of their registers.
pub(super) fn legal_order_exists(facts: &[Fact<'_>], precedence: Precedence) -> bool {
    if facts.len() <= few::CAPACITY {
        few::legal_order_exists(facts, precedence)
    } else {
        many::legal_order_exists(facts, precedence)
    }
}

#[cfg(test)]
mod tests;
