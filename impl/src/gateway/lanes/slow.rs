//! Worker threads for scripts that run too long for the thread that serves all clients. The workers
//! have a low priority, so that a script in an endless loop delays neither other clients nor the
//! replica.

use std::sync::Arc;

use crate::gateway::mailbox::LaneId;
use crate::redis::command::{Job, Ran, Snapshot};
use crate::redis::lua::STACK;

/// The maximum number of threads.
const MOST: usize = 16;

/// Takes the result of a thread.
pub(super) type Report = Arc<dyn Fn(LaneId, Ran) + Send + Sync>;

pub(super) struct Threads {
    report: Report,
    running: usize,
}

impl Threads {
    pub(super) const fn new(report: Report) -> Self {
        Self { report, running: 0 }
    }

    /// Runs a transaction on a new thread. Returns whether there was room for it.
    pub(super) fn start(&mut self, lane: LaneId, job: Job, snapshot: Snapshot) -> bool {
        let report = Arc::clone(&self.report);
        let left = job.deadline.saturating_duration_since(crate::time::now());
        let run = move || {
            // On other systems, this would lower the priority of the whole process.
            #[cfg(target_os = "linux")]
            let _ = rustix::process::nice(15);
            report(lane, job.run_slowly(snapshot, left));
        };
        let thread = std::thread::Builder::new().name("script".to_owned()).stack_size(STACK);
        let has_started = self.running < MOST && thread.spawn(run).is_ok();
        self.running += usize::from(has_started);
        has_started
    }

    /// Notes that a thread has ended.
    pub(super) const fn release(&mut self) {
        self.running -= 1;
    }
}
