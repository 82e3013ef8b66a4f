//! Measurement of time and memory.

use std::time::{Duration, Instant};

use crate::files::size_field;

/// Runs `work` and returns its result with its costs.
pub(super) fn watched<T>(work: impl FnOnce() -> T) -> (T, Taken) {
    let (before, computed_before, begun) = (resident(), computed(), Instant::now());
    let outcome = work();
    let wall = begun.elapsed();
    let computed = computed().zip(computed_before).map(|(after, before)| after - before);
    // A process takes one measurement, so its peak belongs to it.
    let resident = most_resident().zip(before).map(|(most, before)| most.saturating_sub(before));
    (outcome, Taken { wall, computed: computed.unwrap_or(wall), resident })
}

/// The costs of a computation.
pub(super) struct Taken {
    /// The elapsed time.
    pub(super) wall: Duration,
    /// The processor time of all threads; the elapsed time if the system does not report it.
    pub(super) computed: Duration,
    /// The peak of resident memory beyond the start, in bytes, if the system reports it.
    pub(super) resident: Option<usize>,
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
