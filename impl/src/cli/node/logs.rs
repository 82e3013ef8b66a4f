//! Forwards the log messages of the replicas that `node demo` starts, each prefixed with the
//! replica that wrote it. Messages are held back until the demo has printed its instructions.

use std::io::{BufRead, BufReader, Read};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread::JoinHandle;

/// Logs that are held until they are shown, or dropped.
#[derive(Default)]
pub(super) struct Logs {
    lines: Arc<Mutex<Lines>>,
    followed: Mutex<Vec<JoinHandle<()>>>,
}

#[derive(Default)]
struct Lines {
    held: Vec<String>,
    are_shown: bool,
}

impl Logs {
    /// Follows the log of replica `id`, until its process ends.
    pub(super) fn follow(&self, id: usize, log: impl Read + Send + 'static) {
        let lines = Arc::clone(&self.lines);
        let thread = std::thread::spawn(move || {
            for line in BufReader::new(log).lines().map_while(Result::ok) {
                let line = format!("replica {id}: {line}");
                let mut lines = locked(&lines);
                if lines.are_shown { eprintln!("{line}") } else { lines.held.push(line) }
            }
        });
        locked(&self.followed).push(thread);
    }

    /// Prints what was held, and from now on each line at once.
    pub(super) fn show(&self) {
        let mut lines = locked(&self.lines);
        lines.are_shown = true;
        lines.held.drain(..).for_each(|line| eprintln!("{line}"));
    }
}

/// Prints the remaining lines, which explain the failure if a replica did not start. The replicas
/// are already stopping, so the threads that read their logs will end.
impl Drop for Logs {
    fn drop(&mut self) {
        for thread in locked(&self.followed).drain(..) {
            // The thread only prints, so its result does not matter.
            let _ = thread.join();
        }
        self.show();
    }
}

fn locked<T>(lines: &Mutex<T>) -> MutexGuard<'_, T> {
    lines.lock().unwrap_or_else(PoisonError::into_inner)
}
