//! Records latencies in a histogram of the form that Prometheus expects.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

/// Upper bounds of the buckets, in microseconds.
const BOUNDS: [u64; 14] = [
    100, 250, 500, 1_000, 2_500, 5_000, 10_000, 25_000, 50_000, 100_000, 250_000, 500_000,
    1_000_000, 5_000_000,
];

/// A histogram of latencies.
#[derive(Debug, Default)]
pub(crate) struct Latencies {
    /// The number of operations in each bucket, and above the last bound.
    counts: [AtomicU64; BOUNDS.len() + 1],
    microseconds: AtomicU64,
}

impl Latencies {
    pub(super) fn add(&self, taken: Duration) {
        let taken = u64::try_from(taken.as_micros()).unwrap_or(u64::MAX);
        let bucket = BOUNDS.partition_point(|bound| *bound < taken);
        self.counts[bucket].fetch_add(1, Ordering::Relaxed);
        self.microseconds.fetch_add(taken, Ordering::Relaxed);
    }

    /// Each bound in seconds, with the number of operations up to it. The last bound is infinite.
    #[must_use]
    pub(crate) fn cumulated(&self) -> Vec<(String, u64)> {
        let bounds = BOUNDS.iter().map(|bound| (*bound as f64 / 1e6).to_string());
        let mut sum = 0;
        let counts = self.counts.iter().map(|count| count.load(Ordering::Relaxed));
        let bounds = bounds.chain(["+Inf".to_owned()]);
        bounds
            .zip(counts)
            .map(|(bound, count)| {
                sum += count;
                (bound, sum)
            })
            .collect()
    }

    /// The sum of all latencies, in seconds.
    #[must_use]
    pub(crate) fn seconds(&self) -> f64 {
        self.microseconds.load(Ordering::Relaxed) as f64 / 1e6
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_bucket_counts_latencies_up_to_its_bound() {
        let latencies = Latencies::default();
        for microseconds in [100, 101, 2_000, 9_000_000] {
            latencies.add(Duration::from_micros(microseconds));
        }
        let cumulated = latencies.cumulated();
        let of = |wanted: &str| cumulated.iter().find(|(bound, _)| bound == wanted).map(|of| of.1);
        assert_eq!(of("0.0001"), Some(1));
        assert_eq!(of("0.00025"), Some(2));
        assert_eq!(of("0.0025"), Some(3));
        assert_eq!(of("+Inf"), Some(4));
        assert!((latencies.seconds() - 9.002_201).abs() < 1e-9);
    }
}
