//! Defines what a running Redis command can ask its node to do next: execute operations on the
//! store, or send the response. It also defines the results of those operations.

use holdfast_models::vocabulary::{Operation, Outcome};

use crate::native::Failure;
use crate::redis::codec::Response;

/// The number of attempts of a transaction after conflicts. One of the conflicting transactions
/// commits each time, so fewer concurrent ones all succeed.
pub(super) const MOST_OVERTAKEN: u16 = 1_000;

/// The result of one operation.
pub(crate) type Answered = Result<Outcome, Failure>;

/// The next step of a task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Step {
    /// Execute these operations, in any order, and resume with their answers.
    Ask(Vec<Operation>),
    /// Send this response.
    Answer(Response),
    /// Nothing was changed so far. Go on with the [next plan](super::Plan::after).
    Replan,
}
