//! Implements the members that store no data. A *witness* acknowledges entries and votes, and an
//! *arbiter* only votes.
//!
//! A witness saves only the log id (epoch and position) of the latest entry that it has
//! acknowledged. That is enough to refuse a candidate whose log ends before that entry. An arbiter
//! saves no log id. It therefore votes for any candidate, and so it must not acknowledge entries.

use crate::machine::step_context::{Leading, StepContext};
use crate::{AckRule, FIRST_LEADER, Safeguard, SingleLeader};
use holdfast_contract::vocabulary::{
    Epoch, Log, LogId, LogPosition, ReplicaId, ReplicaSet, Sequence,
};

impl SingleLeader {
    /// The members that store no data (witnesses and arbiters). The set is empty unless both
    /// commits and elections use majorities.
    #[must_use]
    pub const fn without_data(&self) -> ReplicaSet {
        if matches!(self.ack, AckRule::Majority) && self.elects_by_majority() {
            self.witnesses.union(self.arbiters).without(FIRST_LEADER)
        } else {
            ReplicaSet::EMPTY
        }
    }

    /// Whether the leader syncs each entry before it sends anything, because its disk would not
    /// report when a witness may hear of it.
    pub(crate) const fn syncs_for_witnesses(&self) -> bool {
        !self.awaits_own_disk() && !self.without_data().difference(self.arbiters).is_empty()
    }
}

impl Leading<'_> {
    /// The last position of which a witness may hear. If it recorded an entry that the leader then
    /// lost in a crash, or took out of the cluster, it would refuse every candidate for ever.
    ///
    /// # Other settings
    /// - `witnesses`: with `persistence in-parallel`, a witness hears only of the position
    ///   `max(synced, commit_position)`, and the leader *replicates* to it whenever `synced` grows.
    ///   With `persistence while-sending`, the leader syncs each entry first. A leader that is
    ///   removing itself also waits until the entry is committed, or a member with data has
    ///   acknowledged it. It never names a position before the witness's `matched`.
    pub(crate) fn witnessed_position(&self) -> LogPosition {
        let last = self.replica.durable.log.last_position();
        let mut stored = if self.policy.awaits_own_disk() { self.leader.synced } else { last };
        if self.is_leaving() {
            let successors = self.replica.members.difference(self.policy.without_data());
            let inherited = successors.iter().map(|id| self.leader.matched(id)).max();
            stored = stored.min(inherited.unwrap_or(LogPosition::ZERO));
        }
        stored.max(self.replica.commit_position).min(last)
    }

    /// Whether this leader's log removes it from the members.
    pub(crate) fn is_leaving(&self) -> bool {
        !self.replica.members.contains(self.me)
    }

    pub(crate) fn replicate_to_witnesses(&mut self) {
        let witnesses = self.policy.without_data().difference(self.policy.arbiters);
        for witness in self.others().union(self.leader.learners).intersection(witnesses).iter() {
            self.send_entries(witness);
        }
    }
}

impl StepContext<'_> {
    /// Whether this replica stores no data, which means that it is a witness or an arbiter.
    pub(crate) fn keeps_no_data(&self) -> bool {
        self.policy.without_data().contains(self.me)
    }

    /// Handles an `Append` or a snapshot at a member that stores no data. Such a member records at
    /// most `last`, the epoch and position of the leader's last entry. It never goes back to an
    /// earlier value, because it may have acknowledged the later one to another leader.
    ///
    /// # Other settings
    /// - `witnesses`: the leader sends a witness an `Append` without entries, whose `previous` is
    ///   the log id of the leader's last entry. The witness acknowledges that position, and
    ///   persists the highest log id that it has received, as the base of its empty log. When it
    ///   votes, it compares the candidate's log with that log id. A witness never starts an
    ///   election.
    /// - `arbiters`: an arbiter always acknowledges position 0, votes for a candidate whatever its
    ///   log is, and never starts an election.
    pub(crate) fn acknowledge_as_witness(&mut self, leader: ReplicaId, epoch: Epoch, last: LogId) {
        if self.policy.arbiters.contains(self.me) {
            // An arbiter stores nothing, so it acknowledges position 0. That commits nothing, but
            // shows the leader that the arbiter is up.
            return self.confirm_appended(leader, epoch, LogPosition::ZERO);
        }
        let is_news = last > self.replica.durable.log.last_id();
        if is_news && self.policy.has(Safeguard::WitnessRemembers) {
            let mut blank = self.replica.durable.snapshot.clone();
            blank.applied = last;
            self.replace_log(blank, Log::new(last, Sequence::default()));
        }
        self.confirm_appended(leader, epoch, last.position);
    }
}
