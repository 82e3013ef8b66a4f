//! Interns the contents of objects that are too large to copy, so that a state of the search needs
//! to hold only a number.

use std::cell::RefCell;

use rustc_hash::FxHashMap;

use super::State;

/// Contents with their numbers. Each distinct one is kept once.
#[derive(Debug, Default)]
pub(super) struct Contents(RefCell<Known>);

#[derive(Debug, Default)]
struct Known {
    all: Vec<Box<[u32]>>,
    numbers: FxHashMap<Box<[u32]>, u32>,
}

impl Known {
    fn number(&mut self, content: Box<[u32]>) -> State {
        if let Some(number) = self.numbers.get(&content) {
            return (*number).into();
        }
        let number = self.all.len() as u32;
        self.all.push(content.clone());
        self.numbers.insert(content, number);
        number.into()
    }
}

impl Contents {
    /// The first content has the number 0.
    pub(super) fn new(first: Box<[u32]>) -> Self {
        let contents = Self::default();
        contents.0.borrow_mut().number(first);
        contents
    }

    /// The state after a change, if that is possible.
    pub(super) fn after(
        &self,
        state: State,
        change: impl FnOnce(&[u32]) -> Option<Box<[u32]>>,
    ) -> Option<State> {
        let mut known = self.0.borrow_mut();
        let next = change(&known.all[state as usize])?;
        Some(known.number(next))
    }
}
