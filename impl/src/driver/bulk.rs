//! Limits the rate of large messages that are sent in full, rather than as differences. These are long updates of convergent (CRDT)
//! replicas, copies of a small data set, and copies of any data set for a replica that runs an earlier release.
//!
//! Encoding a large message takes a long time, so a background job does it. Protocols resend these messages with every heartbeat until
//! they are acknowledged, and this module drops most of those repetitions.

use std::collections::{BTreeMap, VecDeque};
use std::task::Poll;
use std::time::Duration;

use holdfast_models::vocabulary::{ReplicaId, ReplicaSet};

use super::job::Job;
use super::turns::Turns;
use crate::moment::Moment;

/// Length up to which a message is encoded within a heartbeat: once the receiver is heard, the next need not wait.
const SHORT: usize = 16 << 20;

/// Pause for each byte beyond that, while the receiver writes the message to its disk.
const REST: Duration = Duration::from_nanos(100);

/// Pause for each byte if the message could not leave or the receiver was not heard since. Encoding takes some
/// nanoseconds a byte, so this costs little processor time.
const REST_AFTER_NOTHING: Duration = Duration::from_nanos(800);

/// Least time that a receiver gets to apply a bulky message and the entries that follow it.
const TAKEN_IN: Duration = Duration::from_secs(1);

/// Bulky messages to each other replica: the last, and the one that is being encoded.
#[derive(Default)]
pub(super) struct Bulk {
    heard_at: BTreeMap<ReplicaId, Moment>,
    last: BTreeMap<ReplicaId, Last>,
    encoding: BTreeMap<ReplicaId, Encoding>,
    unsent: BTreeMap<ReplicaId, Unsent>,
    /// When each was last sent a heartbeat in place of a bulky message.
    told_at: BTreeMap<ReplicaId, Moment>,
    turns: BTreeMap<ReplicaId, Turns>,
}

/// The encoded parts of a message, in order.
pub(super) type Parts = VecDeque<Vec<u8>>;

/// The parts of a bulky message that wait for room on their link.
pub(super) struct Unsent {
    pub(super) kind: usize,
    pub(super) parts: Parts,
    /// When the protocol last repeated a message of this kind. It stops once the receiver has the data from another replica.
    pub(super) offered_at: Moment,
}

/// A bulky message that a job is encoding, with its kind.
struct Encoding {
    kind: usize,
    parts: Job<Parts>,
}

/// The last bulky message to a replica.
struct Last {
    length: usize,
    could_leave: bool,
    encoded_at: Moment,
    /// When it was still under way.
    seen_at: Moment,
}

impl Bulk {
    /// Notes that an authentic message has arrived from `from`. Returns whether it is the first.
    pub(super) fn heard(&mut self, from: ReplicaId, now: Moment) -> bool {
        self.heard_at.insert(from, now).is_none()
    }

    /// Notes that a message of `length` bytes was encoded for `to`. It could leave unless it was too long.
    pub(super) fn encoded(&mut self, to: ReplicaId, length: usize, could_leave: bool, now: Moment) {
        let last = Last { length, could_leave, encoded_at: now, seen_at: now };
        self.last.insert(to, last);
    }

    /// Notes that the last message to `to` is still under way.
    pub(super) fn is_under_way(&mut self, to: ReplicaId, now: Moment) {
        if let Some(last) = self.last.get_mut(&to) {
            last.seen_at = now;
        }
    }

    /// Notes that a job is encoding a message for `to`.
    pub(super) fn is_encoding(&mut self, to: ReplicaId, kind: usize, parts: Job<Parts>) {
        self.encoding.insert(to, Encoding { kind, parts });
    }

    pub(super) fn drop_message_to(&mut self, to: ReplicaId) {
        self.encoding.remove(&to);
        self.unsent.remove(&to);
    }

    /// Notes that the protocol has a message of this `kind` for `to`. Returns whether parts of an earlier one still wait.
    pub(super) fn offer(&mut self, to: ReplicaId, kind: usize, now: Moment) -> bool {
        let Some(unsent) = self.unsent.get_mut(&to) else { return false };
        if unsent.kind == kind {
            unsent.offered_at = now;
        }
        true
    }

    pub(super) const fn unsent(&mut self) -> &mut BTreeMap<ReplicaId, Unsent> {
        &mut self.unsent
    }

    /// Messages whose encoding has finished since the last call.
    pub(super) fn take_encoded(&mut self) -> Vec<(ReplicaId, usize, Parts)> {
        let mut encoded = Vec::new();
        self.encoding.retain(|to, Encoding { kind, parts }| {
            let Poll::Ready(parts) = parts.poll() else { return true };
            encoded.extend(parts.map(|parts| (*to, *kind, parts)));
            false
        });
        encoded
    }

    /// Whether `to` is due a heartbeat in place of a bulky message. If so, the caller sends one now.
    pub(super) fn is_silent(&mut self, to: ReplicaId, now: Moment, heartbeat: Duration) -> bool {
        let is_silent = self.told_at.get(&to).is_none_or(|at| now >= *at + heartbeat / 2);
        if is_silent {
            self.told_at.insert(to, now);
        }
        is_silent
    }

    /// Whether another bulky message for `to` is worth encoding. For the time `answered_within` after the last one has arrived,
    /// the protocol may still ask for the same again. It pays to wait that long if the last one took longer.
    pub(super) fn is_due(&self, to: ReplicaId, answered_within: Duration, now: Moment) -> bool {
        if self.encoding.contains_key(&to) {
            return false;
        }
        let Some(last) = self.last.get(&to) else { return true };
        let rest = if last.could_leave && self.was_heard_since(to, last.encoded_at) {
            last.rest().max(answered_within.min(last.seen_at - last.encoded_at))
        } else {
            times(REST_AFTER_NOTHING, last.length)
        };
        now >= last.seen_at + rest
    }

    /// The queue of kinds for the link to `to`.
    pub(super) fn turns(&mut self, to: ReplicaId) -> &mut Turns {
        self.turns.entry(to).or_default()
    }

    /// Whether a reachable replica is being sent a bulky message, or is applying one.
    pub(super) fn is_taken_in(&self, now: Moment) -> bool {
        self.encoding.keys().any(|to| self.is_there(*to, now))
            || self.last.iter().any(|(to, last)| {
                last.could_leave
                    && now < last.seen_at + last.rest().max(TAKEN_IN)
                    && self.was_heard_since(*to, last.encoded_at)
            })
    }

    /// Whether a replica was heard a moment ago.
    pub(super) fn is_there(&self, replica: ReplicaId, now: Moment) -> bool {
        self.heard_within(TAKEN_IN, now).contains(replica)
    }

    /// The replicas that were heard in the last `time`.
    pub(super) fn heard_within(&self, time: Duration, now: Moment) -> ReplicaSet {
        let heard = self.heard_at.iter().filter(|(_, at)| now < **at + time);
        heard.fold(ReplicaSet::EMPTY, |heard, (replica, _)| heard.with(*replica))
    }

    /// The length of the longest of the last messages, in bytes.
    pub(super) fn longest(&self) -> u64 {
        self.last.values().map(|last| last.length as u64).max().unwrap_or_default()
    }

    fn was_heard_since(&self, replica: ReplicaId, then: Moment) -> bool {
        self.heard_at.get(&replica).is_some_and(|at| *at >= then)
    }
}

impl Last {
    /// Pause before the next one to the same replica.
    fn rest(&self) -> Duration {
        times(REST, self.length.saturating_sub(SHORT))
    }
}

fn times(duration: Duration, bytes: usize) -> Duration {
    duration.saturating_mul(u32::try_from(bytes).unwrap_or(u32::MAX))
}

#[cfg(test)]
mod tests {
    use super::*;

    const TO: ReplicaId = ReplicaId(1);

    const ANSWERED_WITHIN: Duration = Duration::from_millis(200);

    fn at(seconds: u64) -> Moment {
        Moment(seconds * 1_000_000_000)
    }

    #[test]
    fn a_silent_replica_is_sent_snapshots_rarely_until_it_is_heard() {
        let mut bulk = Bulk::default();
        assert!(bulk.is_due(TO, ANSWERED_WITHIN, at(0)));
        bulk.encoded(TO, 100 << 20, true, at(0));
        bulk.is_under_way(TO, at(5));
        assert!(!bulk.is_due(TO, ANSWERED_WITHIN, at(80)));
        assert!(bulk.is_due(TO, ANSWERED_WITHIN, at(90)));
        bulk.heard(TO, at(20));
        assert!(bulk.is_due(TO, ANSWERED_WITHIN, at(20)));
    }

    #[test]
    fn a_replica_has_time_to_write_a_snapshot_before_the_next() {
        let mut bulk = Bulk::default();
        bulk.encoded(TO, 100 << 20, true, at(0));
        bulk.heard(TO, at(4));
        bulk.is_under_way(TO, at(4));
        assert!(!bulk.is_due(TO, ANSWERED_WITHIN, at(12)));
        assert!(bulk.is_due(TO, ANSWERED_WITHIN, at(13)));
    }

    #[test]
    fn a_replica_that_applies_a_snapshot_is_waited_for_unless_it_is_down() {
        let mut bulk = Bulk::default();
        assert!(!bulk.is_taken_in(at(0)));
        bulk.encoded(TO, 100 << 20, true, at(1));
        assert!(!bulk.is_taken_in(at(1)), "it was not heard yet");
        bulk.heard(TO, at(2));
        assert!(bulk.is_taken_in(at(2)));
        bulk.is_under_way(TO, at(10));
        assert!(bulk.is_taken_in(at(18)));
        assert!(!bulk.is_taken_in(at(19)));
    }

    #[test]
    fn short_messages_that_were_received_need_no_pause() {
        let mut bulk = Bulk::default();
        bulk.encoded(TO, 1 << 20, true, at(1));
        bulk.heard(TO, at(1));
        assert!(bulk.is_due(TO, ANSWERED_WITHIN, at(1)));
    }

    #[test]
    fn a_message_that_took_long_is_not_repeated_before_its_answer_can_arrive() {
        let mut bulk = Bulk::default();
        bulk.encoded(TO, 1 << 20, true, at(1));
        bulk.heard(TO, at(5));
        bulk.is_under_way(TO, at(5));
        assert!(!bulk.is_due(TO, ANSWERED_WITHIN, at(5) + ANSWERED_WITHIN / 2));
        assert!(bulk.is_due(TO, ANSWERED_WITHIN, at(5) + ANSWERED_WITHIN));
    }
}
