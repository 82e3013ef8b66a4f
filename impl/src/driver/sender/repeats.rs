//! Avoids resending log entries that are still in flight. A leader's state machine repeats all
//! unacknowledged entries with each heartbeat, and this module leaves out the entries that it has
//! sent only a moment ago.

use std::collections::{BTreeMap, VecDeque};
use std::ops::RangeInclusive;
use std::time::Duration;

use holdfast_models::vocabulary::{Epoch, LogPosition, ReplicaId};

use crate::hosted::Carried;
use crate::moment::Moment;
use crate::wire::QueueNumber;

/// The minimum time until entries are repeated after the follower has rejected a later message.
const REFUSED_AFTER: Duration = Duration::from_millis(10);

/// How long entries in long messages are not repeated after the last of these has arrived.
const SETTLED_AFTER: Duration = Duration::from_millis(50);

/// The maximum time for which entries are not resent after their message has arrived.
const LOST_AFTER: Duration = Duration::from_secs(5);

/// Long messages that are sent within this time are tracked as one.
const AT_ONCE: Duration = Duration::from_millis(5);

/// Entries in flight to each other replica.
#[derive(Default)]
pub(super) struct Repeats(BTreeMap<ReplicaId, SentRange>);

/// Consecutive log entries that were sent.
#[derive(Default)]
struct SentRange {
    epoch: Epoch,
    first: LogPosition,
    parts: VecDeque<Part>,
    /// When long messages were last in flight.
    busy_at: Moment,
}

/// Entries of one message: the last, when it was sent, and until when it is not repeated.
struct Part {
    last: LogPosition,
    sent_at: Moment,
    until: Moment,
    /// Whether the wire retransmits the message.
    is_safe: bool,
    /// The message's queue number while it is queued in the wire. The message counts as sent only
    /// when it leaves that queue, or copies would pile up behind it on a slow link.
    queue_number: Option<QueueNumber>,
}

impl SentRange {
    fn follow_wire(&mut self, in_transit: Option<&RangeInclusive<QueueNumber>>, now: Moment) {
        let is_held = |part: &Part| {
            in_transit.zip(part.queue_number).is_some_and(|(all, it)| all.contains(&it))
        };
        let first = self.parts.partition_point(|part| part.queue_number.is_none());
        for part in self.parts.range_mut(first..).take_while(|part| !is_held(part)) {
            (part.queue_number, part.sent_at) = (None, now);
        }
        if in_transit.is_some() {
            self.busy_at = now;
        }
    }
}

impl Repeats {
    /// How many entries of a message for `to`, from the first on, are already in flight.
    /// `in_transit` identifies the long messages in flight.
    pub(super) fn on_their_way(
        &mut self,
        to: ReplicaId,
        carried: &Carried,
        in_transit: Option<RangeInclusive<QueueNumber>>,
        now: Moment,
    ) -> usize {
        let Some(told) = self.0.get_mut(&to) else { return 0 };
        told.follow_wire(in_transit.as_ref(), now);
        let is_settled = now >= told.busy_at + SETTLED_AFTER;
        let is_over = |part: &mut Part| {
            let may_be_lost = !part.is_safe || is_settled || now >= part.sent_at + LOST_AFTER;
            part.queue_number.is_none() && part.until <= now && may_be_lost
        };
        while let Some(part) = told.parts.pop_front_if(is_over) {
            told.first = part.last.next();
        }
        match told.parts.back() {
            Some(Part { last, .. })
                if told.epoch == carried.epoch && (told.first..=*last).contains(&carried.first) =>
            {
                let count = last.0 - carried.first.previous().0;
                usize::try_from(count).map_or(carried.count, |count| count.min(carried.count))
            }
            Some(_) | None => 0,
        }
    }

    /// Whether the wire still holds entries for `to`, and these entries would leave a gap after
    /// them.
    pub(super) fn leaves_gap(&self, to: ReplicaId, carried: &Carried) -> bool {
        let last = self.parts(to, carried.epoch).next_back();
        last.is_some_and(|part| part.queue_number.is_some() && part.last.next() < carried.first)
    }

    /// Whether the wire still holds a part for `to` that ends before these entries. The receiver
    /// would reject a heartbeat from their position.
    pub(super) fn holds_earlier(&self, to: ReplicaId, carried: &Carried) -> bool {
        let held = self.parts(to, carried.epoch).find(|part| part.queue_number.is_some());
        held.is_some_and(|part| part.last < carried.first)
    }

    fn parts(&self, to: ReplicaId, epoch: Epoch) -> impl DoubleEndedIterator<Item = &Part> {
        self.0.get(&to).filter(|told| told.epoch == epoch).into_iter().flat_map(|told| &told.parts)
    }

    /// Notes that these entries were sent to `to`, and need not be repeated within `patience`.
    /// `in_transit` identifies the long messages in flight, the last of which has these entries.
    pub(super) fn sent(
        &mut self,
        to: ReplicaId,
        carried: &Carried,
        in_transit: Option<RangeInclusive<QueueNumber>>,
        now: Moment,
        patience: Duration,
    ) {
        if carried.count == 0 {
            return;
        }
        let told = self.0.entry(to).or_default();
        let follows = told.epoch == carried.epoch
            && told.parts.back().is_some_and(|part| part.last.next() == carried.first);
        if !follows {
            let (epoch, first, busy_at) = (carried.epoch, carried.first, told.busy_at);
            *told = SentRange { epoch, first, parts: VecDeque::new(), busy_at };
        }
        told.follow_wire(in_transit.as_ref(), now);
        let queue_number = in_transit.map(|all| *all.end());
        let is_safe = queue_number.is_some();
        let (last, until) = (carried.first.previous().plus(carried.count), now + patience);
        match told.parts.back_mut() {
            Some(part)
                if is_safe && part.queue_number.is_some() && now < part.sent_at + AT_ONCE =>
            {
                (part.last, part.until, part.queue_number) = (last, until, queue_number);
            }
            Some(_) | None => {
                told.parts.push_back(Part { last, sent_at: now, until, is_safe, queue_number });
            }
        }
    }

    /// Notes that `by` rejected entries: earlier ones are missing there, and are repeated sooner.
    /// What was sent within two round trips may be the repetition.
    pub(super) fn refused(&mut self, by: ReplicaId, round_trip: Duration, now: Moment) {
        let after = REFUSED_AFTER.max(round_trip * 2);
        let parts = self.0.get_mut(&by).into_iter().flat_map(|told| &mut told.parts);
        for part in parts.take_while(|part| part.queue_number.is_none()) {
            part.until = part.until.min(part.sent_at + after);
            part.is_safe &= now < part.sent_at + after;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TO: ReplicaId = ReplicaId(1);
    const PATIENCE: Duration = Duration::from_millis(45);

    fn entries(first: u64, count: usize) -> Carried {
        Carried { epoch: Epoch(1), first: LogPosition(first), count }
    }

    const fn at(milliseconds: u64) -> Moment {
        Moment(milliseconds * 1_000_000)
    }

    #[test]
    fn entries_are_repeated_after_a_timeout_and_not_before() {
        let mut repeats = Repeats::default();
        repeats.sent(TO, &entries(1, 10), None, at(0), PATIENCE);
        repeats.sent(TO, &entries(11, 10), None, at(30), PATIENCE);
        assert_eq!(repeats.on_their_way(TO, &entries(1, 64), None, at(40)), 20);
        assert_eq!(repeats.on_their_way(TO, &entries(5, 3), None, at(40)), 3);
        assert_eq!(repeats.on_their_way(TO, &entries(21, 3), None, at(40)), 0);
        assert_eq!(
            repeats.on_their_way(TO, &entries(1, 64), None, at(50)),
            0,
            "the first may be lost"
        );
        assert_eq!(repeats.on_their_way(TO, &entries(11, 10), None, at(50)), 10);
        assert_eq!(repeats.on_their_way(TO, &entries(11, 10), None, at(80)), 0);
    }

    #[test]
    fn a_rejection_shortens_the_timeout() {
        let mut repeats = Repeats::default();
        repeats.sent(TO, &entries(1, 10), None, at(0), PATIENCE);
        repeats.refused(TO, Duration::ZERO, at(1));
        assert_eq!(repeats.on_their_way(TO, &entries(1, 10), None, at(5)), 10);
        assert_eq!(repeats.on_their_way(TO, &entries(1, 10), None, at(10)), 0);
    }

    #[test]
    fn entries_of_another_epoch_or_replica_are_not_in_flight() {
        let mut repeats = Repeats::default();
        repeats.sent(TO, &entries(1, 10), None, at(0), PATIENCE);
        let later = Carried { epoch: Epoch(2), ..entries(1, 10) };
        assert_eq!(repeats.on_their_way(TO, &later, None, at(1)), 0);
        assert_eq!(repeats.on_their_way(ReplicaId(2), &entries(1, 10), None, at(1)), 0);
    }

    fn long(first: u64, last: u64) -> Option<RangeInclusive<QueueNumber>> {
        Some(QueueNumber(first)..=QueueNumber(last))
    }

    #[test]
    fn entries_are_not_repeated_while_the_wire_holds_them() {
        let mut repeats = Repeats::default();
        repeats.sent(TO, &entries(1, 10), long(1, 1), at(0), PATIENCE);
        repeats.refused(TO, Duration::ZERO, at(30_000));
        assert_eq!(repeats.on_their_way(TO, &entries(1, 64), long(1, 1), at(60_000)), 10);
        assert_eq!(repeats.on_their_way(TO, &entries(1, 64), None, at(60_020)), 10, "just arrived");
        assert_eq!(repeats.on_their_way(TO, &entries(1, 64), None, at(60_050)), 0);
    }

    #[test]
    fn only_the_next_entries_follow_those_that_the_wire_holds() {
        let mut repeats = Repeats::default();
        repeats.sent(TO, &entries(1, 10), None, at(0), PATIENCE);
        assert!(!repeats.leaves_gap(TO, &entries(30, 1)), "nothing queues behind a datagram");
        repeats.sent(TO, &entries(11, 10), long(1, 1), at(0), PATIENCE);
        assert_eq!([21, 22].map(|first| repeats.leaves_gap(TO, &entries(first, 1))), [false, true]);
        assert_eq!(
            [20, 21].map(|first| repeats.holds_earlier(TO, &entries(first, 1))),
            [false, true]
        );
    }

    #[test]
    fn entries_that_have_left_a_busy_wire_are_repeated_late_or_after_a_rejection() {
        let mut repeats = Repeats::default();
        repeats.sent(TO, &entries(1, 10), long(1, 1), at(0), PATIENCE);
        assert_eq!(repeats.on_their_way(TO, &entries(1, 64), long(2, 2), at(1_000)), 10);
        assert_eq!(repeats.on_their_way(TO, &entries(1, 64), long(2, 2), at(5_999)), 10);
        assert_eq!(repeats.on_their_way(TO, &entries(1, 64), long(2, 2), at(6_000)), 0);
        repeats.sent(TO, &entries(1, 10), long(2, 3), at(6_000), PATIENCE);
        assert_eq!(repeats.on_their_way(TO, &entries(1, 64), long(4, 4), at(7_000)), 10);
        let round_trip = Duration::from_millis(20);
        repeats.refused(TO, round_trip, at(7_039));
        assert_eq!(repeats.on_their_way(TO, &entries(1, 64), long(4, 4), at(7_050)), 10);
        repeats.refused(TO, round_trip, at(7_050));
        assert_eq!(repeats.on_their_way(TO, &entries(1, 64), long(4, 4), at(7_050)), 0);
    }
}
