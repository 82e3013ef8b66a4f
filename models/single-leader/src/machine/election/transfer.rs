//! Leadership transfer: a leader that is about to stop asks a follower to take over at once (Ongaro, *Consensus*, 2014,
//! §3.10), so that no election timeout has to pass.
//!
//! The leader steps down before it asks. So it appends nothing that the next leader lacks, and reads by no lease that
//! the next leader knows nothing of. The vote is the usual one: a lost or late request costs time, or an election.

use crate::machine::turn::Leading;
use crate::machine::turn::Turn;
use crate::{Message, Role, Safeguard, Timer};
use holdfast_contract::vocabulary::{Epoch, LogMark, ReplicaId};

impl<L> Turn<'_, L> {
    /// Lets the leader choose this follower when it stops.
    pub(crate) fn may_hand_over(&mut self, follower: ReplicaId) {
        if self.policy.hands_over() && !self.policy.without_data().contains(follower) {
            self.effects.arm.push(Timer::HandOver(follower));
        }
    }
}

impl Leading<'_> {
    /// This replica is about to stop. Any choice of a successor is safe, and one with the whole log is quick.
    ///
    /// # Rule 7.1: On timer `HandOver`, at a leader
    /// 1. If the chosen replica is a member with data: send it `TakeOver`, set `leader` to it, and become a follower.
    ///
    /// # Other settings
    /// - `leaving hands-over`: where majorities elect, 2.7 arms `HandOver` for each follower. A node fires one before
    ///   it stops.
    pub(crate) fn on_hand_over(&mut self, successor: ReplicaId) {
        let successors = self.others().difference(self.policy.without_data());
        if !self.policy.hands_over() || !successors.contains(successor) {
            // ignored: there is nothing to hand over, or the successor has been removed.
            return;
        }
        let epoch = self.replica.durable.epoch;
        let last = self.replica.durable.log.last_mark();
        self.send(successor, Message::TakeOver { epoch, last });
        if self.policy.has(Safeguard::HandOverEndsLeadership) {
            self.step_down(Some(successor));
        } else {
            self.may_hand_over(successor);
        }
    }
}

impl Turn<'_> {
    /// The leader asks this replica to take over.
    ///
    /// # Rule 6.6: On message `TakeOver`
    /// 1. A follower that is no outsider, is not in doubt, and whose last mark ≥ `m.last` *stands*.
    pub(crate) fn on_take_over(&mut self, epoch: Epoch, last: LogMark) {
        if !self.policy.elects_by_majority() || !self.observe_epoch(epoch) {
            return;
        }
        let may_lead = !self.is_outsider() && !self.keeps_no_data();
        let follows = matches!(self.replica.role, Role::Follower) && may_lead;
        let may_vote = !self.has_promised() && !self.keeps_back(Safeguard::NoVoteInDoubt);
        if follows && may_vote && self.replica.durable.log.last_mark() >= last {
            self.ask_for_votes(self.voters());
        }
    }
}
