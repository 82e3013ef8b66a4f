//! The working data for the steps that a thread is taking while it expands a batch of states.

use super::known::Move;
use crate::tables::{FrontStep, NOT_COUNTED};

/// A step to a successor.
#[derive(Clone, Copy)]
pub(crate) struct Taken {
    /// The position of the state before.
    pub(crate) parent: u32,
    /// The id of the action.
    pub(crate) action: u32,
    pub(crate) moved: Moved,
    /// The step's kind, for coverage.
    pub(crate) kind: u8,
    /// Whether the step is a fault.
    pub(crate) is_fault: bool,
    /// Whether the step panicked.
    pub(crate) panicked: bool,
}

/// The replica whose place may have changed in a step.
#[derive(Clone, Copy)]
pub(crate) enum Moved {
    Nothing,
    /// One replica, whose new place is `place`.
    One {
        replica: u8,
        place: u32,
    },
    Several,
}

/// The action of panics, which have no successors: it is never needed.
const NO_ACTION: u32 = u32::MAX;

impl Taken {
    #[inline]
    pub(crate) const fn by_node(parent: u32, replica: u8, step: &Move) -> Self {
        let Move { action, place, kind, .. } = *step;
        let moved = Moved::One { replica, place };
        Self { parent, action, moved, kind, is_fault: step.is_fault(), panicked: false }
    }

    pub(crate) const fn by_front(parent: u32, step: &FrontStep) -> Self {
        let FrontStep { action, kind, is_fault, panics, .. } = *step;
        Self { parent, action, moved: Moved::Nothing, kind, is_fault, panicked: panics }
    }

    pub(crate) const fn by_clocks(parent: u32, action: u32, kind: u8) -> Self {
        let moved = Moved::Several;
        Self { parent, action, moved, kind, is_fault: true, panicked: false }
    }

    pub(crate) const fn panic(parent: u32) -> Self {
        let (action, moved, kind) = (NO_ACTION, Moved::Nothing, NOT_COUNTED);
        Self { parent, action, moved, kind, is_fault: false, panicked: true }
    }
}

/// A possible step: its position, its owner, and its number there. Packed steps sort by position.
#[inline]
pub(crate) fn packed(order: u32, owner: usize, which: u32) -> u64 {
    debug_assert!(order < 1 << 24, "positions have 24 bits");
    u64::from(order) << 40 | (owner as u64) << 32 | u64::from(which)
}

/// The owner of a packed step, and its number there.
#[inline]
pub(crate) const fn unpacked(step: u64) -> (usize, u32) {
    ((step >> 32) as u8 as usize, step as u32)
}
