//! The role of a property: what the search does with it, beyond calling its judge.

/// The role of a [`Property`](crate::Property).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// The search only calls its judge.
    Plain,
    /// It is a witness that must not occur.
    Forbidden,
    /// It judges the steps of replicas, which are recorded for it.
    Steps(Strictness),
    /// It is checked in [a fault-free period](crate::fault_free) after each quiescent state.
    FaultFreePeriod,
    /// It is one of [the three invariants](crate::invariants), which also run a fault-free period.
    SharedInvariant,
}

/// What is demanded of a step. Each variant includes those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Strictness {
    /// It does only what the theorem allows.
    Allowed,
    /// It also takes the required actions.
    Required,
    /// It also meets the postconditions.
    Postconditions,
}

impl Strictness {
    pub(crate) const fn sentence(self) -> &'static str {
        match self {
            Self::Allowed => {
                "Every step of a replica, with its messages and replies, is allowed by the actions \
                 of the theorem."
            }
            Self::Required => {
                "Every step of a replica does only what the theorem allows, and all that its \
                 required actions demand."
            }
            Self::Postconditions => {
                "Every step of a replica does only what the theorem allows, and all that its \
                 required actions and postconditions demand."
            }
        }
    }
}
