//! The clock of a node. It follows the time of day, but never goes backwards.
//!
//! The clock keeps running while the machine is suspended, so that a lease from before the suspension has expired afterwards. When
//! the machine's clock is corrected, this clock does not jump, because a jump could end leases too early. It runs up to 1 % faster
//! or slower until the two agree.

use std::cell::Cell;
use std::time::Duration;

use holdfast_models::vocabulary::Timestamp;
use rustix::time::{ClockId, clock_gettime};

use crate::config::Timers;
use crate::moment::Moment;
use crate::time;

/// `Boottime` counts suspended time; other systems have the usual monotonic clock.
#[cfg(target_os = "linux")]
const CLOCK: ClockId = ClockId::Boottime;
#[cfg(not(target_os = "linux"))]
const CLOCK: ClockId = ClockId::Monotonic;

/// The greatest correction, as a part of the time that has passed.
const CORRECTED: u32 = 100;

/// A monotonic clock for one process.
#[derive(Clone, Debug)]
pub struct Clock {
    last: Cell<Reading>,
}

#[derive(Clone, Copy, Debug)]
struct Reading {
    /// The time since the machine has booted.
    at: Duration,
    /// What the clock showed: time since 1970.
    shown: Duration,
}

impl Clock {
    /// A clock that starts at the present time of day.
    #[must_use]
    pub fn new() -> Self {
        Self { last: Cell::new(Reading { at: since_boot(), shown: time::of_day() }) }
    }

    /// The present reading.
    #[must_use]
    pub fn now(&self) -> Moment {
        let reading = self.last.get().next(since_boot(), time::of_day());
        self.last.set(reading);
        Moment(0) + reading.shown
    }
}

impl Reading {
    fn next(self, at: Duration, time_of_day: Duration) -> Self {
        let passed = at.saturating_sub(self.at);
        let (even, most) = (self.shown + passed, passed / CORRECTED);
        let ahead = time_of_day.saturating_sub(even).min(most);
        let behind = even.saturating_sub(time_of_day).min(most);
        Self { at: self.at + passed, shown: even + ahead - behind }
    }
}

/// The clock reading that the state machine gets, in ticks.
pub(super) fn timestamp(now: Moment, timers: &Timers) -> Timestamp {
    let tick = u64::try_from(timers.tick.as_nanos()).unwrap_or(u64::MAX);
    Timestamp(now.0 / tick.max(1))
}

impl Default for Clock {
    fn default() -> Self {
        Self::new()
    }
}

/// Time since the machine has booted, suspended or not.
fn since_boot() -> Duration {
    let time = clock_gettime(CLOCK);
    let seconds = u64::try_from(time.tv_sec).unwrap_or(0);
    Duration::new(seconds, u32::try_from(time.tv_nsec).unwrap_or(0))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_corrected_clock_is_followed_slowly_and_without_going_back() {
        let second = Duration::from_secs(1);
        let (at, shown) = (second * 10, second * 1_000);
        for corrected in [second * 900, second * 1_003] {
            let mut reading = Reading { at, shown };
            for passed in 1..=20_000 {
                let next = reading.next(at + second * passed, corrected + second * passed);
                let step = next.shown - reading.shown;
                assert!(step >= second * 99 / 100 && step <= second * 101 / 100, "{step:?}");
                reading = next;
            }
            assert_eq!(reading.shown, corrected + second * 20_000);
        }
    }

    #[test]
    fn suspended_time_has_passed() {
        let reading = Reading { at: Duration::ZERO, shown: Duration::from_secs(1_000) };
        let hour = Duration::from_secs(3_600);
        assert_eq!(reading.next(hour, reading.shown + hour).shown, reading.shown + hour);
    }
}
