//! The sequential specification of a text or list under one key. Clients can replace it, append to
//! it, and read it as a whole.

use super::{Effect, Object, State, Step};

/// All values that were read, sorted. A text that is not a prefix of one of them can never be read.
#[derive(Clone, Debug, Default)]
pub struct TextValues {
    read: Vec<Vec<u32>>,
}

/// A text as a sequence of letters: characters, or numbers for list elements.
#[derive(Clone, Debug)]
pub struct Text<'a> {
    values: &'a TextValues,
    parts: &'a [Vec<u32>],
    initial: TextState,
}

/// The present text, as the first `length` letters of the values from `low` up to `high`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct TextState {
    low: u32,
    high: u32,
    length: u32,
}

impl TextState {
    /// The state for texts that are no prefix of a value that was read.
    const UNREAD: Self = Self { low: u32::MAX, high: u32::MAX, length: 0 };

    fn encoded(self) -> State {
        State::from(self.low) | State::from(self.high) << 32 | State::from(self.length) << 64
    }

    const fn decoded(state: State) -> Self {
        Self { low: state as u32, high: (state >> 32) as u32, length: (state >> 64) as u32 }
    }
}

impl TextValues {
    /// Sorts the values that were read.
    #[must_use]
    pub fn new(mut read: Vec<Vec<u32>>) -> Self {
        read.sort_unstable();
        read.dedup();
        Self { read }
    }

    /// The position of a value that was read.
    #[must_use]
    pub fn place(&self, value: &[u32]) -> Option<u32> {
        self.read.binary_search_by(|known| known.as_slice().cmp(value)).ok().map(|at| at as u32)
    }
}

impl<'a> Text<'a> {
    /// The object with the initial text `initial`. `parts` are the texts that are put and appended.
    #[must_use]
    pub fn new(values: &'a TextValues, parts: &'a [Vec<u32>], initial: &[u32]) -> Self {
        let mut text = Self { values, parts, initial: TextState::UNREAD };
        text.initial = text.extended(text.start(), initial);
        text
    }

    const fn start(&self) -> TextState {
        TextState { low: 0, high: self.values.read.len() as u32, length: 0 }
    }

    fn extended(&self, state: TextState, part: &[u32]) -> TextState {
        if state == TextState::UNREAD {
            return state;
        }
        let (low, length) = (state.low as usize, state.length as usize);
        let range = &self.values.read[low..state.high as usize];
        let from = range.partition_point(|value| piece(value, length, part.len()) < part);
        let to = range.partition_point(|value| piece(value, length, part.len()) <= part);
        if from == to {
            return TextState::UNREAD;
        }
        let length = (length + part.len()) as u32;
        TextState { low: (low + from) as u32, high: (low + to) as u32, length }
    }
}

/// At most `length` letters after the first `from`.
fn piece(value: &[u32], from: usize, length: usize) -> &[u32] {
    let rest = &value[from..];
    &rest[..rest.len().min(length)]
}

impl Object for Text<'_> {
    fn initial(&self) -> State {
        self.initial.encoded()
    }

    fn apply(&self, state: State, step: Step) -> Option<State> {
        let written = TextState::decoded(state);
        match step {
            Step::Put(part) => {
                Some(self.extended(self.start(), &self.parts[part as usize]).encoded())
            }
            Step::Append(part) => {
                Some(self.extended(written, &self.parts[part as usize]).encoded())
            }
            Step::Get(place) => {
                let value = self.values.read.get(place as usize)?;
                let is_all = written.low == place && written.length as usize == value.len();
                is_all.then_some(state)
            }
            _ => None,
        }
    }

    fn effect(&self, step: Step) -> Effect {
        match step {
            Step::Put(_) => Effect::Overwrites,
            Step::Append(_) => Effect::Extends,
            _ => Effect::Observes,
        }
    }
}
