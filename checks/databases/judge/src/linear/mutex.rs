//! The sequential specification of a mutex, which can be acquired only while it is free, and
//! released only while it is held.

use super::{Effect, Object, State, Step};

/// A mutex. Any client may release it.
#[derive(Clone, Copy, Debug)]
pub struct Mutex;

impl Object for Mutex {
    fn apply(&self, held: State, step: Step) -> Option<State> {
        match step {
            Step::Acquire => (held == 0).then_some(1),
            Step::Release => (held == 1).then_some(0),
            _ => None,
        }
    }

    fn effect(&self, _: Step) -> Effect {
        Effect::Changes
    }

    fn forgets(&self) -> bool {
        true
    }
}
