//! The ways in which a replica can go down.

use crate::FaultBudget;

/// Kinds of crashes, by what they lose.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Crash {
    /// The process: nothing that was written.
    Clean,
    /// The machine: all that was not synced.
    Unclean,
    /// The disk: everything.
    Amnesia,
    /// The disk: all that was synced since it was copied.
    Forgetful,
    /// The replica itself: it never restarts.
    Permanent,
}

impl Crash {
    /// Crashes that may happen at any time, also in the middle of a step.
    pub(crate) const ANYTIME: [Self; 4] =
        [Self::Clean, Self::Unclean, Self::Amnesia, Self::Permanent];

    /// The crash as a predicate, for stories.
    pub(crate) const fn phrase(self) -> &'static str {
        match self {
            Self::Clean => "goes down",
            Self::Unclean => "goes down and loses what was not synced",
            Self::Amnesia => "goes down and loses its disk",
            Self::Forgetful => {
                "goes down, and its disk returns to what was synced when it was copied"
            }
            Self::Permanent => "goes down permanently",
        }
    }

    /// The budget that pays for a crash of this kind; none if it is paid for already, with the
    /// copy.
    pub const fn budget(self, faults: &mut FaultBudget) -> Option<&mut u8> {
        match self {
            Self::Clean => Some(&mut faults.crashes),
            Self::Unclean => Some(&mut faults.unclean_crashes),
            Self::Amnesia => Some(&mut faults.amnesias),
            Self::Permanent => Some(&mut faults.permanent_crashes),
            Self::Forgetful => None,
        }
    }
}
