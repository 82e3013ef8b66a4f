//! Worker threads for scripts that run too long for the thread that serves all clients. The workers have a low priority, so that a
//! script in an endless loop delays neither other clients nor the replica.

use std::sync::Arc;
use std::time::{Duration, Instant};

use crate::gateway::mailbox::{LaneId, Letter, Mailbox, Ran};
use crate::redis::commands::{Scripted, Snapshot};
use crate::redis::lua::{Limits, STACK, Stop, Time};
use crate::redis::resp::Response;

/// The longest run of a transaction's scripts. The deadline of its command may end it earlier.
const TIME: Duration = Duration::from_secs(2);

/// The most memory of one script, in bytes.
const MEMORY: usize = 64 << 20;

/// The greatest number of threads.
const MOST: usize = 16;

pub(super) struct Threads {
    mailbox: Arc<Mailbox>,
    running: usize,
}

impl Threads {
    pub(super) const fn new(mailbox: Arc<Mailbox>) -> Self {
        Self { mailbox, running: 0 }
    }

    /// Runs a transaction on a new thread, whose result arrives as a letter. Returns whether there was room for it.
    pub(super) fn start(
        &mut self,
        lane: LaneId,
        mut scripted: Scripted,
        mut snapshot: Snapshot,
        deadline: Instant,
    ) -> bool {
        let mailbox = Arc::clone(&self.mailbox);
        let time = TIME.min(deadline.saturating_duration_since(crate::time::now()));
        let run = move || {
            // Elsewhere, the priority is that of the whole process.
            #[cfg(target_os = "linux")]
            let _ = rustix::process::nice(15);
            let limits = Limits { time: Time::Until(Instant::now() + time), memory: MEMORY };
            let result = scripted.run(&mut snapshot, limits);
            mailbox.put_now(Letter::Ran(lane, Box::new(Ran { scripted, snapshot, result })));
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

/// The error for a script that was stopped on its thread.
pub(super) fn exceeded(stop: Stop) -> Response {
    match stop {
        Stop::Time => Response::error(format!(
            "the script was stopped at its time limit of at most {TIME:?}, nothing was changed"
        )),
        Stop::Memory => Response::error(format!(
            "the script was stopped at its memory limit of {} MiB, or its reply is too long, nothing was changed",
            MEMORY >> 20
        )),
        Stop::Refused(response) => response,
    }
}
