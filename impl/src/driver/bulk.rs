//! Pacing of bulky messages that travel whole: what a replica in doubt is told, and snapshots for earlier releases.
//! Encoding one takes long, so a thread of its own does it. Protocols repeat them with each heartbeat until they are
//! acknowledged; most repetitions are dropped here.

use std::collections::BTreeMap;
use std::thread::JoinHandle;
use std::time::Duration;

use holdfast_models::vocabulary::{ReplicaId, ReplicaSet};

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
    /// When each was last sent a heartbeat in place of a bulky message.
    told_at: BTreeMap<ReplicaId, Moment>,
    turns: BTreeMap<ReplicaId, Turns>,
}

/// The kinds of bulky messages that compete for one link.
#[derive(Default)]
struct Turns {
    /// The one that has had the link last.
    last: Option<usize>,
    /// Others that were dropped since, first one first, each with the time until which it keeps its place.
    waiting: Vec<(usize, Moment)>,
}

/// A bulky message that a thread is encoding, with its kind.
struct Encoding {
    kind: usize,
    bytes: JoinHandle<Vec<u8>>,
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

    /// Encodes a message for `to` on a thread of its own.
    pub(super) fn encode_aside(
        &mut self,
        to: ReplicaId,
        kind: usize,
        encode: impl FnOnce() -> Vec<u8> + Send + 'static,
    ) {
        // Ignored if no thread can be started: the protocol sends the message again.
        if let Ok(bytes) = std::thread::Builder::new().name("encoding".to_owned()).spawn(encode) {
            self.encoding.insert(to, Encoding { kind, bytes });
        }
    }

    pub(super) fn drop_message_to(&mut self, to: ReplicaId) {
        self.encoding.remove(&to);
    }

    /// Messages whose encoding has finished since the last call.
    pub(super) fn take_encoded(&mut self) -> Vec<(ReplicaId, usize, Vec<u8>)> {
        let finished = self.encoding.extract_if(.., |_, encoding| encoding.bytes.is_finished());
        // Ignored if the thread panicked: the protocol sends the message again.
        let joined = |(to, Encoding { kind, bytes })| Some((to, kind, bytes.join().ok()?));
        finished.filter_map(joined).collect()
    }

    /// Whether `to` is due a heartbeat in place of a bulky message. If so, the caller sends one now.
    pub(super) fn is_silent(&mut self, to: ReplicaId, now: Moment, heartbeat: Duration) -> bool {
        let is_silent = self.told_at.get(&to).is_none_or(|at| now >= *at + heartbeat / 2);
        if is_silent {
            self.told_at.insert(to, now);
        }
        is_silent
    }

    /// Whether another bulky message for `to` is worth encoding.
    pub(super) fn is_due(&self, to: ReplicaId, now: Moment) -> bool {
        if self.encoding.contains_key(&to) {
            return false;
        }
        let Some(last) = self.last.get(&to) else { return true };
        let rest = if last.could_leave && self.was_heard_since(to, last.encoded_at) {
            last.rest()
        } else {
            times(REST_AFTER_NOTHING, last.length)
        };
        now >= last.seen_at + rest
    }

    /// Whether a message of `kind` may take the link to `to`, if that `is_free`. Otherwise its kind keeps a place `until` then:
    /// or a stream of updates would keep the messages of a recovery out for ever.
    pub(super) fn take_turn(
        &mut self,
        (to, kind): (ReplicaId, usize),
        is_free: bool,
        now: Moment,
        until: Moment,
    ) -> bool {
        let Turns { last, waiting } = self.turns.entry(to).or_default();
        waiting.retain(|(_, until)| now < *until);
        if is_free && waiting.first().is_none_or(|(first, _)| *first == kind) {
            waiting.retain(|(other, _)| *other != kind);
            *last = Some(kind);
            return true;
        }
        match waiting.iter_mut().find(|(other, _)| *other == kind) {
            Some(place) => place.1 = until,
            None if *last == Some(kind) => {}
            None => waiting.push((kind, until)),
        }
        false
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

    fn at(seconds: u64) -> Moment {
        Moment(seconds * 1_000_000_000)
    }

    #[test]
    fn a_silent_replica_is_sent_snapshots_rarely_until_it_is_heard() {
        let mut bulk = Bulk::default();
        assert!(bulk.is_due(TO, at(0)));
        bulk.encoded(TO, 100 << 20, true, at(0));
        bulk.is_under_way(TO, at(5));
        assert!(!bulk.is_due(TO, at(80)));
        assert!(bulk.is_due(TO, at(90)));
        bulk.heard(TO, at(20));
        assert!(bulk.is_due(TO, at(20)));
    }

    #[test]
    fn a_replica_has_time_to_write_a_snapshot_before_the_next() {
        let mut bulk = Bulk::default();
        bulk.encoded(TO, 100 << 20, true, at(0));
        bulk.heard(TO, at(4));
        bulk.is_under_way(TO, at(4));
        assert!(!bulk.is_due(TO, at(12)));
        assert!(bulk.is_due(TO, at(13)));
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
    fn kinds_take_turns_and_one_that_asks_no_more_loses_its_place() {
        let mut bulk = Bulk::default();
        let mut asks =
            |kind, is_free, now| bulk.take_turn((TO, kind), is_free, at(now), at(now + 2));
        assert!(asks(0, true, 0) && !asks(0, false, 0) && !asks(1, false, 0) && !asks(2, false, 0));
        assert_eq!([0, 2, 1].map(|kind| asks(kind, true, 1)), [false, false, true]);
        assert_eq!([0, 1, 2].map(|kind| asks(kind, true, 2)), [false, false, true]);
        assert!(!asks(1, true, 3), "the first kind waits");
        assert!(asks(1, true, 4));
    }

    #[test]
    fn short_messages_that_were_received_need_no_pause() {
        let mut bulk = Bulk::default();
        bulk.encoded(TO, 1 << 20, true, at(1));
        bulk.heard(TO, at(1));
        assert!(bulk.is_due(TO, at(1)));
    }
}
