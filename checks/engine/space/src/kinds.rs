//! Gives a number to each kind of step, such as a type of message or timer, so that the search can
//! count which kinds have occurred.

use std::sync::{PoisonError, RwLock};

use holdfast_cluster::Kind;

/// The kinds that the protocol lists, and then others that occurred.
pub(crate) struct Kinds {
    listed: usize,
    all: RwLock<Vec<Kind>>,
}

impl Kinds {
    pub(crate) fn of(all: Vec<Kind>) -> Self {
        Self { listed: all.len(), all: RwLock::new(all) }
    }

    pub(crate) fn len(&self) -> usize {
        self.all.read().unwrap_or_else(PoisonError::into_inner).len()
    }

    /// The id of `kind`. A new kind gets the next one.
    pub(crate) fn number(&self, kind: Kind) -> u8 {
        let place = |all: &[Kind]| all.iter().position(|other| *other == kind);
        let known = place(&self.all.read().unwrap_or_else(PoisonError::into_inner));
        let number = known.unwrap_or_else(|| {
            let mut all = self.all.write().unwrap_or_else(PoisonError::into_inner);
            place(&all).unwrap_or_else(|| {
                all.push(kind);
                all.len() - 1
            })
        });
        u8::try_from(number).expect("there are few kinds of steps")
    }

    pub(crate) fn get(&self, number: u8) -> Kind {
        self.all.read().unwrap_or_else(PoisonError::into_inner)[usize::from(number)]
    }

    /// The number of steps of each kind, in an order that does not depend on threads.
    pub(crate) fn with(&self, counts: Vec<usize>) -> Vec<(Kind, usize)> {
        let all = self.all.read().unwrap_or_else(PoisonError::into_inner);
        let mut counted: Vec<_> = all.iter().copied().zip(counts).collect();
        if let Some(met) = counted.get_mut(self.listed..) {
            met.sort_unstable();
        }
        counted
    }
}
