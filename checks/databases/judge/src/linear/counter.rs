//! The sequential specification of a counter with additions, resets and reads.

use super::{Effect, Object, State, Step};

/// The specification of a counter whose additions commute.
#[derive(Clone, Copy, Debug)]
pub struct Counter {
    /// The value before the first addition.
    pub initial: i64,
}

/// A state for a sum, which may be negative.
const fn encoded(sum: i64) -> State {
    sum.cast_unsigned() as State
}

impl Object for Counter {
    fn initial(&self) -> State {
        encoded(self.initial)
    }

    fn apply(&self, state: State, step: Step) -> Option<State> {
        match step {
            Step::Add(amount) => (state as i64).checked_add(amount).map(encoded),
            Step::AddTo(amount, sum) => {
                let added = (state as i64).checked_add(amount.into());
                added.filter(|added| *added == sum).map(encoded)
            }
            Step::Reset(sum) => Some(encoded(sum)),
            Step::Sum(sum) => (state == encoded(sum)).then_some(state),
            _ => None,
        }
    }

    fn effect(&self, step: Step) -> Effect {
        match step {
            Step::Add(_) => Effect::Commutes,
            Step::AddTo(..) => Effect::Changes,
            Step::Reset(_) => Effect::Overwrites,
            _ => Effect::Observes,
        }
    }

    fn forgets(&self) -> bool {
        true
    }
}

/// A counter that clients set, too: then the order of additions matters.
#[derive(Clone, Copy, Debug)]
pub struct Gauge(pub Counter);

impl Object for Gauge {
    fn initial(&self) -> State {
        self.0.initial()
    }

    fn apply(&self, state: State, step: Step) -> Option<State> {
        self.0.apply(state, step)
    }

    fn effect(&self, step: Step) -> Effect {
        match self.0.effect(step) {
            Effect::Commutes => Effect::Extends,
            effect => effect,
        }
    }
}
