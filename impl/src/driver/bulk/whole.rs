//! Limits the rate of large messages that are sent in full, rather than as differences. These are
//! long updates of convergent (CRDT) replicas, and copies of a small data set.
//!
//! Encoding a large message takes a long time, so a background job does it. Protocols resend these
//! messages with every heartbeat until they are acknowledged, and this module drops most of those
//! repetitions.

use std::collections::VecDeque;
use std::task::Poll;
use std::time::Duration;

use holdfast_models::vocabulary::ReplicaId;
use postcard::experimental::serialized_size;

use super::Link;
use super::envelope::Envelope;
use super::job::Job;
use crate::driver::peers::Peers;
use crate::driver::views::Divisible;
use crate::moment::Moment;
use crate::wire::Way;

/// The maximum length of a message with several log entries or updates: a longer one would keep its
/// receiver busy too long.
const LONGEST_AT_ONCE: usize = 512 << 10;

/// The longest message that is encoded within a heartbeat. After such a message, the next one may
/// follow as soon as the receiver responds.
const SHORT: usize = 16 << 20;

/// The pause per byte beyond [`SHORT`], during which the receiver writes the message to its disk.
const REST: Duration = Duration::from_nanos(100);

/// Pause for each byte if the message could not leave or the receiver was not heard since. Encoding
/// takes some nanoseconds a byte, so this costs little processor time.
const REST_AFTER_NOTHING: Duration = Duration::from_nanos(800);

/// Least time that a receiver gets to apply a bulky message and the entries that follow it.
const TAKEN_IN: Duration = Duration::from_secs(1);

/// The whole message that is being sent to one peer.
#[derive(Default)]
pub(super) struct Whole {
    kind: usize,
    /// When the protocol last repeated the message. The protocol stops once the receiver has the
    /// data from another replica.
    offered_at: Moment,
    encoding: Option<Job<VecDeque<Vec<u8>>>>,
    /// The encoded parts that wait for room on the link.
    unsent: VecDeque<Vec<u8>>,
    last: Last,
}

/// The last message that was encoded.
#[derive(Default)]
struct Last {
    length: usize,
    /// Whether the message was within the limit for messages.
    could_leave: bool,
    encoded_at: Moment,
    /// When the message was last seen in transit.
    seen_at: Moment,
}

impl Whole {
    /// Notes that the protocol has another message to send whole.
    pub(super) fn on_repetition(&mut self, kind: usize, link: &Link<'_>) {
        if self.kind == kind {
            self.offered_at = link.now;
        }
        if !self.unsent.is_empty() || link.is_busy() {
            self.last.seen_at = link.now;
        }
    }

    pub(super) fn is_idle(&self) -> bool {
        self.encoding.is_none() && self.unsent.is_empty()
    }

    pub(super) fn is_due(&self, link: &Link<'_>) -> bool {
        link.now >= self.last.next_at(link.peers.heard_at(link.peer), link.answer_time())
    }

    pub(super) fn begin<P: Divisible>(&mut self, message: P::Message, link: &Link<'_>) {
        self.kind = P::kind(&message);
        let parts = move || in_parts::<P>(message).iter().map(Envelope::plain).collect();
        self.encoding = Some(link.workers.start(parts));
    }

    /// Sends the encoded parts, as far as the link has room.
    pub(super) fn flush(&mut self, link: &mut Link<'_>) {
        let now = link.now;
        if let Some(Poll::Ready(parts)) = self.encoding.as_ref().map(Job::poll) {
            (self.encoding, self.unsent, self.offered_at) = (None, parts.unwrap_or_default(), now);
            let lengths = self.unsent.iter().map(Vec::len);
            let could_leave = lengths.clone().all(|it| it <= link.settings.limits.message);
            self.last = Last { length: lengths.sum(), could_leave, encoded_at: now, seen_at: now };
        }
        while let Some(part) = self.unsent.pop_front_if(|_| !link.peers.wire.has_backlog(link.peer))
        {
            // The wire keeps the order of the parts. So the message is under way as long as its
            // last part is.
            link.send(
                self.kind,
                part,
                if self.unsent.is_empty() { Way::Bulk } else { Way::InOrder },
            );
        }
        if now >= self.offered_at + link.grace() + link.peers.wire.round_trip(link.peer) {
            self.unsent.clear();
        }
    }

    pub(super) fn cancel(&mut self) {
        (self.encoding, self.unsent) = Default::default();
    }

    /// Whether a reachable peer is being sent the message, or is applying it.
    pub(super) fn is_awaited(&self, peer: ReplicaId, peers: &Peers, now: Moment) -> bool {
        self.encoding.is_some() && peers.is_reachable(peer, now)
            || self.last.is_being_applied(peers.heard_at(peer), now)
    }

    pub(super) const fn length(&self) -> usize {
        self.last.length
    }
}

impl Last {
    /// The earliest time to encode another message. For `answer_time` after this message has
    /// arrived, the protocol may still repeat it. Waiting that long pays off if the transfer took
    /// longer.
    fn next_at(&self, heard_at: Option<Moment>, answer_time: Duration) -> Moment {
        if self.may_have_arrived(heard_at) {
            self.seen_at + self.rest().max(answer_time.min(self.seen_at - self.encoded_at))
        } else {
            self.seen_at + times(REST_AFTER_NOTHING, self.length)
        }
    }

    fn is_being_applied(&self, heard_at: Option<Moment>, now: Moment) -> bool {
        self.may_have_arrived(heard_at) && now < self.seen_at + self.rest().max(TAKEN_IN)
    }

    fn may_have_arrived(&self, heard_at: Option<Moment>) -> bool {
        self.could_leave && heard_at >= Some(self.encoded_at)
    }

    /// The pause before the next large message to the same replica.
    fn rest(&self) -> Duration {
        times(REST, self.length.saturating_sub(SHORT))
    }
}

/// Splits a message, as far as the protocol can, until no part is longer than [`LONGEST_AT_ONCE`].
pub(in crate::driver) fn in_parts<P: Divisible>(mut message: P::Message) -> Vec<P::Message> {
    let is_long = serialized_size(&message).is_ok_and(|length| length > LONGEST_AT_ONCE);
    match is_long.then(|| P::split(&mut message)).flatten() {
        Some(rest) => [message, rest].into_iter().flat_map(in_parts::<P>).collect(),
        None => vec![message],
    }
}

fn times(duration: Duration, bytes: usize) -> Duration {
    duration.saturating_mul(u32::try_from(bytes).unwrap_or(u32::MAX))
}

#[cfg(test)]
mod tests {
    use super::*;

    const ANSWERED_WITHIN: Duration = Duration::from_millis(200);

    fn at(seconds: u64) -> Moment {
        Moment(seconds * 1_000_000_000)
    }

    fn last(length: usize, encoded_at: u64, seen_at: u64) -> Last {
        Last { length, could_leave: true, encoded_at: at(encoded_at), seen_at: at(seen_at) }
    }

    #[test]
    fn a_silent_replica_is_sent_snapshots_rarely_until_it_is_heard() {
        assert_eq!(Last::default().next_at(None, ANSWERED_WITHIN), at(0));
        let last = last(100 << 20, 0, 5);
        assert!((at(81)..at(90)).contains(&last.next_at(None, ANSWERED_WITHIN)));
        assert!(last.next_at(Some(at(20)), ANSWERED_WITHIN) <= at(20));
    }

    #[test]
    fn a_replica_has_time_to_write_a_snapshot_before_the_next() {
        let next_at = last(100 << 20, 0, 4).next_at(Some(at(4)), ANSWERED_WITHIN);
        assert!(at(12) < next_at && next_at <= at(13));
    }

    #[test]
    fn a_replica_that_applies_a_snapshot_is_waited_for_unless_it_is_down() {
        assert!(!Last::default().is_being_applied(Some(at(0)), at(0)));
        let last = last(100 << 20, 1, 10);
        assert!(!last.is_being_applied(Some(at(0)), at(10)), "it was not heard since");
        assert!(last.is_being_applied(Some(at(2)), at(18)));
        assert!(!last.is_being_applied(Some(at(2)), at(19)));
    }

    #[test]
    fn short_messages_that_were_received_need_no_pause() {
        assert_eq!(last(1 << 20, 1, 1).next_at(Some(at(1)), ANSWERED_WITHIN), at(1));
    }

    #[test]
    fn a_message_that_took_long_is_not_repeated_before_its_answer_can_arrive() {
        let next_at = last(1 << 20, 1, 5).next_at(Some(at(5)), ANSWERED_WITHIN);
        assert_eq!(next_at, at(5) + ANSWERED_WITHIN);
    }
}
