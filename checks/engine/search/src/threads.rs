//! A pool of threads that divides work into chunks, and waits until all chunks are done.

use std::ops::Range;
use std::sync::atomic::{AtomicUsize, Ordering};

use rayon_core::{ThreadPool, ThreadPoolBuilder};

/// The number of states in one piece of work.
pub(crate) const CHUNK: usize = 256;

/// The calling thread with a pool of helpers.
pub(crate) struct Threads {
    helpers: Option<ThreadPool>,
    count: usize,
}

impl Threads {
    /// Creates a pool of `count` threads, including the calling thread. A count of 0 is treated
    /// as 1.
    pub(crate) fn new(count: usize) -> Self {
        let count = count.max(1);
        let helpers = (count > 1).then(|| {
            // Panics of threads with this name count as findings.
            let name = |index| format!("checker-engine-{index}");
            let pool = ThreadPoolBuilder::new().num_threads(count - 1).thread_name(name).build();
            pool.expect("a process that explores may start threads")
        });
        Self { helpers, count }
    }

    pub(crate) const fn count(&self) -> usize {
        self.count
    }

    /// Shares `states` among `workers`, in chunks: each takes the next one that is left. Returns
    /// the results in the order of the chunks, or nothing if `work` gave up on one.
    pub(crate) fn share<W: Send, T: Send>(
        &self,
        workers: &mut [W],
        states: Range<usize>,
        work: impl Fn(&mut W, Range<usize>) -> Option<T> + Sync,
    ) -> Option<Vec<T>> {
        let (count, next) = (states.len().div_ceil(CHUNK), AtomicUsize::new(0));
        let done = self.each(workers.iter_mut().take(self.count), |worker| {
            let mut done = Vec::new();
            while let index = next.fetch_add(1, Ordering::Relaxed)
                && index < count
                && let start = states.start + index * CHUNK
                && let Some(result) = work(worker, start..states.end.min(start + CHUNK))
            {
                done.push((index, result));
            }
            done
        });
        let mut results: Vec<_> = (0..count).map(|_| None).collect();
        for (index, result) in done.into_iter().flatten() {
            results[index] = Some(result);
        }
        results.into_iter().collect()
    }

    /// Applies `work` to each item, and returns the results in order. The caller takes the first
    /// item, free threads the others.
    pub(crate) fn each<I: Send, T: Send>(
        &self,
        items: impl IntoIterator<Item = I>,
        work: impl Fn(I) -> T + Sync,
    ) -> Vec<T> {
        let Some(helpers) = &self.helpers else {
            return items.into_iter().map(work).collect();
        };
        let work = &work;
        let mut items: Vec<_> = items.into_iter().map(|item| (Some(item), None)).collect();
        helpers.in_place_scope(|scope| {
            let mut all = items.iter_mut();
            let first = all.next();
            for (item, made) in all {
                scope.spawn(move |_| *made = item.take().map(work));
            }
            if let Some((item, made)) = first {
                *made = item.take().map(work);
            }
        });
        items.into_iter().filter_map(|(_, made)| made).collect()
    }
}
