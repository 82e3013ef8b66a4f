//! The clocks that a node reads while it starts and when it serves clients. They are the machine's
//! clocks, unless a simulation has replaced them for the current thread.

use std::cell::Cell;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

thread_local! {
    static SIMULATED: Cell<Option<(Instant, Duration)>> = const { Cell::new(None) };
}

/// The monotonic clock.
pub(crate) fn now() -> Instant {
    SIMULATED.get().map_or_else(Instant::now, |(now, _)| now)
}

/// Time since 1970. Before that it is 0: no protocol trusts a clock to be right.
pub(crate) fn of_day() -> Duration {
    let real = || SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    SIMULATED.get().map_or_else(real, |(_, of_day)| of_day)
}

/// Stops both clocks of this thread at these readings, until the next call. Without readings, they
/// are the machine's again.
pub fn simulate(readings: Option<(Instant, Duration)>) {
    SIMULATED.set(readings);
}
