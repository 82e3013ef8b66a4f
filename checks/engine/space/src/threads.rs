//! Spreads independent pieces of work over threads.

use std::panic::resume_unwind;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;

/// The number of threads that this machine runs at once.
#[must_use]
pub fn cores() -> usize {
    thread::available_parallelism().map_or(1, usize::from)
}

/// The result of `work` for each of `items`, in their order. Each thread takes the next item that
/// is left.
pub fn on_threads<T: Sync, R: Send>(
    items: &[T],
    threads: usize,
    work: impl Fn(&T) -> R + Sync,
) -> Vec<R> {
    on_threads_with(items, threads, || (), |(), item| work(item))
}

/// Like [`on_threads`], but each thread keeps a value of its own from one item to the next, which
/// `new` makes.
pub fn on_threads_with<T: Sync, W, R: Send>(
    items: &[T],
    threads: usize,
    new: impl Fn() -> W + Sync,
    work: impl Fn(&mut W, &T) -> R + Sync,
) -> Vec<R> {
    let next = AtomicUsize::new(0);
    let take_items = || {
        let mut own = new();
        let one_more = || {
            let at = next.fetch_add(1, Ordering::Relaxed);
            Some((at, work(&mut own, items.get(at)?)))
        };
        std::iter::from_fn(one_more).collect::<Vec<_>>()
    };
    let mut results: Vec<_> = thread::scope(|scope| {
        let spawn = |_| scope.spawn(take_items);
        let workers: Vec<_> = (0..threads.clamp(1, items.len().max(1))).map(spawn).collect();
        workers
            .into_iter()
            .flat_map(|worker| worker.join().unwrap_or_else(|panic| resume_unwind(panic)))
            .collect()
    });
    results.sort_by_key(|(at, _)| *at);
    results.into_iter().map(|(_, result)| result).collect()
}
