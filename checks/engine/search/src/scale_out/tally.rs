//! The progress and results of each peer of a distributed search, and their totals.

use serde::{Deserialize, Serialize};

use crate::supervisor::Cause;

/// The least of the shortest paths to a state: the index of each step among the possible ones, from
/// the initial state.
pub(super) type Way = Vec<u16>;

/// The message that a peer sends to all others at the start of a level.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(super) struct Tally {
    /// The number of the peer's states on this level.
    pub(super) new: usize,
    /// The reason why the peer has stopped, if it has.
    pub(super) stopped: Option<Cause>,
    /// The number of states that the peer owns.
    pub(super) states: usize,
    /// The number of their steps.
    pub(super) generated: usize,
    /// The size of its tables in bytes.
    pub(super) bytes: usize,
    /// The number of steps of each kind.
    pub(super) counts: Vec<usize>,
    /// For each property, the first state that decides it.
    pub(super) decided: Vec<Option<Decided>>,
    /// The first state with a panic.
    pub(super) panicked: Option<Way>,
}

/// A state that decides a property.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Decided {
    pub(super) at: Way,
    /// The message of the property, if it panicked there.
    pub(super) misjudged: Option<String>,
}

impl Tally {
    /// The sum of all peers' results. It does not depend on who owns which state.
    pub(super) fn of_all(tallies: Vec<Self>) -> Self {
        tallies.into_iter().fold(Self::default(), |mut all, one| {
            all.new += one.new;
            all.stopped = all.stopped.or(one.stopped);
            all.states += one.states;
            all.generated += one.generated;
            all.bytes += one.bytes;
            all.counts.resize(one.counts.len().max(all.counts.len()), 0);
            all.counts.iter_mut().zip(&one.counts).for_each(|(all, one)| *all += one);
            all.decided.resize(one.decided.len().max(all.decided.len()), None);
            for (all, one) in all.decided.iter_mut().zip(one.decided) {
                keep_first(all, one, |decided| &decided.at);
            }
            keep_first(&mut all.panicked, one.panicked, |at| at);
            all
        })
    }

    /// The first property that panicked, with its state and message.
    pub(super) fn misjudged(&self) -> Option<(&Way, &str)> {
        let decided = self.decided.iter().flatten();
        let misjudged = decided.filter_map(|it| Some((&it.at, it.misjudged.as_deref()?)));
        misjudged.min_by_key(|(at, _)| (at.len(), *at))
    }
}

/// Keeps the nearer of two findings, and of equally near ones the first in the order of the search.
fn keep_first<T>(kept: &mut Option<T>, other: Option<T>, at: impl Fn(&T) -> &Way) {
    let both = kept.take().into_iter().chain(other);
    *kept = both.min_by_key(|found| (at(found).len(), at(found).clone()));
}
