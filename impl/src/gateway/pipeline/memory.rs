//! Measures and frees the memory of a connection's commands.

use super::{Entry, Pipeline, Running, Stage};

impl Pipeline {
    /// The bytes of the commands' arguments.
    pub(in crate::gateway) const fn input(&self) -> usize {
        self.input
    }

    /// The bytes of watched keys, and of results that wait to be sent. The values of a long result
    /// count only if they `are_copies`.
    pub(in crate::gateway) fn kept(&self, are_copies: bool) -> usize {
        let results = self.entries.iter().map(|entry| match &entry.stage {
            Stage::Answered(response, _) => response.size(),
            Stage::Running(running) if are_copies && running.missing == 0 => running.weight,
            Stage::Running(_)
            | Stage::New(..)
            | Stage::Looking
            | Stage::Transacting(..)
            | Stage::Reading(_)
            | Stage::Postponed(..)
            | Stage::Waiting(..) => 0,
        });
        results.chain(self.watched.keys().map(|key| key.as_bytes().len())).sum()
    }

    /// Whether a command waits for the cluster, and so ends by its deadline.
    pub(in crate::gateway) fn is_running(&self) -> bool {
        self.entries.iter().any(|entry| match &entry.stage {
            Stage::Running(running) => running.missing > 0,
            Stage::Looking | Stage::Transacting(..) | Stage::Reading(_) => true,
            Stage::New(..) | Stage::Postponed(..) | Stage::Waiting(..) | Stage::Answered(..) => {
                false
            }
        })
    }

    /// Drops the results of reads that ran ahead of their turn, so that they run again. If there
    /// are none, it drops those of a read that waits for room. Returns whether it has dropped any.
    pub(in crate::gateway) fn drop_results(&mut self) -> bool {
        let mut has_dropped = false;
        for entry in self.entries.iter_mut().filter(|entry| entry.may_repeat()) {
            entry.repeat();
            has_dropped = true;
        }
        has_dropped = has_dropped || self.entries.iter_mut().any(Entry::postpone);
        self.is_tight |= has_dropped;
        has_dropped
    }
}

impl Entry {
    /// Takes back a read that has all its answers, until there is room for its response.
    fn postpone(&mut self) -> bool {
        let Stage::Running(Running { missing: 0, weight, .. }) = self.stage else { return false };
        let Some(plan) = self.again.take() else { return false };
        self.stage = Stage::Postponed(plan, weight);
        true
    }
}
