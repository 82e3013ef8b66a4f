//! The result of one scenario, and how it differs from the scenario's claims.

pub(crate) mod differences;
pub(crate) mod harm;
pub(crate) mod locate;
mod wording;

pub use wording::{happened, marked, rule};

use crate::catalog::AnyScenario;
use crate::verdict::{Judgement, Status};

/// A scenario with its results.
#[derive(Clone, Debug)]
pub struct Outcome<'a> {
    /// The scenario that was explored.
    pub entry: &'a AnyScenario,
    /// The results of its search, compared with its claims.
    pub judgement: Judgement,
}

/// The worst status of all outcomes.
#[must_use]
pub fn status(outcomes: &[Outcome<'_>]) -> Status {
    let statuses = outcomes.iter().map(|outcome| outcome.judgement.status());
    statuses.max().unwrap_or(Status::Fine)
}
