//! Starts this program again as a worker, and spreads trials over several workers.

use std::path::Path;
use std::process::Command;
use std::sync::atomic::{AtomicUsize, Ordering};

use holdfast_check::explore::on_threads_with;

use crate::worker::Answer;

/// The argument that makes this program a worker.
pub(crate) const WORK: &str = "work";

/// The number of results between two progress reports.
const EACH: usize = 100;

pub(crate) type Worker = holdfast_check::mutation::worker::Worker<Answer>;

pub(crate) fn new_worker(program: &Path) -> Worker {
    let mut command = Command::new(program);
    command.arg(WORK);
    Worker::new(command)
}

/// Warns that the trial of `mutant` in `place` has no result. Only such trials can differ between
/// two runs.
pub(crate) fn warn_of_lost_trial(mutant: &str, place: &str) {
    eprintln!(
        "{mutant}: the process for {place} died or took longer than --time, so it has detected nothing"
    );
}

/// Does `work` on each item with several threads, each with a `worker` of its own, and reports the
/// progress. The results are in the order of the items.
pub(crate) fn in_parallel<T: Sync, W, R: Send>(
    threads: usize,
    items: &[T],
    worker: impl Fn() -> W + Sync,
    work: impl Fn(&mut W, &T) -> Result<R, String> + Sync,
) -> Result<Vec<R>, String> {
    let finished = AtomicUsize::new(0);
    let counted = |worker: &mut W, item: &T| {
        let result = work(worker, item);
        let count = finished.fetch_add(1, Ordering::Relaxed) + 1;
        if count.is_multiple_of(EACH) {
            eprintln!("{count} of {}", items.len());
        }
        result
    };
    on_threads_with(items, threads, worker, counted).into_iter().collect()
}
