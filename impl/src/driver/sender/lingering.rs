//! Briefly delays messages that no client is waiting for, so that several of them can be sent
//! together.

use std::time::Duration;

use holdfast_models::vocabulary::ReplicaId;

use crate::driver::outbox::Output;
use crate::driver::views::Batched;
use crate::moment::Moment;

pub(super) struct Lingering<P: Batched> {
    said: Output<P>,
    /// When the delayed messages are due, or `None` if there are none.
    until: Option<Moment>,
}

impl<P: Batched> Default for Lingering<P> {
    fn default() -> Self {
        Self { said: Output::default(), until: None }
    }
}

impl<P: Batched> Lingering<P> {
    /// Adds messages that may leave. If a client waits for one of them, all are due at once:
    /// messages to one replica keep their order.
    pub(super) fn add(
        &mut self,
        protocol: &P,
        messages: Vec<(ReplicaId, P::Message)>,
        room: impl Fn(ReplicaId) -> usize,
        (now, linger): (Moment, Duration),
    ) {
        if messages.is_empty() {
            return;
        }
        let is_awaited = messages.iter().any(|(_, message)| !protocol.may_linger(message));
        let until = self.until.unwrap_or(now + linger);
        self.until = Some(if is_awaited { now } else { until });
        self.said.send_all(protocol, messages, room);
    }

    /// The delayed messages, once they are due.
    pub(super) fn due(&mut self, now: Moment) -> Vec<(ReplicaId, P::Message)> {
        if self.until.is_none_or(|until| until > now) {
            return Vec::new();
        }
        self.until = None;
        std::mem::take(&mut self.said).send
    }

    pub(super) fn drop_messages_to(&mut self, to: ReplicaId) {
        self.said.drop_messages_to(to);
    }

    pub(super) const fn deadline(&self) -> Option<Moment> {
        self.until
    }
}

#[cfg(test)]
mod tests {
    use holdfast_models::single_leader::{AckRule, Message, SingleLeader};
    use holdfast_models::vocabulary::{Epoch, LogId, LogPosition};

    use super::*;

    const LINGER: Duration = Duration::from_millis(1);
    const FOLLOWER: ReplicaId = ReplicaId(1);

    fn under(ack: AckRule) -> SingleLeader {
        SingleLeader { ack, ..SingleLeader::majority(3) }
    }

    fn append() -> Message {
        let (previous, commit) = (LogId::default(), LogPosition(0));
        Message::Append { epoch: Epoch(1), previous, entries: Vec::new(), commit, incarnation: 0 }
    }

    fn at(nanoseconds: u64) -> (Moment, Duration) {
        (Moment(nanoseconds), LINGER)
    }

    #[test]
    fn messages_that_no_client_waits_for_leave_together_after_a_delay() {
        let (policy, mut lingering) = (under(AckRule::Asynchronous), Lingering::default());
        lingering.add(&policy, vec![(FOLLOWER, append())], |_| 1_000, at(0));
        lingering.add(&policy, vec![(FOLLOWER, append())], |_| 1_000, at(900_000));
        assert_eq!(lingering.deadline(), Some(Moment(1_000_000)), "later ones do not put it off");
        assert_eq!(lingering.due(Moment(999_999)), []);
        assert_eq!(lingering.due(Moment(1_000_000)), [(FOLLOWER, append())]);
        assert_eq!((lingering.deadline(), lingering.due(Moment(u64::MAX))), (None, vec![]));
    }

    #[test]
    fn a_message_that_a_client_waits_for_leaves_at_once_behind_delayed_ones() {
        let (policy, mut lingering) = (under(AckRule::Asynchronous), Lingering::default());
        let vote = || Message::Vote { epoch: Epoch(1), granted: true, incarnation: 0 };
        lingering.add(&policy, vec![(FOLLOWER, append())], |_| 1_000, at(0));
        lingering.add(&policy, vec![(FOLLOWER, vote())], |_| 1_000, at(1));
        assert_eq!(lingering.due(Moment(1)), [(FOLLOWER, append()), (FOLLOWER, vote())]);
    }

    #[test]
    fn no_message_is_delayed_if_clients_wait_for_followers() {
        for ack in [AckRule::Majority, AckRule::All, AckRule::Followers(1)] {
            let (policy, mut lingering) = (under(ack), Lingering::default());
            lingering.add(&policy, vec![(FOLLOWER, append())], |_| 1_000, at(5));
            assert_eq!(lingering.due(Moment(5)), [(FOLLOWER, append())]);
        }
    }
}
