//! Measurement of time and memory.

use std::time::{Duration, Instant};

use super::measurement::Measurement;
use crate::files::size_field;

/// Runs `work` and returns its result with its costs. If the system does not report processor time,
/// that is the elapsed time.
pub(super) fn watched<T>(work: impl FnOnce() -> T) -> (T, Measurement) {
    let (before, computed_before, begun) = (resident(), computed(), Instant::now());
    let outcome = work();
    let wall = begun.elapsed();
    let computed = computed().zip(computed_before).map(|(after, before)| after - before);
    // A process takes one measurement, so its peak belongs to it.
    let resident = most_resident().zip(before).map(|(most, before)| most.saturating_sub(before));
    let (wall, computed) = (wall.as_secs_f64(), computed.unwrap_or(wall).as_secs_f64());
    (outcome, Measurement { wall, computed, resident, ..Measurement::default() })
}

#[cfg(unix)]
fn computed() -> Option<Duration> {
    let time = rustix::time::clock_gettime(rustix::time::ClockId::ProcessCPUTime);
    Duration::try_from(time).ok()
}

#[cfg(not(unix))]
fn computed() -> Option<Duration> {
    None
}

fn resident() -> Option<usize> {
    memory_stats::memory_stats().map(|stats| stats.physical_mem)
}

/// The peak of this process's resident memory, in bytes.
fn most_resident() -> Option<usize> {
    size_field("/proc/self/status", "VmHWM")?.try_into().ok()
}
