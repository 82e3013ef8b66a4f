//! The role of a property: what the search does with it, beyond calling its judge.
//!
//! [`Property`] is a released struct with public fields, so it cannot get a field for the role. The
//! role is stored in its sentence instead. Only this module knows how. A reworded refinement would
//! check nothing, so [`View::every_step`](crate::View::every_step) panics in a property without
//! that role.

use holdfast_contract::protocol::Protocol;

use crate::{Judge, Property, interned};

/// The beginning of the sentence of a witness that must not occur.
const FORBIDDEN: &str = "Never reached: ";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    /// Its judge says everything.
    Plain,
    /// It is a witness that must not occur.
    Forbidden,
    /// It judges the steps of replicas, which are recorded for it.
    Steps(Strictness),
}

/// What is demanded of a step. Each variant includes those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Strictness {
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
                "Every step of a replica, with its messages and replies, is allowed by the actions of the theorem."
            }
            Self::Required => {
                "Every step of a replica does only what the theorem allows, and all that its required actions demand."
            }
            Self::Postconditions => {
                "Every step of a replica does only what the theorem allows, and all that its required actions and postconditions demand."
            }
        }
    }
}

impl<P: Protocol> Property<P> {
    pub(crate) fn role(&self) -> Role {
        let all = [Strictness::Allowed, Strictness::Required, Strictness::Postconditions];
        match all.into_iter().find(|it| it.sentence() == self.sentence) {
            Some(strictness) if matches!(self.judge, Judge::Invariant(_)) => {
                Role::Steps(strictness)
            }
            None if self.sentence.starts_with(FORBIDDEN) => Role::Forbidden,
            Some(_) | None => Role::Plain,
        }
    }

    /// The same witness, as one that must not occur.
    pub(crate) fn never(self) -> Self {
        Self { sentence: interned(&format!("{FORBIDDEN}{}", self.sentence)), ..self }
    }

    /// The same property. If it judges the postconditions of steps, it skips them.
    pub(crate) fn without_postconditions(self) -> Self {
        let has_some = self.role() == Role::Steps(Strictness::Postconditions);
        if has_some { Self { sentence: Strictness::Required.sentence(), ..self } } else { self }
    }
}
