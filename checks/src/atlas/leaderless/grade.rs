//! Defines the result for one leaderless configuration in the table of `check atlas`: the strongest
//! guarantee for reads, and whether acknowledged writes are kept.

use crate::atlas::multi_leader::Mark;
use holdfast_scenarios::decision::Decision;

/// The guarantees of reads, from weak to strong.
pub(super) const ABOUT_READS: [&str; 3] = ["safe", "regular", "linearizable"];

/// The guarantee about writes.
pub(super) const ABOUT_WRITES: &str = "acknowledged-updates-are-stored";

/// The guarantees of one configuration under one fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Grade {
    /// The strongest guarantee of reads.
    pub reads: Reads,
    /// Whether every acknowledged write, or a newer one, stays on w replicas. `None` if the search
    /// ended early.
    pub stored: Option<bool>,
}

/// The strongest guarantee of reads, from strong to weak.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reads {
    /// Reads are linearizable.
    Linearizable,
    /// Reads are regular: a read may return the old value after another has returned the new one.
    Inverted,
    /// Reads are safe: one that overlaps with a write may return any value.
    Safe,
    /// Reads may be stale: one returns an old value after the new one was acknowledged.
    Stale,
    /// No read is answered after an acknowledged write: the guarantee is untested.
    Untested,
    /// The search ended early, without a violation that decides.
    Undecided,
}

impl Grade {
    /// The grade in two characters: reads, and whether writes stay.
    #[must_use]
    pub const fn letters(self) -> &'static str {
        let [stored, lost, undecided] = match self.reads {
            Reads::Linearizable => ["L", "Lx", "L?"],
            Reads::Inverted => ["i", "ix", "i?"],
            Reads::Safe => ["o", "ox", "o?"],
            Reads::Stale => ["s", "sx", "s?"],
            Reads::Untested => ["-", "-x", "-?"],
            Reads::Undecided => ["?", "?x", "??"],
        };
        match self.stored {
            Some(true) => stored,
            Some(false) => lost,
            None => undecided,
        }
    }
}

impl Reads {
    pub(super) fn new(decision: &Decision) -> Self {
        match ABOUT_READS.map(|name| known(decision, name)).into() {
            (Mark::ViolatedIn(_), _, _) => Self::Stale,
            (Mark::Untested, _, _) => Self::Untested,
            (Mark::Holds, Mark::Holds, Mark::Holds) => Self::Linearizable,
            (Mark::Holds, Mark::Holds, Mark::ViolatedIn(_)) => Self::Inverted,
            (Mark::Holds, Mark::ViolatedIn(_), _) => Self::Safe,
            (Mark::Undecided, _, _)
            | (Mark::Holds, Mark::Undecided | Mark::Untested, _)
            | (Mark::Holds, Mark::Holds, Mark::Undecided | Mark::Untested) => Self::Undecided,
        }
    }
}

/// Whether every acknowledged write stays, if that is known.
pub(super) fn stored(decision: &Decision) -> Option<bool> {
    match known(decision, ABOUT_WRITES) {
        Mark::Holds => Some(true),
        Mark::ViolatedIn(_) => Some(false),
        Mark::Untested | Mark::Undecided => None,
    }
}

/// The verdict on the property called `name`. One that no client asks about is untested.
fn known(decision: &Decision, name: &str) -> Mark {
    Mark::new(decision, name).unwrap_or(Mark::Untested)
}
