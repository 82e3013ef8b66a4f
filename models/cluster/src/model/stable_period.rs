//! The steps that begin and continue the stable period: see [`Stability`].

use crate::{Action, Cluster, FaultBudget, Stability, State};
use holdfast_contract::protocol::Protocol;

impl<P: Protocol> Cluster<P> {
    /// Whether `action` is due in `state`: whether a run may not put it off for ever.
    #[must_use]
    pub fn is_due(&self, state: &State<P>, action: &Action<P>) -> bool {
        state.stable || !action.is_fault(self)
    }

    /// Ends the faults. Messages and requests that are repeated without end still are.
    pub(crate) fn stabilize(&self, state: &mut State<P>) {
        let FaultBudget { repeats, retries, .. } = state.budget;
        let retries = if retries == FaultBudget::UNLIMITED { retries } else { 0 };
        state.budget = FaultBudget { repeats, retries, ..self.environment.stability.budget() };
        state.stable = true;
    }

    /// Adds the moment from which a run is stable, or lets ticks and timeouts wait until nothing
    /// else is left to do.
    pub(crate) fn stability(&self, state: &State<P>, actions: &mut Vec<Action<P>>) {
        if !state.stable {
            if self.environment.stability != Stability::NONE {
                actions.push(Action::Stabilize);
            }
        } else if !self.environment.stability.is_hasty {
            let is_busy = |it: &Action<P>| !it.is_fault(self) && self.has_effect(state, it);
            if actions.iter().any(is_busy) {
                actions.retain(|action| !action.is_fault(self));
            }
        }
    }
}
