//! The sequential specification of a store with several keys, in which each transaction reads and
//! writes atomically.

use super::contents::Contents;
use super::{Effect, Object, State, Step};

/// The reads and writes of a transaction, as pairs of a key and a value.
#[derive(Clone, Debug, Default)]
pub struct Access {
    /// The values that the transaction found.
    pub reads: Vec<(u32, u32)>,
    /// The values that the transaction left.
    pub writes: Vec<(u32, u32)>,
}

/// The specification of a store with several keys. Its state is the id of its interned contents.
#[derive(Debug)]
pub struct Store {
    transactions: Vec<Access>,
    contents: Contents,
}

impl Store {
    /// A store with the initial value of each key, and all transactions on it.
    #[must_use]
    pub fn new(initial: Vec<u32>, transactions: Vec<Access>) -> Self {
        Self { transactions, contents: Contents::new(initial.into()) }
    }
}

impl Object for Store {
    fn apply(&self, state: State, step: Step) -> Option<State> {
        let Step::Transaction(transaction) = step else { return None };
        let Access { reads, writes } = &self.transactions[transaction as usize];
        self.contents.after(state, |content| {
            if reads.iter().any(|(key, value)| content[*key as usize] != *value) {
                return None;
            }
            let mut content: Box<[u32]> = content.into();
            writes.iter().for_each(|(key, value)| content[*key as usize] = *value);
            Some(content)
        })
    }

    fn effect(&self, step: Step) -> Effect {
        match step {
            Step::Transaction(one) if self.transactions[one as usize].writes.is_empty() => {
                Effect::Observes
            }
            _ => Effect::Changes,
        }
    }
}
