//! The clock by which a node measures durations.
//!
//! It begins at the time of day, and ignores all later corrections of the machine's wall clock,
//! because a jump could end leases and TTLs early. It keeps running while the machine is suspended,
//! so that a lease from before the suspension has expired afterwards.

use std::sync::LazyLock;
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

/// A monotonic clock for one process.
#[derive(Clone, Debug)]
pub struct Clock {
    /// What the machine's clocks showed when this one began.
    since_boot: Duration,
    time_of_day: Duration,
}

impl Clock {
    /// The clock of this process. It begins at the time of day of the first call.
    #[must_use]
    pub fn new() -> Self {
        static OF_PROCESS: LazyLock<Clock> =
            LazyLock::new(|| Clock::beginning(since_boot(), time::of_day()));
        OF_PROCESS.clone()
    }

    /// The clock of a process that begins at these readings of its machine's clocks.
    #[must_use]
    pub const fn beginning(since_boot: Duration, time_of_day: Duration) -> Self {
        Self { since_boot, time_of_day }
    }

    /// The present reading.
    #[must_use]
    pub fn now(&self) -> Moment {
        self.at(since_boot())
    }

    /// The reading when the machine has been up for `since_boot`.
    #[must_use]
    pub fn at(&self, since_boot: Duration) -> Moment {
        Moment(0) + self.time_of_day + since_boot.saturating_sub(self.since_boot)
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
pub(super) fn since_boot() -> Duration {
    let time = clock_gettime(CLOCK);
    let seconds = u64::try_from(time.tv_sec).unwrap_or(0);
    Duration::new(seconds, u32::try_from(time.tv_nsec).unwrap_or(0))
}
