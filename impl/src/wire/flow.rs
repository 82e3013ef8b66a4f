//! Implements congestion control for long messages, which are sent in fragments (*pieces*). It sets
//! how many pieces may be in flight to a peer, and their retransmission timeout.
//!
//! The window grows with acknowledgements and halves after a loss, as in TCP (RFC 5681, §3.1). It
//! also shrinks while pieces [wait in a queue](super::delay), because a deep queue delays
//! heartbeats long before it loses anything.
//!
//! After a loss, TCP adds one piece per round trip, so a link with a round trip of 300 ms would
//! need a minute to carry 700 kB a second again. Here, as in CUBIC (RFC 9438), the window grows
//! faster with each round trip that shows neither a loss nor a queue.

use std::time::Duration;

use super::delay::{Delay, TARGET};
use crate::moment::Moment;

/// The initial window, in bytes. Packet loss by itself never shrinks the window below this, because
/// a lossy link is not necessarily congested.
const FIRST_BYTES: usize = 32 << 10;

/// The maximum window, in pieces.
pub(super) const MOST: usize = 512;

/// The minimum window, in pieces. So few pieces build no queue.
const FEWEST: usize = 3;

/// The minimum retransmission timeout. It grows while nothing arrives.
const REPEAT_AFTER: Duration = Duration::from_millis(20);

/// Pieces that are sent so close together may arrive in any order.
const REORDERED_WITHIN: Duration = Duration::from_millis(1);

/// The maximum retransmission timeout.
pub(super) const REPEAT_AFTER_AT_MOST: Duration = Duration::from_millis(500);

pub(super) struct Flow {
    window: usize,
    first_window: usize,
    /// The window up to which growth is exponential.
    threshold: usize,
    /// The pieces by which the window grows in a round trip, above the threshold.
    increase: usize,
    /// Pieces acknowledged since the window last grew.
    arrived: usize,
    /// The smoothed round-trip time.
    round_trip: Duration,
    delay: Delay,
    halved_at: Moment,
    /// The window and the threshold before a loss, to restore if the loss turns out to be spurious.
    before_loss: Option<(usize, usize)>,
}

/// The acknowledgement of one piece.
#[derive(Clone, Copy)]
pub(super) struct Acknowledgement {
    pub(super) round_trip: Duration,
    pub(super) was_retransmitted: bool,
    /// Whether the sender fills its window. An unused window says nothing about the link, and does
    /// not grow (RFC 7661).
    pub(super) is_window_used: bool,
}

impl Flow {
    pub(super) const fn new(piece_length: usize) -> Self {
        let window = FIRST_BYTES / piece_length + 1;
        Self {
            window,
            first_window: window,
            threshold: MOST,
            increase: 1,
            arrived: 0,
            round_trip: Duration::ZERO,
            delay: Delay::new(),
            halved_at: Moment(0),
            before_loss: None,
        }
    }

    /// The maximum number of pieces in flight.
    pub(super) const fn window(&self) -> usize {
        self.window
    }

    pub(super) fn on_acknowledgement(&mut self, acknowledgement: Acknowledgement, now: Moment) {
        let Acknowledgement { round_trip, was_retransmitted, is_window_used } = acknowledgement;
        // Only the answer to a single transmission shows for sure that the peer is faster than it
        // was.
        let weight = if !was_retransmitted && round_trip < self.round_trip { 2 } else { 8 };
        let sum = self.round_trip * (weight - 1) + round_trip.min(REPEAT_AFTER_AT_MOST);
        self.round_trip = sum / weight;
        if self.delay.next_round(self.round_trip, now) {
            let has_room = is_window_used && self.delay.queued() < TARGET / 4;
            self.increase = if has_room { self.increase + 1 } else { 1 };
            self.drain_queue();
        }
        if !was_retransmitted {
            self.delay.sample(round_trip, now);
        }
        if is_window_used {
            self.grow();
        }
    }

    fn grow(&mut self) {
        let queued = self.delay.queued();
        self.arrived += 1;
        let is_exponential = self.window < self.threshold && queued < TARGET / 4;
        if is_exponential || self.arrived >= self.window / self.increase && queued < TARGET / 2 {
            self.window = (self.window + 1).min(MOST);
            self.arrived = 0;
        }
    }

    /// Shrinks the window by the pieces that wait in a queue beyond the target delay, and at most
    /// by half.
    fn drain_queue(&mut self) {
        let (base, queued) = (self.delay.base(), self.delay.queued());
        if queued <= TARGET {
            return;
        }
        if self.window <= FEWEST {
            return self.delay.rebase();
        }
        let fitting = self.window as u128 * (base + TARGET).as_nanos() / (base + queued).as_nanos();
        self.window = (fitting as usize).max(self.window / 2).max(FEWEST);
        self.before_loss = None;
    }

    /// Handles the loss of a piece that was sent at `sent_at`. The losses of one window count once
    /// (RFC 6582).
    pub(super) fn on_loss(&mut self, sent_at: Moment, now: Moment) {
        if sent_at >= self.halved_at {
            self.halved_at = now;
            self.before_loss.get_or_insert((self.window, self.threshold));
            self.increase = 1;
            self.window = (self.window / 2).max(self.first_window.min(self.window));
            self.threshold = self.window.max(self.first_window);
        }
    }

    /// Undoes the halvings so far, if the last may have been caused by a piece first sent at
    /// `sent_at`, and has turned out to be merely late (RFC 4015).
    pub(super) fn on_spurious_loss(&mut self, sent_at: Moment) {
        if let Some((window, threshold)) = self.before_loss.take_if(|_| sent_at < self.halved_at) {
            (self.window, self.threshold) = (window.max(self.window), threshold);
        }
    }

    pub(super) const fn round_trip(&self) -> Duration {
        self.round_trip
    }

    /// The time before which a transmission cannot be acknowledged.
    pub(super) fn fastest_answer(&self) -> Duration {
        self.delay.base().min(self.round_trip / 2)
    }

    /// How much later a piece may be sent than another and arrive before it, without a loss.
    pub(super) fn reordering(&self) -> Duration {
        (self.round_trip / 4).max(REORDERED_WITHIN)
    }

    /// The retransmission timeout, after the peer has acknowledged nothing for the time of
    /// `silence`.
    pub(super) fn timeout(&self, silence: Duration) -> Duration {
        let least = REPEAT_AFTER.max(self.round_trip * 2).min(REPEAT_AFTER_AT_MOST);
        (silence / 4).clamp(least, REPEAT_AFTER_AT_MOST)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SOON: Duration = Duration::from_millis(1);

    const DISTANT: Duration = Duration::from_millis(200);

    const fn after(round_trip: Duration) -> Acknowledgement {
        Acknowledgement { round_trip, was_retransmitted: false, is_window_used: true }
    }

    #[test]
    fn the_window_grows_with_acknowledgements_and_halves_after_a_loss() {
        let mut flow = Flow::new(1_100);
        let (first, now) = (flow.window(), Moment(1_000_000_000));
        (0..first).for_each(|_| flow.on_acknowledgement(after(SOON), now));
        assert_eq!(flow.window(), 2 * first);
        (0..5).for_each(|_| flow.on_loss(Moment(1), now));
        assert_eq!(flow.window(), first);
        (0..first).for_each(|_| flow.on_acknowledgement(after(SOON), now));
        assert_eq!(flow.window(), first + 1, "carefully from now on");
    }

    #[test]
    fn a_distant_link_gets_its_whole_window_back_within_seconds_of_a_loss() {
        let (mut flow, mut now) = (Flow::new(1_100), Moment(1));
        flow.on_loss(now, now);
        for _ in 0..40 {
            now = now + DISTANT;
            (0..flow.window()).for_each(|_| flow.on_acknowledgement(after(DISTANT), now));
        }
        assert_eq!(flow.window(), MOST);
    }

    #[test]
    fn an_unused_window_does_not_grow() {
        let mut flow = Flow::new(1_100);
        let (first, unused) =
            (flow.window(), Acknowledgement { is_window_used: false, ..after(SOON) });
        (0..1_000).for_each(|_| flow.on_acknowledgement(unused, Moment(1)));
        assert_eq!(flow.window(), first);
    }

    #[test]
    fn the_timeout_is_longer_than_the_round_trip_to_a_distant_peer() {
        let mut flow = Flow::new(1_100);
        assert_eq!(flow.timeout(Duration::ZERO), REPEAT_AFTER);
        (0..50).for_each(|_| flow.on_acknowledgement(after(DISTANT), Moment(1)));
        assert!(flow.timeout(Duration::ZERO) > DISTANT * 3 / 2);
    }

    /// The windows in each of 30 round trips that have become long. Acknowledgements arrive
    /// `spacing` apart.
    fn windows_once_delayed(spacing: Duration) -> Vec<usize> {
        let (mut flow, mut now) = (Flow::new(1_100), Moment(1));
        flow.on_acknowledgement(after(SOON), now);
        let round = |_| {
            now = now + DISTANT;
            for _ in 0..flow.window() {
                now = now + spacing;
                flow.on_acknowledgement(after(DISTANT), now);
            }
            flow.window()
        };
        (0..30).map(round).collect()
    }

    #[test]
    fn a_busy_peer_does_not_shrink_the_window() {
        assert!(windows_once_delayed(Duration::ZERO).is_sorted());
    }

    #[test]
    fn a_queue_shrinks_the_window_and_a_longer_route_only_for_a_while() {
        let windows = windows_once_delayed(Duration::from_millis(6));
        assert!(windows.iter().any(|window| *window <= 2 * FEWEST), "{windows:?}");
        assert_eq!(windows.last(), Some(&MOST));
    }
}
