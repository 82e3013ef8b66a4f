//! Keeps overlapping reads of one connection in order.
//!
//! Pipelined reads run concurrently, so a later one can overtake an earlier one and show an older
//! state. Each answer therefore gets a *mark* that grows with the state that it shows. A read whose
//! mark is below that of the preceding command runs again.

use std::ops::RangeInclusive;

use super::{Entry, Pipeline, Place, Stage};
use crate::gateway::Config;
use crate::hosted::Coordination;

/// What the marks of a protocol's answers are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::gateway) enum ReadOrder {
    /// The log position that was read.
    Position,
    /// The session token, both before and after the read. So a read runs again unless it was sent
    /// with the token of the preceding answer.
    Token,
    /// The order of arrival, where the node's own replica answers every read.
    Arrival,
    /// Reads ask several replicas, so they run one after another. One that overlaps all the same
    /// gets the mark 0.
    Serial,
}

impl ReadOrder {
    pub(in crate::gateway) const fn of(config: &Config, reads_may_lag: bool) -> Self {
        match config.service.coordination {
            _ if config.transacts => Self::Position,
            Coordination::Keeper => Self::Arrival,
            Coordination::Leader if config.service.guaranteed_followers > 0 => Self::Arrival,
            Coordination::Leader if reads_may_lag => Self::Token,
            Coordination::Leader | Coordination::Anyone => Self::Serial,
        }
    }
}

impl Pipeline {
    /// Notes a mark of a command.
    pub(in crate::gateway) fn mark(&mut self, place: Place, mark: u64) {
        if let Some(entry) = self.index(place).and_then(|at| self.entries.get_mut(at)) {
            let (low, high) = entry.marks.take().map_or((mark, mark), RangeInclusive::into_inner);
            entry.marks = Some(low.min(mark)..=high.max(mark));
        }
    }

    /// Notes that an operation of a command has failed. Its response shows no state, and is final.
    pub(in crate::gateway) fn fail(&mut self, place: Place) {
        if let Some(entry) = self.index(place).and_then(|at| self.entries.get_mut(at)) {
            (entry.again, entry.marks) = (None, None);
        }
    }

    /// Makes the responses of the first commands final, up to one that has to run again. All later
    /// reads that are outdated then run again with it.
    pub(super) fn settle(&mut self) {
        while let Some(entry) = self.entries.get_mut(self.settled) {
            if entry.is_below(self.settled_mark) {
                self.is_failing = false;
                let mark = self.settled_mark;
                let outdated = self.entries.iter_mut().filter(|entry| entry.is_below(mark));
                return outdated.for_each(Entry::repeat);
            }
            if !matches!(entry.stage, Stage::Answered(..)) {
                return;
            }
            (entry.again, self.is_failing) = (None, entry.marks.is_none() && entry.keys > 0);
            self.settled_mark = entry.marks.as_ref().map_or(self.settled_mark, |it| *it.end());
            self.settled += 1;
        }
    }
}

impl Entry {
    /// Whether it is an overlapping read that has all its answers.
    pub(super) fn may_repeat(&self) -> bool {
        let is_complete = matches!(self.stage, Stage::Answered(..))
            || matches!(&self.stage, Stage::Running(running) if running.missing == 0);
        is_complete && self.overlaps && self.again.is_some()
    }

    /// Whether it may repeat, and one of its answers is below `mark`.
    fn is_below(&self, mark: u64) -> bool {
        self.may_repeat() && self.marks.as_ref().is_some_and(|it| *it.start() < mark)
    }

    pub(super) fn repeat(&mut self) {
        if let Some(plan) = self.again.take() {
            self.stage = Stage::New(plan, None);
        }
    }
}
