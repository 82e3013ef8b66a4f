//! Detects from growing round-trip times that the message fragments sent to a peer are waiting in a
//! router's queue, as LEDBAT does (RFC 6817). Heartbeats wait in the same queue, so the sender has
//! to keep that queue short.

use std::time::Duration;

use crate::moment::Moment;

/// The queueing delay above which the sender's window shrinks.
pub(super) const TARGET: Duration = Duration::from_millis(50);

/// Acknowledgements within such a time are one burst.
const BURST: Duration = Duration::from_millis(5);

/// The measurements of one link.
pub(super) struct Delay {
    /// The shortest round trip so far, which is that of an empty queue.
    base: Duration,
    /// The queueing delay in the last round.
    queued: Duration,
    round: Round,
}

/// The measurements during about one round trip.
struct Round {
    ends_at: Moment,
    /// The shortest round trip in this round. A minimum filters out jitter.
    shortest: Duration,
    /// The number of acknowledgements: in all, in the largest burst, and in the present one.
    count: usize,
    largest_burst: usize,
    burst: usize,
    burst_at: Moment,
}

impl Round {
    const fn until(ends_at: Moment) -> Self {
        Self {
            ends_at,
            shortest: Duration::MAX,
            count: 0,
            largest_burst: 0,
            burst: 0,
            burst_at: Moment(0),
        }
    }
}

impl Delay {
    pub(super) const fn new() -> Self {
        Self { base: Duration::MAX, queued: Duration::ZERO, round: Round::until(Moment(0)) }
    }

    pub(super) const fn base(&self) -> Duration {
        self.base
    }

    pub(super) const fn queued(&self) -> Duration {
        self.queued
    }

    /// Starts a new round of the duration `lasts` if the current one is over. Returns whether it
    /// did.
    pub(super) fn next_round(&mut self, lasts: Duration, now: Moment) -> bool {
        if now < self.round.ends_at {
            return false;
        }
        let ended = std::mem::replace(&mut self.round, Round::until(now + lasts.max(BURST)));
        // A narrow link spaces acknowledgements out. A busy peer sends them late but together, and
        // a smaller window would not help.
        let is_spaced = 2 * ended.largest_burst < ended.count;
        self.queued = if is_spaced { ended.shortest - self.base } else { Duration::ZERO };
        true
    }

    /// Notes the acknowledgement of a piece that was sent once.
    pub(super) fn sample(&mut self, round_trip: Duration, now: Moment) {
        let round = &mut self.round;
        if now >= round.burst_at + BURST {
            (round.burst, round.burst_at) = (0, now);
        }
        (round.count, round.burst) = (round.count + 1, round.burst + 1);
        round.largest_burst = round.largest_burst.max(round.burst);
        round.shortest = round.shortest.min(round_trip);
        self.base = self.base.min(round_trip);
    }

    /// Takes the present delay as that of an empty queue, because the route has become longer.
    pub(super) fn rebase(&mut self) {
        self.base += std::mem::take(&mut self.queued);
    }
}
