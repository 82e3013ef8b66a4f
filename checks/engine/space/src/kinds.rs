//! Gives a number to each kind of step, such as a type of message or timer, so that the search can
//! count which kinds have occurred.

use std::sync::{PoisonError, RwLock};

use holdfast_cluster::{Kind, Stability};
use holdfast_search::tables::NOT_COUNTED;

use crate::model::Cluster;

/// The kinds that the protocol lists, and then others that occurred.
pub(crate) struct Kinds {
    listed: usize,
    all: RwLock<Vec<Kind>>,
}

impl Kinds {
    /// Only listed kinds have the same ids in all processes of a shared search.
    pub(crate) fn in_cluster(cluster: &Cluster) -> Self {
        let mut listed = cluster.protocol.kinds();
        listed
            .extend((cluster.environment.stability != Stability::NONE).then_some(Kind::Stabilize));
        Self::of(listed)
    }

    fn of(mut all: Vec<Kind>) -> Self {
        all.truncate(NOT_COUNTED.into());
        Self { listed: all.len(), all: RwLock::new(all) }
    }

    pub(crate) fn len(&self) -> usize {
        self.all.read().unwrap_or_else(PoisonError::into_inner).len()
    }

    /// The id of `kind`. A new kind gets the next one, or is not counted if none is left.
    pub(crate) fn number(&self, kind: Kind) -> u8 {
        let place = |all: &[Kind]| all.iter().position(|other| *other == kind);
        let known = place(&self.all.read().unwrap_or_else(PoisonError::into_inner));
        let number = known.unwrap_or_else(|| {
            let mut all = self.all.write().unwrap_or_else(PoisonError::into_inner);
            place(&all).unwrap_or_else(|| {
                let next = all.len();
                all.extend((next < NOT_COUNTED.into()).then_some(kind));
                next
            })
        });
        u8::try_from(number).unwrap_or(NOT_COUNTED)
    }

    pub(crate) fn get(&self, number: u8) -> Option<Kind> {
        self.all.read().unwrap_or_else(PoisonError::into_inner).get(usize::from(number)).copied()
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn kinds_beyond_the_last_number_are_not_counted() {
        let kinds = Kinds::of(Vec::new());
        let number =
            |it: u32| kinds.number(Kind::Message(holdfast_cluster::interned(&it.to_string())));
        assert_eq!((0..300).map(number).last(), Some(NOT_COUNTED));
        assert_eq!((number(254), kinds.get(NOT_COUNTED)), (254, None));
    }
}
