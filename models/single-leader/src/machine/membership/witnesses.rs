//! Members without data: witnesses acknowledge and vote, arbiters only vote.
//!
//! A witness acknowledges an entry by its mark: its epoch and its position. The latest mark is on its disk, and it
//! votes for no candidate whose log ends before that. An arbiter keeps no mark. It votes for any candidate, so it must
//! not acknowledge.

use crate::machine::turn::Turn;
use crate::{AckRule, Contact, Election, FIRST_LEADER, Message, Safeguard, SingleLeader};
use holdfast_contract::vocabulary::{
    Epoch, Log, LogMark, LogPosition, ReplicaId, ReplicaSet, Sequence,
};

impl SingleLeader {
    /// The replicas that keep no data: none unless majorities acknowledge and elect.
    #[must_use]
    pub const fn without_data(&self) -> ReplicaSet {
        if matches!(self.ack, AckRule::Majority) && self.elects_by_majority() {
            self.witnesses.union(self.arbiters).without(FIRST_LEADER)
        } else {
            ReplicaSet::EMPTY
        }
    }
}

impl Turn<'_> {
    /// Whether this replica is a witness or an arbiter.
    pub(crate) fn keeps_no_data(&self) -> bool {
        self.policy.without_data().contains(self.me)
    }

    /// The leader's log ends at `last`. A witness never returns to an earlier mark: it may have acknowledged the later
    /// one under another leader.
    ///
    /// # Other settings
    /// - `witnesses`: such a member gets `Append` without entries, with the leader's last mark. It persists the highest
    ///   mark as its log's base, acknowledges the position, and votes by that mark. It never stands.
    /// - `arbiters`: such a member keeps no mark, acknowledges position 0, and votes for any candidate. It never
    ///   stands.
    pub(crate) fn bear_witness(&mut self, leader: ReplicaId, epoch: Epoch, last: LogMark) {
        if self.policy.arbiters.contains(self.me) {
            // A sign of life.
            return self.confirm_appended(leader, epoch, LogPosition::ZERO);
        }
        let is_news = last > self.replica.durable.log.last_mark();
        if is_news && self.policy.has(Safeguard::WitnessRemembers) {
            let mut blank = self.replica.durable.snapshot.clone();
            blank.applied = last;
            self.replace_log(blank, Log::new(last, Sequence::default()));
        }
        self.confirm_appended(leader, epoch, last.position);
    }

    /// Handles an `Append` from the leader of an earlier epoch. Other replicas spread their epoch by starting an election, which a
    /// witness never does. Without check-quorum, a leader that needs this witness would then wait for it for ever.
    ///
    /// # Other settings
    /// - `witnesses`, `arbiters`: with `election majority`, such a member answers an `Append` of an earlier epoch with
    ///   `Vote`, not `granted`. So the leader learns of the later epoch.
    pub(crate) fn depose(&mut self, leader: ReplicaId) {
        if self.keeps_no_data() && self.policy.election == Election::Majority {
            self.send(leader, Message::Vote { epoch: self.replica.durable.epoch, granted: false });
        }
    }

    /// A witness does not stand for election. From now on it agrees if others miss the leader, too.
    pub(crate) fn miss_leader(&mut self) {
        self.replica.contact = Contact::None;
    }
}
