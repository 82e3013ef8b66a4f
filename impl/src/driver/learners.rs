//! Decides whether a learner (a new replica that does not vote yet) has caught up. If a lagging replica became a member, every
//! commit that needs it would stall.
//!
//! A learner has caught up once it has every entry that was committed one election timeout ago (Ongaro, *Consensus*, 2014, §4.2.1). The
//! node's event loop checks this condition, because the state machine does not measure that time. The state machine itself guarantees
//! only the property `new-members-hold-the-log`. A learner that has caught up in Ongaro's sense also satisfies that property, provided
//! that the cluster is older than ten election timeouts and clients write at a steady rate.

use std::collections::VecDeque;

use holdfast_models::vocabulary::{LogPosition, ReplicaId};

use super::Driver;
use crate::disk::Disk;
use crate::hosted::Hosted;
use crate::moment::Moment;

/// The number of samples within the least election timeout.
const SAMPLES: u32 = 8;

/// The commit index during the last election timeout, oldest first. It is kept only while there are learners.
#[derive(Default)]
pub(super) struct RecentCommits(VecDeque<(Moment, LogPosition)>);

impl<P: Hosted, D: Disk> Driver<P, D> {
    pub(super) fn sample_commit_index(&mut self, now: Moment) {
        let (samples, timeout) = (&mut self.recent_commits.0, self.settings.timers.suspect);
        while samples.pop_front_if(|(at, _)| *at + timeout < now).is_some() {}
        let is_due = samples.back().is_none_or(|(at, _)| now >= *at + timeout / SAMPLES);
        if is_due && !self.machine.learners().is_empty() {
            samples.extend(self.machine.observe().facts.log().map(|log| (now, log.committed)));
        }
    }

    /// Whether `replica` is a learner that is more than an election timeout behind. With held timers, time does not count.
    pub(super) fn is_lagging_learner(&self, replica: ReplicaId) -> bool {
        if self.held.is_some() || !self.machine.learners().contains(replica) {
            return false;
        }
        self.machine.observe().facts.log().is_some_and(|log| {
            let needed = self.recent_commits.0.front().map_or(log.committed, |(_, oldest)| *oldest);
            log.matched.iter().any(|(id, matched)| *id == replica && *matched < needed)
        })
    }
}
