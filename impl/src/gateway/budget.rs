//! The memory that the Redis connections of a node share.
//!
//! Each budget has two levels. At the first, connections wait: they read or answer one command at a
//! time. That alone would let idle clients keep the budget for ever, so at the second level the
//! node takes memory back from the connection that has the most, or has not read for the longest.

use super::pipeline::OWN_OUTPUT;

/// The bytes of commands, and of output, that a connection may use in any case.
pub(super) const OWN: usize = 16 << 10;

/// The bytes of commands above which connections stop reading ahead.
const AHEAD: usize = 128 << 20;

/// The most bytes of commands.
const MOST_COMMANDS: usize = 256 << 20;

/// The most bytes of commands while a connection holds more than [`LONG`]. A running command cannot
/// be taken back, so long ones must leave room for the others.
const MOST_WITH_LONG: usize = 192 << 20;
const LONG: usize = 4 << 20;

/// The bytes that the connections' [own output buffers](OWN_OUTPUT) may fill together.
const OWN_OUTPUTS: usize = 64 << 20;

/// The most bytes of output beyond the shared buffer. It has room for one longest response.
const MOST_BEYOND: usize = 256 << 20;

/// The memory of one connection or of several, in bytes.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Usage {
    /// Unanswered commands with their results, and what the connection remembers of earlier ones.
    pub(super) commands: usize,
    /// Unread responses.
    pub(super) output: usize,
    /// The part of the output that is in the shared buffer.
    excess: usize,
}

impl Usage {
    pub(super) const fn new(commands: usize, output: usize) -> Self {
        Self { commands, output, excess: output.saturating_sub(OWN_OUTPUT) }
    }

    fn combine(self, other: Self, by: fn(usize, usize) -> usize) -> Self {
        Self {
            commands: by(self.commands, other.commands),
            output: by(self.output, other.output),
            excess: by(self.excess, other.excess),
        }
    }
}

/// What the other connections leave to one, in bytes.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Share {
    /// The commands that it may hold and still read ahead.
    pub(super) commands: usize,
    /// The size of its output buffer. If that is full, no more commands are executed.
    pub(super) output: usize,
    /// The longest response that it may make while its output buffer is empty.
    pub(super) response: usize,
}

pub(super) struct Budget {
    /// The size of the shared output buffer.
    unread: usize,
    used: Usage,
}

impl Budget {
    pub(super) fn new(unread: usize) -> Self {
        Self { unread, used: Usage::default() }
    }

    /// Notes that a connection which has used `counted` now uses `usage`.
    pub(super) fn update(&mut self, counted: &mut Usage, usage: Usage) {
        let others = self.others(std::mem::replace(counted, usage));
        self.used = others.combine(usage, usize::saturating_add);
    }

    fn others(&self, counted: Usage) -> Usage {
        self.used.combine(counted, usize::saturating_sub)
    }

    /// The share of a connection that uses `counted`.
    pub(super) fn share(&self, counted: Usage) -> Share {
        let others = self.others(counted);
        let output = if others.output - others.excess < OWN_OUTPUTS {
            OWN_OUTPUT + self.unread.saturating_sub(others.excess)
        } else {
            OWN + (self.unread + OWN_OUTPUTS).saturating_sub(others.output)
        };
        // Short responses are made before their turn, so a full buffer holds slightly more than its
        // size.
        let may_overdraw = others.excess <= self.unread + OWN_OUTPUT;
        Share {
            commands: AHEAD.saturating_sub(others.commands).max(OWN),
            output,
            response: if may_overdraw { usize::MAX } else { OWN_OUTPUT },
        }
    }

    /// The bytes of commands that one connection may keep, if all together have too many.
    pub(super) const fn most_commands(&self) -> Option<usize> {
        match self.used.commands {
            used if used > MOST_COMMANDS => Some(OWN),
            used if used > MOST_WITH_LONG => Some(LONG),
            _ => None,
        }
    }

    pub(super) const fn has_too_much_output(&self) -> bool {
        self.used.output > self.unread + MOST_BEYOND
    }
}
