//! Admission control for updates with long values.
//!
//! Replicas take updates in order. If clients sent more bytes than the cluster replicates within a
//! deadline, every update would time out, even a short one. So a node keeps only about half a
//! second's worth of long updates in flight, and the others wait here.

use std::collections::{BTreeMap, VecDeque};
use std::time::{Duration, Instant};

use postcard::ser_flavors::Size;

use super::wanted::{Finished, Owner, Wanted};

/// Shorter updates never wait.
const LONG: usize = 1 << 10;

/// The bytes in flight are limited to `LEAST_WINDOW`, plus those of the updates that have succeeded
/// within `RECENT`.
const LEAST_WINDOW: usize = 128 << 10;
const RECENT: Duration = Duration::from_millis(500);

#[derive(Default)]
pub(super) struct LongUpdates {
    /// The length of each update in flight, and their sum.
    in_flight: BTreeMap<Owner, usize>,
    bytes_in_flight: usize,
    /// The time and the length of each recent success, and their sum.
    recent: VecDeque<(Instant, usize)>,
    recent_bytes: usize,
    /// The updates that wait, with their lengths, in the order of their deadlines.
    waiting: VecDeque<(Wanted, usize)>,
}

impl LongUpdates {
    /// Returns the operation, unless it is a long update. That one waits for [`Self::take_next`].
    pub(super) fn admit(&mut self, wanted: Wanted) -> Option<Wanted> {
        let size = || postcard::serialize_with_flavor(&wanted.operation, Size::default()).ok();
        let Some(length) =
            wanted.operation.is_update().then(size).flatten().filter(|it| *it >= LONG)
        else {
            return Some(wanted);
        };
        let place = self.waiting.partition_point(|(other, _)| other.deadline <= wanted.deadline);
        self.waiting.insert(place, (wanted, length));
        None
    }

    pub(super) fn finish(&mut self, finished: &Finished, now: Instant) {
        let Some(length) = self.in_flight.remove(&finished.owner) else { return };
        self.bytes_in_flight -= length;
        if finished.answered.is_ok() {
            self.recent.push_back((now, length));
            self.recent_bytes += length;
        }
    }

    /// The earliest deadline of a waiting update.
    pub(super) fn first_deadline(&self) -> Option<Instant> {
        self.waiting.front()?.0.deadline
    }

    /// Takes a waiting update whose deadline is at most `limit`.
    pub(super) fn take_late(&mut self, limit: Instant) -> Option<Wanted> {
        Some(self.waiting.pop_front_if(|(it, _)| it.deadline.is_some_and(|it| it <= limit))?.0)
    }

    /// Takes the most urgent waiting update if there is room for it.
    pub(super) fn take_next(&mut self, now: Instant) -> Option<Wanted> {
        while let Some((_, length)) = self.recent.pop_front_if(|(at, _)| *at + RECENT < now) {
            self.recent_bytes -= length;
        }
        let has_room = self.bytes_in_flight < LEAST_WINDOW + self.recent_bytes;
        let (wanted, length) = self.waiting.pop_front_if(|_| has_room)?;
        self.in_flight.insert(wanted.owner, length);
        self.bytes_in_flight += length;
        Some(wanted)
    }

    pub(super) fn take_waiting(&mut self) -> impl Iterator<Item = Wanted> {
        self.waiting.drain(..).map(|(wanted, _)| wanted)
    }
}
