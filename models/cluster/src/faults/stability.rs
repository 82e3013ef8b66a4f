//! The stable period after the last fault. Clocks keep ticking and timeouts keep firing in this
//! period, so that liveness can rely on them.
//!
//! As in the partial synchrony model, one step ends all faults. Only after that step are clock
//! ticks and timeouts unlimited, so liveness can rely on leases expiring and on timeouts firing. A
//! fixed number of ticks would not be enough, because a run could use them all before the faults
//! end.

use serde::Serialize;

use crate::faults::budget::FaultBudget;

/// What goes on after the last fault, so that liveness can rely on it.
///
/// Under partial synchrony, a run is stable from some moment on: messages arrive in time, and
/// clocks and timeouts can be trusted (Dwork, Lynch and Stockmeyer, *Consensus in the presence of
/// partial synchrony*, 1988). Here that moment is [`Stabilize`](crate::Action::Stabilize). It
/// may come at any time, and no fault follows. The numbers are bounds for a model, large enough if
/// more of them change no verdict.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Stability {
    /// Ticks of the clocks.
    pub ticks: u8,
    /// Timeouts by which replicas suspect others.
    pub timeouts: u8,
    /// Whether they do not wait until nothing else is left to do, so that a timeout is shorter than
    /// an exchange of messages.
    pub is_hasty: bool,
}

impl Stability {
    /// Nothing goes on: clocks stand still, and no replica suspects another. A run has no moment at
    /// which it becomes stable.
    pub const NONE: Self = Self { ticks: 0, timeouts: 0, is_hasty: false };

    /// Its ticks and timeouts, as a budget.
    #[must_use]
    pub const fn budget(self) -> FaultBudget {
        FaultBudget { ticks: self.ticks, suspicions: self.timeouts, ..FaultBudget::NONE }
    }
}
