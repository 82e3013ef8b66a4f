//! The sequential specification of a first-in-first-out queue.

use super::contents::Contents;
use super::{Effect, Object, State, Step};

/// The specification of a queue. Its state is the id of its interned contents.
#[derive(Debug)]
pub struct Fifo {
    contents: Contents,
}

impl Default for Fifo {
    fn default() -> Self {
        Self { contents: Contents::new(Box::default()) }
    }
}

impl Object for Fifo {
    fn apply(&self, state: State, step: Step) -> Option<State> {
        self.contents.after(state, |queue| match step {
            Step::Enqueue(element) => Some(queue.iter().copied().chain([element]).collect()),
            Step::Dequeue(element) => {
                let (_, rest) = queue.split_first().filter(|(first, _)| **first == element)?;
                Some(rest.into())
            }
            Step::Empty => queue.is_empty().then(Box::default),
            _ => None,
        })
    }

    fn effect(&self, step: Step) -> Effect {
        match step {
            Step::Empty => Effect::Observes,
            _ => Effect::Changes,
        }
    }
}
