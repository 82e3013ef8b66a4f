//! Decides whether a learner (a new replica that does not vote yet) has caught up. If a lagging
//! replica became a member, every commit that needs it would stall.
//!
//! A learner has caught up once it has every entry that was committed one election timeout ago
//! (Ongaro, *Consensus*, 2014, §4.2.1). The node's event loop checks this condition, because the
//! state machine does not measure that time. The state machine itself guarantees only the property
//! `new-members-hold-the-log`. A learner that has caught up in Ongaro's sense also satisfies that
//! property, provided that the cluster is older than ten election timeouts and clients write at a
//! steady rate.

use std::collections::VecDeque;
use std::time::Duration;

use holdfast_models::vocabulary::{LogPosition, ReplicaId};

use crate::hosted::LogFacts;
use crate::moment::Moment;

/// The number of samples within the least election timeout.
const SAMPLES: u32 = 8;

/// The commit index during the last election timeout, oldest first. It is kept only while there are
/// learners.
#[derive(Default)]
pub(super) struct RecentCommits(VecDeque<(Moment, LogPosition)>);

impl RecentCommits {
    /// Takes a sample if one is due. `committed` gives the commit index if there are learners.
    pub(super) fn sample(
        &mut self,
        committed: impl FnOnce() -> Option<LogPosition>,
        timeout: Duration,
        now: Moment,
    ) {
        while self.0.pop_front_if(|(at, _)| *at + timeout < now).is_some() {}
        if self.0.back().is_none_or(|(at, _)| now >= *at + timeout / SAMPLES) {
            self.0.extend(committed().map(|position| (now, position)));
        }
    }

    /// Whether a learner is more than an election timeout behind.
    pub(super) fn is_lagging(&self, learner: ReplicaId, log: &LogFacts) -> bool {
        let needed = self.0.front().map_or(log.committed, |(_, oldest)| *oldest);
        log.matched.iter().any(|(id, matched)| *id == learner && *matched < needed)
    }
}
