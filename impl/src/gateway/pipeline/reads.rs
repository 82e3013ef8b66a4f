//! Keeps overlapping reads of one connection in order.
//!
//! Pipelined reads run concurrently, so a later one can overtake an earlier one and show an older
//! state. Each answer therefore gets a *mark* that grows with the state that it shows. A read whose
//! mark is below that of the preceding command runs again.
//!
//! Leaderless reads have no common order. There, a read that has overlapped earlier ones runs again
//! once they are answered. If it then finds the same version, that version was current from its
//! first answer on, so the later reads need not wait for its second one. This is the *double
//! collect* of Afek et al. (1993), and it takes two passes for any number of unchanged keys.

use std::ops::RangeInclusive;

use super::{CommandNumber, Entry, MOST_COMMANDS, Pipeline, RUNNING, Stage};
use crate::gateway::Config;
use crate::hosted::{Coordination, Found};

/// A leaderless read waits while the earlier ones are fetching this many bytes. Otherwise long
/// values would fill the links until their reads time out.
const MOST_BYTES: usize = 256 << 10;

/// Where lengths are not known in advance, each response up to this length widens the window.
pub(super) const SHORT_RESPONSE: usize = 1 << 10;

/// What the marks of a protocol's answers are.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::gateway) enum ReadOrder {
    /// The log position that was read.
    #[default]
    Position,
    /// The session token, both before and after the read. So a read runs again unless it was sent
    /// with the token of the preceding answer.
    Token,
    /// The order of arrival, where the node's own replica answers every read.
    Arrival,
    /// The number of answers that had arrived, both before and after the read. The versions that it
    /// finds are compared too.
    Version,
    /// Reads ask other replicas and show no version, so they run one after another. One that
    /// overlaps all the same gets the mark 0.
    Serial,
}

impl ReadOrder {
    pub(in crate::gateway) const fn of(config: &Config, reads_may_lag: bool) -> Self {
        match config.service.coordination {
            _ if config.transacts => Self::Position,
            Coordination::Keeper => Self::Arrival,
            Coordination::Leader if config.service.guaranteed_followers > 0 => Self::Arrival,
            Coordination::Leader if reads_may_lag => Self::Token,
            Coordination::Anyone if config.versioning.is_some() => Self::Version,
            Coordination::Leader | Coordination::Anyone => Self::Serial,
        }
    }
}

impl Pipeline {
    /// Notes a mark of a command.
    pub(in crate::gateway) fn mark(&mut self, place: CommandNumber, mark: u64) {
        if let Some(entry) = self.index(place).and_then(|at| self.entries.get_mut(at)) {
            let (low, high) = entry.marks.take().map_or((mark, mark), RangeInclusive::into_inner);
            entry.marks = Some(low.min(mark)..=high.max(mark));
        }
    }

    /// Notes the version that the operation number `index` of a command has found.
    pub(in crate::gateway) fn note_version(
        &mut self,
        place: CommandNumber,
        index: usize,
        found: Option<Found>,
    ) {
        if let Some(entry) = self.index(place).and_then(|at| self.entries.get_mut(at)) {
            entry.found = entry.found.zip(found).map(|(all, found)| all.and(index, found));
        }
    }

    /// Notes the bytes that a command's reads will probably transfer between replicas.
    pub(in crate::gateway) fn expect(&mut self, place: CommandNumber, bytes: usize) {
        if let Some(entry) = self.index(place).and_then(|at| self.entries.get_mut(at)) {
            entry.expected = bytes;
        }
    }

    /// Whether the entry `at` may read while the earlier ones are not final.
    pub(super) fn has_room_for_read(&self, at: usize) -> bool {
        let bytes = || self.entries.range(self.settled..at).map(|it| it.expected).sum::<usize>();
        at < self.settled + self.window()
            && (self.read_order != ReadOrder::Version || self.is_failing || bytes() < MOST_BYTES)
    }

    /// The number of reads that may be under way, from the first that is not final.
    fn window(&self) -> usize {
        let widest = if self.is_crowded { RUNNING } else { MOST_COMMANDS };
        match self.read_order {
            _ if self.is_failing => RUNNING,
            ReadOrder::Position | ReadOrder::Token | ReadOrder::Arrival => {
                widest.min(RUNNING + self.short_responses.min(RUNNING))
            }
            ReadOrder::Version => widest.min(MOST_COMMANDS - self.narrowing),
            ReadOrder::Serial => 1,
        }
    }

    /// Notes that an operation of a command has failed. Its response shows no state, and is final.
    pub(in crate::gateway) fn fail(&mut self, place: CommandNumber) {
        if let Some(entry) = self.index(place).and_then(|at| self.entries.get_mut(at)) {
            (entry.again, entry.marks) = (None, None);
        }
    }

    /// Makes the responses of the first commands final, up to one that has to run again. Later
    /// reads that are outdated then run again with it.
    pub(super) fn settle(&mut self) {
        let is_versioned = self.read_order == ReadOrder::Version;
        while let Some(entry) = self.entries.get_mut(self.settled) {
            if entry.is_below(self.settled_id) {
                self.is_failing = false;
                if !is_versioned {
                    let mark = self.settled_id;
                    let outdated = self.entries.iter_mut().filter(|entry| entry.is_below(mark));
                    outdated.for_each(Entry::repeat);
                }
                break;
            }
            if !matches!(entry.stage, Stage::Answered(..)) {
                break;
            }
            (entry.again, self.is_failing) = (None, entry.marks.is_none() && entry.keys > 0);
            self.revealed.append(&mut entry.revealed);
            self.settled += 1;
            let Some(end) = entry.marks.as_ref().map(|it| *it.end()) else { continue };
            if is_versioned {
                self.settled_id = self.settled_id.max(entry.unchanged_since().unwrap_or(end));
                // Each change makes all later reads run again, so busy keys get a narrow window.
                self.narrowing = if entry.earlier.is_some() && entry.unchanged_since().is_none() {
                    self.narrowing.midpoint(MOST_COMMANDS)
                } else {
                    self.narrowing.saturating_sub(1)
                };
            } else {
                self.settled_id = end;
            }
        }
    }

    /// Repeats the reads that were sent too early, as far as all earlier ones have had an answer.
    /// A read that runs again is expected to find the same version.
    pub(super) fn read_again(&mut self) {
        if self.read_order != ReadOrder::Version {
            return;
        }
        let (mut mark, window) = (self.settled_id, self.window());
        for entry in self.entries.iter_mut().skip(self.settled).take(window) {
            if entry.is_below(mark) {
                entry.repeat();
            }
            mark = match entry.earlier {
                _ if entry.is_complete() => mark.max(entry.current_by()),
                Some((_, current_by)) => mark.max(current_by),
                None => return,
            };
        }
    }
}

impl Entry {
    const fn is_complete(&self) -> bool {
        matches!(self.stage, Stage::Answered(..))
            || matches!(&self.stage, Stage::Running(running) if running.missing == 0)
    }

    /// The mark since which its versions have been current, if two runs have found the same ones.
    fn unchanged_since(&self) -> Option<u64> {
        let (found, mark) = self.earlier?;
        (found.is_some() && found == self.found).then_some(mark)
    }

    /// The mark by which its versions were current.
    fn current_by(&self) -> u64 {
        self.unchanged_since().or_else(|| self.marks.as_ref().map(|it| *it.end())).unwrap_or(0)
    }

    /// Whether it is an overlapping read that has all its answers.
    pub(super) fn may_repeat(&self) -> bool {
        self.is_complete() && self.overlaps && self.again.is_some()
    }

    /// Whether it may repeat, and one of its answers is below `mark`.
    fn is_below(&self, mark: u64) -> bool {
        self.may_repeat() && self.marks.as_ref().is_some_and(|it| *it.start() < mark)
    }

    pub(super) fn repeat(&mut self) {
        if let Some(plan) = self.again.take() {
            self.earlier = Some((self.found, self.current_by()));
            self.stage = Stage::New(plan, None);
        }
    }
}
