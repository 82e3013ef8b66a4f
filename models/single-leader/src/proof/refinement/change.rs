//! Finds the last membership change by joint consensus in a log. The theorem `joint-consensus`
//! covers only a single change. So each change is checked on its own, with the members just before
//! it as the theorem's initial members.

use holdfast_contract::vocabulary::{Command, LogId, ReplicaSet, is_majority};

use crate::Durable;

#[derive(Default)]
pub(super) struct JointChange {
    /// The members before it.
    pub(super) old: ReplicaSet,
    /// Its entries that choose members, with these.
    chosen: Vec<(LogId, ReplicaSet)>,
    pub(super) end: Option<LogId>,
}

impl JointChange {
    pub(super) fn in_log(durable: &Durable) -> Self {
        let (mut members, mut epoch) = (durable.snapshot.members, durable.log.base().epoch);
        let mut change = Self { old: members, ..Self::default() };
        for (position, entry) in durable.log.iter() {
            let log_id = LogId { epoch: entry.epoch, position };
            if entry.command.changes_members() {
                if change.end.is_some() {
                    change = Self { old: members, ..Self::default() };
                }
                members = entry.command.members_after(members);
                change.chosen.push((log_id, members));
            } else if entry.command == Command::NewEpoch && entry.epoch == epoch {
                change.end.get_or_insert(log_id);
            }
            epoch = entry.epoch;
        }
        change
    }

    /// The entry that chose the members as of `entry`, and these; `None` for the old ones.
    pub(super) fn members_at(&self, entry: LogId) -> Option<(LogId, ReplicaSet)> {
        self.chosen.iter().copied().rfind(|(by, _)| by.position <= entry.position)
    }

    pub(super) fn is_over(&self, entry: LogId) -> bool {
        self.end.is_some_and(|end| end.position <= entry.position)
    }

    /// Whether `replicas` have a majority of the old members, and of those as of `entry`.
    pub(super) fn decides(&self, replicas: ReplicaSet, entry: LogId) -> bool {
        let new = self.members_at(entry).map(|(_, members)| members);
        new.into_iter().chain([self.old]).all(|members| is_majority(replicas, members))
    }
}
