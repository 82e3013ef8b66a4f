//! The limits on time and memory. A search for a valid order of operations that exceeds one of
//! these limits ends with the verdict *undecided*.

use std::cell::Cell;
use std::time::{Duration, Instant};

/// The remaining time and memory for one history.
#[derive(Debug)]
pub struct Budget {
    end: Option<Instant>,
    /// Bytes that configurations and relations may take.
    pub memory: usize,
    /// Bytes that are held now.
    held: Cell<usize>,
    steps: Cell<u32>,
    spent: Cell<bool>,
}

/// Memory that counts against a budget until it is dropped.
#[derive(Debug)]
pub struct Held<'b> {
    budget: &'b Budget,
    bytes: usize,
}

impl Drop for Held<'_> {
    fn drop(&mut self) {
        self.budget.held.set(self.budget.held.get() - self.bytes);
    }
}

impl Budget {
    /// Creates a budget whose time starts now. `memory` is in bytes.
    #[must_use]
    pub fn new(time: Option<Duration>, memory: usize) -> Self {
        let end = time.and_then(|time| Instant::now().checked_add(time));
        Self { end, memory, held: Cell::new(0), steps: Cell::new(0), spent: Cell::new(false) }
    }

    /// Reserves `bytes` until the result is dropped. Returns `None` if that would exceed the memory
    /// limit.
    #[must_use]
    pub fn hold(&self, bytes: usize) -> Option<Held<'_>> {
        let held = self.held.get().checked_add(bytes).filter(|held| *held <= self.memory)?;
        self.held.set(held);
        Some(Held { budget: self, bytes })
    }

    /// Whether the time limit has passed. Every call reads the clock, so tight loops should use
    /// [`Self::is_spent`].
    #[must_use]
    pub(crate) fn is_over(&self) -> bool {
        if self.end.is_some_and(|end| Instant::now() >= end) {
            self.spent.set(true);
        }
        self.spent.get()
    }

    /// Whether the time is over. Reads the clock only occasionally.
    #[must_use]
    pub fn is_spent(&self) -> bool {
        let steps = self.steps.get().wrapping_add(1);
        self.steps.set(steps);
        if steps.is_multiple_of(256) { self.is_over() } else { self.spent.get() }
    }

    /// A budget for a secondary check, with the remaining time and the memory limit each divided by
    /// `part`.
    #[must_use]
    pub(crate) fn share(&self, part: u32) -> Self {
        let now = Instant::now();
        let left = self.end.map(|end| end.saturating_duration_since(now) / part);
        Self::new(left, self.memory / part as usize)
    }
}

impl Default for Budget {
    /// No limit of time, and 4 GiB.
    fn default() -> Self {
        Self::new(None, 4 << 30)
    }
}
